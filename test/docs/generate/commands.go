package main

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/provider-finops/provider-finops/internal/cli/plugin"
)

var flagColumns = []string{"Flag", "Default", "Meaning"}

// addCommands adds the section "PROGRAM COMMAND" for each top-level command, and
// "PROGRAM flags" for the global flags other than kubectl's.
func (s sections) addCommands(root *cobra.Command) {
	kubectl := &cobra.Command{}
	plugin.AddConnectionFlags(kubectl)
	var global [][]string
	root.PersistentFlags().VisitAll(func(f *pflag.Flag) {
		if kubectl.PersistentFlags().Lookup(f.Name) == nil {
			global = append(global, pflagRow(f))
		}
	})
	s[root.Name()+" flags"] = table(flagColumns, global)
	for _, cmd := range root.Commands() {
		s[root.Name()+" "+cmd.Name()] = command(cmd)
	}
}

// command describes a command and its subcommands. A parent without examples has
// nothing to describe.
func command(cmd *cobra.Command) string {
	var out strings.Builder
	if !cmd.HasSubCommands() || cmd.HasExample() {
		out.WriteString("\n## " + strings.TrimPrefix(cmd.CommandPath(), cmd.Root().CommandPath()+" ") + "\n")
		out.WriteString(fenced("text", cmd.Parent().CommandPath()+" "+cmd.Use))
		for paragraph := range strings.SplitSeq(cmp.Or(cmd.Long, cmd.Short+"."), "\n\n") {
			if strings.Contains(paragraph, "\n  ") { // Aligned columns.
				out.WriteString(fenced("text", paragraph))
			} else {
				out.WriteString("\n" + prose(paragraph) + "\n")
			}
		}
		var rows [][]string
		cmd.LocalFlags().VisitAll(func(f *pflag.Flag) { rows = append(rows, pflagRow(f)) })
		if len(rows) > 0 {
			out.WriteString(table(flagColumns, rows))
		}
		if cmd.HasExample() {
			out.WriteString(fenced("shell", strings.ReplaceAll(strings.TrimSpace(cmd.Example), "\n  ", "\n")))
		}
	}
	for _, child := range cmd.Commands() {
		out.WriteString(command(child))
	}
	return out.String()
}

func pflagRow(f *pflag.Flag) []string {
	placeholder, usage := pflag.UnquoteUsage(f)
	name := "--" + f.Name
	switch {
	case placeholder != "" && f.NoOptDefVal != "":
		name += "[=" + placeholder + "]"
	case placeholder != "":
		name += " " + placeholder
	}
	names := []string{name}
	if f.Shorthand != "" {
		names = []string{"-" + f.Shorthand, name}
	}
	row := flagRow(code(names...), f.DefValue, usage)
	if slices.Contains(f.Annotations[cobra.BashCompOneRequiredFlag], "true") {
		row[1] = "required"
	}
	return row
}

// flagRow returns the cells of flagColumns. A usage text can describe the default
// in words, as "(default: all)".
func flagRow(name, value, usage string) []string {
	if before, rest, found := strings.Cut(usage, " (default: "); found {
		described, after, _ := strings.Cut(rest, ")")
		return []string{name, prose(described), prose(before + after)}
	}
	if value == "" || value == "[]" {
		return []string{name, "", prose(usage)}
	}
	return []string{name, code(value), prose(usage)}
}
