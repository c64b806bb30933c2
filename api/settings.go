package api

import (
	"net/http"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
)

func settingsRoute() route {
	return route{
		method: http.MethodGet, path: "/v1/admin/settings", access: auth.Admin, handler: (*Server).settings,
		id: "settings", tag: tagOperations, summary: "The effective settings of this node", description: "Secrets are masked.",
		answers: []answerDoc{{http.StatusOK, "Each setting, and where its value comes from.", v1.MediaJSON, "SettingsResponse"}},
	}
}

func (s *Server) settings(c *call) error {
	out := v1.SettingsResponse{Settings: s.config.Settings}
	if out.Settings == nil {
		out.Settings = []v1.Setting{}
	}
	return s.ok(c, out)
}
