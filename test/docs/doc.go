// Package docs tests the manual against the code: links, reference tables,
// billing examples, SQL queries and manifests.
package docs
