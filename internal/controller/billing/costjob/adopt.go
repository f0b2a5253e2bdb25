package costjob

import (
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

const (
	labelManagedBy = "app.kubernetes.io/managed-by"
	managedBy      = "finops-operator"
)

// adoptable reports whether an object carries the labels of the CostJob and has
// no owner but a CostJob of that name. A restore from backup drops owner
// references or leaves them with the former uid.
func adoptable(o metav1.Object, j *v1alpha1.CostJob) bool {
	foreign := slices.ContainsFunc(o.GetOwnerReferences(), func(r metav1.OwnerReference) bool {
		return r.Name != j.Name || schema.FromAPIVersionAndKind(r.APIVersion, r.Kind).GroupKind() != v1alpha1.CostJobGroupVersionKind.GroupKind()
	})

	return !foreign && hasLabels(o.GetLabels(), map[string]string{labelManagedBy: managedBy, v1alpha1.LabelCostJob: j.Name})
}

// explainAdoption adds the fix to a rejected adoption. Under the admission plugin
// OwnerReferencesPermissionEnforcement, changing an owner needs the delete verb,
// which the controller does not have.
func (p plan) explainAdoption(err error) error {
	if !kerrors.IsForbidden(err) || p.cronJob == nil || p.owns(p.cronJob) {
		return err
	}

	return errors.Wrap(err, "cannot adopt a restored object; delete it and the controller creates it again")
}
