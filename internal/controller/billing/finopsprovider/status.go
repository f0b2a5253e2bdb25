package finopsprovider

import (
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// Messages of the Ready condition.
const (
	messageOwnOpenCost        = "OpenCost is not run by the multi-tenant operator, so there is nothing to configure"
	messageConfigured         = "OpenCost is configured"
	messageStaleCloudSettings = "OpenCost is configured; the cloud settings of an earlier provider option are left in place"
	messageRestartDue         = "OpenCost is configured; a restart is pending"
	messageNoOption           = "no valid provider option"
)

func messageSynced(staleSettings bool) string {
	if staleSettings {
		return messageStaleCloudSettings
	}

	return messageConfigured
}

// withRemark appends a note about spec fields that have no effect.
func withRemark(message string, p *v1alpha1.FinOpsProvider) string {
	if warning := options(p).Warning(); warning != "" {
		return message + "; " + warning
	}

	return message
}

// reportSynced sets Ready to True. It updates lastSyncTime only after a write, a
// spec change or a transition, so that a resync leaves the status unchanged.
func reportSynced(p *v1alpha1.FinOpsProvider, message string, now time.Time, applied bool) {
	changed := p.Status.ObservedGeneration != p.Generation || !meta.IsStatusConditionTrue(p.Status.Conditions, v1alpha1.TypeReady)
	if applied || changed {
		t := metav1.NewTime(now).Rfc3339Copy()
		p.Status.LastSyncTime = &t
	}
	p.Status.ObservedGeneration = p.Generation
	p.Report(v1alpha1.Ready(v1alpha1.ReasonSynced, withRemark(message, p)))
}

func reportNoOption(p *v1alpha1.FinOpsProvider) {
	p.Status.ObservedGeneration = p.Generation
	p.Report(v1alpha1.NotReady(v1alpha1.ReasonNoValidProviderOption, withRemark(messageNoOption, p)))
}

func reportNotFound(p *v1alpha1.FinOpsProvider, err *notFoundError) {
	p.Status.ObservedGeneration = p.Generation
	p.Report(v1alpha1.NotReady(v1alpha1.ReasonOpenCostResourceNotFound, err.Error()))
}

func reportFailed(p *v1alpha1.FinOpsProvider, err error) {
	p.Status.ObservedGeneration = p.Generation
	p.Report(v1alpha1.NotReady(v1alpha1.ReasonSyncFailed, err.Error()))
}
