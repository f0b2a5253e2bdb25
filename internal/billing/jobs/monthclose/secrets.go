package monthclose

import (
	"slices"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/podsecret"
)

// The variables that hold the keys of the mail server's Secrets.
const (
	smtpUsername = "SMTP_USERNAME"
	smtpPassword = "SMTP_PASSWORD"
	smtpCA       = "SMTP_CA"
)

// SecretKeys returns the keys that the deliveries of a spec use. A missing one fails only the
// deliveries of its channel.
func SecretKeys(spec v1alpha1.Delivery) podsecret.Keys {
	return slices.Concat(bucketKeys(spec.S3), mailKeys(spec.Mail))
}

func bucketKeys(s *v1alpha1.S3Delivery) podsecret.Keys {
	if s == nil {
		return nil
	}
	return podsecret.S3(s.CredentialsSecret, s.CASecret)
}

func mailKeys(m *v1alpha1.MailDelivery) podsecret.Keys {
	if m == nil {
		return nil
	}
	return podsecret.Named(
		podsecret.Key{Variable: smtpUsername, Secret: m.CredentialsSecret, Key: "username"},
		podsecret.Key{Variable: smtpPassword, Secret: m.CredentialsSecret, Key: "password"},
		podsecret.Key{Variable: smtpCA, Secret: m.CASecret, Key: "ca.crt"},
	)
}

func (r *run) secrets(keys podsecret.Keys) (map[string]string, error) {
	return keys.Values(r.Settings.Getenv, r.CostJob.Namespace)
}
