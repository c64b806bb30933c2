package exporter

import "github.com/stemedb/stemedb/assertion"

// An export of all subjects and predicates moves the data, so it has the claims that wait for a review, marked as
// such. A selection may be published, so it only counts them. A transition is in effect whatever a reviewer thinks
// of it, and is therefore exported even if it is hidden. The exception is a rejected one in a selection.

// withheld reports whether the content defence keeps a claim out of the export.
func (x *exportRun) withheld(c *assertion.Claim) bool {
	switch {
	case x.deprecated[c.Hash]:
		return true
	case c.Review == assertion.ReviewPending:
		return !c.Transition() && x.narrowed()
	case c.Review == assertion.ReviewRejected:
		return !c.Transition() || x.narrowed()
	}
	return false
}

// findHidden goes through the selected claims that wait for a review or were rejected.
func (x *exportRun) findHidden() error {
	x.rejections, x.deprecated = map[assertion.Hash]bool{}, map[assertion.Hash]bool{}
	for _, state := range []assertion.Review{assertion.ReviewPending, assertion.ReviewRejected} {
		for after, more := (assertion.Position{}), true; more; {
			claims, further, err := x.view.Reviews(state, after, exportPage)
			if err != nil {
				return err
			}

			for _, c := range claims {
				after = c.Commit.Position
				if err := x.noteHidden(c); err != nil {
					return err
				}
			}
			more = further && len(claims) > 0
		}
	}
	return nil
}

func (x *exportRun) noteHidden(c *assertion.Claim) error {
	if !x.about(c.Subject, c.Predicate) {
		return nil
	}

	rejected := c.Review == assertion.ReviewRejected
	if rejected && c.Transition() && x.withheld(c) {
		if err := x.withholdParent(c); err != nil {
			return err
		}
	}

	switch {
	case c.Commit.Index <= x.Since:
		return x.noteLaterRejection(c)
	case !x.withheld(c):
		x.rejections[c.Hash] = rejected
	case !x.narrowed(): // the export has the block of the rejection
		return nil
	case rejected:
		x.header.LeftOut.Rejected++
	default:
		x.header.LeftOut.Waiting++
	}
	x.needNewestFormat()
	return nil
}

// withholdParent keeps a claim out that would count again without a transition.
func (x *exportRun) withholdParent(transition *assertion.Claim) error {
	kept, err := x.kept(*transition.ParentHash)
	if err != nil || !kept {
		return err
	}

	parent, err := x.view.Get(*transition.ParentHash)
	if err != nil || parent.Stage.Visible() {
		return err
	}

	x.deprecated[parent.Hash] = true
	x.header.LeftOut.Rejected++
	return nil
}

// noteLaterRejection takes a claim that an earlier export may have had.
func (x *exportRun) noteLaterRejection(c *assertion.Claim) error {
	if c.Review != assertion.ReviewRejected {
		return nil
	}

	reviews, err := x.view.ReviewsOf(c.Hash)
	if n := len(reviews); n > 0 && reviews[n-1].Commit.Index > x.Since {
		x.rejections[c.Hash] = true
		x.needNewestFormat()
	}
	return err
}
