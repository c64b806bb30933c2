package paging

import "slices"

// Least returns the first n items in the order of compare, and leaves items as they are. Where n is a
// small part of them, it compares most items only once, which is many times cheaper than sorting all.
func Least[T any](items []T, n int, compare func(a, b T) int) []T {
	if n <= 0 {
		return nil
	}
	least := make([]T, 0, min(2*n, len(items)))
	sorted := false // whether least begins with n sorted items, the last of which the others must beat
	for _, item := range items {
		if sorted && compare(item, least[n-1]) >= 0 {
			continue
		}
		least = append(least, item)
		if len(least) == 2*n {
			slices.SortFunc(least, compare)
			least, sorted = least[:n], true
		}
	}
	slices.SortFunc(least, compare)
	return First(least, n)
}
