package release_test

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"path"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/registries/preflight"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/rendertask"
	"github.com/provider-finops/provider-finops/internal/core/catalog/artifact"
	"github.com/provider-finops/provider-finops/internal/core/catalog/images"
	"github.com/provider-finops/provider-finops/internal/core/catalog/index"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/plan"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
)

var seed = flag.Uint64("seed", 1, "chooses the images that TestReadyMeansPullable changes")

// A trial is a component in which one image is removed or changed.
type trial struct {
	component

	release *v1alpha1.Release
	// want has the digest that the author means by each container.
	want   map[string]string
	victim string
	// transfer pushes the image that was left out.
	transfer func()
	// blocked is the reason that the Release must report, if any.
	blocked string
}

var changes = []struct{ name, blocked string }{
	{"intact", ""},
	{"tag-not-copied", ""},
	{"tag-moved", ""},
	{"intact", ""},
	{"not-copied", "ArtifactMissing"},
	{"other-digest", "ArtifactMissing"},
	{"undeclared", "ImageNotDeclared"},
	{"other-tag", "ImageNotDeclared"},
	{"other-vendor", "ImageNotDeclared"},
	{"overridden", "ImageNotDeclared"},
}

// forms are the ways to name an image: in a chart whose values template has the digest or
// the tag, in a chart without a template, and in manifests.
var forms = []string{"@{{ .Digest }}", ":{{ .Tag }}", "chart", "manifests"}

// stock maps containers to repositories and tags.
var stock = map[string][2]string{"old": {"db", "16"}, "new": {"db", "17"}, "sub": {"cache", "7"}, "hook": {"migrate", "1"}}

// newTrial takes the images outside the victim's repository from common, which has their digests.
func (s site) newTrial(name, change, form, victim string, common map[string]string) *trial {
	tr := &trial{victim: victim, want: maps.Clone(common)}
	tr.component = component{name: name, chart: form != "manifests" || change == "overridden", containers: map[string]string{}, declared: map[string]string{}}
	for container, image := range stock {
		repository := "common/" + image[0]
		if image[0] == stock[victim][0] {
			repository = name + "/" + image[0]
		}
		reference := upstream + "/" + repository + ":" + image[1]
		tr.containers[container], tr.declared[container] = reference, reference
		if container == victim {
			s.change(tr, change, repository, image[1])
		} else if image[0] == stock[victim][0] {
			s.pushImage(repository, container, image[1])
		}
		if strings.Contains(form, "{{") && tr.declared[container] != "" && tr.containers[container] == reference {
			tr.template = cmp.Or(tr.template, "global:\n") + fmt.Sprintf("  %s: '{{ with .OCIResources.%[1]s }}{{ .Host }}/{{ .Repository }}%s{{ end }}'\n", container, form)
		}
	}
	return tr
}

func (s site) change(tr *trial, change, repository, tag string) {
	transfer := func() { s.pushImage(repository, tr.victim, tag) }
	switch change {
	case "not-copied":
		tr.transfer = transfer
		return
	case "tag-moved":
		s.pushImage(repository, "impostor", tag)
		fallthrough
	case "tag-not-copied":
		tr.declared[tr.victim] += "@" + s.pushImage(repository, tr.victim, "other")
		return
	case "other-digest":
		tr.declared[tr.victim] += "@sha256:" + artifact.Hash("other")
	case "undeclared":
		delete(tr.declared, tr.victim)
	case "other-tag":
		tr.containers[tr.victim] += ".1"
	case "other-vendor":
		tr.containers[tr.victim] = path.Base(repository) + ":" + tag
	}
	transfer()
}

func TestReadyMeansPullable(t *testing.T) { checkPullable(t, 0) }

func TestConformanceReadyMeansPullable(t *testing.T) {
	for round := 1; round < len(forms); round++ {
		t.Run(fmt.Sprint(round), func(t *testing.T) { checkPullable(t, round) })
	}
}

// checkPullable tries each change in one form, which depends on the round.
func checkPullable(t *testing.T, round int) {
	s, random := newSite(t), rand.New(rand.NewPCG(*seed, uint64(round)))
	containers, common := slices.Sorted(maps.Keys(stock)), map[string]string{}
	for container, image := range stock {
		common[container] = s.pushImage("common/"+image[0], container, image[1])
	}
	var trials []*trial
	for i, change := range changes {
		tr := s.newTrial(fmt.Sprint(change.name, i), change.name, forms[(i+round)%len(forms)], containers[random.IntN(len(containers))], common)
		tr.blocked, tr.release = change.blocked, s.bind(s.publish(tr.component), func(r *v1alpha1.Release) {
			if change.name == "overridden" {
				r.Spec.Values.Raw = fmt.Appendf(nil, `{"global": {%q: "%s/other:1"}}`, tr.victim, s.mirror)
			}
		})
		trials = append(trials, tr)
	}
	s.scan()
	for _, tr := range trials {
		t.Logf("%s: container %s", tr.name, tr.victim)
		if tr.blocked != "" {
			s.await(tr.release, "Ready=False/"+tr.blocked, fmt.Sprintf("Pod %s, container %[1]s", tr.victim))
			if tr.transfer == nil {
				continue
			}
			tr.transfer()
			s.cacheClock.Step(preflight.MissingTTL)
			catalogapitest.Update(t, s.c, tr.release, func() { tr.release.Spec.Priority++ }) // Saves waiting for the requeue.
		}
		s.awaitReady(tr.release)
		got, _ := s.install(tr.release)
		for container, reference := range got {
			got[container] = s.pull(reference)
		}
		check.Equal(t, got, tr.want)
	}
	for _, tr := range trials {
		check.Equal(t, s.published(tr.release).ArtifactDigest == "", tr.blocked != "" && tr.transfer == nil)
	}
}

func TestExceptionsWarningsAndNames(t *testing.T) {
	s := newSite(t)
	app := s.bind(s.publish(component{
		name: "app", chart: true,
		containers: map[string]string{"web": upstream + "/web:1", "hook": "busybox:1"}, declared: map[string]string{"web": upstream + "/web:1"},
	}), func(r *v1alpha1.Release) {
		r.Spec.DryRun, r.Spec.ReleaseName, r.Spec.ImageExceptions = true, "shop", []string{upstream + "/web"}
	})
	rival := s.publish(component{name: "rival", chart: true})
	s.scan()
	s.await(app, "DependenciesReady=False/ImageNotDeclared", `Pod hook, container hook: image "busybox:1" is not declared`)
	check.Equal(t, len(s.tasks()), 0)

	catalogapitest.Update(t, s.c, app, func() { app.Spec.DryRun, app.Spec.ImageExceptions = false, append(app.Spec.ImageExceptions, "busybox") })
	s.awaitReady(app)
	s.await(app, "ImagesVerified=True/Verified", "")
	pulled, spec := s.install(app)
	check.Equal(t, pulled, map[string]string{"web": upstream + "/web:1", "hook": "busybox:1"})
	check.Equal(t, []any{field(spec, "releaseName"), field(spec, "upgrade", "crds")}, []any{"shop", "CreateReplace"})

	s.await(s.bind(rival, func(r *v1alpha1.Release) { r.Spec.ReleaseName = "shop" }), "Ready=False/Unrenderable", "shop is taken by example.com/app")

	// Neither a new name nor a failed check changes what is deployed.
	before := s.published(app)
	catalogapitest.Update(t, s.c, app, func() { app.Spec.ReleaseName = "other" })
	s.await(app, "ImagesVerified=True/VerifiedWithWarnings", "is deployed as shop")
	s.awaitEvent("RenderWarning")
	catalogapitest.Update(t, s.c, app, func() { app.Spec.Values.Raw = []byte(`{"global": {"hook": "alpine"}}`) })
	s.await(app, "ImagesVerified=False/ImageNotDeclared", "spec.imageExceptions")
	check.Equal(t, s.published(app), before)
}

func TestExceptionKeepsADeployedRedirect(t *testing.T) {
	s := newSite(t)
	s.pushImage("migrate", "migrate", "1")
	hook := map[string]string{"hook": upstream + "/migrate:1"}
	app := s.bind(s.publish(component{name: "app", chart: true, containers: hook, declared: hook}), func(r *v1alpha1.Release) { r.Spec.ImageExceptions = []string{"*"} })
	s.scan()
	s.awaitReady(app)
	s.await(app, "ImagesVerified=True/VerifiedWithWarnings", "postRenderStrategy, which Flux before 2.9 rejects")
	before := s.published(app)

	catalogapitest.Delete(t, s.c, &v1alpha1.RegistryBinding{ObjectMeta: s.named("mirror")})
	s.await(app, "Ready=False/ArtifactMissing", "no exception applies")
	check.Equal(t, []any{s.published(app), len(s.tasks())}, []any{before, 1})
}

// The Releases share a version of db, but not a namespace.
func TestExceptionsApplyToOneRelease(t *testing.T) {
	f := newFixture(t)
	f.manager.Stop()
	f.options.PublishGrace = time.Hour // A blocked Release must not hold up the other.
	f.start()
	db := f.version("db", "1.0.0")
	db.Spec.Resources["manifests"] = f.manifests("{apiVersion: v1, kind: Pod, metadata: {name: db}, spec: {containers: [{name: db, image: 'postgres:16'}]}}")
	catalogapitest.Create(t, f.c, db)
	lax := f.deploy(f.version("lax", "1.0.0", "db ^1"), func(r *v1alpha1.Release) { r.Spec.ImageExceptions = []string{"docker.io/*"} })
	strict := f.deploy(f.version("strict", "1.0.0", "db ^1"), func(r *v1alpha1.Release) { r.Spec.TargetNamespace = new("other") })
	f.awaitReady(lax)
	f.await(strict, "Ready=False/ImageNotDeclared", "db 1.0.0: Pod db, container db")
	check.Equal(t, site{fixture: f}.published(strict).ArtifactDigest, "")
}

// downgrade leaves the Target as the first renderer would have published a Release.
func (s site) downgrade(r *v1alpha1.Release, resources map[string]objects.Location) {
	s.manager.Stop()
	edge, main := &v1alpha1.Target{ObjectMeta: s.named("edge")}, s.newRegistry("main", s.proxy)
	cv := &v1alpha1.ComponentVersion{ObjectMeta: s.named(r.Spec.ComponentVersionRef.Name)}
	catalogapitest.Wait(s.t, s.c, edge, func() error { return nil })
	catalogapitest.Wait(s.t, s.c, cv, func() error { return nil })
	chart, err := ocm.ParseImage("oci://" + cv.Spec.Resources["main"].Repository + "@" + cv.Spec.Resources["main"].Digest)
	check.OK(s.t, err)
	resources["main"] = objects.Location{Image: chart}
	published := rollout.PublishedPlan(edge)
	node := &published.Nodes[0]
	task, err := objects.NewTask(objects.TaskRequest{
		Target: edge, Registry: main, Version: cv, Component: node.Component, Instance: node.Instance, Resources: resources, FirstRenderer: true,
	})
	check.OK(s.t, err)
	catalogapitest.Create(s.t, s.c, task)
	renderer := catalogapitest.Start(s.t, s.options, []string{s.ns}, rendertask.Setup)
	catalogapitest.WaitCondition(s.t, s.c, task, "Ready", "True", "Available")
	renderer.Stop()
	catalogapitest.UpdateStatus(s.t, s.c, task, func() { task.Status.Images = nil })

	node.Artifact = plan.Artifact{Repository: node.Artifact.Repository, Digest: task.Status.Artifact.Digest}
	record := plan.Record{Plan: published, Target: s.ns + "/edge", TargetUID: string(edge.UID), Sequence: edge.Status.BootstrapVersion + 1}
	built, err := index.Build(index.Index{Plan: json.RawMessage(record.Encode()), FluxNamespace: edge.Spec.FluxNamespace})
	check.OK(s.t, err)
	check.OK(s.t, s.registry.Client.PushManifest(s.t.Context(), index.Repository("", objects.Ref(edge)), built.Manifest, built.Blobs, index.CurrentTag))
	catalogapitest.UpdateStatus(s.t, s.c, edge, func() {
		rollout.SetPublished(edge.Status.Index, published)
		edge.Status.Index.Digest, edge.Status.BootstrapVersion = built.Digest(), record.Sequence
	})
	s.start()
}

func TestArtifactsOfTheFirstRenderer(t *testing.T) {
	s := newSite(t)
	digest, web := s.pushImage("web", "web", "1"), map[string]string{"web": upstream + "/web:1"}
	var broken atomic.Bool
	inspect := s.options.Charts
	app := s.bind(s.publish(component{name: "app", chart: true, containers: web, declared: web, setting: web["web"]}))
	s.scan()
	s.awaitReady(app)
	broken.Store(true)
	s.options.Charts = func(ctx context.Context, chart images.Chart) (images.Report, error) {
		if broken.Load() {
			return images.Report{}, errors.New("checking a chart needs solarctl")
		}
		return inspect(ctx, chart)
	}
	s.downgrade(app, map[string]objects.Location{"web": {Image: ocm.Image{Host: s.mirror, Repository: "web", Digest: digest}}})
	old := s.published(app)

	s.await(app, "ImagesVerified=False/ImagesUnchecked", "needs solarctl")
	s.awaitReady(app)
	s.manager.Stop() // Saves waiting for the backoff.
	broken.Store(false)
	s.start()

	s.await(app, "Ready=False/ImageNotRedirected", v1alpha1.AnnotationRenderAgain)
	if warnings := fmt.Sprint(app.Status.Targets[0].Warnings); !strings.Contains(warnings, "Secret setting: stringData.image names "+web["web"]) {
		t.Errorf("got the warnings %s", warnings)
	}
	s.failSubscription(s.subscribe(app, s.ns, "gated"), "TargetNotFound")
	s.await(app, "Billed=False/SubscriptionBlocked", "deployed but not ready")
	s.awaitEvent("SubscriptionBlocked")
	pulled, spec := s.install(app)
	check.Equal(t, s.published(app), old)
	check.Equal(t, pulled, web)
	oldName := field(spec, "releaseName")
	check.Equal(t, oldName, any(artifact.Name("example.com/app")))

	catalogapitest.Update(t, s.c, app, func() { app.Annotations = map[string]string{v1alpha1.AnnotationRenderAgain: "true"} })
	s.awaitReady(app)
	pulled, spec = s.install(app)
	check.Equal(t, []any{s.pull(pulled["web"]), field(spec, "releaseName")}, []any{digest, oldName})
}
