package main

import (
	"bufio"
	"bytes"
	"crypto/tls"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"

	json "github.com/goccy/go-json"
)

var errNotSwapped = errors.New("the version differs")

// A session with Raftly, on one HTTP connection. net/http's client would need more CPU time than the server.
type raftly struct {
	address                string
	tls                    *tls.Config
	idempotent, escapeHTML bool
	bare                   bool   // put and get use ?raw
	index                  string // the end of the next Idempotency-Key, as Raftly's own clients send it
	conn                   net.Conn
	reader                 *bufio.Reader
	body, buffer           bytes.Buffer
}

func (r *raftly) send(method, path string, body any) (response *http.Response, err error) {
	if r.conn == nil {
		if r.conn, err = net.Dial("tcp", r.address); err != nil {
			return nil, err
		}
		if r.tls != nil {
			r.conn = tls.Client(r.conn, r.tls)
		}
		r.reader = bufio.NewReader(r.conn)
	}
	r.body.Reset()
	r.buffer.Reset()
	fmt.Fprintf(&r.buffer, "%s %s HTTP/1.1\r\nHost: %s\r\n", method, path, r.address)
	if body != nil {
		if value, isBare := body.(string); isBare {
			r.body.WriteString(value)
		} else {
			encoder := json.NewEncoder(&r.body)
			encoder.SetEscapeHTML(r.escapeHTML)
			check(encoder.Encode(body))
		}
		if r.idempotent {
			fmt.Fprintf(&r.buffer, "Idempotency-Key: %016x%016x%s\r\n", rand.Uint64(), rand.Uint64(), r.index)
		}
	}
	if method != "GET" {
		fmt.Fprintf(&r.buffer, "Content-Type: application/json\r\nContent-Length: %d\r\n", r.body.Len())
	}
	r.buffer.WriteString("\r\n")
	r.buffer.Write(r.body.Bytes())
	if _, err = r.conn.Write(r.buffer.Bytes()); err == nil {
		response, err = http.ReadResponse(r.reader, nil)
	}
	if err == nil && response.StatusCode != 200 {
		r.buffer.Reset()
		r.buffer.ReadFrom(response.Body)
		err = fmt.Errorf("%s: %s", response.Status, &r.buffer)
	}
	if err != nil {
		r.conn.Close()
		r.conn = nil
	}
	return response, err
}

func (r *raftly) call(method, path string, body, result any) error {
	response, err := r.send(method, path, body)
	if err != nil {
		return err
	}
	if index := response.Header.Get("Raftly-Index"); index != "" {
		r.index = "@index=" + index
	}
	r.buffer.Reset()
	if _, err := r.buffer.ReadFrom(response.Body); err != nil {
		return err
	}
	if value, isBare := result.(*string); isBare {
		*value = r.buffer.String()
		return nil
	}
	return json.Unmarshal(r.buffer.Bytes(), result)
}

type item struct {
	Op      string `json:"op,omitempty"`
	Key     string `json:"key,omitempty"`
	Value   string `json:"value,omitempty"`
	Version *int64 `json:"version,omitempty"`
}

func (r *raftly) status() (bool, uint64, error) {
	var s struct {
		State string
		Term  uint64
	}
	err := r.call("GET", "/status", nil, &s)
	return s.State == "Leader", s.Term, err
}

func (r *raftly) put(key, value string) error {
	if r.bare {
		return r.call("PUT", "/keys/"+key+"?raw", value, &item{})
	}
	return r.call("PUT", "/keys/"+key, item{Value: value}, &item{})
}

func (r *raftly) get(key string) (int, error) {
	var found item
	path, result := "/keys/"+key, any(&found)
	if r.bare {
		path, result = path+"?raw", &found.Value
	}
	err := r.call("GET", path, nil, result)
	return len(found.Value), err
}

func (r *raftly) swap(key, value string, version int64) (int64, error) {
	var result struct {
		Succeeded bool
		Index     int64
	}
	txn := map[string][]item{"if": {{Key: key, Version: &version}}, "then": {{Op: "put", Key: key, Value: value}}, "else": {{Op: "get", Key: key}}}
	err := r.call("POST", "/api/txn", txn, &result)
	if err == nil && !result.Succeeded {
		err = errNotSwapped
	}
	return result.Index, err
}

func (r *raftly) list(prefix string) (int, error) {
	var page struct{ Keys []item }
	err := r.call("GET", "/keys?limit=1000&prefix="+prefix, nil, &page)
	return len(page.Keys), err
}

func (r *raftly) grant(seconds int64) (int64, error) {
	var lease struct{ ID int64 }
	err := r.call("POST", "/api/leases", map[string]int64{"ttl_ms": 1000 * seconds}, &lease)
	return lease.ID, err
}

func (r *raftly) keepAlive(lease int64) error {
	return r.call("POST", fmt.Sprintf("/api/leases/%d/keep-alive", lease), nil, &struct{ ID int64 }{})
}

// Each watch needs a connection of its own.
func (r *raftly) watch(prefix string, onValue func(string)) error {
	response, err := (&raftly{address: r.address, tls: r.tls}).send("GET", "/api/watch?prefix="+prefix, nil)
	if err != nil {
		return err
	}
	go func() {
		for lines := bufio.NewScanner(response.Body); lines.Scan(); {
			var event item
			if data, ok := bytes.CutPrefix(lines.Bytes(), []byte("data: ")); ok && json.Unmarshal(data, &event) == nil && event.Op == "put" {
				onValue(event.Value)
			}
		}
	}()
	return nil
}
