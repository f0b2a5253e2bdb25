package monthclose

import (
	"fmt"
	"strings"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/delivery"
)

// The variables that hold the keys of Secrets.
const (
	s3AccessKeyID     = "S3_ACCESS_KEY_ID"
	s3SecretAccessKey = "S3_SECRET_ACCESS_KEY"
	s3SessionToken    = "S3_SESSION_TOKEN" //nolint:gosec // The name of a variable.
	s3CA              = "S3_CA"
	smtpUsername      = "SMTP_USERNAME"
	smtpPassword      = "SMTP_PASSWORD"
	smtpCA            = "SMTP_CA"
)

// SecretsVariable holds the result of [SecretNames] from when the pod was created.
const SecretsVariable = "DELIVERY_SECRETS"

// A SecretKey is a variable of the pod and its source. The pod must start even if the source is
// missing, so that only the deliveries of one channel fail.
type SecretKey struct {
	Variable, Secret, Key string

	channel delivery.Channel
}

// SecretKeys returns the keys that the deliveries of a spec use.
func SecretKeys(spec v1alpha1.Delivery) (keys []SecretKey) {
	add := func(channel delivery.Channel, variable string, secret v1alpha1.SecretName, key string) {
		if secret != "" {
			keys = append(keys, SecretKey{Variable: variable, Secret: string(secret), Key: key, channel: channel})
		}
	}
	if s := spec.S3; s != nil {
		add(delivery.S3, s3AccessKeyID, s.CredentialsSecret, "AWS_ACCESS_KEY_ID")
		add(delivery.S3, s3SecretAccessKey, s.CredentialsSecret, "AWS_SECRET_ACCESS_KEY")
		add(delivery.S3, s3SessionToken, s.CredentialsSecret, "AWS_SESSION_TOKEN")
		add(delivery.S3, s3CA, s.CASecret, "ca.crt")
	}
	if m := spec.Mail; m != nil {
		add(delivery.Mail, smtpUsername, m.CredentialsSecret, "username")
		add(delivery.Mail, smtpPassword, m.CredentialsSecret, "password")
		add(delivery.Mail, smtpCA, m.CASecret, "ca.crt")
	}
	return keys
}

// SecretNames identifies the sources of keys. A run compares them with the spec, so that a pod
// that is older than an edit does not send the credentials of one server to another.
func SecretNames(keys []SecretKey) string {
	names := make([]string, len(keys))
	for i, k := range keys {
		names[i] = k.Variable + "=" + k.Secret
	}
	return strings.Join(names, ",")
}

// secrets returns the values for a channel, by variable.
func (r *run) secrets(channel delivery.Channel) (map[string]string, error) {
	values := map[string]string{}
	sources := "," + r.Settings.Getenv(SecretsVariable) + ","
	for _, k := range SecretKeys(r.spec.Delivery) {
		if k.channel != channel {
			continue
		}
		if !strings.Contains(sources, ","+SecretNames([]SecretKey{k})+",") {
			return nil, fmt.Errorf("this pod was created before the CostJob named Secret %q; the next run uses it", k.Secret)
		}
		values[k.Variable] = r.Settings.Getenv(k.Variable)
		if values[k.Variable] == "" && k.Variable != s3SessionToken {
			return nil, fmt.Errorf("create Secret %q in namespace %q with the key %s", k.Secret, r.CostJob.Namespace, k.Key)
		}
	}
	return values, nil
}
