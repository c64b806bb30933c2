package prose

// These are the reasons of the supersessions by which a node undoes the updates of a text when its source is
// retracted, and redoes them when it is reinstated. They tell those from an administrator's own rulings, so
// they are part of the log's format.
const (
	UpdateUndone = "the text that had updated it was retracted"
	UpdateRedone = "the text that had updated it was reinstated"
)
