// Connects etcd's Raft library to `raftly-lab test`. The library has no threads, clock or I/O of its own.
package main

import (
	cryptorand "crypto/rand"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"math/rand"
	"slices"
	"strconv"

	"adapters/lab"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

const greeting = `{"protocol":1,"network":"messages","election_ms":700,` +
	`"can":["restart","snapshots","duplicates"],"reports":["vote","commit","log"]}`
const tickUs = 50_000

var forgetVote = flag.Bool("forget-vote", false, "plant a bug in the adapter: do not store the vote")

var roles = map[raft.StateType]string{
	raft.StateFollower: "follower", raft.StatePreCandidate: "follower",
	raft.StateCandidate: "candidate", raft.StateLeader: "leader",
}

type cluster struct {
	setup    lab.Request
	members  *pb.ConfState
	disks    []*raft.MemoryStorage
	nodes    []*node // nil while a node is down
	messages map[int][]byte
	sent     int
	now      int64
}

type node struct {
	lab.Reporter
	raft     *raft.RawNode
	disk     *raft.MemoryStorage
	commands []uint64
}

func newCluster(setup lab.Request) *cluster {
	cryptorand.Reader = rand.New(rand.NewSource(setup.Seed)) // The library draws its election timeouts from here.
	c := &cluster{setup: setup, members: &pb.ConfState{}, messages: map[int][]byte{}}
	for i := range setup.Nodes {
		c.members.Voters = append(c.members.Voters, uint64(i+1))
	}
	for range setup.Nodes {
		disk := raft.NewMemoryStorage()
		first := &pb.SnapshotMetadata{Index: proto.Uint64(1), Term: proto.Uint64(1), ConfState: c.members}
		lab.Must(disk.ApplySnapshot(&pb.Snapshot{Metadata: first, Data: []byte("[]")}))
		lab.Must(disk.SetHardState(&pb.HardState{Term: proto.Uint64(1), Commit: proto.Uint64(1)}))
		c.disks, c.nodes = append(c.disks, disk), append(c.nodes, nil)
	}
	return c
}

// name returns the lab's name for a node id of the library, or "" for raft.None.
func (c *cluster) name(id uint64) string {
	if id == raft.None {
		return ""
	}
	return c.setup.Nodes[id-1]
}

func (c *cluster) handle(request lab.Request) {
	i := slices.Index(c.setup.Nodes, request.Node)
	switch request.Do {
	case "start":
		n := &node{Reporter: lab.Reporter{Node: request.Node}, disk: c.disks[i]}
		c.nodes[i] = n
		c.step(n, func() { c.start(n, uint64(i+1)) })
	case "crash":
		c.nodes[i] = nil
	case "propose": // The library may refuse a proposal or a message, so their errors do not matter.
		c.step(c.nodes[i], func() { c.nodes[i].raft.Propose(strconv.AppendUint(nil, request.Command, 10)) })
	case "deliver":
		message := &pb.Message{}
		lab.Must(proto.Unmarshal(c.messages[request.ID], message))
		if !request.Keep {
			delete(c.messages, request.ID)
		}
		c.step(c.nodes[i], func() { c.nodes[i].raft.Step(message) })
	case "lose":
		delete(c.messages, request.ID)
	case "wait":
		for c.now < request.UntilUs && !lab.HasEvents() {
			c.now = min(request.UntilUs, (c.now/tickUs+1)*tickUs)
			for _, n := range c.nodes {
				if n != nil && c.now%tickUs == 0 {
					c.step(n, n.raft.Tick)
				}
			}
		}
	}
}

// start lets the seed choose the library's options, so that the runs cover them.
func (c *cluster) start(n *node, id uint64) {
	snapshot, err := n.disk.Snapshot()
	lab.Must(err)
	n.restore(snapshot)
	seed := c.setup.Seed
	n.raft, err = raft.NewRawNode(&raft.Config{
		ID: id, Storage: n.disk, Applied: snapshot.GetMetadata().GetIndex(), ElectionTick: 10, HeartbeatTick: 3,
		PreVote: seed%2 == 0, CheckQuorum: seed%4 < 2, MaxSizePerMsg: 1 << (seed % 9), MaxInflightMsgs: 8,
		Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	})
	lab.Must(err)
	n.reportLog()
}

// step passes one input to a node, does all the work that follows from it, and reports the result.
func (c *cluster) step(n *node, input func()) {
	defer func() {
		if reason := recover(); reason != nil {
			lab.Emit(lab.Event{E: "abort", Node: n.Node, Text: fmt.Sprint(reason)})
		}
	}()
	input()
	for n.raft.HasReady() {
		ready := n.raft.Ready()
		n.store(ready)
		for _, entry := range ready.CommittedEntries {
			c.apply(n, entry)
		}
		n.raft.Advance(ready)
		for _, message := range ready.Messages {
			c.send(n, message)
		}
	}
	status := n.raft.BasicStatus()
	n.ReportState(lab.State{
		Term: status.GetTerm(), Role: roles[status.RaftState], Vote: c.name(status.GetVote()), Commit: status.GetCommit(),
	})
}

func (n *node) store(ready raft.Ready) {
	if !raft.IsEmptySnap(ready.Snapshot) {
		lab.Must(n.disk.ApplySnapshot(ready.Snapshot))
		n.restore(ready.Snapshot)
	}
	if !raft.IsEmptyHardState(ready.HardState) {
		state := proto.CloneOf(ready.HardState)
		if *forgetVote {
			state.Vote = nil
		}
		lab.Must(n.disk.SetHardState(state))
	}
	lab.Must(n.disk.Append(ready.Entries))
	if len(ready.Entries) > 0 || !raft.IsEmptySnap(ready.Snapshot) {
		n.reportLog()
	}
}

func (c *cluster) send(n *node, message *pb.Message) {
	data, err := proto.Marshal(message)
	lab.Must(err)
	c.sent++
	c.messages[c.sent] = data
	lab.Emit(lab.Event{E: "send", ID: c.sent, From: n.Node, To: c.name(message.GetTo()), Text: message.GetType().String()})
	if message.GetType() == pb.MsgSnap {
		n.raft.ReportSnapshot(message.GetTo(), raft.SnapshotFinish)
	}
}

func (c *cluster) apply(n *node, entry *pb.Entry) {
	command := commandOf(entry)
	if command != 0 {
		n.commands = append(n.commands, command)
	}
	lab.Emit(lab.Event{E: "apply", Node: n.Node, Index: entry.GetIndex(), Command: command})
	if every := c.setup.SnapshotEvery; every > 0 && entry.GetIndex()%every == 0 {
		data, err := json.Marshal(n.commands)
		lab.Must(err)
		_, err = n.disk.CreateSnapshot(entry.GetIndex(), c.members, data)
		lab.Must(err)
		lab.Must(n.disk.Compact(entry.GetIndex()))
	}
}

func (n *node) restore(snapshot *pb.Snapshot) {
	n.commands = nil
	lab.Must(json.Unmarshal(snapshot.GetData(), &n.commands))
	lab.Emit(lab.Event{E: "restore", Node: n.Node, Index: snapshot.GetMetadata().GetIndex(), Commands: n.commands})
}

func (n *node) reportLog() {
	first, _ := n.disk.FirstIndex()
	last, _ := n.disk.LastIndex()
	stored, _ := n.disk.Entries(first, last+1, 1<<30) // fails if the log is empty
	entries := make([]lab.Entry, len(stored))
	for i, entry := range stored {
		entries[i] = lab.Entry{Term: entry.GetTerm(), Command: commandOf(entry)}
	}
	n.ReportLog(first, entries)
}

// commandOf returns 0 for the empty entry of a new leader.
func commandOf(entry *pb.Entry) uint64 {
	command, _ := strconv.ParseUint(string(entry.GetData()), 10, 64)
	return command
}

func main() {
	flag.Parse()
	var c *cluster
	lab.Serve(greeting, func(request lab.Request) int64 {
		if request.Do == "begin" {
			c = newCluster(request)
		}
		c.handle(request)
		return c.now
	})
}
