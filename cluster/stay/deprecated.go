package stay

// Folder calls CreateDir.
//
// Deprecated: Use CreateDir.
func Folder(root, kind, owner string) (string, error) {
	return CreateDir(root, kind, owner)
}

// Offer calls Publish.
//
// Deprecated: Use Publish.
func Offer(dir string, variables, programs []string) error {
	return Publish(dir, variables, programs)
}
