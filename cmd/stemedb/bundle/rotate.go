package bundle

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// What can be rotated.
const (
	theAuthority = "authority"
	theGossipKey = "gossip-key"
)

// rotating lists what the unfinished rotation replaces.
func (f *folder) rotating() (what []string) {
	if len(f.Authorities) > 1 {
		what = append(what, theAuthority)
	}
	if len(f.GossipKeys) > 1 {
		what = append(what, theGossipKey)
	}
	return what
}

// rotate takes the next step, if one is requested. The first adds the new secrets to the old ones,
// the second puts them in front, where they are used, and the third drops the old ones.
func (f *folder) rotate(ctx context.Context, r Request) (err error) {
	what := slices.Compact(slices.Sorted(slices.Values(r.Rotate)))
	switch {
	case len(what) == 0:
		return nil
	case slices.ContainsFunc(what, func(name string) bool { return name != theAuthority && name != theGossipKey }):
		return fmt.Errorf("--rotate %s: give %s, %s or both", strings.Join(r.Rotate, ","), theAuthority, theGossipKey)
	case f.Serial == 0:
		return fmt.Errorf("%s has not been prepared, so there is nothing to rotate", f.dir)
	case f.Step > 0 && !slices.Equal(what, f.rotating()):
		return fmt.Errorf("another rotation is at step %d of 3: finish it first, with --rotate %s", f.Step, strings.Join(f.rotating(), ","))
	case f.Step > 0 && !r.Force:
		if err := f.checkInstalled(ctx); err != nil {
			return err
		}
	}
	f.Step, f.Issued = (f.Step+1)%3, nil
	switch f.Step {
	case 1:
		if slices.Contains(what, theGossipKey) {
			f.GossipKeys = append(f.GossipKeys, newSecret())
		}
		if slices.Contains(what, theAuthority) {
			f.Authorities = append(f.Authorities, f.Authorities[0]+1)
			f.made, err = newAuthority()
		}
	case 2:
		slices.Reverse(f.Authorities)
		slices.Reverse(f.GossipKeys)
	default:
		f.Authorities, f.GossipKeys = f.Authorities[:1], f.GossipKeys[:1]
	}
	return err
}

// checkInstalled asks every node for its certificate, which shows whether it has a bundle of the current step.
func (f *folder) checkInstalled(ctx context.Context) error {
	if f.Kubernetes != nil {
		return fmt.Errorf("the next step would cut off pods that have not taken step %d, and they cannot be asked from here: "+
			"once all have been restarted with the present secret, add --force", f.Step)
	}
	var errs []error
	for _, m := range f.Nodes {
		if seen, err := look(ctx, m.url()); err != nil {
			errs = append(errs, fmt.Errorf("%s cannot be asked: %w", m.Name, err))
		} else if !slices.Contains(f.Issued, seen.certificate) {
			errs = append(errs, fmt.Errorf("%s does not use %s", m.Name, f.path(m.Name+".bundle")))
		}
	}
	if len(errs) == 0 {
		return nil
	}
	return fmt.Errorf("the next step would cut off nodes that have not taken step %d:\n%w\nInstall their bundles, or --remove those that are gone. "+
		"If they have taken it but cannot be asked from here, add --force", f.Step, errors.Join(errs...))
}

// nextStep tells the operator how a rotation goes on.
func (f *folder) nextStep() string {
	install, force := "Install the bundles with `stemedb setup`, one node at a time.", ""
	if f.Kubernetes != nil {
		install, force = "Restart the pods with `kubectl rollout restart`, and wait until all are ready.", " --force"
	}
	if f.Step == 0 {
		return "This is the last step of the rotation. " + install + " If the CA was replaced, give clients the new ca.pem, which no longer has the old one."
	}
	clients := ""
	if f.Step == 1 && len(f.Authorities) > 1 {
		clients = " Give every client the new " + f.path("ca.pem") + "."
	}
	return fmt.Sprintf("The rotation is at step %d of 3. %s%s Then run: stemedb prepare %s --rotate %s%s", f.Step, install, clients, f.dir, strings.Join(f.rotating(), ","), force)
}
