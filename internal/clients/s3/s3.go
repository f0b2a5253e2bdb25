// Package s3 stores objects in a bucket of an S3-compatible service. It uses only the
// credentials that it is given, and its errors do not contain them.
package s3

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/provider-finops/provider-finops/internal/clients/endpoint"
)

// attempts is how often a request is sent before it fails.
const attempts = 2

// Credentials are the secrets of a bucket.
type Credentials struct {
	AccessKeyID, SecretAccessKey, SessionToken string

	CA string // PEM certificates that replace the system's authorities.
}

// A Config locates a bucket.
type Config struct {
	Credentials

	Endpoint string // An http or https URL without a path.
	Region   string // Looked up if empty.
	Bucket   string
}

// A Bucket is safe for concurrent use.
type Bucket struct {
	config Config
	client *minio.Client
}

// New returns a Bucket without connecting.
func New(c Config) (*Bucket, error) {
	if c.AccessKeyID == "" || c.SecretAccessKey == "" {
		return nil, errors.New("the access key is missing") // The library would send anonymous requests.
	}
	u, err := endpoint.Names{Server: "S3"}.Parse(c.Endpoint)
	if err != nil {
		return nil, err
	}
	secure := u.Scheme == "https"
	transport, err := minio.DefaultTransport(secure)
	if err != nil {
		return nil, err
	}
	if transport.TLSClientConfig, err = endpoint.TLSConfig(c.CA); err != nil {
		return nil, err
	}
	client, err := minio.New(u.Host, &minio.Options{
		Creds:  credentials.NewStaticV4(c.AccessKeyID, c.SecretAccessKey, c.SessionToken),
		Secure: secure, Transport: transport, Region: c.Region, MaxRetries: attempts,
	})
	if err != nil {
		return nil, fmt.Errorf("cannot use the S3 URL: %w", err)
	}
	return &Bucket{config: c, client: client}, nil
}

// Put creates or replaces an object. It buffers at most one part of 16 MiB. Without a response
// from the service, the error is an *endpoint.UnreachableError.
func (b *Bucket) Put(ctx context.Context, key, contentType string, content *io.SectionReader) error {
	// Buckets with object lock require the checksum.
	_, err := b.client.PutObject(ctx, b.config.Bucket, key, content, content.Size(), minio.PutObjectOptions{ContentType: contentType, SendContentMd5: true})
	if err == nil {
		return nil
	}
	if response, ok := errors.AsType[minio.ErrorResponse](err); ok {
		return errors.New(b.redact(fmt.Sprintf("the service answered %s: %v", response.Code, response)))
	}
	return &endpoint.UnreachableError{Message: b.redact(fmt.Sprintf("cannot reach %s: %v", b.config.Endpoint, endpoint.WithoutURL(err)))}
}

func (b *Bucket) redact(text string) string {
	return endpoint.Redact(text, nil, b.config.SecretAccessKey, b.config.SessionToken, b.config.AccessKeyID)
}
