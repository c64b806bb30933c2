// Package disk makes small file systems of their own (ext4 on a loop device), which
// a test can fill, freeze, and cut off from their power.
//
// It needs root, a loop device, mkfs.ext4, mount and fsfreeze; Mount returns
// ErrUnable if one of them is missing.
//
// # What a power cut is here
//
// CutPower has the kernel stop the file system where it is: nothing that was
// written and not synced reaches the device any more, in files, their lengths or
// names, and every later write fails. Mounted again, it holds what a machine would
// find after its power was back: what was synced, with some of what the kernel had
// written by itself. Writes are cut at the kernel's pages. It does not show what a
// disk does that loses or reorders what it has promised to keep: the device is a
// file, whose writes stay.
//
// # What it must never do
//
// Leave a frozen file system behind: a process that waits for one cannot be ended.
package disk
