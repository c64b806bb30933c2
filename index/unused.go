package index

// Most stores have no entries at all of most kinds, yet each question that is read asks for
// aliases, descriptions, decisions and more. A view that keeps asking for a kind finds out once
// whether there is any.

// probeAfter is how many lookups of a kind a view makes before that is worth another read.
const probeAfter = 3

// kindUse is what a view knows of one kind of lookup.
type kindUse struct {
	asked  uint8
	unused bool
}

// unused reports that there certainly is no key of the kind of a lookup.
func (v *View) unused(lookup []byte) bool {
	kind := int(lookup[1]) - 'a'
	if lookup[0] != spaceLookup || kind < 0 || kind >= len(v.kinds) {
		return false
	}
	use := &v.kinds[kind]
	if use.asked <= probeAfter {
		if use.asked++; use.asked > probeAfter {
			found, err := v.db.any(v.snapshot, lookup[:2])
			use.unused = !found && err == nil // the lookup itself reports an error
		}
	}
	return use.unused
}
