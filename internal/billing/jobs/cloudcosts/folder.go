package cloudcosts

import (
	"context"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/cloudimport"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/podsecret"
	"github.com/provider-finops/provider-finops/internal/clients/s3"
)

const (
	maxObjects  = 100_000
	listTimeout = 5 * time.Minute
	readTimeout = time.Hour // For one object.
)

// A folder is the prefix of a bucket that holds an export.
type folder struct {
	bucket      *s3.Bucket
	url, prefix string
	clockOffset time.Duration
	files       []cloudimport.File // At the start of the run.
}

func (r *run) openFolder(ctx context.Context) (*folder, error) {
	spec := r.CostJob.Spec.CloudCosts.S3
	secrets, err := SecretKeys(r.CostJob.Spec.CloudCosts).Values(r.Settings.Getenv, r.CostJob.Namespace)
	if err != nil {
		return nil, err
	}
	f := &folder{prefix: spec.Prefix, clockOffset: r.ClockOffset}
	if f.prefix != "" && !strings.HasSuffix(f.prefix, "/") { // Otherwise focus would include focus-test/.
		f.prefix += "/"
	}
	f.url = "s3://" + spec.Bucket + "/" + f.prefix
	f.bucket, err = s3.New(s3.Config{
		Endpoint: spec.Endpoint, Region: spec.Region, Bucket: spec.Bucket,
		UseDefaultCredentials: spec.UseDefaultCredentials, Credentials: podsecret.S3Credentials(secrets),
	})
	if err != nil {
		return nil, err
	}
	f.files, err = f.list(ctx)
	return f, err
}

func (f *folder) list(ctx context.Context) ([]cloudimport.File, error) {
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	objects, err := f.bucket.List(ctx, f.prefix, maxObjects)
	if err != nil {
		return nil, fmt.Errorf("cannot list %s: %w", f.url, err)
	}
	files := make([]cloudimport.File, len(objects))
	for i, o := range objects {
		files[i] = cloudimport.File{Name: o.Key, Size: o.Size, Modified: o.Modified.Add(f.clockOffset), Version: o.ETag, Written: o.Modified.Unix()}
	}
	return files, nil
}

func (f *folder) open(ctx context.Context, file cloudimport.File) (io.ReadCloser, error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	body, err := f.bucket.Get(ctx, file.Name, file.Version)
	if err != nil {
		cancel()
		return nil, err
	}
	return download{ReadCloser: body, cancel: cancel}, nil
}

type download struct {
	io.ReadCloser

	cancel context.CancelFunc
}

func (d download) Close() error {
	defer d.cancel()
	return d.ReadCloser.Close()
}

// checkUnchanged returns an *IncompleteError if anything beside the files that were read has been
// written since the run began.
func (f *folder) checkUnchanged(ctx context.Context, read []cloudimport.File) error {
	now, err := f.list(ctx)
	if err != nil {
		return err
	}
	folders := map[string]bool{}
	for _, file := range read {
		folders[path.Dir(file.Name)] = true
	}
	elsewhere := func(file cloudimport.File) bool { return !folders[path.Dir(file.Name)] }
	if cloudimport.Fingerprint(slices.DeleteFunc(now, elsewhere)) != cloudimport.Fingerprint(slices.DeleteFunc(slices.Clone(f.files), elsewhere)) {
		return &cloudimport.IncompleteError{Cause: "the folder of " + read[0].Name + " changed while it was read"}
	}
	return nil
}
