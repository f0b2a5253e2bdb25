package demo

import (
	"context"
	"strings"
	"time"
)

const waitForCronJobs = "wait --for=create cronjobs/" + allocationJob + "-cronjob cronjobs/" + chargeJob + "-cronjob -n " + platformNamespace + " --timeout=180s"

// conditions makes kubectl print an object's conditions.
const conditions = `-o jsonpath={range.status.conditions[*]}{.type}={.status}{"\t"}{.reason}{"\t"}{.message}{"\n"}{end}`

// install applies the CRDs and RBAC and starts the controller.
func (d *demo) install(ctx context.Context) error {
	if err := d.kubectl(ctx, "apply -f package/crds -f cluster/install/access -f package/rbac/target-reader.yaml"); err != nil {
		return err
	}
	if err := d.kubectl(ctx, "wait --for=condition=Established crd --all --timeout=180s"); err != nil {
		return err
	}
	if err := d.kubectl(ctx, "api-resources --categories=finops"); err != nil {
		return err
	}
	at := d.first.Add(activation)
	if d.keep {
		at = d.month.Add(-time.Hour)
	}
	if err := d.startController(ctx, at); err != nil {
		return err
	}
	if err := d.RegisterWebhooks(ctx); err != nil {
		return err
	}
	d.blank()
	d.summarizef("The controller and its webhooks are ready. The simulated clock starts at %s.", at.Format(time.RFC3339))
	return nil
}

func (d *demo) startController(ctx context.Context, at time.Time) error {
	d.Product.Uninstall() // Otherwise each of the next two calls would start it.
	if err := d.Product.Configure(ctx, []string{backfill}); err != nil {
		return err
	}
	if err := d.Product.MoveTo(ctx, at); err != nil {
		return err
	}
	return d.Product.Install(ctx)
}

// subscribe applies the quickstart and waits until its objects are ready.
func (d *demo) subscribe(ctx context.Context) error {
	err := d.kubectl(ctx,
		"apply -f "+quickstart,
		"wait --for=condition=Ready finopsproviders/default --timeout=180s",
		"wait --for=condition=Active pricebooks/tariff-2026 -n "+platformNamespace+" --timeout=180s",
		"wait --for=condition=Ready offerings --all -n "+catalogue+" --timeout=180s",
		"wait --for=condition=Active "+subscriptionKind+" --all -n "+tenant+" --timeout=180s",
		waitForCronJobs,
	)
	if err != nil {
		return err
	}
	if err := d.apply(ctx, "account.yaml"); err != nil {
		return err
	}
	if err := d.kubectl(ctx, "wait --for=condition=Ready billingaccounts/"+tenant+" --timeout=180s"); err != nil {
		return err
	}
	d.blank()
	d.summarizef("With %s, %s has the Subscription %s and its child %s.", quickstart, tenant, parent, child)
	return nil
}

// advanceHours runs both collectors at the beginning of each simulated hour: one
// stores OpenCost's usage data, and the other turns it into charges.
func (d *demo) advanceHours(ctx context.Context) error {
	d.printf("Every hour both collectors run, with the arguments and variables of their CronJobs:")
	for i := 1; i <= runs; i++ {
		if err := d.collectAndCharge(ctx, d.first.Add(time.Duration(i)*time.Hour)); err != nil {
			return err
		}
	}
	d.summarizef("Each hour, one collector stored OpenCost's usage and the other charged fees and usage.")
	return nil
}

func (d *demo) collectAndCharge(ctx context.Context, hour time.Time) error {
	if err := d.Product.StartHour(ctx, hour); err != nil {
		return err
	}
	return d.runCollectors(ctx, hour)
}

func (d *demo) runCollectors(ctx context.Context, hour time.Time) error {
	for _, job := range []string{allocationJob, chargeJob} {
		if _, err := d.Product.RunCostJob(ctx, platformNamespace, job, hour); err != nil {
			return err
		}
	}
	d.printf("%s  %s, %s: done", hour.Format("Jan 2 15:04"), allocationJob, chargeJob)
	return nil
}

func (d *demo) showStatus(ctx context.Context) error {
	if err := d.kubectl(ctx, "get finops -A"); err != nil {
		return err
	}
	if err := d.kubectl(ctx, "get "+subscriptionKind+" -n "+tenant+" -o custom-columns="+strings.Join([]string{
		"NAME:.metadata.name",
		"READY:.status.ready",
		"ACTIVE:.status.conditions[?(@.type=='Active')].reason",
		"COSTS:.status.conditions[?(@.type=='CostsResolved')].reason",
		"ACTIVATED:.status.activatedAt",
	}, ",")); err != nil {
		return err
	}
	if err := d.showCosts(ctx); err != nil {
		return err
	}
	if err := d.showCharges(ctx); err != nil {
		return err
	}
	d.summarizef("Both Subscriptions report the cost of the hour, day and month in status.costs.")
	return nil
}

// unsubscribe deletes the child Subscription. Its finalizer holds it until the
// last hour's charges are final, and the charges outlive it.
func (d *demo) unsubscribe(ctx context.Context) error {
	if err := d.Product.MoveTo(ctx, d.first.Add(deletion)); err != nil {
		return err
	}
	d.printf("The simulated time is %s.", d.first.Add(deletion).Format("15:04"))
	object := subscriptionKind + "/" + child + " -n " + tenant
	if err := d.kubectl(ctx, "delete "+object+" --wait=false"); err != nil {
		return err
	}
	if err := d.kubectl(ctx, "wait --for=condition=Deleting=False "+object+" --timeout=180s"); err != nil {
		return err
	}
	if err := d.kubectl(ctx, "get "+object+" "+conditions); err != nil {
		return err
	}
	var err error
	if d.ended, err = d.subscription(ctx, child); err != nil {
		return err
	}
	d.blank()
	d.printf("The next run finalizes the charges and removes the finalizer:")
	if err := d.collectAndCharge(ctx, d.first.Add(release)); err != nil {
		return err
	}
	if err := d.kubectl(ctx, "wait --for=delete "+object+" --timeout=180s"); err != nil {
		return err
	}
	if err := d.showFinalCharges(ctx, d.ended); err != nil {
		return err
	}
	d.summarizef("%s was deleted at %s. Its finalizer was removed at %s, once its charges were final.",
		child, d.first.Add(deletion).Format("15:04"), d.first.Add(release).Format("15:04"))
	return nil
}

// kubectl runs commands, split at spaces, and prints each with its output.
func (d *demo) kubectl(ctx context.Context, commands ...string) error {
	for _, command := range commands {
		shown := command
		if strings.ContainsAny(command, "{?") {
			shown = quoted(command)
		}
		d.command("kubectl " + shown)
		text, err := d.Product.Kubectl.Run(ctx, strings.Fields(command)...)
		d.output(text)
		if err != nil {
			return err
		}
	}
	return nil
}

// quoted shell-quotes the command's last argument.
func quoted(command string) string {
	words := strings.Fields(command)
	last := len(words) - 1
	words[last] = `"` + strings.ReplaceAll(words[last], `"`, `\"`) + `"`
	return strings.Join(words, " ")
}
