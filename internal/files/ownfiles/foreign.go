package ownfiles

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
)

const (
	localFolder = "local"
	// lostAndFound is at the top of a file system, which the data directory or the folder of its log may be.
	lostAndFound = "lost+found"
	// namedAtMost bounds the names in a warning. On some drives macOS adds a file to each of ours.
	namedAtMost = 50
)

// Foreign returns the paths of the files and folders in a data directory that are not ours. It
// looks neither into foreign folders nor into those that it cannot read.
func Foreign(dataDir string) (paths []string) {
	names, _ := Disk{}.List(dataDir)
	for _, name := range names {
		path := filepath.Join(dataDir, name)
		switch {
		case topFiles.MatchString(name), name == lostAndFound:
		case topFolders.MatchString(name):
			ofItsDisk := func(inside string) bool { return inside == filepath.Join(path, lostAndFound) }
			paths = append(paths, slices.DeleteFunc(foreignWithin(Disk{}, path), ofItsDisk)...)
		case dataDirs.MatchString(name):
			paths = append(paths, Foreign(path)...)
		case name == localFolder:
			inside, _ := Disk{}.List(path)
			for _, name := range inside {
				if !localFiles.MatchString(name) {
					paths = append(paths, filepath.Join(path, name))
				}
			}
		default:
			paths = append(paths, path)
		}
	}
	return paths
}

func foreignWithin(files FS, dir string) (paths []string) {
	names, _ := files.List(dir)
	for _, name := range names {
		path := filepath.Join(dir, name)
		switch {
		case innerFolders.MatchString(name):
			paths = append(paths, foreignWithin(files, path)...)
		case !innerFiles.MatchString(name):
			paths = append(paths, path)
		}
	}
	return paths
}

// Ignored is the warning that names the foreign files of a data directory, "" if it has none.
func Ignored(dataDir string) string {
	return warning(dataDir, "ignoring files in %s that StemeDB did not make: %s")
}

// NotPurged is Ignored for the end of a purge.
func NotPurged(dataDir string) string {
	return warning(dataDir, "erased content may remain in files in %s that StemeDB did not make, so check or delete them yourself: %s")
}

func warning(dataDir, format string) string {
	paths := Foreign(dataDir)
	if len(paths) == 0 {
		return ""
	}
	var names []string
	for _, path := range paths[:min(len(paths), namedAtMost)] {
		name, _ := filepath.Rel(dataDir, path) // it lies below
		names = append(names, name)
	}
	if more := len(paths) - len(names); more > 0 {
		names = append(names, fmt.Sprintf("and %d more", more))
	}
	return fmt.Sprintf(format, dataDir, strings.Join(names, ", "))
}
