package servers

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/archive"
	"github.com/stemedb/stemedb/cmd/stemectl/imports"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/cmd/stemectl/write"
	"github.com/stemedb/stemedb/internal/process/cli"
)

// user does one thing at a time, and remembers what the cluster has acknowledged.
type user struct {
	*cluster

	name   string
	random *rand.Rand
	serial int // makes names and values that were not used before

	claims   []sharedClaim
	stored   []assertion.Hash    // claims that only an erasure may remove
	answers  map[string][]string // the answers that each of the user's own subjects may have
	apiKeys  map[string]int      // the status that a request with each secret must get
	past     []pastRead
	unerased []string // names that may be stored, and whose erasure was not acknowledged
	backedUp bool
}

func newUsers(c *cluster) []*user {
	for _, file := range sharedKeys {
		must(client.SaveKey(file, signingKey(file)))
	}

	var users []*user
	for i, name := range []string{"ann", "bob"} {
		random := rand.New(rand.NewPCG(c.plan.seed, uint64(2+i)))
		users = append(users, &user{cluster: c, name: name, random: random, answers: map[string][]string{}, apiKeys: map[string]int{}})
	}
	return users
}

// signingKey returns the same key for the same name.
func signingKey(name string) ed25519.PrivateKey {
	seed := sha256.Sum256([]byte(name))
	return ed25519.NewKeyFromSeed(seed[:])
}

// work draws actions until over is closed. Any of them may fail, by a fault or because of the other user.
func (u *user) work(ctx context.Context, over <-chan struct{}) {
	for {
		u.do(ctx, oneOf(u.random, u.plan.actions...))

		select {
		case <-over:
			return
		case <-time.After(oneOf(u.random, 0, upTo(u.random, 2*time.Second))):
		}
	}
}

func (u *user) do(ctx context.Context, a action) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()

	if err := a.run(u, ctx); err != nil {
		u.notef("%s: FAILED to %v: %v", u.name, a, err)
		u.count("actions that failed or were refused")
		return
	}
	u.count("action: " + a.name)
}

// unique returns a word that no user has had before.
func (u *user) unique(stem string) string {
	u.serial++
	return fmt.Sprint(stem, u.name, u.serial)
}

func (u *user) anyMachine() *machine { return oneOf(u.random, u.machines...) }

func (u *user) db() *client.Client { return u.sdk(rootSecret, u.machines...) }

var commands = map[string]func(*shell.App) *cobra.Command{
	"alias": write.AliasCommand, "assert": write.AssertCommand, "backup": archive.BackupCommand, "erase": archive.EraseCommand,
	"gold": write.GoldCommand, "imports": imports.ImportsCommand, "load": imports.LoadCommand, "predicate": write.PredicateCommand,
	"reopen": write.ReopenCommand, "retract": write.RetractCommand, "settle": write.SettleCommand,
	"signing-keys": write.SigningKeysCommand, "source": write.SourceCommand, "vote": write.VoteCommand,
}

// stemectl runs a command line whose arguments contain no spaces, and returns its JSON.
func (u *user) stemectl(ctx context.Context, line string) ([]byte, error) {
	args := strings.Fields(line)
	root, app := shell.NewRoot()
	defer app.Close()
	app.ClientOptions = []client.Option{u.transport.option()}
	root.AddCommand(commands[args[0]](app))

	var out bytes.Buffer
	root.SetIn(strings.NewReader(""))
	root.SetOut(&out)
	root.SetErr(os.Stdout)
	root.SetArgs(append(args, "--json", "--api-key", rootSecret, "--url", strings.Join(urlsOf(u.machines), ",")))

	u.notef("%s: stemectl %s", u.name, line)
	err := cli.Execute(ctx, root)
	u.notef("%s: exit code %d: %.400s", u.name, shell.ExitCode(err), bytes.Join(bytes.Fields(out.Bytes()), []byte(" ")))
	return out.Bytes(), err
}

// runf is stemectl for a command whose output does not matter.
func (u *user) runf(ctx context.Context, format string, args ...any) error {
	_, err := u.stemectl(ctx, fmt.Sprintf(format, args...))
	return err
}

// writeFile writes an input of a command, and returns its path.
func (u *user) writeFile(name, content string) string {
	path := u.name + "-" + name
	u.notef("%s: %s holds %q", u.name, path, content)
	must(os.WriteFile(path, []byte(content), 0o600))
	return path
}
