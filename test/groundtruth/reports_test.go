package groundtruth

import (
	"regexp"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

var timeRange = regexp.MustCompile(`(\d{4}-\S+Z)(?: to (\d{4}-\S+Z))?`)

// reports hold what the provider told the operator about incomplete billing: the
// hours named by events and by the verify command, and the Subscriptions that
// vanished without being deactivated.
type reports struct {
	eventHours  map[int]bool
	verifyHours map[int]bool
	vanished    map[string]bool // By namespace/name.
}

// readReports reads the warning events and the output of verify. It also fails
// the test if verify finds a difference, or a problem with a Subscription.
func (r *run) readReports() reports {
	found := reports{map[int]bool{}, map[int]bool{}, map[string]bool{}}
	var events corev1.EventList
	r.must(r.Client.List(r.t.Context(), &events, client.MatchingFields{"type": "Warning"}))
	for _, e := range events.Items {
		about := e.InvolvedObject.Namespace + "/" + e.InvolvedObject.Name
		r.t.Logf("event %s on %s: %s", e.Reason, about, e.Message)
		switch e.Reason {
		case "HourGivenUp", "HourIncomplete":
			r.addHours(found.eventHours, e.Message, true)
		case "SubscriptionVanished":
			found.vanished[about] = true
		}
	}

	out, err := r.Run("verify")
	r.t.Logf("verify:\n%s", out)
	if err != nil || strings.Contains(out, "tenant-") {
		r.t.Errorf("verify failed or named a Subscription: %v", err)
	}
	r.addHours(found.verifyHours, out, false)
	if _, err := r.Run("verify", "--strict"); (err != nil) != (len(found.verifyHours) > 0) {
		r.t.Errorf("verify lists %d hours, but verify --strict returned %v", len(found.verifyHours), err)
	}
	return found
}

// addHours adds the hours and ranges of hours that a text names.
func (r *run) addHours(hours map[int]bool, text string, endIncluded bool) {
	parse := func(stamp string) int {
		t, err := time.Parse(time.RFC3339, stamp)
		r.must(err)
		return hourOf(t)
	}
	for _, m := range timeRange.FindAllStringSubmatch(text, -1) {
		hours[parse(m[1])] = true
		if m[2] == "" {
			continue
		}
		for h, end := parse(m[1]), parse(m[2]); h < end || h == end && endIncluded; h++ {
			hours[h] = true
		}
	}
}
