package monthclose

import (
	"bytes"
	"context"
	"encoding/base64"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/deliveries"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/podsecret"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/delivery"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

var mailOnly = deliveries.Filter{Channel: delivery.Mail}

func TestFailuresAreIndependent(t *testing.T) {
	f := newFixture(t)
	a := f.customer("a", "typo@a.example", "ok@a.example")
	f.charge("b", "2027-01")
	f.Account(billingtest.Account{Name: "b", Terms: `"billTo": {"name": "\u682a", "email": ["b@b.example"]}`})
	f.customer("c", "c@c.example")
	f.charge("d", "2027-01")
	servers := f.deliverTo()
	servers.onRecipient = func(address string) string {
		if address == "typo@a.example" {
			return "550 no such user"
		}
		return "250 ok"
	}
	f.spec().Delivery.S3.Prefix = "k8s"
	f.run()
	first := servers.mail()
	f.wantMail(first, "c@c.example INV-000003.pdf Customer-c", "ok@a.example INV-000001.pdf Customer-a")
	const folder = "/billing/k8s/default/2027-01/"
	f.want("objects", servers.keys(), folder+"focus.csv", folder+"statements/INV-000001.pdf", folder+"statements/INV-000003.pdf", folder+"statements/INV-000004.pdf")
	if l := f.read(first[0]); !bytes.Equal(l.pdf, servers.objects[folder+"statements/"+l.file]) || !bytes.Contains(servers.objects[folder+"focus.csv"], []byte("INV-000004")) {
		t.Error("the bucket lacks the mailed PDF or the export's rows")
	}
	f.wantCondition(v1alpha1.TypeDelivered, v1alpha1.ReasonDeliveryFailed, "failed deliveries: 4", "no such user", "U+682A")

	// Corrections take effect in the next run, which repeats nothing else.
	f.address(a, "fixed@a.example", "ok@a.example")
	f.spec().Delivery.Mail.Namespaces = []v1alpha1.NamespaceRecipients{{Name: "d", To: []string{"d@d.example"}}}
	_, err := f.queue.Cancel(t.Context(), deliveries.Filter{Number: "INV-000002"})
	f.must(err)
	f.run()
	f.wantMail(servers.mail(), "d@d.example INV-000004.pdf", "fixed@a.example INV-000001.pdf Customer-a")
	f.wantDeliveries(mailOnly,
		"INV-000001 fixed@a.example delivered", "INV-000001 ok@a.example delivered", "INV-000001 typo@a.example superseded",
		"INV-000002 b@b.example canceled", "INV-000003 c@c.example delivered", "INV-000004 d@d.example delivered")
	f.wantCondition(v1alpha1.TypeDelivered, v1alpha1.ReasonAllDelivered)

	// A new address gets a delivered statement only on a resend.
	f.address(a, "new@a.example")
	f.run()
	f.wantMail(servers.mail())
	_, err = f.queue.Resend(t.Context(), deliveries.Filter{Month: bill.MonthNamed("2027-01"), Channel: delivery.Mail, Destination: "ok@a.example"})
	f.must(err)
	_, err = f.queue.Resend(t.Context(), deliveries.Filter{Number: "INV-000003"})
	f.must(err)
	f.run()
	again := servers.mail()
	f.wantMail(again, "c@c.example INV-000003.pdf Customer-c", "new@a.example INV-000001.pdf Customer-a")
	ids := map[string]bool{}
	for _, raw := range append(first, again...) {
		ids[f.read(raw).Get("Message-Id")] = true
	}
	if len(ids) != 4 {
		t.Errorf("a mailbox would drop a resend as a duplicate: %v", ids)
	}
}

func TestReusedNamespaceNeedsItsUID(t *testing.T) {
	const former, current = "00000000-0000-4000-8000-000000000001", "00000000-0000-4000-8000-000000000002"
	f := newFixture(t)
	for _, uid := range []string{former, current} {
		s := f.Subscription(billingtest.Subscription{Namespace: "shop", Name: uid})
		f.Charge(s, billingtest.Charge{Hour: at("2027-01"), Micros: 1e6})
		f.Exec("INSERT INTO subscription_namespaces (cluster_id, subscription_uid, namespace_uid) VALUES ('default', $1, $2)", s.UID, uid)
	}
	servers := f.deliverTo()
	f.spec().Delivery.Mail.Namespaces = []v1alpha1.NamespaceRecipients{{Name: "shop", To: []string{"current@shop.example"}}}
	f.run()
	f.wantMail(servers.mail())
	f.wantCondition(v1alpha1.TypeDelivered, v1alpha1.ReasonDeliveryFailed, "add it with uid "+current)

	f.spec().Delivery.Mail.Namespaces[0].UID = current
	f.run()
	f.wantMail(servers.mail(), "current@shop.example INV-000002.pdf")
	f.wantDeliveries(mailOnly, "INV-000001  failed", "INV-000002 current@shop.example delivered")
}

// The operator points the entry at the next tenant, which has no Subscription yet.
func TestNextTenantGetsNoStatement(t *testing.T) {
	f := newFixture(t)
	s := f.charge("labs", "2027-01")
	servers := f.deliverTo()
	servers.onRecipient = func(address string) string {
		if address == "full@old.example" {
			return "452 mailbox full"
		}
		return "250 ok"
	}
	entry := []v1alpha1.NamespaceRecipients{{Name: "labs", To: []string{"full@old.example", "ok@old.example"}}}
	f.spec().Delivery.Mail.Namespaces = entry
	f.run()
	f.wantMail(servers.mail(), "ok@old.example INV-000001.pdf")

	s.DeactivatedAt = f.now
	f.Subscription(s)
	f.run()
	f.wantDeliveries(mailOnly, "INV-000001 full@old.example failed", "INV-000001 ok@old.example delivered")

	f.spec().Delivery.Mail.Namespaces[0].To = []string{"lead@next.example"}
	f.run()
	f.wantCondition(v1alpha1.TypeDelivered, v1alpha1.ReasonDeliveryFailed, "its next owner's")
	_, err := f.queue.Resend(t.Context(), deliveries.Filter{Number: "INV-000001"})
	f.must(err)
	f.run()
	f.wantMail(servers.mail())
}

func TestNamespaceWithoutUIDIsAnotherOwner(t *testing.T) {
	f := newFixture(t)
	f.charge("shop", "2027-01")
	next := f.Subscription(billingtest.Subscription{Namespace: "shop", Name: "next", ActivatedAt: f.now})
	f.Exec("INSERT INTO subscription_namespaces (cluster_id, subscription_uid, namespace_uid) VALUES ('default', $1, gen_random_uuid())", next.UID)
	servers := f.deliverTo()
	f.spec().Delivery.Mail.Namespaces = []v1alpha1.NamespaceRecipients{{Name: "shop", To: []string{"next@shop.example"}}}
	f.run()
	f.wantMail(servers.mail())
	f.wantCondition(v1alpha1.TypeDelivered, v1alpha1.ReasonDeliveryFailed, "several namespaces")
}

// beforeQuery is a pgx tracer that sees each statement before it runs.
type beforeQuery func(sql string)

func (b beforeQuery) TraceQueryStart(ctx context.Context, _ *pgx.Conn, data pgx.TraceQueryStartData) context.Context {
	b(data.SQL)
	return ctx
}

func (beforeQuery) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData) {}

func TestResendDuringARunSkipsFormerDestinations(t *testing.T) {
	f := newFixture(t)
	a := f.customer("a", "old@a.example")
	servers := f.deliverTo()
	f.run()
	f.wantMail(servers.mail(), "old@a.example INV-000001.pdf Customer-a")

	f.address(a, "new@a.example")
	f.spec().Delivery.S3.Prefix = "new"
	clear(servers.objects)
	resend := sync.OnceFunc(func() {
		if _, err := f.queue.Resend(t.Context(), deliveries.Filter{Number: "INV-000001"}); err != nil {
			t.Error(err)
		}
	})
	f.tracer = beforeQuery(func(sql string) {
		if strings.Contains(sql, "ORDER BY d.period, s.serial") { // Store.List, which follows Store.Route.
			resend()
		}
	})
	f.run()
	f.wantMail(servers.mail())
	f.want("objects", servers.keys())
	f.run()
	f.wantMail(servers.mail(), "new@a.example INV-000001.pdf Customer-a")
	f.want("objects", servers.keys(), "/billing/new/default/2027-01/statements/INV-000001.pdf")
}

func TestRetriesOfMailAreLimited(t *testing.T) {
	f := newFixture(t)
	f.customer("a", "a@a.example")
	servers := f.deliverTo()
	f.spec().Delivery.S3 = nil
	// copies runs after each wait, in hours, and lists how many messages the server got.
	copies := func(waits ...int) []string {
		got := make([]int, len(waits))
		for i, wait := range waits {
			f.now = f.now.Add(time.Duration(wait) * time.Hour)
			f.run()
			got[i] = len(servers.mail())
		}
		return []string{fmt.Sprint(got)}
	}
	servers.afterData = "554 refused"
	f.want("refused", copies(0, 0, 0, 1, 1, 1), "[1 1 0 1 0 1]")
	f.wantCondition(v1alpha1.TypeDelivered, v1alpha1.ReasonDeliveryFailed, "554")

	servers.afterData = "-"
	f.want("unconfirmed", copies(24, 24, 24, 24), "[1 1 1 0]")
	f.wantCondition(v1alpha1.TypeDelivered, v1alpha1.ReasonDeliveryFailed, "3 copies were sent")

	servers.afterData = ""
	_, err := f.queue.Resend(t.Context(), deliveries.Filter{Number: "INV-000001"})
	f.must(err)
	f.want("resent", copies(0), "[1]")
	f.wantCondition(v1alpha1.TypeDelivered, v1alpha1.ReasonAllDelivered)
}

// wantOccupied has another installation with the same cluster id deliver to the bucket of f,
// which has delivered January.
func (f *fixture) wantOccupied() {
	f.t.Helper()
	other := newFixture(f.t)
	other.Charge(other.Subscription(billingtest.Subscription{UID: "11111111-0000-4000-8000-000000000001", Namespace: "a", Name: "app"}),
		billingtest.Charge{Hour: at("2027-01"), Micros: 1e6})
	other.spec().Delivery.S3, other.secrets = f.spec().Delivery.S3, f.secrets
	other.run()
	other.wantCondition(v1alpha1.TypeDelivered, v1alpha1.ReasonDeliveryFailed, "failed deliveries: 2", "another installation")

	_, err := f.queue.Resend(f.t.Context(), deliveries.Filter{Month: bill.MonthNamed("2027-01"), Channel: delivery.S3})
	f.must(err)
	f.run()
	f.wantDeliveries(deliveries.Filter{Channel: delivery.S3, Open: true})
}

func TestOtherObjectsAreKept(t *testing.T) {
	f := newFixture(t)
	f.customer("a", "a@a.example")
	servers := f.deliverTo()

	// Another writer comes between the check and the upload.
	servers.onPut = func(_ http.ResponseWriter, r *http.Request) bool {
		servers.mu.Lock()
		defer servers.mu.Unlock()
		if r.Method == http.MethodPut {
			servers.objects[r.URL.Path] = nil
		}
		return false
	}
	f.run()
	f.wantCondition(v1alpha1.TypeDelivered, v1alpha1.ReasonDeliveryFailed, "failed deliveries: 2", "another installation")

	// The service has no conditional writes.
	clear(servers.objects)
	servers.onPut = func(w http.ResponseWriter, r *http.Request) bool {
		if r.Header.Get("If-None-Match") == "" {
			return false
		}
		w.WriteHeader(http.StatusNotImplemented)
		fmt.Fprint(w, "<Error><Code>NotImplemented</Code></Error>")
		return true
	}
	f.run()
	f.wantCondition(v1alpha1.TypeDelivered, v1alpha1.ReasonAllDelivered)
	f.wantOccupied()
}

// The first recipient and the bucket answer only after the last recipient was reached.
func TestHangingServersDelayNoOtherMail(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.customer("a", "a@a.example")
	f.customer("b", "b@b.example")
	servers, reached := f.deliverTo(), make(chan struct{})
	servers.onRecipient = func(address string) string {
		if address == "b@b.example" {
			close(reached)
		}
		<-reached
		return "250 ok"
	}
	servers.onPut = func(http.ResponseWriter, *http.Request) bool {
		<-reached
		return false
	}
	f.run()
	f.wantCondition(v1alpha1.TypeDelivered, v1alpha1.ReasonAllDelivered)

	_, err := f.queue.Resend(t.Context(), deliveries.Filter{Number: "INV-000001"})
	f.must(err)
	servers.onRecipient = func(string) string { <-t.Context().Done(); return "" }
	servers.onPut = func(_ http.ResponseWriter, r *http.Request) bool { <-r.Context().Done(); return true }
	f.spec().Delivery.Timeout = &metav1.Duration{Duration: time.Second / 4}
	f.run()
	f.wantCondition(v1alpha1.TypeDelivered, v1alpha1.ReasonDeliveryFailed, "failed deliveries: 2", "no answer within 250ms", "deadline exceeded")
}

func TestCredentials(t *testing.T) {
	f := newFixture(t)
	f.customer("a", "0..0@a.example", "1@a.example", "2@a.example", "3@a.example", "4@a.example", "5@a.example")
	servers := f.deliverTo()
	servers.onPut = func(w http.ResponseWriter, r *http.Request) bool {
		w.WriteHeader(http.StatusForbidden)
		fmt.Fprintf(w, "<Error><Code>AccessDenied</Code><Message>%s %s</Message></Error>", r.Header.Get("Authorization"), r.Header.Get("X-Amz-Security-Token"))
		return true
	}
	const wrong, token = "wrong-password", "session-token"
	f.secrets[smtpPassword], f.secrets[podsecret.S3SessionToken] = wrong, token
	f.run()
	f.wantCondition(v1alpha1.TypeDelivered, v1alpha1.ReasonDeliveryFailed, "failed deliveries: 8", "cannot log in to 127.0.0.1:", "535", "is not one mail address")
	f.wantNoSecret(wrong, token, testPassword, "Credential="+testUser, base64.StdEncoding.EncodeToString([]byte("\x00"+testUser+"\x00"+wrong)))
	if servers.logins >= 5 {
		t.Errorf("%d wrong logins in one run", servers.logins)
	}

	_, err := f.queue.Cancel(t.Context(), deliveries.Filter{Destination: "0..0@a.example"})
	f.must(err)

	// Without its Secret, the bucket gets no request, whatever credentials the environment has.
	t.Setenv("AWS_ACCESS_KEY_ID", testUser)
	t.Setenv("AWS_SECRET_ACCESS_KEY", testPassword)
	servers.onPut, f.secrets[smtpPassword], f.secrets[podsecret.S3SecretAccessKey] = nil, testPassword, ""
	f.run()
	f.wantCondition(v1alpha1.TypeDelivered, v1alpha1.ReasonDeliveryFailed, "failed deliveries: 2", `create Secret "s3" in namespace "finops" with the key AWS_SECRET_ACCESS_KEY`)

	f.secrets[podsecret.S3SecretAccessKey] = testPassword
	older := f.pod()
	f.spec().Delivery.S3.CredentialsSecret = "other"
	f.pod()
	f.must(older.Run(t.Context()))
	f.refresh()
	f.wantCondition(v1alpha1.TypeDelivered, v1alpha1.ReasonDeliveryFailed, `before the CostJob named Secret "other"`)

	f.spec().Delivery.S3 = nil
	f.run()
	f.wantCondition(v1alpha1.TypeDelivered, v1alpha1.ReasonDeliveryFailed, "delivery.s3 is not set")
	f.want("objects", servers.keys())
}

func TestUnknownAuthorityNamesCASecret(t *testing.T) {
	f := newFixture(t)
	f.customer("a", "a@a.example")
	f.deliverTo()
	f.spec().Delivery.S3.CASecret, f.spec().Delivery.Mail.CASecret = "", ""
	delete(f.secrets, podsecret.S3CA)
	delete(f.secrets, smtpCA)
	f.run()
	all, err := f.queue.List(t.Context(), deliveries.Filter{})
	f.must(err)
	var named []string
	for _, d := range all {
		if d.Destination != "" && strings.Contains(d.Error, "unknown authority; set caSecret") {
			named = append(named, string(d.Channel))
		}
	}
	slices.Sort(named)
	f.want("errors that name caSecret", named, "mail", "s3", "s3")
}

// A crash is a pgx tracer that ends a run at a statement, and lets no later one through.
type crash struct {
	at     int64
	count  atomic.Int64
	cancel context.CancelFunc
}

func (c *crash) TraceQueryStart(ctx context.Context, _ *pgx.Conn, _ pgx.TraceQueryStartData) context.Context {
	if c.count.Add(1) < c.at {
		return ctx
	}
	c.cancel()
	ctx, cancel := context.WithCancel(ctx)
	cancel()
	return ctx
}

func (*crash) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData) {}

// crashAt runs until a statement, and reports whether the run got that far.
func (f *fixture) crashAt(statement int64) bool {
	ctx, cancel := context.WithCancel(f.t.Context())
	defer cancel()
	c := &crash{at: statement, cancel: cancel}
	f.tracer = c
	_ = f.pod().Run(ctx)
	f.tracer = nil
	return c.count.Load() >= statement
}

// unique drops the messages whose Message-ID was seen, as a mailbox would.
func (f *fixture) unique(messages [][]byte) (first [][]byte) {
	seen := map[string]bool{}
	for _, raw := range messages {
		if id := f.read(raw).Get("Message-Id"); !seen[id] {
			seen[id], first = true, append(first, raw)
		}
	}
	return first
}

// The run dies when the server has the mail, and before the database knows.
func TestCrashRepeatsTheSameMessage(t *testing.T) {
	f := newFixture(t)
	f.customer("a", "a@a.example")
	servers := f.deliverTo()
	f.spec().Delivery.S3 = nil
	c := &crash{at: 1 << 30, cancel: func() {}}
	servers.onRecipient = func(string) string { c.count.Store(c.at); return "250 ok" }
	f.tracer = c
	if err := f.pod().Run(t.Context()); err == nil {
		t.Error("the run succeeded without a database")
	}
	f.refresh()
	f.wantCondition(v1alpha1.TypeDelivered, v1alpha1.ReasonDeliveryPending)

	f.tracer = nil
	f.run()
	messages := servers.mail()
	if len(messages) != 2 {
		t.Errorf("got %d messages, want the first and its repetition", len(messages))
	}
	f.wantMail(f.unique(messages), "a@a.example INV-000001.pdf Customer-a")
	f.wantDeliveries(mailOnly, "INV-000001 a@a.example delivered")
}
