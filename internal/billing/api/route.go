// Package api serves and requests billing reports over HTTP. It does not
// authenticate callers; package apiserver does.
package api

import (
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/provider-finops/provider-finops/internal/billing/store"
)

// The API's group and version, and the path under which it is served.
const (
	Group   = "billing.finops.stakater.com"
	Version = "v1alpha1"
	Prefix  = "/apis/" + Group + "/" + Version
)

// A Resource is a kind of report, as named in paths and RBAC rules.
type Resource string

// The resources.
const (
	Bills        Resource = "bills"
	Explanations Resource = "explanations"
	Exports      Resource = "exports"
	Impacts      Resource = "impacts"
	Margins      Resource = "margins"
	Statements   Resource = "statements"
)

// Kinds maps every resource to the kind that API discovery reports.
var Kinds = map[Resource]string{Bills: "Bill", Explanations: "Explanation", Exports: "Export", Impacts: "Impact", Margins: "Margin", Statements: "Statement"}

// Namespaced reports whether the resource can be limited to namespaces.
func (r Resource) Namespaced() bool { return r != Margins }

// maxNamespaces bounds the access reviews that one request causes.
const maxNamespaces = 100

// AccountsResource is the resource under which a BillingAccount has its reports as subresources.
const AccountsResource = "billingaccounts"

// A Route is what a request reads, and therefore what its caller must be allowed to read.
type Route struct {
	Resource   Resource
	Namespaces []string // Nil for the whole cluster. The first is the one in the path.
	Account    string   // The name of a BillingAccount. It excludes Namespaces.

	filter []string // The parameter "namespace" on a cluster-wide path.
}

// URL returns the path and query of a request with the given parameters.
func (r Route) URL(values url.Values) string {
	u := url.URL{Path: Prefix}
	query := url.Values{}
	maps.Copy(query, values)
	if r.Account != "" {
		u.Path += "/" + AccountsResource + "/" + r.Account
	}
	if len(r.Namespaces) > 0 {
		u.Path += "/namespaces/" + r.Namespaces[0]
	}
	if len(r.Namespaces) > 1 {
		query.Set("namespace", strings.Join(r.Namespaces[1:], ","))
	}
	u.Path += "/" + string(r.Resource)
	u.RawQuery = query.Encode()
	return u.String()
}

// Scope selects the route's namespaces by name, including earlier ones of the same name.
func (r Route) Scope() store.Scope {
	return store.Scope{Namespaces: slices.Concat(r.Namespaces, r.filter)}
}

// parseRoute returns a request's route and its remaining parameters.
func parseRoute(r *http.Request) (Route, *parameters, error) {
	var route Route
	resource, valid := strings.CutPrefix(r.URL.Path, Prefix+"/")
	if parts := strings.Split(resource, "/"); len(parts) == 3 && parts[0] == "namespaces" && isNamespace(parts[1]) {
		route.Namespaces = []string{parts[1]}
		resource = parts[2]
	} else if len(parts) == 3 && parts[0] == AccountsResource && IsAccountName(parts[1]) && accountParsers[Resource(parts[2])] != nil {
		route.Account = parts[1]
		resource = parts[2]
	}
	route.Resource = Resource(resource)
	if !valid || Kinds[route.Resource] == "" {
		return Route{}, nil, Errorf(http.StatusNotFound, "unknown path: use %s[/namespaces/NAME]/RESOURCE with one of %v, or %[1]s/%[3]s/NAME/RESOURCE with one of %[4]v",
			Prefix, slices.Sorted(maps.Keys(Kinds)), AccountsResource, slices.Sorted(maps.Keys(accountParsers)))
	}
	if route.Namespaces != nil && !route.Resource.Namespaced() {
		return Route{}, nil, Errorf(http.StatusNotFound, "%s cover the whole cluster: use %s/%[1]s", route.Resource, Prefix)
	}
	if r.Method != http.MethodGet {
		return Route{}, nil, Errorf(http.StatusMethodNotAllowed, "the billing API is read-only: use GET")
	}
	p := newParameters(r.URL.RawQuery)
	p.ofAccount = route.Account != ""
	if p.ofAccount || !route.Resource.Namespaced() {
		return route, p, nil
	}
	names := optional(p, "namespace", nil, parseNamespaces)
	if route.Namespaces == nil {
		route.filter = names
	} else {
		route.Namespaces = append(route.Namespaces, names...)
	}
	return route, p, nil
}

// IsAccountName reports whether a BillingAccount can have the name.
func IsAccountName(name string) bool { return len(validation.IsDNS1123Subdomain(name)) == 0 }

func isNamespace(name string) bool { return len(validation.IsDNS1123Label(name)) == 0 }

func parseNamespaces(text string) ([]string, error) {
	names := slices.Compact(slices.Sorted(strings.SplitSeq(text, ",")))
	if len(names) > maxNamespaces || slices.ContainsFunc(names, func(name string) bool { return !isNamespace(name) }) {
		return nil, fmt.Errorf("use 1 to %d namespace names, such as acme,acme-labs", maxNamespaces)
	}
	return names, nil
}

// DefaultNamespaces applies namespaces to the requests that name none, and no account. With nil, those
// requests stay cluster-wide.
func DefaultNamespaces(namespaces []string, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if route, p, err := parseRoute(r); err == nil && p.causes == nil && route.Scope().All() && route.Account == "" {
			route.Namespaces = namespaces
			r = r.Clone(r.Context())
			r.URL.Path, r.URL.RawQuery, _ = strings.Cut(route.URL(p.values), "?")
		}
		next.ServeHTTP(w, r)
	})
}
