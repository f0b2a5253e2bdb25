package monthclose

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"net/mail"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr/funcr"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	pdfreader "github.com/ledongthuc/pdf"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/deliveries"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/podsecret"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

var at = billingtest.At

// A fixture is a database and a CostJob, on 2 February 2027.
type fixture struct {
	*billingtest.DB

	t       *testing.T
	kube    client.Client
	job     *v1alpha1.CostJob
	now     time.Time
	secrets map[string]string // By variable.
	tracer  pgx.QueryTracer
	queue   deliveries.Store

	mu  sync.Mutex
	log strings.Builder
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	f := &fixture{DB: billingtest.New(t), t: t, now: at("2027-02-02"), secrets: map[string]string{}}
	scheme := runtime.NewScheme()
	f.must(corev1.AddToScheme(scheme))
	f.must(v1alpha1.AddToScheme(scheme))
	f.kube = fake.NewClientBuilder().WithScheme(scheme).WithStatusSubresource(&v1alpha1.CostJob{}).Build()
	f.queue = deliveries.Store{DB: f.Pool, ClusterID: billingtest.Cluster}
	f.create("close")
	return f
}

func (f *fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

// create adds a CostJob, which becomes the one that runs. It has the spec of the previous one.
func (f *fixture) create(name string) {
	spec := v1alpha1.CostJobSpec{Type: v1alpha1.CostJobTypeMonthClose, MonthClose: &v1alpha1.MonthClose{Issuer: v1alpha1.Issuer{Name: "Platform"}, NumberPrefix: "INV"}}
	if f.job != nil {
		spec = f.job.Spec
	}
	f.job = &v1alpha1.CostJob{ObjectMeta: metav1.ObjectMeta{Namespace: "finops", Name: name, CreationTimestamp: metav1.NewTime(f.now)}, Spec: spec}
	f.job.UID = types.UID(name)
	f.must(f.kube.Create(f.t.Context(), f.job))
}

func (f *fixture) spec() *v1alpha1.MonthClose { return f.job.Spec.MonthClose }

// charge gives a namespace, or the account of its name, something to bill in each month.
func (f *fixture) charge(namespace string, months ...string) billingtest.Subscription {
	s := f.Subscription(billingtest.Subscription{Namespace: namespace, Name: "app", NamespaceLabels: billingtest.Tenant(namespace), ActivatedAt: at(months[0])})
	for _, month := range months {
		f.Charge(s, billingtest.Charge{Hour: at(month), Micros: 5e6})
	}
	return s
}

// customer adds an account with charges in January.
func (f *fixture) customer(name string, email ...string) billingtest.Account {
	f.charge(name, "2027-01")
	return f.address(billingtest.Account{Name: name}, email...)
}

func (f *fixture) address(a billingtest.Account, email ...string) billingtest.Account {
	list, err := json.Marshal(email)
	f.must(err)
	a.Terms = fmt.Sprintf(`"billTo": {"name": "Customer-%s", "email": %s}`, a.Name, list)
	return f.Account(a)
}

func (f *fixture) closeByHand(month string, allow ...string) {
	f.t.Helper()
	_, err := statements.Close(f.t.Context(), f.Store, statements.CloseRequest{Month: bill.MonthNamed(month), Now: f.now, Issuer: "Person", NumberPrefix: "INV", Allow: allow})
	f.must(err)
}

// pod stores the spec and returns a run of it, with the variables that the controller would set.
func (f *fixture) pod() *Job {
	f.t.Helper()
	spec := f.job.Spec.DeepCopy()
	f.refresh()
	f.job.Spec = *spec
	f.must(f.kube.Update(f.t.Context(), f.job))
	env := map[string]string{
		"COSTJOB_NAMESPACE": f.job.Namespace, "COSTJOB_NAME": f.job.Name, "POSTGRES_CONNECTION_STRING": f.DSN,
		podsecret.NamesVariable: SecretKeys(f.spec().Delivery).Names(),
	}
	settings, err := FromEnvironment(func(name string) string { return env[name] + f.secrets[name] })
	f.must(err)
	config := f.Pool.Config()
	config.ConnConfig.Tracer = f.tracer
	return &Job{
		Settings: settings, Clock: clocktesting.NewFakePassiveClock(f.now), Kube: f.kube,
		Connect: func(ctx context.Context) (*pgxpool.Pool, error) { return pgxpool.NewWithConfig(ctx, config) },
		Log: funcr.New(func(_, line string) {
			f.mu.Lock()
			defer f.mu.Unlock()
			f.log.WriteString(line)
		}, funcr.Options{}),
	}
}

func (f *fixture) refresh() {
	f.t.Helper()
	key := client.ObjectKeyFromObject(f.job)
	f.job = &v1alpha1.CostJob{}
	f.must(f.kube.Get(f.t.Context(), key, f.job))
}

func (f *fixture) run() {
	f.t.Helper()
	f.must(f.pod().Run(f.t.Context()))
	f.refresh()
}

func (f *fixture) want(what string, got []string, want ...string) {
	f.t.Helper()
	if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
		f.t.Errorf("%s: -want, +got:\n%s", what, diff)
	}
}

func (f *fixture) wantClosed(want ...string) {
	f.t.Helper()
	rows, _ := f.Pool.Query(f.t.Context(), "SELECT to_char(period AT TIME ZONE 'UTC', 'YYYY-MM ') || issuer FROM billing_periods ORDER BY period")
	got, err := pgx.CollectRows(rows, pgx.RowTo[string])
	f.must(err)
	f.want("closed months", got, want...)
}

// wantCondition checks a condition and, if it reports a problem, its event.
func (f *fixture) wantCondition(kind, reason string, texts ...string) {
	f.t.Helper()
	c := meta.FindStatusCondition(f.job.Status.Conditions, kind)
	if c == nil || c.Reason != reason {
		f.t.Fatalf("got %+v, want %s with the reason %s", c, kind, reason)
	}
	for _, text := range texts {
		if !strings.Contains(c.Message, text) || !slices.ContainsFunc(f.events(), func(e corev1.Event) bool { return e.Reason == reason && strings.Contains(e.Message, text) }) {
			f.t.Errorf("want %q in an event and in %q", text, c.Message)
		}
	}
}

func (f *fixture) events() []corev1.Event {
	var list corev1.EventList
	f.must(f.kube.List(f.t.Context(), &list))
	return list.Items
}

// wantDeliveries compares the records of a channel, as "number destination state".
func (f *fixture) wantDeliveries(filter deliveries.Filter, want ...string) {
	f.t.Helper()
	all, err := f.queue.List(f.t.Context(), filter)
	f.must(err)
	got := make([]string, len(all))
	for i, d := range all {
		got[i] = fmt.Sprint(d.Number, " ", d.Destination, " ", d.State)
	}
	f.want("deliveries", got, want...)
}

// wantNoSecret searches all that a run writes.
func (f *fixture) wantNoSecret(secrets ...string) {
	f.t.Helper()
	all, err := f.queue.List(f.t.Context(), deliveries.Filter{})
	f.must(err)
	written := fmt.Sprint(all, f.job.Status, f.events(), f.log.String())
	for _, secret := range secrets {
		if strings.Contains(written, secret) {
			f.t.Errorf("%q is in %s", secret, written)
		}
	}
}

// A letter is a received mail.
type letter struct {
	mail.Header

	file string // The attachment's name.
	pdf  []byte
}

func (f *fixture) read(raw []byte) letter {
	f.t.Helper()
	m, err := mail.ReadMessage(bytes.NewReader(raw))
	f.must(err)
	_, params, err := mime.ParseMediaType(m.Header.Get("Content-Type"))
	f.must(err)
	for parts := multipart.NewReader(m.Body, params["boundary"]); ; {
		part, err := parts.NextPart()
		f.must(err)
		if part.FileName() != "" {
			content, err := io.ReadAll(base64.NewDecoder(base64.StdEncoding, part))
			f.must(err)
			return letter{Header: m.Header, file: part.FileName(), pdf: content}
		}
	}
}

// wantMail compares messages as "recipient file customers", with the customers that the PDF names.
func (f *fixture) wantMail(messages [][]byte, want ...string) {
	f.t.Helper()
	got := make([]string, len(messages))
	for i, raw := range messages {
		l := f.read(raw)
		document, err := pdfreader.NewReader(bytes.NewReader(l.pdf), int64(len(l.pdf)))
		f.must(err)
		text, err := document.Page(1).GetPlainText(nil)
		f.must(err)
		customers := slices.Compact(regexp.MustCompile(`Customer-[a-z]`).FindAllString(text, -1))
		got[i] = strings.Join(append([]string{strings.Trim(l.Get("To"), "<>"), l.file}, customers...), " ")
	}
	slices.Sort(got)
	f.want("mail", got, want...)
}
