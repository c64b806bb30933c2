package servers

import (
	"context"
	"net/http"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// changeAPIKey creates a key, writes with it, and then rotates or revokes it.
func (u *user) changeAPIKey(ctx context.Context) error {
	key, err := u.db().CreateAPIKey(ctx, v1.KeyRequest{Role: assertion.RoleWrite, SubjectPrefix: oneOf(u.random, "", ownPrefix)})
	if err != nil {
		return err
	}
	u.apiKeys[key.Secret] = http.StatusOK

	if _, err := u.set(ctx, u.sdk(key.Secret, u.machines...), u.newSubject(), "open"); err != nil {
		return err
	}

	delete(u.apiKeys, key.Secret) // it may or may not work if the change fails
	if oneIn(u.random, 2) {
		rotated, err := u.db().RotateAPIKey(ctx, key.ID, 0)
		if err != nil {
			return err
		}
		u.apiKeys[rotated.Secret] = http.StatusOK
	} else if _, err := u.db().RevokeAPIKey(ctx, key.ID); err != nil {
		return err
	}
	u.apiKeys[key.Secret] = http.StatusUnauthorized
	return nil
}

// changeSigningKey rotates or revokes one of the first two shared keys.
func (u *user) changeSigningKey(ctx context.Context) error {
	i := u.random.IntN(2)
	if oneIn(u.random, 2) {
		return u.runf(ctx, "signing-keys rotate %s %s --keep", sharedKeys[i], sharedKeys[i+2])
	}
	return u.runf(ctx, "signing-keys revoke %x --after %d", signingKey(sharedKeys[i]).Public(), 1+u.random.Uint64N(u.transport.newestIndex()))
}

func (u *user) eraseShared(ctx context.Context) error {
	claim, err := u.anyClaim(ctx)
	if err != nil {
		return err
	}

	hash := claim.hash.String()
	target := oneOf(u.random, hash, hash, "--subject "+oneOf(u.random, sharedSubjects...), "--source "+oneOf(u.random, sharedSources...))
	return u.runf(ctx, "erase %s --reason ticket --yes", target)
}

// erasePerson uses a new name as a subject, as a value and in a search, and then erases it.
func (u *user) erasePerson(ctx context.Context) error {
	name := u.unique(erasedStem)
	u.unerased = append(u.unerased, name)

	_, err := u.writer(u.db(), u.name+"-register").SetMany(ctx, []client.Row{
		{Subject: name, Predicate: "colour", Value: []string{"red", "green"}},
		{Subject: oneOf(u.random, sharedSubjects...), Predicate: "keeper", Value: assertion.Reference(name)},
	})
	if err != nil {
		return err
	}
	if _, err := u.get(u.anyMachine(), "/v1/search?q="+name); err != nil {
		u.notef("%s: %v", u.name, err)
	}

	time.Sleep(upTo(u.random, 2*time.Second))
	return u.finishErasures(ctx)
}

// finishErasures erases the names that are due, including those whose erasure has failed before.
func (u *user) finishErasures(ctx context.Context) error {
	for len(u.unerased) > 0 {
		if err := u.runf(ctx, "erase --subject %s --reason ticket --yes", u.unerased[0]); err != nil {
			return err
		}
		u.unerased = u.unerased[1:]
	}
	return nil
}

func (u *user) backUp(ctx context.Context) error {
	kind := ""
	if u.backedUp {
		kind = oneOf(u.random, "", "--log-only", "--log-only")
	}
	if err := u.runf(ctx, "backup create --dir %s-backups %s", u.name, kind); err != nil {
		return err
	}
	u.backedUp = true
	return nil
}

func (u *user) checkBackups(ctx context.Context) {
	if !u.backedUp {
		return
	}
	u.count("check: folders of backups")
	if err := u.runf(ctx, "backup verify --dir %s-backups", u.name); err != nil {
		u.failf("the backups of %s cannot be verified: %v", u.name, err)
	}
}
