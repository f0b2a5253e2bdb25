//go:build linux

package helm

import (
	"context"
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/cluster/internal/namespaces"
)

// TestConformanceLifecycle bills the two Subscriptions of examples/quickstart
// through a Helm install, upgrade, uninstall and reinstall, on a simulated clock.
// acme-platform costs 400000 micros (0.40) per clock hour, and acme-web 250000 per
// started hour since its activation, shortly after 08:30.
func TestConformanceLifecycle(t *testing.T) {
	if !namespaces.Inside() {
		reexecIsolated(t)
		return
	}
	at := func(hour, minute int) time.Time { return time.Date(2031, time.March, 3, hour, minute, 0, 0, time.UTC) }
	equal := func(what, want, got string) {
		t.Helper()
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatalf("%s: -want, +got:\n%s", what, diff)
		}
	}
	c := startCluster(t, at(8, 30))

	t.Log("install")
	c.deploy("install", "old", at(8, 30))
	c.applyQuickstart()
	c.await("yes", "auth", "can-i", "list", "subscriptions.finops.stakater.com", "--namespace=acme", "--as=viewer")
	c.checkTenantIsolation()
	c.collect() // As in the install guide, before the first hour ends.
	equal("first costs", "hour day month", c.kubectl("get", "subscription", "acme-platform", "--namespace=acme", "-o=jsonpath={.status.costs[*].granularity}"))
	getLifetime := []string{"get", "subscription", "acme-platform", "--namespace=acme", "-o=jsonpath={.metadata.uid} {.status.activatedAt} {.status.deactivatedAt}"}
	lifetime := c.kubectl(getLifetime...)

	t.Log("upgrade from a CRD that lacks a field")
	const crd = "crd/costjobs.finops.stakater.com"
	getCertificate := []string{"get", "secret", "webhook-server-cert", inRelease, "-o=jsonpath={.data}"}
	certificate := c.kubectl(getCertificate...)
	schema := c.kubectl("get", crd, "-o=jsonpath={.spec}")
	c.kubectl("patch", crd, "--type=json", `-p=[{"op": "remove", "path": "/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/sharding"}]`)
	c.deploy("upgrade", "new", at(10, 1), "--set=serviceMonitor.enabled=true,networkPolicy.enabled=true,database.tlsSecret=extra,opencost.tokenSecret=extra")
	equal("CRD", schema, c.kubectl("get", crd, "-o=jsonpath={.spec}"))
	equal("certificate", certificate, c.kubectl(getCertificate...))
	c.scrapeMetrics()

	t.Log("first bill")
	c.collect()
	equal("platform fee, 09:00 to 10:00", "400000", c.finalFees("acme-platform"))
	equal("Subscriptions with CPU charges", "2",
		c.query("SELECT count(DISTINCT subscription_uid) FROM subscription_charges WHERE finalized AND charge_source = 'cpuHour' AND amount_micros > 0"))

	t.Log("uninstall while acme-web waits for its last charges")
	c.kubectl("delete", "subscription", "acme-web", "--namespace=acme", "--wait=false")
	c.eventually("the recorded deactivation", func(context.Context) error {
		if c.query("SELECT count(*) FROM subscriptions WHERE deactivated_at IS NOT NULL") == "0" {
			return errors.New("not recorded yet")
		}
		return nil
	})
	const allCharges = "SELECT c::text FROM subscription_charges c ORDER BY 1"
	charges := c.query(allCharges)
	c.run(c.helmPath, "uninstall", "finops", inRelease)
	c.await("", "get", "pods,costjobs,cronjobs", inRelease, "-o=name")
	c.await("", "get", "clusterroles,clusterrolebindings,validatingwebhookconfigurations,validatingadmissionpolicies", "--selector=helm.sh/chart", "-o=name")
	equal("remaining objects", "acme-platform managed-web platform-standard tariff-2026",
		c.kubectl("get", "subscriptions,offerings,pricebooks", "-A", "-o=jsonpath={.items[*].metadata.name}"))
	equal("finalizers", "", c.kubectl("get", "finops", "-A", "-o=jsonpath={.items[*].metadata.finalizers}"))
	equal("charges", charges, c.query(allCharges))

	t.Log("reinstall two hours later")
	c.deploy("install", "new", at(12, 1))
	c.await("subscriptions.finops.stakater.com/finalizer", "get", "subscriptions", "-A", "-o=jsonpath={.items[*].metadata.finalizers[*]}")
	c.collect()
	equal("lifetime", lifetime, c.kubectl(getLifetime...))
	equal("platform fee, 09:00 to 12:00", "1200000", c.finalFees("acme-platform"))
	equal("web fee, 08:30 to 10:30", "500000", c.finalFees("acme-web"))
	c.run(os.Getenv(binaryVariable), "verify")
}

// applyQuickstart creates the quickstart's objects, except the CostJobs, and waits
// for both Subscriptions.
func (c *cluster) applyQuickstart() {
	c.t.Helper()
	for _, name := range []string{"00-namespaces.yaml", "10-provider.yaml", "20-pricebook.yaml", "30-offerings.yaml", "40-subscriptions.yaml"} {
		text, err := os.ReadFile(filepath.Join(c.provider.Root, "examples", "quickstart", name))
		check(c.t, err)
		file := filepath.Join(c.provider.Dir, name)
		check(c.t, os.WriteFile(file, []byte(strings.ReplaceAll(string(text), "namespace: finops-operator-system", "namespace: billing")), 0o600))
		c.kubectl("apply", "-f", file)
	}
	c.kubectl("wait", "--for=condition=Ready", "subscriptions", "--all", "-A", "--timeout="+timeout.String())
}

// checkTenantIsolation checks that a tenant cannot switch off its metering.
func (c *cluster) checkTenantIsolation() {
	c.t.Helper()
	c.kubectl("create", "rolebinding", "tenant", "--namespace=acme", "--user=tenant", "--clusterrole=finops-operator-subscription-editor-role")
	c.eventually("the admission policies", func(ctx context.Context) error {
		_, err := c.provider.Kubectl.Run(ctx, "patch", "subscription", "acme-web", "--namespace=acme", "--as=tenant",
			"--dry-run=server", "--type=merge", `-p={"spec": {"usageSources": []}}`)
		if err != nil && strings.Contains(err.Error(), "ValidatingAdmissionPolicy") {
			return nil
		}
		return errors.Join(errors.New("no policy denied the edit"), err)
	})
}

// finalFees sums a Subscription's final fees from 09:00. The hour before is prorated
// by the second of activation, which varies.
func (c *cluster) finalFees(name string) string {
	c.t.Helper()
	return c.query(`SELECT sum(amount_micros) FROM subscription_charges c JOIN subscriptions s ON s.id = c.subscription_version_id
		WHERE finalized AND charge_source = 'subscription' AND window_start >= '2031-03-03T09:00Z' AND s.name = '` + name + `'`)
}

// scrapeMetrics reads the metrics with the credentials that the ServiceMonitor names.
func (c *cluster) scrapeMetrics() {
	c.t.Helper()
	secret := c.kubectl("get", "servicemonitors", inRelease, "-o=jsonpath={..credentials.name}")
	c.kubectl("wait", "secret/"+secret, inRelease, "--for=jsonpath={.data.token}", "--timeout="+timeout.String())
	token := c.kubectl("get", "secret", secret, inRelease, "-o=go-template={{base64decode .data.token}}")
	pod := c.kubectl("get", "pods", inRelease, "--selector=control-plane", "-o=jsonpath={.items[0].status.podIP}")
	c.eventually("the metrics", func(ctx context.Context) error {
		_, err := c.provider.Kubectl.Run(ctx, "get", "--raw=/metrics", "--kubeconfig="+os.DevNull,
			"--server=https://"+net.JoinHostPort(pod, "8443"), "--insecure-skip-tls-verify", "--token="+token)
		return err
	})
}
