//go:build !linux && !darwin

package datadir

const NoFollow = 0

func Follow(string) string { return "" }

func IsMount(string) bool { return false }

func Replaceable(string, string) bool { return false }

func FileID(string) string { return "" }
