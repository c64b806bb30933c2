package cli

import (
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/creack/pty"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// library returns a small program whose commands write into got how they were called.
func library(got *string) *cobra.Command {
	command := func(use, short string, flags ...string) *cobra.Command {
		cmd := &cobra.Command{Use: use, Short: short, RunE: func(cmd *cobra.Command, args []string) error {
			*got = fmt.Sprint(strings.TrimPrefix(cmd.CommandPath(), "lib "), " ", args)
			cmd.Flags().Visit(func(flag *pflag.Flag) { *got += " " + flag.Name + "=" + flag.Value.String() })
			if len(args) > 0 && args[0] == "books" {
				return fmt.Errorf("there is no %q", args[0])
			}
			return nil
		}}
		for _, name := range flags {
			cmd.Flags().String(name, "", "")
		}
		cmd.Flags().Bool("undo", false, "")
		return cmd
	}
	root, book := &cobra.Command{Use: "lib"}, &cobra.Command{Use: "book", Aliases: []string{"books"}}
	root.PersistentFlags().StringP("output", "o", "", "")
	book.AddCommand(command("list", "List the books"), FlagArguments(command("register", "", "title"), "title"))
	loans := FlagArguments(command("loans", "List the loans", "reader"), "reader")
	loans.AddCommand(command("overdue", ""))
	root.AddCommand(book, loans, command("link A B", ""), command("get ID", ""), command("open FILE", ""),
		FlagArguments(command("rate", "", "title", "stars", "reason"), "title", "stars"))
	find := command("find WORD", "")
	TakesAnyWord(find)
	root.AddCommand(find)
	root.PersistentFlags().String("token", "", "")
	root.SetOut(io.Discard)
	root.SetErr(io.Discard)
	return root
}

func TestGrammar(t *testing.T) {
	g := Grammar{
		Phrases: map[string]string{"book": "book register", "books": "book list", "book add": "book register", "link remove": "link --undo", "score": "rate"},
		Flags:   map[string][]string{"-m": {"--note", "--reason"}, "-f": {"--file"}},
		Shapes:  map[string]*regexp.Regexp{"FILE": regexp.MustCompile(`\.txt$`), "NUMBER": regexp.MustCompile(`^\d+$`)},
		Secrets: []string{"--token"},
		IsTyped: func(*cobra.Command) bool { return true },
		Corrections: []Correction{
			{Typed: "rate TITLE NUMBER stars", CarryOut: true, Meant: []string{"rate TITLE NUMBER"}},
			{Typed: "give NUMBER to TITLE EXTRA", CarryOut: true, Meant: []string{"rate TITLE NUMBER"}},
			{Typed: "rate|mark --stars=NUMBER", CarryOut: true, Meant: []string{"rate any NUMBER"}},
			{Typed: "rate FIRST SECOND NUMBER", Meant: []string{"rate FIRST+SECOND NUMBER"}},
			{Typed: "praise|love TITLE --because=WHY", Meant: []string{"rate TITLE STARS --reason WHY"}, Note: "Five is best."},
			{Typed: "score all NUMBER", Refuse: true, Meant: []string{"rate TITLE NUMBER"}},
		},
	}
	for _, tc := range []struct{ line, want string }{
		// Arguments stand for the flags that are not given.
		{"rate Emma 4", "rate [Emma 4] stars=4 title=Emma"},
		{"rate 4 --title Emma", "rate [4] stars=4 title=Emma"},
		{"rate Emma 4 --title Emma", "too many arguments beside --title"},
		{"rate Emma 4 5", "expects [TITLE] [STARS], but got 3"},
		{"open --file a.txt", "open [a.txt]"},
		{"open -f=a.txt", "open [a.txt]"},

		// A guess is carried out only if it is no valid line, and all of it is used.
		{"rate Emma 4 stars", "rate [Emma 4] stars=4 title=Emma"},
		{"-ojson give 4 to Emma --reason= --token=s --undo", "rate [Emma 4] output=json reason= stars=4 title=Emma token=s undo=true"},
		{"give 4 to Emma --loudly", "unknown"},
		{"give 4 to Emma twice", "unknown command"},
		{"give 4 to", "unknown command"},
		{"give 4 to list", "unknown command"},
		{"mark --stars 4", "rate [any 4] stars=4 title=any"},
		{"--stars 4 rate", "rate [] stars=4"},

		// Flags keep their values, and a negative number is none.
		{"rate Emma -4.5 --undo", "rate [Emma -4.5] stars=-4.5 title=Emma undo=true"},
		{"-o json rate --reason -1 -.5", "rate [-.5] output=json reason=-1 title=-.5"},
		{"rate -ojson Emma", "rate [Emma] output=json title=Emma"},
		{"rate --reason -- Emma", "rate [Emma] reason=-- title=Emma"},
		{"rate -- --undo", "rate [--undo] title=--undo"},
		{"rate Emma --reason", "flag needs an argument"},
		{"rate Emma -x", "unknown shorthand flag"},
		{"rate Emma -=", "unknown shorthand flag"},
		{"rate -m dull", "rate [] reason=dull"},
		{"score --undo Emma -m=dull -1", "rate [Emma -1] reason=dull stars=-1 title=Emma undo=true"},

		// Nouns take the usual verbs, before or after them.
		{"book ls", "book list []"},
		{"books", "book list []"},
		{"list books", "book list []"},
		{"books new Emma", "book register [Emma] title=Emma"},
		{"create book Emma", "book register [Emma] title=Emma"},
		{"loans list Ada", "loans [Ada] reader=Ada"},
		{"link rm a b", "link [a b] undo=true"},
		{"book Emma", "book register [Emma] title=Emma"},
		{"book --title Emma", "book register [] title=Emma"},

		// What is valid as it stands is not rephrased.
		{"link -- remove a", "link [remove a]"},
		{"score -- list 4", "rate [list 4] stars=4 title=list"},
		{"book -- Emma", "book register [Emma] title=Emma"},
		{"rate --title list", "rate [] title=list"},
		{"find list", "find [list]"},
		{"link --undo a remove", "link [a remove] undo=true"},
		{"book", ""},
		{"help book", ""},
		{"get books", "there is no \"books\"\n\nDid you mean this?\n  lib book list"},

		// A verb is not stored as a name.
		{"link remove a", "put -- before it:\n  lib link -- remove a"},
		{"score undo 4 -m dull", "put -- before it:\n  lib rate --reason dull -- undo 4"},
		{"link rm list b", "put -- before it:\n  lib link --undo -- list b"},
		{"rate help", ""},

		// An error gives the whole line, without secrets.
		{"rtae it's 4 -m dull --token t --odd x", "Did you mean this?\n  lib rate 'it'\\''s' 4 --reason dull\n"},
		{"opne Emma", "Did you mean this?\n  lib open FILE\n"},
		{"opne a.txt", "Did you mean this?\n  lib open a.txt\n"},
		{"rate Jane Eyre 4 -o json", "Did you mean this?\n  lib rate 'Jane Eyre' 4 --output json"},
		{"praise Emma --because wit", "Did you mean this?\n  lib rate Emma STARS --reason wit\nFive is best."},
		{"love --stars 5 --because wit", "Did you mean this?\n  lib rate TITLE 5 --reason wit\n"},
		{"score all 5", "nothing was done"},

		// A mistyped command does not become an argument.
		{"book lsit", "Did you mean this?\n  lib book list\n"},
		{"loans overdu", "Did you mean this?\n  lib loans overdue\n"},
		{"loans delete", `unknown command "delete"`},
		{"overdu --undo", "Did you mean this?\n  lib loans overdue --undo\n"},
		{"book rate", "Did you mean this?\n  lib rate\n"},
	} {
		var got string
		if err := g.Run(t.Context(), library(&got), strings.Fields(tc.line)); err != nil && (tc.want == "" || !strings.Contains(err.Error(), tc.want)) {
			t.Errorf("%s: %v, want %q", tc.line, err, tc.want)
		} else if err == nil && got != tc.want {
			t.Errorf("%s ran %q, want %q", tc.line, got, tc.want)
		}
	}
}

func TestGrammarInAScript(t *testing.T) {
	g := Grammar{
		Phrases:          map[string]string{"link remove": "link --undo", "add": "rate"},
		Guesses:          map[string]string{"rate add": "rate", "rate list": "book list"},
		Corrections:      []Correction{{Typed: "rate all REST...", Refuse: true, Meant: []string{"book list"}}},
		IsTyped:          Typed,
		RefusedInScripts: func(cmd *cobra.Command, args, _ []string) bool { return cmd.Name() == "link" && args[0] == "list" },
	}
	for _, tc := range []struct{ line, want string }{
		// A line that runs is taken as it stands.
		{"link remove a", "link [remove a]"},
		{"rate list --stars 4", "rate [list] stars=4 title=list"},
		{"rate add 4", "rate [add 4] stars=4 title=add"},
		{"add rate 4", "rate [rate 4] stars=4 title=rate"},
		{"rate help", "rate [help] title=help"},
		{"rate all 4", "rate [all 4] stars=4 title=all"},

		// One that would not run is read as a person's.
		{"link remove a b", "link [a b] undo=true"},
		{"rate add list 4", "rate [list 4] stars=4 title=list"},
		{"rate list", "book list []"},
		{"rate add --title a --stars 4", "rate [] stars=4 title=a"},
		{"loans list", "loans []"},
		{"rate all 4 5", "nothing was done"},

		{"link list a", "nothing was done"},
		{"link -- list a", "link [list a]"},
	} {
		var got string
		if err := g.Run(t.Context(), library(&got), strings.Fields(tc.line)); err != nil {
			got, _, _ = strings.Cut(err.Error(), ",")
		}
		if got != tc.want {
			t.Errorf("%s gives %q, want %q", tc.line, got, tc.want)
		}
	}
}

func TestALineIsTypedOnlyIfNothingIsRedirected(t *testing.T) {
	ours, terminal, err := pty.Open()
	if err != nil {
		t.Fatal(err)
	}
	defer ours.Close()
	defer terminal.Close()
	null, err := os.Open(os.DevNull)
	if err != nil {
		t.Fatal(err)
	}
	defer null.Close()
	streams := []*os.File{terminal, null}
	for redirected := range 8 {
		cmd := &cobra.Command{}
		cmd.SetIn(streams[redirected&1])
		cmd.SetOut(streams[redirected>>1&1])
		cmd.SetErr(streams[redirected>>2])
		if got := Typed(cmd); got != (redirected == 0) {
			t.Errorf("with the streams %03b redirected, Typed is %v", redirected, got)
		}
	}
}
