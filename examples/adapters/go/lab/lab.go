// Package lab speaks the protocol of `raftly-lab test`, which docs/other-libraries.md describes.
package lab

import (
	"bufio"
	"encoding/json"
	"log"
	"os"
	"slices"
	"sync"
)

// Request has the fields of all requests.
type Request struct {
	Do            string
	Seed          int64
	Nodes         []string
	SnapshotEvery uint64 `json:"snapshot_every"`
	Node          string
	ID            int
	Keep          bool
	Command       uint64
	UntilUs       int64 `json:"until_us"`
}

// Event has the fields of all events.
type Event struct {
	E        string   `json:"e"`
	Node     string   `json:"node,omitzero"`
	ID       int      `json:"id,omitzero"`
	From     any      `json:"from,omitzero"` // a node in "send", and an index in "log"
	To       string   `json:"to,omitzero"`
	Text     string   `json:"text,omitzero"`
	Index    uint64   `json:"index,omitzero"`
	Command  uint64   `json:"command,omitzero"`
	Commands []uint64 `json:"commands,omitzero"`
	Entries  []Entry  `json:"entries,omitzero"`
	*State
}

type State struct {
	Term   uint64 `json:"term"`
	Role   string `json:"role"`
	Vote   string `json:"vote,omitzero"`
	Commit uint64 `json:"commit"`
}

type Entry struct {
	Term    uint64 `json:"term"`
	Command uint64 `json:"command,omitzero"` // 0 for the library's own entries
}

var (
	mutex  sync.Mutex
	events = []Event{}
)

// Emit adds an event to the next reply. Any goroutine may call it.
func Emit(event Event) {
	mutex.Lock()
	defer mutex.Unlock()
	events = append(events, event)
}

// HasEvents says whether a "wait" must end.
func HasEvents() bool {
	mutex.Lock()
	defer mutex.Unlock()
	return len(events) > 0
}

// Reporter reports the state and the log of one node whenever they change. A restarted node needs a new Reporter.
type Reporter struct {
	Node    string
	state   State
	first   uint64
	entries []Entry
}

func (r *Reporter) ReportState(state State) {
	if state != r.state {
		r.state = state
		Emit(Event{E: "state", Node: r.Node, State: &state})
	}
}

// ReportLog takes all entries that the node has stored, and the index of the first one.
func (r *Reporter) ReportLog(first uint64, entries []Entry) {
	if first == r.first && slices.Equal(entries, r.entries) {
		return
	}
	same := 0
	for first == r.first && same < min(len(entries), len(r.entries)) && entries[same] == r.entries[same] {
		same++
	}
	r.first, r.entries = first, entries
	Emit(Event{E: "log", Node: r.Node, From: first + uint64(same), Entries: append([]Entry{}, entries[same:]...)})
}

// Serve sends the greeting, and answers requests until the input ends. `handle` returns the time in microseconds.
func Serve(greeting string, handle func(Request) int64) {
	os.Stdout.WriteString(greeting + "\n")
	output := json.NewEncoder(os.Stdout)
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		var request Request
		Must(json.Unmarshal(input.Bytes(), &request))
		now := handle(request)
		mutex.Lock()
		Must(output.Encode(struct {
			NowUs  int64   `json:"now_us"`
			Events []Event `json:"events"`
		}{now, events}))
		events = events[:0]
		mutex.Unlock()
	}
	os.Exit(0)
}

// Must ends the adapter after an error of its own, so that the lab does not blame the library.
func Must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
