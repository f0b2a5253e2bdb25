package billing

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/inspect"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

const (
	euroPrices = "currency: EUR, valuationMode: currency, rates: {cpuHour: '0.031', ramGbHour: '0.004'}"
	dailyFee   = "pricing: {subscriptionFee: {tickAlignment: DayBoundary, period: '1', priceMicros: 24000000}}"
)

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func createNamespaces(t *testing.T, c client.Client, names ...string) {
	t.Helper()
	for _, name := range names {
		noError(t, c.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}))
	}
}

// createObject takes NAMESPACE/NAME, and the fields of the spec and status in YAML flow style.
func createObject(t *testing.T, c client.Client, kind, key, spec, status string) client.Object {
	t.Helper()
	fields := func(text string) (m map[string]any) {
		noError(t, yaml.Unmarshal([]byte("{"+text+"}"), &m))
		return m
	}
	o := &unstructured.Unstructured{Object: fields("metadata: {namespace: " + strings.Replace(key, "/", ", name: ", 1) + "}, spec: {" + spec + "}")}
	o.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind))
	noError(t, c.Create(t.Context(), o, client.FieldValidation("Strict")))
	if status != "" {
		o.Object["status"] = fields(status)
		noError(t, c.Status().Update(t.Context(), o, client.FieldValidation("Strict")))
	}
	return o
}

func conditionYAML(conditionType, status, reason, message string) string {
	return "conditions: [{type: " + conditionType + ", status: '" + status + "', reason: " + reason + ", message: '" + message + "', lastTransitionTime: '2027-01-01T00:00:00Z'}]"
}

// TestTreeAndImpactInScope runs tree and impact on a parent with three children, one of
// them in another namespace. The daily fee is 24.00, so two days cost 48.00 and
// February's 28 days 672.00. The closing fee is the fee for the last day.
func TestTreeAndImpactInScope(t *testing.T) {
	const (
		root   = "offeringRef: {namespace: a, name: o}"
		child  = root + ", parent: {subscriptionRef: {namespace: a, name: root}}"
		active = "activatedAt: '2027-01-01T00:00:00Z', "
		costs  = "costs: [{granularity: month, start: '2027-02-01T00:00:00Z', endExclusive: '2027-03-01T00:00:00Z', current: 48000000, projected: 672000000}], "
	)
	server, db := apitest.NewServer(t), billingtest.New(t)
	c, kubeconfig := server.Client(t), server.Kubeconfig(t, "admin")
	createNamespaces(t, c, "a", "b")
	createObject(t, c, "PriceBook", "a/prices", euroPrices, "active: true")
	createObject(t, c, "Offering", "a/o", dailyFee, "")
	restored := createObject(t, c, "Subscription", "a/root", root, active+costs+conditionYAML("CostsResolved", "True", "FromDB", "read, currency=EUR"))
	createObject(t, c, "Subscription", "b/db", child, active+costs+conditionYAML("CostsResolved", "True", "FromDB", "read, currency=mixed"))
	createObject(t, c, "Subscription", "a/kept", child+", lifecycle: {onParentDeactivate: Orphan}", active)
	createObject(t, c, "Subscription", "a/new", child, conditionYAML("Ready", "False", "TargetNotFound", ""))
	// The root was restored from a backup, and keeps a price of 5.00 under its original uid.
	const originalUID = "aaaaaaaa-0000-4000-8000-000000000000"
	db.Subscription(billingtest.Subscription{UID: originalUID, Namespace: "a", Name: "root", Offering: "a/o"})
	db.Exec(`INSERT INTO offerings (cluster_id, id, generation, valid_from, uid, namespace, name, content_hash, spec) OVERRIDING SYSTEM VALUE
		SELECT cluster_id, 2, 1, valid_from, uid, namespace, name, 'priced', $1 FROM offerings`,
		`{"pricing": {"subscriptionFee": {"tickAlignment": "DayBoundary", "period": "1", "priceMicros": 5000000}}}`)
	db.Exec("INSERT INTO subscription_restores (cluster_id, uid, original_uid, restored_at) VALUES ('default', $1, $2, now())", restored.GetUID(), originalUID)
	run := func(dsn, args string, code int) string {
		return runPlugin(t, dsn, append(strings.Fields(args), "--kubeconfig", kubeconfig)...).wantCode(t, code).stdout
	}

	const tree = `SUBSCRIPTION   OFFERING   STATE     REASON           MONTH          COST   PROJECTED FEE
a/root         a/o        active    -                2027-02   48.00 EUR      672.00 EUR
├─ a/kept      a/o        active    -                -                 -               -
├─ a/new       a/o        waiting   TargetNotFound   -                 -               -
└─ b/db        a/o        active    -                2027-02       mixed               -
`
	wantEqual(t, tree, run("", "tree -A", 0))
	wantEqual(t, tree, run(db.DSN, "tree "+originalUID, 0))
	wantText(t, "No Subscriptions found", run("", "tree", 0))
	wantText(t, ",b,db,a/o,,0,active,,2027-02,,,\r\n", run("", "tree b/db -ocsv", 0))

	for _, subscription := range []string{"a/root", originalUID, string(restored.GetUID())} {
		wantEqual(t, `The deletion would permanently deactivate:

SUBSCRIPTION   REASON              CLOSING FEE
a/root         MarkedForDeletion      5.00 EUR
TOTAL                                 5.00 EUR

It would also deactivate 1 in other namespaces. Use -A to list them.

These would lose their parent and still be billed:
  a/kept
`, run(db.DSN, "impact -n a "+subscription, 0))
	}
	wantText(t, ",b,db,ParentDeactivated,EUR,24.000000\r\n", run(db.DSN, "impact a/root -ocsv", 0))
	wantText(t, ",a,new,MarkedForDeletion,,0.000000\r\n", run(db.DSN, "impact a/new -ocsv", 0))
	wantText(t, ",a,new,MarkedForDeletion,", run(db.DSN, "impact new -n a -ocsv", 0))
	run(db.DSN, "impact -n a b/db", exitFailed)
	wantEqual(t, "b/db\n:4\n", runPlugin(t, "", "__complete", "tree", "--kubeconfig", kubeconfig, "-A", "b").stdout)
}

func TestTreeNamesMinPeriods(t *testing.T) {
	end := billingtest.At("2027-04-01")
	deleted := gate.Decide(gate.Input{Self: gate.Subscription{Deleting: true}, Now: testNow, MinPeriodsEnd: end, NoCollector: true})
	n := inspect.Node{Reason: "WaitingForCollectionJob", Message: deleted.Waiting}
	wantEqual(t, "minPeriods until 2027-04-01T00:00:00Z", treeReason(n, testNow))
	wantEqual(t, "WaitingForCollectionJob", treeReason(n, end))
}
