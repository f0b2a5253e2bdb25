package command

import "strings"

// retired says what replaced each goal that earlier releases had.
func retired() map[string]string {
	notes := map[string]string{}
	for ids, note := range map[string]string{
		"P2 P2c P2w": "TestReplayWritesNothing in internal/clients/postgres checks that a replay writes nothing",
		"P3r":        "goal P3 and TestConformanceMemory in internal/billing/jobs/allocation limit the collector's memory",
		"P3F":        "goal P3C and TestConformanceMemory in internal/billing/jobs/chargerun limit the charge run's memory",
		"P5":         "TestStatementsDoNotGrow in internal/billing/jobs/chargerun counts the statements of a run",
		"P6":         "goal G8 times a charge run on a real API server, and goal P19 one at the end of a month",
		"P7 P12w":    "TestActivation in internal/controller/billing/subscription counts the writes and statements",
		"P11 P11w":   "goal G6 reports the restart time, and goal P10 fails if a restart writes",
		"P13":        "TestSize in migrations limits the size of a row",
		"P15":        "TestStatusOfFiveMetersIsSmall in internal/billing/jobs/chargerun limits the size of a status",
		"R5":         "TestPoolIsSmall in internal/clients/postgres counts the sessions",
		"S4":         "TestConformanceLibsolv in internal/core/catalog/resolve compares the same catalogs",
		"S9":         "TestOneScanGivesOneRevision in internal/controller/catalog counts the revisions",

		"P8r P8w P9r P9w P9dr P9dw P9br P9bw": "TestCascadeIsLinear in internal/controller/billing/subscription counts the reconciles and writes",

		"R4":              "goal P12 times activation",
		"P7t G1 G2":       "goal P8 times the reconciles of a large family",
		"G3":              "goal P10 limits the controller's memory",
		"G4 G8c G8m":      "goal G8 reports the time, CPU time and memory of a charge run",
		"G5":              "goal P1 times the collection of large hours",
		"G6c G6m G7 G7m":  "goal G6 reports these rows of the sizing table",
		"B1m":             "goals B1, B1k and B1d report their memory",
		"B6":              "goal B3 times a close, but without contract terms",
		"P14p P14m P14pm": "goal P14 times an export and reports its memory, but only for CSV",
		"S2 S2t S3":       "goal S1 times the resolver",
		"S7":              "goals S5 and S6 time scans; no goal times a notification",
		"S8 S11 S11b":     "goal S10 times a patch version from the locks to 100 Targets",
		"S13 S13m":        "nothing replaces it, because its baseline was the last release without the catalog",
		"G9":              "goal P17 times a counter at one size",
		"P14r B4 B5 S12":  "nothing replaces it, so that a whole run fits into 30 minutes",
	} {
		for id := range strings.FieldsSeq(ids) {
			notes[id] = note
		}
	}
	return notes
}
