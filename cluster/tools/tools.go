// Package tools pins etcd and Kubernetes (built as kubebox), kwok and kuttl. One
// module lets them share compiled packages and keeps their versions and replace
// directives out of the provider's module.
package tools
