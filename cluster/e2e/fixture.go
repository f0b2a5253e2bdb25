package e2e

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// fixtureFile configures the initial cluster of a test case or suite. Without it,
// the provider is installed from the plain manifests.
const fixtureFile = "fixture.json"

// deprecatedFixtureFile is accepted in place of fixtureFile.
const deprecatedFixtureFile = "world.json"

// A fixture describes the cluster that a test case starts with.
type fixture struct {
	// Crossplane starts Crossplane, with packageVersions in its registry. The provider
	// then runs only as a package.
	Crossplane bool `json:"crossplane"`

	// Runtime is the package runtime. It defaults to External and is always Deployment
	// on a node.
	Runtime string `json:"runtime"`

	// Activate is the pattern of kinds to activate at startup, such as "*".
	Activate string `json:"activate"`

	// Functions serves stand-ins for the examples' composition functions and sets
	// CROSSPLANE to the path of the Crossplane CLI.
	Functions bool `json:"functions"`

	// FunctionBinaries maps Function names to the programs that serve them: a path
	// relative to the fixture file, or a name on PATH.
	FunctionBinaries map[string]string `json:"functionBinaries"`

	// WithoutCLI leaves CROSSPLANE unset, which saves building the CLI.
	WithoutCLI bool `json:"withoutCLI"`

	// Pods is "also" or "only" if a Crossplane test case can or must run on a node.
	Pods string `json:"pods"`

	// Installed installs the packages and waits for their CRDs.
	Installed bool `json:"installed"`

	// Catalog runs the component catalog and an OCI registry: catalogOnly or
	// catalogWithBilling. With Crossplane, the catalog runs as a second package.
	Catalog string `json:"catalog"`

	// CatalogFlags are further flags of the catalog's local process.
	CatalogFlags []string `json:"catalogFlags"`

	// BillingAPI installs the aggregated billing API.
	BillingAPI bool `json:"billingAPI"`

	// Prometheus starts an empty Prometheus for custom meters.
	Prometheus bool `json:"prometheus"`

	// Delivery starts a bucket and mail servers for statements.
	Delivery bool `json:"delivery"`

	// ExclusiveReason, if set, explains why the test case needs a dedicated cluster.
	ExclusiveReason string `json:"own"`

	// Labels are names by which Options.Labels and SkippedLabels select the test case.
	Labels []string `json:"labels"`

	file string // Path of the fixture file.
}

// Values of fixture.Pods.
const (
	alsoAsPods = "also"
	onlyAsPods = "only"
)

// Values of fixture.Catalog.
const (
	catalogOnly        = "only"         // In a cluster that such test cases share.
	catalogWithBilling = "with-billing" // In the test case's own cluster.
)

// loadFixture reads the test case's fixture, falling back to its suite's.
func loadFixture(testsDir string, s testCase) (fixture, error) {
	for _, dir := range []string{s.dir(testsDir), filepath.Dir(s.dir(testsDir))} {
		file, err := findFixture(dir)
		if err != nil {
			return fixture{}, err
		}
		if file == "" {
			continue
		}
		fix := fixture{file: file}
		text, err := os.ReadFile(file)
		if err == nil {
			err = fix.decode(text)
		}
		if err != nil {
			return fixture{}, fmt.Errorf("cannot read %s: %w", fix.file, err)
		}
		return fix, nil
	}
	return fixture{}, nil
}

// findFixture returns the path of the fixture file in dir, or "" if there is none.
func findFixture(dir string) (string, error) {
	var found string
	for _, name := range []string{fixtureFile, deprecatedFixtureFile} {
		file := filepath.Join(dir, name)
		if _, err := os.Stat(file); errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if found != "" {
			return "", fmt.Errorf("%s has both %s and %s: keep only %[2]s", dir, fixtureFile, deprecatedFixtureFile)
		}
		found = file
	}
	return found, nil
}

// decode parses and validates a fixture file. It rejects unknown fields, because
// a typo would start a different cluster than the test case expects.
func (fix *fixture) decode(text []byte) error {
	const byteOrderMark = "\ufeff"
	decoder := json.NewDecoder(bytes.NewReader(bytes.TrimPrefix(text, []byte(byteOrderMark))))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(fix); err != nil {
		return fmt.Errorf(`want a JSON object such as {"crossplane": true}: %w`, err)
	}
	switch {
	case decoder.More():
		return errors.New("unexpected text after the JSON object")
	case !fix.Crossplane && (fix.Functions || len(fix.FunctionBinaries) > 0):
		return errors.New(`"functions" and "functionBinaries" require "crossplane": true`)
	case !slices.Contains([]string{"", alsoAsPods, onlyAsPods}, fix.Pods):
		return fmt.Errorf(`invalid "pods" %q: use %q or %q`, fix.Pods, alsoAsPods, onlyAsPods)
	case !slices.Contains([]string{"", catalogOnly, catalogWithBilling}, fix.Catalog):
		return fmt.Errorf(`invalid "catalog" %q: use %q or %q`, fix.Catalog, catalogOnly, catalogWithBilling)
	case fix.BillingAPI && (fix.Crossplane || fix.Catalog == catalogOnly):
		return errors.New(`"billingAPI" cannot be combined with "crossplane" or "catalog": "only"`)
	case fix.Prometheus && fix.Catalog == catalogOnly:
		return errors.New(`"prometheus" cannot be combined with "catalog": "only"`)
	case fix.Delivery && (fix.Crossplane || fix.Catalog != ""):
		return errors.New(`"delivery" cannot be combined with "crossplane" or "catalog"`)
	case fix.Catalog == catalogOnly && fix.Crossplane:
		return fmt.Errorf(`"crossplane" requires "catalog": %q`, catalogWithBilling)
	case len(fix.CatalogFlags) > 0 && (fix.Catalog == "" || fix.Pods != ""):
		return errors.New(`"catalogFlags" requires "catalog" and cannot be combined with "pods"`)
	}
	for name := range fix.FunctionBinaries {
		if !functionName.MatchString(name) {
			return fmt.Errorf(`invalid name %q in "functionBinaries": use a DNS label such as function-pricing`, name)
		}
	}
	for _, label := range fix.Labels {
		if !labelName.MatchString(label) {
			return fmt.Errorf(`invalid label %q: use lowercase letters, digits and hyphens`, label)
		}
	}
	if fix.Installed && fix.Activate == "" {
		fix.Activate = "*" // Otherwise the CRDs that Installed waits for never appear.
	}
	return nil
}

// functionName matches the names that are valid for a Function's Service.
var functionName = regexp.MustCompile(`^[a-z]([-a-z0-9]{0,61}[a-z0-9])?$`)

// findFunctions returns FunctionBinaries with the path of each program.
func (fix *fixture) findFunctions() (map[string]string, error) {
	paths := map[string]string{}
	for name, program := range fix.FunctionBinaries {
		if strings.Contains(program, "/") && !filepath.IsAbs(program) {
			program = filepath.Join(filepath.Dir(fix.file), program)
		}
		var err error
		if paths[name], err = exec.LookPath(program); err != nil {
			return nil, fmt.Errorf(`cannot find the binary of %s; build it, or correct "functionBinaries" in %s: %w`, name, fix.file, err)
		}
	}
	return paths, nil
}
