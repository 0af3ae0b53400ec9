package main

import (
	"fmt"
	"log"
	"math/rand/v2"
	"strconv"
	"time"
)

// Each written value of the operation "watch" begins with the time at which it was due, in this many digits.
const timeDigits = 20

// A workload is what the callers of one job do.
type workload struct {
	*cluster
	value, prefix string
	callers       []session
}

// Text is random letters; "newline" puts one line break near their beginning. "json" has about one quote in seven
// bytes. "escapes" is the same, but the client sends its one & as \u0026, as Go's encoder does by default.
func makeValue(text string, bytes int) string {
	random := rand.New(rand.NewPCG(1, 2))
	letters := func(count int) (word []byte) {
		for range count {
			word = append(word, byte('a'+random.IntN(26)))
		}
		return word
	}
	switch text {
	case "letters":
		return string(letters(bytes))
	case "newline":
		return "title\n" + string(letters(bytes-6))
	}
	value := []byte(`{"url":"/?a&b"`)
	for len(value) < bytes {
		value = fmt.Appendf(value, `,"%s":"%s"`, letters(4+random.IntN(9)), letters(2+random.IntN(25)))
	}
	return string(value[:bytes])
}

// Opens all connections, so that no handshake falls into the measurement.
func newWorkload(c *cluster) *workload {
	w := &workload{c, makeValue(c.Text, c.Bytes), fmt.Sprintf("%08x/", rand.Uint32()), c.sessions(c.Callers, c.At, false)}
	if !c.Etcd {
		// The nodes call each other over HTTPS to assess their health.
		inParallel(len(c.Nodes), len(c.Nodes), func(_, node int) error {
			return c.connect(node, true).(*raftly).call("GET", "/api/cluster", nil, new(any))
		})
	}
	inParallel(c.Callers, c.Callers, func(caller, _ int) error { return w.callers[caller].put("hello", "1") })
	return w
}

func (w *workload) key(number int) string { return fmt.Sprintf("%s%07d", w.prefix, number) }

func (w *workload) watchedPrefix(number int) string { return "watched/" + w.key(number) }

func expect(want int) func(got int, err error) error {
	return func(got int, err error) error {
		if err == nil && got != want {
			return fmt.Errorf("got %d, want %d", got, want)
		}
		return err
	}
}

// Creates the keys or leases that the operation needs, and returns the function that sends one request.
func (w *workload) prepare() func(caller int, due time.Duration) error {
	helpers := w.sessions(64, "leader", false)
	writeKeys := func() {
		inParallel(16, w.Keys, func(helper, i int) error { return helpers[helper].put(w.key(i), w.value) })
	}
	switch w.Op {
	case "put":
		return func(caller int, _ time.Duration) error {
			return w.callers[caller].put(w.key(rand.IntN(w.Keys)), w.value)
		}
	case "get":
		writeKeys()
		return func(caller int, _ time.Duration) error {
			return expect(w.Bytes)(w.callers[caller].get(w.key(rand.IntN(w.Keys))))
		}
	case "list":
		writeKeys()
		return func(caller int, _ time.Duration) error { return expect(w.Keys)(w.callers[caller].list(w.prefix)) }
	case "swap":
		versions := make([]int64, w.Callers)
		return func(caller int, _ time.Duration) (err error) {
			versions[caller], err = w.callers[caller].swap(w.key(caller), w.value, versions[caller])
			return err
		}
	case "keep-alive":
		leases := make([]int64, w.Keys)
		inParallel(len(helpers), w.Keys, func(helper, i int) (err error) {
			leases[i], err = helpers[helper].grant(120)
			return err
		})
		return func(caller int, _ time.Duration) error { return w.callers[caller].keepAlive(leases[rand.IntN(w.Keys)]) }
	case "watch":
		return func(caller int, due time.Duration) error {
			value := fmt.Sprintf("%0*d%s", timeDigits, due, w.value[timeDigits:])
			return w.callers[caller].put(w.watchedPrefix(rand.IntN(w.Prefixes))+"/key", value)
		}
	case "idle":
		return nil
	}
	log.Fatalf("unknown operation %q", w.Op)
	return nil
}

// `onEvent` gets the time at which the event's write was due.
func (w *workload) startWatchers(onEvent func(due time.Duration)) {
	onValue := func(value string) {
		due, err := strconv.ParseInt(value[:timeDigits], 10, 64)
		check(err)
		onEvent(time.Duration(due))
	}
	watchers := w.sessions(w.Watchers, "", true)
	if w.Op == "watch" {
		watchers = w.sessions(w.Watchers, w.At, true)
	}
	inParallel(48, w.Watchers, func(_, i int) (err error) {
		for prefix := 0; prefix < w.Prefixes && err == nil; prefix++ {
			err = watchers[i].watch(w.watchedPrefix(prefix), onValue)
		}
		return err
	})
}

// The writers run until the program ends.
func (w *workload) startWriters(onError func(error)) {
	for _, writer := range w.sessions(w.Writers, "", false) {
		go func() {
			for {
				if err := writer.put(fmt.Sprint("other/", rand.IntN(1000)), w.value); err != nil {
					onError(err)
				}
			}
		}()
	}
}
