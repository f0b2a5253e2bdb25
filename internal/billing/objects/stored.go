package objects

import (
	"encoding/json"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// Stored returns a cluster-scoped object as a [postgres.VersionTable] stores it.
// clockOffset converts its creation time to business time.
func Stored(object metav1.Object, spec any, clockOffset time.Duration) (postgres.ClusterObject, error) {
	encoded, err := json.Marshal(spec)
	if err != nil {
		return postgres.ClusterObject{}, fmt.Errorf("cannot encode the spec of %s: %w", object.GetName(), err)
	}
	return postgres.ClusterObject{
		UID: string(object.GetUID()), Name: object.GetName(), Generation: object.GetGeneration(),
		CreatedAt: object.GetCreationTimestamp().Add(clockOffset), Spec: encoded,
	}, nil
}
