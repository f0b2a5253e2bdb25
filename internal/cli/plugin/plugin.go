// Package plugin holds what the kubectl plugins share: kubectl's connection flags, and
// output that is safe to show in a terminal.
package plugin

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/go-logr/logr"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

// Arguments returns a command's arguments from those of the process. kubectl requests
// completions by running kubectl_complete-NAME, which can be a link to the plugin.
func Arguments(argv []string) []string {
	if strings.HasPrefix(filepath.Base(argv[0]), "kubectl_complete-") {
		return append([]string{cobra.ShellCompRequestCmd}, argv[1:]...)
	}
	return argv[1:]
}

// AddConnectionFlags adds kubectl's flags except --namespace. As in kubectl, they are
// listed by an "options" command instead of in the help of every command.
func AddConnectionFlags(root *cobra.Command) *genericclioptions.ConfigFlags {
	kube := genericclioptions.NewConfigFlags(true)
	kube.Namespace = nil
	connection := pflag.NewFlagSet("connection", pflag.ContinueOnError)
	kube.AddFlags(connection)
	root.PersistentFlags().AddFlagSet(connection)
	help := root.HelpFunc()
	root.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		connection.VisitAll(func(f *pflag.Flag) { f.Hidden = true })
		help(cmd, args)
		fmt.Fprintf(cmd.OutOrStdout(), "\nUse \"%s options\" for connection flags such as --kubeconfig and --context.\n", root.DisplayName())
	})
	root.AddCommand(&cobra.Command{
		Use:   "options",
		Short: "List the connection flags that every command shares with kubectl",
		Args:  cobra.NoArgs,
		Run:   func(cmd *cobra.Command, _ []string) { fmt.Fprint(cmd.OutOrStdout(), connection.FlagUsages()) },
	})
	return kube
}

// Client returns a client for the given API types in the cluster that the flags select.
func Client(kube *genericclioptions.ConfigFlags, types ...func(*runtime.Scheme) error) (client.Client, error) {
	log.SetLogger(logr.Discard()) // Without a logger, controller-runtime prints a stack trace.
	config, err := kube.ToRESTConfig()
	if err != nil {
		return nil, fmt.Errorf("cannot load the kubeconfig: %w", err)
	}
	config.QPS = -1
	config.WarningHandler = rest.NoWarnings{}
	scheme := runtime.NewScheme()
	builder := runtime.NewSchemeBuilder(types...)
	if err := builder.AddToScheme(scheme); err != nil {
		return nil, err
	}
	return client.New(config, client.Options{Scheme: scheme})
}
