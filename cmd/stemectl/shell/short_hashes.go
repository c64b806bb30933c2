package shell

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// hashKind is the annotation by which a command or a flag says what kind of hash it
// takes. Short ones are expanded before the command runs, so it sees only full ones.
const hashKind = "stemectl_hash_kind"

// HashArgument annotates a command whose first argument is a hash.
func HashArgument(kind v1.HashKind) map[string]string {
	return map[string]string{hashKind: string(kind)}
}

// HashFlag marks flags of a command that hold a hash, or a list of them.
func HashFlag(cmd *cobra.Command, kind v1.HashKind, names ...string) {
	for _, name := range names {
		if err := cmd.Flags().SetAnnotation(name, hashKind, []string{string(kind)}); err != nil {
			panic(err) // the command has no such flag
		}
	}
}

// TakesHash reports whether HashFlag has marked a flag.
func TakesHash(flag *pflag.Flag) bool { return flag.Annotations[hashKind] != nil }

// Hash reads an argument or a flag that HashArgument or HashFlag has marked.
func Hash(text string) assertion.Hash {
	hash, err := assertion.ParseHash(text)
	if err != nil {
		panic(err) // it is not marked, or expandHashes would have refused it
	}
	return hash
}

// Hashes is Hash for a list.
func Hashes(texts []string) (hashes []assertion.Hash) {
	for _, text := range texts {
		hashes = append(hashes, Hash(text))
	}
	return hashes
}

// OptionalHash is Hash for a flag that may be empty, which gives nil.
func OptionalHash(text string) *assertion.Hash {
	if text == "" {
		return nil
	}
	return new(Hash(text))
}

// Agent is Hash for the id of an agent.
func Agent(text string) assertion.AgentID { return assertion.AgentID(Hash(text)) }

// expandHashes replaces the short hashes in a command's arguments and flags.
func (a *App) expandHashes(cmd *cobra.Command, args []string) (err error) {
	if kind := cmd.Annotations[hashKind]; kind != "" && len(args) > 0 {
		err = a.expandAll(cmd, v1.HashKind(kind), args[:1])
	}
	cmd.Flags().Visit(func(flag *pflag.Flag) {
		if kind := flag.Annotations[hashKind]; err == nil && kind != nil && flag.Value.String() != "" {
			if err = a.expandFlag(cmd, v1.HashKind(kind[0]), flag.Value); err != nil {
				err = fmt.Errorf("--%s: %w", flag.Name, err)
			}
		}
	})
	return err
}

func (a *App) expandFlag(cmd *cobra.Command, kind v1.HashKind, value pflag.Value) error {
	if list, ok := value.(pflag.SliceValue); ok {
		texts := list.GetSlice()
		if err := a.expandAll(cmd, kind, texts); err != nil {
			return err
		}
		return list.Replace(texts)
	}
	hash, err := a.ExpandHash(cmd, kind, value.String())
	if err != nil {
		return err
	}
	return value.Set(hash.String())
}

// expandAll expands hashes in place.
func (a *App) expandAll(cmd *cobra.Command, kind v1.HashKind, texts []string) error {
	for i, text := range texts {
		hash, err := a.ExpandHash(cmd, kind, text)
		if err != nil {
			return err
		}
		texts[i] = hash.String()
	}
	return nil
}

func (a *App) ExpandHash(cmd *cobra.Command, kind v1.HashKind, text string) (assertion.Hash, error) {
	if hash, err := assertion.ParseHash(text); err == nil {
		return hash, nil
	}
	c, err := a.Client()
	if err != nil {
		return assertion.Hash{}, err
	}
	defer c.Close()
	// The command's own consistency, so that a local read needs no leader. One
	// without these flags gets the zero values, which are the default.
	var want client.Consistency
	want.Level, _ = cmd.Flags().GetString("consistency")
	want.MaxStale, _ = cmd.Flags().GetDuration("max-stale")
	want.MinIndex, _ = cmd.Flags().GetUint64("min-index")
	want.ClusterID, _ = cmd.Flags().GetString("cluster-id")
	hash, err := c.ExpandHashAt(cmd.Context(), kind, text, want)
	malformed := new(assertion.Error)
	// A name is taken only to read: anybody can choose one, so it must not decide whom a command acts on.
	if reads := cmd.Flags().Lookup("consistency") != nil; reads && kind == v1.HashOfAgent && errors.As(err, &malformed) {
		hash, err = agentCalled(cmd.Context(), c, text, want, err)
	}
	if errors.As(err, &malformed) {
		return hash, Usage(err)
	}
	return hash, err
}

// SourceArg reads a source that is given by its hash, full or short, or by its name.
func (a *App) SourceArg(cmd *cobra.Command, text string) (assertion.Hash, error) {
	if hash, err := assertion.ParseHash(text); err == nil {
		return hash, nil
	}
	c, err := a.Client()
	if err != nil {
		return assertion.Hash{}, err
	}
	defer c.Close()
	return c.FindSource(cmd.Context(), text)
}
