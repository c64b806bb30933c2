package assertion

import "slices"

// JudgeBy makes a history of keys decide which of the claim's signatures count, and for whom.
func (c *Claim) JudgeBy(keys *KeyHistory) {
	c.Keys, c.Void = keys, keys != nil
	for i := 0; keys != nil && i < len(c.Signatures); i++ {
		if !c.VoidSignature(i) {
			c.Void = false
		} else if c.Transition() && c.SignatureCommits[i] == c.Commit {
			c.Void = true
			return
		}
	}
}

// VoidSignature reports whether a revocation has voided one of the claim's signatures.
func (c *Claim) VoidSignature(i int) bool {
	return c.Keys != nil && c.Keys.Voiding(c.Signatures[i].AgentID, c.SignatureCommits[i].Position, c.Hash) != nil
}

// DropVoidSignatures leaves only the signatures that count. A void claim keeps all, as evidence.
func (c *Claim) DropVoidSignatures() {
	for i := len(c.Signatures) - 1; i >= 0 && c.Keys != nil && !c.Void; i-- {
		if c.VoidSignature(i) {
			c.Signatures, c.SignatureCommits = slices.Delete(c.Signatures, i, i+1), slices.Delete(c.SignatureCommits, i, i+1)
		}
	}
}

// Voice returns the agent that one of the claim's signatures speaks for. It returns false if the
// signature is void, or if an earlier one speaks for the same agent.
func (c *Claim) Voice(i int) (AgentID, bool) {
	if c.Keys == nil {
		return c.Signatures[i].AgentID, true
	}
	voice := c.Keys.Voice(c.Signatures[i].AgentID)
	for earlier := range i {
		if c.Keys.Voice(c.Signatures[earlier].AgentID) == voice && !c.VoidSignature(earlier) {
			return voice, false
		}
	}
	return voice, !c.VoidSignature(i)
}

// HasVoice reports whether an agent is among the signers, with any key of its line.
func (c *Claim) HasVoice(agent AgentID) bool {
	voice := c.Keys.Voice(agent)
	return slices.ContainsFunc(c.Signatures, func(s Signature) bool { return c.Keys.Voice(s.AgentID) == voice })
}

// StandsOtherwise reports whether two histories judge one of the claim's signatures differently.
func (c *Claim) StandsOtherwise(a, b *KeyHistory) bool {
	for i := range c.Signatures {
		key, at := c.Signatures[i].AgentID, c.SignatureCommits[i].Position
		if a.Voice(key) != b.Voice(key) || (a.Voiding(key, at, c.Hash) == nil) != (b.Voiding(key, at, c.Hash) == nil) {
			return true
		}
	}
	return false
}
