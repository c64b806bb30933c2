//go:build !linux && !darwin

package datadir

func Follow(string) string { return "" }

func IsMount(string) bool { return false }

func Replaceable(string) bool { return false }
