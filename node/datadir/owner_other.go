//go:build !linux && !darwin

package datadir

func KeepOwner(string, string) error { return nil }

func KeepOwners(string, string) error { return nil }

func ExplainDenied(_ string, err error) error { return err }
