package catalog

import (
	"net/url"
	"path/filepath"

	"github.com/provider-finops/provider-finops/internal/core/catalog/lint"
	"github.com/provider-finops/provider-finops/internal/version"
)

type object = map[string]any

// sarif returns findings in SARIF 2.1.0, the format that code review tools import.
func sarif(findings []lint.Finding) object {
	results := make([]object, len(findings))
	for i, f := range findings {
		location := object{"logicalLocations": []object{{"fullyQualifiedName": f.Subject}}}
		if f.File != "" && f.File != "-" {
			uri := url.URL{Path: filepath.ToSlash(f.File)}
			location["physicalLocation"] = object{"artifactLocation": object{"uri": uri.String()}}
		}
		if f.Level == lint.Info {
			f.Level = "note"
		}
		results[i] = object{"ruleId": f.Code, "level": f.Level, "message": object{"text": f.Subject + ": " + f.Message}, "locations": []object{location}}
	}
	tool := object{"driver": object{"name": "solarctl", "version": version.String()}}
	return object{"version": "2.1.0", "runs": []object{{"tool": tool, "results": results}}}
}
