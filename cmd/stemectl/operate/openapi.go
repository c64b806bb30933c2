package operate

import (
	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func OpenAPICommand(a *shell.App) *cobra.Command {
	return shell.Document(a, "openapi", "Print the OpenAPI document of the HTTP API", "/openapi.json")
}
