package finops

import (
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// shortenHelp moves kubectl's many connection flags from the help of every command to
// an "options" command, as kubectl does.
func shortenHelp(root *cobra.Command, connection *pflag.FlagSet) {
	help := root.HelpFunc()
	root.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		connection.VisitAll(func(f *pflag.Flag) { f.Hidden = true })
		help(cmd, args)
		fmt.Fprintln(cmd.OutOrStdout(), "\nUse \"kubectl finops options\" for connection flags such as --kubeconfig and --context.")
	})
	root.AddCommand(&cobra.Command{
		Use:   "options",
		Short: "List the connection flags that every command shares with kubectl",
		Args:  cobra.NoArgs,
		Run:   func(cmd *cobra.Command, _ []string) { fmt.Fprint(cmd.OutOrStdout(), connection.FlagUsages()) },
	})
}
