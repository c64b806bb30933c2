package disk

import "regexp"

var failedCheck = regexp.MustCompile(`(?m)^fail +(\S+)`)

// OnlySpaceFails reports whether the check of free space is all that fails in the output of
// `stemectl cluster doctor`. It does so on any machine whose disk is 95 % full, which a test that has
// no disk of its own must allow for.
func OnlySpaceFails(output string) bool {
	failed := failedCheck.FindAllStringSubmatch(output, -1)
	for _, check := range failed {
		if check[1] != "space" {
			return false
		}
	}
	return len(failed) > 0
}
