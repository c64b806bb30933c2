package sorted

import "slices"

// Merged returns the items of two lists in order. Of equal ones, those of few come first.
func Merged[T any](many, few []T, compare func(a, b T) int) []T {
	if len(few) == 0 {
		return many
	}
	all := make([]T, 0, len(many)+len(few))
	for _, item := range few {
		before, _ := slices.BinarySearchFunc(many, item, compare)
		all, many = append(append(all, many[:before]...), item), many[before:]
	}
	return append(all, many...)
}

// Leading returns the first item of a list together with the following ones that are like it.
func Leading[T any](list []T, alike func(a, b *T) bool) []T {
	n := min(1, len(list))
	for n < len(list) && alike(&list[0], &list[n]) {
		n++
	}
	return list[:n]
}
