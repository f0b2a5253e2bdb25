// Package rbacaudit compares an API server's audit log with RBAC roles to find denied
// requests and unused permissions.
package rbacaudit

import (
	"bufio"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
)

// A Permission is a verb on a resource for a ServiceAccount, in any namespace.
type Permission struct {
	Account  string // "namespace:name"
	Verb     string
	Group    string // Empty for the core group.
	Resource string // With the subresource, as in "offerings/status".
}

func (r Permission) String() string {
	resource := r.Resource
	if r.Group != "" {
		resource += "." + r.Group
	}
	return r.Verb + " " + resource
}

// A Record summarizes the requests of ServiceAccounts.
type Record struct {
	Used    map[Permission]bool
	Refused []string // Descriptions of the distinct requests that RBAC denied.
}

// auditEvent is a partial audit.k8s.io Event.
type auditEvent struct {
	Verb string `json:"verb"`
	User struct {
		Username string `json:"username"`
	} `json:"user"`
	RequestURI string `json:"requestURI"`
	ObjectRef  *struct {
		Resource    string `json:"resource"`
		Subresource string `json:"subresource"`
		APIGroup    string `json:"apiGroup"`
	} `json:"objectRef"` // Nil for non-resource requests.
	Annotations map[string]string `json:"annotations"`
}

const (
	accountPrefix      = "system:serviceaccount:"
	decisionAnnotation = "authorization.k8s.io/decision"
	reasonAnnotation   = "authorization.k8s.io/reason"
)

// Read reads an API server's audit log.
func Read(file string) (Record, error) {
	r := Record{Used: map[Permission]bool{}}
	log, err := os.Open(file)
	if err != nil {
		return r, fmt.Errorf("cannot read the audit log: %w", err)
	}
	defer func() { _ = log.Close() }()
	denied := map[string]bool{}
	lines := bufio.NewScanner(log)
	lines.Buffer(nil, 1<<20)
	// Skip an unterminated last line, which a running server is still writing.
	lines.Split(func(data []byte, _ bool) (int, []byte, error) { return bufio.ScanLines(data, false) })
	for lines.Scan() {
		var e auditEvent
		if err := json.Unmarshal(lines.Bytes(), &e); err != nil {
			return r, fmt.Errorf("cannot read a line of the audit log: %w", err)
		}
		account, ok := strings.CutPrefix(e.User.Username, accountPrefix)
		if !ok {
			continue
		}
		if e.Annotations[decisionAnnotation] == "forbid" {
			path, _, _ := strings.Cut(e.RequestURI, "?")
			denied[strings.TrimSpace(fmt.Sprintf("%s may not %s %s %s", account, e.Verb, path, e.Annotations[reasonAnnotation]))] = true
			continue
		}
		if o := e.ObjectRef; o != nil {
			r.Used[Permission{account, e.Verb, o.APIGroup, join(o.Resource, o.Subresource)}] = true
		}
	}
	if err := lines.Err(); err != nil {
		return r, fmt.Errorf("cannot read the audit log: %w", err)
	}
	r.Refused = slices.Sorted(maps.Keys(denied))
	return r, nil
}

// Add merges other into r.
func (r *Record) Add(other Record) {
	if r.Used == nil {
		r.Used = map[Permission]bool{}
	}
	maps.Copy(r.Used, other.Used)
	r.Refused = append(r.Refused, other.Refused...)
}

func join(resource, subresource string) string {
	if subresource == "" {
		return resource
	}
	return resource + "/" + subresource
}
