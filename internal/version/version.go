// Package version reports the version of the running binary.
package version

import (
	"cmp"
	"runtime/debug"
)

const unversioned = "dev"

// Version is empty unless a release build sets it:
//
//	-ldflags="-X github.com/provider-finops/provider-finops/internal/version.Version=v1.2.3"
var Version string

// String returns Version, else the module version, else the VCS revision, else "dev".
func String() string {
	if Version != "" {
		return Version
	}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return unversioned
	}
	return versionOf(info)
}

func versionOf(info *debug.BuildInfo) string {
	settings := map[string]string{}
	for _, s := range info.Settings {
		settings[s.Key] = s.Value
	}
	if v := info.Main.Version; v != "" && v != "(devel)" {
		return v
	}
	text := cmp.Or(settings["vcs.revision"], unversioned)
	if settings["vcs.modified"] == "true" {
		text += " (modified)"
	}
	return text
}
