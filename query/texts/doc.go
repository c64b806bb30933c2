// Package texts prepares what a client must sign to store a text (PrepareText), to state what a model
// found in it (Extract), or to forget something (PrepareForget). It also says which updates a change of a source undoes
// or redoes (FollowStatus).
//
// A conversation is a text that grows. Its passages say which message they belong to (package chat), so a
// call stores only the messages that are missing, whatever became of earlier calls (conversation*.go). New words
// under the id of a stored message replace it (conversation_edits.go), and bring back no erased value (extract_erased.go).
// An erased message also stays out of the overlapping histories that have no name (conversation_erased.go).
//
// A passage is unread until a client has voted on it, which it does once a reply on it was accepted. So a model may read
// it several times, and no later reading brings back a claim that was withdrawn. A prompt keeps to one budget (extract_material.go).
//
// The assistant is a witness of what it has done or seen, but never withdraws what a person said (extract_assistant.go).
// A person's later word replaces it, whether that is extracted or stated directly (Overruled).
//
// Forgetting is planned only here: clients check, sign and send the records in the order of forget_records.go. A person
// may ask for it in a conversation (extract_forget.go, forget_request.go), but no document or assistant can. Erasing a fact
// takes its messages (forget_facts.go), and erasing a message takes its copies (forget_copies.go).
//
// It writes nothing, holds no key and calls no model. The invariants of package query apply.
//
// Edge cases:
//   - A note of one passage is read again if a text with the same source has updated it since.
//   - An unnamed call that repeats the beginning of a stored conversation adds nothing, unless it dates its last
//     message differently.
//   - An edited message keeps its time, unless the history has dropped all that followed it. Edits of a forgotten or
//     erased message are not stored.
//   - Quotations are compared without case, spacing and punctuation, except between digits.
//   - A repeated value keeps its end, unless a person updates it without one.
//   - An old text's addition disputes a newer fact, unless the same agent has stated that fact as an update.
//   - When forgetting, a value of one or two characters counts only beside a word of the predicate, or in the
//     assistant's replies to the statement and the request. The next turn finishes an interrupted request.
//   - A value that had ended only because a forgotten text was newer becomes current again.
package texts
