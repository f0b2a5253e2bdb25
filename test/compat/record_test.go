package compat

import (
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/providertest"
)

// recordData runs the programs of the source tree on the record's input files, and saves
// what they store and print.
func recordData(t *testing.T) {
	dir := filepath.Join("testdata", *record)
	in := providertest.Install(t, binary(t, "provider"), http.HandlerFunc(serveWorkloads))
	recordBilling(t, in, dir)
	if has(dir, "input/catalog.yaml") {
		recordCatalog(t, in, dir)
	}
}

// recordBilling runs the timeline, and saves the database, the objects and the reports.
func recordBilling(t *testing.T, in *providertest.Installation, dir string) {
	namespaces := runTimeline(t, in, dir)
	dump := exec.Command("pg_dump", "--no-owner", in.DSN)
	dump.Stderr = t.Output()
	sql, err := dump.Output()
	must(t, err)
	writeRecord(t, "database.sql.gz", gzipped(t, sql))
	recordObjects(t, "objects.yaml.gz", slices.Concat(namespaces, listGroup(t, in, v1alpha1.GroupVersion.Group)))
	addFleetServer(t, in)
	r := newReporter(t, in, dir)
	for _, name := range []string{"statements.txtar", "closed.txtar", "open.txtar", "fields.txtar"} {
		r.record(t, name)
	}
	newReporter(t, withRestoredDatabase(t, *in, dir), dir).record(t, "closing.txtar")
}

// runTimeline bills from the last hours of December to the first of February, and closes
// December and January. It returns the Namespaces that it created.
func runTimeline(t *testing.T, in *providertest.Installation, dir string) []unstructured.Unstructured {
	in.Env = append(in.Env, "PROMETHEUS_URL="+startPrometheus(t), "MAX_BACKFILL_HOURS=800")
	succeeds(t)(in.Run("migrate"))
	stop := in.StartController(date(2026, 12, 31, 20, 20))
	namespaces := create(t, in, dir+"/input/billing.yaml", "$S3_URL", startBucket(t), "$SMTP_PORT", startMailServer(t))
	awaitRow(t, in, "SELECT FROM subscriptions WHERE name = 'services' AND activated_at IS NOT NULL HAVING count(DISTINCT uid) = 4")
	awaitReady(t, in, v1alpha1.GroupVersion.Group, "Offering", "Subscription", "CostJob")

	run := func(now time.Time, costJobs ...string) {
		for _, name := range costJobs {
			succeeds(t)(in.Collect(name, now))
		}
	}
	collectors := []string{"allocations-hourly", "meters-hourly", "charges-hourly"}
	commands := func(now time.Time, file string) {
		r := newReporter(t, in, dir)
		r.now = now
		for _, line := range readLines(t, dir+"/input/"+file) {
			r.succeed(t, line)
		}
	}
	// The custom meters lack the last hour at the close, so its charges are late.
	closeMonth := func(end time.Time, file string) {
		run(end.Add(-50*time.Minute), collectors...)
		run(end.Add(-45*time.Minute), "month-close") // It delivers only what is closed after its first run.
		run(end.Add(10*time.Minute), "allocations-hourly", "charges-hourly")
		commands(end.Add(20*time.Minute), file)
		run(end.Add(30*time.Minute), "month-close")
	}

	closeMonth(date(2027, 1, 1, 0, 0), "close-december.txt")
	run(date(2027, 1, 2, 12, 10), collectors...)
	stop()

	stop = in.StartController(date(2027, 1, 2, 12, 20))
	defer stop()
	applyChanges(t, in, dir+"/input/changes.yaml")
	closeMonth(date(2027, 2, 1, 0, 0), "close-january.txt")
	run(recordedAt, collectors...)
	commands(recordedAt, "february.txt")
	run(recordedAt, collectors...) // Budgets count adjustments.

	for i := range namespaces {
		must(t, in.Client.Get(t.Context(), client.ObjectKeyFromObject(&namespaces[i]), &namespaces[i]))
	}
	return namespaces
}

// applyChanges applies the merge patches in a file and ends the trial. It returns when
// the controller has recorded that.
func applyChanges(t *testing.T, in *providertest.Installation, path string) {
	t.Helper()
	for _, o := range readObjects(t, path) {
		must(t, in.Client.Patch(t.Context(), &o, client.Merge))
	}
	trial := &v1alpha1.Subscription{ObjectMeta: metav1.ObjectMeta{Namespace: "acme", Name: "acme-trial"}}
	must(t, in.Client.Delete(t.Context(), trial))
	awaitRow(t, in, "SELECT FROM subscriptions WHERE deactivated_at IS NOT NULL")
	awaitRow(t, in, "SELECT FROM subscriptions WHERE namespace = 'startup' AND tenant = 'globex'")
	awaitRow(t, in, "SELECT FROM billing_accounts WHERE generation = 2")
}

func awaitRow(t *testing.T, in *providertest.Installation, query string) {
	t.Helper()
	apitest.Eventually(t, query, func(ctx context.Context) error {
		return in.DB.QueryRow(ctx, query).Scan()
	})
}

// recordCatalog publishes the example components and those of the record's input.
func recordCatalog(t *testing.T, in *providertest.Installation, dir string) {
	c := newCatalog(t, *in)
	r := newReporter(t, c.Installation, dir)
	examples := sourceRoot(t) + "/examples/catalog"
	for _, path := range []string{examples + "/base", examples + "/patch", "component-constructor.yaml"} {
		r.succeed(t, "solarctl package push --registry http://registry.test/components "+path)
	}
	stop := c.start()
	namespaces := create(t, in, dir+"/input/catalog.yaml")
	awaitReady(t, in, catalogGroup, "Registry", "Release", "Profile", "RenderTask", "Target")
	r.record(t, "solarctl.txtar")
	stop()

	recordObjects(t, "catalog.yaml.gz", slices.Concat(namespaces, listGroup(t, in, catalogGroup)))
	var content bytes.Buffer
	w := zip.NewWriter(&content)
	must(t, errors.Join(w.AddFS(os.DirFS(c.registry.Storage())), w.Close()))
	writeRecord(t, "registry.zip.gz", gzipped(t, content.Bytes()))
}

// readObjects returns the objects in a file, after replacing each old string with the new one.
func readObjects(t *testing.T, path string, oldNew ...string) []unstructured.Unstructured {
	t.Helper()
	var objects []unstructured.Unstructured
	text := strings.NewReplacer(oldNew...).Replace(string(readFile(t, path)))
	for document := range strings.SplitSeq(text, "\n---\n") {
		var o unstructured.Unstructured
		must(t, yaml.Unmarshal([]byte(document), &o))
		objects = append(objects, o)
	}
	return objects
}

// create creates the objects that [readObjects] returns, and returns the Namespaces among them.
func create(t *testing.T, in *providertest.Installation, path string, oldNew ...string) (namespaces []unstructured.Unstructured) {
	t.Helper()
	for _, o := range readObjects(t, path, oldNew...) {
		must(t, in.Client.Create(t.Context(), &o, client.FieldValidation("Strict"), client.FieldOwner("kubectl-create")))
		if o.GetKind() == "Namespace" {
			namespaces = append(namespaces, o)
		}
	}
	return namespaces
}

func awaitReady(t *testing.T, in *providertest.Installation, group string, kinds ...string) {
	t.Helper()
	apitest.Eventually(t, "ready objects", func(context.Context) error {
		for _, o := range listGroup(t, in, group) {
			if _, ready := mainCondition(&o); slices.Contains(kinds, o.GetKind()) && ready["status"] != "True" {
				return fmt.Errorf("%s %s has the status %v", o.GetKind(), o.GetName(), o.Object["status"])
			}
		}
		return nil
	})
}

func recordObjects(t *testing.T, name string, objects []unstructured.Unstructured) {
	t.Helper()
	text, err := yaml.Marshal(&unstructured.UnstructuredList{Object: map[string]any{"apiVersion": "v1", "kind": "List"}, Items: objects})
	must(t, err)
	writeRecord(t, name, gzipped(t, text))
}
