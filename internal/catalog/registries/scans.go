package registries

import "sync"

// Scans tracks the running registry scans, so that dependencies are not resolved against
// a half-written catalog. The zero value is ready for concurrent use.
type Scans struct {
	mu      sync.Mutex
	running map[string]int // By namespace.
}

// Begin records a scan of a Registry in namespace until end is called.
func (s *Scans) Begin(namespace string) (end func()) {
	s.add(namespace, 1)
	return func() { s.add(namespace, -1) }
}

// Running reports whether a Registry in namespace is being scanned. s can be nil.
func (s *Scans) Running(namespace string) bool {
	if s == nil {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.running[namespace] > 0
}

func (s *Scans) add(namespace string, n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.running == nil {
		s.running = map[string]int{}
	}
	s.running[namespace] += n
	if s.running[namespace] == 0 {
		delete(s.running, namespace)
	}
}
