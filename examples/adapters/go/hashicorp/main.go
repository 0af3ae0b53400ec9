//go:debug randseednop=0

// Connects hashicorp/raft to `raftly-lab test`. The library's goroutines run on the fake clock of testing/synctest.
// Go still schedules them at random, so two runs of one seed may differ.
package main

import (
	"math/rand"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"adapters/lab"
)

const greeting = `{"protocol":1,"network":"messages","election_ms":1000,"one_run":true,` +
	`"can":["restart","snapshots"],"reports":["vote","commit","log"]}`

var (
	setup   lab.Request
	disks   = map[string]disk{}
	nodes   = map[string]*node{} // the running nodes
	emitted chan struct{}        // ends a "wait"
)

func emit(event lab.Event) {
	lab.Emit(event)
	select {
	case emitted <- struct{}{}:
	default:
	}
}

func handle(request lab.Request, began time.Time) {
	select {
	case <-emitted: // The previous reply has reported this event.
	default:
	}
	switch request.Do {
	case "begin":
		setup = request
		rand.Seed(request.Seed)
	case "start":
		nodes[request.Node] = start(request.Node)
	case "crash":
		nodes[request.Node].crash()
		delete(nodes, request.Node)
	case "propose":
		go nodes[request.Node].propose(request.Command)
	case "deliver":
		takeMessage(request.ID).deliver(nodes[request.Node])
	case "lose":
		takeMessage(request.ID).lose()
	case "wait":
		select {
		case <-time.After(time.Until(began.Add(time.Duration(request.UntilUs) * time.Microsecond))):
		case <-emitted:
		}
	}
	synctest.Wait() // returns when all goroutines of the library are blocked
	for _, name := range setup.Nodes {
		if n := nodes[name]; n != nil {
			n.saveSnapshot()
			n.report()
		}
	}
}

func serve(*testing.T) {
	began := time.Now()
	emitted = make(chan struct{}, 1)
	lab.Serve(greeting, func(request lab.Request) int64 {
		handle(request, began)
		return (time.Since(began) + time.Microsecond - 1).Microseconds()
	})
}

// The fake clock exists only within a test, so the adapter poses as one.
func main() {
	runtime.GOMAXPROCS(1)
	test := testing.InternalTest{Name: "Adapter", F: func(t *testing.T) { synctest.Test(t, serve) }}
	testing.Main(func(string, string) (bool, error) { return true, nil }, []testing.InternalTest{test}, nil, nil)
}
