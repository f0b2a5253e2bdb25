package s3

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"

	"github.com/provider-finops/provider-finops/internal/clients/endpoint"
)

// ErrChanged means that an object was replaced or deleted after it was listed.
var ErrChanged = errors.New("the object has changed since it was listed")

// An Object is an entry of a listing.
type Object struct {
	Key, ETag string
	Size      int64
	Modified  time.Time
}

// List returns the objects whose keys have a prefix, without the markers of folders. It fails if
// there are more than limit.
func (b *Bucket) List(ctx context.Context, prefix string, limit int) (all []Object, _ error) {
	if err := b.authenticate(ctx); err != nil {
		return nil, err
	}
	for o := range b.client.ListObjectsIter(ctx, b.config.Bucket, minio.ListObjectsOptions{Prefix: prefix, Recursive: true}) {
		switch {
		case o.Err != nil:
			return nil, b.describe(o.Err)
		case len(all) == limit:
			return nil, fmt.Errorf("the prefix has more than %d objects: narrow it, or delete old ones", limit)
		case !strings.HasSuffix(o.Key, "/"):
			all = append(all, Object{Key: o.Key, ETag: o.ETag, Size: o.Size, Modified: o.LastModified})
		}
	}
	return all, ctx.Err() // The library ends a canceled listing without an error.
}

// Get returns the content of an object, or ErrChanged if it no longer has the ETag.
func (b *Bucket) Get(ctx context.Context, key, etag string) (io.ReadCloser, error) {
	if err := b.authenticate(ctx); err != nil {
		return nil, err
	}
	body, info, _, err := minio.Core{Client: b.client}.GetObject(ctx, b.config.Bucket, key, minio.GetObjectOptions{})
	if minio.ToErrorResponse(err).Code == minio.NoSuchKey {
		return nil, ErrChanged
	}
	if err != nil {
		return nil, b.describe(err)
	}
	if etag != "" && info.ETag != "" && info.ETag != etag {
		_ = body.Close()
		return nil, ErrChanged
	}
	return body, nil
}

// authenticate resolves default credentials within ctx, which the library would not.
func (b *Bucket) authenticate(ctx context.Context) error {
	if b.chain == nil {
		return nil
	}
	if _, err := b.chain.Credentials(ctx); err != nil {
		return &endpoint.UnreachableError{Message: err.Error()}
	}
	return nil
}
