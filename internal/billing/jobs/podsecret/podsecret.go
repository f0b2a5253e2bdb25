// Package podsecret passes keys of the Secrets that a CostJob names to its pods, as variables, so
// that the pods need no permission to read Secrets.
package podsecret

import (
	"fmt"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/s3"
)

// The variables of a bucket.
const (
	S3AccessKeyID     = "S3_ACCESS_KEY_ID"
	S3SecretAccessKey = "S3_SECRET_ACCESS_KEY"
	S3SessionToken    = "S3_SESSION_TOKEN" //nolint:gosec // The name of a variable.
	S3CA              = "S3_CA"
)

// NamesVariable holds the result of [Keys.Names] from when the pod was created.
const NamesVariable = "DELIVERY_SECRETS"

// A Key is a variable of the pod and its source. The pod must start even if the source is
// missing, so that the run can report it.
type Key struct {
	Variable string
	Secret   v1alpha1.SecretName
	Key      string
}

// Keys are those of one or more servers.
type Keys []Key

// Named returns the keys whose Secret is set.
func Named(keys ...Key) Keys {
	return slices.DeleteFunc(keys, func(k Key) bool { return k.Secret == "" })
}

// S3 returns the keys of a bucket.
func S3(credentials, ca v1alpha1.SecretName) Keys {
	return Named(
		Key{S3AccessKeyID, credentials, "AWS_ACCESS_KEY_ID"}, Key{S3SecretAccessKey, credentials, "AWS_SECRET_ACCESS_KEY"},
		Key{S3SessionToken, credentials, "AWS_SESSION_TOKEN"}, Key{S3CA, ca, "ca.crt"},
	)
}

// S3Credentials converts the values of [S3].
func S3Credentials(values map[string]string) s3.Credentials {
	return s3.Credentials{AccessKeyID: values[S3AccessKeyID], SecretAccessKey: values[S3SecretAccessKey], SessionToken: values[S3SessionToken], CA: values[S3CA]}
}

// Names identifies the sources of the keys. A run compares them with the spec, so that a pod
// that is older than an edit does not send the credentials of one server to another.
func (keys Keys) Names() string {
	names := make([]string, len(keys))
	for i, k := range keys {
		names[i] = k.Variable + "=" + string(k.Secret)
	}
	return strings.Join(names, ",")
}

// Values returns the values by variable. namespace is that of the CostJob.
func (keys Keys) Values(getenv func(string) string, namespace string) (map[string]string, error) {
	values := map[string]string{}
	sources := strings.Split(getenv(NamesVariable), ",")
	for _, k := range keys {
		if !slices.Contains(sources, Keys{k}.Names()) {
			return nil, fmt.Errorf("this pod was created before the CostJob named Secret %q; the next run uses it", k.Secret)
		}
		values[k.Variable] = getenv(k.Variable)
		if values[k.Variable] == "" && k.Variable != S3SessionToken {
			return nil, fmt.Errorf("create Secret %q in namespace %q with the key %s", k.Secret, namespace, k.Key)
		}
	}
	return values, nil
}
