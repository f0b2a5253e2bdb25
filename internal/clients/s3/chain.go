package s3

import (
	"context"
	"time"

	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/provider-finops/provider-finops/internal/clients/awsauth"
)

// renewTimeout limits a renewal during an upload, for which the library passes no context.
const renewTimeout = 30 * time.Second

// chainProvider is a credentials.Provider for AWS's default chain.
type chainProvider struct{ chain *awsauth.Chain }

// Retrieve implements credentials.Provider.
func (p chainProvider) Retrieve() (credentials.Value, error) {
	ctx, cancel := context.WithTimeout(context.Background(), renewTimeout)
	defer cancel()
	c, err := p.chain.Credentials(ctx)
	if err != nil {
		return credentials.Value{}, err
	}
	return credentials.Value{AccessKeyID: c.AccessKeyID, SecretAccessKey: c.SecretAccessKey, SessionToken: c.SessionToken, SignerType: credentials.SignatureV4}, nil
}

// RetrieveWithCredContext implements credentials.Provider.
func (p chainProvider) RetrieveWithCredContext(*credentials.CredContext) (credentials.Value, error) {
	return p.Retrieve()
}

// IsExpired is always true, because the chain has its own cache.
func (chainProvider) IsExpired() bool { return true }
