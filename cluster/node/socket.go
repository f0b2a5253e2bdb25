package node

// Socket returns the path of containerd's socket in the node's mount namespace.
func Socket() string { return file("containerd.sock") }
