// Package bookkeeping recognises the internal sources, in which StemeDB keeps its own notes, such as those on
// matched records. They are stored like any source, but are not shown to people and not counted as sources.
package bookkeeping
