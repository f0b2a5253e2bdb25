package deployed

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// normalizeJSON formats JSON text or a value canonically.
func normalizeJSON(t *testing.T, document any) string {
	t.Helper()
	if text, ok := document.(string); ok {
		document = json.RawMessage(text)
	}
	text, err := json.Marshal(document)
	if err != nil {
		t.Fatal(err)
	}
	var value any
	if err := json.Unmarshal(text, &value); err != nil {
		t.Fatal(err)
	}
	if text, err = json.MarshalIndent(value, "", "  "); err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func read(t *testing.T, text string) object {
	t.Helper()
	var o object
	if err := json.Unmarshal([]byte(text), &o); err != nil {
		t.Fatal(err)
	}
	return o
}

// cronJob is a collector's CronJob. Only the container "loader" runs the provider.
const cronJob = `{"metadata": {"namespace": "system", "name": "charges-cronjob", "uid": "7"}, "spec": {"jobTemplate": {"metadata": {"labels": {"a": "b"}}, "spec": {
	"backoffLimit": 2, "template": {"spec": {"serviceAccountName": "runner", "containers": [
		{"name": "sidecar", "args": ["--mode=other"]},
		{"name": "loader", "args": ["--mode=collectionjob"], "env": [
			{"name": "CLUSTER_ID", "value": "default"}, {"name": "SCHEDULED_TIMESTAMP", "valueFrom": {"fieldRef": {"fieldPath": "x"}}}]}]}}}}}}`

// A Job created from the CronJob gets the scheduled hour and the current clock
// offset (simulated time minus real time).
func TestNewJob(t *testing.T) {
	hour := time.Date(2031, 3, 3, 9, 0, 0, 0, time.UTC)
	const own = `["--mode=collectionjob"]`
	cases := map[string]struct {
		reason string
		before string
		offset time.Duration
		args   string
	}{
		"MachineTime": {"Without an offset the CronJob's args are unchanged.", own, 0, own},
		"Moved":       {"The harness's offset is appended.", own, 90 * time.Minute, `["--mode=collectionjob", "--clock-offset=1h30m0s"]`},
		"MovedOn": {
			"A stale offset is replaced.", `["--clock-offset=1h0m0s", "--mode=collectionjob"]`,
			90 * time.Minute, `["--mode=collectionjob", "--clock-offset=1h30m0s"]`,
		},
		"MovedBack": {"A stale offset is removed.", `["--mode=collectionjob", "--clock-offset=1h0m0s"]`, 0, own},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got, err := newJob(read(t, strings.Replace(cronJob, own, tc.before, 1)), "charges-run-", hour, tc.offset)
			if err != nil {
				t.Fatal(err)
			}
			want := `{"apiVersion": "batch/v1", "kind": "Job", "metadata": {"namespace": "system", "generateName": "charges-run-",
				"labels": {"a": "b"}, "annotations": {"cronjob.kubernetes.io/instantiate": "manual"},
				"ownerReferences": [{"apiVersion": "batch/v1", "kind": "CronJob", "name": "charges-cronjob", "uid": "7", "controller": true}]}, "spec": {
				"backoffLimit": 0, "template": {"spec": {"serviceAccountName": "runner", "containers": [
					{"name": "sidecar", "args": ["--mode=other"]},
					{"name": "loader", "args": ` + tc.args + `, "env": [
						{"name": "CLUSTER_ID", "value": "default"}, {"name": "SCHEDULED_TIMESTAMP", "value": "2031-03-03T09:00:00Z"}]}]}}}}`
			if diff := cmp.Diff(normalizeJSON(t, want), normalizeJSON(t, got)); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
		})
	}
	if _, err := newJob(read(t, `{"metadata": {}}`), "x", hour, 0); err == nil {
		t.Error("newJob() accepted a CronJob without the loader container")
	}
}

// TestRecreateJob checks that server-populated fields are dropped.
func TestRecreateJob(t *testing.T) {
	found := read(t, `{"metadata": {"namespace": "system", "name": "now", "uid": "1", "resourceVersion": "7", "annotations": {"a": "b"}, "ownerReferences": [{"name": "c"}]},
		"spec": {"suspend": true, "backoffLimit": 2, "selector": {"matchLabels": {"batch.kubernetes.io/controller-uid": "1"}}, "template": {
			"metadata": {"labels": {"ours": "x", "controller-uid": "1", "job-name": "now", "batch.kubernetes.io/controller-uid": "1", "batch.kubernetes.io/job-name": "now"}},
			"spec": {"containers": [{"name": "loader", "args": ["--mode=cronjob"]}]}}}, "status": {"conditions": [{"type": "Suspended"}]}}`)
	want := `{"apiVersion": "batch/v1", "kind": "Job", "metadata": {"namespace": "system", "name": "now", "annotations": {"a": "b"}, "ownerReferences": [{"name": "c"}]},
		"spec": {"suspend": false, "backoffLimit": 2, "template": {"metadata": {"labels": {"ours": "x"}},
			"spec": {"containers": [{"name": "loader", "args": ["--mode=cronjob", "--clock-offset=1h0m0s"]}]}}}}`
	got, err := recreateJob(found, time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(normalizeJSON(t, want), normalizeJSON(t, got)); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
	if _, err := recreateJob(read(t, `{}`), 0); err == nil {
		t.Error("recreateJob() accepted a Job without the loader container")
	}
}

func TestSettings(t *testing.T) {
	s, err := parseSettings([]string{"--poll=3s", "CLUSTER_ID=blue", "EMPTY="})
	if err != nil {
		t.Fatal(err)
	}
	found := []any{object{"name": "CLUSTER_ID", "value": "default"}, object{"name": "DSN", "valueFrom": object{"secretKeyRef": object{"name": "s"}}}}
	want := `[{"name": "DSN", "valueFrom": {"secretKeyRef": {"name": "s"}}}, {"name": "CLUSTER_ID", "value": "blue"}, {"name": "EMPTY", "value": ""}]`
	if diff := cmp.Diff(normalizeJSON(t, want), normalizeJSON(t, s.mergeEnv(found))); diff != "" {
		t.Errorf("variables: -want, +got:\n%s", diff)
	}
	if diff := cmp.Diff(2, len(found)); diff != "" {
		t.Errorf("input was modified: -want, +got:\n%s", diff)
	}

	p := Product{settings: s}
	if diff := cmp.Diff([]string{"--poll=3s"}, p.arguments()); diff != "" {
		t.Errorf("arguments without an offset: -want, +got:\n%s", diff)
	}
	p.offset.Store(int64(time.Hour))
	if diff := cmp.Diff([]string{"--clock-offset=1h0m0s", "--poll=3s"}, p.arguments()); diff != "" {
		t.Errorf("arguments with an offset: -want, +got:\n%s", diff)
	}
	if _, err := parseSettings([]string{"poll"}); err == nil {
		t.Error("parseSettings() accepted an invalid setting")
	}
}

// Collectors use the controller's image unless OPERATOR_IMAGE is set.
func TestKustomization(t *testing.T) {
	p := Product{Image: "provider-finops:dev"}
	for variable, want := range map[string]bool{"CLUSTER_ID=blue": true, "OPERATOR_IMAGE=other:1": false} {
		var err error
		if p.settings, err = parseSettings([]string{variable}); err != nil {
			t.Fatal(err)
		}
		_, got := p.kustomization("../base")["replacements"]
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: replaced: -want, +got:\n%s", variable, diff)
		}
	}
}
