package provider

import (
	"context"
	"fmt"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// clusterIdentityTimeout keeps an unresponsive API server from blocking startup.
const clusterIdentityTimeout = 30 * time.Second

// clusterOwner identifies the cluster by the UID of kube-system, which never changes
// and survives an etcd restore. The identity is empty if the namespace is missing or
// RBAC denies access to it.
func clusterOwner(ctx context.Context, log logr.Logger, live client.Reader, clusterID string) (postgres.Owner, error) {
	ctx, cancel := context.WithTimeout(ctx, clusterIdentityTimeout)
	defer cancel()
	var system corev1.Namespace
	err := live.Get(ctx, client.ObjectKey{Name: metav1.NamespaceSystem}, &system)
	switch {
	case kerrors.IsForbidden(err) || kerrors.IsNotFound(err):
		log.Info("cannot identify the cluster; another cluster using the same CLUSTER_ID will not be detected", "reason", err.Error())
	case err != nil:
		return postgres.Owner{}, fmt.Errorf("cannot identify the cluster: %w", err)
	}
	return postgres.Owner{ClusterID: clusterID, Identity: string(system.UID)}, nil
}
