package process

import (
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// An Owner parsed from its string form tells whether that process still runs.
func TestOwner(t *testing.T) {
	self, err := Self()
	if err != nil {
		t.Fatal(err)
	}
	ended := shell(t, "exit 0")
	<-ended.Done()
	cases := map[string]struct {
		reason string
		text   string
		alive  bool
		bad    bool
	}{
		"Self":    {reason: "The current process is alive.", text: self.String(), alive: true},
		"Later":   {reason: "A reused PID does not match.", text: Owner{os.Getpid(), self.started - 1, self.namespace}.String()},
		"Ended":   {reason: "An exited process is not alive.", text: Owner{ended.PID(), self.started, self.namespace}.String()},
		"Foreign": {reason: "A process in another PID namespace is assumed to be alive.", text: Owner{os.Getpid(), self.started - 1, self.namespace + 1}.String(), alive: true},
		"Nothing": {reason: "An empty string is invalid.", text: "", bad: true},
		"Words":   {reason: "Non-numeric fields are invalid.", text: "some-body-else", bad: true},
		"More":    {reason: "Extra fields are invalid.", text: self.String() + "-1", bad: true},
		"Half":    {reason: "A bare PID is invalid.", text: "12", bad: true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			owner, err := ParseOwner(tc.text)
			if diff := cmp.Diff(tc.bad, err != nil); diff != "" {
				t.Fatalf("%s\nerror: -want, +got:\n%s%v", tc.reason, diff, err)
			}
			if diff := cmp.Diff(tc.alive, !tc.bad && owner.Alive()); diff != "" {
				t.Errorf("%s\nalive: -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
