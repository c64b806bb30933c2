package transport

import "github.com/hashicorp/raft"

const (
	// maxAppendBytes bounds an append, unless a single entry is larger. It is the most that a broken
	// connection can waste, and a follower applies nothing of an append until it has all of it.
	maxAppendBytes = 1 << 20
	// entryOverhead is about what raft's encoding adds to an entry.
	entryOverhead = 80
	// fullAppend is raft's default for MaxAppendEntries. An append of so many entries may have more behind it.
	fullAppend = 64
)

// sizeOf is about how many bytes entries take in a message.
func sizeOf(entries ...*raft.Log) int {
	size := 0
	for _, entry := range entries {
		size += len(entry.Data) + len(entry.Extensions) + entryOverhead
	}
	return size
}

// resize makes an append hold as many entries as fit into maxAppendBytes. Raft counts only entries,
// so its appends are either too large for a slow link or too small to fill a distant one.
//
// The request must be changed in place. After a success, raft takes the entries of the request that
// it passed as stored, and goes on after the last of them. Sending a shortened copy would commit
// entries that the follower does not have (TestRaftCountsOnlyTheEntriesThatWereSent).
func resize(member raft.ServerID, request *raft.AppendEntriesRequest, rules *RaftRules) {
	size := 0
	for i, entry := range request.Entries {
		size += sizeOf(entry)
		if size > maxAppendBytes && i > 0 {
			request.Entries = request.Entries[:i]
			return
		}
	}
	if len(request.Entries) < fullAppend || rules.Entry == nil {
		return
	}
	entries := request.Entries
	for {
		entry := rules.Entry(entries[len(entries)-1].Index + 1)
		if entry == nil || size+sizeOf(entry) > maxAppendBytes {
			break
		}
		size += sizeOf(entry)
		entries = append(entries, entry)
	}
	// If this node has stepped down meanwhile, the entries may be those of its successor.
	if rules.Replicates(member, request.Term) {
		request.Entries = entries
	}
}
