package postgres_test

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"

	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// TestCustomUsageStream reads one hour of a gauge and of a declared meter.
func TestCustomUsageStream(t *testing.T) {
	t.Parallel()
	db, h := billingtest.New(t), billingtest.At("2027-02-10T09")
	data := billingtest.MeterData{T: t, Pool: db.Pool, Cluster: billingtest.Cluster}
	data.Meter("gpu", meter.Gauge, h)
	data.Meter("disk", meter.Declared, h)
	data.Hour("disk", h, collection.Final, 0)
	data.Hour("gpu", h, collection.Final, 0,
		billingtest.GaugeSeries{Namespace: "a", Pod: "one", Class: "t4", Minutes: "1*30 3*30"},
		billingtest.GaugeSeries{Namespace: "a", Pod: "two", Class: "t4", Minutes: "1*30 3*30"},
		billingtest.GaugeSeries{Namespace: "b", ControllerKind: "Job", Controller: "backup-29584140", Minutes: "5*60"},
		billingtest.GaugeSeries{Pod: "one", Minutes: "7*60"})

	q := postgres.SelectionQuery{ClusterID: billingtest.Cluster, Hours: postgres.Hours{First: h, End: h.Add(time.Hour)}}
	store := func(uid string, minute int, spec string) int64 {
		versions, err := postgres.StoreSubscriptions(t.Context(), db.Pool, q.ClusterID, h.Add(time.Duration(minute)*time.Minute), postgres.Subscription{
			Object: postgres.Object{UID: uid, Namespace: "a", Name: uid, Spec: json.RawMessage(spec)},
		})
		if err != nil {
			t.Fatal(err)
		}
		return versions[0].ID
	}
	add := func(active tick.ActivePeriod, spec string, meters ...charge.Meter) string {
		uid := uuid.NewString()
		q.Subscriptions = append(q.Subscriptions, postgres.CustomSubscription{UID: uid, VersionID: store(uid, -60, spec), Active: active, Hours: q.Hours, Meters: meters})
		return uid
	}
	gpu, disk, always := charge.Meter{Name: "gpu"}, charge.Meter{Name: "disk"}, tick.ActivePeriod{ActivatedAt: h}
	add(always, `{"usageSources": [{"namespace": "a"}, {"resourceType": "Pod", "name": "one"}]}`, gpu)
	add(tick.ActivePeriod{ActivatedAt: h.Add(45 * time.Minute)}, `{"usageSources": [{"namespace": "a"}]}`, gpu)
	add(always, `{"usageSources": [{"resourceType": "CronJob", "name": "backup"}], "quantities": [{"meter": "gpu", "value": "1"}]}`, gpu)
	add(always, `{"usageSources": [{"namespace": "a"}], "quantities": [{"meter": "disk", "value": "2"}]}`)

	// Declared from minute 15 to 45. In between, an older release stores a version without the field.
	edited := add(always, `{}`, disk)
	store(edited, 15, `{"quantities": [{"meter": "disk", "class": "ssd", "value": "10"}]}`)
	db.Exec(`INSERT INTO subscriptions (cluster_id, uid, namespace, name, generation, content_hash, spec, offering_namespace, offering_name, valid_from)
		VALUES ($1, $2, 'a', 'edited', 1, 'older', '{}', '', '', $3)`, q.ClusterID, edited, h.Add(30*time.Minute))
	store(edited, 45, `{}`)

	// A controller whose clock is behind cannot date an edit into an hour that a run has closed.
	late := add(always, `{"quantities": [{"meter": "disk", "value": "3"}]}`, disk)
	db.Exec(`INSERT INTO charge_runs (cluster_id, hour) VALUES ($1, $2)`, q.ClusterID, q.Hours.End)
	store(late, 59, `{"quantities": [{"meter": "disk", "value": "300"}]}`)

	stream := objects.OpenCustomUsage(t.Context(), db.Pool, q)
	defer stream.Close()
	var got []string
	for i := range q.Subscriptions {
		usage, err := stream.Take(i, h)
		if err != nil || stream.Err() != nil {
			t.Fatal(err, stream.Err())
		}
		for _, u := range usage.Charged {
			got = append(got, fmt.Sprint(i, " ", u.Meter, " ", u.Quantity.RatString()))
		}
		for _, u := range usage.Uncharged {
			got = append(got, fmt.Sprint(i, " uncharged ", u.Meter, " ", u.Quantity.RatString()))
		}
	}
	want := []string{"0 gpu/t4 4", "1 gpu/t4 3/2", "2 gpu 5", "2 uncharged gpu 1", "3 uncharged disk 2", "4 disk/ssd 5", "5 disk 3"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("usage: -want, +got:\n%s", diff)
	}
}
