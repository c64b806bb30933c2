package clitest

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/internal/text/unixtime"
)

func TestTheReferenceExplainsEachThingOnce(t *testing.T) {
	group := &cobra.Command{Use: "pet", Short: "Keep pets", Example: "  zoo pet feed"}
	for _, verb := range []string{"feed", "wash"} {
		cmd := &cobra.Command{
			Use:     verb,
			Short:   "Summary of " + verb,
			Long:    "Summary of " + verb + ".\n\nDetails of " + verb + ".",
			Example: "  zoo pet " + verb,
			Run:     func(*cobra.Command, []string) {},
		}
		cmd.Flags().String("at", "", "when to begin: "+unixtime.Forms)
		cmd.Flags().Bool("all", false, verb+" every pet")
		group.AddCommand(cmd)
	}
	root := &cobra.Command{Use: "zoo", Short: "Run a zoo"}
	root.AddCommand(group)

	page := reference(root, Elsewhere{Commands: map[string]string{"zoo pet wash": "[Baths](baths.md)"}})
	for _, text := range []string{
		"zoo pet feed",
		"Summary of feed",
		"Details of",
		"Summary of wash.\nSee [Baths](baths.md).",
		"Commands: [feed](#zoo-pet-feed), [wash](#zoo-pet-wash).",
		"| `--at string` | when to begin ([forms](#times)) |",
		"As in [pet feed](#zoo-pet-feed): `--at`.",
		"| `--all` | feed every pet |",
		"| `--all` | wash every pet |",
	} {
		if n := strings.Count(page, text); n != 1 {
			t.Errorf("%q stands %d times in:\n%s", text, n, page)
		}
	}
}
