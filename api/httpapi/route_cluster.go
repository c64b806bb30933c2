package httpapi

import (
	"context"
	"fmt"
	"net/http"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
)

func clusterRoute() route {
	return route{
		method: http.MethodGet, path: "/v1/cluster", access: auth.Status, handler: (*Server).cluster,
		id: "cluster", tag: tagCluster, summary: "The cluster as this node sees it",
		answers: []answerDoc{{http.StatusOK, "Members, leader, lag and digest", v1.MediaJSON, "Cluster"}},
		codes:   []string{v1.CodeRecovering},
	}
}

func (s *Server) cluster(c *call) error {
	if err := c.ready(); err != nil {
		return err
	}
	status := c.store.Cluster(c.Request().Context())
	if status.Members == nil {
		status.Members = []v1.Member{}
	}
	status.BackupError = auth.BackupErrorFor(c.key, status.BackupError)

	setIndex(c, status.AppliedIndex)
	return s.ok(c, status)
}

// Members are those that this node knows, without a charge or a check of rights. The console compares them to learn
// whether a page is out of date.
func (s *Server) Members(ctx context.Context) []v1.Member {
	store := s.attached.Load().store
	if store == nil {
		return nil
	}
	return store.Cluster(ctx).Members
}

func nodeKeysRoute() route {
	return readRoute(noParameters, query.Reader.NodeKeys, route{
		path: "/v1/cluster/keys", access: auth.Read, scope: noSubject, endpoint: "node_keys",
		weight: smallWeight, citesAll: always,
		id: "nodeKeys", tag: tagCluster, summary: "The keys that nodes sign with",
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "NodeKeysResponse"}},
	})
}

func autopilotRoute() route {
	return route{
		method: http.MethodGet, path: "/v1/cluster/autopilot", access: auth.Admin, handler: (*Server).autopilot,
		id: "autopilot", tag: tagCluster, summary: "The leader's judgement of the members",
		answers: []answerDoc{{http.StatusOK, "Health of each member, and how many may be lost.", v1.MediaJSON, "Autopilot"}},
		codes:   []string{v1.CodeNoLeader, v1.CodeStopping, v1.CodeRecovering, v1.CodeNodeRemoved, v1.CodeOutcomeUnknown, v1.CodeTimeout},
	}
}

func (s *Server) autopilot(c *call) error {
	if err := c.ready(); err != nil {
		return err
	}
	judged, err := c.store.Autopilot(c.waitContext())
	if err != nil {
		return err
	}
	return s.ok(c, judged)
}

func joinRoute() route {
	return changeMembers(actionJoin, route{
		id: "joinMember", summary: "Add a node", description: "A node that is started with `join` adds itself; this adds one that runs at `cluster_addr`, also one that was removed and kept its data. It becomes a non-voter, and a voter when it has been healthy for a while.",
	}, `{"node":"n4","cluster_addr":"127.0.0.1:18482"}`)
}

func removeRoute() route {
	return changeMembers(actionRemove, route{
		id: "removeMember", summary: "Remove a node for good", description: "Refused where the voters that are left and keep up would be no majority. A removed node serves nothing any more and does not join by itself.",
	}, `{"node":"n4"}`)
}

func promoteRoute() route {
	return changeMembers(actionPromote, route{
		id: "promoteMember", summary: "Make a non-voter a voter now", description: "Refused for a node that does not answer, is far behind, or is a read replica by its setting.",
	}, `{"node":"n4"}`)
}

func demoteRoute() route {
	return changeMembers(actionDemote, route{
		id: "demoteMember", summary: "Make a voter a non-voter", description: "It goes on serving, and stays a non-voter until it is promoted. Refused for the leader, and where the voters that are left and keep up would be no majority.",
	}, `{"node":"n4"}`)
}

func transferRoute() route {
	return changeMembers(actionTransfer, route{
		id: "transferMember", summary: "Hand the leadership over", description: "To `node`, or to the voter that is furthest along. Writes wait for some milliseconds.",
	}, `{"node":"n2"}`)
}

func raiseFormatRoute() route {
	return changeMembers(actionRaiseFormat, route{
		id: "raiseFormat", summary: "Write the newest command format", description: "The cluster's log goes over to the newest format of commands that every member understands. There is no way back: older versions of stemedb cannot be members any more. Refused while a member is not known to understand the newest one.",
	}, `{}`)
}

func snapshotRoute() route {
	return changeMembers(actionSnapshot, route{
		id: "snapshotMember", summary: "Take a snapshot", description: "On `node`, or the answering one, so that its log can be truncated. It costs hard links, not a copy.",
	}, `{}`)
}

// The actions of POST /v1/cluster/{action}.
const (
	actionJoin        = "join"
	actionRemove      = "remove"
	actionPromote     = "promote"
	actionDemote      = "demote"
	actionTransfer    = "transfer"
	actionSnapshot    = "snapshot"
	actionRaiseFormat = "raise_format"
)

// changeMembers completes the route of a change of the membership.
func changeMembers(action string, r route, example string) route {
	r.method, r.path, r.access, r.tag = http.MethodPost, "/v1/cluster/"+action, auth.Admin, tagCluster
	r.description += " Any node passes it to where it belongs. Repeating it is safe."
	r.body = &bodyDoc{description: "What to change.", media: []string{v1.MediaJSON}, schemas: []string{"ClusterChange"}, example: example}
	r.answers = []answerDoc{{http.StatusOK, "Done, or so already.", v1.MediaJSON, "ClusterChanged"}}
	r.codes = append(bodyCodes(), assertion.CodeInvalidJSON, v1.CodeClusterChangeInvalid, v1.CodeMemberNotFound, v1.CodeQuorumAtRisk, v1.CodeMembershipConflict,
		v1.CodeNoLeader, v1.CodeOutcomeUnknown, v1.CodeStopping, v1.CodeRecovering, v1.CodeNodeRemoved, v1.CodeTimeout)
	r.handler = func(s *Server, c *call) error {
		var want v1.ClusterChange
		if err := strictBody(c, &want); err != nil {
			return err
		}
		if err := checkChange(action, want); err != nil {
			return err
		}
		if err := c.ready(); err != nil {
			return err
		}
		changed, err := c.store.ChangeMembers(c.waitContext(), s.caller(c), action, want)
		if err != nil {
			return err
		}
		setIndex(c, changed.Index)
		return s.ok(c, changed)
	}
	return r
}

// checkChange refuses a change that lacks what its action needs.
func checkChange(action string, c v1.ClusterChange) error {
	bad := func(field, detail string) error {
		return &fault.Error{Code: v1.CodeClusterChangeInvalid, Field: field, Detail: detail, Fix: "see /docs for the fields of this action"}
	}
	switch {
	case action == actionRaiseFormat:
		if c != (v1.ClusterChange{}) {
			return bad("", "raise_format is about the whole cluster and takes nothing")
		}
	case c.Node == "" && action != actionTransfer && action != actionSnapshot:
		return bad("node", fmt.Sprintf("%s needs the name of a node", action))
	case (c.ClusterAddr != "") != (action == actionJoin):
		return bad("cluster_addr", "join needs the node-to-node address (host:port), and nothing else takes it")
	case c.Force && action == actionSnapshot:
		return bad("force", "there is nothing to force about a snapshot")
	}
	return nil
}
