package httpapi

import (
	"fmt"
	"log/slog"
	"net/http"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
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

func logLevelRoute() route {
	return route{
		method: http.MethodGet, path: "/v1/admin/log_level", access: auth.Admin, handler: (*Server).logLevel,
		id: "logLevel", tag: tagOperations, summary: "The least severe level that this node logs",
		answers: []answerDoc{{http.StatusOK, "The level.", v1.MediaJSON, "LogLevel"}},
	}
}

func (s *Server) logLevel(c *call) error {
	return s.ok(c, v1.LogLevel{Level: strings.ToLower(s.config.LogLevel.Level().String())})
}

func setLogLevelRoute() route {
	return route{
		method: http.MethodPost, path: "/v1/admin/log_level", access: auth.Admin, handler: (*Server).setLogLevel,
		id: "setLogLevel", tag: tagOperations, summary: "Change the level of this node's log", description: "Until the node starts again.",
		body:    &bodyDoc{description: "The level.", media: []string{v1.MediaJSON}, schemas: []string{"LogLevel"}, example: `{"level":"debug"}`},
		answers: []answerDoc{{http.StatusOK, "The level.", v1.MediaJSON, "LogLevel"}},
		codes:   append(bodyCodes(), assertion.CodeInvalidJSON, assertion.CodeInvalidField),
	}
}

func (s *Server) setLogLevel(c *call) error {
	var want v1.LogLevel
	if err := strictBody(c, &want); err != nil {
		return err
	}
	var level slog.Level
	if err := level.UnmarshalText([]byte(want.Level)); err != nil {
		return &assertion.Error{Code: assertion.CodeInvalidField, Field: "level", Detail: fmt.Sprintf("%.40q is no level", want.Level), Fix: "use debug, info, warn or error"}
	}
	was := s.config.LogLevel.Level()
	s.config.LogLevel.Set(level)
	s.config.Logger.WarnContext(c.Request().Context(), "the level of the log was changed", "from", was.String(), "to", level.String(), "by", auth.Actor(c.key))
	if level != was && c.store != nil { // a node that recovers has only its log to say so
		s.recordAct(c, assertion.AuditEvent{Topic: assertion.ActNode, Action: "log_level", Target: s.node(), Detail: strings.ToLower("from " + was.String() + " to " + level.String())})
	}
	return s.logLevel(c)
}
