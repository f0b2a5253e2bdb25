package plan

import (
	"strings"
	"testing"
	"time"
)

func TestPruning(t *testing.T) {
	run(t, map[string]func(*target){
		"one level per delay, counted from publication": func(w *target) {
			w.bind("a/x", "x@1 pg:1", "pg@1 cm!:1", "cm@1")
			w.publish()
			w.unbind("a/x")
			w.Now = w.Now.Add(time.Hour)
			w.expect("(a/pg@1) (cluster/cm@1)")
			w.Now = w.Now.Add(pruneDelay)
			w.expect("(a/pg@1) (cluster/cm@1)")
			w.Now = w.Now.Add(time.Second)
			w.equal(w.Now, w.Published.NextPrune(pruneDelay))
			w.expect("(cluster/cm@1)")
			w.expect("(cluster/cm@1)")
			w.Now = w.Published.NextPrune(pruneDelay)
			w.expect("")
		},
		"an unused node imposes no requirement": func(w *target) {
			w.bind("a/x", "x@1 pg:1", "pg@1 cm!:1", "cm@1")
			w.publish()
			w.bind("a/x", "x@2 cm!:2", "cm@2")
			w.expect("(a/pg@1) a/x@2 cluster/cm@2")
		},
		"an operator's Release is deleted just after its dependant": func(w *target) {
			w.bind("a/x", "x@1 cm!:1", "cm@1")
			w.bind("infra/cm", "cm@1")
			w.publish()
			w.unbind("a/x")
			w.publish()
			w.unbind("infra/cm")
			w.expect("(cluster/cm@1)")
			w.equal([]Release{}, w.Published.Releases)
		},
	})
}

func TestPartlyRenderedPlans(t *testing.T) {
	run(t, map[string]func(*target){
		"an upgrade is all or nothing": func(w *target) {
			w.bind("a/x", "x@1 pg:^1", "pg@1.0")
			w.publish()
			w.bind("a/x", "x@2 pg:^1", "pg@1.1")
			w.bind("b/y", "y@1")
			w.publish("x@2")
			w.expectPublished("a/pg@1.0 a/x@1 b/y@1")
		},
		"a broken patch is not recorded as published": func(w *target) {
			w.bind("a/x", "x@1 pg:^1", "pg@1.0")
			w.publish()
			before := w.Published
			w.bind("a/x", "x@1", "pg@1.1")
			w.publish("pg@1.1")
			w.equal(before, w.Published)
		},
		"a new Release's broken dependency does not hold an incumbent": func(w *target) {
			w.bind("a/x", "x@1 cm!:^1", "cm@1.0")
			w.publish()
			w.bind("a/x", "x@2 cm!:^1", "cm@1.0")
			w.bind("b/y", "y@1 cm!:^1", "cm@1.1")
			w.publish("cm@1.1")
			w.expectPublished("a/x@2 cluster/cm@1.0")
		},
		"the rendered version is used without the Release that locked it": func(w *target) {
			w.bind("a/x", "x@1 cm!:^1", "cm@1.1")
			w.bind("b/y", "y@1 cm!:1.0", "cm@1.0")
			w.publish("y@1")
			w.expectPublished("a/x@1 cluster/cm@1.0")
		},
	})
}

func TestDecodeRecordRejectsDamage(t *testing.T) {
	w := newTarget(t)
	w.bind("a/x", "x@1 pg:1", "pg@1")
	w.publish()
	valid := string(Record{Plan: w.Published}.Encode())
	for _, c := range [][3]string{
		{`{`, `[`, "cannot parse"},
		{`"format":1`, `"format":2`, "format 2"},
		{`"dependsOn":["a/pg"]`, `"dependsOn":["a/x"]`, "not ordered"},
		{`"dependsOn":["a/pg"]`, `"dependsOn":["a/other"]`, "missing"},
		{`"id":"a/pg"`, `"id":"a/x"`, "duplicate"},
		{`"releases":["a/x"]`, `"releases":[]`, "all Releases"},
		{`"instance":"a/x"`, `"instance":""`, "root of Release"},
	} {
		if _, err := DecodeRecord([]byte(strings.Replace(valid, c[0], c[1], 1))); err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("with %s: got %v, want %q", c[1], err, c[2])
		}
	}
}
