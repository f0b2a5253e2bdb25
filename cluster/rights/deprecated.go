package rights

// Right is an alias of Permission.
//
// Deprecated: Use Permission.
type Right = Permission
