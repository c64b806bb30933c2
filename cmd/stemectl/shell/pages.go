package shell

import (
	"context"
	"io"
	"slices"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// WantsAll reports whether a command is to list everything: it writes to a file, and has got neither a limit nor a cursor.
func (a *App) WantsAll(cmd *cobra.Command) bool {
	return a.OutputFile(cmd) != "" && !slices.ContainsFunc([]string{"limit", "cursor", "after"}, cmd.Flags().Changed)
}

// Pages says how the pages of a list make one response.
type Pages[T any] struct {
	// Next points to the cursor in a page, which is empty in the last one.
	Next func(page *T) *string
	// Append adds the entries of a later page to the first.
	Append func(all, page *T)
}

// PagesOf is for a response with one list. fields points to that list and to the cursor.
func PagesOf[T, E any](fields func(page *T) (*[]E, *string)) Pages[T] {
	return Pages[T]{
		Next: func(page *T) *string {
			_, next := fields(page)
			return next
		},
		Append: func(all, page *T) {
			list, _ := fields(all)
			more, _ := fields(page)
			*list = append(*list, *more...)
		},
	}
}

// Read returns the page that a query asks for, and if whole is set also all that follow.
func (p Pages[T]) Read(ctx context.Context, whole bool, q client.Query, read func(context.Context, client.Query) (*T, error)) (*T, error) {
	if whole && q.Limit == 0 {
		q.Limit = v1.MaxLimit
	}
	all, err := read(ctx, q)
	if err != nil {
		return nil, err
	}

	for next := p.Next(all); whole && *next != ""; {
		q.Cursor = *next
		page, err := read(ctx, q)
		if err != nil {
			return nil, err
		}
		p.Append(all, page)
		*next = *p.Next(page)
	}
	return all, nil
}

// Call asks the cluster for one page, or for all if the command WantsAll, and shows the result.
func (p Pages[T]) Call(a *App, cmd *cobra.Command, method func(*client.Client, context.Context, client.Query) (*T, error), q client.Query, table func(io.Writer, *T)) error {
	return Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*T, error) {
		return p.Read(ctx, a.WantsAll(cmd), q, func(ctx context.Context, q client.Query) (*T, error) { return method(c, ctx, q) })
	}, table)
}
