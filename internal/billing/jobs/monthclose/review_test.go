package monthclose

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	pdfreader "github.com/ledongthuc/pdf"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

const finance = "finance@platform.example"

// reviewBy mails drafts to the addresses, and moves to the first hour of January's grace period.
func (f *fixture) reviewBy(to ...v1alpha1.EmailAddress) *standIns {
	servers := f.deliverTo()
	f.job.Spec.Interval.Duration = time.Hour
	f.spec().Delivery.S3 = nil
	f.spec().Review = &v1alpha1.Review{To: to}
	f.now = at("2027-02-01T01")
	return servers
}

func (f *fixture) approve(value string) {
	f.job.Annotations = map[string]string{v1alpha1.AnnotationApproveClose: value}
	f.must(f.kube.Update(f.t.Context(), f.job))
}

// pages returns the text of each page of a message's attachment.
func (f *fixture) pages(raw []byte) (all []string) {
	f.t.Helper()
	file := f.read(raw).pdf
	document, err := pdfreader.NewReader(bytes.NewReader(file), int64(len(file)))
	f.must(err)
	for i := range document.NumPage() {
		text, err := document.Page(i + 1).GetPlainText(nil)
		f.must(err)
		all = append(all, text)
	}
	return all
}

func (f *fixture) wantTexts(in string, texts ...string) {
	f.t.Helper()
	in = strings.NewReplacer("=\n", "", "=3D", "=").Replace(in) // Messages are quoted-printable.
	for _, text := range texts {
		if !strings.Contains(in, text) {
			f.t.Errorf("want %q in %.2000s", text, in)
		}
	}
}

func TestDraftsGoOnceToReviewersOnly(t *testing.T) {
	f := newFixture(t)
	f.customer("a", "a@a.example", "a@A.example")
	f.customer("b")
	servers := f.reviewBy(finance, "finance@PLATFORM.example")
	f.spec().Delivery.Mail.FallbackTo = []v1alpha1.EmailAddress{"fallback@platform.example"}
	f.now = at("2027-01-31T23")
	f.run()
	f.wantMail(servers.mail())

	f.now = at("2027-02-01")
	f.run()
	drafts := servers.mail()
	f.wantMail(drafts, finance+" drafts-2027-01.pdf Customer-a")
	f.wantCondition(v1alpha1.TypeDraftsSent, v1alpha1.ReasonDraftsSent, "2027-01")
	f.wantTexts(string(drafts[0]), "Draft statements for January 2027", "closed from 2027-02-02T00:00:00Z", "a: 5.00 EUR\nb: 5.00 EUR")
	pages := f.pages(drafts[0])
	f.wantTexts(pages[1], "DRAFT statement", "None: this is a draft", "Not issued", "Customer-b", "Platform", "5.00 EUR")
	if len(pages) != 2 || strings.Contains(pages[0], "INV") {
		t.Errorf("want two pages without a number: %q", pages)
	}

	f.spec().Review.To = []v1alpha1.EmailAddress{"cfo@platform.example"}
	f.run()
	f.spec().Review.To = append(f.spec().Review.To, finance)
	f.run()
	f.wantMail(servers.mail(), "cfo@platform.example drafts-2027-01.pdf Customer-a")
	f.wantClosed()

	f.now = at("2027-02-02")
	f.run()
	f.wantMail(servers.mail(), "a@a.example INV-000001.pdf Customer-a", "fallback@platform.example INV-000002.pdf Customer-b")
	if c := meta.FindStatusCondition(f.job.Status.Conditions, v1alpha1.TypeDraftsSent); c != nil || f.job.Status.MonthClose.Review != nil {
		t.Errorf("a closed month is still under review: %+v", f.job.Status)
	}
}

func TestDraftsWaitForCharges(t *testing.T) {
	for name, tc := range map[string]struct {
		final bool
		now   string
		want  []string
	}{
		"Final":     {true, "2027-02-01T02", []string{"a: 6.00 EUR"}},
		"HalfGrace": {false, "2027-02-01T12", []string{"a: 5.00 EUR", "may be incomplete", "ChargesNotFinal (a/app)"}},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.Charge(f.charge("a", "2027-01"), billingtest.Charge{Hour: at("2027-01-31T23"), Micros: 1e6, Provisional: true})
			servers := f.reviewBy(finance)
			f.run()
			f.wantMail(servers.mail())
			f.wantCondition(v1alpha1.TypeDraftsSent, v1alpha1.ReasonDraftsPending)
			f.wantCondition(v1alpha1.TypeMonthClosed, v1alpha1.ReasonNoMonthDue)
			if tc.final {
				f.Exec("UPDATE subscription_charges SET finalized = true WHERE NOT finalized")
			}
			f.now = at(tc.now)
			f.run()
			drafts := servers.mail()
			f.wantMail(drafts, finance+" drafts-2027-01.pdf")
			f.wantTexts(string(bytes.Join(drafts, nil)), tc.want...)
		})
	}
}

func TestFailedDraftsAreRetriedAndReported(t *testing.T) {
	f := newFixture(t)
	f.customer("a", "a@a.example")
	servers := f.reviewBy("typo@platform.example", finance)
	f.secrets[smtpPassword] = "wrong-4711"
	f.run()
	f.wantCondition(v1alpha1.TypeDraftsSent, v1alpha1.ReasonDraftsFailed, "cannot log in")
	f.wantNoSecret("wrong-4711")
	f.want("logins", []string{fmt.Sprint(servers.logins)}, "1")

	f.secrets[smtpPassword] = testPassword
	servers.onRecipient = func(address string) string {
		if strings.HasPrefix(address, "typo") {
			return "550 no such user"
		}
		return "250 ok"
	}
	for range 4 {
		f.run()
	}
	f.wantMail(servers.mail(), finance+" drafts-2027-01.pdf Customer-a")
	f.wantCondition(v1alpha1.TypeDraftsSent, v1alpha1.ReasonDraftsFailed, "typo@platform.example", "no such user")

	f.now = at("2027-02-02")
	for range 2 {
		f.run()
		f.wantCondition(v1alpha1.TypeDraftsSent, v1alpha1.ReasonClosedWithoutDrafts, "2027-01 was closed")
	}
	f.wantClosed("2027-01 Platform")
}

// The API server fails after each message, which leaves the status that a crash would.
func TestUnrecordedDraftsRepeatThreeTimes(t *testing.T) {
	f := newFixture(t)
	f.customer("a", "a@a.example")
	servers := f.reviewBy(finance)
	var ids []string
	for range 5 {
		pod := f.pod()
		pod.Kube = interceptor.NewClient(f.kube.(client.WithWatch), interceptor.Funcs{
			SubResourcePatch: func(ctx context.Context, c client.Client, _ string, o client.Object, patch client.Patch, options ...client.SubResourcePatchOption) error {
				servers.mu.Lock()
				defer servers.mu.Unlock()
				if len(servers.messages) > 0 {
					return errors.New("unavailable")
				}
				return c.Status().Patch(ctx, o, patch, options...)
			},
		})
		err := pod.Run(t.Context())
		for _, raw := range servers.mail() {
			ids = append(ids, f.read(raw).Get("Message-ID"))
			f.wantTexts(fmt.Sprint(err), "unavailable")
		}
	}
	f.want("Message-IDs", ids, ids[0], ids[0], ids[0])
	f.refresh()
	f.wantCondition(v1alpha1.TypeDraftsSent, v1alpha1.ReasonDraftsFailed, "3 copies")
}

func TestManyDraftsTakeSeveralMessages(t *testing.T) {
	f := newFixture(t)
	for i := range maxDraftPages + 1 {
		f.charge(fmt.Sprintf("n%03d", i), "2027-01")
	}
	servers := f.reviewBy(finance)
	servers.onRecipient = func(string) string {
		servers.mu.Lock()
		defer servers.mu.Unlock()
		if len(servers.messages) > 0 {
			return "452 try later"
		}
		return "250 ok"
	}
	var subjects []string
	for _, want := range []struct{ reason, last string }{{v1alpha1.ReasonDraftsFailed, "n399"}, {v1alpha1.ReasonDraftsSent, "n400"}} {
		f.run()
		f.wantCondition(v1alpha1.TypeDraftsSent, want.reason)
		for _, raw := range servers.mail() {
			subjects = append(subjects, regexp.MustCompile(`part.*`).FindString(f.read(raw).Get("Subject")))
			f.wantTexts(string(raw), want.last+": 5.00 EUR")
			if len(raw) > 5<<20 {
				t.Errorf("a message has %d bytes", len(raw))
			}
		}
	}
	f.want("subjects", subjects, "part 1 of 2", "part 2 of 2")
}

func TestJumpsNeedApproval(t *testing.T) {
	f := newFixture(t)
	use := func(s billingtest.Subscription, hour, meter string, units int64) {
		f.Charge(s, billingtest.Charge{Hour: at(hour), Meter: meter, Micros: units * 1e6})
	}
	f.address(billingtest.Account{Name: "a", At: at("2026-11")}, "a@a.example")
	rising := f.charge("a", "2026-11", "2026-12", "2027-01")
	use(rising, "2026-11-02", "gpuHour", 900) // Not on the last statement.
	use(rising, "2027-01-02", "gpuHour", 900)
	steady := f.charge("b", "2026-12", "2027-01")
	use(steady, "2026-12-02", "cpuHour", 2000)
	use(steady, "2027-01-02", "cpuHour", 2600)
	use(f.charge("c", "2026-12"), "2026-12-02", "cpuHour", 700)
	f.closeByHand("2026-11")
	f.closeByHand("2026-12")
	servers := f.reviewBy(finance)
	f.spec().Review.HoldAbove = &v1alpha1.HoldAbove{ChangePercent: "50", Amount: "500.00"}
	const rise = "NeedsReview (a): The total of account a is 905.00 EUR, after 5.00 for 2026-12. Largest changes: gpuHour +900.00."
	const fall = "NeedsReview (c): The total of namespace c is 0.00 EUR, after 705.00 for 2026-12. Largest changes: cpuHour -700.00, subscription -5.00."

	f.run()
	status := f.job.Status.MonthClose.Review
	f.want("held", []string{fmt.Sprint(status.Held)}, "[{a  EUR 905.00 5.00 [gpuHour +900.00]} { c EUR 0.00 705.00 [cpuHour -700.00 subscription -5.00]}]")
	command := "kubectl annotate costjob close -n finops --overwrite finops.stakater.com/approve-close=" + status.Approval
	f.wantTexts(string(bytes.Join(servers.mail(), nil)), rise, fall, command)
	f.wantCondition(v1alpha1.TypeMonthClosed, v1alpha1.ReasonNoMonthDue)

	f.now = at("2027-02-02")
	f.run()
	f.wantCondition(v1alpha1.TypeMonthClosed, v1alpha1.ReasonCloseBlocked, rise, fall, command)
	f.want("blockers", []string{fmt.Sprint(f.job.Status.MonthClose.Blockers)}, "map[NeedsReview:2]")

	f.approve(status.Approval)
	use(rising, "2027-01-03", "gpuHour", 1)
	f.run()
	f.wantCondition(v1alpha1.TypeMonthClosed, v1alpha1.ReasonCloseBlocked, "906.00 EUR", "The current approval is not that of these totals")
	f.wantClosed("2026-11 Person", "2026-12 Person")
	f.wantMail(servers.mail())

	f.approve(f.job.Status.MonthClose.Review.Approval)
	use(steady, "2027-01-03", "cpuHour", 1) // Not held.
	f.run()
	f.wantClosed("2026-11 Person", "2026-12 Person", "2027-01 Platform")
	f.wantCondition(v1alpha1.TypeCloseWarnings, v1alpha1.ReasonClosedWithWarnings, "NeedsReview (a, c)", "Approved with 2027-01-")
}

func TestFirstCloseIsComparedWithZero(t *testing.T) {
	f := newFixture(t)
	f.charge("a", "2027-01")
	f.spec().Review = &v1alpha1.Review{HoldAbove: &v1alpha1.HoldAbove{ChangePercent: "50", Amount: "4.99"}}
	f.run()
	f.wantCondition(v1alpha1.TypeMonthClosed, v1alpha1.ReasonCloseBlocked, "5.00 EUR, with no earlier statement")
	f.approve(f.job.Status.MonthClose.Review.Approval)
	f.run()
	f.wantClosed("2027-01 Platform")
}

func TestIntendedCurrenciesCloseUnattended(t *testing.T) {
	f := newFixture(t)
	f.address(billingtest.Account{Name: "a"})
	for _, name := range []string{"a", "b"} {
		f.Charge(f.charge(name, "2027-01"), billingtest.Charge{Hour: at("2027-01-02"), Micros: 1e6, Currency: "USD"})
	}
	both := []v1alpha1.Currency{"USD", "EUR"}
	f.spec().MixedCurrencies = []v1alpha1.MixedCurrencies{{Namespace: "a", Currencies: both}, {Namespace: "b", Currencies: []v1alpha1.Currency{"EUR", "CHF"}}}
	f.run()
	f.wantCondition(v1alpha1.TypeMonthClosed, v1alpha1.ReasonCloseBlocked, "MixedCurrencies (a, b)", "spec.monthClose.mixedCurrencies")

	f.spec().MixedCurrencies = []v1alpha1.MixedCurrencies{{Account: "a", Currencies: both}, {Namespace: "b", Currencies: both}}
	f.run()
	f.wantClosed("2027-01 Platform")
}

func TestValidateNamesReviewFields(t *testing.T) {
	err := Validate(&v1alpha1.MonthClose{
		Issuer: v1alpha1.Issuer{Name: "Platform"},
		Review: &v1alpha1.Review{To: []v1alpha1.EmailAddress{"a..b@x.example"}, HoldAbove: &v1alpha1.HoldAbove{ChangePercent: "50"}},
	})
	for _, field := range []string{"review.to[0]", "holdAbove.amount", "set spec.monthClose.delivery.mail"} {
		if !strings.Contains(fmt.Sprint(err), field) {
			t.Errorf("want %s in %v", field, err)
		}
	}
}

func TestDraftMailHasEveryWarning(t *testing.T) {
	f := newFixture(t)
	for _, name := range []string{"a", "b"} {
		f.charge(name, "2027-01")
		f.Account(billingtest.Account{Name: name, Terms: `"credits": [{"id": "gift-` + name + `", "amount": "1", "currency": "USD"}]`})
	}
	servers := f.reviewBy(finance)
	f.run()
	f.wantTexts(string(servers.mail()[0]), "gift-a", "gift-b")
}

func TestItemizeCountsTheRest(t *testing.T) {
	lines := itemize(append(slices.Repeat([]bill.Blocker{{Reason: "Many"}}, 103), bill.Blocker{Reason: "One", Subject: "a", Message: "Text."}))
	if want := []string{"One (a): Text.", "Many: 3 more, which kubectl finops close --dry-run lists."}; len(lines) != 102 || !slices.Equal(lines[100:], want) {
		t.Errorf("got %q, want 100 lines and %q", lines, want)
	}
}
