package index

// ShortenChangeLog makes an index that has no claims yet remember only n changes of claims.
func (d *DB) ShortenChangeLog(n int) { d.changes.ring = make([]claimChange, n) }
