// Package recordname writes and reads names such as a:5@before-2. A matching job gives one to what the record a:5
// was before its source reused the id.
//
// Such a name has no claims. It is an alias of the earlier thing's row, whose claims are among the superseded ones
// of the record. A load stores that alias before any claim on the new thing, and erasures rely on this.
package recordname
