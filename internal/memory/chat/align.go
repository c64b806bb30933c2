package chat

import "slices"

// Overlap is the greatest number of messages that end stored and begin sent. Messages are given by their keys.
func Overlap(stored, sent []string) int {
	// This is the failure function of Knuth, Morris and Pratt. No key is empty.
	all := slices.Concat(sent, []string{""}, stored[max(0, len(stored)-len(sent)):])
	border := make([]int, len(all))
	for i := 1; i < len(all); i++ {
		n := border[i-1]
		for n > 0 && all[i] != all[n] {
			n = border[n-1]
		}
		if all[i] == all[n] {
			border[i] = n + 1
		}
	}
	return border[len(all)-1]
}

// Align returns for each sent message its place among the stored ones, or -1 if it is new. One that is gone
// is recognised wherever it stands, so its words are new only if the call also has them in their old place.
func Align(stored, sent []string, gone func(idx int) bool) []int {
	indexes := byOrder(stored, sent, gone)
	found, missing := map[int]bool{}, map[string][]int{}
	for _, idx := range indexes {
		found[idx] = true
	}
	for idx, key := range stored {
		if gone(idx) && !found[idx] {
			missing[key] = append(missing[key], idx)
		}
	}
	var rest []string
	var items []int
	for i, key := range sent {
		if left := missing[key]; indexes[i] < 0 && len(left) > 0 {
			indexes[i], missing[key] = left[0], left[1:]
		} else {
			rest, items = append(rest, key), append(items, i)
		}
	}
	if len(rest) < len(sent) { // they may have hidden the order of the others
		for i, idx := range byOrder(stored, rest, gone) {
			indexes[items[i]] = max(indexes[items[i]], idx)
		}
	}
	return indexes
}

// byOrder is Align by the longest overlap. Without one, the history may have been edited, as when a reply
// is regenerated or old messages are summarised.
func byOrder(stored, sent []string, gone func(idx int) bool) []int {
	indexes := slices.Repeat([]int{-1}, len(sent))
	if n := Overlap(stored, sent); n > 0 || len(sent) == 0 {
		for i := range n {
			indexes[i] = len(stored) - n + i
		}
		return indexes
	}
	// A single turn that merely repeats an earlier one is no edited history.
	start := slices.IndexFunc(stored, func(key string) bool { return key == sent[0] })
	if start >= 0 && !gone(start) {
		start = pairAt(stored, sent[:min(2, len(sent))])
		if len(sent) <= 2 {
			start = -1
		}
	}
	// Whatever follows the last two stored messages is new, unless they were said before.
	end := len(sent)
	if last := len(stored) - 2; last >= 0 && pairAt(stored, stored[last:]) == last {
		if at := pairAt(sent, stored[last:]); at >= 0 {
			start, end = max(start, 0), at+2
		}
	}
	if start < 0 {
		return indexes
	}
	unused := map[string][]int{}
	for idx := start; idx < len(stored); idx++ {
		unused[stored[idx]] = append(unused[stored[idx]], idx)
	}
	for i, key := range sent[:end] {
		if left := unused[key]; len(left) > 0 {
			indexes[i], unused[key] = left[0], left[1:]
		}
	}
	return indexes
}

// pairAt is the first place at which two keys follow each other, or -1.
func pairAt(keys, pair []string) int {
	for i := 0; i+2 <= len(keys); i++ {
		if slices.Equal(keys[i:i+2], pair) {
			return i
		}
	}
	return -1
}
