package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/cluster/control"
)

// controlHelp is shared by the commands in this file, which are clients of a
// running harness (see package control).
const controlHelp = `Run it in a test step or after "harness attach". FINOPS_TEST_CONTROL must hold
the URL of the running harness.`

var timeCommand = command{
	name:    "time",
	args:    "TIMESTAMP | +DURATION",
	summary: "Set the simulated time, restart the controller and print the new time.",
	details: controlHelp + " For example: harness time 2031-03-03T09:00:00Z; harness time +30m",
	define: func(*flag.FlagSet) func(context.Context, []string) error {
		return func(ctx context.Context, args []string) error {
			if len(args) != 1 {
				return errors.New("time needs a timestamp or a duration, such as 2031-03-03T09:00:00Z or +30m")
			}
			if _, err := control.ParseMove(args[0]); err != nil {
				return err
			}
			now, err := control.MoveTime(ctx, os.Getenv(control.Variable), args[0])
			if err == nil {
				fmt.Println(now)
			}
			return err
		}
	},
}

var nextHourCommand = command{
	name:    "next-hour",
	summary: "Advance the simulated time to the next full hour and run every CostJob.",
	details: controlHelp + `
Usage is collected before charges.`,
	define: printResponse(control.NextHour),
}

var clockOffsetCommand = command{
	name:    "clock-offset",
	summary: "Print the simulated time minus the real time, as a value for --clock-offset.",
	details: controlHelp,
	define:  printResponse(control.ClockOffset),
}

// printResponse defines a command that sends one request and prints the response.
func printResponse(request func(ctx context.Context, server string) (string, error)) func(*flag.FlagSet) func(context.Context, []string) error {
	return func(*flag.FlagSet) func(context.Context, []string) error {
		return func(ctx context.Context, _ []string) error {
			response, err := request(ctx, os.Getenv(control.Variable))
			if err != nil {
				return err
			}
			fmt.Println(response)
			return nil
		}
	}
}

var costJobCommand = command{
	name:    "costjob",
	args:    "NAMESPACE/NAME [HOUR]",
	summary: "Run a CostJob for the given hour (default: the current hour).",
	details: controlHelp + " For example: harness costjob finops-operator-system/charges-hourly 2031-03-03T09:00:00Z",
	define: func(*flag.FlagSet) func(context.Context, []string) error {
		return func(ctx context.Context, args []string) error {
			if len(args) < 1 || len(args) > 2 || strings.Count(args[0], "/") != 1 {
				return errors.New("costjob needs a name and an optional hour, such as finops-operator-system/charges-hourly 2031-03-03T09:00:00Z")
			}
			var hour time.Time
			if len(args) == 2 {
				var err error
				if hour, err = time.Parse(time.RFC3339, args[1]); err != nil {
					return fmt.Errorf("cannot parse the hour: %w", err)
				}
			}
			namespace, name, _ := strings.Cut(args[0], "/")
			return control.RunCostJob(ctx, os.Getenv(control.Variable), namespace, name, hour)
		}
	},
}

var jobCommand = command{
	name:    "job",
	args:    "NAMESPACE/NAME",
	summary: "Run the pod of an existing Job, in place of a kubelet.",
	details: controlHelp + " For example, after kubectl create job --from=cronjob/…: harness job finops-operator-system/charges-now",
	define: func(*flag.FlagSet) func(context.Context, []string) error {
		return func(ctx context.Context, args []string) error {
			if len(args) != 1 || strings.Count(args[0], "/") != 1 {
				return errors.New("job needs a name, such as finops-operator-system/charges-now")
			}
			namespace, name, _ := strings.Cut(args[0], "/")
			return control.RunJob(ctx, os.Getenv(control.Variable), namespace, name)
		}
	},
}

var controllerCommand = command{
	name:    "controller",
	args:    "[-- --FLAG=VALUE | NAME=VALUE]...",
	summary: "Restart the controller with these flags and variables.",
	details: controlHelp + ` For example:
  harness controller -- MTO_ENABLED=true --pricebook-namespaces=prices
The settings extend or override the defaults, replace those of an earlier call,
and persist when the time changes. To simulate an OpenCost outage:
  harness controller -- OPENCOST_CONNECTION_STRING=http://127.0.0.1:1
Run it without arguments to restore the defaults.`,
	define: func(*flag.FlagSet) func(context.Context, []string) error {
		return func(ctx context.Context, args []string) error {
			return control.Configure(ctx, os.Getenv(control.Variable), args)
		}
	},
}

var functionCommand = command{
	name:    "function",
	args:    "NAME up|down",
	summary: "Restart or stop a composition function.",
	details: controlHelp + " For example: harness function function-auto-ready down",
	define: func(*flag.FlagSet) func(context.Context, []string) error {
		return func(ctx context.Context, args []string) error {
			if len(args) != 2 || args[1] != control.FunctionUp && args[1] != control.FunctionDown {
				return errors.New("function needs a name, and up or down")
			}
			return control.SwitchFunction(ctx, os.Getenv(control.Variable), args[0], args[1])
		}
	},
}
