// Package memapi is a minimal in-memory Kubernetes API server for benchmarks that
// a real one would dominate. It stores, lists and watches objects, and honours
// resourceVersions and finalizers. It does no validation or defaulting.
package memapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync"
	"time"
)

var (
	errNotFound = errors.New("not found")
	errExists   = errors.New("already exists")
	errConflict = errors.New("the object has been modified")
)

// An object is a decoded JSON object.
type object map[string]any

func (o object) child(name string) object {
	m, ok := o[name].(map[string]any)
	if !ok {
		m = map[string]any{}
		o[name] = m
	}
	return m
}

func (o object) meta() object { return o.child("metadata") }

func (o object) text(field string) string {
	s, _ := o[field].(string)
	return s
}

func (o object) key() string { return o.meta().text("namespace") + "/" + o.meta().text("name") }

// An event is a watch event.
type event struct {
	Type    string
	Object  object
	version int
}

// A collection holds the objects of one resource. Stored objects are immutable:
// every write stores a copy.
type collection struct {
	objects map[string]object
	sorted  []object // By key. Nil until a list needs it, and after a write.
	events  []event
	notify  chan struct{} // Closed and replaced on every event.
	writes  int
}

// A store holds all collections.
type store struct {
	mu          sync.Mutex
	version     int
	uids        int
	collections map[string]*collection
}

func (s *store) collection(resource string) *collection {
	c := s.collections[resource]
	if c == nil {
		c = &collection{objects: map[string]object{}, notify: make(chan struct{})}
		s.collections[resource] = c
	}
	return c
}

// commit stores an object and notifies watchers. It removes a deleted object that
// has no finalizers.
func (s *store) commit(resource, kind string, o object) object {
	s.version++
	m := o.meta()
	m["resourceVersion"] = strconv.Itoa(s.version)
	c := s.collection(resource)
	c.sorted = nil
	finalizers, _ := m["finalizers"].([]any)
	switch {
	case m["deletionTimestamp"] != nil && len(finalizers) == 0:
		delete(c.objects, o.key())
		kind = "DELETED"
	default:
		c.objects[o.key()] = o
	}
	c.events = append(c.events, event{Type: kind, Object: o, version: s.version})
	close(c.notify)
	c.notify = make(chan struct{})
	return o
}

func (s *store) create(resource string, o object) (object, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.collection(resource).objects[o.key()] != nil {
		return nil, errExists
	}
	s.uids++
	m := o.meta()
	m["uid"] = fmt.Sprintf("00000000-0000-4000-8000-%012d", s.uids)
	m["creationTimestamp"] = time.Now().UTC().Format(time.RFC3339)
	m["generation"] = 1
	return s.commit(resource, "ADDED", o), nil
}

// update applies mutate to a copy of the object and stores the copy.
func (s *store) update(resource, key string, mutate func(object) error) (object, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	before := s.collection(resource).objects[key]
	if before == nil {
		return nil, errNotFound
	}
	after, err := clone(before)
	if err != nil {
		return nil, err
	}
	if err := mutate(after); err != nil {
		return nil, err
	}
	s.collection(resource).writes++
	return s.commit(resource, "MODIFIED", after), nil
}

// list returns all objects, sorted by key, and the current resourceVersion. The caller
// must not change the result.
func (s *store) list(resource string) ([]object, int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.collection(resource)
	if c.sorted == nil {
		for _, key := range slices.Sorted(maps.Keys(c.objects)) {
			c.sorted = append(c.sorted, c.objects[key])
		}
	}
	return c.sorted, s.version
}

func (s *store) get(resource, key string) (object, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	o, ok := s.collection(resource).objects[key]
	return o, ok
}

// since returns the events after version and a channel that closes on the next
// event.
func (s *store) since(resource string, version int) ([]event, <-chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.collection(resource)
	at, _ := slices.BinarySearchFunc(c.events, version+1, func(c event, version int) int { return c.version - version })
	return slices.Clone(c.events[at:]), c.notify
}

func clone(o object) (object, error) {
	text, err := json.Marshal(o)
	if err != nil {
		return nil, fmt.Errorf("cannot copy %s: %w", o.key(), err)
	}
	return decode(text)
}

func decode(text []byte) (object, error) {
	var o map[string]any
	if err := json.Unmarshal(text, &o); err != nil {
		return nil, fmt.Errorf("cannot read an object: %w", err)
	}
	return o, nil
}

// merge applies a JSON merge patch (RFC 7396).
func merge(into, patch object) {
	for name, value := range patch {
		switch v := value.(type) {
		case nil:
			delete(into, name)
		case map[string]any:
			merge(into.child(name), v)
		default:
			into[name] = v
		}
	}
}
