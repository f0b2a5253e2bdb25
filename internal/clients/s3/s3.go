// Package s3 stores and reads objects in a bucket of an S3-compatible service. Its errors contain no
// credentials.
package s3

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/provider-finops/provider-finops/internal/clients/awsauth"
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

	// UseDefaultCredentials replaces the access key with AWS's default chain. Otherwise, no
	// credentials of the environment are used.
	UseDefaultCredentials bool
}

// A Bucket is safe for concurrent use.
type Bucket struct {
	config Config
	client *minio.Client
	chain  *awsauth.Chain // Nil with an access key.
}

// New returns a Bucket without connecting.
func New(c Config) (*Bucket, error) {
	b := &Bucket{config: c}
	keys := credentials.NewStaticV4(c.AccessKeyID, c.SecretAccessKey, c.SessionToken)
	switch {
	case c.UseDefaultCredentials:
		b.chain = awsauth.New(c.Region)
		keys = credentials.New(chainProvider{chain: b.chain})
	case c.AccessKeyID == "" || c.SecretAccessKey == "":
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
	b.client, err = minio.New(u.Host, &minio.Options{
		Creds: keys, Secure: secure, Transport: transport, Region: c.Region, MaxRetries: attempts,
	})
	if err != nil {
		return nil, fmt.Errorf("cannot use the S3 URL: %w", err)
	}
	return b, nil
}

// ErrOccupied means that a key holds an object of another origin.
var ErrOccupied = errors.New("the key holds an object of another origin")

const (
	originHeader = "X-Amz-Meta-Finops-Origin"
	partSize     = 16 << 20
)

// Put creates an object, or replaces one that was put with the same origin. It returns ErrOccupied
// for any other. It buffers at most one part of 16 MiB. Without a response from the service, the
// error is an *endpoint.UnreachableError.
func (b *Bucket) Put(ctx context.Context, key, origin, contentType string, content *io.SectionReader) error {
	if err := b.authenticate(ctx); err != nil {
		return err
	}
	exists, err := b.check(ctx, key, origin)
	if err != nil {
		return err
	}
	put := func(ifAbsent bool) error {
		// Buckets with object lock require the checksum.
		options := minio.PutObjectOptions{ContentType: contentType, SendContentMd5: true, UserMetadata: map[string]string{originHeader: origin}}
		if ifAbsent {
			options.SetMatchETagExcept("*")
		}
		_, err := b.client.PutObject(ctx, b.config.Bucket, key, io.NewSectionReader(content, 0, content.Size()), content.Size(), options)
		return err
	}
	// The condition stops a writer that came after the check. The library drops it from an upload
	// in parts, and some services refuse it.
	conditional := !exists && content.Size() < partSize
	err = put(conditional)
	switch code := minio.ToErrorResponse(err).Code; {
	case conditional && code == minio.NotImplemented:
		err = put(false)
	case code == minio.PreconditionFailed:
		// The object exists, possibly because the library's own first attempt wrote it.
		exists, err := b.check(ctx, key, origin)
		if err != nil {
			return err
		}
		if exists {
			return nil
		}
	}
	return b.describe(err)
}

// check reports whether a key holds an object of an origin, or returns ErrOccupied. It uses GET,
// because the response to HEAD does not say why a request was refused.
func (b *Bucket) check(ctx context.Context, key, origin string) (bool, error) {
	body, _, header, err := minio.Core{Client: b.client}.GetObject(ctx, b.config.Bucket, key, minio.GetObjectOptions{})
	if minio.ToErrorResponse(err).Code == minio.NoSuchKey {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("cannot check for an existing object: %w", b.describe(err))
	}
	_ = body.Close()
	if header.Get(originHeader) != origin {
		return false, ErrOccupied
	}
	return true, nil
}

func (b *Bucket) describe(err error) error {
	if err == nil {
		return nil
	}
	if response, ok := errors.AsType[minio.ErrorResponse](err); ok {
		return errors.New(b.redact(fmt.Sprintf("the service answered %s: %v", response.Code, response)))
	}
	return &endpoint.UnreachableError{Message: b.redact(fmt.Sprintf("cannot reach %s: %v", b.config.Endpoint, endpoint.WithoutURL(err))) + endpoint.AuthorityHint(err)}
}

func (b *Bucket) redact(text string) string {
	return endpoint.Redact(text, nil, append(b.chain.Secrets(), b.config.SecretAccessKey, b.config.SessionToken, b.config.AccessKeyID)...)
}
