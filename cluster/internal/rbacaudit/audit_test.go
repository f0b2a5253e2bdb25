package rbacaudit

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// auditLog has allowed requests by the ServiceAccount "controller", one by a user,
// and a denied one by the ServiceAccount "runner".
const auditLog = `{"verb":"list","user":{"username":"system:serviceaccount:s:controller"},"requestURI":"/apis/g/v1/things","objectRef":{"resource":"things","apiGroup":"g"},"annotations":{"authorization.k8s.io/decision":"allow"}}
{"verb":"update","user":{"username":"system:serviceaccount:s:controller"},"requestURI":"/apis/g/v1/namespaces/n/things/x/status","objectRef":{"resource":"things","subresource":"status","apiGroup":"g","namespace":"n","name":"x"},"annotations":{"authorization.k8s.io/decision":"allow"}}
{"verb":"watch","user":{"username":"system:serviceaccount:s:controller"},"requestURI":"/apis/g/v1/seen","objectRef":{"resource":"seen","apiGroup":"g"},"annotations":{"authorization.k8s.io/decision":"allow"}}
{"verb":"get","user":{"username":"system:serviceaccount:s:controller"},"requestURI":"/api","annotations":{"authorization.k8s.io/decision":"allow"}}
{"verb":"delete","user":{"username":"admin"},"requestURI":"/apis/g/v1/things","objectRef":{"resource":"things","apiGroup":"g"}}
{"verb":"get","user":{"username":"system:serviceaccount:s:runner"},"requestURI":"/api/v1/namespaces/n/secrets/x","objectRef":{"resource":"secrets","namespace":"n","name":"x"},"annotations":{"authorization.k8s.io/decision":"forbid","authorization.k8s.io/reason":""}}
{"verb":"create","user":{"username":"system:serviceaccount:s:controller"},"requestURI":"/api/v1/namespaces/n/events","objectRef":{"resource":"events","namespace":"n"},"responseStatus":{"code":403},"annotations":{"authorization.k8s.io/decision":"allow"}}
`

// roles binds "manager" to both ServiceAccounts. It grants two permissions that
// auditLog does not use.
const roles = `{"items": [
	{"kind": "ClusterRole", "metadata": {"name": "manager"}, "rules": [
		{"apiGroups": ["g"], "resources": ["things", "things/status"], "verbs": ["list", "update"]},
		{"apiGroups": [""], "resources": ["events"], "verbs": ["create"]},
		{"apiGroups": ["g"], "resources": ["seen"], "verbs": ["list", "watch"]},
		{"nonResourceURLs": ["/metrics"], "verbs": ["get"]}]},
	{"kind": "ClusterRole", "metadata": {"name": "user-role"}, "rules": [{"apiGroups": ["g"], "resources": ["others"], "verbs": ["get"]}]},
	{"kind": "ClusterRoleBinding", "metadata": {"name": "binding"}, "roleRef": {"name": "manager"}, "subjects": [
		{"kind": "ServiceAccount", "namespace": "s", "name": "runner"}, {"kind": "ServiceAccount", "namespace": "s", "name": "controller"}]},
	{"kind": "ClusterRoleBinding", "metadata": {"name": "people"}, "roleRef": {"name": "user-role"}, "subjects": [{"kind": "User", "name": "me"}]}]}`

// A 403 that does not come from RBAC, such as for an event in a terminating
// namespace, does not count as denied.
func TestAuditAgainstRoles(t *testing.T) {
	file := filepath.Join(t.TempDir(), "audit.log")
	if err := os.WriteFile(file, []byte(auditLog), 0o600); err != nil {
		t.Fatal(err)
	}
	record, err := Read(file)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]string{"s:runner may not get /api/v1/namespaces/n/secrets/x"}, record.Refused); diff != "" {
		t.Errorf("refused: -want, +got:\n%s", diff)
	}
	want := map[Permission]bool{
		{"s:controller", "list", "g", "things"}: true, {"s:controller", "watch", "g", "seen"}: true, {"s:controller", "update", "g", "things/status"}: true, {"s:controller", "create", "", "events"}: true,
	}
	if diff := cmp.Diff(want, record.Used); diff != "" {
		t.Errorf("used: -want, +got:\n%s", diff)
	}

	granted, err := Grants([]byte(roles))
	if err != nil {
		t.Fatal(err)
	}
	got := granted.Unused(record, func(name string) bool { return strings.HasPrefix(name, "manager") })
	if diff := cmp.Diff([]string{"manager: list things/status.g", "manager: update things.g"}, got); diff != "" {
		t.Errorf("unused: -want, +got:\n%s", diff)
	}
}

// A missing audit log must not pass as a run without denials.
func TestNoLog(t *testing.T) {
	if _, err := Read(filepath.Join(t.TempDir(), "audit.log")); err == nil {
		t.Error("want an error")
	}
}
