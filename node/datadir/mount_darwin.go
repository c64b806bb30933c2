package datadir

// isMountRoot is false, because every mount has a device of its own here.
func isMountRoot(string) bool { return false }
