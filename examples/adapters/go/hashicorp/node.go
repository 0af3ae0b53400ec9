package main

import (
	"encoding/json"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"adapters/lab"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// node is one life of a node. It is also the node's raft.FSM and raft.Transport.
type node struct {
	lab.Reporter
	disk
	raft     *raft.Raft
	rpcs     chan raft.RPC
	crashed  chan struct{}
	commands []uint64
	saved    disk // what a crash leaves behind
}

type disk struct {
	store     *raft.InmemStore
	snapshots *raft.InmemSnapshotStore
}

func newDisk() disk { return disk{raft.NewInmemStore(), raft.NewInmemSnapshotStore()} }

func start(name string) *node {
	config := raft.DefaultConfig()
	config.LocalID, config.Logger = raft.ServerID(name), hclog.NewNullLogger()
	config.CommitTimeout = 200 * time.Millisecond // Fewer idle messages make a run faster.
	if every := setup.SnapshotEvery; every > 0 {
		config.SnapshotThreshold, config.TrailingLogs, config.SnapshotInterval = every, every/2, 500*time.Millisecond
	}
	n := &node{Reporter: lab.Reporter{Node: name}, rpcs: make(chan raft.RPC), crashed: make(chan struct{})}
	n.saved = newDisk()
	var restarts bool
	if n.disk, restarts = disks[name]; !restarts {
		n.disk = newDisk()
		var members raft.Configuration
		for _, id := range setup.Nodes {
			members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(id)})
		}
		lab.Must(raft.BootstrapCluster(config, n.store, n.store, n.snapshots, n, members))
	}
	var err error
	n.raft, err = raft.NewRaft(config, n, n.store, n.store, n.snapshots, n)
	lab.Must(err)
	return n
}

// crash copies the disk before it stops the goroutines, so that nothing they still do has an effect.
func (n *node) crash() {
	close(n.crashed)
	saved := n.saved
	lab.Must(saved.store.StoreLogs(n.storedLog()))
	for _, key := range []string{"CurrentTerm", "LastVoteTerm"} {
		value, _ := n.store.GetUint64([]byte(key))
		lab.Must(saved.store.SetUint64([]byte(key), value))
	}
	if vote, err := n.store.Get([]byte("LastVoteCand")); err == nil {
		lab.Must(saved.store.Set([]byte("LastVoteCand"), vote))
	}
	disks[n.Node] = saved
	n.raft.Shutdown()
}

// saveSnapshot keeps the snapshot with the highest index for a restart, as the library's file store does. Its store in
// memory keeps only the one that was written last.
func (n *node) saveSnapshot() {
	current, _ := n.snapshots.List()
	saved, _ := n.saved.snapshots.List()
	if len(current) == 0 || (len(saved) > 0 && saved[0].Index >= current[0].Index) {
		return
	}
	meta, data, err := n.snapshots.Open(current[0].ID)
	lab.Must(err)
	sink, err := n.saved.snapshots.Create(meta.Version, meta.Index, meta.Term, meta.Configuration,
		meta.ConfigurationIndex, n)
	lab.Must(err)
	_, err = io.Copy(sink, data)
	lab.Must(err)
}

func (n *node) isUp() bool {
	select {
	case <-n.crashed:
		return false
	default:
		return true
	}
}

func (n *node) propose(command uint64) { n.raft.Apply(strconv.AppendUint(nil, command, 10), 0) }

// storedLog may have a gap, because the library keeps some old entries when it installs a snapshot.
func (d disk) storedLog() (entries []*raft.Log) {
	first, _ := d.store.FirstIndex()
	last, _ := d.store.LastIndex()
	for index := first; index <= last; index++ {
		if entry := new(raft.Log); d.store.GetLog(index, entry) == nil {
			entries = append(entries, entry)
		}
	}
	return entries
}

func (n *node) report() {
	role := strings.ToLower(n.raft.State().String())
	state := lab.State{Term: n.raft.CurrentTerm(), Role: role, Commit: n.raft.CommitIndex()}
	if term, _ := n.store.GetUint64([]byte("LastVoteTerm")); term == state.Term {
		vote, _ := n.store.Get([]byte("LastVoteCand"))
		state.Vote = string(vote)
	}
	n.ReportState(state)

	first, entries := uint64(1), []lab.Entry{}
	for _, entry := range n.storedLog() {
		if entry.Index != first+uint64(len(entries)) { // Report only the entries after a gap.
			first, entries = entry.Index, nil
		}
		entries = append(entries, lab.Entry{Term: entry.Term, Command: commandOf(entry)})
	}
	n.ReportLog(first, entries)
}

func commandOf(entry *raft.Log) uint64 {
	if entry.Type != raft.LogCommand {
		return 0
	}
	command, err := strconv.ParseUint(string(entry.Data), 10, 64)
	lab.Must(err)
	return command
}

func (n *node) Apply(entry *raft.Log) any {
	n.commands = append(n.commands, commandOf(entry))
	if n.isUp() {
		emit(lab.Event{E: "apply", Node: n.Node, Index: entry.Index, Command: commandOf(entry)})
	}
	return nil
}

func (n *node) Restore(data io.ReadCloser) error {
	n.commands = nil
	lab.Must(json.NewDecoder(data).Decode(&n.commands))
	if list, _ := n.snapshots.List(); n.isUp() {
		emit(lab.Event{E: "restore", Node: n.Node, Index: list[0].Index, Commands: n.commands})
	}
	return nil
}

func (n *node) Snapshot() (raft.FSMSnapshot, error) { return snapshot(slices.Clone(n.commands)), nil }

type snapshot []uint64

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	lab.Must(json.NewEncoder(sink).Encode(s))
	return sink.Close()
}

func (snapshot) Release() {}
