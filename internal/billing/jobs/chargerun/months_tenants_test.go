package chargerun_test

import (
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/reference"
)

const playedGrace = 2 * time.Hour

type tenantNamespace struct {
	name, uid, account string
	lost               bool
}

type playedSubscription struct {
	*reference.Record

	object   v1alpha1.Subscription
	recorded bool // A charge run has seen the current object.

	removed      time.Time // When the object disappeared. Zero while it exists.
	missingSince time.Time // The first run that did not find it.
}

func (s *playedSubscription) active() bool  { return s.Deactivated.IsZero() && s.removed.IsZero() }
func (s *playedSubscription) missing() bool { return s.Deactivated.IsZero() && !s.removed.IsZero() }

// changeTenants plays the hour that begins now.
func (p *play) changeTenants(charged bool) {
	d := p.dice
	if n := pick(d, p.namespaces); charged && !n.lost && d.oneIn(2) {
		p.lose(n, p.now.Add(15*time.Minute))
	}
	if s := pick(d, p.subs); s.active() && s.recorded && d.oneIn(4) {
		p.deactivate(s, p.now.Add(d.quarters(1, 4)))
	}
	for _, n := range p.namespaces {
		if n.lost && d.oneIn(2) {
			p.recreate(n, p.now.Add(30*time.Minute))
		}
	}
	if n := pick(d, p.namespaces); !n.lost && d.oneIn(3) {
		p.subscribe(n, p.now.Add(d.quarters(2, 3)))
	}
}

func (p *play) subscribe(n *tenantNamespace, at time.Time) {
	source := reference.Source{Namespace: n.name, Name: pick(p.dice, []string{"", "", "api", "db"})}
	p.create(n, fmt.Sprint("sub-", len(p.subs)), pick(p.dice, p.offerings).typed, source, at)
	if n.uid != n.account {
		p.note("subscription after a restore")
	}
}

func (p *play) create(n *tenantNamespace, name string, offering reference.Offering, source reference.Source, at time.Time) {
	s := &playedSubscription{
		Record: &reference.Record{Namespace: n.name, Account: n.account, Offering: offering, Sources: []reference.Source{source}, Activated: at},
		object: syntheticSubscription(0, offering.Name, at, v1alpha1.UsageSource{Namespace: source.Namespace, Name: source.Name}),
	}
	s.object.Namespace, s.object.Name = n.name, name
	s.UID = p.admit(s, n)
	p.subs, p.history.Records = append(p.subs, s), append(p.history.Records, s.Record)
	p.note("subscription", s.UID, n.name, name, offering.Name, source, at)
}

// admit gives the object a new uid, and records its namespace as the controller does.
func (p *play) admit(s *playedSubscription, n *tenantNamespace) string {
	uid := p.newUID()
	s.object.UID, s.recorded, s.removed, s.missingSince = types.UID(uid), false, time.Time{}, time.Time{}
	p.exec("INSERT INTO subscription_namespaces (cluster_id, subscription_uid, namespace_uid) VALUES ($1, $2, $3)", p.store.ClusterID, uid, n.uid)
	return uid
}

func (p *play) deactivate(s *playedSubscription, at time.Time) {
	s.Deactivated, s.object.Status.DeactivatedAt = at, new(metav1.NewTime(at))
	s.object.Status.ActivatedAt = new(metav1.NewTime(s.Activated))
	p.note("deactivation", s.UID, at)
}

// lose removes a namespace's objects without deactivating them. The controller sees that.
func (p *play) lose(n *tenantNamespace, at time.Time) {
	n.lost = true
	var uids []string
	for _, s := range p.subs {
		if s.Namespace == n.name && s.removed.IsZero() {
			s.removed, uids = at, append(uids, s.UID)
		}
	}
	p.must(postgres.MarkSeen(p.Context(), p.db.Pool, p.store.ClusterID, at, uids))
	p.note("lost namespace", n.name, at)
}

// recreate restores the missing Subscriptions of a lost namespace, or gives its name to a new
// owner whose Subscriptions have the same names and specs.
func (p *play) recreate(n *tenantNamespace, at time.Time) {
	n.lost = false
	former := slices.DeleteFunc(slices.Clone(p.subs), func(s *playedSubscription) bool { return s.Account != n.account || !s.missing() })
	how := pick(p.dice, []string{"new owner", "new owner", "restore by status", "restore by label", "restore by annotation", "restore in place"})
	if len(former) == 0 || how == "new owner" {
		n.uid = p.newUID()
		n.account = n.uid
		for _, s := range former {
			p.note("new owner", n.name, n.uid)
			p.create(n, s.object.Name, s.Offering, s.Sources[0], at)
		}
		return
	}
	if how != "restore in place" {
		n.uid = p.newUID()
	}
	for _, s := range former {
		o := &s.object
		o.Labels, o.Annotations = nil, nil
		switch how {
		case "restore by label":
			o.Labels, o.Status = map[string]string{"velero.io/restore-name": "nightly"}, v1alpha1.SubscriptionStatus{}
		case "restore by annotation":
			o.Annotations, o.Status = map[string]string{v1alpha1.AnnotationRestoredFrom: string(o.UID)}, v1alpha1.SubscriptionStatus{}
		case "restore in place":
			o.Status = v1alpha1.SubscriptionStatus{}
		}
		p.note(how, s.UID, "as", p.admit(s, n))
	}
}

// charge performs a charge run, and tells the reference which hours it must make final.
func (p *play) charge() {
	p.Helper()
	listed := slices.DeleteFunc(slices.Clone(p.subs), func(s *playedSubscription) bool { return !s.removed.IsZero() })
	p.cluster.size, p.cluster.generate = len(listed), func(n int) v1alpha1.Subscription { return *listed[n].object.DeepCopy() }
	settings := syntheticSettings(p.db.DSN)
	settings.VanishedGracePeriod = playedGrace
	p.must(p.runOn(p.api, settings, p.now))
	p.note("charge run")

	for _, s := range p.subs {
		if s.missing() && s.missingSince.IsZero() {
			s.missingSince = p.now
		}
		if s.missing() && p.now.Sub(s.missingSince) >= playedGrace {
			s.Deactivated = s.removed
			p.note("vanished", s.UID)
		}
		until := p.now
		if len(p.provisional) > 0 && len(s.Offering.Meters) > 0 {
			until = p.provisional[0].start
		}
		switch {
		case s.removed.IsZero():
			s.recorded, s.object.Status.ActivatedAt = true, new(metav1.NewTime(s.Activated))
		case s.missing():
			continue
		case !until.Before(s.Deactivated):
			until = until.AddDate(1, 0, 0) // The closing tick is written in advance.
		}
		s.Finalize(until, p.book.typed.Currency)
	}
}
