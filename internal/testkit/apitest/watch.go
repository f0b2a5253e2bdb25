package apitest

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// FromWatchCache starts a watch at the state of the API server's watch cache. A
// watch without a resourceVersion waits for that cache to reach etcd's revision,
// and can time out if etcd is too old to report its progress.
func FromWatchCache() client.ListOption {
	return &client.ListOptions{Raw: &metav1.ListOptions{ResourceVersion: "0"}}
}
