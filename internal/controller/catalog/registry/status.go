package registry

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/discovery"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

const maxListedProblems = 50

// rejections are the reasons for which a version is missing from the catalog or outdated.
var rejections = []problem.Reason{
	problem.DigestMismatch, problem.UnreadableDescriptor, problem.InvalidDescriptor, problem.IdentityMismatch,
	problem.TooLarge, problem.RejectedByAPI, v1alpha1.ReasonNameCollision, v1alpha1.ReasonHandOwned,
}

func idOf(p v1alpha1.RegistryProblem) entry.ID {
	return entry.ID{Component: p.Component, Version: p.Version}
}

// describe prefixes a message with the component and version, if any.
func describe(id entry.ID, message string) string {
	if id.Component == "" {
		return message
	}
	return strings.TrimSuffix(id.String(), ":") + ": " + message
}

// reportScan records a scan of the whole registry in status.
func (p *pass) reportScan(result *outcome) {
	p.replaceProblems(result.Problems, func(old v1alpha1.RegistryProblem) bool {
		return result.Complete || makesIncomplete(problem.Reason(old.Reason)) || old.Component == "" || result.Covers(idOf(old))
	})
	status := &p.registry.Status
	status.LastScanTime = &metav1.Time{Time: p.now()}
	if !result.Complete {
		cause := result.Problems[max(slices.IndexFunc(result.Problems, func(p discovery.Problem) bool { return makesIncomplete(p.Reason) }), 0)]
		p.registry.Report(v1alpha1.False(v1alpha1.TypeScanComplete, string(cause.Reason), describe(cause.ID, cause.Message)))
		return
	}
	status.LastCompleteScanTime = status.LastScanTime
	status.LastHandledScanNow = p.state.scanNow
	status.ScanGeneration++
	status.Found = 0
	for _, record := range result.Records {
		if record.Misses == 0 {
			status.Found++
		}
	}
	message := ""
	if !result.Listed {
		message = "the registry does not list its repositories; only spec.components, known components and their dependencies were scanned"
	}
	p.registry.Report(v1alpha1.True(v1alpha1.TypeScanComplete, v1alpha1.ReasonComplete, message))
}

// A problemKey identifies a problem across scans. Its message can vary.
type problemKey struct {
	id     entry.ID
	reason string
}

// replaceProblems drops the outdated problems and adds those found. A problem that
// persists keeps its start time.
func (p *pass) replaceProblems(found []discovery.Problem, outdated func(v1alpha1.RegistryProblem) bool) {
	since := map[problemKey]metav1.Time{}
	for _, old := range p.state.problems {
		since[problemKey{idOf(old), old.Reason}] = old.Since
	}
	problems := make([]v1alpha1.RegistryProblem, 0, len(found))
	repeated := map[problemKey]bool{}
	for _, f := range found {
		key := problemKey{f.ID, string(f.Reason)}
		repeated[key] = true
		problems = append(problems, v1alpha1.RegistryProblem{
			Component: f.Component, Version: f.Version, Reason: key.reason, Message: f.Message, Since: cmp.Or(since[key], metav1.NewTime(p.now())),
		})
	}
	for _, old := range p.state.problems {
		if !repeated[problemKey{idOf(old), old.Reason}] && !outdated(old) {
			problems = append(problems, old)
		}
	}
	p.state.problems = problems
}

// listed selects the problems for status: the most severe, and among those the newest.
func listed(all []v1alpha1.RegistryProblem) []v1alpha1.RegistryProblem {
	byID := func(a, b v1alpha1.RegistryProblem) int {
		return cmp.Or(idOf(a).Compare(idOf(b)), cmp.Compare(a.Reason, b.Reason), cmp.Compare(a.Message, b.Message))
	}
	selected := slices.SortedFunc(slices.Values(all), func(a, b v1alpha1.RegistryProblem) int {
		return cmp.Or(cmp.Compare(severity(b), severity(a)), cmp.Compare(b.Since.Unix(), a.Since.Unix()), byID(a, b))
	})
	return slices.SortedFunc(slices.Values(selected[:min(len(selected), maxListedProblems)]), byID)
}

// Severities of problems, in ascending order.
const (
	informational = iota
	warning
	failure
)

func severity(p v1alpha1.RegistryProblem) int {
	switch reason := problem.Reason(p.Reason); {
	case makesIncomplete(reason) || slices.Contains(rejections, reason):
		return failure
	case reason == problem.UnsignedControlLabel:
		return informational
	}
	return warning
}

// summarize derives the listed problems, the remaining conditions and the metrics. A
// rejected component version leaves the Registry ready.
func (p *pass) summarize() {
	status := &p.registry.Status
	before := status.Problems
	status.Problems = listed(p.state.problems)
	status.ProblemCount = int32(len(p.state.problems)) //nolint:gosec // The scan's limits bound the count.
	p.announce(before)
	p.recordMetrics()

	reachable := v1alpha1.True(v1alpha1.TypeReachable, v1alpha1.ReasonReachable, "")
	ready := v1alpha1.True(v1alpha1.TypeReady, v1alpha1.ReasonAvailable, "")
	if scan := meta.FindStatusCondition(status.Conditions, v1alpha1.TypeScanComplete); scan != nil && scan.Status == metav1.ConditionFalse {
		ready = v1alpha1.False(v1alpha1.TypeReady, scan.Reason, scan.Message)
	}
	for _, found := range p.state.problems {
		if reason := problem.Reason(found.Reason); found.Component == "" && reason.RequestFailed() && reason != problem.ListingIncomplete {
			reachable = v1alpha1.False(v1alpha1.TypeReachable, found.Reason, found.Message)
			ready = v1alpha1.False(v1alpha1.TypeReady, found.Reason, found.Message)
			break
		}
	}
	if ready.Status == metav1.ConditionTrue && p.registry.Spec.WebhookPath != "" && p.options.DiscoveryWebhookAddress == "" {
		ready.Message = "spec.webhookPath has no effect until the controller runs with --discovery-webhook-address"
	}
	p.registry.Report(reachable, ready)
}

// announce emits an event for each problem that is new in status.
func (p *pass) announce(before []v1alpha1.RegistryProblem) {
	seen := map[problemKey]bool{}
	for _, old := range before {
		seen[problemKey{idOf(old), old.Reason}] = true
	}
	for _, found := range p.registry.Status.Problems {
		if key := (problemKey{idOf(found), found.Reason}); !seen[key] && severity(found) > informational {
			seen[key] = true
			p.events.Event(p.registry, event.Warning(event.Reason(found.Reason), errors.New(describe(key.id, found.Message))))
		}
	}
}

// writeStatus replaces the status if it changed. This controller is its only writer, so
// an edit of the Registry during a long scan need not cause a conflict.
func (p *pass) writeStatus(ctx context.Context) error {
	p.registry.Status.ObservedGeneration = p.registry.Generation
	if p.state.statusWritten && equality.Semantic.DeepEqual(p.state.status, p.registry.Status) {
		return nil
	}
	p.state.status = *p.registry.Status.DeepCopy()
	patch, err := json.Marshal([]map[string]any{
		{"op": "test", "path": "/metadata/uid", "value": p.registry.UID},
		{"op": "add", "path": "/status", "value": p.registry.Status},
	})
	if err != nil {
		p.state.statusWritten = false
		return err
	}
	err = p.client.Status().Patch(ctx, p.registry, client.RawPatch(types.JSONPatchType, patch))
	p.state.statusWritten = err == nil
	return client.IgnoreNotFound(err)
}
