package cloudcosts

import (
	"context"
	"crypto/md5"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/jackc/pgx/v5/pgxpool"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/cloudimport"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/podsecret"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

const testSecret = "secret-0815"

type object struct {
	content  string
	modified time.Time
}

// A fixture is a database, a CostJob and a bucket that lists two objects per page.
type fixture struct {
	*billingtest.DB

	t       *testing.T
	kube    client.Client
	job     *v1alpha1.CostJob
	now     time.Time
	secrets map[string]string

	mu        sync.Mutex
	objects   map[string]object
	downloads []string
	onGet     func() // Called with mu held, after an object was served.
	denied    bool
}

func newFixture(t *testing.T) *fixture {
	f := &fixture{
		DB: billingtest.New(t), t: t, now: billingtest.At("2027-02-02"), objects: map[string]object{},
		secrets: map[string]string{podsecret.S3AccessKeyID: "user-4711", podsecret.S3SecretAccessKey: testSecret},
	}
	f.CustomBook("{}") // In EUR.
	server := httptest.NewServer(f)
	t.Cleanup(server.Close)
	scheme := runtime.NewScheme()
	f.must(corev1.AddToScheme(scheme))
	f.must(v1alpha1.AddToScheme(scheme))
	f.kube = fake.NewClientBuilder().WithScheme(scheme).WithStatusSubresource(&v1alpha1.CostJob{}).Build()
	f.job = &v1alpha1.CostJob{ObjectMeta: metav1.ObjectMeta{Namespace: "finops", Name: "aws"}, Spec: v1alpha1.CostJobSpec{
		Type:       v1alpha1.CostJobTypeCloudCostCollection,
		CloudCosts: &v1alpha1.CloudCosts{S3: v1alpha1.S3Source{Endpoint: server.URL, Region: "test", Bucket: "bills", Prefix: "focus", CredentialsSecret: "bills"}},
	}}
	f.must(f.kube.Create(t.Context(), f.job))
	return f
}

func (f *fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	f.mu.Lock()
	defer f.mu.Unlock()
	key := strings.TrimPrefix(r.URL.Path, "/bills/")
	o, found := f.objects[key]
	switch {
	case f.denied:
		w.WriteHeader(http.StatusForbidden)
		fmt.Fprintf(w, "<Error><Code>AccessDenied</Code><Message>not with %s</Message></Error>", testSecret)
	case key == "":
		f.list(w, r.FormValue("prefix"), r.FormValue("continuation-token"))
	case !found:
		w.WriteHeader(http.StatusNotFound)
	default:
		w.Header().Set("ETag", fmt.Sprintf(`"%x"`, md5.Sum([]byte(o.content))))
		w.Header().Set("Last-Modified", o.modified.Format(http.TimeFormat))
		fmt.Fprint(w, o.content)
		f.downloads = append(f.downloads, key)
		if f.onGet != nil {
			f.onGet()
		}
	}
}

func (f *fixture) list(w http.ResponseWriter, prefix, after string) {
	keys := slices.DeleteFunc(slices.Sorted(maps.Keys(f.objects)), func(key string) bool { return !strings.HasPrefix(key, prefix) || key <= after })
	fmt.Fprint(w, "<ListBucketResult>")
	if len(keys) > 2 {
		keys = keys[:2]
		fmt.Fprintf(w, "<IsTruncated>true</IsTruncated><NextContinuationToken>%s</NextContinuationToken>", keys[1])
	}
	for _, key := range keys {
		o := f.objects[key]
		fmt.Fprintf(w, `<Contents><Key>%s</Key><Size>%d</Size><ETag>"%x"</ETag><LastModified>%s</LastModified></Contents>`,
			key, len(o.content), md5.Sum([]byte(o.content)), o.modified.Format(time.RFC3339))
	}
	fmt.Fprint(w, "</ListBucketResult>")
}

// put writes an object a minute after the last one.
func (f *fixture) put(key, content string) {
	f.now = f.now.Add(time.Minute)
	f.objects[key] = object{content: content, modified: f.now}
}

func row(day, namespace, amount string) string {
	return "BillingPeriodStart,ChargePeriodStart,ChargePeriodEnd,ServiceName,BillingCurrency,BilledCost,Tags\n" +
		fmt.Sprintf("%s-01,%s,%[2]sT23:00Z,RDS,USD,%s,\"{\"\"namespace\"\": \"\"%s\"\"}\"\n", day[:7], day, amount, namespace)
}

// run stores the spec and runs the CostJob. It compares the reasons of both conditions, the
// totals in the status and the number of downloads.
func (f *fixture) run(want string) {
	f.t.Helper()
	ctx := f.t.Context()
	f.must(f.kube.Update(ctx, f.job))
	env := map[string]string{
		"COSTJOB_NAMESPACE": "finops", "COSTJOB_NAME": "aws", "POSTGRES_CONNECTION_STRING": f.DSN,
		podsecret.NamesVariable: SecretKeys(f.job.Spec.CloudCosts).Names(),
	}
	settings, err := FromEnvironment(func(name string) string { return env[name] + f.secrets[name] })
	f.must(err)
	f.downloads = nil
	err = (&Job{
		Settings: settings, Clock: clocktesting.NewFakePassiveClock(f.now), Kube: f.kube, Log: logr.Discard(),
		Connect: func(ctx context.Context) (*pgxpool.Pool, error) { return pgxpool.NewWithConfig(ctx, f.Pool.Config()) },
	}).Run(ctx)
	f.must(f.kube.Get(ctx, client.ObjectKeyFromObject(f.job), f.job))
	state := []string{string(f.job.GetCondition(TypeImported).Reason), string(f.job.GetCondition(TypeBillable).Reason)}
	for _, d := range f.job.Status.CloudCosts {
		state = append(state, d.Period+"="+d.Total["USD"])
	}
	if got := fmt.Sprintf("%s, %d downloads", strings.Join(state, " "), len(f.downloads)); got != want || (err != nil) != strings.HasPrefix(want, ReasonImportFailed) {
		f.t.Fatalf("got %q, want %q: %v\n%v", got, want, err, f.job.Status.Conditions)
	}
}

// wantMessage looks in a condition and in the events.
func (f *fixture) wantMessage(text string) {
	f.t.Helper()
	var events corev1.EventList
	f.must(f.kube.List(f.t.Context(), &events))
	for _, written := range []string{fmt.Sprint(f.job.Status), fmt.Sprint(events.Items)} {
		if !strings.Contains(written, text) || strings.Contains(written, testSecret) {
			f.t.Errorf("want %q and no secret in %s", text, written)
		}
	}
}

func (f *fixture) wantJanuary(want string) {
	f.t.Helper()
	f.must(f.Store.Read(f.t.Context(), store.Scope{}, func(snap *store.Snapshot) error {
		sources, err := snap.CloudSources(f.t.Context())
		if err == nil && string(sources[0].State(bill.MonthNamed("2027-01"), f.now)) != want {
			f.t.Errorf("want the state %s of %+v", want, sources)
		}
		return err
	}))
}

func TestAnExportThatIsOverwritten(t *testing.T) {
	const (
		data     = "focus/bill/data/billing_period=2027-01/"
		manifest = "focus/bill/metadata/billing_period=2027-01/bill-Manifest.json"
		parts    = `{"dataFiles": ["s3://bills/` + data + `1.csv", "s3://bills/` + data + `2.csv"]}`
	)
	f := newFixture(t)
	f.put("focus-test/other.csv", row("2027-01-31", "z", "1000"))
	f.run("ExportMissing Billable, 0 downloads")

	f.put(data+"1.csv", row("2027-01-31", "a", "1"))
	f.put(data+"2.csv", row("2027-01-31", "b", "2"))
	f.put(manifest, parts)
	f.run("Imported ExchangeRateMissing 2027-01=3, 3 downloads")
	f.wantMessage("2027-01 of finops/aws has no exchange rate for USD")
	f.job.Spec.CloudCosts.ExchangeRates = []v1alpha1.ExchangeRate{{Currency: "USD", Rate: "00.92"}}
	f.run("Imported Billable 2027-01=3, 0 downloads")
	f.wantJanuary("Pending")

	f.now = billingtest.At("2027-02-08")
	f.put(data+"1.csv", row("2027-01-31", "a", "10"))
	f.run("ExportIncomplete Billable 2027-01=3, 1 downloads")
	f.wantMessage("1.csv is newer than its manifest")
	f.wantJanuary("Incomplete")

	// The next refresh begins during the read: once before a part is downloaded, and once after.
	for i := range 2 {
		f.put(manifest, parts)
		f.onGet = func() {
			if len(f.downloads) == 2+i {
				f.put(data+"2.csv", row("2027-01-31", "b", fmt.Sprint(20+i)))
			}
		}
		f.run("ExportIncomplete Billable 2027-01=3, 3 downloads")
	}
	f.onGet = nil
	f.put(manifest, parts)
	f.run("Imported Billable 2027-01=31, 3 downloads")
	f.wantJanuary("Complete")

	f.job.Spec.CloudCosts.NamespaceTag = "tenant"
	f.run("Imported CloudTagMissing 2027-01=31, 3 downloads")
}

func TestAPlainFolder(t *testing.T) {
	f := newFixture(t)
	f.job.Spec.CloudCosts.ExchangeRates = []v1alpha1.ExchangeRate{{Currency: "USD", Rate: "1"}}
	f.put("focus/a.csv", row("2027-01-31", "a", "1"))
	f.put("focus/b.csv", row("2027-02-01", "a", "2"))
	f.run("Imported Billable 2027-02=2 2027-01=1, 2 downloads")
	f.put("focus/c.csv", row("2027-02-02", "a", "4"))
	f.run("Imported Billable 2027-02=6 2027-01=1, 2 downloads")
	if diff := cmp.Diff([]string{"focus/c.csv", "focus/b.csv"}, f.downloads, cmpopts.EquateEmpty()); diff != "" {
		t.Errorf("January is unchanged: -want, +got:\n%s", diff)
	}

	f.put("focus/c.csv", row("2027-02-02", "a", "four"))
	f.run("ImportFailed Billable 2027-02=6 2027-01=1, 1 downloads")
	f.wantMessage("focus/c.csv: row 1 (line 2): BilledCost")

	delete(f.objects, "focus/c.csv")
	f.run("ExportRefused Billable 2027-02=6 2027-01=1, 1 downloads")
	f.run("ExportRefused Billable 2027-02=6 2027-01=1, 0 downloads")
	f.wantMessage("cloud-costs remove --database --source finops/aws --period 2027-02")
	_, err := (cloudimport.Store{Pool: f.Pool, ClusterID: billingtest.Cluster}).Remove(t.Context(), "finops/aws", bill.MonthNamed("2027-02"), f.now)
	f.must(err)
	f.run("Imported Billable 2027-02=2 2027-01=1, 1 downloads")
}

func TestAnUnusableBucket(t *testing.T) {
	f := newFixture(t)
	f.denied = true
	f.run("ImportFailed Billable, 0 downloads")
	f.wantMessage("cannot list s3://bills/focus/: the service answered AccessDenied")
	f.secrets = nil
	f.run("ImportFailed Billable, 0 downloads")
	f.wantMessage("with the key AWS_ACCESS_KEY_ID")
}
