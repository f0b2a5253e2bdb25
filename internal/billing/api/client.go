package api

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/client-go/rest"

	"github.com/provider-finops/provider-finops/internal/billing/explain"
	"github.com/provider-finops/provider-finops/internal/billing/export"
	"github.com/provider-finops/provider-finops/internal/billing/inspect"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// A Client requests Reports through the Kubernetes API server.
type Client struct {
	// Warn, if set, receives the warnings of each response.
	Warn func(warning string)

	// Account, if set, selects the reports of this BillingAccount instead of the namespaces'.
	Account string

	http       *http.Client
	server     string
	namespaces []string
}

// NewClient returns a Client for some namespaces or, with nil, for the whole cluster.
func NewClient(config *rest.Config, namespaces []string) (*Client, error) {
	server, _, err := rest.DefaultServerUrlFor(config)
	if err != nil {
		return nil, err
	}
	httpClient, err := rest.HTTPClientFor(config)
	if err != nil {
		return nil, err
	}
	return &Client{http: httpClient, server: strings.TrimSuffix(server.String(), "/"), namespaces: namespaces}, nil
}

// Bill returns a bill as a tree.
func (c *Client) Bill(ctx context.Context, q report.Query) (report.Bill, error) {
	return getJSON[report.Bill](ctx, c, Bills, billValues(q))
}

// Groups returns a bill grouped by q.By.
func (c *Client) Groups(ctx context.Context, q report.Query) (Groups, error) {
	body, err := getJSON[struct {
		report.Summary

		Items []bill.Group      `json:"items"`
		Names map[string]string `json:"names"`
	}](ctx, c, Bills, billValues(q))
	if err != nil {
		return Groups{}, err
	}
	return Groups{Summary: body.Summary, Items: slices.Values(body.Items), Name: func(uid string) string { return body.Names[uid] }}, nil
}

// Diff compares two periods.
func (c *Client) Diff(ctx context.Context, q report.Comparison) (bill.Diff, error) {
	values := billValues(report.Query{Period: q.After, By: q.By, Accrued: q.Accrued})
	values.Set("compare", q.Before.Range())
	if q.SameDays {
		values.Set("same-days", "true")
	}
	body, err := getJSON[diffBody](ctx, c, Bills, values)
	if err != nil {
		return bill.Diff{}, err
	}
	body.By = q.By
	body.Diff.Names = body.Names
	return body.Diff, nil
}

// Explain shows how a Subscription's charges were computed.
func (c *Client) Explain(ctx context.Context, q explain.Request) (explain.Report, error) {
	body, err := getJSON[explanationBody](ctx, c, Explanations,
		url.Values{"subscription": {q.Subscription}, "period": {q.Period.String()}, "meter": {string(q.Meter)}})
	if err != nil {
		return explain.Report{}, err
	}
	body.Report.Holders = body.Holders
	return body.Report, nil
}

// ExplainAccount shows how a month of c.Account is settled.
func (c *Client) ExplainAccount(ctx context.Context, month bill.Month) (explain.Account, error) {
	return getJSON[explain.Account](ctx, c, Explanations, url.Values{"period": {month.String()}})
}

// Statements lists the issued statements.
func (c *Client) Statements(ctx context.Context, f statements.Filter) (StatementList, error) {
	values := url.Values{"number": {f.Number}}
	if !f.Month.IsZero() {
		values.Set("period", f.Month.String())
	}
	return getJSON[StatementList](ctx, c, Statements, values)
}

// Drafts lists the statements that closing f.Month would issue now.
func (c *Client) Drafts(ctx context.Context, f statements.Filter) (StatementList, error) {
	values := url.Values{"draft": {"true"}, "period": {f.Month.String()}, "include-provisional": {strconv.FormatBool(f.Provisional)}}
	return getJSON[StatementList](ctx, c, Statements, values)
}

// Impact previews the deletion of Subscriptions.
func (c *Client) Impact(ctx context.Context, subscriptions []string) (inspect.Impact, error) {
	body, err := getJSON[impactBody](ctx, c, Impacts, url.Values{"subscription": {strings.Join(subscriptions, ",")}})
	if err != nil {
		return inspect.Impact{}, err
	}
	impact := body.Impact
	impact.Total = body.Total
	impact.OrphanNames = body.OrphanNames
	impact.Warnings = body.Warnings
	return impact, nil
}

// Export downloads a month in the FOCUS format.
func (c *Client) Export(ctx context.Context, q export.Request, w io.Writer) (int, error) {
	values := url.Values{
		"period": {q.Month.String()}, "format": {string(q.Format)}, "granularity": {string(q.Granularity)},
		"focus-version": {string(q.Version)}, "include-provisional": {strconv.FormatBool(q.IncludeProvisional)},
	}
	return UnknownRows, c.get(ctx, Exports, values, func(body io.Reader) error {
		_, err := io.Copy(w, body)
		return err
	})
}

// Check requests the bill of one hour, and returns why that fails.
func (c *Client) Check(ctx context.Context, now time.Time) error {
	start := now.Truncate(time.Hour)
	q := report.Query{Period: bill.Period{From: start, To: start.Add(time.Hour)}, By: []bill.Key{bill.ByCluster}}
	return c.get(ctx, Bills, billValues(q), func(io.Reader) error { return nil })
}

func billValues(q report.Query) url.Values {
	keys := make([]string, len(q.By))
	for i, key := range q.By {
		keys[i] = string(key)
	}
	values := url.Values{"by": {strings.Join(keys, ",")}, "subscription": {q.Subscription}}
	if name, named := q.Period.Name(); named {
		values.Set("period", name)
	} else {
		from, to := q.Period.Ends()
		values.Set("from", from)
		values.Set("to", to)
	}
	if q.FinalOnly {
		values.Set("final-only", "true")
	}
	if q.Accrued {
		values.Set("accrued", "true")
	}
	if q.Forecast {
		values.Set("forecast", "true")
	}
	return values
}

func getJSON[T any](ctx context.Context, c *Client, resource Resource, values url.Values) (value T, err error) {
	err = c.get(ctx, resource, values, func(body io.Reader) error { return json.NewDecoder(body).Decode(&value) })
	return value, err
}

// get requests a resource with the non-empty values.
func (c *Client) get(ctx context.Context, resource Resource, values url.Values, read func(io.Reader) error) error {
	maps.DeleteFunc(values, func(_ string, v []string) bool { return v[0] == "" })
	route := Route{Resource: resource, Account: c.Account}
	if c.Account == "" && resource.Namespaced() {
		route.Namespaces = c.namespaces
	}
	response, status := c.send(ctx, route.URL(values))
	if status != nil {
		return status.billingError()
	}
	defer func() { _ = response.Body.Close() }()
	warnings, _ := utilnet.ParseWarningHeaders(response.Header["Warning"]) // It skips malformed ones.
	for _, warning := range warnings {
		if c.Warn != nil {
			c.Warn(warning.Text)
		}
	}
	if err := read(response.Body); err != nil {
		return fmt.Errorf("the report is incomplete: %w; if it exceeds the API's time limit, select less or use --database", err)
	}
	return nil
}

// send returns a successful response or the reason for its failure.
func (c *Client) send(ctx context.Context, pathAndQuery string) (*http.Response, *StatusError) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, c.server+pathAndQuery, nil) //nolint:gosec // The host is the kubeconfig's, and Route.URL builds the path.
	if err != nil {
		return nil, Errorf(http.StatusBadRequest, "%v", err)
	}
	response, err := c.http.Do(request) //nolint:gosec // See above.
	if err != nil {
		return nil, Errorf(http.StatusServiceUnavailable, "cannot reach the billing API: %v", err)
	}
	if response.StatusCode == http.StatusOK {
		return response, nil
	}
	defer func() { _ = response.Body.Close() }()
	return nil, statusOf(response, strings.HasPrefix(pathAndQuery, Prefix+"/"+AccountsResource+"/"))
}

// decodeStatus reads a failed response, which may come from the API server or a proxy.
func decodeStatus(response *http.Response) (s metav1.Status, isStatus bool) {
	isStatus = json.NewDecoder(response.Body).Decode(&s) == nil && s.Kind == "Status"
	s.Code = int32(response.StatusCode) //nolint:gosec // It has three digits.
	return s, isStatus
}

// statusOf returns the error of a failed response, with advice for users of the plugin.
func statusOf(response *http.Response, ofAccount bool) *StatusError {
	s, isStatus := decodeStatus(response)
	switch {
	case s.Code == http.StatusNotFound && (s.Details == nil || s.Details.Group != Group):
		return Errorf(s.Code, "the cluster does not serve %s: install the billing API (chart value billingAPI.enabled), or add --database", Group)
	case !isStatus:
		return Errorf(s.Code, "the billing API responded with %s; run kubectl finops doctor", response.Status)
	case s.Code == http.StatusForbidden && ofAccount:
		s.Message += "; ask for the permission to get this BillingAccount"
	case s.Code == http.StatusForbidden && path.Base(response.Request.URL.Path) == string(Margins):
		s.Message += "; platform operators need a ClusterRoleBinding to finops-operator-billing-margins-role"
	case s.Code == http.StatusForbidden:
		s.Message += "; select your namespaces with -n, or ask for the ClusterRole finops-operator-billing-viewer-role"
	}
	return &StatusError{s}
}
