package main

import (
	"cmp"
	"runtime/debug"
)

const unversioned = "dev"

// version returns the module version, else the VCS revision, else "dev".
func version() string {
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
