// Package awsauth gets credentials from AWS's default chain and signs requests with them.
package awsauth

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/credentials/processcreds"
)

// fallbackRegion selects the STS endpoint if neither the caller nor the environment names a region.
const fallbackRegion = "us-east-1"

// A Chain looks for credentials in the variables, a web identity token (IRSA), the shared files,
// the container's endpoint (EKS Pod Identity) and the instance's role. It renews them when they
// expire, and is safe for concurrent use.
type Chain struct {
	region string

	mutex    sync.Mutex
	provider aws.CredentialsProvider
	issued   []aws.Credentials // The last two, since a request may still use the earlier ones.
}

// New returns a Chain without reading anything. The region may be empty unless Sign is used.
func New(region string) *Chain { return &Chain{region: region} }

// Credentials returns valid credentials. Its error contains no secret.
func (c *Chain) Credentials(ctx context.Context) (aws.Credentials, error) {
	provider, err := c.load(ctx)
	if err != nil {
		return aws.Credentials{}, err
	}
	current, err := provider.Retrieve(ctx)
	if _, isProcess := errors.AsType[*processcreds.ProviderError](err); isProcess {
		// The error can quote the output of the process.
		return aws.Credentials{}, errors.New("cannot get AWS credentials: the profile's credential_process failed")
	}
	if err != nil {
		return aws.Credentials{}, fmt.Errorf("cannot get AWS credentials; give the pod's ServiceAccount a role or, outside a cluster, set AWS_PROFILE: %w", err)
	}
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if !slices.Contains(c.issued, current) {
		c.issued = append(c.issued[max(len(c.issued)-1, 0):], current)
	}
	return current, nil
}

func (c *Chain) load(ctx context.Context) (aws.CredentialsProvider, error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.provider != nil {
		return c.provider, nil
	}
	// Credentials must not expire between signing a request and its arrival.
	renewEarly := func(o *aws.CredentialsCacheOptions) { o.ExpiryWindow = time.Minute }
	loaded, err := config.LoadDefaultConfig(ctx,
		config.WithRegion(c.region), config.WithDefaultRegion(fallbackRegion), config.WithCredentialsCacheOptions(renewEarly))
	if err != nil {
		return nil, fmt.Errorf("cannot read the AWS configuration: %w", err)
	}
	c.provider = loaded.Credentials
	return c.provider, nil
}

// Sign adds a Signature Version 4 for a service to a request. It covers the body and all headers
// that are set.
func (c *Chain) Sign(ctx context.Context, r *http.Request, body, service string) error {
	current, err := c.Credentials(ctx)
	if err != nil {
		return err
	}
	sum := sha256.Sum256([]byte(body))
	if err := v4.NewSigner().SignHTTP(ctx, current, r, hex.EncodeToString(sum[:]), service, c.region, time.Now()); err != nil { //nolint:forbidigo // AWS compares with its own clock, so the billing offset must not apply.
		return fmt.Errorf("cannot sign the request: %w", err)
	}
	return nil
}

// Secrets returns what must be removed from a quoted response: AWS repeats the session token
// when it refuses a signature. A nil Chain has none.
func (c *Chain) Secrets() []string {
	if c == nil {
		return nil
	}
	c.mutex.Lock()
	defer c.mutex.Unlock()
	var secrets []string
	for _, issued := range c.issued {
		secrets = append(secrets, issued.SecretAccessKey, issued.SessionToken, issued.AccessKeyID)
	}
	return secrets
}
