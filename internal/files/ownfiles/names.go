package ownfiles

import (
	"regexp"
	"strings"
)

const (
	// stamp is the time or the number that ends the name of a folder with data that was kept.
	stamp = `[0-9][0-9TZ.-]*`
	// leftover may follow the name of a small file: it was damaged, or its write was interrupted.
	leftover = `(\.damaged|\.partial-\d+)?`
)

func oneOf(patterns ...string) *regexp.Regexp {
	return regexp.MustCompile(`^(` + strings.Join(patterns, "|") + `)$`)
}

// At the top of a data directory.
var (
	topFiles = oneOf(
		`((node|members|sign-outs|sign-in-settings|acts|erasures)\.json|node\.key|(disputes|proofs)\.cache|last-used|PURGED|REASON|JOIN-ONLY|\.gitignore)`+leftover,
		`LOCK`, `committed`, `raft\.db(\.compact)?`, `disk-probe(\.new)?`, `audit\.(clear|fill)`,
	)
	topFolders = oneOf(
		`state`, `raft-wal`, `raft-log\.convert`, `search(\.old)?`, `audit(\.new|\.old)?`,
		`(audit-damaged|damaged-log)-`+stamp,
	)
	// dataDirs are folders that are data directories themselves.
	dataDirs = oneOf(`(aside|before-restore)-`+stamp, `before-restore\.tmp`, `restore\.(tmp|new)`)
	// localFiles are those of an embedded node, in the folder "local".
	localFiles = oneOf(`users`, `lasting`, `running`, `model`, `keys`, `address(-\d+)?`, `log(\.1)?`, `(api-key|purged|recovered|told)`+leftover)
)

// In the folders of the log, the state, the search index and the audit, at any depth.
var (
	innerFiles = oneOf(
		// Pebble
		`LOCK`, `(MANIFEST|OPTIONS)-\d+`, `\d+\.(sst|blob|log)`, `(temporary|CURRENT)\.\d+\.dbtmp`,
		`marker\.(manifest\.\d+\.MANIFEST-\d+|format-version\.\d+\.\d+)`,
		// what the state and the audit add
		`CURRENT(\.tmp)?`, `SNAPSHOT\.json`, `DAMAGED`, `journal`, `(MEMBER|PURGED|REASON)`+leftover, `REDACTED-[0-9a-z]+`,
		// the raft log
		`\d{20}-[0-9a-f]{16}\.wal`, `wal-meta\.db(\.tmp)?`, `raft\.db`, `committed`,
		// the search index
		`[0-9a-f]{12}\.zap`, `root\.bolt`,
	)
	innerFolders = oneOf(
		`db(-\d+)?`, `damaged-\d+`, `checkpoint-(rewrite|fork|(copy-)?\d+)`, `snapshots`, `\d+-\d+-\d+(\.tmp)?`, `raft-wal`, `raft-log\.convert`,
	)
)

// AtTop reports whether a name is that of one of our files or folders at the top of a data directory.
func AtTop(name string) bool {
	return topFiles.MatchString(name) || topFolders.MatchString(name) || dataDirs.MatchString(name) || name == localFolder
}

// Inner reports whether a name is ours within the log, the state, the search index or the audit.
func Inner(name string) bool { return innerFiles.MatchString(name) || innerFolders.MatchString(name) }
