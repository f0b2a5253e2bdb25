// Package argocd tests the health checks in examples/argocd with the Lua
// interpreter that Argo CD uses.
package argocd

import (
	"fmt"
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"
	lua "github.com/yuin/gopher-lua"
	"sigs.k8s.io/yaml"
)

const manifest = "../../../examples/argocd/argocd-cm.yaml"

// scripts returns the health checks, keyed by group_Kind.
func scripts(t *testing.T) map[string]string {
	t.Helper()
	text, err := os.ReadFile(manifest)
	if err != nil {
		t.Fatal(err)
	}
	var object struct {
		Data map[string]string `json:"data"`
	}
	if err := yaml.Unmarshal(text, &object); err != nil {
		t.Fatal(err)
	}
	return object.Data
}

func script(t *testing.T, kind string) string {
	t.Helper()
	const prefix = "resource.customizations.health."
	for _, group := range []string{"finops.stakater.com", "platform.example.org"} {
		if text, ok := scripts(t)[prefix+group+"_"+kind]; ok {
			return text
		}
	}
	t.Fatalf("%s has no rule for %s", manifest, kind)
	return ""
}

// evaluateHealth runs a health check as Argo CD does, with the global obj and only the
// safe Lua libraries.
func evaluateHealth(t *testing.T, text string, object map[string]any) (status, message string) {
	t.Helper()
	l := lua.NewState(lua.Options{SkipOpenLibs: true})
	defer l.Close()
	for name, open := range map[string]lua.LGFunction{lua.BaseLibName: lua.OpenBase, lua.TabLibName: lua.OpenTable, lua.StringLibName: lua.OpenString} {
		if err := l.CallByParam(lua.P{Fn: l.NewFunction(open), Protect: true}, lua.LString(name)); err != nil {
			t.Fatal(err)
		}
	}
	l.SetGlobal("obj", toLua(l, object))
	if err := l.DoString(text); err != nil {
		t.Fatalf("the rule fails on %v: %v", object, err)
	}
	result, ok := l.Get(-1).(*lua.LTable)
	if !ok {
		t.Fatalf("the rule returns %s for %v", l.Get(-1).Type(), object)
	}
	return result.RawGetString("status").String(), result.RawGetString("message").String()
}

func toLua(l *lua.LState, v any) lua.LValue {
	switch v := v.(type) {
	case string:
		return lua.LString(v)
	case int:
		return lua.LNumber(v)
	case bool:
		return lua.LBool(v)
	case []any:
		table := l.NewTable()
		for _, item := range v {
			table.Append(toLua(l, item))
		}
		return table
	case map[string]any:
		table := l.NewTable()
		for key, item := range v {
			table.RawSetString(key, toLua(l, item))
		}
		return table
	}
	return lua.LNil
}

// object builds an object from conditions given as type, status and reason.
func object(kind string, conditions ...[3]string) map[string]any {
	list := make([]any, len(conditions))
	for i, c := range conditions {
		list[i] = map[string]any{"type": c[0], "status": c[1], "reason": c[2], "message": "", "observedGeneration": 1}
	}
	return map[string]any{"kind": kind, "metadata": map[string]any{"generation": 1}, "status": map[string]any{"conditions": list}}
}

// In order of precedence, a Subscription is Degraded if not synced (Suspended if
// paused), Suspended if deactivated, Degraded if it cannot be charged
// (ChargesParked), Progressing if not ready, and otherwise Healthy. The order of
// the conditions does not matter.
func TestEveryCombination(t *testing.T) {
	text := script(t, "Subscription")
	states := []string{"", "True", "False", "Unknown"}
	for _, synced := range []string{"", "True", "False/ReconcileError", "False/ReconcilePaused", "Unknown"} {
		for _, ready := range states {
			for _, active := range states {
				for _, parked := range states {
					for _, reversed := range []bool{false, true} {
						want := "Healthy"
						switch {
						case synced == "False/ReconcilePaused":
							want = "Suspended"
						case synced == "False/ReconcileError":
							want = "Degraded"
						case active == "False":
							want = "Suspended"
						case parked == "True":
							want = "Degraded"
						case ready != "True" || synced == "":
							want = "Progressing"
						}
						var conditions [][3]string
						add := func(kind, state string) {
							status, reason := state, "Some"
							if state == "" {
								return
							}
							if n := len("False/"); len(state) > n && state[:n] == "False/" {
								status, reason = "False", state[n:]
							}
							conditions = append(conditions, [3]string{kind, status, reason})
						}
						add("Ready", ready)
						add("Active", active)
						add("Synced", synced)
						add("ChargesParked", parked)
						if reversed {
							for i, j := 0, len(conditions)-1; i < j; i, j = i+1, j-1 {
								conditions[i], conditions[j] = conditions[j], conditions[i]
							}
						}
						if got, _ := evaluateHealth(t, text, object("Subscription", conditions...)); got != want {
							t.Errorf("Synced=%s Ready=%s Active=%s ChargesParked=%s: want %s, got %s", synced, ready, active, parked, want, got)
						}
					}
				}
			}
		}
	}
}

// Each Ready=False reason in docs/reference/conditions.md is Degraded if it
// requires user action, and Progressing if it is transient.
func TestEveryReason(t *testing.T) {
	cases := map[string]map[string][]string{
		"Subscription": {
			"Progressing": {"OfferingNotFound", "OfferingNotReady", "ParentSubscriptionNotFound", "ParentSubscriptionNotReady", "CompatibilityRequirementNotMet", "TargetNotFound", "ValidationError"},
			"Degraded":    {"ParentSubscriptionDeactivated", "CircularDependencyDetected", "TargetIsSelfReference", "EndDateReached"},
		},
		"Offering": {
			"Progressing": {"NoActivePricebook", "RequiredOfferingNotFound", "RequiredOfferingNotReady", "ValidationError", "CustomMeterNotFound"},
			"Degraded":    {"PricebookParseFailed", "CircularDependencyDetected", "CustomRateMissing", "CustomRateInvalid", "InvalidMonthlyTerms"},
		},
		"CustomMeter": {
			"Progressing": {"NoMeterCollector", "PrometheusUnreachable"},
			"Degraded":    {"InvalidQuery", "InvalidResult", "LabelMissing", "PrometheusNotConfigured", "TooManyMeters"},
		},
		"PriceBook":      {"Degraded": {"PricebookParseFailed"}},
		"FinOpsProvider": {"Degraded": {"NoValidProviderOption", "OpenCostResourceNotFound", "SyncFailed"}},
		"CostJob":        {"Degraded": {"NotScheduled"}},
		"BillingAccount": {"Degraded": {"InvalidSpec", "CreditBelowDrawn", "RestoreUnconfirmed"}},
		"SharedCost":     {"Degraded": {"InvalidSpec"}, "Progressing": {"CustomMeterNotFound"}},
		"Tenant":         {"Progressing": {"Creating"}},

		"SubscriptionSet": {"Degraded": {"InvalidSpec"}, "Progressing": {"OfferingNotFound", "OfferingNotReady"}},
	}
	for kind, wants := range cases {
		text := script(t, kind)
		for want, reasons := range wants {
			for _, reason := range reasons {
				got, message := evaluateHealth(t, text, object(kind, [3]string{"Synced", "True", "ReconcileSuccess"}, [3]string{"Ready", "False", reason}))
				if diff := cmp.Diff([]string{want, reason}, []string{got, message}); diff != "" {
					t.Errorf("%s, %s: -want, +got:\n%s", kind, reason, diff)
				}
			}
		}
		if got, _ := evaluateHealth(t, text, object(kind, [3]string{"Synced", "True", "ReconcileSuccess"}, [3]string{"Ready", "True", "Some"})); got != "Healthy" {
			t.Errorf("%s, ready: want Healthy, got %s", kind, got)
		}
	}
}

func TestCornerCases(t *testing.T) {
	ready, synced := [3]string{"Ready", "True", "Scheduled"}, [3]string{"Synced", "True", "ReconcileSuccess"}
	dated := object("Subscription", [3]string{"Ready", "False", "NotStarted"}, synced)
	dated["spec"] = map[string]any{"startsAt": "2027-02-01T00:00:00Z"}
	newer := object("Subscription", ready, synced)
	newer["metadata"] = map[string]any{"generation": 2}
	failed := object("CostJob", ready, synced)
	failed["status"].(map[string]any)["lastExecutionStatus"] = "Failed"
	succeeded := object("CostJob", ready, synced)
	succeeded["status"].(map[string]any)["lastExecutionStatus"] = "Success"
	set := func(reason, exception string) map[string]any {
		o := object("SubscriptionSet", ready, synced, [3]string{"Covered", "False", reason})
		o["status"].(map[string]any)["exceptions"] = []any{map[string]any{"reason": exception}}
		return o
	}
	cases := map[string]struct {
		reason string
		object map[string]any
		want   string
	}{
		"NotStarted":      {reason: "A sync does not wait for the date.", object: dated, want: "Healthy"},
		"NoStatus":        {reason: "Just applied.", object: map[string]any{"kind": "Subscription", "metadata": map[string]any{}}, want: "Progressing"},
		"NoConditions":    {reason: "A collector may write before the controller.", object: map[string]any{"kind": "CostJob", "metadata": map[string]any{}, "status": map[string]any{"lastExecutionStatus": "Success"}}, want: "Progressing"},
		"StaleGeneration": {reason: "Conditions of an older generation are ignored.", object: newer, want: "Progressing"},
		"FailedRun":       {reason: "A failed run needs attention.", object: failed, want: "Degraded"},
		"SucceededRun":    {reason: "A successful run is healthy.", object: succeeded, want: "Healthy"},
		"DemotedBook":     {reason: "An inactive PriceBook is healthy.", object: object("PriceBook", ready, synced, [3]string{"Active", "False", "Demoted"}), want: "Healthy"},
		"SetPending":      {reason: "Its Subscriptions are being created.", object: set("SubscriptionsPending", ""), want: "Progressing"},
		"SetKeeps":        {reason: "Without prune, this is intended.", object: set("SubscriptionsDiffer", "NotSelected"), want: "Healthy"},
		"SetBillsTwice":   {reason: "A wrong bill needs attention.", object: set("SubscriptionsDiffer", "MeteredTwice"), want: "Degraded"},
		"AccountConflict": {reason: "It blocks the close.", object: object("BillingAccount", ready, synced, [3]string{"NamespaceConflict", "True", "SelectedByOtherAccount"}), want: "Degraded"},
		"NoRecipients":    {reason: "The pool is not billed.", object: object("SharedCost", ready, synced, [3]string{"Recovered", "False", "NoRecipients"}), want: "Degraded"},
		"Deactivated":     {reason: "A deactivated Subscription is not progressing.", object: object("Subscription", [3]string{"Ready", "False", "ValidationSucceeded"}, synced, [3]string{"Active", "False", "ParentDeactivated"}), want: "Suspended"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got, _ := evaluateHealth(t, script(t, fmt.Sprint(tc.object["kind"])), tc.object)
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
