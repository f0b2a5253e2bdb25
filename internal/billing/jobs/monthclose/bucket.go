package monthclose

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/export"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/podsecret"
	"github.com/provider-finops/provider-finops/internal/billing/pdf"
	"github.com/provider-finops/provider-finops/internal/billing/spool"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/s3"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/delivery"
	"github.com/provider-finops/provider-finops/internal/core/billing/focus"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

const spoolBuffer = 64 << 10

var exportTypes = map[export.Format]string{export.CSV: "text/csv", export.Parquet: "application/vnd.apache.parquet"}

var errOccupied = errors.New("the key holds an object of another installation, or of a close that a restore has lost: " +
	"change spec.monthClose.delivery.s3.prefix, or move that object")

// bucketChannel sets the destination of the open S3 deliveries, and returns the function that
// prepares each upload.
func (r *run) bucketChannel(ctx context.Context) (prepareFunc, error) {
	spec := r.spec.Delivery.S3
	if spec == nil {
		return failing(errors.New("spec.monthClose.delivery.s3 is not set: set it, or cancel the delivery")), nil
	}
	q := export.Request{
		Format:      cmp.Or(export.Format(spec.Export.Format), export.CSV),
		Granularity: cmp.Or(focus.Granularity(spec.Export.Granularity), focus.Day),
		Version:     cmp.Or(focus.Version(spec.Export.FOCUSVersion), focus.V12),
	}
	base := "s3://" + spec.Bucket + "/"
	keyOf := func(d delivery.Delivery) string {
		file := "focus." + string(q.Format)
		if d.Number != "" {
			file = pdf.FileName(&statement.Statement{Number: statement.Optional(d.Number)})
		}
		return delivery.Key(spec.Prefix, r.billing.ClusterID, d.Item, file)
	}
	if err := r.queue.Route(ctx, delivery.S3, func(d delivery.Delivery) []string { return []string{base + keyOf(d)} }, nil); err != nil {
		return nil, err
	}
	closes, err := r.queue.CloseIDs(ctx)
	if err != nil {
		return nil, err
	}
	bucket, unusable := r.bucket()
	return func(ctx context.Context, d delivery.Delivery) (func(context.Context) error, error) {
		key := keyOf(d)
		origin := closes[d.Period]
		put := func(ctx context.Context, timeout time.Duration, contentType string, content io.ReaderAt, size int64) error {
			ctx, cancel := context.WithTimeout(ctx, timeout)
			defer cancel()
			err := bucket.Put(ctx, key, origin, contentType, io.NewSectionReader(content, 0, size))
			if errors.Is(err, s3.ErrOccupied) {
				return errOccupied
			}
			return err
		}
		switch {
		case unusable != nil:
			return nil, unusable
		case d.Destination != base+key || origin == "":
			return nil, errNotAddressed
		case d.Number != "":
			_, file, err := r.renderPDF(ctx, d.Number)
			return func(ctx context.Context) error {
				return put(ctx, r.timeout(), pdfType, bytes.NewReader(file), int64(len(file)))
			}, err
		}
		file, err := r.spoolExport(ctx, q, d.Period)
		return func(ctx context.Context) error {
			defer file.Close()
			return put(ctx, exportTimeout, exportTypes[q.Format], file, file.Size())
		}, err
	}, nil
}

func (r *run) bucket() (*s3.Bucket, error) {
	spec := r.spec.Delivery.S3
	secrets, err := r.secrets(bucketKeys(spec))
	if err != nil {
		return nil, err
	}
	return s3.New(s3.Config{
		Endpoint: spec.Endpoint, Region: spec.Region, Bucket: spec.Bucket,
		UseDefaultCredentials: spec.UseDefaultCredentials, Credentials: podsecret.S3Credentials(secrets),
	})
}

// spoolExport writes the export to a temporary file, so that a slow upload holds no transaction
// and an incomplete export is never uploaded.
func (r *run) spoolExport(ctx context.Context, q export.Request, month bill.Month) (*spool.File, error) {
	file, err := spool.New(spoolBuffer)
	if err != nil {
		return nil, err
	}
	q.Month = month
	err = r.billing.Read(ctx, store.Scope{}, func(snap *store.Snapshot) error {
		_, err := export.Write(ctx, snap, q, file)
		return err
	})
	if err = cmp.Or(err, file.Finish()); err != nil {
		file.Close()
		return nil, err
	}
	return file, nil
}
