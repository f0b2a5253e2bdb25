// Package docs tests the manual against the code: links, condition reasons,
// billing examples, SQL queries and manifests. The command in generate/ writes the
// generated sections of the reference.
package docs
