package doctor

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/unbilled"
)

const (
	// reservingPolicy is the ValidatingAdmissionPolicy that reserves prices and collectors.
	reservingPolicy = "finops-operator-prices-and-collectors"

	// labelPlatform marks a Namespace whose prices and collectors the platform has reviewed. The
	// tenant isolation policies reserve its prefix.
	labelPlatform = v1alpha1.Group + "/platform"
)

// isolation finds the prices and collectors that a tenant may have written, or still can.
func (c *checker) isolation(ctx context.Context) Check {
	var bindings admissionv1.ValidatingAdmissionPolicyBindingList
	if err := c.list(ctx, &bindings); err != nil {
		return unreadable(err)
	}
	writable, err := c.writableNamespaces(ctx)
	if err != nil {
		return unreadable(err)
	}
	doubtful, withheld, err := c.doubtfulObjects(ctx, writable)
	if err != nil {
		return unreadable(err)
	}
	var problems, remedies []string
	if len(writable) > 0 && !slices.ContainsFunc(bindings.Items, reservesPrices) {
		problems = append(problems, "no policy keeps the RoleBindings in these namespaces from writing prices or collectors: "+
			unbilled.Abridge(slices.Sorted(maps.Keys(writable)), maxNamed))
		remedies = append(remedies, "Install the tenant isolation policies.")
	}
	if len(doubtful) > 0 {
		problems = append(problems, "a tenant may have written "+unbilled.Abridge(doubtful, maxNamed))
		remedies = append(remedies, "Delete what the platform did not create, and label the namespaces of the rest "+labelPlatform+"=true.")
	}
	if len(withheld) > 0 {
		problems = append(problems, "the controller writes no Secrets for "+unbilled.Abridge(withheld, maxNamed))
		remedies = append(remedies, "Add the platform's namespaces to --costjob-namespaces. If a tenant had a CostJob's Secrets, change those credentials.")
	}
	if len(problems) > 0 {
		return newCheck(Warn, strings.Join(remedies, " "), "%s", strings.Join(problems, "; "))
	}
	return newCheck(OK, "", "no PriceBook, Offering or CostJob is in a tenant's namespace")
}

func reservesPrices(b admissionv1.ValidatingAdmissionPolicyBinding) bool {
	return b.Spec.PolicyName == reservingPolicy && slices.Contains(b.Spec.ValidationActions, admissionv1.Deny)
}

// doubtfulObjects names the prices and collectors in the writable namespaces, and the CostJobs
// outside the namespaces that get credentials.
func (c *checker) doubtfulObjects(ctx context.Context, writable map[string]bool) (doubtful, withheld []string, err error) {
	var (
		books     v1alpha1.PriceBookList
		jobs      v1alpha1.CostJobList
		offerings v1alpha1.OfferingList
	)
	if err := c.list(ctx, &books, &jobs, &offerings); err != nil {
		return nil, nil, err
	}
	add := func(kind string, o client.Object) {
		if writable[o.GetNamespace()] {
			doubtful = append(doubtful, fmt.Sprint(kind, " ", client.ObjectKeyFromObject(o)))
		}
	}
	for _, b := range books.Items {
		if b.Status.Active {
			add("the active PriceBook", &b)
			continue
		}
		add("PriceBook", &b)
	}
	for _, j := range jobs.Items {
		add("CostJob", &j)
		if meta.IsStatusConditionFalse(j.Status.Conditions, v1alpha1.TypeNamespaceAllowed) {
			withheld = append(withheld, fmt.Sprint("CostJob ", client.ObjectKeyFromObject(&j)))
		}
	}
	for _, o := range offerings.Items {
		add("Offering", &o)
	}
	return doubtful, withheld, nil
}

// writableNamespaces returns those in which a RoleBinding grants writing prices or collectors,
// except the platform's. Having Subscriptions is no sign of a tenant: a set may subscribe them all.
func (c *checker) writableNamespaces(ctx context.Context) (map[string]bool, error) {
	var (
		clusterRoles rbacv1.ClusterRoleList
		roles        rbacv1.RoleList
		bindings     rbacv1.RoleBindingList
		namespaces   corev1.NamespaceList
	)
	if err := c.list(ctx, &clusterRoles, &roles, &bindings, &namespaces); err != nil {
		return nil, err
	}
	writers := map[client.ObjectKey]bool{} // A ClusterRole has no namespace.
	for _, r := range clusterRoles.Items {
		writers[client.ObjectKeyFromObject(&r)] = slices.ContainsFunc(r.Rules, writesPrices)
	}
	for _, r := range roles.Items {
		writers[client.ObjectKeyFromObject(&r)] = slices.ContainsFunc(r.Rules, writesPrices)
	}
	writable := map[string]bool{}
	for _, b := range bindings.Items {
		role := client.ObjectKey{Name: b.RoleRef.Name}
		if b.RoleRef.Kind == "Role" {
			role.Namespace = b.Namespace
		}
		if writers[role] {
			writable[b.Namespace] = true
		}
	}
	for _, n := range namespaces.Items {
		if n.Labels[labelPlatform] == "true" {
			delete(writable, n.Name)
		}
	}
	return writable, nil
}

func writesPrices(r rbacv1.PolicyRule) bool {
	covers := func(granted []string, wanted ...string) bool {
		return slices.ContainsFunc(granted, func(g string) bool { return g == "*" || slices.Contains(wanted, g) })
	}
	return covers(r.APIGroups, v1alpha1.Group) && covers(r.Resources, "pricebooks", "offerings", "costjobs") && covers(r.Verbs, "create", "update", "patch")
}
