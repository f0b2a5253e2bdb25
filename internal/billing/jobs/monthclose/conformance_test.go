package monthclose

import (
	"bufio"
	"bytes"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/deliveries"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/podsecret"
	"github.com/provider-finops/provider-finops/internal/core/billing/delivery"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// realServers are the variables of "harness delivery", which runs SeaweedFS and Mailpit.
type realServers map[string]string

func startServers(t *testing.T) realServers {
	t.Helper()
	cmd := exec.Command("go", "run", "-C", "../../../../cluster", "./cmd/harness", "delivery")
	cmd.Stderr = os.Stderr
	stdin, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	stdout, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = stdin.Close()
		_ = cmd.Wait()
	})
	s := realServers{}
	for lines := bufio.NewScanner(stdout); lines.Scan() && lines.Text() != ""; {
		name, value, _ := strings.Cut(lines.Text(), "=")
		s[name] = value
	}
	if len(s) == 0 {
		t.Fatal("the servers did not start")
	}
	return s
}

// use makes the bucket and the mail server SMTP or SMTPS the CostJob's destinations.
func (f *fixture) use(s realServers, server, security, prefix string) {
	ca, err := os.ReadFile(s["DELIVERY_CA"])
	f.must(err)
	port, err := strconv.Atoi(s[server+"_PORT"])
	f.must(err)
	f.configure(s["S3_URL"], port, security, s["DELIVERY_USER"], s["DELIVERY_PASSWORD"], string(ca))
	f.spec().Delivery.S3.Prefix = prefix
}

func (f *fixture) request(method, address string) []byte {
	f.t.Helper()
	request, err := http.NewRequest(method, address, nil)
	f.must(err)
	response, err := http.DefaultClient.Do(request)
	f.must(err)
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		f.t.Fatalf("%s: %s, %v", address, response.Status, err)
	}
	return body
}

// fetchMail empties a mailbox of Mailpit.
func (f *fixture) fetchMail(mailbox string) (messages [][]byte) {
	f.t.Helper()
	var list struct {
		Messages []struct {
			ID string `json:"ID"`
		} `json:"messages"`
	}
	f.must(json.Unmarshal(f.request(http.MethodGet, mailbox+"/api/v1/messages"), &list))
	for _, m := range list.Messages {
		messages = append(messages, f.request(http.MethodGet, mailbox+"/api/v1/message/"+url.PathEscape(m.ID)+"/raw"))
	}
	f.request(http.MethodDelete, mailbox+"/api/v1/messages")
	return messages
}

func TestConformanceCrashAtEveryStatement(t *testing.T) {
	s := startServers(t)
	const limit = 1000 // Ends the loop if -run skips the last statement.
	for statement, crashed := int64(1), true; crashed && !t.Failed() && statement < limit; statement++ {
		t.Run(fmt.Sprint(statement), func(t *testing.T) {
			f := newFixture(t)
			f.customer("a", "a@a.example")
			f.customer("b", "b@b.example")
			f.use(s, "SMTP", "StartTLS", fmt.Sprint(statement))
			if crashed = f.crashAt(statement); !crashed && statement < 50 {
				t.Fatal("the run ended early")
			}
			f.run()
			f.wantClosed("2027-01 Platform")
			f.wantCondition(v1alpha1.TypeDelivered, v1alpha1.ReasonAllDelivered)
			messages := f.unique(f.fetchMail(s["SMTP_MAILBOX"]))
			f.wantMail(messages, "a@a.example INV-000001.pdf Customer-a", "b@b.example INV-000002.pdf Customer-b")
			folder := fmt.Sprintf("%s/%d/default/2027-01/", s["S3_FILES"], statement)
			for _, raw := range messages {
				if l := f.read(raw); !bytes.Equal(l.pdf, f.request(http.MethodGet, folder+"statements/"+l.file)) {
					t.Errorf("the bucket has another %s", l.file)
				}
			}
			if export := f.request(http.MethodGet, folder+"focus.csv"); bytes.Count(export, []byte("\n")) != 3 {
				t.Errorf("want a header and two rows:\n%s", export)
			}
		})
	}
}

func TestConformanceServers(t *testing.T) {
	s := startServers(t)
	f := newFixture(t)
	f.customer("a", "a@a.example", "a@refused.invalid")
	failures := func(channel delivery.Channel, want string) {
		t.Helper()
		open, err := f.queue.List(t.Context(), deliveries.Filter{Open: true, Channel: channel})
		if err != nil || len(open) == 0 {
			t.Fatalf("no failure of %s: %v", channel, err)
		}
		for _, d := range open {
			if !strings.Contains(d.Error, want) {
				t.Errorf("got %q, want %q", d.Error, want)
			}
		}
	}

	f.use(s, "SMTP", "StartTLS", "")
	f.spec().Delivery.S3.CASecret, f.spec().Delivery.Mail.CASecret = "", ""
	f.run()
	failures(delivery.Mail, "unknown authority")
	failures(delivery.S3, "unknown authority")

	f.use(s, "SMTP", "StartTLS", "")
	f.secrets[smtpPassword], f.secrets[podsecret.S3SecretAccessKey] = "wrong-secret", "wrong-secret"
	f.run()
	failures(delivery.Mail, "535")
	failures(delivery.S3, "SignatureDoesNotMatch")
	f.wantNoSecret("wrong-secret", s["DELIVERY_USER"])

	f.use(s, "SMTP", "None", "")
	f.spec().Delivery.Mail.CredentialsSecret, f.spec().Delivery.S3.Bucket = "", "absent"
	f.run()
	failures(delivery.Mail, "STARTTLS")
	failures(delivery.S3, "the service answered")

	f.use(s, "SMTPS", "Implicit", "")
	f.spec().Delivery.S3.Export.Format = "parquet"
	f.run()
	f.wantMail(f.fetchMail(s["SMTPS_MAILBOX"]), "a@a.example INV-000001.pdf Customer-a")
	f.wantDeliveries(deliveries.Filter{Open: true}, "INV-000001 a@refused.invalid failed")
	if !bytes.HasPrefix(f.request(http.MethodGet, s["S3_FILES"]+"/default/2027-01/focus.parquet"), []byte("PAR1")) {
		t.Error("the export is not Parquet")
	}
	f.wantOccupied()
}

// Above 16 MiB, an object is uploaded in parts.
func TestConformanceLargeExport(t *testing.T) {
	const subscriptions, hours = 60, 744
	s := startServers(t)
	f := newFixture(t)
	for i := range subscriptions {
		f.Charge(f.Subscription(billingtest.Subscription{Namespace: "a", Name: fmt.Sprint("app-", i)}), billingtest.Charge{Hour: at("2027-01"), Hours: hours, Micros: 1e6})
	}
	f.use(s, "SMTP", "StartTLS", "")
	f.spec().Delivery.Mail, f.spec().Delivery.S3.Export.Granularity = nil, "hour"
	f.run()
	f.wantCondition(v1alpha1.TypeDelivered, v1alpha1.ReasonAllDelivered)
	export := f.request(http.MethodGet, s["S3_FILES"]+"/default/2027-01/focus.csv")
	rows, err := csv.NewReader(bytes.NewReader(export)).ReadAll()
	if err != nil || len(rows) != 1+subscriptions*hours || len(export) <= 16<<20 {
		t.Errorf("got %d rows in %d bytes, %v", len(rows), len(export), err)
	}
	f.wantOccupied()
}
