package index

// Versions of stemedb that write command formats 1 and 2 keep the support of values in
// other spaces (the files former_*.go). Until the cluster's format is raised a node may
// go back to such a version, so these spaces are kept too; nothing here reads them.
// Raising the format removes them.

// supportFormat is the first command format whose versions read the support of values
// from spaceSupport alone.
const supportFormat = 3

// former reports whether a version may come back that reads the former spaces.
func (b *Batch) former() bool { return b.head.format < supportFormat }

// dropFormer removes the former spaces.
func (b *Batch) dropFormer() error {
	b.buckets, b.disputes = map[string]*bucket{}, map[string]*dispute{}
	for _, space := range []byte{spaceCurrent, spaceVoice, spaceMember, spaceBucket, spaceValue, spaceDispute, spaceContested} {
		if err := b.recall.DeleteRange([]byte{space}, []byte{space + 1}, nil); err != nil {
			return err
		}
	}
	return b.blind.Set(keyLayout, []byte{layoutVersion}, nil)
}
