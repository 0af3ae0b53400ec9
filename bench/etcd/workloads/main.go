// Runs one workload against a cluster of Raftly or etcd, for bench/scripts/etcd.py. The argument is a job as JSON, and
// the output is a result as JSON. One program encodes and decodes for both systems, so that the client favours neither.
package main

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"log"
	"os"
	"runtime/debug"
	"sync"
	"time"
)

type job struct {
	Etcd  bool
	Nodes []string // the addresses for clients
	Pids  []int    // of the nodes
	CA    string   // the file with the authority's certificate; empty: no TLS

	Op            string // put, get, swap, list, keep-alive, watch or idle
	At            string // leader or follower; by default, callers and watchers are spread over all nodes
	Text          string // of a value: letters, newline, json or escapes; see makeValue
	Callers       int
	Bytes, Keys   int
	NoIdempotency bool    // Raftly's writes have no Idempotency-Key
	Bare          bool    // Raftly gets and returns values as bare bodies, not in JSON
	Watchers      int     // each of them watches every prefix
	Prefixes      int     // only the operation "watch" writes to them
	Writers       int     // further callers that write other keys as fast as they can
	Rate          float64 // requests per second, at random moments; 0: as fast as possible
	Warmup        float64 // seconds before the measurement
	Seconds       float64
}

type result struct {
	PerSecond float64 `json:"per_second"`
	// The time from when a request was due until its response, or for "watch" until its event.
	P50         float64 `json:"p50_ms"`
	P99         float64 `json:"p99_ms"`
	ServerCores float64 `json:"server_cores"` // of all nodes together
	ClientCores float64 `json:"client_cores"`
	Faults      int     `json:"faults"` // failed requests, missing or repeated events, and elections
}

// A session is one caller's use of one node.
type session interface {
	status() (leads bool, term uint64, err error)
	put(key, value string) error
	get(key string) (size int, err error)
	swap(key, value string, version int64) (newVersion int64, err error)
	list(prefix string) (keys int, err error)
	grant(seconds int64) (lease int64, err error)
	keepAlive(lease int64) error
	watch(prefix string, onValue func(string)) error // returns once the watch is open
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// Deals the tasks 0 to tasks-1 out to the workers, and waits for all of them.
func inParallel(workers, tasks int, run func(worker, task int) error) {
	var all sync.WaitGroup
	for worker := range workers {
		all.Add(1)
		go func() {
			defer all.Done()
			for task := worker; task < tasks; task += workers {
				check(run(worker, task))
			}
		}()
	}
	all.Wait()
}

type cluster struct {
	job
	tls    *tls.Config
	shared map[string]*etcd
}

func newCluster(j job) *cluster {
	c := &cluster{job: j, shared: map[string]*etcd{}}
	if j.CA != "" {
		pem, err := os.ReadFile(j.CA)
		check(err)
		// Both servers support this curve, so both use the same handshake.
		c.tls = &tls.Config{RootCAs: x509.NewCertPool(), ServerName: "localhost", CurvePreferences: []tls.CurveID{tls.X25519}}
		c.tls.RootCAs.AppendCertsFromPEM(pem)
	}
	return c
}

// etcd's callers share one connection to each node, as the threads of one program do. Raftly's cannot.
func (c *cluster) connect(node int, ownConnection bool) session {
	address := c.Nodes[node%len(c.Nodes)]
	if !c.Etcd {
		return &raftly{address: address, tls: c.tls, bare: c.Bare, idempotent: !c.NoIdempotency, escapeHTML: c.Text == "escapes"}
	}
	if ownConnection {
		return dialEtcd(address, c.tls)
	}
	if c.shared[address] == nil {
		c.shared[address] = dialEtcd(address, c.tls)
	}
	return &etcd{conn: c.shared[address].conn}
}

func (c *cluster) findLeader() (node int, term uint64) {
	for deadline := time.Now().Add(30 * time.Second); time.Now().Before(deadline); node++ {
		if leads, term, _ := c.connect(node, false).status(); leads {
			return node, term
		}
		time.Sleep(20 * time.Millisecond)
	}
	log.Fatal("the cluster has no leader")
	return
}

// For `at`, see job.At.
func (c *cluster) sessions(count int, at string, ownConnections bool) (all []session) {
	leader, _ := c.findLeader()
	for i := range count {
		offset := map[string]int{"leader": 0, "follower": 1, "": i}[at]
		all = append(all, c.connect(leader+offset, ownConnections))
	}
	return all
}

func main() {
	log.SetFlags(0)
	if len(os.Args) != 2 {
		log.Fatal("Run bench/measure.sh etcd, which uses this program.")
	}
	j := job{Text: "letters", Callers: 64, Bytes: 100, Keys: 1000, Prefixes: 1, Warmup: 0.5, Seconds: 2}
	check(json.Unmarshal([]byte(os.Args[1]), &j))
	debug.SetGCPercent(400) // the client shares the processors with the nodes
	check(json.NewEncoder(os.Stdout).Encode(run(newCluster(j))))
}
