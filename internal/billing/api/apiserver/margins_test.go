package apiserver_test

import (
	"net/http"

	"github.com/provider-finops/provider-finops/internal/billing/api"
)

// It follows testAccounts, whose January bills 30 EUR to acme after 120 of prepaid credit, 50 to globex, and 700 micros.
func (t tenants) testMargins() {
	const viewer, role, margins = "finops-operator-billing-viewer-role", "finops-operator-billing-margins-role", "/margins?period=2027-01"
	reader, tenant, platform := t.user("reader", viewer, ""), t.user("tenant", role, "acme-a"), t.user("platform", role, "")
	awaitOK(t.T, reader, api.Prefix+"/bills")
	awaitOK(t.T, platform, api.Prefix+margins)

	t.sees(platform, margins, http.StatusOK, `"revenue":{"EUR":"200000700"},"cost":null,"unbilled":null,"idle":null,"margin":null`, "acme")
	t.sees(platform, margins+"&by=account", http.StatusForbidden, "get all billingaccounts")
	t.sees(t.cluster.Config, margins+"&by=account", http.StatusOK, `"account":"acme"`)
	t.sees(reader, margins, http.StatusForbidden, "forbidden")
	t.sees(tenant, margins, http.StatusForbidden, "forbidden")
	t.sees(tenant, "/namespaces/acme-a"+margins, http.StatusNotFound, "whole cluster")
	t.sees(t.cluster.Config, "/billingaccounts/acme"+margins, http.StatusNotFound, "unknown path")
	t.sees(platform, margins+"&namespace=acme-a", http.StatusBadRequest, "namespace")
	t.sees(platform, "", http.StatusOK, `"singularName":"margin","namespaced":false`)
}
