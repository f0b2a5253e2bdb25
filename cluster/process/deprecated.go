package process

import "context"

// ErrToldToStop is an alias of ErrInterrupted.
//
// Deprecated: Use ErrInterrupted.
var ErrToldToStop = ErrInterrupted

// Answers calls CheckHTTP.
//
// Deprecated: Use CheckHTTP.
func Answers(ctx context.Context, url string) error {
	return CheckHTTP(ctx, url)
}

// Folder calls TempDir.
//
// Deprecated: Use TempDir.
func Folder(kind string) (string, error) {
	return TempDir(kind)
}

// CleanFolders calls CleanTempDirs.
//
// Deprecated: Use CleanTempDirs.
func CleanFolders() error {
	return CleanTempDirs()
}

// QuietPort calls NonEphemeralPort.
//
// Deprecated: Use NonEphemeralPort.
func QuietPort() (int, error) {
	return NonEphemeralPort()
}

// Lives calls Alive.
//
// Deprecated: Use Alive.
func (o Owner) Lives() bool {
	return o.Alive()
}
