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
	recordCatalog(t, in, dir)
}

// recordBilling bills the last hours of January and the first of February, and closes January.
func recordBilling(t *testing.T, in *providertest.Installation, dir string) {
	start := time.Date(2027, 1, 31, 18, 20, 0, 0, time.UTC)
	succeeds(t)(in.Run("migrate"))
	stop := in.StartController(start)
	namespaces := create(t, in, dir+"/input/billing.yaml")
	awaitReady(t, in, v1alpha1.GroupVersion.Group, "Offering", "Subscription", "CostJob")
	collect(t, in, start.Add(110*time.Minute))
	stop()

	stop = in.StartController(start.Add(2 * time.Hour))
	trial := &v1alpha1.Subscription{}
	trial.Namespace, trial.Name = "acme", "acme-trial"
	must(t, in.Client.Delete(t.Context(), trial))
	apitest.Eventually(t, "the end of the trial", func(ctx context.Context) error {
		return in.DB.QueryRow(ctx, "SELECT name FROM subscriptions WHERE deactivated_at IS NOT NULL").Scan(new(string))
	})
	collect(t, in, recordedAt.Add(-3*time.Hour))
	collect(t, in, recordedAt)

	r := newReporter(t, in, dir)
	for _, line := range readLines(t, dir+"/input/month-end.txt") {
		r.succeed(t, line)
	}
	collect(t, in, recordedAt) // Budgets count adjustments.
	stop()

	dump := exec.Command("pg_dump", "--no-owner", in.DSN)
	dump.Stderr = t.Output()
	sql, err := dump.Output()
	must(t, err)
	writeRecord(t, "database.sql.gz", gzipped(t, sql))
	recordObjects(t, "objects.yaml.gz", slices.Concat(namespaces, listGroup(t, in, v1alpha1.GroupVersion.Group)))
	addFleetServer(t, in)
	for _, name := range []string{"statements.txtar", "closed.txtar", "open.txtar", "fields.txtar"} {
		r.record(t, name)
	}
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

// create creates the objects in a file, and returns the Namespaces among them.
func create(t *testing.T, in *providertest.Installation, path string) (namespaces []unstructured.Unstructured) {
	t.Helper()
	for document := range strings.SplitSeq(string(readFile(t, path)), "\n---\n") {
		var o unstructured.Unstructured
		must(t, yaml.Unmarshal([]byte(document), &o))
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

// serveWorkloads is a stub of OpenCost with one pod per namespace. CPU usage changes by the
// hour, and lies on both sides of the request. No Subscription selects kube-system.
func serveWorkloads(w http.ResponseWriter, r *http.Request) {
	from, to, _ := strings.Cut(r.URL.Query().Get("window"), ",")
	hour, err := time.Parse(time.RFC3339, from)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	window := fmt.Sprintf(`"window":{"start":%[1]q,"end":%[2]q},"start":%[1]q,"end":%[2]q,"minutes":60`, from, to)
	var items []string
	for i, namespace := range []string{"payments", "shop", "training", "kube-system"} {
		items = append(items, fmt.Sprintf(`"%[1]s/app-0/app":{"name":"%[1]s/app-0/app",%[2]s,
			"properties":{"namespace":%[1]q,"pod":"app-0","container":"app","controller":"app","controllerKind":"statefulset"},
			"cpuCoreUsageAverage":%[3]d.37,"cpuCoreRequestAverage":2,"ramByteUsageAverage":%[4]d,"ramByteRequestAverage":4294967296,
			"gpuCount":2,"gpuUsageAverage":0.35,"pvByteHours":53687091200,"networkTransferBytes":%[4]d,"networkReceiveBytes":123456789}`,
			namespace, window, (hour.Hour()+i)%4, (i+1)*700_000_001))
	}
	if r.URL.Query().Get("includeIdle") == "true" {
		items = append(items, `"__idle__":{"name":"__idle__",`+window+`,"cpuCost":0.41237,"gpuCost":2.34,"ramCost":0.19011}`)
	}
	fmt.Fprintf(w, `{"code":200,"data":[{%s}]}`, strings.Join(items, ","))
}
