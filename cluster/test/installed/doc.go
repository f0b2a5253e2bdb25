// Package installed tests the harness the way users run it: installed, in a
// repository of their own, with the suites in testdata.
package installed
