package main

import (
	"log"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// All times are durations since this moment, so that they fit into a value.
var started = time.Now()

func now() time.Duration { return time.Since(started) }

func seconds(count float64) time.Duration { return time.Duration(count * float64(time.Second)) }

func cpuSeconds(pids ...int) (sum float64) {
	for _, pid := range pids {
		var used unix.Timespec
		check(unix.ClockGettime(int32(^pid<<3|2), &used)) // the clock of clock_getcpuclockid(3)
		sum += float64(used.Nano()) / 1e9
	}
	return sum
}

// A tally counts the requests that were due between `from` and `until`, however late they end.
type tally struct {
	sync.Mutex
	from, until  time.Duration
	done, failed int
	delays       []time.Duration
}

func (t *tally) counts(due time.Duration) bool { return due >= t.from && due < t.until }

func (t *tally) addDelay(due time.Duration) {
	delay := now() - due
	t.Lock()
	defer t.Unlock()
	if t.counts(due) {
		t.delays = append(t.delays, delay)
	}
}

func (t *tally) addSuccess(due time.Duration) {
	t.Lock()
	defer t.Unlock()
	if t.counts(due) {
		t.done++
	}
}

func (t *tally) addFailure(err error) {
	t.Lock()
	defer t.Unlock()
	if t.failed++; t.failed == 1 {
		log.Print(err)
	}
}

// Waits for late events, and returns with the lock held.
func (t *tally) finish(expectedDelays int) {
	for t.Lock(); len(t.delays) < expectedDelays && now() < t.until+10*time.Second; t.Lock() {
		t.Unlock()
		time.Sleep(10 * time.Millisecond)
	}
	slices.Sort(t.delays)
}

func (t *tally) percentileMs(percent int) float64 {
	if len(t.delays) == 0 {
		return 0
	}
	return t.delays[len(t.delays)*percent/100].Seconds() * 1000
}

// Returns a function that waits until the next request is due, and returns that time, or false after `until`. With a
// rate, a request is due even if no caller is free, so a slow server cannot hide its delay.
func schedule(rate float64, until time.Duration) func() (time.Duration, bool) {
	if rate == 0 {
		return func() (time.Duration, bool) { return now(), now() < until }
	}
	times := make(chan time.Duration, 1<<16)
	go func() {
		random := rand.New(rand.NewPCG(3, 4))
		for due := now(); due < until; due += seconds((0.25 + 1.5*random.Float64()) / rate) {
			time.Sleep(due - now())
			times <- now()
		}
		close(times)
	}()
	return func() (time.Duration, bool) {
		due, open := <-times
		return due, open
	}
}

func run(c *cluster) (r result) {
	_, firstTerm := c.findLeader()
	w, t := newWorkload(c), &tally{}
	request := w.prepare()
	w.startWatchers(t.addDelay)
	w.startWriters(t.addFailure)
	t.Lock()
	t.from = now() + seconds(c.Warmup)
	t.until = t.from + seconds(c.Seconds)
	t.Unlock()

	finished := make(chan struct{})
	go func() {
		defer close(finished)
		if request != nil {
			send(w, t, request)
		}
	}()
	time.Sleep(t.from - now())
	servers, client := cpuSeconds(c.Pids...), cpuSeconds(os.Getpid())
	time.Sleep(t.until - now())
	r.ServerCores = (cpuSeconds(c.Pids...) - servers) / c.Seconds
	r.ClientCores = (cpuSeconds(os.Getpid()) - client) / c.Seconds
	<-finished

	expected := t.done
	if c.Op == "watch" {
		expected *= c.Watchers
	}
	t.finish(expected)
	_, lastTerm := c.findLeader()
	r.PerSecond, r.P50, r.P99 = float64(t.done)/c.Seconds, t.percentileMs(50), t.percentileMs(99)
	r.Faults = t.failed + max(expected-len(t.delays), len(t.delays)-expected) + int(lastTerm-firstTerm)
	return r
}

func send(w *workload, t *tally, request func(caller int, due time.Duration) error) {
	next := schedule(w.Rate, t.until)
	inParallel(w.Callers, w.Callers, func(caller, _ int) error {
		for due, more := next(); more; due, more = next() {
			if err := request(caller, due); err != nil {
				t.addFailure(err)
				continue
			}
			t.addSuccess(due)
			if w.Op != "watch" {
				t.addDelay(due)
			}
		}
		return nil
	})
}
