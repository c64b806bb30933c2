// Code generated from /openapi.json by `make generate`. DO NOT EDIT.

export interface paths {
    "/debug/pprof/{profile}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * A profile of this node
         * @description For `go tool pprof`: profile, trace, allocs, block, goroutine, goroutineleak, heap, mutex, threadcreate. The two first take `seconds`. With authentication on: the role admin.
         */
        get: operations["profile"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/docs": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * This document as a page for people
         * @description With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["docs"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/livez": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Is the process alive
         * @description 200 as long as the process answers, also while it recovers.
         */
        get: operations["livez"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/metrics": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Metrics in Prometheus' text format
         * @description With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["metrics"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/openapi.json": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * This document
         * @description With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["openapi"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/readyz": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Should the node receive requests
         * @description Recovered, a member, digest in agreement, its own key and the root key in the log, and able to answer default reads. A node stays ready through an election, but fails within ten seconds when it is cut off from the leader or far behind. When not ready, the problem's `checks` say why.
         */
        get: operations["readyz"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/admin/circuit_breakers": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The circuit breakers
         * @description Those that are open or half-open, and those with failures in the last minute, as this node knows. With authentication on: the role admin.
         */
        get: operations["circuitBreakers"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/admin/circuit_breakers/{agent}/reset": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Close a circuit breaker
         * @description On every node, a moment later. With authentication on: the role admin.
         */
        post: operations["resetCircuitBreaker"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/admin/gold": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The gold labels and seeds
         * @description With authentication on: the role admin.
         */
        get: operations["goldLabels"];
        put?: never;
        /**
         * State the right answer to a question
         * @description A gold label moves the trust in the agents that had claimed something on the question before. With `removed` it is taken back. With authentication on: the role admin.
         */
        post: operations["gold"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/admin/log_level": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The least severe level that this node logs
         * @description With authentication on: the role admin.
         */
        get: operations["logLevel"];
        put?: never;
        /**
         * Change the level of this node's log
         * @description Until the node starts again. With authentication on: the role admin.
         */
        post: operations["setLogLevel"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/admin/quarantine": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The claims that the content defence keeps out of answers
         * @description With what it found in each, and its reviews. With authentication on: the role reviewer or admin.
         */
        get: operations["quarantine"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/admin/quarantine/{hash}/approve": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Approve a quarantined claim
         * @description From now on answers show it and its signers are voices; the past stays as it was known. With authentication on: the role reviewer or admin.
         */
        post: operations["approveClaim"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/admin/quarantine/{hash}/reject": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Reject a quarantined claim
         * @description Answers go on leaving it out. A later review may take this back. With authentication on: the role reviewer or admin.
         */
        post: operations["rejectClaim"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/admin/revocations": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Revoke a signing key from a point in the log, or correct that point
         * @description Everything that the key signed behind the point is void, including successions and what those successors signed. What it retracted comes back. With authentication on: the role admin.
         */
        post: operations["revokeSigningKey"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/admin/settings": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The effective settings of this node
         * @description Secrets are masked. With authentication on: the role admin.
         */
        get: operations["settings"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/admin/sign-outs": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * End all sign-ins of a person
         * @description Every console session that the person opened with single sign-on ends, on all nodes. The person can sign in again as long as the identity provider and the rules allow it, and API keys that they created stay valid. With authentication on: the role admin.
         */
        post: operations["signOutPerson"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/admin/successions": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Name the successor of a signing key that is lost or revoked
         * @description It replaces a successor that an administrator named before. With authentication on: the role admin.
         */
        post: operations["nameSuccessor"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/admission/status": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * What an agent may do
         * @description Its trust and tier, the proof of work that its next assertion takes (none with authentication on), what is left of its quota and of the sender's as this node knows, and its circuit breaker. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["admissionStatus"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/answer": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The answer to a question
         * @description The value or values that answer the question, their rivals, the sources behind each, what was true before, a verdict, and the reason. Every other route that answers a question gives the same answer. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["answer"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/assert": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Store one signed claim
         * @description The claim is stored on a quorum before the answer. The same content again by the same signer answers `exists`; by another signer it answers `cosigned`. A request whose outcome is unknown may be repeated as it is. With `parent_hash` the claim is a lifecycle transition of its parent and must share a signer with it, or come with an admin key. With `supersessions`, signed ones, the claim takes the place of others: all of it is done, or nothing. What the content defence quarantines is stored, answers leave it out, and the answer is 202. If the source does not say just what was written, the answer has `counts: false` and `why_not`. To set a value, as the SDKs' `set` does, sign the claim with `"stemedb:complete": true` and a new random text as `"stemedb:event"` in its `source_metadata`. It then replaces all that its signer has given for that source on the question. The claims of a list have the same timestamp, and the event's text as `"stemedb:list"` too. To unset, set the Reference `stemedb:unknown`. Retry with the same signed claims. With authentication on: the role write or admin.
         */
        post: operations["assert"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/assert/batch": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Store many signed claims
         * @description Without `unchanged_since`, lines are independent: one that is refused does not touch the others. Results come in the order of the lines. At most 1000 claims and 8 MiB. With the header `X-Vouch: true` and a key that may both write and review, or without authentication, the built-in rules of the content defence only flag the claims. As the header `Accept-Post` of the answer says, the claims may also be canonical bytes in `application/cbor-seq`, which is cheaper. Those are answered with `created` in the place of most results. With the header `Prefer: return=minimal`, the results have no warnings, hints or replaced values, and do not say whether a claim counts. With authentication on: the role write or admin.
         */
        post: operations["assertBatch"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/assert/prepare": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Canonical bytes and hash to sign
         * @description For clients without a CBOR encoder: checks everything about the claim but its signatures, normalises it, and returns the bytes that an Ed25519 signature of version 2 covers. Stores nothing. A batch, as for `/v1/assert/batch`, is answered with `results`, one for each claim. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        post: operations["prepare"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/assertions/{hash}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * One claim by its hash
         * @description With signatures, votes, lifecycle, supersessions, source and position in the log, whatever its stage. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["assertion"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/audit/acts": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Who did what to the cluster
         * @description The audit events in the replicated log, newest first. With a filter, a page may be short or empty although more follows. With authentication on: the role auditor or admin.
         */
        get: operations["auditActs"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/audit/queries": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Who read what
         * @description Reads that came with an API key or named an agent in X-Agent-Id, newest first. A watch is recorded when it begins. A record with `gap` stands for a time from which reads may be missing. Each node keeps a limited number of its own records, and `nodes` says from when they are complete. With a filter, a page may be short or empty although more follows. With authentication on: the role auditor or admin.
         */
        get: operations["auditQueries"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/audit/query/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * One audited read
         * @description With authentication on: the role auditor or admin.
         */
        get: operations["auditQuery"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/blocks": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The erasures and rejections that keep rows out of editions
         * @description With authentication on: the role auditor or admin.
         */
        get: operations["blocks"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/blocks/check": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Which claims an edition must leave out
         * @description Finds what was erased or rejected, or waits for a review already, whatever its date, class or confidence. Stores nothing. With authentication on: the role write or admin.
         */
        post: operations["checkBlocks"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/blocks/lift": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Let editions state again what was erased
         * @description Brings nothing back by itself. The block of a rejection is lifted by approving the claim. With authentication on: the role admin.
         */
        post: operations["liftBlocks"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/cluster": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The cluster as this node sees it
         * @description With authentication on: the role read-only, write, reviewer, auditor, backup or admin.
         */
        get: operations["cluster"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/cluster/autopilot": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The leader's judgement of the members
         * @description With authentication on: the role admin.
         */
        get: operations["autopilot"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/cluster/backup": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * A backup of this node, as one stream
         * @description A tar archive of segments with the manifest as the last file; docs/reference/backups.md gives the format. The state is that of exactly one log index, and holds every write that was acknowledged before the request unless `consistency` says otherwise. A stream without the manifest is none: it was cut off. A node sends one backup at a time. With authentication on: the role backup or admin.
         */
        get: operations["backup"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/cluster/demote": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Make a voter a non-voter
         * @description It goes on serving, and stays a non-voter until it is promoted. Refused for the leader, and where the voters that are left and keep up would be no majority. Any node passes it to where it belongs. Repeating it is safe. With authentication on: the role admin.
         */
        post: operations["demoteMember"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/cluster/expiry": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * How far expiry has come, and which old claims it holds
         * @description Counts the claims from before the horizon, a page of questions at a time. With `seconds`, it previews another setting and changes nothing. With authentication on: the role admin.
         */
        get: operations["expiry"];
        put?: never;
        /**
         * Let replaced claims expire, or turn that off
         * @description What has expired does not come back. Expiry is no erasure, since current values and some old ones stay. With authentication on: the role admin.
         */
        post: operations["setExpiry"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/cluster/join": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Add a node
         * @description A node that is started with `join` adds itself; this adds one that runs at `cluster_addr`, also one that was removed and kept its data. It becomes a non-voter, and a voter when it has been healthy for a while. Any node passes it to where it belongs. Repeating it is safe. With authentication on: the role admin.
         */
        post: operations["joinMember"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/cluster/keys": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The keys that nodes sign with
         * @description With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["nodeKeys"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/cluster/promote": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Make a non-voter a voter now
         * @description Refused for a node that does not answer, is far behind, or is a read replica by its setting. Any node passes it to where it belongs. Repeating it is safe. With authentication on: the role admin.
         */
        post: operations["promoteMember"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/cluster/purge": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Where erased content may still be
         * @description After an erasure every node rewrites its files. This asks each member how far it is, and lists the scheduled backups from before. With authentication on: the role backup or admin.
         */
        get: operations["purgeStatus"];
        put?: never;
        /**
         * Rewrite files that may hold erased content
         * @description Every member that answers checks its files again, and repeats at once what has failed. The answer does not wait for that. Repeating it is safe. With authentication on: the role admin.
         */
        post: operations["purge"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/cluster/raise_format": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Write the newest command format
         * @description The cluster's log goes over to the newest format of commands that every member understands. There is no way back: older versions of stemedb cannot be members any more. Refused while a member is not known to understand the newest one. Any node passes it to where it belongs. Repeating it is safe. With authentication on: the role admin.
         */
        post: operations["raiseFormat"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/cluster/remove": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Remove a node for good
         * @description Refused where the voters that are left and keep up would be no majority. A removed node serves nothing any more and does not join by itself. Any node passes it to where it belongs. Repeating it is safe. With authentication on: the role admin.
         */
        post: operations["removeMember"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/cluster/restore": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Put records of a backup into the log
         * @description For `stemectl backup restore`, which reads them from a backup. Signatures are verified as always; quotas, proofs of work and the content defence do not apply, and what the defence had decided on a claim comes with its record. It only adds: where the newest entry counts (sources and their status, labels, seeds, reviews) one that the cluster has stays. A decision or alias is added only if it continues the history that the cluster has, unless a decision asks to overrule that. An API key that it has takes only the revisions that follow its own, and a revoked key stays revoked. An administrator's decisions count as those of the key that restores. Erasures are the exception: those of the backup apply here too, and what this cluster has erased stays erased. Repeating it is safe. With authentication on: the role admin.
         */
        post: operations["restore"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/cluster/snapshot": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Take a snapshot
         * @description On `node`, or the answering one, so that its log can be truncated. It costs hard links, not a copy. Any node passes it to where it belongs. Repeating it is safe. With authentication on: the role admin.
         */
        post: operations["snapshotMember"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/cluster/transfer": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Hand the leadership over
         * @description To `node`, or to the voter that is furthest along. Writes wait for some milliseconds. Any node passes it to where it belongs. Repeating it is safe. With authentication on: the role admin.
         */
        post: operations["transferMember"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/concepts/aliases": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The aliases that hold
         * @description With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["aliases"];
        put?: never;
        /**
         * Join two names of one entity
         * @description Questions are read under all names of their subject, and values with either name are equal. A warning says if that affects several predicates, or both values and subjects. With `predicate`, the alias only makes two values of that predicate equal. With `removed` the alias is taken back, and `still_joined_by` says if others still join the names. Repeating an alias that a load has made keeps it from being ended by a later one. With authentication on: the role reviewer or admin.
         */
        post: operations["alias"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/concepts/aliases/batch": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Set or remove many aliases
         * @description They are stored in order, and one that is refused does not touch the others. At most 1000 aliases and 8 MiB. With authentication on: the role reviewer or admin.
         */
        post: operations["aliasBatch"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/concepts/{path}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * One entity: its names, predicates and place
         * @description The path may be a concept path (`scheme://a/b`) or any name. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["concept"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/conflicts": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The questions on which sources disagree
         * @description Every question whose status is Agreed or Contested, or whose decision is challenged, once, under the main names of its subject and predicate, with its answer. The read waits until the list has caught up with the log. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["conflicts"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/conflicts/recurring": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The pairs of values that recur in disputes
         * @description Counts in how many waiting disputes each two values stand against each other. POST /v1/concepts/aliases makes two values equal, and the canonical one is shown. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["recurring"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/constraints": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * What a subject must use, must not use and requires
         * @description Resolves the predicates `must_use`, `forbidden` and `requires` together: every thing they name with a verdict, reasons, and the conflict between them. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["constraints"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/correct/prepare": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * What to sign in order to correct claims
         * @description Returns the claims that a correction withdraws, and the date, period and marks with which the new ones take their place. Check the plan, sign it, and send it to `/v1/assert`. Changes nothing. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        post: operations["prepareCorrection"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/decisions": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The questions that are settled
         * @description With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["decisions"];
        put?: never;
        /**
         * Settle a question, or reopen it
         * @description Every answer to the question shows the decision first, together with the lens's own winner. Without `value` the question is open again. `by` is free text; answers show the API key of the request next to it, as `authority`. With `last_decision`, the decision is refused if the question's last one is another when the log entry is applied. `value` and `also` are the whole answer. If the predicate has many values, they are accepted or denied, earlier decisions on other values stay, and the rest is judged by the evidence. With `valid_until`, which must lie in the future, the question is open again from then on. A decision on a list cannot end. The header `X-Verbatim: true` stores a decision from an export as it is. With authentication on: the role reviewer or admin.
         */
        post: operations["settle"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/decisions/batch": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Make several decisions together
         * @description Each is an ordinary decision with `last_decision`. Those whose condition fails are left out, and the others are stored in one log entry. With authentication on: the role reviewer or admin.
         */
        post: operations["settleAll"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/decisions/history": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Who decided what: every decision and reopening, newest first
         * @description With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["decisionHistory"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/decisions/preview": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * What preferring a source would decide
         * @description Proposes to settle each disputed or tied question on the value that a source gives, and says which are left out and why. Nothing is stored: send the decisions to POST /v1/decisions/batch. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["decisionPreview"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/decisions/report": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * How lenses and sources would have done on the decisions
         * @description Counts the wins and losses of each lens, and of each source for each predicate, and offers the best as standing rules. A source that has not been tested on answers like those that it would overturn is a candidate instead, with the questions to decide next. Nothing is stored: to accept an offer, send its descriptions to PATCH /v1/predicates. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["decisionReport"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/decisions/undo": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Undo a decision, and those that were made together with it
         * @description Each question gets back the decision that stood before, or is reopened. A question on which somebody has decided since is left as it is. With authentication on: the role reviewer or admin.
         */
        post: operations["undoDecision"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/diff": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * What changed between two times
         * @description Claims that came or were hidden, superseded or retracted, and answers with another winner, status or decision, under a lens. Without an exact subject the questions come in pages of at most `limit`, each with at most 10 added and removed claims. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["diff"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/directory": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The predicates in use, with examples
         * @description Each predicate with its description, its number of subjects, and some of them with their answers. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["directory"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/epoch": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Declare an epoch
         * @description Signed. Claims name an epoch by its hash. Only the agent of an epoch may supersede it. With authentication on: the role write or admin.
         */
        post: operations["epoch"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/epochs/{hash}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * One epoch
         * @description With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["readEpoch"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/erasures": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Who erased how much, when and why
         * @description With authentication on: the role auditor or admin.
         */
        get: operations["erasures"];
        put?: never;
        /**
         * Erase claims, or a person, for good
         * @description Cannot be undone: try `dry_run` first. Hashes, signatures and times stay. Erasing a subject reads every record, and the request has no time limit. Repeating it is safe, and finishes an erasure that was interrupted. docs/runbooks/erasure.md says what goes. With authentication on: the role admin.
         */
        post: operations["erase"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/export": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Everything signed, as a file that verifies offline
         * @description Streams the claims with all signatures, and what else answers rest on, at one log index, as NDJSON: a header, records, a trailer with counts and hashes. An answer that ends without a trailer is not whole. Claims that wait in quarantine are marked. An export by subject or predicate leaves them out, and counts them. If replaced claims have expired, the header X-Stemedb-Complete-From has the position after which none is missing. docs/reference/export-format.md has the format. With authentication on: the role admin.
         */
        get: operations["export"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/feed": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Every change, in the order of the log
         * @description The feed is the same on every node: what continues from `next`, here or elsewhere, misses and repeats nothing. A page of large events is shorter than `limit`; continue until a page is empty. A claim that the content defence hides is not in it; its approval is, as an event of the kind `decision`. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["feed"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/find": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The subjects whose answers meet conditions
         * @description Conditions test the value that a table's cell shows, which is the first of a tie, and not single claims. Conditions, sorting and `total` cover all subjects; if a limit such as that on time ends the search, the response says `truncated`. Give `where`, `sort`, or both. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["find"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/follow": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Where a path of predicates leads from a subject
         * @description Each hop has its answer, and each chain the verdict of its weakest hop. A list forks a chain, and so does the rival of a disputed answer. If a limit ends the walk, the response says `truncated`. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["follow"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/forget/prepare": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * The claims to retract or erase in order to forget something
         * @description Selects a value, a question, a text or one of its passages with the claims extracted from it, or the whole scope of the request. With `records`, the question of a passage selects its whole message, and erasing a fact also takes its messages. Returns the agent's claims, and what others still state. With `records`, it also returns the unsigned records in their order. Read all pages first, then use `/v1/supersede`, `/v1/assert` or `/v1/erasures`. Changes nothing. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        post: operations["prepareForget"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/hashes/{prefix}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The full hash for a short one
         * @description What is signed names full hashes. A key that is restricted to some subjects finds only the hashes in claims on them. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["expandHash"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/health": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * State of this node
         * @description Always 200; the state is in `status`. Load balancers ask `/readyz`.
         */
        get: operations["health"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/imports": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The imports, newest first
         * @description Each comes with its state, its sources, and the editions that it made. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["imports"];
        put?: never;
        /**
         * Record what an import did, make an edition, or undo a step
         * @description Each step is signed by the signer of the claims that it is about (docs/reference/signing.md). A step may be sent again. With authentication on: the role write or admin.
         */
        post: operations["recordImport"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/imports/{hash}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The signed steps of one import
         * @description With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["readImport"];
        put?: never;
        /**
         * Publish or discard what was staged
         * @description Claims, steps, aliases and descriptions that are sent with the header `X-Stage: ID` do not count until that stage is published, and then all at once. The cluster finishes publishing without the client. Repeat the request while the state is `publishing`. With authentication on: the role write, reviewer or admin.
         */
        post: operations["decideStage"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/imports/{hash}/records": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * What an import has stored beside its steps, or what a job owns
         * @description Of a plain import, these are the claims that were sent with the header `X-Import: ID`. Of a stage, they are its aliases, descriptions and editions. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["readImportRecords"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/keys": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The API keys
         * @description Without their secrets, which nobody can see again. `last_used_at` is the last use on any node, to the second. A use on another node takes a few seconds to appear. With authentication on: the role auditor or admin.
         */
        get: operations["listKeys"];
        put?: never;
        /**
         * Create an API key
         * @description The answer holds the secret, this once: only its hash is stored. With authentication on: the role admin.
         */
        post: operations["createKey"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/keys/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post?: never;
        /**
         * Revoke an API key
         * @description For good. Every node that has applied it refuses the key within a quarter of a second. With authentication on: the role admin.
         */
        delete: operations["revokeKey"];
        options?: never;
        head?: never;
        /**
         * Change an API key
         * @description Fields that are absent stay. Binding and scope of a key are for good. `"sources": []` and `"max_class": ""` clear its limits. With authentication on: the role admin.
         */
        patch: operations["updateKey"];
        trace?: never;
    };
    "/v1/keys/{id}/rotate": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Give an API key a new secret
         * @description The old secret is accepted for `overlap_seconds` more. With authentication on: the role admin.
         */
        post: operations["rotateKey"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/layered": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The answer of each source class
         * @description Each source class resolved on its own, strongest first; the winner of the strongest class with claims is that of the whole. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["layered"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/lenses": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The lenses with their rules and formulas
         * @description With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["lenses"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/lint": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Near names, misfit values, stale and orphaned claims
         * @description A page does a bounded amount of work, so it can be empty and still have a `next_cursor`. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["lint"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/log/checkpoint": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * A signed checkpoint of the history
         * @description The size and root of the Merkle tree over all stored records, signed by this node. docs/reference/signing.md has the formats. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["checkpoint"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/log/consistency": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The proof that one checkpoint extends another
         * @description With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["proveConsistency"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/log/inclusion/{hash}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The proof that a checkpoint includes a claim
         * @description With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["proveInclusion"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/log/records": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Every leaf of the tree, with the record that this node stores for it
         * @description Streams NDJSON: a checkpoint, a line for each leaf and for each record without one, and `{"end":true}`. An answer without that line is not whole. It counts as an export while it runs. With authentication on: the role auditor or admin.
         */
        get: operations["logRecords"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/predicates": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The predicates, and what the data say
         * @description Each with its description, if it has one, and what its newest claims show: subjects, types of value, and spellings that do not fit the description. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["predicates"];
        put?: never;
        /**
         * Replace a predicate's whole schema
         * @description How its values are read and compared: type, unit, one value or many, tolerance, whether evidence ages, and other names that ask for it. It changes no claim. It replaces the whole description, except that the standing rules `prefer` and `lens` stay unless it names them. If it has and names none, it gets those of a name that it takes over from another predicate, except in a stage, or with the header `X-Verbatim: true` or `Prefer: return=minimal`. It is refused if it would change a stored amount or date, or bring back a value that an edition has replaced, except in a stage or with `X-Verbatim`. With `removed` the description is taken back. With authentication on: the role reviewer or admin.
         */
        post: operations["describePredicate"];
        delete?: never;
        options?: never;
        head?: never;
        /**
         * Change a predicate's schema
         * @description A field that is left out stays, and null clears it. A new type drops the fields that cannot go with it. A change under an alias goes to the predicate that has the alias. A name without a schema begins with that of a name that it takes as an alias. It is refused if it would change a stored amount or date, or bring back a value that an edition has replaced. With authentication on: the role reviewer or admin.
         */
        patch: operations["changePredicate"];
        trace?: never;
    };
    "/v1/predicates/check": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Check schemas against what is stored
         * @description Refuses schemas that would change a stored amount or date, or bring back a value that an edition has replaced. Ask before you send schemas in a stage or with `X-Verbatim`. Stores nothing. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        post: operations["checkSchemas"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/query": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Claims, and what a lens makes of them
         * @description Without `lens`: the claims that the filters select, newest first (for a subject prefix by subject, then newest first). With `lens`, subject and predicate must be given exactly; the answer has a `resolution` in addition to the same list, whose claims then carry their `effective_confidence`. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["query"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/revocations": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Let a signing key revoke itself from now on
         * @description The key signs it. What it signed before stays in effect. With authentication on: the role write or admin.
         */
        post: operations["revokeOwnKey"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/search": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Find questions by words
         * @description Searches names, aliases, descriptions, values and titles of sources, whatever their case, separators, accents and word endings, and corrects typing errors. It searches the present state: `as_of` and `known_at` are refused. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["search"];
        put?: never;
        /**
         * Find questions by a vector, by words, or by both
         * @description Finds the questions whose vectors are nearest by cosine, among those of the same length. With words too, the two scores are mixed. Stores nothing. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        post: operations["searchByVector"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/signers/check": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Whether an agent's lost signing key is in the way
         * @description A key replaces and retracts only its own claims. Before a memory stores facts, it asks here whether that would leave a claim in place which the same agent has signed with another key. Changes nothing. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        post: operations["checkSigner"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/signing-keys": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The signing keys that are revoked, have a successor, or are one
         * @description With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["signingKeys"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/skeptic": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * How contested a question is
         * @description Every value of the question with its share of the support, and how much they disagree: `conflict_score` is the entropy of the shares over ln(values), `disagreement` is 1 − the largest share. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["skeptic"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/source-report": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * What each source covers and how it has done, the most reliable first
         * @description Reads every question of one state, and answers in NDJSON: an empty SourceReportLine each second, and then one with the report or an error. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["sourceReport"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/sources": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The registered sources
         * @description With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["sources"];
        put?: never;
        /**
         * Describe a source
         * @description What stands behind a `source_hash`. The newest description counts, but stored `content` stays. With `content` the hash is that of the content. With authentication on: the role write or admin.
         */
        post: operations["registerSource"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/sources/{hash}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * One source with its content
         * @description With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["source"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/sources/{hash}/impact": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * What rests on a source
         * @description The claims on the source, what is derived from them, and which answers would be others without it. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["impact"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/sources/{hash}/reinstate": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Take back the retraction of a source
         * @description The claims on the source count again. With authentication on: the role admin.
         */
        post: operations["reinstateSource"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/sources/{hash}/retract": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Retract a source
         * @description Every claim on the source, earlier and later ones, is left out of answers from now on; the past stays as it was known. With authentication on: the role admin.
         */
        post: operations["retractSource"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/spellings": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * The spellings of names that are in use
         * @description Says under which spelling to write or read subjects, predicates and sources. All other routes take names exactly as they are given. With `labels`, it also finds rows of matched records by their labels. With `exact` and the `labels` for a read, the ids of other imported rows get their labels too. Stores nothing. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        post: operations["spellings"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subjects": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The subjects and their predicates
         * @description `/v1/subjects/{name}` describes one subject, and `/v1/directory` lists the predicates with examples. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["subjects"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subjects/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Everything known of an entity
         * @description Its aliases, the answer for each predicate, narrower subjects, and the questions that have it as a value. `limit` and `cursor` page the three lists together. An unknown name gets empty lists and `did_you_mean`. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["describeSubject"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/successions": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Name the successor of a signing key
         * @description Both keys sign it. The old key may write until it is revoked. With authentication on: the role write or admin.
         */
        post: operations["succeed"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/supersede": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Supersede or retract a claim
         * @description Signed by a signer of the claim, with a reason. What is replaced or retracted is left out of answers from now on; what is refined stays. Nothing is deleted. With authentication on: the role write or admin.
         */
        post: operations["supersede"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/table": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * All answers as a table, with a row for each entity
         * @description Streams one state as NDJSON, a TableLine on each line: the header, a row for each entity under its main name, and the end with the total. A response without the end is incomplete. The other formats have the end in the headers X-Stemedb-Total, X-Stemedb-Next-Cursor, X-Stemedb-Next-After and X-Stemedb-Note. A file is sent once it is complete. CSV is streamed after 32 MiB or 30 s, and with `strict=false` after 64 KiB. Those headers are then trailers, and a failure cuts the connection. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["table"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/texts/extract": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * What to ask a model about passages, and the claims in its reply
         * @description Without `reply`, returns the messages for a chat model, which hold the passages, earlier messages and related answers. With `reply`, checks each quotation and returns the claims to sign. The node calls no model, and stores nothing. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        post: operations["extract"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/texts/prepare": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Cut a text into passages to sign
         * @description Returns a claim for each passage, with a subject in the scope of the request. Search finds passages; tables, disputes and lists of names leave them out. Of a `history`, only the new messages are returned. Stores nothing. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        post: operations["prepareText"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/trace/{hash}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Where a claim comes from
         * @description The chain of parents, derivations and supersessions, with votes, stages and sources. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["trace"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/trust/endorsements": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Endorse another agent
         * @description Signed. An edge of the trust graph; weight 0 takes it back. With authentication on: the role write or admin.
         */
        post: operations["endorse"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/trust/seeds": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Choose the agents that trust flows from
         * @description Replaces the earlier choice. With authentication on: the role admin.
         */
        post: operations["seeds"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/trust/{agent}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * How far an agent is trusted, and why
         * @description With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["trust"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/verdicts": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * How many answers have each verdict, in total, by predicate and by group
         * @description Counts the cells of /v1/table. The counts of all subjects are kept with the list of conflicts, and the read waits until they have caught up with the log. Any others take as long as their table. Counts that would lack an expired answer are refused. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["verdicts"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/vote": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Vote on a claim
         * @description Signed (docs/reference/signing.md). Of an agent's votes on a claim the newest counts. With authentication on: the role write or admin.
         */
        post: operations["vote"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/watch": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Follow changes as server-sent events
         * @description Each event has its position in the log as id: reconnect with Last-Event-ID or `after`, to whatever node, and nothing is missed or repeated, except for replaced claims that have expired meanwhile. The header X-Stemedb-Complete-From and the field `complete_from` of an event then say from where on the stream is complete. Filters select claims, and subject and predicate decisions too; without any, every change is told. With `lens` only changes of the answer to the question are told, after each connect the present one first, with `first`. A stream begins with an id, and a comment is sent after 15 s of silence. A node that is cut off or far behind ends its watches and refuses new ones. With `Accept: text/event-stream` or Last-Event-ID, a 503 comes as the event `problem` with the status 200, so that an EventSource tries again. With authentication on: the role read-only, write, reviewer, auditor or admin.
         */
        get: operations["watch"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
}
export type webhooks = Record<string, never>;
export interface components {
    schemas: {
        /** @description An administrative act in the replicated log. */
        Act: {
            /** @description What was done, such as `create` or `revoke`. */
            action: string;
            /** @description When it was done, in Unix seconds by the clock of the node. */
            at: number;
            by: components["schemas"]["ActorContent"];
            /** @description The name that an alias joins the subject with. */
            canonical?: string;
            /** @description Its place in the log. */
            commit: components["schemas"]["Commit"];
            /** @description More, for people. */
            detail?: string;
            /** @description Unique. The log stores one act for each id. */
            id: string;
            /** @description What it is about, such as `api_key`, `member`, `decision` or `backup`. */
            kind: string;
            /** @description The node that recorded it. */
            node: string;
            /** @description The predicate that it concerns. */
            predicate?: string;
            /** @description Finds the request in the access log. */
            request_id?: string;
            /** @description Set if the act was copied from a backup into the running cluster. It names the API key that did so, on whose word the act rests. */
            restored_by?: string;
            /** @description The subject that it concerns, or a prefix of subjects that ends in `*`. */
            subject?: string;
            /** @description The id, hash or node name of what was acted on. */
            target?: string;
        };
        /** @description Records who did something administrative, and when. It names what was acted on, and holds no values, reasons or secrets. */
        ActContent: {
            /** @description What was done, such as `create` or `revoke`. */
            action: string;
            /** @description When it was done, in Unix seconds by the clock of the node. */
            at: number;
            by: components["schemas"]["ActorContent"];
            /** @description The name that an alias joins the subject with. */
            canonical?: string;
            /** @description More, for people. */
            detail?: string;
            /** @description Unique. The log stores one act for each id. */
            id: string;
            /** @description What it is about, such as `api_key`, `member`, `decision` or `backup`. */
            kind: string;
            /** @description The node that recorded it. */
            node: string;
            /** @description The predicate that it concerns. */
            predicate?: string;
            /** @description Finds the request in the access log. */
            request_id?: string;
            /** @description The subject that it concerns, or a prefix of subjects that ends in `*`. */
            subject?: string;
            /** @description The id, hash or node name of what was acted on. */
            target?: string;
        };
        /** @description Who did an administrative act. */
        ActorContent: {
            /** @description The id of the API key, the person's address, the name of the node, or `operator`. */
            id: string;
            /** @description What the API key or the person was called at the time, or the operator's account on the machine. */
            name?: string;
            /** @description `api_key`, `person` for somebody who signed in through OpenID Connect, `node` for what the cluster does by itself, or `operator` for a command on a stopped node's data or a request to a cluster without API keys. */
            type: string;
        };
        /** @description A page of administrative acts. */
        ActsResponse: {
            /** @description In the order of the log, newest first. */
            acts: components["schemas"]["Act"][];
            /** @description The log index of the state that was read. */
            index: number;
            /** @description Continues the list. It is absent on the last page. */
            next_cursor?: string;
            /** @description The acts that the answering node keeps until the log can take them, which needs a leader. The first page has all that match, newest first. */
            waiting?: components["schemas"]["ActContent"][];
        };
        /** @description Answers GET /v1/admission/status: what an agent may do. */
        AdmissionStatus: {
            agent_id: components["schemas"]["AgentID"];
            /** @description How many of the agent's claims are stored, counted only as far as it matters: at most 50. */
            assertions: number;
            /**
             * @description The state of the agent's circuit breaker. It is absent if this node has no breakers.
             * @enum {string}
             */
            breaker?: "closed" | "open" | "half_open";
            index: number;
            multiplier: number;
            /** @description Absent if this node meters nothing. */
            quota?: components["schemas"]["Quota"];
            /** @description The quota of whoever sends this request. It is absent if this node meters nothing, and for an admin key, to which no quota applies. */
            sender?: components["schemas"]["SenderQuota"];
            /** @enum {string} */
            tier: "untrusted" | "limited" | "verified" | "trusted" | "authority";
            /** @description The trust in the agent over all predicates. It determines `tier` and `multiplier`. */
            trust: number;
            /** @description The proof of work that the next claim needs. It is absent if the claim needs none, or if this node demands none. */
            work?: components["schemas"]["WorkDemand"];
        };
        /** @description An Ed25519 public key, the identity of a signer. Its text form is 64 lower-case hexadecimal digits. */
        AgentID: string;
        /** @description An alias in an answer. */
        Alias: {
            /** @description Follows the rules of a subject, and differs from `canonical`. */
            alias: string;
            /** @description Follows the rules of a subject. */
            canonical: string;
            /** @description The leader's time of the commit, in Unix seconds. */
            committed_at: number;
            /** @description The log index of the commit. */
            log_index: number;
            /** @description Limits the alias to the values of one predicate, under all of its names. Such an alias joins no subjects. UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            predicate?: string;
            /** @description Takes the alias back. */
            removed?: boolean;
        };
        /** @description Joins a name to the canonical name of the same entity, or parts them again. Subjects under either name are read together, and values with either name are equal. */
        AliasContent: {
            /** @description Follows the rules of a subject, and differs from `canonical`. */
            alias: string;
            /** @description Follows the rules of a subject. */
            canonical: string;
            /** @description Limits the alias to the values of one predicate, under all of its names. Such an alias joins no subjects. UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            predicate?: string;
            /** @description Takes the alias back. */
            removed?: boolean;
        };
        AliasInputs: components["schemas"]["AliasContent"][];
        /** @description Answers GET /v1/concepts/aliases. */
        AliasesResponse: {
            aliases: components["schemas"]["Alias"][];
            index: number;
            next_cursor?: string;
        };
        /** @description What StemeDB makes of all the claims on one question. Every route that answers a question gives the same one. */
        Answer: {
            /** @description The rivals of the shown values, strongest first; at most 10. */
            against?: components["schemas"]["AnswerValue"][];
            /** @description Only old evidence keeps the question contested. */
            aged?: boolean;
            /** @description Further values that hold together with `value`; at most 100. */
            also?: components["schemas"]["Object"][];
            /** @description Further claims that contradict no shown value, such as a range around the shown number or the denial of a rival; at most 10. */
            compatible?: components["schemas"]["AnswerValue"][];
            conflict_score: number;
            /** @description `value` does not hold, because its denials outweigh it. */
            denied?: boolean;
            /** @description The support against the shown value, divided by the support for and against it. Of several values it is the largest. The share of an outvoted rival counts too. */
            dissent?: number;
            /** @description What the content defence found in claims for the listed values. */
            findings?: components["schemas"]["Finding"][];
            /** @description The question was asked about a time before this horizon, in a read of many questions. The answer is then empty and truncated, which does not mean that there was none. */
            history_expired?: components["schemas"]["QuestionHorizon"];
            /** @description The lens that ranked the values. */
            lens?: string;
            /** @description The value of the newest evidence, if that contradicts a shown value. In a tie, it may be one of them. */
            newer?: components["schemas"]["Object"];
            /** @description The timestamp of the newest claim that counts, in Unix seconds. */
            newest: number;
            predicate: string;
            /** @description Values that held before, newest first; at most 10. */
            previously?: components["schemas"]["AnswerValue"][];
            /** @description In a sentence or two why this is the answer. */
            reason?: string;
            /** @description The strongest values that do not hold, at most 3. */
            rivals?: components["schemas"]["Object"][];
            /** @description The standing rule of the predicate that chose the values, if one did. */
            rule?: components["schemas"]["StandingRule"];
            /** @description An administrator's decision on the question. */
            settled?: components["schemas"]["Settled"];
            /** @description The part of all support that `value` has, 0 to 1. */
            share: number;
            /** @description The values that answer the question, a decided one first; at most 100. */
            shown?: components["schemas"]["AnswerValue"][];
            /** @description When this database began to give the value, in Unix seconds, if that was asked for. It is the time of a commit, or the bound of a period or a decision. A new verdict or another spelling does not move it. */
            since?: number;
            /**
             * @description Why `since` is absent although it was asked for. With age, ageing or learnt trust made the change. With horizon, the history has expired, and with truncated it is too long to be read.
             * @enum {string}
             */
            since_unknown?: "age" | "horizon" | "truncated";
            /** @description The verdict in fewer grades, ignoring any decision: Unanimous, Agreed, Contested, or NoClaims. A passage is Quoted or Contested. */
            status: string;
            subject?: string;
            /** @description The answer in a few words, such as "20 mg", "peanuts, soy" or "not flu". It is empty if the verdict is none. */
            text?: string;
            /** @description The answer rests on the newest claims only. */
            truncated?: boolean;
            /** @description The unit in the predicate's schema. It applies to values of type Number. */
            unit?: string;
            /** @description Counts the values that did not fit into these lists. */
            unlisted?: number;
            /** @description The count of unlisted values is a lower bound, because the older values of a long history were not counted. */
            unlisted_at_least?: boolean;
            /** @description When the period of the value ends, or the decision for it, in Unix seconds. Of several values it is the first end. It is absent if the decision has no end, or else if a claim gives the value without one. */
            valid_until?: number;
            /** @description The first of the shown values. If the verdict is none, it is the reference stemedb:unknown. */
            value: components["schemas"]["Object"];
            /** @description Counts all distinct values, listed or not. */
            values: number;
            /**
             * @description How well the shown values are supported. Several values take the worst verdict, and an outvoted rival can make it worse. A passage is a quotation, unless a claim that was drawn from it is outdated or disputed.
             * @enum {string}
             */
            verdict?: "confirmed" | "single_source" | "leading" | "disputed" | "tied" | "settled" | "challenged" | "none" | "quotation" | "outdated";
            /** @description Set if `predicate` is a column that passes through a reference, such as advisory.severity. */
            via?: components["schemas"]["Via"];
            voices: number;
        };
        /** @description Answers GET /v1/answer. */
        AnswerResponse: {
            /** @description The rivals of the shown values, strongest first; at most 10. */
            against?: components["schemas"]["AnswerValue"][];
            /** @description Only old evidence keeps the question contested. */
            aged?: boolean;
            /** @description Further values that hold together with `value`; at most 100. */
            also?: components["schemas"]["Object"][];
            /** @description Further claims that contradict no shown value, such as a range around the shown number or the denial of a rival; at most 10. */
            compatible?: components["schemas"]["AnswerValue"][];
            conflict_score: number;
            /** @description `value` does not hold, because its denials outweigh it. */
            denied?: boolean;
            /** @description Similar questions that have claims, if this one has none. */
            did_you_mean?: components["schemas"]["Suggestion"][];
            /** @description The support against the shown value, divided by the support for and against it. Of several values it is the largest. The share of an outvoted rival counts too. */
            dissent?: number;
            /** @description What the content defence found in claims for the listed values. */
            findings?: components["schemas"]["Finding"][];
            /** @description The question was asked about a time before this horizon, in a read of many questions. The answer is then empty and truncated, which does not mean that there was none. */
            history_expired?: components["schemas"]["QuestionHorizon"];
            index: number;
            /** @description What people call the subject, if that is the key of a row of matched records. */
            label?: string;
            /** @description The log index of the last decision or reopening on the question, or 0 if there was none. Send it with a decision, so that it cannot replace one that you have not seen. */
            last_decision?: number;
            /** @description The lens that ranked the values. */
            lens?: string;
            /** @description The narrower subjects that have an answer of their own, in order. */
            narrower?: components["schemas"]["NarrowerAnswer"][];
            /** @description There are more narrower subjects. */
            narrower_truncated?: boolean;
            /** @description The value of the newest evidence, if that contradicts a shown value. In a tie, it may be one of them. */
            newer?: components["schemas"]["Object"];
            /** @description The timestamp of the newest claim that counts, in Unix seconds. */
            newest: number;
            /** @description Questions with claims whose names differ from this one's only in letter case or in the choice among space, _ and -. Their claims are not part of the answer. */
            other_spellings?: components["schemas"]["Suggestion"][];
            predicate: string;
            /** @description Values that held before, newest first; at most 10. */
            previously?: components["schemas"]["AnswerValue"][];
            /** @description In a sentence or two why this is the answer. */
            reason?: string;
            /** @description Present if one was asked for. */
            receipt?: components["schemas"]["Receipt"];
            /** @description The strongest values that do not hold, at most 3. */
            rivals?: components["schemas"]["Object"][];
            /** @description The standing rule of the predicate that chose the values, if one did. */
            rule?: components["schemas"]["StandingRule"];
            /** @description An administrator's decision on the question. */
            settled?: components["schemas"]["Settled"];
            /** @description The part of all support that `value` has, 0 to 1. */
            share: number;
            /** @description The values that answer the question, a decided one first; at most 100. */
            shown?: components["schemas"]["AnswerValue"][];
            /** @description When this database began to give the value, in Unix seconds, if that was asked for. It is the time of a commit, or the bound of a period or a decision. A new verdict or another spelling does not move it. */
            since?: number;
            /**
             * @description Why `since` is absent although it was asked for. With age, ageing or learnt trust made the change. With horizon, the history has expired, and with truncated it is too long to be read.
             * @enum {string}
             */
            since_unknown?: "age" | "horizon" | "truncated";
            /** @description The verdict in fewer grades, ignoring any decision: Unanimous, Agreed, Contested, or NoClaims. A passage is Quoted or Contested. */
            status: string;
            subject?: string;
            /** @description The answer in a few words, such as "20 mg", "peanuts, soy" or "not flu". It is empty if the verdict is none. */
            text?: string;
            /** @description The answer rests on the newest claims only. */
            truncated?: boolean;
            /** @description The unit in the predicate's schema. It applies to values of type Number. */
            unit?: string;
            /** @description Counts the values that did not fit into these lists. */
            unlisted?: number;
            /** @description The count of unlisted values is a lower bound, because the older values of a long history were not counted. */
            unlisted_at_least?: boolean;
            /** @description When the period of the value ends, or the decision for it, in Unix seconds. Of several values it is the first end. It is absent if the decision has no end, or else if a claim gives the value without one. */
            valid_until?: number;
            /** @description The first of the shown values. If the verdict is none, it is the reference stemedb:unknown. */
            value: components["schemas"]["Object"];
            /** @description Counts all distinct values, listed or not. */
            values: number;
            /**
             * @description How well the shown values are supported. Several values take the worst verdict, and an outvoted rival can make it worse. A passage is a quotation, unless a claim that was drawn from it is outdated or disputed.
             * @enum {string}
             */
            verdict?: "confirmed" | "single_source" | "leading" | "disputed" | "tied" | "settled" | "challenged" | "none" | "quotation" | "outdated";
            /** @description Set if `predicate` is a column that passes through a reference, such as advisory.severity. */
            via?: components["schemas"]["Via"];
            voices: number;
        };
        /** @description One source behind a value. */
        AnswerSource: {
            /** @description Present if the name is not the one that was signed, since any writer can choose a title. It is the name that the hash was made from, or the first digits of the hash if that is not known. */
            cited?: string;
            /** @description The claim that counts for this source. */
            claim: components["schemas"]["Hash"];
            /** @description The claim's source_hash. For a claim from a named text, it is the hash of that name. */
            hash: components["schemas"]["Hash"];
            /** @description The source's title or URI, as the claim gives it or as it is registered. Without either, it is the first digits of the hash. */
            name: string;
            /** @description The signing keys of the claim, in the order in which they have signed. Signatures that a revocation has voided are left out. */
            signers?: components["schemas"]["AgentID"][];
            source_class: components["schemas"]["SourceClass"];
            /** @description Who has said it, if the claim was drawn from a message that has a name. */
            speaker?: string;
            timestamp: number;
            /** @description The value as that claim has it, which may be another spelling or unit. */
            wrote: components["schemas"]["Object"];
        };
        /** @description A change of the value or the verdict of an answer. */
        AnswerStep: {
            answer: components["schemas"]["Answer"];
            /** @description When the answer changed, in Unix seconds. The last step of a second has the answer of known_at. */
            at: number;
            /**
             * @description Entry for a log entry, and period if the period of a claim began or ended. With age, ageing or learnt trust had changed the answer by then. With horizon, the answer may be older, but its history has expired.
             * @enum {string}
             */
            cause: "entry" | "period" | "age" | "horizon";
            /** @description The records of that entry which bear on the question, or the claims with that period. They are those that the API key would find in the feed, at most 10. */
            events?: components["schemas"]["Event"][];
            /** @description That of the log entry. */
            log_index?: number;
            /** @description Has the title or the URI of each source that they retract or reinstate, by its hash, if that is known. */
            sources?: {
                [key: string]: string;
            };
            /** @description The time of the next step. The newest one has none. */
            until?: number;
        };
        /** @description One value of an answer, with the sources behind it. */
        AnswerValue: {
            /** @description This stands for "not `value`", and that the sources are those that deny it. */
            denied?: boolean;
            /** @description That of this value by itself. Only shown values have one. */
            dissent?: number;
            /** @description What the content defence found in claims for the value. */
            findings?: components["schemas"]["Finding"][];
            /** @description The timestamp of its newest claim, in Unix seconds. */
            newest: number;
            /** @description The part of all support that it has, 0 to 1. */
            share?: number;
            /** @description The strongest of its sources, at most 5. */
            sources: components["schemas"]["AnswerSource"][];
            /** @description The sum over its voices of confidence, age and the weight of the source class. */
            support: number;
            /** @description The value in words, with its unit, and with "not" before a denied one. */
            text: string;
            value: components["schemas"]["Object"];
            /**
             * @description That of this value by itself. Only shown values have one.
             * @enum {string}
             */
            verdict?: "confirmed" | "single_source" | "leading" | "disputed" | "tied" | "settled" | "challenged";
            /** @description Counts its independent sources. A claim and its declared copies are one. */
            voices: number;
        };
        /** @description Answers POST /v1/assert. The HTTP status is 201 if the claim was created, 202 if it was quarantined, and 200 otherwise. */
        AssertResponse: {
            /** @description False if the source does not say just what was written. If it does, this is true with the status exists, and otherwise absent. */
            counts?: boolean;
            /** @description What the content defence found, if it stopped or marked the claim. */
            findings?: components["schemas"]["Finding"][];
            hash: components["schemas"]["Hash"];
            /** @description How to bring back a claim that exists but was retracted. */
            hint?: string;
            /** @description The log index at which the claim was processed. */
            index: number;
            /** @description The claims that a correction has named and has not withdrawn, because it does not count. */
            kept?: components["schemas"]["Hash"][];
            /** @description The source has too many claims to read them all, so `scopes` is a lower bound. */
            more_scopes?: boolean;
            /** @description The signer's claims from an assistant's words that this one takes the place of. They count until the signer supersedes them, which a memory does at once. */
            overruled?: components["schemas"]["OwnClaim"][];
            /** @description Other claims that a signer of this one has made on the question, which state another value and still count. The newest comes first. */
            own_claims?: components["schemas"]["OwnClaim"][];
            /** @description The values that stop counting, because a signer of this claim gave them for the same source before. What a list replaces is named with its first claim. */
            replaced?: components["schemas"]["OwnClaim"][];
            /** @description Counts the scopes that have claims on a source which is retracted or reinstated. The scope of a subject is what stands before its first slash, and the subjects without one count as one more. */
            scopes?: number;
            /** @description Those that a prefix has covered, in the order of their names. Hash is then zero. */
            sources?: components["schemas"]["CoveredSource"][];
            /** @enum {string} */
            status: "created" | "exists" | "cosigned" | "quarantined";
            /** @description A chain of other aliases that still joins the two names of a removed alias. */
            still_joined_by?: components["schemas"]["AliasContent"][];
            /** @description Present if the claim introduces a name that resembles one in use, if a claim, an alias or a description may do more or less than was meant, or if the names of a removed alias are still joined. */
            warnings?: components["schemas"]["NameWarning"][];
            /** @description Present if `counts` is false. */
            why_not?: components["schemas"]["WhyNot"];
        };
        /** @description A claim in an answer: its content, who signed it, and what the cluster knows about it. */
        Assertion: {
            /** @description The id of the admin API key that authorised this claim, a transition, to change a claim that its signers do not own. */
            authority?: string;
            /** @description The leader's time of the first commit, in Unix seconds. */
            committed_at: number;
            confidence: number;
            derived_from?: components["schemas"]["Hash"][];
            /** @description The confidence after decay to the answer's time. It is present in answers that a lens resolved. */
            effective_confidence?: number;
            epoch?: components["schemas"]["Hash"];
            /** @description What the content defence found in the claim, such as prompt_injection: text that tries to instruct whoever reads it. */
            findings?: components["schemas"]["Finding"][];
            /** @description The content hash, the claim's identity. */
            hash: components["schemas"]["Hash"];
            /** @description The current stage, which is that of the newest transition. */
            lifecycle: components["schemas"]["Lifecycle"];
            /** @description The log index at which the claim was first committed. */
            log_index: number;
            object: components["schemas"]["Object"];
            parent_hash?: components["schemas"]["Hash"];
            /** @description UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            predicate: string;
            /**
             * @description The state of the review, if the content defence quarantined the claim. Answers leave the claim out unless it is approved or include= asks for it.
             * @enum {string}
             */
            review?: "pending" | "approved" | "rejected";
            /**
             * @description False if nobody owns any of the signing keys that signed the claim, and absent otherwise. Anyone could have made such a claim. It was stored before these keys were refused, and it counts as nobody's voice.
             * @enum {boolean}
             */
            signature_valid?: false;
            /**
             * @description The lowest version among the signatures. 1 means that no signature protects the object.
             * @enum {integer}
             */
            signature_version: 1 | 2;
            /** @description In the order in which they were committed. */
            signatures: components["schemas"]["Signature"][];
            source_class: components["schemas"]["SourceClass"];
            source_hash: components["schemas"]["Hash"];
            source_metadata?: Record<string, unknown>;
            /** @description The claim's source is retracted. Such claims are in answers only if include= asks for them. */
            source_retracted?: boolean;
            /** @description The stage in the signed content, which never changes. */
            stated_lifecycle: components["schemas"]["Lifecycle"];
            /** @description UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            subject: string;
            /** @description A later supersession replaces or retracts the claim. Such claims are in answers only if include= asks for them. */
            superseded?: boolean;
            timestamp: number;
            vector?: number[];
            visual_hash?: string;
            /** @description The claim was signed with a key that is revoked, and never counts. Superseded is then set too. A claim that other keys have signed as well just lacks the void signatures. */
            void?: boolean;
        };
        /** @description Answers GET /v1/assertions/{hash}: the claim with everything that bears on it. */
        AssertionDetail: {
            /** @description The id of the admin API key that authorised this claim, a transition, to change a claim that its signers do not own. */
            authority?: string;
            /** @description The leader's time of the first commit, in Unix seconds. */
            committed_at: number;
            confidence: number;
            /** @description The reviews of the claim in log order, if the content defence quarantined it. */
            decisions?: components["schemas"]["Decision"][];
            derived_from?: components["schemas"]["Hash"][];
            /** @description The confidence after decay to the answer's time. It is present in answers that a lens resolved. */
            effective_confidence?: number;
            epoch?: components["schemas"]["Hash"];
            /** @description What the content defence found in the claim, such as prompt_injection: text that tries to instruct whoever reads it. */
            findings?: components["schemas"]["Finding"][];
            /** @description The content hash, the claim's identity. */
            hash: components["schemas"]["Hash"];
            /** @description The log index of the state that answered. */
            index: number;
            /** @description The current stage, which is that of the newest transition. */
            lifecycle: components["schemas"]["Lifecycle"];
            /** @description The log index at which the claim was first committed. */
            log_index: number;
            object: components["schemas"]["Object"];
            parent_hash?: components["schemas"]["Hash"];
            /** @description UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            predicate: string;
            /** @description Supersessions of the type Restores, which take others back. */
            restorations?: components["schemas"]["Supersession"][];
            /**
             * @description The state of the review, if the content defence quarantined the claim. Answers leave the claim out unless it is approved or include= asks for it.
             * @enum {string}
             */
            review?: "pending" | "approved" | "rejected";
            /**
             * @description False if nobody owns any of the signing keys that signed the claim, and absent otherwise. Anyone could have made such a claim. It was stored before these keys were refused, and it counts as nobody's voice.
             * @enum {boolean}
             */
            signature_valid?: false;
            /**
             * @description The lowest version among the signatures. 1 means that no signature protects the object.
             * @enum {integer}
             */
            signature_version: 1 | 2;
            /** @description In the order in which they were committed. */
            signatures: components["schemas"]["Signature"][];
            /** @description What is registered under the claim's source_hash. */
            source?: components["schemas"]["Source"];
            source_class: components["schemas"]["SourceClass"];
            source_hash: components["schemas"]["Hash"];
            source_metadata?: Record<string, unknown>;
            /** @description The claim's source is retracted. Such claims are in answers only if include= asks for them. */
            source_retracted?: boolean;
            /** @description The stage in the signed content, which never changes. */
            stated_lifecycle: components["schemas"]["Lifecycle"];
            /** @description UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            subject: string;
            /** @description A later supersession replaces or retracts the claim. Such claims are in answers only if include= asks for them. */
            superseded?: boolean;
            supersessions: components["schemas"]["Supersession"][];
            timestamp: number;
            /** @description The changes of the lifecycle stage, in log order. */
            transitions: components["schemas"]["Transition"][];
            vector?: number[];
            visual_hash?: string;
            /** @description The claim was signed with a key that is revoked, and never counts. Superseded is then set too. A claim that other keys have signed as well just lacks the void signatures. */
            void?: boolean;
            /** @description The sum of the weights of the votes. */
            vote_weight: number;
            /** @description The newest vote of each agent. */
            votes: components["schemas"]["Vote"][];
        };
        /** @description A claim as it is sent. It needs either `source` or `source_hash`. */
        AssertionInput: {
            /** @description The signer's own confidence in the claim. */
            confidence: number;
            /** @description The claims that this one was concluded from, in the signer's order, without repetition, at most 64. */
            derived_from?: components["schemas"]["Hash"][];
            /** @description The hash of the epoch that the claim belongs to. */
            epoch?: components["schemas"]["Hash"];
            /**
             * @default Proposed
             * @enum {string}
             */
            lifecycle?: "Proposed" | "UnderReview" | "Approved" | "Deprecated" | "Rejected";
            object: components["schemas"]["ObjectInput"];
            /** @description Makes the claim a lifecycle transition of that claim. */
            parent_hash?: components["schemas"]["Hash"];
            /** @description UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            predicate: string;
            signatures?: components["schemas"]["SignatureInput"][];
            /** @description The name or URI of the source, in place of `source_hash`, which is its BLAKE3-256. The hash is signed; the text describes the source if nothing else does. */
            source?: string;
            /**
             * @description The kind of source. PeerReviewed is an alias of Clinical.
             * @default Anecdotal
             * @enum {string}
             */
            source_class?: "Regulatory" | "Clinical" | "Observational" | "Expert" | "Community" | "Anecdotal" | "PeerReviewed";
            source_hash?: components["schemas"]["Hash"];
            /** @description A JSON object of at most 8 KiB that is signed with the claim. Two marks in it make the claim a set. With "stemedb:complete": true, it replaces all earlier values of its signer on its source, even if the predicate has many values. A new random text as "stemedb:event" makes it a new claim, even if the same was stated in that second. The claims of one list have the same text as "stemedb:list". The members valid_from and valid_until give a period, and "denies": true says that the value does not hold. */
            source_metadata?: Record<string, unknown>;
            /** @description Names what the claim is about. Together with `predicate` it forms the question that claims may answer differently. UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            subject: string;
            /** @description Signed supersessions that make room for the claim. Either all of them and the claim are stored, or nothing is. They are not accepted in batches or by prepare. */
            supersessions?: components["schemas"]["SupersessionContent"][];
            /** @description When the claim was made, in Unix seconds. It may be at most 300 seconds ahead of the node's clock. */
            timestamp: number;
            /** @description An embedding with at most 4096 finite components. */
            vector?: number[];
            /** @description The perceptual hash of a picture that shows the claim. */
            visual_hash?: string;
        };
        AssertionInputs: components["schemas"]["AssertionInput"][];
        /** @description A time in which a node may not have recorded all reads. */
        AuditGap: {
            /**
             * @description Dropped if reads came too fast or the disk was in trouble, interrupted if the process ended without closing its audit log, and damaged if the earlier log could not be opened.
             * @enum {string}
             */
            cause: "dropped" | "interrupted" | "damaged";
            /** @description And `until` are Unix seconds. From is 0 if it is not known. */
            from: number;
            /** @description Counts the dropped ones. It is absent if their number is not known. */
            reads?: number;
            until: number;
        };
        /** @description What the audit log of one node can tell. */
        AuditNode: {
            /** @description The time from which its log has no gap, in Unix seconds. */
            complete_from?: number;
            /** @description How far back its log reaches, in Unix seconds. */
            kept_from?: number;
            node: string;
            /** @description Why its log was not searched. Its reads are then missing. */
            problem?: string;
        };
        /** @description One query that carried an agent's id or an API key. */
        AuditRecord: {
            /** @description The agent that the request named as its sender. It is absent if the request named none. */
            agent_id?: components["schemas"]["AgentID"];
            /** @description The time on the node's clock, in Unix seconds. */
            asked_at: number;
            /** @description `claims` has a claim for each value that the response showed. Only the routes for which that depends on the response have it, such as a search. */
            cites_all?: boolean;
            /** @description The claims that the response cites, at most 100, such as the sources of an answer or the claims of a list. A skeptic's or layered result that cites none, constraints, a context and a list of subjects have the newest claims on their questions, whether they counted or not. The list is empty for other responses without claims, and for an export and a watch, which are recorded when they begin. */
            claims: components["schemas"]["Hash"][];
            /** @description How fresh that state had to be. */
            consistency: string;
            /** @description The console has made the read for itself, as to fill a chooser, and has not shown its claims. */
            console_scan?: boolean;
            /** @description A condition or a column passed through a reference, or the response listed those to a subject. The read may then have reached any subject that its API key can see. */
            followed_references?: boolean;
            /** @description Present if the record stands for no read, but for a time from which reads may be missing. */
            gap?: components["schemas"]["AuditGap"];
            /** @description Names the record: the node that answered, a dash, and a number that grows with time. */
            id: string;
            /** @description The log index of the state that answered. */
            index: number;
            /** @description Names the API key that admitted the request, if it needed one. */
            key_id?: string;
            /** @description The present name of that key. */
            key_name?: string;
            /** @description The read may have shown the subject that was searched for, but its record cannot tell, as for a table, a list of decisions or the answer on a broader subject. */
            may_cover?: boolean;
            node: string;
            /** @description The path of the request. An erasure may replace it with the pattern of its route. */
            path: string;
            /** @description The query string of the request. It ends in [erased] if an erasure has removed parameters. */
            query: string;
            request_id: string;
        };
        /** @description Answers GET /v1/audit/queries. */
        AuditResponse: {
            /** @description Counts the queries since the start of this node that were not recorded because too many came at once, or the disk was in trouble. */
            dropped: number;
            next_cursor?: string;
            /** @description Those that were asked. */
            nodes?: components["schemas"]["AuditNode"][];
            /** @description The queries that the `nodes` answered, and the gaps among them, newest first. */
            queries: components["schemas"]["AuditRecord"][];
        };
        /** @description Answers GET /v1/cluster/autopilot: the leader's judgement of the members. */
        Autopilot: {
            /** @description How long a member must be dead to be removed; 0 means never. */
            dead_after_seconds: number;
            /** @description How many healthy voters may be lost. */
            failure_tolerance: number;
            /** @description Every member is healthy. */
            healthy: boolean;
            leader: string;
            /** @description The number of voters below which no member is removed. */
            min_quorum: number;
            servers: components["schemas"]["AutopilotServer"][];
            /** @description How long a non-voter must be healthy to be promoted. */
            stabilization_seconds: number;
        };
        /** @description One member as the leader judges it. */
        AutopilotServer: {
            healthy: boolean;
            last_contact_seconds: number;
            last_index: number;
            node: string;
            /** @description The node is not to become a voter, by its setting or because it was demoted. */
            read_replica: boolean;
            /** @description When `healthy` changed last, in Unix seconds. */
            stable_since: number;
            /** @enum {string} */
            state: "unknown" | "alive" | "failed" | "left";
            /** @enum {string} */
            suffrage: "voter" | "nonvoter";
        };
        /** @description Names the edition of a source with which a file was compared. */
        BasisContent: {
            /** @description The hash of that edition's step. It is left out if the source had none. */
            edition?: components["schemas"]["Hash"];
            source_hash: components["schemas"]["Hash"];
        };
        /** @description Answers POST /v1/assert/batch. */
        BatchResponse: {
            /** @description Only in the answer to canonical bytes. It stands for the results that would only say that a claim is new, and has their hashes in hexadecimal, one after another in the order of the lines. */
            created?: string;
            /** @description The highest log index at which a line was processed; 0 if every line was refused before it reached the log. */
            index: number;
            /** @description Has one entry per claim sent, in order, apart from those in `created`. */
            results: components["schemas"]["BatchResult"][];
        };
        /** @description What became of one claim of a batch. */
        BatchResult: {
            /** @description Why the line was refused, together with `field`, `detail` and `fix`, as in a Problem. */
            code?: string;
            /** @description False if the source does not say just what was written. If it does, this is true with the status exists, and otherwise absent. */
            counts?: boolean;
            detail?: string;
            /** @description Present if the status is exists, cosigned or quarantined. */
            existing?: components["schemas"]["Existing"];
            field?: string;
            /** @description What the content defence found, if it stopped or marked the claim. */
            findings?: components["schemas"]["Finding"][];
            fix?: string;
            /** @description Absent if the line could not be read as a claim. */
            hash?: components["schemas"]["Hash"];
            /** @description How to bring back a claim that exists but was retracted. */
            hint?: string;
            /** @description The claim's line in NDJSON, or its place in an array, from 1. */
            line: number;
            /** @description The signer's claims from an assistant's words that this one takes the place of. They count until the signer supersedes them, which a memory does at once. */
            overruled?: components["schemas"]["OwnClaim"][];
            /** @description The values that stop counting, because a signer of this claim gave them for the same source before. What a list replaces is named with its first claim. */
            replaced?: components["schemas"]["OwnClaim"][];
            /** @description The signer's denials and announced periods that a complete value or list leaves in place. They are named with its first claim, if the request asks for them. */
            standing?: components["schemas"]["StandingClaim"][];
            /** @enum {string} */
            status: "created" | "exists" | "cosigned" | "quarantined" | "refused";
            /** @description Present if the claim introduces a name that resembles one in use, or if it or one of the first ten aliases of a batch may do more or less than was meant. */
            warnings?: components["schemas"]["NameWarning"][];
            /** @description Present if `counts` is false. */
            why_not?: components["schemas"]["WhyNot"];
        };
        /** @description The body of POST /v1/blocks/check. It asks which of some claims an edition must leave out. */
        BlockCheckRequest: {
            /** @description The key that would sign them. Without it, no claim is reported as pending. */
            agent_id?: components["schemas"]["AgentID"];
            claims?: components["schemas"]["CheckedClaim"][];
            /** @description That of all the claims. */
            source_hash?: components["schemas"]["Hash"];
        };
        /** @description Answers POST /v1/blocks/check. */
        BlockCheckResponse: {
            /** @description The claims to leave out, in the order of the request. */
            blocked: components["schemas"]["Blocked"][];
            index: number;
            /** @description The cluster blocks nothing at all, so that further claims need no check. A key with a scope is never told so. */
            none?: boolean;
        };
        /** @description An erasure or a rejection, with how much it keeps out of editions. */
        BlockOrigin: {
            by: string;
            /** @description The leader's time of the commit, in Unix seconds. */
            committed_at: number;
            /** @description The id of the erasure, and absent for a rejection. */
            erasure?: string;
            /** @description The log index of the commit. */
            log_index: number;
            prefixes: number;
            reason: string;
            /** @description The claim that a reviewer has rejected. Approving it lifts the block. */
            rejected?: components["schemas"]["Hash"];
            /** @description Counts the blocked names, including aliases. */
            subjects: number;
            /** @description Counts the single values of sources that are blocked. */
            values: number;
        };
        /** @description A claim that an edition must leave out. */
        Blocked: {
            /** @description Its place in the request, from 0. */
            claim: number;
            /** @description Where the pending claim was stored. */
            log_index?: number;
            /**
             * @description Erased or rejected, or pending if the same value waits for a review already.
             * @enum {string}
             */
            why: "erased" | "rejected" | "pending";
        };
        /** @description Answers GET /v1/blocks with the erasures and rejections that block something, oldest first. */
        BlocksResponse: {
            blocks: components["schemas"]["BlockOrigin"][];
            index: number;
        };
        /** @description One value that claims give to a question. */
        Candidate: {
            /** @description The claim that determined the result, if a single one did. */
            claim?: components["schemas"]["Hash"];
            /** @description What stands against the value itself. */
            denied?: components["schemas"]["Denial"];
            /** @description What the content defence found in claims for the value. */
            findings?: components["schemas"]["Finding"][];
            /** @description The value is an answer. That is true of the leading value or, where values do not exclude each other, of every value that is not denied with more support than it has. */
            holds: boolean;
            /** @description How many agents state the value. */
            keys: number;
            /** @description The newest timestamp of a claim for the value, in Unix seconds. */
            newest: number;
            object: components["schemas"]["Object"];
            /** @description The other spellings and values that count for this one. */
            others?: components["schemas"]["Object"][];
            /** @description What the lens ranks by. */
            score: number;
            /** @description The value's part of all support, 0 to 1. */
            share: number;
            support: number;
            tiers: components["schemas"]["TierSupport"][];
            /** @description The support without decay, on which status and conflict_score rest. */
            undecayed_support: number;
            voices: number;
        };
        /** @description Has the value and the verdict of one cell of the resolved table at two times. */
        CellDiff: {
            /** @description Absent if the later table has no such cell. */
            after?: components["schemas"]["TableCell"];
            /** @description Absent if the earlier table has no such cell. */
            before?: components["schemas"]["TableCell"];
        };
        /** @description One way along a path. It forks wherever a hop leads to several values. */
        Chain: {
            /** @description Has one entry for each step of the path, up to the first that leads nowhere. */
            hops: components["schemas"]["Hop"][];
            /** @description One of the hops takes a rival. */
            rival?: boolean;
            /**
             * @description That of the weakest hop. From weakest to strongest, the verdicts are none, tied, disputed, challenged, leading, single_source, settled and confirmed.
             * @enum {string}
             */
            verdict: "confirmed" | "single_source" | "leading" | "disputed" | "tied" | "settled" | "challenged" | "none";
        };
        /** @description The answer to a question now, and after a change. */
        ChangedAnswer: {
            after: components["schemas"]["Answer"];
            before: components["schemas"]["Answer"];
        };
        /** @description One condition of readiness. */
        Check: {
            /** @description What is wrong and what to do. */
            detail?: string;
            name: string;
            ok: boolean;
            /** @description The node has no recent data for the check. That does not make it unready. */
            unknown?: boolean;
        };
        /** @description A claim that is yet to be stored. Without a predicate and a value, it asks about its subject. */
        CheckedClaim: {
            /** @description The one that the record would have. An erased record can never be stored again, even if no block applies. It is ignored for a key with a scope. */
            hash?: components["schemas"]["Hash"];
            object?: components["schemas"]["Object"];
            /** @description UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            predicate?: string;
            /** @description UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            subject: string;
        };
        /** @description A node's signed statement of the Merkle tree over the history. */
        Checkpoint: {
            cluster_id: string;
            /** @description The node key that signed. */
            node_key: components["schemas"]["AgentID"];
            /** @description The checkpoint as a signed note, in the format of C2SP. The other fields repeat what it says. */
            note: string;
            /** @description The hash of the tree, by RFC 6962. */
            root: components["schemas"]["Hash"];
            /** @description The number of leaves. */
            size: number;
            /** @description The same key in the form that tools for signed notes take. */
            verifier_key: string;
        };
        /** @description Answers GET /v1/log/checkpoint. */
        CheckpointResponse: {
            checkpoint: components["schemas"]["Checkpoint"];
            /** @description The log index of the state. Send it as min_index to get proofs for this checkpoint from any node. */
            index: number;
            /** @description All node keys that the tree includes. */
            keys: components["schemas"]["LoggedNodeKey"][];
        };
        /** @description The breaker of an agent, an API key or an address. */
        CircuitBreaker: {
            /** @description Counts the failures of the last minute by reason: invalid_signature, invalid_input, bad_work or quota. */
            failures: {
                [key: string]: number;
            };
            /** @description When the breaker opened, in Unix seconds. */
            opened_at?: number;
            /** @description One of agent:HEX, key:ID and address:IP. */
            principal: string;
            /** @enum {string} */
            state: "closed" | "open" | "half_open";
            /** @description When it becomes or became half-open, in Unix seconds. */
            until?: number;
        };
        /** @description Answers POST /v1/admin/circuit_breakers/{agent}/reset. */
        CircuitBreakerReset: {
            principal: string;
            /** @description Whether there was anything to clear. */
            reset: boolean;
        };
        /** @description Answers GET /v1/admin/circuit_breakers. */
        CircuitBreakersResponse: {
            breakers: components["schemas"]["CircuitBreaker"][];
            /** @description Counts the breakers that currently refuse requests. */
            open: number;
        };
        /** @description Answers GET /v1/cluster: the cluster as the answering node sees it. */
        Cluster: {
            applied_index: number;
            assertions_count: number;
            /** @description Why the last attempt at a scheduled backup failed. Only the leader reports it, and only the roles backup and admin get the details. */
            backup_error?: string;
            cluster_id: string;
            /** @description Absent in answers of versions that do not report it. */
            command_format?: components["schemas"]["CommandFormat"];
            commit_index: number;
            /** @description Every live node has applied the same log. */
            converged: boolean;
            /** @description The digest of the answering node's state at `applied_index`. */
            digest: components["schemas"]["Hash"];
            /** @description `running` or `paused`. It is absent if replaced claims do not expire. */
            expiry?: string;
            leader: string;
            members: components["schemas"]["Member"][];
            node: string;
            /** @description Why the answering node serves no reads until it has caught up. It is absent if the node serves reads. */
            recovering?: string;
            term: number;
        };
        /** @description The body of POST /v1/cluster/{action}. */
        ClusterChange: {
            /** @description The node-to-node address of a node that joins. */
            cluster_addr?: string;
            /** @description Skips the safety checks, except those that keep the last voter and refuse a node of another cluster. */
            force?: boolean;
            /** @description The member that the action is about. Without it, transfer chooses the best voter, and snapshot uses the answering node. */
            node?: string;
        };
        /** @description Answers POST /v1/cluster/{action}. */
        ClusterChanged: {
            action: string;
            detail?: string;
            /** @description The log index of the change or of the snapshot. */
            index: number;
            /** @description The member that the action was about. After a transfer, it is the new leader. */
            node: string;
            /** @enum {string} */
            status: "done" | "unchanged";
        };
        /** @description The format of the commands in the log. It never falls. Until it is raised, nodes can go back to the previous version. */
        CommandFormat: {
            current: number;
            /** @description The highest format that every member understands, or 0 if that is unknown for some member. If it is above `current`, POST /v1/cluster/raise_format raises the format. */
            possible: number;
            /** @description When the cluster will raise the format by itself, in Unix seconds, as the answering node counts. It is absent if the cluster will not do so. */
            raised_at?: number;
        };
        /** @description When the cluster stored something. */
        Commit: {
            /** @description The leader's time of the commit, in Unix seconds. */
            committed_at: number;
            /** @description The log index of the commit. */
            log_index: number;
        };
        /** @description Names what a leader has computed in the background. */
        ComputedRef: {
            bytes: number;
            /** @description The hash that answers cite. */
            hash: components["schemas"]["Hash"];
            /** @description The log index of the state that it was computed from. */
            index: number;
        };
        /** @description Answers GET /v1/concepts/{path}: one entity. */
        ConceptResponse: {
            aliases: components["schemas"]["Alias"][];
            /** @description The name that the entity's aliases lead to. */
            canonical: string;
            /** @description The subjects directly below a concept path. */
            children: string[];
            index: number;
            /** @description The name that was asked for. */
            name: string;
            /** @description All names of the entity, with `name` first. */
            names: string[];
            /** @description The path above a concept path. */
            parent?: string;
            /** @description The name is a concept path. */
            path: boolean;
            predicates: string[];
            /** @description The default of the scheme, for a concept path. */
            source_class?: components["schemas"]["SourceClass"];
            /** @description A name has more than 1,000 predicates or children, of which only the first are listed. */
            truncated?: boolean;
        };
        /** @description A claim that rests on another one through derived_from. */
        Conclusion: {
            assertion: components["schemas"]["Assertion"];
            /** @description 1 for a claim that names the other one itself, 2 for one that is derived from that, and so on. */
            depth: number;
        };
        /** @description One of several decisions that are made together. */
        ConditionalSettlementContent: {
            /** @description The further values that the decision accepts or denies. */
            also?: components["schemas"]["DecidedValueContent"][];
            /** @description What the node adds. Leave it out of a request. */
            basis?: components["schemas"]["DecisionBasisContent"];
            /** @description The decision denies the value. */
            denied?: boolean;
            /** @description The claims that the decision rests on. */
            evidence?: components["schemas"]["Hash"][];
            /** @description The log index of the last decision or reopening that the author has seen on the question, under any of its names, or 0 for none. */
            last_decision: number;
            /** @description UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            predicate: string;
            /** @description UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            subject: string;
            /** @description When the decision ends, in Unix seconds or in the forms of a claim. */
            valid_until?: number | string;
            /** @description The answer that settles the question. Without it, the question is reopened. */
            value?: components["schemas"]["Object"];
        };
        /** @description Answers GET /v1/conflicts. */
        ConflictsResponse: {
            /** @description Counts those of them on which the truth model disagrees with the answer. Only the order `truth` has it. */
            doubted?: number;
            index: number;
            /** @description A new model of the truth lens is expected soon, which may change that order. */
            learning?: boolean;
            next_cursor?: string;
            /** @description What that order lacks, and what to do about it. */
            notes?: string[];
            questions: components["schemas"]["ContestedQuestion"][];
            /** @description Counts the questions that pass the filters, on all pages. */
            total?: number;
        };
        /** @description The proof that one tree begins with all leaves of another. */
        ConsistencyProof: {
            /** @description The size of the older tree. */
            from: number;
            /** @description The consistency proof of RFC 6962. */
            path: components["schemas"]["Hash"][];
            /** @description The size of the newer tree. */
            to: number;
        };
        /** @description One thing that a subject must use, must not use or requires. */
        Constraint: {
            /** @description The conflict score of the support for and against; 0 if all agree. */
            conflict_score: number;
            object: components["schemas"]["Object"];
            reasons: string[];
            /** @description What stands behind each predicate, by its name. */
            sides: {
                [key: string]: components["schemas"]["Side"];
            };
            /** @description One of must_use, forbidden and requires. */
            verdict: string;
        };
        /** @description Answers GET /v1/constraints. */
        ConstraintsResponse: {
            /** @description Which things are both asked for and forbidden. */
            conflicts: string[];
            /** @description Ordered by verdict, then by falling support. */
            constraints: components["schemas"]["Constraint"][];
            /** @description Lists similar names that have an answer, if these have none. */
            did_you_mean?: components["schemas"]["Suggestion"][];
            index: number;
            subject: string;
        };
        /** @description A question on which sources disagree, under the main names of its subject and predicate. */
        ContestedQuestion: {
            /** @description The answer to the question, with its decision if it is settled. */
            answer?: components["schemas"]["Answer"];
            conflict_score: number;
            disagreement: number;
            /** @description What the content defence found in claims for the leading value. */
            findings?: components["schemas"]["Finding"][];
            /** @description What people call the subject, if that is the key of a row of matched records. */
            label?: string;
            /** @description The log index of the last decision or reopening on the question, or 0 if there was none. Send it with a decision, so that it cannot replace one that you have not seen. */
            last_decision?: number;
            /** @description The value with the most support, whatever was decided. */
            leading: components["schemas"]["Object"];
            predicate: string;
            /** @description The leading value's part of all support. */
            share: number;
            status: string;
            subject: string;
            values: number;
            voices: number;
        };
        /** @description What a memory has to say before a model answers a message, as lines for a prompt. The node chooses and orders them, and a client cuts them to its budget of tokens. */
        Context: {
            /** @description Printed whatever the budget is. */
            notes: string[];
            /** @description The facts, what people have said, and what the assistant has said. Empty ones are left out. */
            sections: components["schemas"]["ContextSection"][];
        };
        /** @description A fact, a passage or a hint, in words. */
        ContextLine: {
            predicate?: string;
            /** @description And `predicate` are the stored names of the fact or the passage. */
            subject?: string;
            /** @description Has no line break. */
            text: string;
        };
        /** @description One part of a Context. */
        ContextSection: {
            /** @description Printed before the first line, unless it is empty. */
            heading: string;
            /** @description The most important first. Each is printed whole or not at all. */
            lines: components["schemas"]["ContextLine"][];
            /** @description In the plural what the lines are, such as facts. */
            name: string;
            /** @description The part that the section may take at first, of the budget that those before it have left. */
            share: number;
            /** @description Also counts the lines beyond the limit, and is then an estimate. It is 0 for a section of hints, which can be left out without a word. */
            total: number;
        };
        /** @description The body of POST /v1/correct/prepare. Without `corrects` and `replaces`, the new claims replace all that the agent says on their question. */
        CorrectRequest: {
            /** @description The agent whose claims are corrected, with those of its earlier keys. */
            agent_id: components["schemas"]["AgentID"];
            /** @description The right value or list, unsigned. They have one subject, predicate and source. */
            claims: components["schemas"]["AssertionInput"][];
            /** @description Names the wrong claims. The new ones take their date, their period and their place in a list. */
            corrects?: components["schemas"]["Hash"][];
            /** @description The author has chosen the timestamp of the claims, which then stays. If it is left out, that holds for a timestamp which is more than five minutes old. */
            dated?: boolean;
            /** @description Lists what the author has left open: `source_class` and `confidence`, which then come from the agent's last claim from that source, and `denies`, with which another value in the place of a denial is denied too. */
            inherit?: ("source_class" | "confidence" | "denies")[];
            /** @description An administrator corrects the agent's one claim in `corrects`, with another signing key. The agent's other claims that would stand against the correction go too. */
            overrule?: boolean;
            /** @description Names them by a current value of the agent instead, in one or more spellings. */
            replaces?: components["schemas"]["Object"][];
            /** @description The claims in `corrects` were right, and the fact has changed. The new ones keep their own date and period. */
            update?: boolean;
        };
        /** @description Answers POST /v1/correct/prepare. */
        CorrectResponse: {
            /** @description What to sign, in this order. There are none if no current value is as in `replaces`. */
            claims: components["schemas"]["PlannedClaim"][];
            /** @description The agent's current values, if none is as in `replaces`. */
            current?: components["schemas"]["CorrectedClaim"][];
            index: number;
            /** @description The predicate has many values. */
            many?: boolean;
            /** @description The agent had replaced the corrected value, so that only the past changes. */
            past?: boolean;
            /** @description Those that the claims take over, as in "from 2021 until 2022". */
            periods?: string[];
            /** @description One of the new claims is stored already, and stays. */
            repeats?: boolean;
            /** @description The claims to supersede by the last of those. */
            withdrawn: components["schemas"]["CorrectedClaim"][];
        };
        /** @description A claim that a correction is about. */
        CorrectedClaim: {
            /** @description Its content, without signatures. It is left out if the node has no such claim, and will refuse the correction. */
            claim?: components["schemas"]["PreparedAssertion"];
            hash: components["schemas"]["Hash"];
            /** @description It is out of the answers already. */
            hidden?: boolean;
        };
        /** @description A source whose name has the prefix that was retracted or reinstated. */
        CoveredSource: {
            hash: components["schemas"]["Hash"];
            name: string;
            /**
             * @description Its status before the request. If that was the wanted one, it keeps its earlier reason.
             * @enum {string}
             */
            was: "active" | "retracted";
        };
        /** @description Answers POST /v1/decisions/batch and POST /v1/decisions/undo. */
        DecidedResponse: {
            /** @description The log index of the decisions that were stored. */
            index: number;
            /** @description Has one entry for each question. */
            results: components["schemas"]["DecisionResult"][];
        };
        /** @description A value that a decision accepts or denies. */
        DecidedValueContent: {
            denied?: boolean;
            value: components["schemas"]["Object"];
        };
        /** @description A review of a quarantined claim. The newest review counts. */
        Decision: {
            approved: boolean;
            /** @description The leader's time of the commit, in Unix seconds. */
            committed_at: number;
            /** @description The log index of the commit. */
            log_index: number;
            reason: string;
            /** @description The id of the reviewer's API key, or "operator" on a cluster without API keys. */
            reviewer: string;
        };
        /** @description What the node noted when it stored a decision. It stays true in a cluster that imports the records in another order. */
        DecisionBasisContent: {
            /** @description Has the number of voices that contradicted each named value. It is empty if the node could not count them all. */
            against?: number[];
            /** @description The earlier decisions on other values, if the predicate has many. */
            kept?: components["schemas"]["DecidedValueContent"][];
            /** @description The cited claims that their sources had already taken back. */
            lapsed?: components["schemas"]["Hash"][];
            /** @description Has one entry for each value that the decision names, which tells whether a source said the same. */
            sourced: boolean[];
            /** @description What the sources said, from command format 7 on. Only exports show it. */
            state?: components["schemas"]["DecisionStateContent"];
            /** @description The prefix of subjects that the author of the decision was restricted to. */
            team?: string;
        };
        /** @description A review of quarantine: it approves or rejects a claim that was held back. The newest review of a claim counts. A reviewer's choice of a value for a question is a [Settlement]. */
        DecisionContent: {
            approved: boolean;
            assertion_hash: components["schemas"]["Hash"];
            /** @description An explanation for people: UTF-8 in NFC without NUL, 1 to 1024 bytes. */
            reason: string;
            /** @description The id of an API key, the address of a person who signed in to the console, or the name for the operator of a cluster without API keys. It has 1 to 254 bytes. */
            reviewer: string;
        };
        /** @description Answers GET /v1/decisions/history. */
        DecisionHistoryResponse: {
            decisions: components["schemas"]["PastDecision"][];
            index: number;
            /** @description Continues the list, also after a short or empty page. */
            next_cursor?: string;
        };
        /** @description Answers GET /v1/decisions/preview. */
        DecisionPreviewResponse: {
            index: number;
            /** @description The disputes that would stay open, by cause. */
            left_out: components["schemas"]["LeftOut"][];
            /** @description What would be decided, in the order of the questions' names. */
            proposals: components["schemas"]["Proposal"][];
            /** @description Counts the waiting disputes that pass the filters. */
            total: number;
            /** @description Counts those that did not fit into this preview. Ask again after deciding. */
            unexamined: number;
        };
        /** @description Answers GET /v1/decisions/report. */
        DecisionReport: {
            /** @description The sources that have won enough decisions for an offer, but too few on answers like those that they would overturn. The best is first; at most 10. */
            candidates?: components["schemas"]["RuleCandidate"][];
            /** @description Counts the settled questions that the rules were tried on. */
            decisions: number;
            index: number;
            /** @description A new model of the truth lens is expected soon, so it is worth asking again. */
            learning?: boolean;
            /** @description Has a score for each lens, over all predicates together, the best first. */
            lenses: components["schemas"]["RuleScore"][];
            /** @description What the report lacks, and what to do about it. */
            notes?: string[];
            /** @description The rules that have done well enough to become standing rules, the best first; at most 10. */
            offers: components["schemas"]["RuleOffer"][];
            /** @description Has a score for each source and predicate, the best first; at most 1,000. */
            sources: components["schemas"]["RuleScore"][];
        };
        /** @description The body of POST /v1/admin/quarantine/{hash}/approve and reject. */
        DecisionRequest: {
            /** @description Explains the review to those who ask later, in 1 to 1024 bytes. */
            reason: string;
        };
        /** @description Answers POST /v1/admin/quarantine/{hash}/approve and reject. */
        DecisionResponse: {
            hash: components["schemas"]["Hash"];
            index: number;
            /** @enum {string} */
            review: "approved" | "rejected";
            /**
             * @description "exists" if the claim was already reviewed with this result, which changes nothing and keeps the earlier reason. Otherwise it is "created".
             * @enum {string}
             */
            status: "created" | "exists";
        };
        /** @description What became of one of several decisions. */
        DecisionResult: {
            /** @description The question's last decision, unless this request has made it or there is none. */
            decision?: components["schemas"]["PastDecision"];
            predicate: string;
            /**
             * @description "exists" if an earlier try has stored the decision, and "refused" if its condition failed.
             * @enum {string}
             */
            status: "created" | "exists" | "refused";
            subject: string;
        };
        /** @description What the sources said when a decision was made. It names claims only by their hashes, which an erasure keeps too, and holds neither their values nor their sources. */
        DecisionStateContent: {
            /** @description The time at which the claims were counted, in Unix seconds. */
            at: number;
            /** @description One of those claims said more than "unknown". */
            known?: boolean;
            /** @description The values list their claims. If there are too many, the node finds them in its log. */
            listed?: boolean;
            /** @description A claim on the question counted. */
            stated?: boolean;
            /** @description Has one entry for each value that the decision names. */
            values: components["schemas"]["ValueStateContent"][];
            /** @description The beginning that the subjects of those claims share with that of the decision. A key whose scope is narrower is not shown the state. */
            within?: string;
        };
        /** @description Answers GET /v1/decisions with the questions that are settled. */
        DecisionsResponse: {
            decisions: components["schemas"]["SettledQuestion"][];
            index: number;
            /** @description Continues the list; absent at its end. */
            next_cursor?: string;
        };
        /** @description Sums up the claims which say that a value is not the answer. */
        Denial: {
            support: number;
            voices: number;
        };
        /** @description Answers GET /v1/subjects/{name}. */
        DescribeResponse: {
            /** @description The entity's other names. */
            aliases: string[];
            /** @description Has one entry per predicate, sorted by name. */
            answers: components["schemas"]["Answer"][];
            /** @description The name that the entity's aliases lead to. */
            canonical: string;
            /** @description Lists similar subjects if this one has no answers. */
            did_you_mean?: components["schemas"]["Suggestion"][];
            /** @description `referred_by` may be incomplete, because the history of a question at that time has expired. Truncated is then set too. */
            expired?: boolean;
            index: number;
            /** @description What people call the entity, if it is a row of matched records. */
            label?: string;
            lens: string;
            /** @description The subjects below this one, as a:b and a/b are below a. */
            narrower: string[];
            /** @description Continues all three lists. */
            next_cursor?: string;
            /** @description The questions that have the entity as a value. */
            referred_by: components["schemas"]["Referrer"][];
            subject: string;
            /** @description The lengths of the three lists over all pages. */
            totals: components["schemas"]["DescribeTotals"];
            /** @description A bound was reached, so lists and totals may be incomplete. */
            truncated?: boolean;
        };
        /** @description The full lengths of the three lists that describe a subject. */
        DescribeTotals: {
            answers: number;
            narrower: number;
            referred_by: number;
        };
        /** @description Answers GET /v1/diff: what changed on one or more subjects between two times. */
        DiffResponse: {
            /** @description Either known_at or as_of. */
            axis: string;
            /** @description Lists similar names that have an answer, if these have none. */
            did_you_mean?: components["schemas"]["Suggestion"][];
            /** @description The history of some questions at the earlier time has expired, so the diff is truncated. A diff of many subjects lists such a question only if a record that is left touches it. */
            expired?: boolean;
            /** @description The earlier time on `axis`, in Unix seconds. */
            from: number;
            /** @description The steps end there, because the earlier history has expired. */
            horizon?: components["schemas"]["QuestionHorizon"];
            /** @description Applying the changes may not give the later table: some are left out at a limit, an answer at the later time is expired or truncated, or an erasure has since taken a claim that was known at the earlier time. */
            incomplete?: boolean;
            index: number;
            lens: string;
            /** @description Continues a diff of many subjects, also after a page without questions. */
            next_cursor?: string;
            /** @description The questions with a change, ordered by name. */
            questions: components["schemas"]["QuestionDiff"][];
            /** @description A page of the answers that one question has had, newest first. With steps=true they take the place of `questions`. A page that has a `next_cursor` may be short or empty. */
            steps?: components["schemas"]["AnswerStep"][];
            /** @description The subject as it was asked for: exact, a prefix with *, or empty for all. */
            subject: string;
            /** @description The later time on `axis`, in Unix seconds. */
            to: number;
            /** @description The subject has more predicates or claims than were compared. Lists cut at limit are marked at their question. */
            truncated?: boolean;
            /** @description Counts the other questions that were compared for this page. */
            unchanged: number;
        };
        /** @description A predicate that has answers. */
        DirectoryEntry: {
            /** @description There were too many claims to count `subjects` exactly. */
            approximate?: boolean;
            /** @description The id of the API key that stored the description, if it is recorded. */
            authority?: string;
            description?: components["schemas"]["PredicateContent"];
            /** @description Up to 3 subjects with their answers. */
            examples: components["schemas"]["Example"][];
            name: string;
            /** @description Counts the subject names with a visible claim on the predicate. */
            subjects: number;
        };
        /** @description Answers GET /v1/directory. */
        DirectoryResponse: {
            /** @description Lists similar subjects if none has the prefix. */
            did_you_mean?: components["schemas"]["Suggestion"][];
            index: number;
            next_cursor?: string;
            /** @description The predicates, sorted by name. */
            predicates: components["schemas"]["DirectoryEntry"][];
            /** @description Counts the predicates of all pages. */
            total: number;
            /** @description A bound was reached, so `total` is a lower bound. */
            truncated?: boolean;
        };
        /** @description Names a question that waits for a decision. */
        DisputedQuestion: {
            predicate: string;
            subject: string;
        };
        /** @description What has become of the claims that were drawn from a passage, on one question. */
        Drawn: {
            /** @description The question's, whichever sources it comes from now. */
            answer: components["schemas"]["Answer"];
            /** @description No claim was drawn from the passage, which only names a value of the question. A search with by=recall finds these. */
            repeated?: boolean;
            /**
             * @description Outdated if one of them no longer holds, disputed if one is contradicted, and otherwise current.
             * @enum {string}
             */
            standing: "current" | "disputed" | "outdated";
        };
        /** @description Tells of the imported exports that had all which another selects of its database. For an administrator, only those count that an administrator has imported, if there are any. */
        EarlierExports: {
            /** @description The newest for the very same selection. */
            digest?: components["schemas"]["Hash"];
            /** @description The log index of the export with that digest. */
            digest_index?: number;
            /** @description The log index up to which they have brought all erasures, or 0 if there was none. */
            index: number;
            /** @description Tells an administrator that only others have imported them, so an erasure before that index may be missing. */
            unconfirmed?: boolean;
        };
        /** @description An endorsement in an answer, as it was signed. */
        Endorsement: {
            /** @description The agent that endorses and signs. */
            agent_id: components["schemas"]["AgentID"];
            /** @description The leader's time of the commit, in Unix seconds. */
            committed_at: number;
            /** @description The other agent. */
            endorsed: components["schemas"]["AgentID"];
            hash: components["schemas"]["Hash"];
            /** @description The log index of the commit. */
            log_index: number;
            signature: string;
            /** @description When the endorsement was made, in Unix seconds. */
            timestamp: number;
            /** @description 0 to 1. */
            weight: number;
        };
        /** @description A statement in which an agent vouches for another agent: an edge of the trust graph. The newest of an agent about another counts, and one of weight 0 takes the endorsement back. */
        EndorsementContent: {
            /** @description The agent that endorses and signs. */
            agent_id: components["schemas"]["AgentID"];
            /** @description The other agent. */
            endorsed: components["schemas"]["AgentID"];
            signature: string;
            /** @description When the endorsement was made, in Unix seconds. */
            timestamp: number;
            /** @description 0 to 1. */
            weight: number;
        };
        /** @description An epoch in an answer, as it was signed. */
        Epoch: {
            agent_id: components["schemas"]["AgentID"];
            /** @description The id of the admin API key that authorised it to supersede an epoch that its agent does not own. */
            authority?: string;
            /** @description The leader's time of the commit, in Unix seconds. */
            committed_at: number;
            hash: components["schemas"]["Hash"];
            /** @description The log index of the commit. */
            log_index: number;
            /** @description Follows the rules of a subject. */
            name: string;
            signature: string;
            /** @description The epoch that replaces or retracts this one. */
            superseded_by?: components["schemas"]["Hash"];
            /** @description The hash of an earlier epoch. */
            supersedes?: components["schemas"]["Hash"];
            /**
             * @description Present if and only if `supersedes` is.
             * @enum {string}
             */
            supersession_type?: "Replaces" | "Refines" | "Retracts";
            /** @description When the epoch was declared, in Unix seconds. */
            timestamp: number;
        };
        /** @description Names a state of knowledge that claims may belong to, such as an edition of a guideline, and says which earlier one it supersedes. Its hash is what the epoch field of a claim holds. */
        EpochContent: {
            agent_id: components["schemas"]["AgentID"];
            /** @description Follows the rules of a subject. */
            name: string;
            signature: string;
            /** @description The hash of an earlier epoch. */
            supersedes?: components["schemas"]["Hash"];
            /**
             * @description Present if and only if `supersedes` is.
             * @enum {string}
             */
            supersession_type?: "Replaces" | "Refines" | "Retracts";
            /** @description When the epoch was declared, in Unix seconds. */
            timestamp: number;
        };
        /** @description The body of POST /v1/erasures. It names what to erase: 1 to 500 hashes, sources and subjects in all, or else texts. */
        EraseRequest: {
            /** @description Only reports what would be erased. */
            dry_run?: boolean;
            /** @description Claims to erase. */
            hashes?: components["schemas"]["Hash"][];
            /** @description Keeps the erasure of names to one team. It ends in /, or is the scope of an API key. Each name then stands for the subject with this prefix, and without the prefix it is a mention only in the team's records. */
            prefix?: string;
            /** @description Kept permanently, so it must not contain a name. It is required unless `dry_run` is set. */
            reason?: string;
            /** @description Sources that lose their URI, title and text. Their claims stay. */
            sources?: components["schemas"]["Hash"][];
            /** @description Names to erase, with their aliases and whatever mentions them. One that ends in /*, or is the scope of an API key with a *, is a prefix: all that belongs to it is erased, but neither other names nor mentions. */
            subjects?: string[];
            /** @description Erases old passages and the claims that were extracted from them. It blocks nothing. */
            texts?: components["schemas"]["OldTexts"];
        };
        /** @description What was erased, or would be. Each list has at most 100 names. */
        EraseResponse: {
            /** @description The subjects that lose only some claims. */
            affected?: string[];
            /** @description Counts all erased claims. */
            claims: number;
            dry_run?: boolean;
            /** @description The last erasure with the same reason that did some of this request's work. It is set only if nothing is left to erase, as after a retry, and never for old texts. */
            earlier?: components["schemas"]["Erasure"];
            /** @description Counts the other entries that are removed or blanked, by kind. Its key expiry counts the prefixes that the setting of expiry loses. */
            entries: {
                [key: string]: number;
            };
            /** @description The date up to which the erasure also covers claims that had expired, and which it cannot list. It is absent from a dry run. */
            expired_until?: number;
            /** @description Absent if nothing was written. */
            id?: string;
            /** @description A log index at which the erasure is complete. */
            index: number;
            /** @description Names that stay although they may mean the same person. */
            kept?: string[];
            /** @description How many of the claims are on other subjects, and mention a name or were extracted from an erased passage. */
            mentions: number;
            /** @description How many of the claims are passages, if old texts were asked for. */
            passages?: number;
            /** @description Rows of matched records that lose a label with one of the names, and keep their other cells. To erase such a row, give its key as a subject. Kept has these keys too. */
            rows?: components["schemas"]["LabelledRow"][];
            /** @description The subjects that lose all their claims. */
            subjects?: string[];
            /** @description Counts the hashes that match no stored claim. They are erased only on a cluster where claims have expired, so that a restore does not bring such a claim back. */
            unknown?: number;
            /** @description Counts those that did not fit into the list. */
            unlisted_rows?: number;
        };
        /** @description The record of one erasure. Its commit is that of its last part. */
        Erasure: {
            /** @description The id of the admin API key, or "operator" on a cluster without API keys. */
            by: string;
            claims: number;
            /** @description The leader's time of the commit, in Unix seconds. */
            committed_at: number;
            entries: number;
            id: string;
            /** @description The log index of the commit. */
            log_index: number;
            reason: string;
        };
        /** @description Tells readers of the feed which of their copies to erase. */
        ErasureEvent: {
            /** @description Has one claim that stays for each question of the erased claims, if any does. The answers to those questions may have changed. */
            beside?: components["schemas"]["Hash"][];
            claims?: components["schemas"]["Hash"][];
            /** @description Set if the erasure also covers claims that had expired, whose hashes it cannot list. A copy then deletes all its claims that are dated up to this time, in Unix seconds, and reads them again. */
            expired_until?: number;
            id: string;
            /** @description The positions of other events that were removed or blanked. */
            positions?: string[];
        };
        /** @description Answers GET /v1/erasures with all erasures, oldest first. */
        ErasuresResponse: {
            erasures: components["schemas"]["Erasure"][];
            index: number;
        };
        /** @description One change, in the order of the log. Exactly one of the fields that hold an entry is set, and `kind` says which. In a watch with events=all, none is set if the entry is outside the API key's scope. */
        Event: {
            alias?: components["schemas"]["AliasContent"];
            /** @description A new claim, or for a cosignature the claim with its new signatures only. */
            assertion?: components["schemas"]["Assertion"];
            /** @description The id of the admin API key that authorised an entry other than a claim to change something that its signer does not own, or that nobody owns. Decisions and descriptions of predicates have it from version 0.3 on. */
            authority?: string;
            committed_at: number;
            /** @description The position after which a watch has every event. It is set only if the watch may have passed over expired claims on its way to this event. */
            complete_from?: string;
            computed?: components["schemas"]["ComputedRef"];
            /** @description The review of a quarantined claim. */
            decision?: components["schemas"]["DecisionContent"];
            endorsement?: components["schemas"]["EndorsementContent"];
            epoch?: components["schemas"]["EpochContent"];
            erasure?: components["schemas"]["ErasureEvent"];
            import_step?: components["schemas"]["ImportStepContent"];
            kind: string;
            label?: components["schemas"]["LabelContent"];
            node_key?: components["schemas"]["NodeKeyContent"];
            /** @description The place in the log: INDEX.OFFSET. */
            position: string;
            predicate?: components["schemas"]["PredicateContent"];
            /** @description The selected questions that the event may affect, in a watch with events=all. If such an event lacks them, it may affect any question, as an erasure does. */
            questions?: components["schemas"]["QuestionContent"][];
            /** @description A supersession of the type Restores, which takes others back. */
            restoration?: components["schemas"]["SupersessionContent"];
            revocation?: components["schemas"]["RevocationContent"];
            seeds?: components["schemas"]["SeedsContent"];
            /** @description A decision that settles or reopens a question. */
            settlement?: components["schemas"]["SettlementContent"];
            /** @description A source without its content. */
            source?: components["schemas"]["SourceContent"];
            source_status?: components["schemas"]["SourceStatusContent"];
            succession?: components["schemas"]["SuccessionContent"];
            supersession?: components["schemas"]["SupersessionContent"];
            /** @description Stands where a signed entry was erased. */
            tombstone?: components["schemas"]["Tombstone"];
            vote?: components["schemas"]["VoteContent"];
        };
        /** @description A subject with its leading value for a predicate. */
        Example: {
            subject: string;
            value: components["schemas"]["Object"];
        };
        /** @description What the cluster knows of a claim that a batch sent again. */
        Existing: {
            /** @description It is hearsay which loses weight with age until a step of an import lists it as repeated. */
            ages?: boolean;
            /** @description No other key's signature of it counts, as when a successor states what was void. */
            alone?: boolean;
            /** @description Where the claim was first stored. */
            log_index: number;
            /** @description Its signer has since given another value for the same source. */
            outdated?: boolean;
            /** @description An edition or an undo keeps it out of answers. An import can bring it back. */
            withdrawn?: boolean;
        };
        /** @description The setting by which replaced claims expire, and how far that has come. */
        Expiry: {
            /** @description Counts the claims that have expired under this and all earlier settings. */
            expired: number;
            /** @description The time up to which claims may expire, in Unix seconds. It is absent if expiry is off. */
            horizon?: number;
            index: number;
            /** @description How long the oldest claim that expiry has yet to look at is overdue. */
            lag_seconds: number;
            /** @description How long replaced claims are kept, or 0 if expiry is off. */
            seconds: number;
            /** @description `off`, `running`, or `paused` after a restore. */
            state: string;
            /** @description The prefixes that it is for, each with a * at its end. Without them, it is for all subjects. */
            subjects?: string[];
            /** @description The latest horizon under which any have, in Unix seconds. It lies after `horizon` if an earlier setting was shorter. All history since then is whole. */
            thinned_until?: number;
            /** @description Any import holds all claims of its source, and any alias all questions with its names. That is so for a setting from before cluster version 10, until expiry is turned off. If it is off, it tells of the next setting. */
            wide_holds?: boolean;
        };
        /** @description The body of POST /v1/cluster/expiry. It replaces the setting, and resumes a paused expiry. */
        ExpiryRequest: {
            /** @description How long replaced claims are kept, from 10 seconds to 100 years. 0 turns expiry off. */
            seconds: number;
            /** @description Up to 32 prefixes, each with a * at its end. Without them, expiry is for all subjects. */
            subjects?: string[];
        };
        /** @description Answers GET /v1/cluster/expiry. */
        ExpiryResponse: {
            /** @description Counts the claims that have expired under this and all earlier settings. */
            expired: number;
            /** @description The time up to which claims may expire, in Unix seconds. It is absent if expiry is off. */
            horizon?: number;
            index: number;
            /** @description How long the oldest claim that expiry has yet to look at is overdue. */
            lag_seconds: number;
            /** @description Continues the counting with further questions. */
            next_cursor?: string;
            /** @description Counts the claims from before the horizon on the questions of this page. It is absent if expiry is off and no preview was asked for. */
            old?: components["schemas"]["OldClaims"];
            /** @description Comes instead of `old` if it was asked for. */
            sample?: components["schemas"]["ExpirySample"];
            /** @description How long replaced claims are kept, or 0 if expiry is off. */
            seconds: number;
            /** @description `off`, `running`, or `paused` after a restore. */
            state: string;
            /** @description The prefixes that it is for, each with a * at its end. Without them, it is for all subjects. */
            subjects?: string[];
            /** @description The latest horizon under which any have, in Unix seconds. It lies after `horizon` if an earlier setting was shorter. All history since then is whole. */
            thinned_until?: number;
            /** @description Any import holds all claims of its source, and any alias all questions with its names. That is so for a setting from before cluster version 10, until expiry is turned off. If it is off, it tells of the next setting. */
            wide_holds?: boolean;
        };
        /** @description Estimates what becomes of the claims that pass the horizon, from the last thousand. */
        ExpirySample: {
            /** @description Has those that stay, by reason. It leaves out the current and recent values, which every source keeps. */
            held: components["schemas"]["HeldClaims"][];
            /** @description The size of the sample. */
            passed: number;
        };
        /** @description How an answer came about. */
        Explanation: {
            /** @description The names that the question was read under, if several. */
            aliases?: string[];
            /** @description The time that confidences decayed to, in Unix seconds. */
            at: number;
            /** @description How evidence ages: hearsay, class, none, or a half-life. With hearsay, which is the default, only Community and Anecdotal claims that were not imported fade. */
            decay: string;
            /** @description The lens's reason for this answer. */
            decision: string;
            /** @description Counts the claims that hold at other times only. */
            elsewhen?: number;
            /** @description The log index of the state that answered. */
            index: number;
            /** @description The values that counted as one. */
            joined?: components["schemas"]["JoinedValues"][];
            lens: string;
            /** @description The values do not exclude each other. */
            many: boolean;
            /** @description The method of the truth lens for the predicate. */
            method?: string;
            /** @description Why this method was chosen. */
            method_choice?: string;
            /** @description The filters that were in force. */
            parameters?: {
                [key: string]: unknown;
            };
            /** @description How the lens chooses a winner. */
            rule: string;
            /** @description Counts the claims that a scan read. */
            scanned?: number;
            /**
             * @description Whether the answer came from aggregates or from a scan of the claims.
             * @enum {string}
             */
            source: "aggregates" | "scan";
            /**
             * @description The step of the tie rule that chose between equals. It is absent if there was no tie.
             * @enum {string}
             */
            tie_break?: "support" | "position" | "newest" | "canonical_bytes" | "log_index";
            /** @description The scan hit its bound, so that the answer rests on the newest claims only. */
            truncated?: boolean;
            /** @description Names the trust that weighed the voices; all zeros if none was computed yet. */
            trust_hash?: components["schemas"]["Hash"];
            /** @description Names the model that weighed the voices; all zeros if none was learnt yet. */
            truth_hash?: components["schemas"]["Hash"];
            /** @description Counts the voices beyond the bound of `weights`. */
            unlisted?: number;
            /** @description Counts all values, regardless of any limit. */
            values: number;
            /** @description Counts all voices, regardless of any limit. */
            voices: number;
            /** @description The voices behind the answer, heaviest first, at most 1000. They are listed only with explain=true. */
            weights?: components["schemas"]["VoiceWeight"][];
        };
        /** @description The body of POST /v1/texts/extract. */
        ExtractRequest: {
            /** @description The agent that will sign the claims. Only its own claims can be updated. */
            agent_id: components["schemas"]["AgentID"];
            /** @description Keeps the model's names, even if one in use differs only in spelling. */
            exact?: boolean;
            /** @description Offers the model an action for a person's request to forget something, and says that the caller carries out `forget` of the response. */
            forget?: boolean;
            /** @description Of the caller's own are added to those for the model. */
            instructions?: string;
            /** @description Stored passages of one text, in their order. */
            passages: components["schemas"]["Hash"][];
            /** @description Bounds the messages for the model, without `instructions`. It is a number of tokens from 2,000 to 100,000, by default 3,200. */
            prompt_budget?: number;
            /** @description What the model answered. Leave it out to get the messages for the model. */
            reply?: string;
        };
        /** @description Answers POST /v1/texts/extract. */
        ExtractResponse: {
            /** @description Those of the reply whose quotation occurs in the passages. */
            claims: components["schemas"]["ExtractedClaim"][];
            /** @description Claims without signatures that record people's requests to forget their values. Sign and store all of them after `claims`, and then give the hash of each to POST /v1/forget/prepare as `request`. */
            forget?: components["schemas"]["PreparedAssertion"][];
            index: number;
            /** @description What is wrong with the reply. */
            malformed?: string;
            /** @description What to send to the model. They are present if the request had no reply, or a malformed one, unless all passages are hidden. */
            messages?: components["schemas"]["ModelMessage"][];
            /** @description Which claims were left out or changed, and why. */
            notes?: string[];
            /** @description Claims of other signing keys that the reply would replace, join or forget if they were the agent's. Give them to POST /v1/signers/check before you store anything. */
            outdated?: components["schemas"]["Hash"][];
            /** @description Present if a quotation of the reply is not in the passages, which then count as unread. Store `claims`, and send these messages to the model to have the rest corrected. */
            retry?: components["schemas"]["ModelMessage"][];
            /** @description The JSON `schema` of a reply, for services that have structured output. It comes with `messages` and `retry`. */
            schema?: Record<string, unknown>;
        };
        /** @description A claim that a model found in a text. */
        ExtractedClaim: {
            /**
             * @description What the model chose to do.
             * @enum {string}
             */
            action: "add" | "also" | "contradict" | "update";
            /** @description The claim without signatures. It is derived from the passages that it quotes. */
            assertion: components["schemas"]["PreparedAssertion"];
            /** @description The agent's own claims that it withdraws, as an update or as a person's word after the assistant's. Send supersessions of them with the claim. */
            replaces?: components["schemas"]["Hash"][];
        };
        /** @description Answers GET /v1/feed. */
        FeedResponse: {
            /** @description The cluster that the positions belong to: send it as cluster_id. */
            cluster_id?: string;
            /** @description The position after which the feed has every event. Up to there, it lacks the replaced claims that have expired. It is absent if none has. */
            complete_from?: string;
            events: components["schemas"]["Event"][];
            /** @description The log index of the state that answered. */
            index: number;
            /** @description The page is full and further events may follow at once. A page of large events is full before it reaches the limit. With a scope, an empty page has it if there was no time to pass over all events of other scopes. */
            more?: boolean;
            /** @description The position after which the feed continues: send it as after. It is there at the end of the feed too, for asking again later. */
            next: string;
        };
        /** @description A subject that meets every condition. */
        FindMatch: {
            /** @description The answers for the predicates of where, sort and show, in that order, each once. A predicate without an answer is left out. */
            answers: components["schemas"]["Answer"][];
            /** @description What people call the subject, if that is the key of a row of matched records. */
            label?: string;
            subject: string;
        };
        /** @description Answers GET /v1/find. */
        FindResponse: {
            /** @description Counts the subjects that were resolved. */
            candidates: number;
            /** @description Corrects predicates and values that no claim has. */
            did_you_mean?: components["schemas"]["Suggestion"][];
            index: number;
            lens: string;
            matches: components["schemas"]["FindMatch"][];
            /** @description The last subject of an unsorted page, if more follow. As `after`, it continues behind that name. */
            next_after?: string;
            next_cursor?: string;
            /** @description Why subjects that might be expected are missing. */
            notes?: string[];
            /** @description Counts the matches of all pages, or with `after` those behind that name. It is exact unless `truncated` is set. */
            total: number;
            /** @description Other subjects may match too, and may sort before these. Notes say which limit was reached. */
            truncated?: boolean;
        };
        /** @description What the content defence found in a claim. It names rules and never repeats the claim's text. */
        Finding: {
            /** @description A stable name for the kind of finding, such as prompt_injection: text that tries to instruct whoever reads it. */
            code: string;
            /** @description The pattern or rule that matched, if the code has several. */
            rule?: string;
        };
        /** @description Answers GET /v1/follow. */
        FollowResponse: {
            /** @description The ways along the path: first those that reach its end, then those that break off, then those that take a rival. */
            chains: components["schemas"]["Chain"][];
            /** @description Similar questions that have claims, if the first hop goes forwards and has none. */
            did_you_mean?: components["schemas"]["Suggestion"][];
            index: number;
            lens: string;
            next_cursor?: string;
            /** @description Which limits were reached, and which values were followed under another spelling. */
            notes?: string[];
            /** @description Where the path starts. */
            subject: string;
            /** @description Names in a few words where the path ends, without the ends of rival chains. It is empty if the verdict is none. */
            text: string;
            /** @description Counts the chains of all pages. */
            total: number;
            /** @description A limit was reached, so that there may be other chains. Notes say which. */
            truncated?: boolean;
            /**
             * @description The weakest among the chains that reach the end of the path and take no rival. Without such a chain it is none.
             * @enum {string}
             */
            verdict: "confirmed" | "single_source" | "leading" | "disputed" | "tied" | "settled" | "challenged" | "none";
        };
        /** @description An unsigned supersession, with the claims that a client needs in order to check it. The client adds its agent and a reason. If a later page names a claim again, skip that record. */
        ForgetRecord: {
            /** @description Set for Restores and Replaces. It is a claim of the forgotten text on the same question, or the person's request. */
            cause?: components["schemas"]["PreparedAssertion"];
            /** @description The claim that is restored, replaced or retracted, without its signatures. */
            claim: components["schemas"]["PreparedAssertion"];
            /** @description Set for Replaces. It is `claim` without its period of validity. Sign it, and send it to /v1/assert together with the supersession. */
            replacement?: components["schemas"]["PreparedAssertion"];
            /** @description The hash of `claim`. */
            superseded: components["schemas"]["Hash"];
            /** @description One that no earlier supersession of the claim has, so the record is never taken for a repeat. */
            timestamp: number;
            /**
             * @description Restores, Replaces or Retracts. If a restoration is refused with not_owner, an administrator has withdrawn the claim: go on with the next record.
             * @enum {string}
             */
            type: "Replaces" | "Refines" | "Retracts" | "Restores";
        };
        /** @description The body of POST /v1/forget/prepare. It names a question, which a value may narrow, or a text, or one passage, or all of the request's scope. */
        ForgetRequest: {
            /** @description The agent that wants to forget. */
            agent_id: components["schemas"]["AgentID"];
            /** @description Selects every claim in the scope of the request, which must have one. */
            all?: boolean;
            /** @description The next_cursor of the page before. */
            cursor?: string;
            /** @description Asks for what an erasure must remove: the claims of every agent, withdrawn ones too. With `records`, a question also takes the messages that its claims were drawn from, and the assistant's replies that repeat their values. */
            erase?: boolean;
            /** @description Allows that to erase the other facts from those messages too. Without it, they get backs_other_facts. */
            other_facts?: boolean;
            /** @description The hash of one passage of a text. It selects that and the claims that were extracted from it. */
            passage?: components["schemas"]["Hash"];
            predicate?: string;
            /** @description Asks for the records to sign. */
            records?: boolean;
            /** @description The hash of a claim on the question from `forget` of POST /v1/texts/extract. It selects what the person has asked to forget, and the messages that state it. Sign its retractions with the reason "a person asked to forget it". */
            request?: components["schemas"]["Hash"];
            subject?: string;
            /** @description The id of a text. It selects the passages and the claims that were extracted from them. */
            text?: string;
            /** @description Selects the claims that state or deny it, in any spelling or unit that answers count as the same. */
            value?: components["schemas"]["Object"];
        };
        /** @description Answers POST /v1/forget/prepare with one page. */
        ForgetResponse: {
            /** @description Those to retract, or to erase. */
            claims: components["schemas"]["Hash"][];
            /** @description The claims that were derived from the selected facts, directly or not, and still count. */
            conclusions?: components["schemas"]["StillStated"][];
            /** @description There may be more. */
            conclusions_truncated?: boolean;
            index: number;
            /** @description There were too many passages to find or list all of those. */
            more_replies?: boolean;
            next_cursor?: string;
            /** @description Those of `claims` that go only because the request has `other_facts`. */
            other_facts?: components["schemas"]["Hash"][];
            /** @description The claims that will still say the same: those of other agents and, for a text, those from other sources. */
            others: components["schemas"]["StillStated"][];
            /** @description What the agent has to sign, if the request asks for them. They restore `restores`, store `resumed` and retract `claims`. Read all pages, and then send the records in this order, so that an interrupted attempt can be repeated. An erasure has no retractions, and follows the last record. */
            records?: components["schemas"]["ForgetRecord"][];
            /** @description The assistant's passages that repeat a value which is to be erased, and that stay. */
            replies?: components["schemas"]["RepeatingReply"][];
            /** @description The claims that a forgotten text had updated, and that count again. Restore them before anything goes, so that a second attempt still finds them. Several pages may name the same. */
            restores?: components["schemas"]["Hash"][];
            /** @description The agent's claims that were only "previously" because the forgotten text was newer. They have no period any more. Sign each, and send it with a supersession of the claim that it replaces. */
            resumed?: components["schemas"]["ExtractedClaim"][];
            /** @description To be erased with a scope, because they were named by its claims and by no others. */
            sources?: components["schemas"]["Hash"][];
            /** @description The ids of texts that stay although selected claims were extracted from them, or that repeat an erased value. */
            texts?: string[];
        };
        /** @description How old the figures of a read are that has set a limit on its wait. */
        Freshness: {
            /** @description When they were counted, in Unix seconds. */
            counted_at?: number;
            /** @description This node has no figures yet, so that all are zero. Ask it again. */
            counting?: boolean;
            /** @description The log has grown since the figures were counted. */
            outdated?: boolean;
        };
        /** @description A gold label with its commit. */
        GoldLabel: {
            /** @description The leader's time of the commit, in Unix seconds. */
            committed_at: number;
            /** @description The log index of the commit. */
            log_index: number;
            object: components["schemas"]["Object"];
            predicate: string;
            /** @description Takes the label back. */
            removed?: boolean;
            subject: string;
        };
        /** @description Answers GET /v1/admin/gold. */
        GoldResponse: {
            /** @description The log index of the state that the trust was computed from. Labels committed after it do not count yet. */
            computed_index: number;
            index: number;
            labels: components["schemas"]["GoldLabel"][];
            seeds: components["schemas"]["AgentID"][];
            /** @description Names the newest computation of trust. */
            trust_hash: components["schemas"]["Hash"];
        };
        /** @description A BLAKE3-256 hash: the identity of an assertion, a vote, an epoch, a supersession, a source or an object value. Its text form is 64 lower-case hexadecimal digits. */
        Hash: string;
        /** @description Answers GET /v1/hashes/{prefix}. */
        HashResponse: {
            hash: components["schemas"]["Hash"];
            index: number;
            /** @enum {string} */
            kind: "claim" | "source" | "epoch" | "agent";
        };
        /** @description Answers GET /v1/health with a summary of the node's own state. */
        Health: {
            assertions_count: number;
            /** @description The cluster that `index` belongs to. It is absent until the node is in one. */
            cluster_id?: string;
            /** @description The log index that this node has applied. */
            index: number;
            /** @description The leader's node id; empty while there is none. */
            leader: string;
            node: string;
            /**
             * @description Empty while the node recovers.
             * @enum {string}
             */
            role: "" | "leader" | "follower" | "candidate" | "non-voter" | "outsider";
            /** @enum {string} */
            status: "ok" | "recovering" | "no_leader" | "stopping" | "failed" | "removed" | "diverged";
        };
        /** @description For what time an answer has its value. */
        Held: {
            /** @description When this database began to give the value, in Unix seconds, if that was asked for. It is the time of a commit, or the bound of a period or a decision. A new verdict or another spelling does not move it. */
            since?: number;
            /**
             * @description Why `since` is absent although it was asked for. With age, ageing or learnt trust made the change. With horizon, the history has expired, and with truncated it is too long to be read.
             * @enum {string}
             */
            since_unknown?: "age" | "horizon" | "truncated";
            /** @description When the period of the value ends, or the decision for it, in Unix seconds. Of several values it is the first end. It is absent if the decision has no end, or else if a claim gives the value without one. */
            valid_until?: number;
        };
        /** @description A backup that may hold erased content. */
        HeldBackup: {
            /** @description When the schedule will remove it, in Unix seconds; absent if it never will. */
            gone_at?: number;
            /** @description True if the backup was removed, but a bucket with versioning still keeps its files. */
            old_versions?: boolean;
            path: string;
        };
        /** @description Counts the old claims that stay for one reason. */
        HeldClaims: {
            claims: number;
            /** @description Explains the reason to people. */
            detail: string;
            /** @description One word, such as `current`, `recent` or `imported`. */
            reason: string;
        };
        /** @description One step of a chain. */
        Hop: {
            /** @description The answer that the hop rests on. It is absent if nothing is claimed. */
            answer?: components["schemas"]["Answer"];
            /** @description The hop goes from a value to a subject that has it. */
            backwards?: boolean;
            /** @description The answer is "not `to`". Only the last hop of a path can have it. */
            denied?: boolean;
            /** @description The entity at which the hop starts. */
            from: string;
            predicate: string;
            /** @description The hop takes a value that lost. Rivals are followed only where the answer is disputed, tied or challenged. */
            rival?: boolean;
            /** @description `to` in words, with its unit, and with "not" before a denied value. */
            text?: string;
            /** @description The value that the hop leads to, or for a hop backwards a reference to the subject. It is absent if the hop leads nowhere. */
            to?: components["schemas"]["Object"];
            /**
             * @description That of the value that the hop takes, since each value of a list is judged by itself. A rival has the verdict of its answer, and a hop that leads nowhere has none.
             * @enum {string}
             */
            verdict: "confirmed" | "single_source" | "leading" | "disputed" | "tied" | "settled" | "challenged" | "none";
        };
        /** @description Answers GET /v1/sources/{hash}/impact: what rests on a source. */
        ImpactResponse: {
            /** @description Counts the distinct signers of those claims. */
            agents: number;
            /** @description Counts those of them whose answer depends on the source. */
            changed: number;
            /** @description Counts the claims on the source. If it has over 10,000, those that were retracted or replaced are left out. */
            claims: number;
            /** @description Counts the questions of all pages. */
            compared?: number;
            /** @description The claims that were derived from the source's claims, directly or not, and still count. The nearest come first; at most 100. */
            conclusions?: components["schemas"]["Conclusion"][];
            /** @description There may be more. */
            conclusions_truncated?: boolean;
            /** @description Counts the claims elsewhere that name one of those claims in derived_from. */
            derived: number;
            index: number;
            /** @description There are more questions than are listed. */
            more_questions?: boolean;
            /** @description Continues the questions. */
            next_cursor?: string;
            /** @description A page of those with a claim on the source that counts or would count. Those whose answer depends on the source come first. */
            questions: components["schemas"]["QuestionImpact"][];
            /** @description Counts the scopes that have such claims, as the response to a retraction does. */
            scopes?: number;
            source: components["schemas"]["Source"];
            /** @description The source has more than 10,000 claims, or that the time did not suffice to compare them all. The counts are then lower bounds. */
            truncated?: boolean;
        };
        /** @description Sums up the steps of one import. */
        Import: {
            /** @description Counts the claims that it has stored or brought back. */
            added: number;
            /** @description The leader's time of the commit, in Unix seconds. */
            committed_at: number;
            /** @description The name that the importer gave for it. */
            file: string;
            id: components["schemas"]["Hash"];
            /** @description The part of the counts that belongs to internal sources, in which a job keeps its notes on matched records. It is absent if there are none, and until the import has steps. */
            internal?: components["schemas"]["ImportCounts"];
            /** @description The log index of the commit. */
            log_index: number;
            /** @description The number of all of its sources. */
            source_count: number;
            /** @description The first of its sources. */
            sources: components["schemas"]["ImportSource"][];
            /**
             * @description Interrupted for an import that is still running, too.
             * @enum {string}
             */
            state: "complete" | "interrupted" | "partly_undone" | "undone" | "staged" | "publishing";
            /** @description Counts the claims that its editions have withdrawn. */
            withdrawn: number;
        };
        /** @description The counts of an import for some of its sources. */
        ImportCounts: {
            added: number;
            source_count: number;
            withdrawn: number;
        };
        /** @description A claim of a plain import, or an alias, a description or an edition of a load. */
        ImportRecord: {
            alias?: components["schemas"]["AliasContent"];
            /** @description The description that the load replaced, if there was one. */
            before?: components["schemas"]["PredicateContent"];
            /** @description Somebody has changed the alias or the description since. */
            changed?: boolean;
            /** @description The hash of a claim. */
            claim?: components["schemas"]["Hash"];
            description?: components["schemas"]["PredicateContent"];
            /** @description Set for each schema that a job has written. It comes without `description` if others have changed that since. */
            job_fields?: components["schemas"]["JobFields"];
            log_index: number;
            /** @description That of the claim, or else of the edition. */
            source?: components["schemas"]["ImportSource"];
            /** @description An alias for one predicate. */
            value_alias?: components["schemas"]["AliasContent"];
        };
        /** @description Answers GET /v1/imports/{id}/records. */
        ImportRecordsResponse: {
            index: number;
            next_cursor?: string;
            /** @description Come in the order of the log. */
            records: components["schemas"]["ImportRecord"][];
        };
        /** @description Answers GET /v1/imports/{id}. */
        ImportResponse: {
            index: number;
            next_cursor?: string;
            /** @description Come in the order of the log. */
            steps: components["schemas"]["ImportStep"][];
        };
        /** @description One source of an import. */
        ImportSource: {
            agent_id: components["schemas"]["AgentID"];
            /** @description Present if the import made an edition of the source. */
            edition?: components["schemas"]["ImportStep"];
            /** @description The source's title or URI, or else the beginning of its hash. */
            name: string;
            /** @description How the import has read the source, in YAML, or `[erased]`. They are given only if the imports of one source are listed, and only to an API key that may write and belongs to the import's team. A page has them for its newest edition and its newest plain import that are not undone. */
            settings?: string;
            source_hash: components["schemas"]["Hash"];
            /** @description The prefix of subjects that the import was restricted to, or whose edition it has taken over. */
            team?: string;
        };
        /** @description A step of an import in an answer, as it was signed. */
        ImportStep: {
            /** @enum {string} */
            action: "added" | "restored" | "repeated" | "gone" | "edition" | "undo";
            /** @description The number of questions that an edition answers for the first time. */
            added?: number;
            agent_id: components["schemas"]["AgentID"];
            /** @description The id of the admin API key that took over the source, or undid the import. */
            authority?: string;
            /** @description The number of questions that an edition answers differently. */
            changed?: number;
            /** @description The leader's time of the commit, in Unix seconds. */
            committed_at: number;
            /** @description Names the imported file for people. It is not signed, so that an erasure can remove it. */
            file?: string;
            hash: components["schemas"]["Hash"];
            /** @description Name claims for the actions added, restored, repeated and gone. An edition names the steps whose claims it withdraws, and an undo the step that it reverses. */
            hashes?: components["schemas"]["Hash"][];
            /** @description The id of the import, which the importer chooses at random. */
            import: components["schemas"]["Hash"];
            /** @description Marks an edition whose rows have dates of their own, which it does not renew. */
            keeps_dates?: boolean;
            /** @description Marks the step that completes the import. */
            last?: boolean;
            /** @description The log index of the commit. */
            log_index: number;
            /** @description The place of an edition's source in its job, counted from 1. It breaks ties between editions. */
            position?: number;
            /** @description The number of questions that an edition no longer answers. */
            removed?: number;
            signature: string;
            source_hash: components["schemas"]["Hash"];
            /** @description A prefix of subjects. Each team has its own editions of a source, which bear only on its subjects. It is not signed, because the node sets it for a restricted API key. */
            team?: string;
            /** @description The date of an edition, or else when the step was made, in Unix seconds. */
            timestamp: number;
        };
        /** @description A signed record of what an import did to the claims of one source. An import consists of all steps that have its id. */
        ImportStepContent: {
            /** @enum {string} */
            action: "added" | "restored" | "repeated" | "gone" | "edition" | "undo";
            /** @description The number of questions that an edition answers for the first time. */
            added?: number;
            agent_id: components["schemas"]["AgentID"];
            /** @description The number of questions that an edition answers differently. */
            changed?: number;
            /** @description Names the imported file for people. It is not signed, so that an erasure can remove it. */
            file?: string;
            /** @description Name claims for the actions added, restored, repeated and gone. An edition names the steps whose claims it withdraws, and an undo the step that it reverses. */
            hashes?: components["schemas"]["Hash"][];
            /** @description The id of the import, which the importer chooses at random. */
            import: components["schemas"]["Hash"];
            /** @description Marks an edition whose rows have dates of their own, which it does not renew. */
            keeps_dates?: boolean;
            /** @description Marks the step that completes the import. */
            last?: boolean;
            /** @description The place of an edition's source in its job, counted from 1. It breaks ties between editions. */
            position?: number;
            /** @description The number of questions that an edition no longer answers. */
            removed?: number;
            signature: string;
            source_hash: components["schemas"]["Hash"];
            /** @description A prefix of subjects. Each team has its own editions of a source, which bear only on its subjects. It is not signed, because the node sets it for a restricted API key. */
            team?: string;
            /** @description The date of an edition, or else when the step was made, in Unix seconds. */
            timestamp: number;
        };
        /** @description The body of POST /v1/imports. */
        ImportStepsRequest: {
            /** @description Lets the steps take over the source of another signing key, or undo its import. It needs an admin key, unless authentication is off. */
            as_admin?: boolean;
            /** @description Takes the place of the steps, if an export of another database was imported. */
            export?: components["schemas"]["ImportedExport"];
            /** @description Applied in their order. In a stage, an edition may name steps that come before it in the same request. */
            steps?: components["schemas"]["ImportStepContent"][];
        };
        /** @description Answers POST /v1/imports. */
        ImportStepsResponse: {
            /** @description Counts the steps that were not stored before. */
            created: number;
            /** @description Answers an export without a log index. */
            earlier?: components["schemas"]["EarlierExports"];
            index: number;
        };
        /** @description Has what the header of an export says. */
        ImportedExport: {
            /** @description The id of the cluster that it comes from. */
            database: string;
            /** @description The XOR of the hashes of its claims, if it is a whole export by subject or predicate. */
            digest?: components["schemas"]["Hash"];
            /** @description Its log index. Without one nothing is recorded, and the answer tells of the earlier exports. */
            index?: number;
            /** @description The predicate that it selects. */
            predicate?: string;
            /** @description It has not brought the erasures since the last one, so a file of changes must not begin there. */
            refresh?: boolean;
            /** @description The subject or prefix that it selects. A restricted API key records no more than its own prefix. */
            subject?: string;
        };
        /** @description Answers GET /v1/imports. */
        ImportsResponse: {
            cluster_id: string;
            /** @description The cluster's time of its last change. */
            committed_at: number;
            /** @description The hash of the current edition of the source that was asked for. A stage names it as its basis. */
            edition?: components["schemas"]["Hash"];
            /** @description Come newest first. Those that have no steps yet come before all others, and only in the list of all sources. */
            imports: components["schemas"]["Import"][];
            index: number;
            next_cursor?: string;
            /** @description Editions may have a position, and that there are stages. It is always true. */
            positions?: boolean;
            /** @description Imports are recorded. It is always true. */
            recorded: boolean;
            /** @description Those of the API key, which an importer can check before it begins. They are absent if the request needs no API key. */
            rights?: components["schemas"]["KeyRights"];
            /** @description Answers the parameter unchanged_since. */
            unchanged?: boolean;
        };
        /** @description The proof that a tree includes a record. */
        InclusionProof: {
            /** @description The data of the leaf, in hexadecimal. */
            leaf: string;
            /** @description Counts from 0. */
            leaf_index: number;
            /** @description The audit path of RFC 6962. */
            path: components["schemas"]["Hash"][];
            /** @description The number of leaves of that tree. */
            size: number;
        };
        /** @description Names the fields of a schema that a job has set, and that nobody has changed since. */
        JobFields: {
            fields: string[];
            predicate: string;
        };
        /** @description Values that counted as one. */
        JoinedValues: {
            /** @description The value that the others count for. */
            object: components["schemas"]["Object"];
            values: components["schemas"]["Object"][];
        };
        /** @description An API key without its secret. */
        Key: {
            /** @description Binds the key: what it writes must be signed by this agent. */
            agent_id?: components["schemas"]["AgentID"];
            /** @description When the API key was created, in Unix seconds. */
            created_at: number;
            /** @description The time from which the API key is refused, in Unix seconds. If it is 0 or absent, the key never expires. */
            expires_at?: number;
            /** @description Names the key in requests, answers and logs: 1 to 32 characters of a-z, 0-9 and -. It is no secret. */
            id: string;
            /** @description When a node last saw the API key, in Unix seconds, as far as the answering node has heard. It survives restarts, and is absent if no use is known. */
            last_used_at?: number;
            /** @description The strongest class that the key's claims may have. Without it they may have any. */
            max_class?: components["schemas"]["SourceClass"];
            /** @description A label for people, up to 128 bytes. */
            name: string;
            /** @description The time until which the secret from before the last rotation is accepted, in Unix seconds. */
            previous_until?: number;
            /** @description What the API key may use in this hour, as far as the answering node has heard. Only the list of keys has it, and not for admin keys, for revoked keys, or if the node meters nothing. */
            quota?: components["schemas"]["Quota"];
            /** @description How many units the API key may use in an hour, also for claims that exceed the quota of their agent. If it is 0 or absent, the default quota applies. */
            quota_per_hour?: number;
            /** @description Bounds the API key's requests over the whole cluster. If it is 0 or absent, there is no bound. */
            rate_per_second?: number;
            /** @description The error code with which a limit of the answering node is refusing the API key, such as quota_exceeded. It stays until a minute after the refusal's Retry-After, or until the key is changed. */
            refused_with?: string;
            /** @description 1 for a new key and grows by one with each change. */
            revision: number;
            revoked?: boolean;
            /** @enum {string} */
            role: "read-only" | "write" | "admin" | "reviewer" | "backup" | "auditor" | "write and reviewer";
            /**
             * @description Reviewer for an API key that has the roles write and reviewer. Its role is then write, which programs for earlier versions can read.
             * @enum {string}
             */
            second_role?: "read-only" | "write" | "admin" | "reviewer" | "backup" | "auditor" | "write and reviewer";
            /** @description A name in `sources` which ends in * stands for all names that begin like it. Without it, as in keys from before cluster version 11, every name is literal. */
            source_prefixes?: boolean;
            /** @description The only sources that the key may cite, each by its name or its hash. Without them it may cite any. */
            sources?: string[];
            /** @description Restricts the key to subjects that begin with it. */
            subject_prefix?: string;
            /** @description The key reads only what its own writes and imports need, and nothing that other sources say. */
            write_only?: boolean;
        };
        /** @description What a succession or revocation would change. */
        KeyChangePreview: {
            /** @description The questions that would get another answer or verdict from the default lens. */
            answers: components["schemas"]["ChangedAnswer"][];
            /** @description The first hundred of both, in the order of the log. */
            records: components["schemas"]["RekeyedRecord"][];
            /** @description Counts the records whose void signature would count again. */
            reinstated: number;
            /** @description There were too many questions to compare or list them all. */
            truncated?: boolean;
            /** @description Counts the other questions that were compared. */
            unchanged: number;
            /** @description Counts the records that would lose a signature. */
            voided: number;
        };
        /** @description Answers an administrator's succession or revocation. */
        KeyChangeResponse: {
            /** @description False if the cluster held this already. */
            changed: boolean;
            index: number;
            /** @description The key's state afterwards, or what it would be. */
            key: components["schemas"]["SigningKey"];
            /** @description Set for a dry run. */
            preview?: components["schemas"]["KeyChangePreview"];
        };
        /** @description The other key of a succession that is in effect. */
        KeyLink: {
            agent_id: components["schemas"]["AgentID"];
            /** @description The administrator who named the successor. It is absent if both keys signed. */
            authority?: string;
            /** @description The leader's time of the commit, in Unix seconds. */
            committed_at: number;
            /** @description The log index of the commit. */
            log_index: number;
        };
        /** @description The body of POST /v1/keys. */
        KeyRequest: {
            /** @description Binds the API key to an agent: what it writes must be signed by this agent. */
            agent_id?: components["schemas"]["AgentID"];
            /** @description When the API key expires, in Unix seconds. If it is 0 or absent, the key never expires. */
            expires_at?: number;
            /** @description The strongest class that the API key's claims may have. It needs the role write. Unless such a key lists a source, it may not cite it where a predicate prefers it, record its editions or replace its description. */
            max_class?: components["schemas"]["SourceClass"];
            /** @description A label for people, up to 128 bytes. */
            name?: string;
            /** @description How many units the API key may use in an hour. It then pays for all that it sends, whoever has signed. If it is 0 or absent, the default quota applies. */
            quota_per_hour?: number;
            /** @description Bounds the API key's requests over the whole cluster. If it is 0 or absent, there is no bound. */
            rate_per_second?: number;
            /** @enum {string} */
            role: "read-only" | "write" | "admin" | "reviewer" | "backup" | "auditor" | "write and reviewer";
            /** @description The only sources that the API key may cite, each by its name or its hash. A name that ends in * is a prefix of names. It needs the role write. */
            sources?: string[];
            /** @description Restricts the API key to subjects that begin with it. */
            subject_prefix?: string;
            /** @description Lets the API key read only what its own writes and imports need. That is the default for a key with just the role write and a list of sources. With false, such a key reads all sources. */
            write_only?: boolean;
        };
        /** @description Answers a change to an API key that creates no secret. */
        KeyResponse: {
            /** @description Binds the key: what it writes must be signed by this agent. */
            agent_id?: components["schemas"]["AgentID"];
            /** @description When the API key was created, in Unix seconds. */
            created_at: number;
            /** @description The time from which the API key is refused, in Unix seconds. If it is 0 or absent, the key never expires. */
            expires_at?: number;
            /** @description Names the key in requests, answers and logs: 1 to 32 characters of a-z, 0-9 and -. It is no secret. */
            id: string;
            index: number;
            /** @description When a node last saw the API key, in Unix seconds, as far as the answering node has heard. It survives restarts, and is absent if no use is known. */
            last_used_at?: number;
            /** @description The strongest class that the key's claims may have. Without it they may have any. */
            max_class?: components["schemas"]["SourceClass"];
            /** @description A label for people, up to 128 bytes. */
            name: string;
            /** @description The time until which the secret from before the last rotation is accepted, in Unix seconds. */
            previous_until?: number;
            /** @description What the API key may use in this hour, as far as the answering node has heard. Only the list of keys has it, and not for admin keys, for revoked keys, or if the node meters nothing. */
            quota?: components["schemas"]["Quota"];
            /** @description How many units the API key may use in an hour, also for claims that exceed the quota of their agent. If it is 0 or absent, the default quota applies. */
            quota_per_hour?: number;
            /** @description Bounds the API key's requests over the whole cluster. If it is 0 or absent, there is no bound. */
            rate_per_second?: number;
            /** @description The error code with which a limit of the answering node is refusing the API key, such as quota_exceeded. It stays until a minute after the refusal's Retry-After, or until the key is changed. */
            refused_with?: string;
            /** @description 1 for a new key and grows by one with each change. */
            revision: number;
            revoked?: boolean;
            /** @enum {string} */
            role: "read-only" | "write" | "admin" | "reviewer" | "backup" | "auditor" | "write and reviewer";
            /**
             * @description Reviewer for an API key that has the roles write and reviewer. Its role is then write, which programs for earlier versions can read.
             * @enum {string}
             */
            second_role?: "read-only" | "write" | "admin" | "reviewer" | "backup" | "auditor" | "write and reviewer";
            /** @description A name in `sources` which ends in * stands for all names that begin like it. Without it, as in keys from before cluster version 11, every name is literal. */
            source_prefixes?: boolean;
            /** @description The only sources that the key may cite, each by its name or its hash. Without them it may cite any. */
            sources?: string[];
            /** @description Restricts the key to subjects that begin with it. */
            subject_prefix?: string;
            /** @description The key reads only what its own writes and imports need, and nothing that other sources say. */
            write_only?: boolean;
        };
        /** @description The revocation that is in effect for a key. */
        KeyRevocation: {
            /** @description The position in the log, as INDEX.OFFSET or INDEX, behind which the key's signatures are void. */
            after: string;
            /** @description The key that was revoked. It is another key if that one named this one as its successor after the point. */
            agent_id: components["schemas"]["AgentID"];
            /** @description The administrator who revoked the key. It is absent if the key revoked itself. */
            authority?: string;
            /** @description The leader's time of the commit, in Unix seconds. */
            committed_at: number;
            /** @description The revocation came from an export or a backup, and also voids the records that it lists. */
            imported?: boolean;
            /** @description The log index of the commit. */
            log_index: number;
        };
        /** @description What the API key of a request may store. */
        KeyRights: {
            /** @description Allows taking a source over. */
            admin: boolean;
            /** @description Allows descriptions of predicates. */
            describe: boolean;
            /** @description The strongest class that the key's claims may have. */
            max_class?: components["schemas"]["SourceClass"];
            /** @description The label of the key. */
            name?: string;
            /** @description Allows aliases and decisions. */
            review: boolean;
            /** @description Those of them which end in * are prefixes of names. */
            source_prefixes?: boolean;
            /** @description The only sources that the key may cite, each by its name or its hash. */
            sources?: string[];
            /** @description What the key is restricted to. */
            subject_prefix?: string;
            /** @description Allows claims and imports. */
            write: boolean;
            /** @description The key reads only what its own writes and imports need. */
            write_only?: boolean;
        };
        /** @description The body of POST /v1/keys/{id}/rotate. */
        KeyRotation: {
            /** @description How long the old secret stays valid alongside the new one, at most 30 days. If it is 0 or absent, the old secret ends at once. */
            overlap_seconds?: number;
        };
        /** @description Answers a request that creates or rotates an API key. */
        KeySecret: {
            /** @description Binds the key: what it writes must be signed by this agent. */
            agent_id?: components["schemas"]["AgentID"];
            /** @description When the API key was created, in Unix seconds. */
            created_at: number;
            /** @description The time from which the API key is refused, in Unix seconds. If it is 0 or absent, the key never expires. */
            expires_at?: number;
            /** @description Names the key in requests, answers and logs: 1 to 32 characters of a-z, 0-9 and -. It is no secret. */
            id: string;
            /** @description The log index of the change. */
            index: number;
            /** @description When a node last saw the API key, in Unix seconds, as far as the answering node has heard. It survives restarts, and is absent if no use is known. */
            last_used_at?: number;
            /** @description The strongest class that the key's claims may have. Without it they may have any. */
            max_class?: components["schemas"]["SourceClass"];
            /** @description A label for people, up to 128 bytes. */
            name: string;
            /** @description The time until which the secret from before the last rotation is accepted, in Unix seconds. */
            previous_until?: number;
            /** @description What the API key may use in this hour, as far as the answering node has heard. Only the list of keys has it, and not for admin keys, for revoked keys, or if the node meters nothing. */
            quota?: components["schemas"]["Quota"];
            /** @description How many units the API key may use in an hour, also for claims that exceed the quota of their agent. If it is 0 or absent, the default quota applies. */
            quota_per_hour?: number;
            /** @description Bounds the API key's requests over the whole cluster. If it is 0 or absent, there is no bound. */
            rate_per_second?: number;
            /** @description The error code with which a limit of the answering node is refusing the API key, such as quota_exceeded. It stays until a minute after the refusal's Retry-After, or until the key is changed. */
            refused_with?: string;
            /** @description 1 for a new key and grows by one with each change. */
            revision: number;
            revoked?: boolean;
            /** @enum {string} */
            role: "read-only" | "write" | "admin" | "reviewer" | "backup" | "auditor" | "write and reviewer";
            /**
             * @description Reviewer for an API key that has the roles write and reviewer. Its role is then write, which programs for earlier versions can read.
             * @enum {string}
             */
            second_role?: "read-only" | "write" | "admin" | "reviewer" | "backup" | "auditor" | "write and reviewer";
            /** @description Shown only this once. */
            secret: string;
            /** @description A name in `sources` which ends in * stands for all names that begin like it. Without it, as in keys from before cluster version 11, every name is literal. */
            source_prefixes?: boolean;
            /** @description The only sources that the key may cite, each by its name or its hash. Without them it may cite any. */
            sources?: string[];
            /** @description Restricts the key to subjects that begin with it. */
            subject_prefix?: string;
            /** @description The key reads only what its own writes and imports need, and nothing that other sources say. */
            write_only?: boolean;
        };
        /** @description The body of PATCH /v1/keys/{id}. A field that is absent keeps its value. */
        KeyUpdate: {
            /** @description When the API key expires, in Unix seconds; 0 means never. */
            expires_at?: number;
            /** @description The strongest class that the API key's claims may have, such as Community. An empty text clears that limit. */
            max_class?: string;
            name?: string;
            /** @description How many units the API key may use in an hour where requests are charged to it; 0 means the default quota. */
            quota_per_hour?: number;
            /** @description Bounds the API key's requests over the whole cluster; 0 means no bound. */
            rate_per_second?: number;
            /** @enum {string} */
            role?: "read-only" | "write" | "admin" | "reviewer" | "backup" | "auditor" | "write and reviewer";
            /** @description Replace the list of sources that the API key may cite. An empty list clears that limit. */
            sources?: string[];
            /** @description Lets the API key read only what its own writes and imports need. A new role ends that too, but a change of the sources does not. */
            write_only?: boolean;
        };
        /** @description Answers GET /v1/keys. */
        KeysResponse: {
            index: number;
            /** @description The API keys in the order of their ids, including revoked ones. */
            keys: components["schemas"]["Key"][];
        };
        /** @description A gold answer: an administrator's statement of what is right on a question. It moves the trust in agents, and never changes an answer by itself. The newest label of a question counts. */
        LabelContent: {
            object: components["schemas"]["Object"];
            predicate: string;
            /** @description Takes the label back. */
            removed?: boolean;
            subject: string;
        };
        /** @description A row of matched records. */
        LabelledRow: {
            /** @description The subject of the row. */
            key: string;
            /** @description What people call it. It is absent if the row has none. */
            label?: string;
            /** @description The names of its records, present and former, which tell rows with the same label apart. */
            records?: string[];
        };
        /** @description Answers GET /v1/layered. */
        LayeredResponse: {
            /** @description Only old evidence keeps the question contested. */
            aged?: boolean;
            /** @description 0 if all tiers agree, up to 1. */
            cross_tier_conflict: number;
            /** @description Lists similar names that have an answer, if these have none. */
            did_you_mean?: components["schemas"]["Suggestion"][];
            /** @description That of the same Answer. */
            dissent?: number;
            explanation: components["schemas"]["Explanation"];
            index: number;
            /** @description The narrower subjects that have an answer of their own, in order. */
            narrower?: components["schemas"]["NarrowerAnswer"][];
            /** @description There are more narrower subjects. */
            narrower_truncated?: boolean;
            /** @description UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            predicate: string;
            /** @description The node's signed statement of the answer, if receipt=true asks for it. */
            receipt?: components["schemas"]["Receipt"];
            /** @description That of the same Answer. */
            rule?: components["schemas"]["StandingRule"];
            /** @description An administrator's decision on the question. */
            settled?: components["schemas"]["Settled"];
            /** @description UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            subject: string;
            /** @description The tiers that have claims, strongest first. */
            tiers: components["schemas"]["TierResult"][];
            /** @description The unit of values of type Number, if the predicate's schema has one. */
            unit?: string;
            values: number;
            /**
             * @description That of the question's Answer under the same lens.
             * @enum {string}
             */
            verdict?: "confirmed" | "single_source" | "leading" | "disputed" | "tied" | "settled" | "challenged" | "none";
            voices: number;
            /** @description The winner of the strongest tier that has claims. It is absent if there are no claims, or if all values are denied. */
            winner?: components["schemas"]["Candidate"];
        };
        /** @description The disputes that a preview leaves out for one cause. */
        LeftOut: {
            count: number;
            /** @description The first of them, at most 100. */
            questions: components["schemas"]["LeftOutQuestion"][];
            /** @enum {string} */
            why: "source_silent" | "several_values" | "source_denies" | "already_decided" | "too_many_claims";
        };
        /** @description Names a dispute that a preview leaves out. */
        LeftOutQuestion: {
            predicate: string;
            subject: string;
        };
        /** @description One way of resolving a question. */
        Lens: {
            /** @description Without filters, the cost of the lens does not depend on the number of claims. */
            aggregates: boolean;
            /** @description The lens leaves claims out. Another lens may follow it after a comma. */
            filter: boolean;
            formula: string;
            name: string;
            rule: string;
        };
        /** @description Answers GET /v1/lenses. */
        LensesResponse: {
            lenses: components["schemas"]["Lens"][];
            /** @description What every lens may be asked with. */
            parameters: components["schemas"]["Parameter"][];
        };
        /**
         * @description The stage of a claim. A claim states its first stage; later ones come from claims whose parent_hash names it.
         * @enum {string}
         */
        Lifecycle: "Proposed" | "UnderReview" | "Approved" | "Deprecated" | "Rejected";
        /** @description The body of POST /v1/blocks/lift. It names 1 to 500 erasures and subjects in all. */
        LiftRequest: {
            /** @description The ids of erasures, all of whose blocks are lifted. */
            erasures?: string[];
            /** @description Kept permanently, so it must not contain a name. */
            reason: string;
            /** @description Single names whose blocks are lifted, or prefixes with a * at their end. */
            subjects?: string[];
        };
        /** @description Answers POST /v1/blocks/lift with how many blocks were lifted. */
        LiftResponse: {
            index: number;
            prefixes: number;
            subjects: number;
            values: number;
        };
        /** @description Something in the data that probably needs attention. */
        LintFinding: {
            claim?: components["schemas"]["Hash"];
            /** @description A description that joins near predicates once it is stored. It is absent if several of them have descriptions of their own. */
            description?: components["schemas"]["PredicateContent"];
            /** @description What to do about it. */
            fix: string;
            /** @description The names differ only in case, spaces or underscores. */
            joinable?: boolean;
            /** @description One of near_subjects, near_predicates, near_sources, misfit, stale and orphaned. */
            kind: string;
            /** @description What was found. */
            message: string;
            /** @description The near names, the one to keep first. */
            names?: string[];
            predicate?: string;
            /** @description Locates a finding of the other kinds, together with `predicate`, `value` and `claim`. */
            subject?: string;
            value?: components["schemas"]["Object"];
        };
        /** @description Answers GET /v1/lint. */
        LintResponse: {
            findings: components["schemas"]["LintFinding"][];
            index: number;
            /** @description Continues the check. A page does a bounded amount of work, so it can be empty and still have a next one. */
            next_cursor?: string;
        };
        /** @description Answers GET /livez. */
        Liveness: {
            alive: boolean;
        };
        /** @description The body and the answer of POST /v1/admin/log_level. */
        LogLevel: {
            /** @enum {string} */
            level: "debug" | "info" | "warn" | "error";
        };
        /** @description A Position as a record holds it. */
        LogPointContent: {
            index: number;
            offset: number;
        };
        /** @description A node key with the proof that it was registered. */
        LoggedNodeKey: {
            inclusion: components["schemas"]["InclusionProof"];
            key: components["schemas"]["AgentID"];
            node: string;
        };
        /** @description One node of a cluster. */
        Member: {
            applied_index: number;
            cluster_addr: string;
            /** @description The member's digest equals that of the answering node at the same index. */
            digest_agrees: boolean;
            /** @description The member's state has not been compared recently, so that `digest_agrees` proves nothing. */
            digest_unknown?: boolean;
            /** @description One of "ok", "low" (less is free than the node's minimum) and "unavailable" (the disk hangs or fails, and the node takes part in nothing). It is absent if gossip knows nothing of the node. */
            disk?: string;
            gossip_addr: string;
            http_addr: string;
            /** @description How many log entries the member is behind, as far as the answering node has heard. */
            lag_entries: number;
            /** @description The age of the newest read index that the member has obtained and applied. It stays near or below 1 on a healthy node. */
            lag_seconds: number;
            leader: boolean;
            node: string;
            /** @description Why the cluster cannot count on the member, in words that follow its name. It is absent if the member is healthy. */
            problem?: string;
            /** @description The member answers the leader's heartbeats, whatever gossip reports. It is absent if the answering node cannot tell, as when it knows no leader. */
            reachable?: boolean;
            /** @description The node answers no reads until it has caught up. */
            recovering?: boolean;
            /** @description The member is alive, but its reports do not reach the answering node. Its applied index and its lag in entries are then out of date. */
            reports_missing?: boolean;
            /** @description "ready" if the node answers searches, "building" while it builds its search index, and "off". It is absent if gossip knows nothing of it. */
            search?: string;
            /**
             * @description The state that gossip reports. It is unknown if gossip never saw the node.
             * @enum {string}
             */
            state: "alive" | "suspect" | "dead" | "left" | "unknown";
            /** @enum {string} */
            suffrage: "voter" | "nonvoter" | "none";
            /** @description What the leader sends to the member so that it catches up. It is absent if nothing is under way. */
            transfer?: components["schemas"]["Transfer"];
            /** @description The member's reports reach the answering node over TCP only. */
            udp_blocked?: boolean;
            version: string;
        };
        /** @description A message for a chat model. */
        ModelMessage: {
            content: string;
            /** @enum {string} */
            role: "system" | "user" | "assistant";
        };
        /** @description The body of POST /v1/admin/successions. */
        NameSuccessorRequest: {
            agent_id: components["schemas"]["AgentID"];
            /** @description Asks what would change, and changes nothing. */
            dry_run?: boolean;
            successor: components["schemas"]["AgentID"];
        };
        /** @description A stored claim is the first with its subject or predicate, while the same name is in use with another spelling, or a similar name is. In the answer to the removal of an alias, it says that the names are still joined. Field tells the other kinds apart. */
        NameWarning: {
            /** @description The other names, at most 5. */
            existing: string[];
            /** @description Subject or predicate, prefer for a preferred source that is not known, aliases for a name that several descriptions list, or alias for an alias that affects several predicates, or both values and subjects. It is schema for a description that drops a type, a unit or an alias, rules for one that gets the standing rules of a name, and source for a claim that is not preferred because it does not fit the type, or because another key signs its source's editions. */
            field: string;
            /** @description All of this in a sentence. */
            message: string;
            /** @description The spelling in the claim. */
            name: string;
        };
        /** @description The skeptic's answer to the same predicate for a narrower subject. */
        NarrowerAnswer: {
            conflict_score: number;
            leading: components["schemas"]["Object"];
            share: number;
            /** @enum {string} */
            status: "NoClaims" | "Unanimous" | "Agreed" | "Contested";
            /** @description UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            subject: string;
            /** @description The answer in a few words. */
            text?: string;
            /**
             * @description As in an Answer.
             * @enum {string}
             */
            verdict?: "confirmed" | "single_source" | "leading" | "disputed" | "tied" | "settled" | "challenged";
        };
        /** @description A node key with its commit. */
        NodeKey: {
            /** @description The leader's time of the commit, in Unix seconds. */
            committed_at: number;
            key: components["schemas"]["AgentID"];
            /** @description The log index of the commit. */
            log_index: number;
            node: string;
        };
        /** @description The public key by which a node signs receipts. */
        NodeKeyContent: {
            key: components["schemas"]["AgentID"];
            node: string;
        };
        /** @description Answers GET /v1/cluster/keys with the node keys, which sign receipts. */
        NodeKeysResponse: {
            cluster_id: string;
            /** @description The clusters that this one was restored or recovered from, the oldest first. What the listed keys have signed in their name holds too. */
            former_cluster_ids?: string[];
            index: number;
            keys: components["schemas"]["NodeKey"][];
            /** @description The signing keys of agents whose earlier signatures an administrator has voided. */
            revoked?: components["schemas"]["VoidKey"][];
        };
        /** @description What a claim says of its subject and predicate: a text, a finite number, a boolean, or a reference to an entity. */
        Object: {
            /** @constant */
            type: "Text";
            value: string;
        } | {
            /** @constant */
            type: "Number";
            value: number;
        } | {
            /** @constant */
            type: "Boolean";
            value: boolean;
        } | {
            /** @constant */
            type: "Reference";
            value: string;
        };
        /** @description A value in its full form, or in its short form such as {"Number": 96.7}. */
        ObjectInput: components["schemas"]["Object"] | {
            Text: string;
        } | {
            Number: number;
        } | {
            Boolean: boolean;
        } | {
            Reference: string;
        };
        /** @description What becomes of the claims that were stored and dated up to a horizon. */
        OldClaims: {
            /** @description Counts the claims that expire, and `questions` the questions that lose any. */
            expiring: number;
            /** @description Has the rest, by the reason for which they stay. */
            held: components["schemas"]["HeldClaims"][];
            /** @description In Unix seconds. */
            horizon: number;
            questions: number;
        };
        /** @description Selects passages by when the cluster stored them, whatever date they were given. */
        OldTexts: {
            /** @description How long ago a passage must have been stored. */
            older_than_seconds: number;
            /** @description Keeps the erasure to the texts under it. It ends in /, or is the scope of an API key. */
            prefix?: string;
        };
        /** @description The short form of a resolution. */
        Outcome: {
            /** @description The whole answer. The other fields are a part of it. */
            answer?: components["schemas"]["Answer"];
            confidence: number;
            conflict_score: number;
            /** @description An administrator's decision on the question. */
            settled?: components["schemas"]["Settled"];
            status: string;
            values: number;
            voices: number;
            /** @description The lens's winner. It is absent if nothing answered the question, or if the value is denied. */
            winner?: components["schemas"]["Object"];
        };
        /** @description A claim that its signer contradicts or replaces. */
        OwnClaim: {
            hash: components["schemas"]["Hash"];
            object: components["schemas"]["Object"];
            timestamp: number;
        };
        /** @description The body of POST /v1/revocations. */
        OwnRevocation: {
            agent_id: components["schemas"]["AgentID"];
            signature: string;
            /** @description When the revocation was made, in Unix seconds. It has no say in what is void. */
            timestamp: number;
        };
        /** @description One parameter of a request. */
        Parameter: {
            description: string;
            name: string;
        };
        /** @description A decision or a reopening in the history of a question. */
        PastDecision: {
            /** @description The further values that it accepted or denied. */
            also?: components["schemas"]["DecidedValueContent"][];
            /** @description When the decision was stored in this cluster, in Unix seconds. */
            at: number;
            /** @description The API key or person that stored the decision in this cluster. Unlike `by`, it is verified. */
            authority?: string;
            /** @description Who decided, as the request wrote it. */
            by?: string;
            /** @description The decision denied the value. */
            denied?: boolean;
            /** @description An erasure has removed the reason, and the value if there was one. */
            erased?: boolean;
            evidence?: components["schemas"]["Hash"][];
            /** @description Nothing was decided on the question afterwards. */
            last: boolean;
            log_index: number;
            predicate: string;
            reason: string;
            subject: string;
            /** @description Counts the questions that were decided together with this one, including it. Only the history has it. */
            together?: number;
            /** @description Counts those of them on which nothing was decided afterwards. Only the history has it. */
            undoable?: number;
            /** @description When the decision ends or has ended, in Unix seconds. It is absent if the decision has no end. */
            valid_until?: number;
            /** @description What the question was settled on. It is absent if the question was reopened. */
            value?: components["schemas"]["Object"];
        };
        /** @description How to change one of the claims of the request before it is signed. */
        PlannedClaim: {
            confidence: number;
            /** @description To be set in its source_metadata. */
            marks?: Record<string, unknown>;
            /** @description The position of that claim in the request. It is stated once for each period that it takes over. */
            of: number;
            source_class: components["schemas"]["SourceClass"];
            source_hash: components["schemas"]["Hash"];
            /** @description Takes the place of the claim's own, and so do the next three. */
            timestamp: number;
        };
        /** @description What is known about a predicate, from its description and from its newest claims, up to 200 of them. */
        Predicate: {
            /** @description The id of the API key that stored the description, if it is recorded. */
            authority?: string;
            /** @description Counts the claims that were looked at. */
            claims: number;
            description?: components["schemas"]["PredicateContent"];
            /** @description Values that the description does not fit, at most 5. */
            misfits?: components["schemas"]["Object"][];
            /** @description There are other claims. */
            more?: boolean;
            /** @description UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            name: string;
            /** @description Counts the subjects that those claims are about. */
            subjects: number;
            /** @description How many of those claims give each type of value. */
            types: {
                [key: string]: number;
            };
            /** @description The description that was written under this name, if an overlap with another one makes it differ from the one that applies. */
            written?: components["schemas"]["PredicateContent"];
        };
        /** @description A change of a predicate's schema. A field that is left out stays, and null clears it. */
        PredicateChange: {
            /** @description Other names that ask for this predicate: sorted, each once, at most 32. */
            aliases?: string[] | null;
            /** @description The possible values and ranges, as in red, 0 to 100 or >=0. A writer's set and an edition refuse any other value. It changes no answer. */
            allow?: string[] | null;
            /** @description The value changes over time, so that the newest one holds and older ones are shown as previous values. It cannot be combined with many values. */
            changes?: boolean | null;
            /** @description The order of day and month, either dmy or mdy. Without it, 05/03/2024 is not read as a date. */
            date_order?: ("dmy" | "mdy") | null;
            /** @description How evidence ages: class, none, or a half-life as in 180d. If it is empty, the description says nothing about decay. */
            decay?: string | null;
            /** @description Reads 1,234 as a little more than one. */
            decimal_comma?: boolean | null;
            /** @description For people: NFC without NUL, up to 1,024 bytes. */
            description?: string | null;
            /** @description Ranks the values unless a request names another lens. It stays if a write leaves the field out, and an empty text or the word default clears it. */
            lens?: string | null;
            /** @description Makes texts equal regardless of accents and punctuation, except where these belong to a number, as in 1.5 and -3. The type must be text, entity, code or none. In a code, only spaces, brackets and inner hyphens are ignored. */
            loose_text?: boolean | null;
            /** @description UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            name: string;
            /** @description `allow` lists plain values from the lowest to the highest, as in LOW, MEDIUM, HIGH. Conditions and sorting follow that order. It changes no answer. */
            ordered?: boolean | null;
            /** @description Sources, by name or hash, of which the first that answers a question gives its value. They stay if a write leaves the field out, and an empty list clears them. */
            prefer?: string[] | null;
            /** @description Takes the description back, with its standing rules. */
            removed?: boolean | null;
            /** @description Shortens the day within which statements on a fact that changes are rivals, as in 1h, 30m or 0s. It needs `changes`. */
            rivals_within?: string | null;
            /** @description How far numbers may lie apart and still be one value: a distance, or a part of the larger magnitude in per cent. */
            tolerance?: string | null;
            type?: ("text" | "number" | "integer" | "boolean" | "entity" | "date" | "code") | null;
            /** @description The UCUM code of the unit that numbers are in. */
            unit?: string | null;
            /** @description Whether the values exclude each other (one) or not (many). */
            values?: ("one" | "many") | null;
        };
        /** @description Describes a predicate: what it means, what else it is called, and how its values are to be read and compared. The newest description of a name counts, and it bears on no stored claim. */
        PredicateContent: {
            /** @description Other names that ask for this predicate: sorted, each once, at most 32. */
            aliases?: string[];
            /** @description The possible values and ranges, as in red, 0 to 100 or >=0. A writer's set and an edition refuse any other value. It changes no answer. */
            allow?: string[];
            /** @description The value changes over time, so that the newest one holds and older ones are shown as previous values. It cannot be combined with many values. */
            changes?: boolean;
            /**
             * @description The order of day and month, either dmy or mdy. Without it, 05/03/2024 is not read as a date.
             * @enum {string}
             */
            date_order?: "dmy" | "mdy";
            /** @description How evidence ages: class, none, or a half-life as in 180d. If it is empty, the description says nothing about decay. */
            decay?: string;
            /** @description Reads 1,234 as a little more than one. */
            decimal_comma?: boolean;
            /** @description For people: NFC without NUL, up to 1,024 bytes. */
            description?: string;
            /** @description Ranks the values unless a request names another lens. It stays if a write leaves the field out, and an empty text or the word default clears it. */
            lens?: string;
            /** @description Makes texts equal regardless of accents and punctuation, except where these belong to a number, as in 1.5 and -3. The type must be text, entity, code or none. In a code, only spaces, brackets and inner hyphens are ignored. */
            loose_text?: boolean;
            /** @description UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            name: string;
            /** @description `allow` lists plain values from the lowest to the highest, as in LOW, MEDIUM, HIGH. Conditions and sorting follow that order. It changes no answer. */
            ordered?: boolean;
            /** @description Sources, by name or hash, of which the first that answers a question gives its value. They stay if a write leaves the field out, and an empty list clears them. */
            prefer?: string[];
            /** @description Takes the description back, with its standing rules. */
            removed?: boolean;
            /** @description Shortens the day within which statements on a fact that changes are rivals, as in 1h, 30m or 0s. It needs `changes`. */
            rivals_within?: string;
            /** @description How far numbers may lie apart and still be one value: a distance, or a part of the larger magnitude in per cent. */
            tolerance?: string;
            /** @enum {string} */
            type?: "text" | "number" | "integer" | "boolean" | "entity" | "date" | "code";
            /** @description The UCUM code of the unit that numbers are in. */
            unit?: string;
            /**
             * @description Whether the values exclude each other (one) or not (many).
             * @default one
             * @enum {string}
             */
            values?: "one" | "many";
        };
        /** @description Counts the answers in one column of the table. */
        PredicateVerdicts: {
            counts: components["schemas"]["VerdictCounts"];
            predicate: string;
        };
        /** @description Answers GET /v1/predicates with the predicates in the order of their names. */
        PredicatesResponse: {
            index: number;
            /** @description The name after which the list continues; absent at its end. */
            next?: string;
            predicates: components["schemas"]["Predicate"][];
        };
        /** @description The answer for one claim, or for a batch. */
        PrepareAnswer: components["schemas"]["PrepareResponse"] | components["schemas"]["PrepareBatchResponse"];
        /** @description Answers POST /v1/assert/prepare for a batch. */
        PrepareBatchResponse: {
            /** @description Has one entry per claim sent, in order. */
            results: components["schemas"]["PrepareResult"][];
        };
        /** @description One claim, or a batch. */
        PrepareInput: components["schemas"]["AssertionInput"] | components["schemas"]["AssertionInputs"];
        /** @description Answers POST /v1/assert/prepare. */
        PrepareResponse: {
            /** @description The normalised claim without signatures. Add signatures to it and send it to POST /v1/assert. */
            assertion: components["schemas"]["PreparedAssertion"];
            /** @description The canonical CBOR that was hashed, in hexadecimal. */
            content: string;
            /** @description The content hash of the claim as it stands in `assertion`. */
            hash: components["schemas"]["Hash"];
            /** @description The 32 bytes that a version 2 signature covers, in hexadecimal. */
            sign: string;
        };
        /** @description What to sign for one claim of a batch, or why it was refused. */
        PrepareResult: {
            /** @description The normalised claim without signatures. Add signatures to it and send it to POST /v1/assert. */
            assertion?: components["schemas"]["PreparedAssertion"];
            /** @description Why the line was refused, together with `field`, `detail` and `fix`, as in a Problem. */
            code?: string;
            /** @description The canonical CBOR that was hashed, in hexadecimal. */
            content?: string;
            detail?: string;
            field?: string;
            fix?: string;
            /** @description The content hash of the claim as it stands in `assertion`. */
            hash?: components["schemas"]["Hash"];
            /** @description The claim's line in NDJSON, or its place in an array, from 1. */
            line: number;
            /** @description The 32 bytes that a version 2 signature covers, in hexadecimal. */
            sign?: string;
        };
        /** @description The normalised claim without signatures. */
        PreparedAssertion: {
            /** @description The signer's own confidence in the claim. */
            confidence: number;
            /** @description The claims that this one was concluded from, in the signer's order, without repetition, at most 64. */
            derived_from?: components["schemas"]["Hash"][];
            /** @description The hash of the epoch that the claim belongs to. */
            epoch?: components["schemas"]["Hash"];
            /** @description The stage that the claim states. */
            lifecycle: components["schemas"]["Lifecycle"];
            /** @description The answer that this claim gives. */
            object: components["schemas"]["Object"];
            /** @description Makes the claim a lifecycle transition of that claim. */
            parent_hash?: components["schemas"]["Hash"];
            /** @description UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            predicate: string;
            signatures: components["schemas"]["SignatureInput"][];
            /** @description The kind of source. */
            source_class: components["schemas"]["SourceClass"];
            /** @description Names the source. Signer and source together are a voice. */
            source_hash: components["schemas"]["Hash"];
            /** @description A JSON object of at most 8192 bytes in its RFC 8785 form. */
            source_metadata?: Record<string, unknown>;
            /** @description Names what the claim is about. Together with `predicate` it forms the question that claims may answer differently. UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            subject: string;
            /** @description When the claim was made, in Unix seconds. It may be at most 300 seconds ahead of the node's clock. */
            timestamp: number;
            /** @description An embedding with at most 4096 finite components. */
            vector?: number[];
            /** @description The perceptual hash of a picture that shows the claim. */
            visual_hash?: string;
        };
        /** @description The body of every answer that is not a success: RFC 9457 problem details with the extensions code, field, fix, request_id, trace_id and checks. */
        Problem: {
            /** @description The conditions of readiness that a node does not meet. Only /readyz has them. */
            checks?: components["schemas"]["Check"][];
            /** @description Stable: programs branch on it (docs/reference/errors.md). */
            code: string;
            /** @description The question's last decision, if a request has named another one. */
            decision?: components["schemas"]["PastDecision"];
            /** @description What was wrong this time. */
            detail: string;
            /** @description Lists similar names that have an answer, if a name was not found. */
            did_you_mean?: components["schemas"]["Suggestion"][];
            /** @description The field or parameter at fault, a path such as signatures[2].signature. */
            field?: string;
            /** @description What to do. */
            fix?: string;
            /** @description A node is overloaded only for heavy reads, and has room for other requests. */
            heavy_read?: boolean;
            /** @description From when on a question can be asked, if the request was about an earlier time. */
            history_expired?: components["schemas"]["QuestionHorizon"];
            /** @description The path of the request. */
            instance: string;
            /** @description Those of a conditional write that would not count. */
            lines?: components["schemas"]["UncountedLine"][];
            /** @description Those of a conditional write that have changed, under the names that the request gives them. */
            questions?: components["schemas"]["QuestionContent"][];
            /** @description Names the request in the node's log. */
            request_id: string;
            /** @description The HTTP status. */
            status: number;
            /** @description The code's short meaning; it does not vary. */
            title: string;
            /** @description Names the W3C trace of the request. It is absent if the request has none. */
            trace_id?: string;
            /** @description A reference to the code's documentation. */
            type: string;
            /** @description The proof of work that the request needs. */
            work?: components["schemas"]["WorkDemand"];
        };
        /** @description A decision that a preview proposes. */
        Proposal: {
            /** @description The answer now shows another value, or several. */
            changes: boolean;
            /** @description What to send to POST /v1/decisions/batch. */
            decision: components["schemas"]["ConditionalSettlementContent"];
            /** @description The values that it overrules, in words; at most 3. */
            over: string[];
            /** @description Its value in words. */
            text: string;
        };
        /** @description The progress of one member. */
        PurgeNode: {
            node: string;
            /** @description Names what may still hold erased content, and why. */
            remaining?: string[];
            /** @enum {string} */
            state: "done" | "pending" | "blocked" | "unknown";
        };
        /** @description Answers GET and POST /v1/cluster/purge: where erased content may still be. */
        PurgeStatus: {
            /** @description Why the backup store could not be read. */
            backup_error?: string;
            /** @description Where the cluster's scheduled backups go. */
            backup_store?: string;
            backups: components["schemas"]["HeldBackup"][];
            cluster_id: string;
            /** @description Every member is done. Backups do not count. */
            done: boolean;
            /** @description The time of the newest erasure, in Unix seconds. */
            erased_at?: number;
            /** @description The last log index that may hold erased content, 0 if nothing was ever erased. */
            index: number;
            nodes: components["schemas"]["PurgeNode"][];
        };
        /** @description Answers GET /v1/admin/quarantine. */
        QuarantineResponse: {
            /** @description The claims in the state of review that was asked for, in log order. */
            claims: components["schemas"]["QuarantinedClaim"][];
            index: number;
            next_cursor?: string;
            /** @description The total number of claims that wait for a review. */
            pending: number;
        };
        /** @description A claim that the content defence quarantined, with its reviews. */
        QuarantinedClaim: {
            /** @description The id of the admin API key that authorised this claim, a transition, to change a claim that its signers do not own. */
            authority?: string;
            /** @description The leader's time of the first commit, in Unix seconds. */
            committed_at: number;
            confidence: number;
            decisions: components["schemas"]["Decision"][];
            derived_from?: components["schemas"]["Hash"][];
            /** @description The confidence after decay to the answer's time. It is present in answers that a lens resolved. */
            effective_confidence?: number;
            epoch?: components["schemas"]["Hash"];
            /** @description What the content defence found in the claim, such as prompt_injection: text that tries to instruct whoever reads it. */
            findings?: components["schemas"]["Finding"][];
            /** @description The content hash, the claim's identity. */
            hash: components["schemas"]["Hash"];
            /** @description The current stage, which is that of the newest transition. */
            lifecycle: components["schemas"]["Lifecycle"];
            /** @description The log index at which the claim was first committed. */
            log_index: number;
            object: components["schemas"]["Object"];
            parent_hash?: components["schemas"]["Hash"];
            /** @description UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            predicate: string;
            /**
             * @description The state of the review, if the content defence quarantined the claim. Answers leave the claim out unless it is approved or include= asks for it.
             * @enum {string}
             */
            review?: "pending" | "approved" | "rejected";
            /**
             * @description False if nobody owns any of the signing keys that signed the claim, and absent otherwise. Anyone could have made such a claim. It was stored before these keys were refused, and it counts as nobody's voice.
             * @enum {boolean}
             */
            signature_valid?: false;
            /**
             * @description The lowest version among the signatures. 1 means that no signature protects the object.
             * @enum {integer}
             */
            signature_version: 1 | 2;
            /** @description In the order in which they were committed. */
            signatures: components["schemas"]["Signature"][];
            source_class: components["schemas"]["SourceClass"];
            source_hash: components["schemas"]["Hash"];
            source_metadata?: Record<string, unknown>;
            /** @description The claim's source is retracted. Such claims are in answers only if include= asks for them. */
            source_retracted?: boolean;
            /** @description The stage in the signed content, which never changes. */
            stated_lifecycle: components["schemas"]["Lifecycle"];
            /** @description UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            subject: string;
            /** @description A later supersession replaces or retracts the claim. Such claims are in answers only if include= asks for them. */
            superseded?: boolean;
            timestamp: number;
            vector?: number[];
            visual_hash?: string;
            /** @description The claim was signed with a key that is revoked, and never counts. Superseded is then set too. A claim that other keys have signed as well just lacks the void signatures. */
            void?: boolean;
        };
        /** @description Answers GET /v1/query. */
        QueryResponse: {
            /** @description The claims selected, newest first (by subject, then newest first, for a subject prefix). */
            assertions: components["schemas"]["Assertion"][];
            /** @description Lists similar names that have an answer, if these have none. */
            did_you_mean?: components["schemas"]["Suggestion"][];
            /** @description The log index of the state that answered. */
            index: number;
            /** @description Continues the list; absent at its end. */
            next_cursor?: string;
            /** @description The node's signed statement of the answer, if receipt=true asks for it. */
            receipt?: components["schemas"]["Receipt"];
            /** @description The lens's answer, if a lens was asked for. */
            resolution?: components["schemas"]["Resolution"];
            /** @description The questions on this page whose earlier claims are not all there, because some have expired. */
            thinned?: components["schemas"]["ThinnedQuestion"][];
        };
        /** @description What claims answer: a subject and a predicate. */
        QuestionContent: {
            predicate: string;
            subject: string;
        };
        /** @description One question at two times. */
        QuestionDiff: {
            /** @description The claims that are selected at the later time and were not at the earlier one, newest first, at most limit of them. */
            added: components["schemas"]["Assertion"][];
            after: components["schemas"]["Outcome"];
            before: components["schemas"]["Outcome"];
            /** @description What the resolved table has at both times. */
            cell?: components["schemas"]["CellDiff"];
            /** @description The shown values, the winner or the value in the resolved table are different. */
            changed: boolean;
            /** @description One of the times, or both, lie before this horizon. The answer at such a time is not known, and no claims are listed. */
            history_expired?: components["schemas"]["QuestionHorizon"];
            /** @description What people call the subject, if that is the key of a row of matched records. */
            label?: string;
            predicate: string;
            /** @description The claims that are no longer selected, because they are hidden, superseded or retracted. A claim whose signers have stated something newer stays. */
            removed: components["schemas"]["Assertion"][];
            subject: string;
            /** @description The subject that this one has been merged into, so that its own row has left the table. */
            successor?: string;
            /** @description Marks a change that a watch does not report. The values are equal within their tolerance or in another order or spelling, or the answer has only moved to another row or column. */
            table_only?: boolean;
            /** @description There are more claims than are listed, or more claims on the question than were compared. */
            truncated?: boolean;
        };
        /** @description From when on a question can be asked, after some of its replaced claims have expired. */
        QuestionHorizon: {
            /** @description The earliest as_of that is answered, in Unix seconds. */
            as_of: number;
            /** @description The earliest known_at that is answered, in Unix seconds. */
            known_at: number;
        };
        /** @description A question with and without a source, under a lens. */
        QuestionImpact: {
            /** @description The Answer shows other values without the source. */
            changes: boolean;
            predicate: string;
            subject: string;
            /** @description The winner with the source. It is absent if no claim is left. */
            with?: components["schemas"]["Object"];
            /** @description The text of the Answer with the source. It is absent if no claim is left. */
            with_text?: string;
            /** @description The winner without the source. It is absent if no claim is left. */
            without?: components["schemas"]["Object"];
            /** @description The text of the Answer without the source. It is absent if no claim is left. */
            without_text?: string;
        };
        /** @description An hourly allowance and what is left of it. */
        Quota: {
            /** @description The number of units per hour. */
            limit: number;
            remaining: number;
            /** @description When the next hour begins, in Unix seconds. */
            reset: number;
        };
        /** @description Answers GET /readyz. */
        Readiness: {
            /** @description Lists all conditions, if verbose asks for them. */
            checks?: components["schemas"]["Check"][];
            ready: boolean;
        };
        /** @description Why a source is retracted or reinstated. */
        Reason: {
            reason: string;
        };
        /** @description A node's signed statement of an answer, with everything that is needed to resolve the question again without any node (docs/use/receipts.md). */
        Receipt: {
            /** @description What the statement's evidence_hash names. */
            evidence: components["schemas"]["ReceiptEvidence"];
            /** @description The node key that signed the statement. */
            node_key: components["schemas"]["AgentID"];
            signature: string;
            statement: components["schemas"]["ReceiptStatement"];
        };
        /** @description The short form of the answer. */
        ReceiptAnswer: {
            /** @description The lens's own confidence in the winner, or the share of a decided value. */
            confidence: number;
            /** @description The skeptic's conflict score. */
            conflict_score: number;
            /** @description The answer is "not `object`". */
            denied?: boolean;
            /** @description The skeptic's measure of disagreement. */
            disagreement: number;
            /** @description As in an Answer, from version 3 on. */
            dissent?: number;
            /** @description The first shown value, a decided one if there is a decision. Before version 3 it is the lens's winner. It is absent if nothing answers the question. */
            object?: components["schemas"]["Object"];
            status: string;
            /** @description The answer in words, with every shown value. It is there from version 3 on. */
            text?: string;
            /** @description Counts the distinct values. */
            values: number;
            /** @description As in an Answer, from version 3 on. */
            verdict?: string;
            /** @description Counts the voices for all values. */
            voices: number;
        };
        /** @description What the answer follows from. */
        ReceiptEvidence: {
            /** @description The names that values joined by aliases have in common. */
            aliases?: {
                [key: string]: string;
            };
            /** @description The claims that the statement lists, in the same order. */
            claims: components["schemas"]["Assertion"][];
            /** @description The latest editions that the claims belong to. From version 4 on, they are in the order of their positions, and then of the names of their sources. */
            editions?: components["schemas"]["ImportStep"][];
            /** @description Those sources of the Community and Anecdotal claims that a recorded import has brought in. The node attests this; since version 4. */
            imported?: components["schemas"]["Hash"][];
            /** @description The Community and Anecdotal claims that an import has brought in or repeats. From version 5 on, only these do not age, whatever else their sources say. The node attests this. */
            imported_claims?: components["schemas"]["Hash"][];
            /** @description The withdrawn claims that others are copies of, by their hashes. */
            originals?: {
                [key: string]: components["schemas"]["ReceiptOriginal"];
            };
            /** @description The concept paths that values stand for by alias. */
            paths?: {
                [key: string]: string;
            };
            /** @description The decided values, with what the node attests about the support that they have lost. */
            rulings?: components["schemas"]["RulingContent"][];
            /** @description Maps preferred sources to the only agent whose claims they answer with. The node attests this; since version 5. */
            speakers?: {
                [key: string]: components["schemas"]["AgentID"];
            };
            /** @description The words in which the answer shows some of the values. */
            spellings?: {
                [key: string]: string;
            };
            /** @description Make the keys of signers and voters one voice with others. The node attests those of administrators, which have no signatures. */
            successions?: components["schemas"]["SuccessionContent"][];
            /** @description Maps epochs of the claims to those that replace or retract them. */
            superseded_epochs?: {
                [key: string]: components["schemas"]["Hash"];
            };
            /** @description The part of the trust scores that these voices need, encoded as in the log. */
            trust?: string;
            /** @description The part of the model of the truth lens that these voices need, encoded as in the log. */
            truth?: string;
            /** @description The newest vote of each agent on each claim, for a lens that counts them. */
            votes?: components["schemas"]["VoteContent"][];
        };
        /** @description What a node attests of a claim that no longer counts. */
        ReceiptOriginal: {
            denies?: boolean;
            derived_from?: components["schemas"]["Hash"][];
            /** @description Absent if the claim is erased or in quarantine. */
            object?: components["schemas"]["Object"];
            source_hash: components["schemas"]["Hash"];
        };
        /** @description What the node signs. */
        ReceiptStatement: {
            /** @description Every signer on a source was a voice; since version 2. */
            agent_voices?: boolean;
            answer: components["schemas"]["ReceiptAnswer"];
            /** @description The time that confidences decayed to, in Unix seconds. */
            at: number;
            /** @description All claims that the filters select, newest first. */
            claims: components["schemas"]["Hash"][];
            cluster_id: string;
            /** @description The time of that state's last commit, in Unix seconds. */
            committed_at: number;
            /** @description How the reader chose that evidence ages; since version 2. */
            decay?: string;
            /**
             * @description The node's setting for how evidence ages if neither the reader nor the description chooses; since version 4.
             * @enum {string}
             */
            default_decay?: "hearsay" | "class";
            /** @description The description of the predicate; since version 2. */
            description?: components["schemas"]["PredicateContent"];
            /** @description The digest of the whole state at this index. */
            digest: components["schemas"]["Hash"];
            evidence_hash: components["schemas"]["Hash"];
            /** @description A concept path counted for the strongest path below it. */
            hierarchy?: boolean;
            /** @description The log index of the state that answered. */
            index: number;
            lens: string;
            /** @description The names that the question was read under, if there are several. */
            names?: string[];
            /** @description What was asked for in addition to the question. */
            parameters?: Record<string, unknown>;
            predicate: string;
            /** @description The decision on the question, from version 3 on. */
            settled?: components["schemas"]["Settled"];
            subject: string;
            /** @description How far apart numbers may be and still count as one value. */
            tolerance?: string;
            /** @description Names the computation of trust that weighed the voices. */
            trust_hash?: components["schemas"]["Hash"];
            /** @description Names the model of the truth lens that weighed the voices. */
            truth_hash?: components["schemas"]["Hash"];
            /**
             * @description The version of the rules by which the claims are counted.
             * @enum {integer}
             */
            version: 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8 | 9;
        };
        /** @description How far the cluster has come with counting claims again. Answers already reflect every succession and revocation meanwhile, but take longer. An API key that is restricted to a prefix sees neither number. */
        Recount: {
            /** @description How many successions and revocations have claims left to count. */
            changes?: number;
            /** @description How many claims have been counted since the first of them. */
            claims?: number;
        };
        /** @description Two values that stand against each other in several disputes. */
        RecurringPair: {
            /** @description The number of those disputes. */
            count: number;
            /** @description Why the reader cannot make the values equal, if that is so. */
            obstacle?: string;
            /** @description Has the predicate of those disputes. */
            predicates: string[];
            /** @description At most 3 of theirs, as examples. */
            subjects: string[];
            /** @description The two, in words and in alphabetical order. An alias from one to the other, with their predicate, makes them equal. */
            values: string[];
        };
        /** @description Answers GET /v1/conflicts/recurring. */
        RecurringResponse: {
            /** @description Counts the waiting disputes that pass the filters. */
            disputes: number;
            /** @description Less than `disputes` if there are too many. The counts are then those of an even sample. */
            examined: number;
            index: number;
            /** @description The most frequent first. */
            pairs: components["schemas"]["RecurringPair"][];
            /** @description Counts the pairs, also those beyond the limit. */
            total: number;
        };
        /** @description A question that has an entity among its values. */
        Referrer: {
            /** @description The entity is an answer to the question, and not a value that lost. */
            holds: boolean;
            predicate: string;
            status: string;
            subject: string;
        };
        /** @description A signed record that would become void, or count again. */
        RekeyedRecord: {
            committed_at: number;
            hash: components["schemas"]["Hash"];
            kind: string;
            /** @description Where the signature was committed, and `committed_at` when. */
            position: string;
            /** @description False for a signature that would count again. */
            void: boolean;
        };
        /** @description A passage in which the assistant repeats a value. */
        RepeatingReply: {
            hash: components["schemas"]["Hash"];
            subject: string;
        };
        /** @description A passage that follows a question in a conversation. */
        Reply: {
            /** @description Has the passage as its text, and says in its verdict what has become of it. */
            answer: components["schemas"]["Answer"];
            /** @description The current answers to the claims that were drawn from it, as for a hit. */
            drawn?: components["schemas"]["Drawn"][];
        };
        /** @description What a lens makes of the claims on one question. */
        Resolution: {
            /** @description Only old evidence keeps the question contested. */
            aged?: boolean;
            /** @description The lens's own confidence in its winner (docs/use/lenses.md). That of the truth lens is a score, and not a probability. */
            confidence: number;
            /** @description The skeptic's conflict score. */
            conflict_score: number;
            /** @description The skeptic's measure of disagreement. */
            disagreement: number;
            /** @description That of the same Answer. */
            dissent?: number;
            explanation: components["schemas"]["Explanation"];
            lens: string;
            /** @description The narrower subjects that have an answer of their own, in order. */
            narrower?: components["schemas"]["NarrowerAnswer"][];
            /** @description There are more narrower subjects. */
            narrower_truncated?: boolean;
            /** @description That of the same Answer. */
            rule?: components["schemas"]["StandingRule"];
            /** @description The other values in the lens's order, at most limit of them. */
            runners_up: components["schemas"]["Candidate"][];
            /** @description An administrator's decision on the question. */
            settled?: components["schemas"]["Settled"];
            /**
             * @description The skeptic's status.
             * @enum {string}
             */
            status: "NoClaims" | "Unanimous" | "Agreed" | "Contested";
            /** @description The unit of values of type Number, if the predicate's schema has one. */
            unit?: string;
            /**
             * @description That of the question's Answer under the same lens.
             * @enum {string}
             */
            verdict?: "confirmed" | "single_source" | "leading" | "disputed" | "tied" | "settled" | "challenged" | "none";
            /** @description The lens's answer; absent if there are no claims. */
            winner?: components["schemas"]["Candidate"];
        };
        /** @description The data of a resolution event: the answer to a watched question has changed. */
        ResolutionChange: {
            after: components["schemas"]["Outcome"];
            /** @description The last answer sent on this connection. It is absent in the first event. */
            before?: components["schemas"]["Outcome"];
            /** @description Lists similar names if the first answer is empty. */
            did_you_mean?: components["schemas"]["Suggestion"][];
            /** @description This is the answer that held when the connection began. It is also set after a reconnect, because the node does not know what the client saw before. */
            first?: boolean;
            lens: string;
            /** @description The end of the log index of the state that answered. Everything that the answer rests on lies before it. */
            position: string;
            predicate: string;
            subject: string;
        };
        /** @description A record of another log. */
        RestoreRecord: {
            /** @description An erasure which overrules does not list the decisions, aliases and other records that it took. The cluster then erases all of its own that have one of the names or prefixes, except claims. */
            by_name?: boolean;
            /** @description The entry of the other log that had the record. Decisions share a log entry here only with records that have the same index. */
            log_index?: number;
            /** @description A decision replaces the cluster's own, even if it does not continue the cluster's history. With an erasure, it says that the cluster also looks for its own copies of what that has erased. */
            overrule?: boolean;
            /** @description The digest of the history that a decision or alias continues. Without it, the record continues the earlier ones of its history in this request, or else begins the history. */
            previous?: components["schemas"]["Hash"];
            /** @description The record in its log encoding. */
            record: string;
        };
        /** @description A record that was refused. */
        RestoreRefusal: {
            code: string;
            detail: string;
            /** @description The place of the record in the request, from 0. */
            record: number;
        };
        /** @description The JSON body of POST /v1/cluster/restore. */
        RestoreRequest: {
            /** @description Stores nothing, and answers only with `held`. */
            dry_run?: boolean;
            /** @description In the order of the log that they come from. */
            records: components["schemas"]["RestoreRecord"][];
        };
        /** @description Answers POST /v1/cluster/restore. */
        RestoreResponse: {
            /** @description Counts the records that changed something. */
            added: number;
            /** @description The positions in the request, from 0, of the decisions and aliases that were left out because the cluster has a different history of them. They are counted in `existing` too. */
            diverged?: number[];
            /** @description Counts the records that the cluster already had, or of which it had a newer state. */
            existing: number;
            /** @description Answers a dry run. It has the positions of the tombstones whose claims the cluster stores, and of the erasures that have a name on which it stores claims. */
            held?: number[];
            /** @description The highest log index at which a record was processed; 0 if none reached the log. */
            index: number;
            /** @description Counts those of `added` that have replaced a decision or reopening of the cluster's own. */
            overruled?: number;
            /** @description The other records. */
            refused: components["schemas"]["RestoreRefusal"][];
            /** @description The positions of the decisions and aliases that their history here goes on without, such as erased ones. Leave them out of the next `previous`. They are counted in `existing` too. */
            skipped?: number[];
        };
        /** @description Ends a signing key. One that the key has signed holds from its own place in the log, because a thief could sign it as well. One without a signature is an administrator's. */
        RevocationContent: {
            /** @description The point that an administrator has chosen: what the key signed behind it is void. */
            after?: components["schemas"]["LogPointContent"];
            agent_id: components["schemas"]["AgentID"];
            signature?: string;
            /** @description When the revocation was made, in Unix seconds. It has no say in what is void. */
            timestamp: number;
            /** @description Set, though perhaps empty, if the revocation comes from an export or a backup. After is then a point in another log, and this list says what is void instead. */
            voids?: components["schemas"]["VoidedContent"][];
        };
        /** @description The body of POST /v1/admin/revocations. At most one of `from`, `after` and `since` chooses the point. Without any, the key is revoked from now on. */
        RevokeRequest: {
            /** @description The last position in the log, as INDEX.OFFSET or INDEX, that is not void. */
            after?: string;
            agent_id: components["schemas"]["AgentID"];
            /** @description Asks what would change, and changes nothing. */
            dry_run?: boolean;
            /** @description The hash of the first record that the thief signed, such as a claim or a retraction. */
            from?: components["schemas"]["Hash"];
            /** @description A time in Unix seconds. What the cluster committed at or after it is void. */
            since?: number;
        };
        /** @description A source that needs a few more decisions before it can be offered. */
        RuleCandidate: {
            /** @description Counts those that the rule was tried on. A source is tried where it has a claim. */
            decisions: number;
            /** @description The name of a lens. It is absent for a source. */
            lens?: string;
            /** @description Counts the decisions on which the rule does worse than the present answer. */
            losses: number;
            /** @description What the source would be preferred for. It is absent for a lens. */
            predicate?: string;
            /** @description The ones to decide next, because preferring the source would overturn their answers; at most 5. */
            questions: components["schemas"]["RuleExample"][];
            /** @description In plain sentences why it is not on offer yet. */
            reason: string;
            /** @description Counts those of them that the rule agrees with. */
            right: number;
            source_hash?: components["schemas"]["Hash"];
            /** @description What people call the source. */
            source_name?: string;
            /** @description Counts the decisions that the rule agrees with, where the present answer is wrong or tied. */
            wins: number;
        };
        /** @description An answer in words, before and after a rule is accepted. */
        RuleExample: {
            after: string;
            before: string;
            predicate: string;
            subject: string;
        };
        /** @description A standing rule that a reviewer can accept. */
        RuleOffer: {
            /** @description Counts those that the rule was tried on. A source is tried where it has a claim. */
            decisions: number;
            /** @description Those of the predicates with the rule added. To accept it, send each to POST /v1/predicates. */
            descriptions: components["schemas"]["PredicateContent"][];
            /** @description Names the offer in every report. For a lens, it is its name. */
            id: string;
            /** @description The name of a lens. It is absent for a source. */
            lens?: string;
            /** @description Counts the decisions on which the rule does worse than the present answer. */
            losses: number;
            /** @description What the source would be preferred for. It is absent for a lens. */
            predicate?: string;
            /** @description Absent if the request asked for none. */
            preview?: components["schemas"]["RulePreview"];
            /** @description Counts those of them that the rule agrees with. */
            right: number;
            source_hash?: components["schemas"]["Hash"];
            /** @description What people call the source. */
            source_name?: string;
            /** @description Counts the decisions that the rule agrees with, where the present answer is wrong or tied. */
            wins: number;
        };
        /** @description What accepting one offer would do to the answers. */
        RulePreview: {
            /** @description Counts the answers that would get another value. As in a table, the value of a tie is its first. */
            changes: number;
            /** @description Stands for all the counted answers, before and after. It differs if any of them does, listed or not. */
            digest?: string;
            /** @description Some of these answers, changed values first. An offer has at most 10, and those that were asked for share 1,000. */
            examples: components["schemas"]["RuleExample"][];
            /** @description Counts the other answers that would keep their value, but spell it differently. */
            respelt: number;
            /** @description Counts the ties that would end in favour of their first value. */
            ties: number;
            /** @description There were too many questions to look at, so more answers may change. */
            truncated?: boolean;
        };
        /** @description How a lens, or preferring a source for a predicate, would have done on the decisions. It is compared with the answers that the present rules give without the decisions. */
        RuleScore: {
            /** @description Counts those that the rule was tried on. A source is tried where it has a claim. */
            decisions: number;
            /** @description The name of a lens. It is absent for a source. */
            lens?: string;
            /** @description Counts the decisions on which the rule does worse than the present answer. */
            losses: number;
            /** @description What the source would be preferred for. It is absent for a lens. */
            predicate?: string;
            /** @description Counts those of them that the rule agrees with. */
            right: number;
            source_hash?: components["schemas"]["Hash"];
            /** @description What people call the source. */
            source_name?: string;
            /** @description Counts the decisions that the rule agrees with, where the present answer is wrong or tied. */
            wins: number;
        };
        /** @description The decision on one value, with what has become of its support since. */
        RulingContent: {
            /** @description The question had sources and has none left. */
            abandoned?: boolean;
            /** @description A source which contradicted the value now does so with another value. */
            changed?: boolean;
            /** @description The node has compared the sources for and against the value with those of when it was decided. Otherwise any contrary claim that was stored after the decision is a challenge too. */
            compared?: boolean;
            denied?: boolean;
            /** @description The last source which said the same has stopped saying it. It is set only if the states were not compared. */
            dropped?: boolean;
            /** @description A cited claim has stopped counting and its source does not say the same. */
            lapsed?: boolean;
            /** @description The log entry in which the value was decided. */
            log_index: number;
            /** @description A source contradicts the value that did not when it was decided. */
            opposed?: boolean;
            /** @description A row of matched records was split since, or merged with one that was decided differently. */
            regrouped?: boolean;
            /** @description A source has contradicted the value again: after agreeing with it, or on a fact that changes. */
            repeated?: boolean;
            value: components["schemas"]["Object"];
            /** @description The value has lost at least half of its support. */
            weakened?: boolean;
        };
        /** @description The body of POST /v1/predicates/check. */
        SchemaCheckRequest: {
            /** @description Sources whose claims are left out, because they get new editions together with the schemas. */
            except_sources?: components["schemas"]["Hash"][];
            /** @description Leaves out what was stored up to this log index, because it was written for these schemas. */
            except_until?: number;
            /** @description Whole ones, in the order in which they would be stored. */
            schemas?: components["schemas"]["PredicateContent"][];
            /** @description Also refuses to take a reading away, as by clearing a unit or by another type. */
            strict?: boolean;
        };
        /** @description Answers POST /v1/predicates/check if the schemas change nothing that is stored. */
        SchemaCheckResponse: {
            index: number;
        };
        /** @description A question that a search found, with the skeptic's answer to it. In a search by value it may be a single value of a question. */
        SearchHit: {
            /** @description Only old evidence keeps the question contested. */
            aged?: boolean;
            /** @description The hit stands for `value` only, because the predicate has many values or the question has more than ten. Answer then leaves out the values that have no bearing on it, and the question may be in further hits. */
            alone?: boolean;
            /** @description The whole answer. The fields from `leading` on are a part of it. */
            answer?: components["schemas"]["Answer"];
            conflict_score: number;
            /** @description The current answers to the questions on which claims were drawn from a passage, the outdated and disputed ones first; at most 10. */
            drawn?: components["schemas"]["Drawn"][];
            /** @description What the content defence found in claims for any of the values. */
            findings?: components["schemas"]["Finding"][];
            /** @description What people call that row. */
            label?: string;
            /** @description The value with the most support. It is absent if no value holds now, as when every claim has expired or the value is denied. */
            leading?: components["schemas"]["Object"];
            /** @description The values do not exclude each other. */
            many?: boolean;
            /** @description Why the question was found. */
            matched: components["schemas"]["SearchMatch"][];
            /** @description The timestamp of the newest claim for the shown values, or else for `value`, in Unix seconds. */
            newest?: number;
            predicate: string;
            /** @description The first passages of the next speaker, if the hit is a passage that asks something. */
            reply?: components["schemas"]["Reply"][];
            /** @description The key of the row of matched records that the subject belongs to, if there is one. */
            row_key?: string;
            /** @description Orders the hits of one search. It means nothing across searches. */
            score: number;
            /** @description An administrator's decision on the question. */
            settled?: components["schemas"]["Settled"];
            /** @description The leading value's part of all support. */
            share: number;
            /**
             * @description Names the list of `answer` that has `value`.
             * @enum {string}
             */
            standing?: "shown" | "against" | "compatible" | "previously";
            /** @enum {string} */
            status: "NoClaims" | "Unanimous" | "Agreed" | "Contested" | "Quoted";
            subject: string;
            /** @description Up to five values by falling share. */
            top: components["schemas"]["SearchValue"][];
            /** @description The unit in the predicate's schema. */
            unit?: string;
            /** @description The value that matches best in a search by value, as `answer` lists it. It is absent if the words match only the names of the question. */
            value?: components["schemas"]["AnswerValue"];
            /** @description Counts all values, including those that are not in `top`. */
            values: number;
            /** @description Counts the voices for all values. */
            voices: number;
        };
        /** @description One reason why a question was found. */
        SearchMatch: {
            /** @description The claim that carries the vector. */
            claim?: components["schemas"]["Hash"];
            /**
             * @description What matched: subject, alias, predicate, description, value or source for words; vector for a claim's vector; meaning for the embedding of the question.
             * @enum {string}
             */
            field: "subject" | "alias" | "predicate" | "description" | "value" | "source" | "vector" | "meaning";
            /** @description The cosine, for vector and meaning. */
            similarity?: number;
            /** @description The stored text that matched, or an excerpt of a long one. */
            text: string;
            /** @description The words of the query that it matched, in lower case. */
            words?: string[];
        };
        /** @description The body of POST /v1/search, which says what to look for. Filters and paging are query parameters, as for GET. */
        SearchRequest: {
            /** @description A name, some words or a whole message. */
            q?: string;
            /** @description Compared by cosine with the stored vectors of the same length. It must not be all zeros. */
            vector?: number[];
        };
        /** @description Answers GET and POST /v1/search with the questions that were found, best first. */
        SearchResponse: {
            /** @description The answer to a search with by=context, which has no hits. */
            context?: components["schemas"]["Context"];
            /** @description The questions found, best first. */
            hits: components["schemas"]["SearchHit"][];
            /** @description The log index of the state that the answers were read from. */
            index: number;
            next_cursor?: string;
            /** @description The log index that the search index has reached. */
            search_index: number;
            /** @description Counts the hits on all pages. */
            total: number;
            /** @description There were too many candidates to check or to list them all: `total` is then an upper bound. */
            truncated?: boolean;
            /** @description The words of the query, in lower case, that match nothing within the filters and the scope of the API key, even after correction. Words such as "the" are not listed. */
            unmatched?: string[];
            /** @description Why hits may be missing, such as an embedding service that is down. */
            warnings?: string[];
        };
        /** @description One value of a hit. */
        SearchValue: {
            /** @description The value is an answer. */
            holds: boolean;
            object: components["schemas"]["Object"];
            share: number;
            voices: number;
        };
        /** @description The agents that trust in the trust graph flows from. The newest set counts. */
        SeedsContent: {
            /** @description The agents, sorted and each once, at most 1024 of them. If there are none, trust flows from every agent alike. */
            agents: components["schemas"]["AgentID"][];
        };
        /** @description The quota of an API key or address, and which of an agent's new claims it pays for. */
        SenderQuota: {
            /** @description The API key is bound to the agent, so that the two share one quota. */
            bound: boolean;
            /** @description How many of the agent's next claims the sender pays for, because the agent is new. */
            first_claims: number;
            /** @description Names the API key. It is absent without authentication. */
            key_id?: string;
            /** @description The API key pays for all that it sends, because it has a quota of its own or is bound to an agent. */
            pays_all?: boolean;
            /** @description The API key has a quota of its own, so that the agent's quota does not refuse its claims. */
            pays_excess: boolean;
            quota: components["schemas"]["Quota"];
        };
        /** @description One effective setting. The value of a secret is masked. */
        Setting: {
            /** @enum {string} */
            from: "flag" | "environment" | "file" | "default";
            name: string;
            value: string;
        };
        /** @description Answers GET /v1/admin/settings: the effective settings of the answering node. */
        SettingsResponse: {
            settings: components["schemas"]["Setting"][];
        };
        /** @description The body of POST /v1/decisions/batch. */
        SettleAllRequest: {
            /** @description Who made them, as the request writes it; nothing proves it. */
            by?: string;
            decisions: components["schemas"]["ConditionalSettlementContent"][];
            /** @description The explanation of all these decisions, in at most 1024 bytes. */
            reason: string;
        };
        /** @description An administrator's decision on a question. The lens's own answer is still given alongside it. */
        Settled: {
            /** @description The other decided values, including those of earlier decisions that stay. */
            also?: components["schemas"]["DecidedValueContent"][];
            /** @description The time of the decision, in Unix seconds. */
            at: number;
            /** @description The id of the API key that stored the decision in this cluster. Unlike `by`, it is verified. It is absent without authentication, and in records from before version 0.3. */
            authority?: string;
            /** @description Who settled the question, as the administrator wrote it, or the id of the API key. */
            by?: string;
            /** @description The decision denies the value. */
            denied?: boolean;
            evidence?: components["schemas"]["Hash"][];
            /** @description The decided values are the whole answer or, if the predicate has many values, that the others are left to the evidence. Decisions from before version 0.4 lack it. */
            itemized?: boolean;
            /** @description The log entry of the decision. If an undo has brought the decision back, it is the entry in which it was first made, and `since` counts from there. */
            log_index?: number;
            reason: string;
            /** @description Counts the claims that have come since the decision, up to 1000. */
            since: number;
            /** @description When the decision ends, in Unix seconds. It is absent if the decision has no end. */
            valid_until?: number;
            value: components["schemas"]["Object"];
        };
        /** @description A question with the decision that settled it. */
        SettledQuestion: {
            /** @description The other decided values, including those of earlier decisions that stay. */
            also?: components["schemas"]["DecidedValueContent"][];
            /** @description The time of the decision, in Unix seconds. */
            at: number;
            /** @description The id of the API key that stored the decision in this cluster. Unlike `by`, it is verified. It is absent without authentication, and in records from before version 0.3. */
            authority?: string;
            /** @description Who settled the question, as the administrator wrote it, or the id of the API key. */
            by?: string;
            /** @description The decision denies the value. */
            denied?: boolean;
            evidence?: components["schemas"]["Hash"][];
            /** @description The decided values are the whole answer or, if the predicate has many values, that the others are left to the evidence. Decisions from before version 0.4 lack it. */
            itemized?: boolean;
            /** @description The log entry of the decision. If an undo has brought the decision back, it is the entry in which it was first made, and `since` counts from there. */
            log_index?: number;
            /** @description UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            predicate: string;
            reason: string;
            /** @description Counts the claims that have come since the decision, up to 1000. */
            since: number;
            /** @description UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            subject: string;
            /** @description When the decision ends, in Unix seconds. It is absent if the decision has no end. */
            valid_until?: number;
            value: components["schemas"]["Object"];
        };
        /** @description An administrator's decision on a question. Answers show it first, but it changes none of them. The newest decision on a question counts. */
        SettlementContent: {
            /** @description The further values that the decision accepts or denies. */
            also?: components["schemas"]["DecidedValueContent"][];
            /** @description What the node adds. Leave it out of a request. */
            basis?: components["schemas"]["DecisionBasisContent"];
            /** @description Who settled the question, as the administrator writes it; nothing proves it. The API key that stored the decision is the authority of its entry in the log. */
            by?: string;
            /** @description The decision denies the value. */
            denied?: boolean;
            /** @description The claims that the decision rests on. */
            evidence?: components["schemas"]["Hash"][];
            /** @description Only for requests: the log index of the last decision or reopening that you have seen on the question, as its answer gives it, or 0 for none. If the question's last one is another, nothing is stored. */
            last_decision?: number;
            /** @description UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            predicate: string;
            /** @description An explanation for people: UTF-8 in NFC without NUL, at most 1024 bytes. */
            reason: string;
            /** @description UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            subject: string;
            /** @description When the decision ends, in Unix seconds. From then on the question is as if it had been reopened. A request may also give a year, a month, a date or an RFC 3339 time, as for a claim. */
            valid_until?: number | string;
            /** @description The answer that settles the question. A decision without a value reopens the question. */
            value?: components["schemas"]["Object"];
        };
        /** @description What stands behind one predicate on one thing. */
        Side: {
            support: number;
            tiers: components["schemas"]["TierSupport"][];
            voices: number;
        };
        /** @description The body of POST /v1/admin/sign-outs. */
        SignOutRequest: {
            /** @description The address under which the audit names the person. Case does not matter. */
            person: string;
        };
        /** @description All console sessions of a person have ended. */
        SignOutResponse: {
            /** @description The log index from which on the sessions have ended. */
            index: number;
            /** @description When the person last signed in, in Unix seconds. It is absent if the log has no sign-in of theirs from the last 12 hours, which may mean that the address is mistyped. */
            last_sign_in_at?: number;
            /** @description The address, spelt as at the last sign-in if that is known. */
            person: string;
        };
        /** @description One signer of a claim in an answer. */
        Signature: {
            agent_id: components["schemas"]["AgentID"];
            /** @description The leader's time of that commit, in Unix seconds. */
            committed_at: number;
            /** @description The log index at which this signature was committed. */
            log_index: number;
            /** @description Nobody owns the agent's signing key, so the signature is not valid and counts as nobody's voice. */
            ownerless?: boolean;
            signature: string;
            /** @description When the signer says it signed. No signature covers it. */
            timestamp: number;
            /**
             * @description The version of the signature. Version 1 does not cover the object.
             * @enum {integer}
             */
            version: 1 | 2;
        };
        /** @description One agent's signature on an assertion. */
        SignatureInput: {
            agent_id: components["schemas"]["AgentID"];
            signature: string;
            /**
             * @description When the agent says it signed, in Unix seconds. No signature covers it; the time of commit is what counts.
             * @default 0
             */
            timestamp?: number;
            /**
             * @description 2 for a signature of the content hash. Version 1 signs only subject:predicate and is off by default.
             * @default 2
             * @enum {integer}
             */
            version?: 1 | 2;
        };
        /** @description The body of POST /v1/signers/check. It asks whether a call of a memory would leave something in place only because its agent has stored that with another signing key. */
        SignerCheckRequest: {
            /** @description The key that the agent has now. */
            agent_id: components["schemas"]["AgentID"];
            /** @description Asks about the newest facts in the scope of the request, for a call that does not know yet what it will replace. */
            all?: boolean;
            /** @description About to be stored, and have no signatures. They replace what the agent has said for their source. */
            claims?: components["schemas"]["AssertionInput"][];
            /** @description The agent's name. All memories without one count as one agent. */
            name?: string;
            /** @description Claims from the list of that name of POST /v1/forget/prepare. */
            others?: components["schemas"]["Hash"][];
            /** @description The claims of that name from POST /v1/texts/extract. */
            outdated?: components["schemas"]["Hash"][];
            /** @description Narrows what `updates` replace to one value, in one or more spellings. */
            replaces?: components["schemas"]["Object"][];
            /** @description Like `claims`, but replace what the agent has said on their question for any source. */
            updates?: components["schemas"]["AssertionInput"][];
        };
        /** @description Answers POST /v1/signers/check. */
        SignerCheckResponse: {
            index: number;
            /** @description Present if the call must not go on. Its reason is other_signer, and it names one of the claims. */
            lost_key?: components["schemas"]["WhyNot"];
        };
        /** @description Where a signing key stands in its life cycle. */
        SigningKey: {
            agent_id: components["schemas"]["AgentID"];
            /** @description The first of the keys that are one voice with this one. Explanations name the agent by it. */
            first_key: components["schemas"]["AgentID"];
            predecessor?: components["schemas"]["KeyLink"];
            revocation?: components["schemas"]["KeyRevocation"];
            /**
             * @description Succeeded for a key that has a successor but may still write.
             * @enum {string}
             */
            state: "active" | "succeeded" | "revoked";
            successor?: components["schemas"]["KeyLink"];
        };
        /** @description Answers GET /v1/signing-keys. */
        SigningKeysResponse: {
            index: number;
            keys: components["schemas"]["SigningKey"][];
            /** @description Set if there may be more. */
            next_cursor?: string;
            /** @description Set while the cluster counts claims again after a succession or revocation. */
            recount?: components["schemas"]["Recount"];
        };
        /** @description One value and how much stands behind it. */
        SkepticClaim: {
            /** @description What stands against the value itself. */
            denied?: components["schemas"]["Denial"];
            /** @description What the content defence found in claims for the value. */
            findings?: components["schemas"]["Finding"][];
            /** @description The value is an answer. That is true of the leading value or, where values do not exclude each other, of every value that is not denied with more support than it has. */
            holds: boolean;
            /** @description How many agents state the value. */
            keys: number;
            newest: number;
            object: components["schemas"]["Object"];
            /** @description The other spellings and values that count for this one. */
            others?: components["schemas"]["Object"][];
            share: number;
            support: number;
            tiers: components["schemas"]["TierSupport"][];
            /** @description The support without decay, on which status and conflict_score rest. */
            undecayed_support: number;
            voices: number;
        };
        /** @description Answers GET /v1/skeptic. */
        SkepticResponse: {
            /** @description Only old evidence keeps the question contested. */
            aged?: boolean;
            /** @description The values by falling share, at most limit of them. */
            claims: components["schemas"]["SkepticClaim"][];
            /** @description The normalised entropy of the shares, 0 to 1. */
            conflict_score: number;
            /** @description Lists similar names that have an answer, if these have none. */
            did_you_mean?: components["schemas"]["Suggestion"][];
            /** @description 1 − the largest share. */
            disagreement: number;
            /** @description That of the same Answer. */
            dissent?: number;
            explanation: components["schemas"]["Explanation"];
            index: number;
            /** @description The narrower subjects that have an answer of their own, in order. */
            narrower?: components["schemas"]["NarrowerAnswer"][];
            /** @description There are more narrower subjects. */
            narrower_truncated?: boolean;
            /** @description UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            predicate: string;
            /** @description The node's signed statement of the answer, if receipt=true asks for it. */
            receipt?: components["schemas"]["Receipt"];
            /** @description That of the same Answer. */
            rule?: components["schemas"]["StandingRule"];
            /** @description An administrator's decision on the question. */
            settled?: components["schemas"]["Settled"];
            /** @enum {string} */
            status: "NoClaims" | "Unanimous" | "Agreed" | "Contested";
            /** @description UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            subject: string;
            /** @description The unit of values of type Number, if the predicate's schema has one. */
            unit?: string;
            /** @description Counts all values, regardless of the limit. */
            values: number;
            /**
             * @description That of the question's Answer under the same lens.
             * @enum {string}
             */
            verdict?: "confirmed" | "single_source" | "leading" | "disputed" | "tied" | "settled" | "challenged" | "none";
            /** @description Counts all voices, regardless of the limit. */
            voices: number;
        };
        /** @description A source in an answer. */
        Source: {
            /** @description The changes of the status, in log order. */
            changes: components["schemas"]["SourceChange"][];
            /** @description The name that the hash was made from, if that is known and is neither the title nor the `uri`. */
            cited?: string;
            /** @description The source's text. Only the answer about this one source has it. */
            content?: string;
            /** @description The length of the text, 0 if none is kept. */
            content_bytes: number;
            hash: components["schemas"]["Hash"];
            /** @description The source was described. A source can be retracted without a description. */
            registered: boolean;
            /** @description The commit of the description that counts. It is absent within a scope, because it may tell when another team cited the source. */
            registration?: components["schemas"]["Commit"];
            /** @description The source class of the registration. It is only a note, since each claim weighs by its own. */
            source_class?: components["schemas"]["SourceClass"];
            /** @description Either active or retracted. */
            status: string;
            title: string;
            uri: string;
        };
        /** @description One change of a source's status. */
        SourceChange: {
            /** @description The id of the admin API key by which it was made. */
            authority?: string;
            /** @description The leader's time of the commit, in Unix seconds. */
            committed_at: number;
            /** @description The log index of the commit. */
            log_index: number;
            reason: string;
            /** @description Either active or retracted. */
            status: string;
        };
        /**
         * @description What kind of source a claim rests on. The classes are ordered from the strongest, tier 0, to the weakest, tier 5.
         * @enum {string}
         */
        SourceClass: "Regulatory" | "Clinical" | "Observational" | "Expert" | "Community" | "Anecdotal";
        /** @description Describes what stands behind a source_hash. The newest description of a hash counts; earlier ones stay in the history. */
        SourceContent: {
            /** @description The source's text, at most 1048576 bytes of UTF-8, or empty. If it is given, `hash` is its BLAKE3-256, so that a reader can check it. */
            content?: string;
            /** @description The source_hash of the claims that rest on the source. */
            hash: components["schemas"]["Hash"];
            /** @description The class of the source. Each claim states its own. */
            source_class: components["schemas"]["SourceClass"];
            /** @description Meant for people, and has at most 512 bytes in NFC. */
            title: string;
            /** @description Meant for people, and has at most 2048 bytes in NFC. */
            uri: string;
        };
        /** @description A source that another one seems to copy. */
        SourceCopy: {
            /** @description Counts the questions on which the copy is derived from this source and says the same. */
            declared?: number;
            hash: components["schemas"]["Hash"];
            name: string;
            /** @description That of a dependence which was learnt from shared mistakes. It does not say which of the two copies, and both may copy a third. */
            probability?: number;
        };
        /** @description An edition of a source. An API key with a prefix sees only its date. */
        SourceEdition: {
            /** @description The name that the importer gave for it. */
            file?: string;
            /** @description The id of the import that made it. */
            import?: components["schemas"]["Hash"];
            /** @description Its date, in Unix seconds. */
            timestamp: number;
        };
        /** @description How a source has done, on one predicate or on all. */
        SourceFigures: {
            /** @description Counts those on which at least half of these sources say the same. */
            agreed: number;
            /** @description `agreed` divided by `compared`. It is absent if nothing was compared. */
            agreement?: number;
            /** @description Counts its current claims. */
            claims: number;
            /** @description Counts the questions on which an independent source confirms or contradicts it. */
            compared: number;
            /** @description What the truth lens has learnt, if anything. */
            reliability?: number;
        };
        /** @description A source as it is sent. It needs `hash`, `content` or both. */
        SourceInput: {
            /** @description The source's text, at most 1048576 bytes of UTF-8, or empty. If it is given, `hash` is its BLAKE3-256, so that a reader can check it. */
            content?: string;
            /** @description The source_hash of the claims that rest on the source. */
            hash?: components["schemas"]["Hash"];
            /** @description The class of the source. Each claim states its own. */
            source_class?: components["schemas"]["SourceClass"];
            /** @description Meant for people, and has at most 512 bytes in NFC. */
            title?: string;
            /** @description Meant for people, and has at most 2048 bytes in NFC. */
            uri?: string;
        };
        /** @description How a source has done on one predicate. */
        SourcePredicate: {
            /** @description Counts those on which at least half of these sources say the same. */
            agreed: number;
            /** @description `agreed` divided by `compared`. It is absent if nothing was compared. */
            agreement?: number;
            /** @description Counts its current claims. */
            claims: number;
            /** @description Counts the questions on which an independent source confirms or contradicts it. */
            compared: number;
            /** @description Counts those that it has current claims on. */
            entities: number;
            predicate: string;
            /** @description What the truth lens has learnt, if anything. */
            reliability?: number;
        };
        /** @description Compares the sources of one state. */
        SourceReport: {
            /** @description When they were counted, in Unix seconds. */
            counted_at?: number;
            /** @description This node has no figures yet, so that all are zero. Ask it again. */
            counting?: boolean;
            index: number;
            next_cursor?: string;
            /** @description What was sampled, left out or not learnt. */
            notes?: string[];
            /** @description The log has grown since the figures were counted. */
            outdated?: boolean;
            /** @description Come by default with the most reliable first, and then by their agreement. Those with fewer than ten compared questions come after all others. */
            sources: components["schemas"]["SourceSummary"][];
            /** @description Counts the sources, including those beyond the limit. */
            total: number;
            /** @description Names the model that reliabilities and learnt copies come from. */
            truth_hash?: components["schemas"]["Hash"];
        };
        /** @description One line of GET /v1/source-report. The last has the report or an error, and those before it are empty and only keep the connection alive. */
        SourceReportLine: {
            /** @description Why there is no report. */
            error?: string;
            report?: components["schemas"]["SourceReport"];
        };
        /** @description Answers GET /v1/sources/{hash}. */
        SourceResponse: {
            /** @description The changes of the status, in log order. */
            changes: components["schemas"]["SourceChange"][];
            /** @description The name that the hash was made from, if that is known and is neither the title nor the `uri`. */
            cited?: string;
            /** @description The source's text. Only the answer about this one source has it. */
            content?: string;
            /** @description The length of the text, 0 if none is kept. */
            content_bytes: number;
            hash: components["schemas"]["Hash"];
            index: number;
            /** @description The source was described. A source can be retracted without a description. */
            registered: boolean;
            /** @description The commit of the description that counts. It is absent within a scope, because it may tell when another team cited the source. */
            registration?: components["schemas"]["Commit"];
            /** @description The source class of the registration. It is only a note, since each claim weighs by its own. */
            source_class?: components["schemas"]["SourceClass"];
            /** @description Either active or retracted. */
            status: string;
            title: string;
            uri: string;
        };
        /** @description Whether a source still stands. The newest of a source counts: claims on a retracted source are left out of answers. */
        SourceStatusContent: {
            /** @description An explanation for people: UTF-8 in NFC without NUL, at most 1024 bytes. */
            reason: string;
            retracted: boolean;
            source: components["schemas"]["Hash"];
        };
        /** @description What one source covers and how it has done. */
        SourceSummary: {
            /** @description Counts those on which at least half of these sources say the same. */
            agreed: number;
            /** @description `agreed` divided by `compared`. It is absent if nothing was compared. */
            agreement?: number;
            /** @description Counts its current claims. */
            claims: number;
            /** @description Counts the questions on which an independent source confirms or contradicts it. */
            compared: number;
            /** @description The sources that it seems to copy, at most ten, the declared ones first. */
            copies?: components["schemas"]["SourceCopy"][];
            /** @description Its latest one, if it has any. */
            edition?: components["schemas"]["SourceEdition"];
            /** @description Counts those that it has current claims on, each once under all of its names. */
            entities: number;
            /** @description It was compared on fewer than ten questions, so that its shares say little. */
            few_compared?: boolean;
            hash: components["schemas"]["Hash"];
            /** @description Counts those that `copies` leaves out. */
            more_copies?: number;
            name: string;
            /** @description Come in the order of their main names. */
            predicates: components["schemas"]["SourcePredicate"][];
            /** @description What the truth lens has learnt, if anything. */
            reliability?: number;
            /**
             * @description Signer if `reliability` was not learnt from this source alone.
             * @enum {string}
             */
            reliability_of?: "source" | "signer";
            /** @description None of its claims count. */
            retracted?: boolean;
            /** @description The key whose record is shown: that of the latest edition, or else the first that cited the source, preferring keys with ten or more claims on it. */
            signer?: components["schemas"]["AgentID"];
        };
        /** @description Answers GET /v1/sources. */
        SourcesResponse: {
            index: number;
            next_cursor?: string;
            sources: components["schemas"]["Source"][];
        };
        /** @description How to write one name. */
        Spelling: {
            /** @description `use` is another name than `given`. */
            changed?: boolean;
            /** @description The name as it was sent. */
            given?: string;
            /** @description That of the row whose key is `use`, if labels were asked for. */
            label?: string;
            /** @description Other rows may have the label too. */
            more_rows?: boolean;
            /** @description A sentence to show to the user. It says that the name was changed, that a source which was kept has another spelling, or which rows have the name as their label. */
            note?: string;
            /** @description Up to 100 rows of matched records that have the name as their label, if labels were asked for. */
            rows?: components["schemas"]["LabelledRow"][];
            /** @description Up to 5 names in use that resemble a new name, and are not joined with it. For subjects and predicates, the answer to the write warns of them too. */
            similar?: string[];
            /** @description The name to write and to read. */
            use?: string;
        };
        /** @description The body of POST /v1/spellings. It asks under which spelling to write or read some names. A tool sends it before it signs claims, and before it asks a question. */
        SpellingsRequest: {
            /** @description Keeps every name as it is, except that the forms of a DOI are still one source. */
            exact?: boolean;
            /**
             * @description Asks for the labels of the subjects that are keys of matched rows, and looks for rows that are labelled with the first 20 subjects which have no claims. For a read, a label that only one row has is replaced by its key, even with exact. For a write it never is. A read with exact also gets the labels of the ids of other tables.
             * @enum {string}
             */
            labels?: "read" | "write";
            predicates?: string[];
            /** @description What the subjects begin with, such as "alice/". Only the names in claims on such subjects count as in use. The default is the API key's prefix. If it is given, short subjects that differ only in the case of their first letter are one. */
            scope?: string;
            /** @description The texts that source hashes are made from. */
            sources?: string[];
            subjects?: string[];
        };
        /** @description Answers POST /v1/spellings. Each list has one entry per name sent, in order. */
        SpellingsResponse: {
            /** @description For the claims whose author gives no confidence. It is always 1. */
            default_confidence?: number;
            index: number;
            predicates: components["schemas"]["Spelling"][];
            sources: components["schemas"]["Spelling"][];
            subjects: components["schemas"]["Spelling"][];
        };
        /** @description The body of POST /v1/imports/{id}. */
        StageRequest: {
            /**
             * @description Note if the request only brings bases.
             * @enum {string}
             */
            action: "note" | "publish" | "discard";
            /** @description The editions with which the files were compared. If one is no longer the current edition of its source, the stage is overtaken and changes nothing. */
            bases?: components["schemas"]["BasisContent"][];
            /** @description Identifies the job that the stage loads, which then owns its aliases, descriptions and sources. */
            job?: components["schemas"]["Hash"];
            /** @description Lets a signer of the stage discard it with another API key. It is a signed undo of the stage's id. */
            proof?: components["schemas"]["ImportStepContent"];
        };
        /** @description Answers POST /v1/imports/{id}. */
        StageResponse: {
            index: number;
            /** @description The source that has got another edition, if the stage is overtaken. */
            overtaking_source?: components["schemas"]["Hash"];
            /** @description Counts what was staged, and `stored` how many of those the cluster has published so far. */
            records: number;
            /** @description Counts the records that an erasure or a revocation has kept out since publishing began. */
            refused?: number;
            /** @enum {string} */
            state: "staged" | "publishing" | "published" | "overtaken" | "key_revoked" | "discarded";
            stored: number;
        };
        /** @description A claim that stands beside a write, or in its way. */
        StandingClaim: {
            /** @description The key that signed it. */
            agent_id: components["schemas"]["AgentID"];
            /** @description The claim denies its object. */
            denies?: boolean;
            hash: components["schemas"]["Hash"];
            object: components["schemas"]["Object"];
            timestamp: number;
            /** @description The start of its period, in Unix seconds. */
            valid_from?: number;
            /** @description The end of its period, in Unix seconds. */
            valid_until?: number;
        };
        /** @description Which rule in the description of a predicate has chosen an answer. It has either prefer or lens. */
        StandingRule: {
            /** @description The source itself gives rival values, so that a dispute stays in the queue. */
            divided?: boolean;
            /** @description The predicate's own lens, if no preferred source answers. */
            lens?: string;
            /** @description The evidence alone would have given another answer than that source does. */
            outvoted?: boolean;
            /** @description The name of the preferred source that gave the values. */
            prefer?: string;
        };
        /** @description A claim that forgetting leaves as it is. It may also be a decision, which stands until the question is reopened; its source is then "a decision", and its agent is all zeros. */
        StillStated: {
            agent_id: components["schemas"]["AgentID"];
            /** @description The claim denies its value. */
            denies?: boolean;
            hash: components["schemas"]["Hash"];
            object: components["schemas"]["Object"];
            predicate: string;
            /** @description The name of its source. */
            source: string;
            subject: string;
        };
        /** @description A subject with the predicates that claims state of it. */
        Subject: {
            predicates: string[];
            subject: string;
            /** @description The subject has more predicates than the 1,000 that are listed. */
            truncated?: boolean;
        };
        /** @description Answers GET /v1/subjects. */
        SubjectsResponse: {
            /** @description Lists similar names that have an answer, if these have none. */
            did_you_mean?: components["schemas"]["Suggestion"][];
            index: number;
            next_cursor?: string;
            subjects: components["schemas"]["Subject"][];
        };
        /** @description Names the signing key that takes the place of another. The successor inherits the name, the trust and the right to correct earlier claims, and the two keys are one voice. Both keys sign it. One without signatures is an administrator's. */
        SuccessionContent: {
            /** @description The old key, and `successor` the new one. */
            agent_id: components["schemas"]["AgentID"];
            /** @description By the old key, and `successor_signature` by the new one. */
            signature?: string;
            successor: components["schemas"]["AgentID"];
            successor_signature?: string;
            /** @description When the succession was made, in Unix seconds. */
            timestamp: number;
        };
        /** @description An entry of did_you_mean: names close to those of a request that found nothing, under which there is an answer. It has the names that the request had: a subject, a predicate, or both. */
        Suggestion: {
            predicate?: string;
            subject?: string;
            /** @description Replaces a condition of GET /v1/find. */
            where?: string;
        };
        /** @description A supersession in an answer, as it was signed. */
        Supersession: {
            agent_id: components["schemas"]["AgentID"];
            /** @description The id of the admin API key by which it was made, if its signer does not own the claim. */
            authority?: string;
            /** @description The assertion that replaces or refines it; a retraction has none. */
            by?: components["schemas"]["Hash"];
            /** @description An edition or an undo did this. Hash is then that of the import's step, which has the signature. */
            by_import?: boolean;
            /** @description The leader's time of the commit, in Unix seconds. */
            committed_at: number;
            hash: components["schemas"]["Hash"];
            /** @description The log index of the commit. */
            log_index: number;
            /** @description An explanation for people: UTF-8 in NFC without NUL, at most 1024 bytes. */
            reason: string;
            signature: string;
            /** @description The assertion that is left out from now on. */
            superseded: components["schemas"]["Hash"];
            /** @description When the agent made the supersession, in Unix seconds. */
            timestamp: number;
            /** @enum {string} */
            type: "Replaces" | "Refines" | "Retracts" | "Restores";
        };
        /** @description Takes one assertion out of ordinary answers, with a reason, mostly in favour of another. */
        SupersessionContent: {
            agent_id: components["schemas"]["AgentID"];
            /** @description The assertion that replaces or refines it; a retraction has none. */
            by?: components["schemas"]["Hash"];
            /** @description An explanation for people: UTF-8 in NFC without NUL, at most 1024 bytes. */
            reason: string;
            signature: string;
            /** @description The assertion that is left out from now on. */
            superseded: components["schemas"]["Hash"];
            /** @description When the agent made the supersession, in Unix seconds. */
            timestamp: number;
            /** @enum {string} */
            type: "Replaces" | "Refines" | "Retracts" | "Restores";
        };
        /** @description The answer to one question. */
        TableCell: {
            /** @description The whole answer, if it was asked for. Its shown values are not limited to 100. */
            answer?: components["schemas"]["Answer"];
            /** @description The table is of a time before this horizon. The verdict is then expired, and the value null. */
            history_expired?: components["schemas"]["QuestionHorizon"];
            /** @description The values that are tied with `value`, and the 10 strongest against it, in words, if they were asked for. */
            rivals?: string[];
            /** @description The standing rule of the predicate that chose the value, if one did. */
            rule?: components["schemas"]["StandingRule"];
            /** @description When this database began to give the value, in Unix seconds, if that was asked for. It is the time of a commit, or the bound of a period or a decision. A new verdict or another spelling does not move it. */
            since?: number;
            /**
             * @description Why `since` is absent although it was asked for. With age, ageing or learnt trust made the change. With horizon, the history has expired, and with truncated it is too long to be read.
             * @enum {string}
             */
            since_unknown?: "age" | "horizon" | "truncated";
            /** @description The names of the strongest sources, at most 5 for each value, if they were asked for. */
            sources?: string[];
            /** @description The value in the type of its column. It is left out if that is `value` itself. */
            typed?: components["schemas"]["TypedValue"];
            /** @description When the period of the value ends, or the decision for it, in Unix seconds. Of several values it is the first end. It is absent if the decision has no end, or else if a claim gives the value without one. */
            valid_until?: number;
            /** @description A number, a boolean or a text, a list of those if several hold, or null if the answer is that nobody knows. Of tied values it is the first, and a denial is a text such as "not flu". */
            value: unknown;
            /** @enum {string} */
            verdict: "confirmed" | "single_source" | "leading" | "disputed" | "tied" | "settled" | "challenged" | "expired";
            /** @description Set if the column passes through a reference, as advisory.severity does. */
            via?: components["schemas"]["Via"];
        };
        /** @description A predicate of a table. */
        TableColumn: {
            /** @description Its typed cells are lists. A single value stands for a list of one. */
            list?: boolean;
            predicate: string;
            /**
             * @description That of its typed cells, in which a date is a text such as 2024-03-05. It follows from the description. A column without one has the type that holds all its values, which only a table without rows states.
             * @enum {string}
             */
            type?: "text" | "number" | "integer" | "boolean" | "date";
            /** @description The unit of its numbers, if its description has one. */
            unit?: string;
            /** @description Says, in a table without rows, that a column without a described type has a whole number in every row of the full table. */
            whole?: boolean;
        };
        /** @description The last line of a complete table. */
        TableEnd: {
            /** @description The rows after this page were not counted, because total=false was given. */
            at_least?: boolean;
            /** @description Rows may be missing or out of order, because the past of a question that selects or sorts them has expired. */
            expired?: boolean;
            /** @description The last subject of an unsorted page, if more follow. As `after`, it continues behind that name. */
            next_after?: string;
            next_cursor?: string;
            /** @description What a reader of the values alone would miss, such as ties. */
            notes?: string[];
            /** @description Counts the rows that were sent. */
            rows: number;
            /** @description Counts the rows of all pages, or with `after` those behind that name. */
            total: number;
        };
        /** @description Describes the rows of a table. */
        TableHeader: {
            columns: components["schemas"]["TableColumn"][];
            /** @description The log index of the state that all rows come from. */
            index: number;
            lens: string;
            /** @description Has the columns for formats with types, if those are more: a predicate with a described type is among them even if it has no answer. */
            schema?: components["schemas"]["TableColumn"][];
        };
        /** @description One line of GET /v1/table. The header comes first, then the rows, then the end or an error. A line without any field only keeps the connection alive. */
        TableLine: {
            /** @description Closes a complete table. A stream without it was cut off. */
            end?: components["schemas"]["TableEnd"];
            /** @description Why the table cannot be completed. */
            error?: string;
            header?: components["schemas"]["TableHeader"];
            row?: components["schemas"]["TableRow"];
        };
        /** @description Has the answers on one entity. */
        TableRow: {
            /** @description The answers by predicate. A predicate without an answer is left out. */
            cells: {
                [key: string]: components["schemas"]["TableCell"];
            };
            /** @description What people call a row of matched records. Only a table with whole answers has it. */
            label?: string;
            /** @description The entity's main name. */
            subject: string;
        };
        /** @description A text, or one turn of a conversation. */
        TextMessage: {
            /** @description Put before each passage of the message. */
            speaker?: string;
            text?: string;
            /** @description When it was said, in Unix seconds. The default is now. */
            timestamp?: number;
        };
        /** @description The body of POST /v1/texts/prepare: a text or a conversation to cut into passages. */
        TextRequest: {
            /** @description The agent that will sign the passages. */
            agent_id: components["schemas"]["AgentID"];
            /** @description All of `history` is new to that conversation. */
            append?: boolean;
            /** @description Names the one that `history` belongs to. Without a name, a history continues the conversation of the same source whose messages it begins with. */
            conversation?: string;
            /** @description A model is to read the text or the new messages. Vote on each passage that it has read, or a later call returns the passage for the model again. */
            extract?: boolean;
            /** @description A conversation that may grow, in place of `messages`. Its items are strings, or the messages of OpenAI, Anthropic, Gemini, LangChain, Pydantic AI or the Vercel AI SDK. */
            history?: unknown[];
            /** @description A text that does not grow. A plain text is one message without a speaker. */
            messages?: components["schemas"]["TextMessage"][];
            /** @description The one that POST /v1/texts/extract will get. It decides how large the parts are. */
            prompt_budget?: number;
            /** @description New words under the id of a stored message replace the old ones, and that the caller carries out `replaced`. Without it, the old words stay. */
            replace?: boolean;
            /** @description What people call the text. Texts of one name are one voice, together with the source of that name. */
            source?: string;
            /** @description The kind of source, by default Anecdotal. */
            source_class?: components["schemas"]["SourceClass"];
            /** @description The time of the messages that have none, in Unix seconds. The default is now. */
            timestamp?: number;
            /** @description The caller's time zone, in seconds east of UTC. It gives the speaker's date for a time in UTC or in Unix seconds, and is the zone of a time without one that would otherwise be in the future. */
            utc_offset?: number;
            /** @description `timestamp` as the user has written it, if that was in ISO 8601. It tells whether the time had a zone, and which. */
            written_time?: string;
        };
        /** @description Answers POST /v1/texts/prepare. */
        TextResponse: {
            /** @description Names the text. The same messages from the same source in the same scope have the same one. */
            id: string;
            index: number;
            /** @description The position in the history, counted from 1, of the last message that an earlier call has stored. */
            last_stored?: number;
            /** @description What was left out. */
            notes?: string[];
            /** @description The hashes of the passages, in groups that are small enough for one call of a model. With `extract`, they leave out what a model has read. */
            parts: components["schemas"]["Hash"][][];
            /** @description Claims without signatures. Sign them and send them to POST /v1/assert/batch. */
            passages: components["schemas"]["PreparedAssertion"][];
            /** @description The plan for forgetting the earlier words of edited messages, with the claims that were drawn from them. Check and send its records as for this text's id, after you have stored the passages and before you extract. */
            replaced?: components["schemas"]["ForgetResponse"];
            /** @description Parts that earlier calls on the conversation have stored, and that the model has yet to read. */
            unread?: components["schemas"]["Hash"][][];
        };
        /** @description A question that has lost replaced claims to expiry. */
        ThinnedQuestion: {
            horizon: components["schemas"]["QuestionHorizon"];
            predicate: string;
            subject: string;
        };
        /** @description The answer of one source class. */
        TierResult: {
            /** @description The skeptic's conflict score within the tier. */
            conflict_score: number;
            source_class: components["schemas"]["SourceClass"];
            tier: number;
            values: number;
            voices: number;
            weight: number;
            /** @description A value as one tier sees it: its share, support and voices within the tier. */
            winner: {
                /** @description What the content defence found in claims for the value. */
                findings?: components["schemas"]["Finding"][];
                newest: number;
                object: components["schemas"]["Object"];
                share: number;
                support: number;
                voices: number;
            };
        };
        /** @description What the voices of one source class add to a value. */
        TierSupport: {
            /** @description The sum of the voices' effective confidences. */
            confidence: number;
            source_class: components["schemas"]["SourceClass"];
            /** @description `confidence` × `weight`. */
            support: number;
            tier: number;
            voices: number;
            weight: number;
        };
        /** @description What remains of a signed entry after its erasure. Signatures are made over the hash, so they still verify. */
        Tombstone: {
            hash: components["schemas"]["Hash"];
            /** @description The kind that was erased: assertion, cosignature, vote, supersession or epoch. */
            of: string;
            signatures: components["schemas"]["SignatureInput"][];
            /** @description What an erased epoch or supersession still supersedes after its text is gone. The signature no longer proves it. */
            supersedes?: components["schemas"]["Hash"];
            /** @description The timestamp of the erased entry, in Unix seconds. */
            timestamp: number;
            /**
             * @description How it supersedes: Replaces, Refines, Retracts or Restores. The signature no longer proves it.
             * @enum {string}
             */
            type?: "Replaces" | "Refines" | "Retracts" | "Restores";
        };
        /** @description Joins two claims of a chain. */
        TraceEdge: {
            from: components["schemas"]["Hash"];
            /** @description One of parent, derived_from, superseded_by and refined_by. The edge starts at `from` and ends at `to`. */
            relation: string;
            to: components["schemas"]["Hash"];
        };
        /** @description One claim of a chain. */
        TraceNode: {
            /** @description Absent if the cluster does not have the claim, since derived_from may name claims that are kept elsewhere. It is also absent if the content defence hides the claim. */
            assertion?: components["schemas"]["Assertion"];
            /** @description The distance from the root. */
            depth: number;
            hash: components["schemas"]["Hash"];
            /** @description Supersessions of the type Restores, which take others back. */
            restorations?: components["schemas"]["Supersession"][];
            /**
             * @description The state of the review of a claim that the content defence hides. Such a claim is shown only if it is the one that was asked for.
             * @enum {string}
             */
            review?: "pending" | "rejected";
            source?: components["schemas"]["Source"];
            supersessions: components["schemas"]["Supersession"][];
            transitions: components["schemas"]["Transition"][];
            votes: components["schemas"]["Vote"][];
        };
        /** @description Answers GET /v1/trace/{hash}: where a claim comes from and what became of it. */
        TraceResponse: {
            /** @description The claims that were derived from the root, directly or not, and still count. The nearest come first; at most 100. */
            conclusions?: components["schemas"]["Conclusion"][];
            /** @description There may be more. */
            conclusions_truncated?: boolean;
            edges: components["schemas"]["TraceEdge"][];
            index: number;
            /** @description The claims of the chain, the root first, then by distance. */
            nodes: components["schemas"]["TraceNode"][];
            root: components["schemas"]["Hash"];
            /** @description The chain goes on beyond the bound of depth or size. */
            truncated?: boolean;
        };
        /** @description The progress of a member that catches up with the leader. */
        Transfer: {
            /** @description Why the transfer fails, or why the leader no longer keeps the log for the member. It is absent if all is well. */
            problem?: string;
            /** @description How much of the snapshot has been sent. */
            sent_bytes: number;
            /** @description The size of the snapshot. */
            size_bytes: number;
            /** @description The member gets a snapshot, and not entries of the log. */
            snapshot: boolean;
        };
        /** @description A change of a claim's lifecycle stage. */
        Transition: {
            /** @description The id of the admin API key by which it was made, if none of the signers owns the claim. */
            authority?: string;
            /** @description The leader's time of the commit, in Unix seconds. */
            committed_at: number;
            /** @description The claim that made the change. */
            hash: components["schemas"]["Hash"];
            lifecycle: components["schemas"]["Lifecycle"];
            /** @description The log index of the commit. */
            log_index: number;
            signers: components["schemas"]["AgentID"][];
        };
        /** @description What gold labels say of an agent on one predicate. */
        TrustRecord: {
            predicate: string;
            right: number;
            trust: number;
            trust_rank: number;
            wrong: number;
        };
        /** @description Answers GET /v1/trust/{agent}: how far an agent is trusted, and why. */
        TrustResponse: {
            agent_id: components["schemas"]["AgentID"];
            /** @description What `trust` rests on. */
            basis: string;
            /** @description The log index of the state that the trust was computed from. */
            computed_index: number;
            /** @description The agent's EigenTrust divided by the largest in the graph, 0 to 1. It is absent if the agent is not in the graph. */
            endorsed?: number;
            /** @description The agent's own endorsements. */
            endorses: components["schemas"]["Endorsement"][];
            index: number;
            /** @description The state of the signing key, if it is revoked or part of a succession. */
            key?: components["schemas"]["SigningKey"];
            predicate?: string;
            /** @description The records on single predicates. */
            predicates: components["schemas"]["TrustRecord"][];
            /** @description Counts the gold labels that confirm a claim of the agent. */
            right: number;
            /** @description What the trust lens uses on `predicate`, 0 to 1. If no predicate was asked for, it is the trust on a predicate that has no labels. */
            trust: number;
            /** @description Names the computation; all zeros if there was none yet. */
            trust_hash: components["schemas"]["Hash"];
            /** @description The rank over all predicates, decayed to the answer's time. */
            trust_rank: number;
            /** @description Counts the gold labels that contradict a claim of the agent. */
            wrong: number;
        };
        /** @description An answer in the type of its column. */
        TypedValue: {
            /** @description The answer, or a part of it, does not fit and was left out. */
            misfit?: boolean;
            /** @description Set in a column of dates if the answer has a time of day. It is `value` with each such date replaced by its moment, as RFC 3339 in UTC. Formats with types then make the whole column one of timestamps. */
            timestamps?: unknown;
            /** @description Has what fits the type, and is null if nothing does. */
            value: unknown;
        };
        /** @description A claim that has stopped a conditional write, because it would not count. */
        UncountedLine: {
            /** @description Its line, or its position in an array, from 1. */
            line: number;
            why_not: components["schemas"]["WhyNot"];
        };
        /** @description The body of POST /v1/decisions/undo. It names one decision or reopening. */
        UndoDecisionRequest: {
            /** @description Who undoes it, as the request writes it. */
            by?: string;
            /** @description That of the decision. */
            log_index: number;
            /** @description UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            predicate: string;
            /** @description Why it is undone. */
            reason: string;
            /** @description UTF-8 in NFC, 1 to 512 bytes, no control characters. */
            subject: string;
        };
        /** @description The part of a decision's state that is about one decided value. */
        ValueStateContent: {
            /** @description Has one claim for each source and value that contradicted the decided value. */
            against?: components["schemas"]["Hash"][];
            /** @description Has one claim of each of those sources. */
            for?: components["schemas"]["Hash"][];
            /** @description The weight of the sources that said the same, without ageing. */
            support: number;
        };
        /** @description How many answers have each verdict. */
        VerdictCounts: {
            challenged: number;
            confirmed: number;
            disputed: number;
            leading: number;
            /** @description The sum of disputed, tied and challenged, which wait for a decision. */
            open: number;
            settled: number;
            single_source: number;
            tied: number;
            /** @description The sum over all verdicts. */
            total: number;
        };
        /** @description Counts the rows that show one value in a column. */
        VerdictGroup: {
            /** @description Those of their cells. */
            counts: components["schemas"]["VerdictCounts"];
            /** @description Counts the rows. */
            entities: number;
            /** @description That of their cell, as the first of them spells it. Of a tie it is the first. It is null for the rows that have no answer, or whose answer is that nobody knows. */
            value: unknown;
        };
        /** @description Answers GET /v1/verdicts. */
        VerdictsResponse: {
            /** @description When they were counted, in Unix seconds. */
            counted_at?: number;
            /** @description This node has no figures yet, so that all are zero. Ask it again. */
            counting?: boolean;
            /** @description Those of all predicates, on every page. */
            counts: components["schemas"]["VerdictCounts"];
            /** @description Counts those with an answer, which are the rows of the table. */
            entities: number;
            /** @description Counts the groups of all pages. */
            group_count?: number;
            /** @description A page of the groups of rows, if by was given, the largest first. Those of all pages add up to `entities` and `counts`. */
            groups?: components["schemas"]["VerdictGroup"][];
            index: number;
            /** @description The ten open questions with the most dissent. Counts by group have none. */
            most_disputed?: components["schemas"]["DisputedQuestion"][];
            /** @description Continues both the predicates and the groups. */
            next_cursor?: string;
            /** @description Those of the table that was counted, if it has a selection. */
            notes?: string[];
            /** @description The log has grown since the figures were counted. */
            outdated?: boolean;
            /** @description Counts the predicates of all pages. */
            predicate_count: number;
            /** @description A page of those with an answer, in the order of their main names. */
            predicates: components["schemas"]["PredicateVerdicts"][];
        };
        /** @description Names the questions behind a column that passes through a reference. The values, sources and rivals of such a column are those of its targets, and its verdict is the weakest of all these questions. */
        Via: {
            predicate: string;
            /** @description The predicate of the row's subject that refers to the targets, and `verdict` is that of its answer. */
            reference: string;
            /** @description The subjects that it refers to and that have an answer for `predicate`. */
            targets: string[];
            /** @enum {string} */
            verdict: "confirmed" | "single_source" | "leading" | "disputed" | "tied" | "settled" | "challenged";
        };
        /** @description One voice behind an answer with what its claim weighs. */
        VoiceWeight: {
            agent_id: components["schemas"]["AgentID"];
            claim: components["schemas"]["Hash"];
            /** @description The confidence as stated. */
            confidence: number;
            /** @description The value that it counts for, if that is another one. */
            counted?: components["schemas"]["Object"];
            /** @description The part of the confidence that is left. */
            decay: number;
            /** @description The product of `confidence` and `decay`. */
            effective: number;
            /** @description The part of the voice that the truth lens does not take for a copy. */
            independence?: number;
            object: components["schemas"]["Object"];
            /** @description The truth lens's figure on the predicate for the agent on this source, or for the agent as a whole if that pair has few claims. Other lenses leave it out. */
            reliability?: number;
            /** @description What `reliability` rests on. */
            reliability_basis?: string;
            source_class: components["schemas"]["SourceClass"];
            source_hash: components["schemas"]["Hash"];
            /** @description The product of all factors. */
            support: number;
            timestamp: number;
            /** @description Present if the lens looks at trust. */
            trust?: number;
            /** @description What `trust` rests on. */
            trust_basis?: string;
            /** @description Present if the lens looks at votes. */
            vote_weight?: number;
            /** @description The weight of the source class. */
            weight: number;
        };
        /** @description Which signatures of a revoked key an older receipt must not rest on. */
        VoidKey: {
            agent_id: components["schemas"]["AgentID"];
            /** @description That of the revocation. Receipts from then on leave out what it voids. */
            log_index: number;
            /** @description The first log index that may hold a void signature. */
            void_from: number;
        };
        /** @description Names a signature that is void, by the hash of its record and by its key. */
        VoidedContent: {
            agent_id: components["schemas"]["AgentID"];
            hash: components["schemas"]["Hash"];
        };
        /** @description A vote in an answer, as it was signed. */
        Vote: {
            agent_id: components["schemas"]["AgentID"];
            assertion_hash: components["schemas"]["Hash"];
            /** @description The leader's time of the commit, in Unix seconds. */
            committed_at: number;
            hash: components["schemas"]["Hash"];
            /** @description The log index of the commit. */
            log_index: number;
            signature: string;
            /** @description When the vote was cast, in Unix seconds. */
            timestamp: number;
            /** @description 0 to 1. */
            weight: number;
        };
        /** @description One agent's weight on one assertion. The newest vote of an agent on an assertion counts. */
        VoteContent: {
            agent_id: components["schemas"]["AgentID"];
            assertion_hash: components["schemas"]["Hash"];
            signature: string;
            /** @description When the vote was cast, in Unix seconds. */
            timestamp: number;
            /** @description 0 to 1. */
            weight: number;
        };
        /** @description Why a source does not say just what was written. */
        WhyNot: {
            /** @description Those in the way, newest first. A response leaves them out once it has a MiB of them. */
            claims?: components["schemas"]["StandingClaim"][];
            /** @description The reason in words. */
            detail: string;
            /** @description What the writer can do about it. */
            fix: string;
            /** @description One of quarantined, retracted, expired, source_retracted, hidden, later_date, newer_statement, slower_clock, values_remain, other_signer, still_stated, restored and unchecked. Later versions may add others. */
            reason: string;
            /** @description The lowest timestamp with which a new claim would replace them, if a timestamp can help. */
            wins_at?: number;
        };
        /** @description A proof of work that a request needs. The BLAKE3-256 hash of the nonce (8 bytes, big-endian), the agent id (32 bytes) and the timestamp (8 bytes, big-endian) must begin with `bits` zero bits. */
        WorkDemand: {
            agent_id: components["schemas"]["AgentID"];
            /** @description How many leading zero bits the hash must have. */
            bits: number;
            /** @description The cluster's time, in Unix seconds. The proof is dated by it, and not by the sender's clock. It is absent if the node does not report it. */
            time?: number;
            /** @description How far the proof's timestamp may be from the cluster's time. */
            window_seconds: number;
        };
    };
    responses: never;
    parameters: never;
    requestBodies: never;
    headers: never;
    pathItems: never;
}
export type $defs = Record<string, never>;
export interface operations {
    profile: {
        parameters: {
            query?: {
                /** @description For how long a CPU profile or a trace is taken. */
                seconds?: number;
                /** @description 1 or 2: as text. */
                debug?: number;
            };
            header?: never;
            path: {
                /**
                 * @description Which one.
                 * @example heap
                 */
                profile: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The profile. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/octet-stream": string;
                };
            };
        };
    };
    docs: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page that needs no internet */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/html": string;
                };
            };
        };
    };
    livez: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Alive */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Liveness"];
                };
            };
        };
    };
    metrics: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Metrics */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
        };
    };
    openapi: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description An OpenAPI 3.1 document */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": Record<string, unknown>;
                };
            };
        };
    };
    readyz: {
        parameters: {
            query?: {
                /**
                 * @description Lists every check, not only those that fail.
                 * @example true
                 */
                verbose?: "" | "true" | "1";
                /** @description Also demands that the node answers searches. It does not while it builds its search index, or if search is off. */
                search?: "" | "true" | "1";
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Ready */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Readiness"];
                };
            };
        };
    };
    circuitBreakers: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The breakers. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["CircuitBreakersResponse"];
                };
            };
        };
    };
    resetCircuitBreaker: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /**
                 * @description An agent id, or a principal as the list has it: agent:HEX, key:ID, address:IP.
                 * @example key:ingest
                 */
                agent: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Whether there was anything to clear. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["CircuitBreakerReset"];
                };
            };
        };
    };
    goldLabels: {
        parameters: {
            query?: {
                /** @description The state as it was committed by then. For a time that has passed, the answer never changes, but its history may expire. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present if that is sooner. */
                known_at?: string;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The answer. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["GoldResponse"];
                };
            };
        };
    };
    gold: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The entry. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "subject": "Semaglutide",
                 *       "predicate": "nausea_rate",
                 *       "object": {
                 *         "type": "Number",
                 *         "value": 44.2
                 *       }
                 *     }
                 */
                "application/json": components["schemas"]["LabelContent"];
            };
        };
        responses: {
            /** @description The entry changes nothing: it is there already. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
            /** @description The entry is new. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
        };
    };
    logLevel: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The level. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LogLevel"];
                };
            };
        };
    };
    setLogLevel: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The level. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "level": "debug"
                 *     }
                 */
                "application/json": components["schemas"]["LogLevel"];
            };
        };
        responses: {
            /** @description The level. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LogLevel"];
                };
            };
        };
    };
    quarantine: {
        parameters: {
            query?: {
                /**
                 * @description The state of the review.
                 * @example pending
                 */
                state?: "pending" | "approved" | "rejected";
                /** @description `next_cursor` of the page before. */
                cursor?: string;
                /**
                 * @description Most entries in a list of the answer; totals count beyond it. A page of large entries has fewer, so only its cursor says whether it is the last.
                 * @example 100
                 */
                limit?: number;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The claims, in the order in which they were stored. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["QuarantineResponse"];
                };
            };
        };
    };
    approveClaim: {
        parameters: {
            query?: {
                /** @description The `index` of the read that this rests on. Nothing is stored if the claim has had a review since. A repeat stores nothing, and succeeds. */
                unchanged_since?: number;
            };
            header?: never;
            path: {
                /**
                 * @description The hash of the claim, or its first 6 or more digits.
                 * @example 52c61b4739fdac3e8c80ff52ad4ec8029c5951fee1d76a24d3aafebc294cb036
                 */
                hash: string;
            };
            cookie?: never;
        };
        /** @description Why. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "reason": "read by two of us: an advertisement"
                 *     }
                 */
                "application/json": components["schemas"]["DecisionRequest"];
            };
        };
        responses: {
            /** @description The state of the review. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DecisionResponse"];
                };
            };
        };
    };
    rejectClaim: {
        parameters: {
            query?: {
                /** @description The `index` of the read that this rests on. Nothing is stored if the claim has had a review since. A repeat stores nothing, and succeeds. */
                unchanged_since?: number;
            };
            header?: never;
            path: {
                /**
                 * @description The hash of the claim, or its first 6 or more digits.
                 * @example 52c61b4739fdac3e8c80ff52ad4ec8029c5951fee1d76a24d3aafebc294cb036
                 */
                hash: string;
            };
            cookie?: never;
        };
        /** @description Why. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "reason": "read by two of us: an advertisement"
                 *     }
                 */
                "application/json": components["schemas"]["DecisionRequest"];
            };
        };
        responses: {
            /** @description The state of the review. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DecisionResponse"];
                };
            };
        };
    };
    revokeSigningKey: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The entry. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "agent_id": "34790764308e0b7b5f7cc9d5cdd29845fd82a03df53d2cffef3c0228547487c5",
                 *       "dry_run": true
                 *     }
                 */
                "application/json": components["schemas"]["RevokeRequest"];
            };
        };
        responses: {
            /** @description The state of the key, and for a dry run what would change. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["KeyChangeResponse"];
                };
            };
        };
    };
    settings: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Each setting, and where its value comes from. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SettingsResponse"];
                };
            };
        };
    };
    signOutPerson: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description Who is signed out. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "person": "lee@example.com"
                 *     }
                 */
                "application/json": components["schemas"]["SignOutRequest"];
            };
        };
        responses: {
            /** @description The sessions have ended. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SignOutResponse"];
                };
            };
        };
    };
    nameSuccessor: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The entry. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "agent_id": "34790764308e0b7b5f7cc9d5cdd29845fd82a03df53d2cffef3c0228547487c5",
                 *       "successor": "a2fa2f4a355ba2e907a53009e9e37caddf7ac7e66a08ba07631f553072b3f24c",
                 *       "dry_run": true
                 *     }
                 */
                "application/json": components["schemas"]["NameSuccessorRequest"];
            };
        };
        responses: {
            /** @description The state of the key, and for a dry run what would change. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["KeyChangeResponse"];
                };
            };
        };
    };
    admissionStatus: {
        parameters: {
            query?: {
                /**
                 * @description The agent; by default the one that the API key is bound to, or that X-Agent-Id names.
                 * @example cecc1507dc1ddd7295951c290888f095adb9044d1b73d696e6df065d683bd4fc
                 */
                agent_id?: string;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description What the agent may do. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AdmissionStatus"];
                };
            };
        };
    };
    answer: {
        parameters: {
            query: {
                /**
                 * @description Exact.
                 * @example Semaglutide
                 */
                subject: string;
                /**
                 * @description Exact.
                 * @example nausea_rate
                 */
                predicate: string;
                /**
                 * @description The lens that ranks the values. It outranks the standing rules of the predicates. Without it, or with `default`, those apply, and otherwise the skeptic.
                 * @example skeptic
                 */
                lens?: string;
                /**
                 * @description Current stages, separated by commas. Default: all but Deprecated and Rejected.
                 * @example Proposed,Approved
                 */
                lifecycle?: string;
                /** @description Claims of this epoch. */
                epoch?: string;
                /**
                 * @description Claims of this source class.
                 * @example Clinical
                 */
                source_class?: string;
                /** @description Claims that this agent signed. */
                agent_id?: string;
                /** @description Claims on this source. A plain list of claims leaves out the texts that only have its name. */
                source_hash?: string;
                /** @description Claims on the source with this text, such as a URL, and those of the texts with this name; instead of `source_hash`. */
                source?: string;
                /**
                 * @description Least stated confidence, before decay.
                 * @example 0.5
                 */
                min_confidence?: number;
                /**
                 * @description Shows superseded claims, claims on retracted sources, quarantined claims, or several of these.
                 * @example superseded,retracted,quarantined
                 */
                include?: string;
                /**
                 * @description Reads the question under every name of its subject; the explanation lists them.
                 * @example true
                 */
                aliases?: boolean;
                /**
                 * @description Numbers this far apart count as one value: a distance (0.5) or a part of the larger magnitude (1%).
                 * @example 1%
                 */
                tolerance?: string;
                /**
                 * @description A concept path does not contradict the paths below it, but counts for the strongest of them.
                 * @example false
                 */
                hierarchy?: boolean;
                /**
                 * @description How evidence ages, for the answer and for how contested it is: class, none, or a half-life as in 180d. Default: as the predicate's schema says; without one, only Community and Anecdotal claims that were not imported fade, and status and conflict_score ignore age.
                 * @example none
                 */
                decay?: string;
                /**
                 * @description What is one voice: a source, however many agents read it, or each agent on each source.
                 * @example sources
                 */
                voices?: "sources" | "agents";
                /** @description With false, the answer leaves out the values that held before and `did_you_mean`, which makes it quicker and smaller. Its value, verdict, sources and rivals stay the same. */
                previously?: boolean;
                /**
                 * @description Adds to each answer since when this database has given its value, as `since`, or else the cause as `since_unknown`. It cannot be combined with `as_of`.
                 * @example false
                 */
                since?: boolean;
                /**
                 * @description Adds the node's signed statement of the answer with the claims that it follows from, at most 1000; `stemectl answer verify-receipt` checks it without a node.
                 * @example true
                 */
                receipt?: boolean;
                /** @description Only what was claimed, voted, corrected and settled by then, with confidences decayed to then. A time in the future applies the periods of validity of that time. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present for the current one. */
                as_of?: string;
                /** @description The state as it was committed by then. For a time that has passed, the answer never changes, but its history may expire. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present if that is sooner. */
                known_at?: string;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The answer. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AnswerResponse"];
                };
            };
        };
    };
    assert: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The claim with its signatures. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "subject": "Semaglutide",
                 *       "predicate": "nausea_rate",
                 *       "object": {
                 *         "type": "Number",
                 *         "value": 20.3
                 *       },
                 *       "confidence": 0.8,
                 *       "source_class": "Regulatory",
                 *       "source_hash": "54c1b1d884af44ff576be8b9e1711ef82be615e5da1bcf1046a9a723137ba756",
                 *       "lifecycle": "Proposed",
                 *       "timestamp": 1735689600,
                 *       "signatures": [
                 *         {
                 *           "agent_id": "cecc1507dc1ddd7295951c290888f095adb9044d1b73d696e6df065d683bd4fc",
                 *           "signature": "3be1dd89b65b126c13fa2138d8ef8a2f9edbf81c1c9a2e5ea4d1b2fcbc43deeb14933016c78a326987dc72b1228229459349f397fb4bf5e11dca6e62d346c60d",
                 *           "timestamp": 1735689600,
                 *           "version": 2
                 *         }
                 *       ]
                 *     }
                 */
                "application/json": components["schemas"]["AssertionInput"];
            };
        };
        responses: {
            /** @description The claim exists, or gained a signer. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
            /** @description The claim is new. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
            /** @description The claim waits for a review; answers leave it out until it is approved. */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
        };
    };
    assertBatch: {
        parameters: {
            query?: {
                /** @description The hash of a claim that is being stored by another request. The batch is checked at once, but stored only after that claim. */
                after?: string;
                /** @description With `after`, the log index of an earlier answer. If that claim was stored up to this index, or does not arrive in time, the batch is refused. */
                after_index?: number;
                /** @description Name the denials and announced periods that complete claims leave in place. Nodes that do not know complete claims refuse this parameter. */
                standing?: boolean;
                /** @description The log index of a read or of a conditional write. The claims are then stored together or not at all, and only if nothing has changed since what their signer says for their source on their questions. With 0, the signer must have said nothing there. Each needs an event id, and must count. At most 512 claims and 256 KiB. */
                unchanged_since?: number;
                /** @description The cluster that `unchanged_since` is from. Any other cluster, such as a restored one, refuses the write. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description One claim per line, a JSON array of claims, or a CBOR sequence with an array for each claim: its signed record as a byte string, and the text of its source, which may be empty. */
        requestBody: {
            content: {
                "application/cbor-seq": string;
                /**
                 * @example [
                 *       {
                 *         "subject": "Semaglutide",
                 *         "predicate": "nausea_rate",
                 *         "object": {
                 *           "type": "Number",
                 *           "value": 20.3
                 *         },
                 *         "confidence": 0.8,
                 *         "source_class": "Regulatory",
                 *         "source_hash": "54c1b1d884af44ff576be8b9e1711ef82be615e5da1bcf1046a9a723137ba756",
                 *         "lifecycle": "Proposed",
                 *         "timestamp": 1735689600,
                 *         "signatures": [
                 *           {
                 *             "agent_id": "cecc1507dc1ddd7295951c290888f095adb9044d1b73d696e6df065d683bd4fc",
                 *             "signature": "3be1dd89b65b126c13fa2138d8ef8a2f9edbf81c1c9a2e5ea4d1b2fcbc43deeb14933016c78a326987dc72b1228229459349f397fb4bf5e11dca6e62d346c60d",
                 *             "timestamp": 1735689600,
                 *             "version": 2
                 *           }
                 *         ]
                 *       }
                 *     ]
                 */
                "application/json": components["schemas"]["AssertionInputs"];
                "application/x-ndjson": string;
            };
        };
        responses: {
            /** @description What became of each line. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["BatchResponse"];
                };
            };
        };
    };
    prepare: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description One claim, or a batch; signatures are ignored. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "subject": "Semaglutide",
                 *       "predicate": "nausea_rate",
                 *       "object": {
                 *         "type": "Number",
                 *         "value": 20.3
                 *       },
                 *       "confidence": 0.8,
                 *       "source_class": "Regulatory",
                 *       "source": "fda://label/215256",
                 *       "timestamp": 1735689600
                 *     }
                 */
                "application/json": components["schemas"]["PrepareInput"];
                "application/x-ndjson": string;
            };
        };
        responses: {
            /** @description What to sign, and the claim to add the signature to. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PrepareAnswer"];
                };
            };
        };
    };
    assertion: {
        parameters: {
            query?: {
                /** @description Only what was claimed, voted, corrected and settled by then, with confidences decayed to then. A time in the future applies the periods of validity of that time. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present for the current one. */
                as_of?: string;
                /** @description The state as it was committed by then. For a time that has passed, the answer never changes, but its history may expire. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present if that is sooner. */
                known_at?: string;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path: {
                /**
                 * @description The hash of the claim, or its first 6 or more digits.
                 * @example 52c61b4739fdac3e8c80ff52ad4ec8029c5951fee1d76a24d3aafebc294cb036
                 */
                hash: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The claim. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertionDetail"];
                };
            };
        };
    };
    auditActs: {
        parameters: {
            query?: {
                /**
                 * @description Only events of the API key, person or node with this id or name.
                 * @example root
                 */
                by?: string;
                /**
                 * @description Only events of this kind.
                 * @example api_key
                 */
                kind?: "api_key" | "signing_key" | "member" | "leadership" | "cluster" | "node" | "predicate" | "source" | "alias" | "label" | "seeds" | "decision" | "review" | "overruling" | "breaker" | "export" | "backup" | "restore" | "erasure" | "sign_in";
                /** @description Only events on this subject, predicate, API key, hash or node, or on those with this prefix if it ends in `*`. */
                subject?: string;
                /** @description Only events from this time on: Unix seconds after `@`, RFC 3339, or a date, a month or a year in UTC. */
                since?: string;
                /** @description Only events up to this time. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present if that is sooner. */
                until?: string;
                /** @description `next_cursor` of the page before. */
                cursor?: string;
                /**
                 * @description Most entries in a list of the answer; totals count beyond it. A page of large entries has fewer, so only its cursor says whether it is the last.
                 * @example 100
                 */
                limit?: number;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The audit events. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ActsResponse"];
                };
            };
        };
    };
    auditQueries: {
        parameters: {
            query?: {
                /** @description Only reads of this subject under any of its names, or of those with this prefix if it ends in `*`. Reads that may have included it have `may_cover`. */
                subject?: string;
                /** @description Only reads of the API key with this id or name, or of the person with this id. */
                by?: string;
                /** @description Reads of this agent. */
                agent_id?: string;
                /** @description Only reads from this time on: Unix seconds after `@`, RFC 3339, or a date, a month or a year in UTC. */
                since?: string;
                /** @description Only reads up to this time. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present if that is sooner. */
                until?: string;
                /** @description Searches the logs of all members, and not only that of this node. That is the default with `subject` or `by`. */
                all_nodes?: boolean;
                /**
                 * @description Most entries in a list of the answer; totals count beyond it. A page of large entries has fewer, so only its cursor says whether it is the last.
                 * @example 100
                 */
                limit?: number;
                /** @description `next_cursor` of the page before. */
                cursor?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The reads. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AuditResponse"];
                };
            };
        };
    };
    auditQuery: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /**
                 * @description Its id.
                 * @example n1-1735689600000000
                 */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The read. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AuditRecord"];
                };
            };
        };
    };
    blocks: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description How much each of them blocks, oldest first. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["BlocksResponse"];
                };
            };
        };
    };
    checkBlocks: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description Claims of one source. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "claims": [
                 *         {
                 *           "subject": "Semaglutide"
                 *         }
                 *       ]
                 *     }
                 */
                "application/json": components["schemas"]["BlockCheckRequest"];
            };
        };
        responses: {
            /** @description The claims to leave out. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["BlockCheckResponse"];
                };
            };
        };
    };
    liftBlocks: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description Which blocks, and why. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "subjects": [
                 *         "Jane Doe"
                 *       ],
                 *       "reason": "new consent, ticket 4712"
                 *     }
                 */
                "application/json": components["schemas"]["LiftRequest"];
            };
        };
        responses: {
            /** @description How much was lifted. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LiftResponse"];
                };
            };
        };
    };
    cluster: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Members, leader, lag and digest */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Cluster"];
                };
            };
        };
    };
    autopilot: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Health of each member, and how many may be lost. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Autopilot"];
                };
            };
        };
    };
    backup: {
        parameters: {
            query?: {
                /** @description The state, or the log's entries after `after`. */
                kind?: "full" | "log";
                /** @description With kind=log: the index that the backup before ends with. 0: everything that the log still holds. */
                after?: number;
                /** @description The term of that entry; refused if it is another one here. 0: not checked. */
                after_term?: number;
                /** @description The commit time of that entry; refused if it is another one here. The backup then records it in the file `.previous.json`. 0: not checked. */
                after_committed_at?: number;
                /** @description The digest after that entry; refused if the node remembers another one. */
                after_digest?: string;
                /** @description Has no effect. Clients of version 0.10 send it. */
                separate_erasures?: boolean;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The backup. X-Stemedb-Backup-Size tells how many bytes there are before compression, 0 if that is not known. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/x-tar": string;
                };
            };
        };
    };
    demoteMember: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description What to change. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "node": "n4"
                 *     }
                 */
                "application/json": components["schemas"]["ClusterChange"];
            };
        };
        responses: {
            /** @description Done, or so already. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ClusterChanged"];
                };
            };
        };
    };
    expiry: {
        parameters: {
            query?: {
                /**
                 * @description How long the previewed setting keeps replaced claims.
                 * @example 7776000
                 */
                seconds?: number;
                /** @description With `seconds`: a prefix of the subjects that it is for, with a * at its end. */
                subjects?: string[];
                /** @description Looks only at the last claims that have passed the horizon, which is quick however many are old. It cannot preview. */
                sample?: boolean;
                /** @description `next_cursor` of the page before. */
                cursor?: string;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The setting, and the counts of this page. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ExpiryResponse"];
                };
            };
        };
    };
    setExpiry: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The setting. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "seconds": 7776000,
                 *       "subjects": [
                 *         "device/*"
                 *       ]
                 *     }
                 */
                "application/json": components["schemas"]["ExpiryRequest"];
            };
        };
        responses: {
            /** @description The new setting. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Expiry"];
                };
            };
        };
    };
    joinMember: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description What to change. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "node": "n4",
                 *       "cluster_addr": "127.0.0.1:18482"
                 *     }
                 */
                "application/json": components["schemas"]["ClusterChange"];
            };
        };
        responses: {
            /** @description Done, or so already. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ClusterChanged"];
                };
            };
        };
    };
    nodeKeys: {
        parameters: {
            query?: {
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The answer. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["NodeKeysResponse"];
                };
            };
        };
    };
    promoteMember: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description What to change. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "node": "n4"
                 *     }
                 */
                "application/json": components["schemas"]["ClusterChange"];
            };
        };
        responses: {
            /** @description Done, or so already. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ClusterChanged"];
                };
            };
        };
    };
    purgeStatus: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The state of each member, and the backups. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PurgeStatus"];
                };
            };
        };
    };
    purge: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The state of each member, and the backups. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PurgeStatus"];
                };
            };
        };
    };
    raiseFormat: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description What to change. */
        requestBody: {
            content: {
                /** @example {} */
                "application/json": components["schemas"]["ClusterChange"];
            };
        };
        responses: {
            /** @description Done, or so already. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ClusterChanged"];
                };
            };
        };
    };
    removeMember: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description What to change. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "node": "n4"
                 *     }
                 */
                "application/json": components["schemas"]["ClusterChange"];
            };
        };
        responses: {
            /** @description Done, or so already. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ClusterChanged"];
                };
            };
        };
    };
    restore: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description Up to 1000 records in their log encoding. In the binary form each has its length as a big-endian u32 before it, and every history must be sent from its beginning. */
        requestBody: {
            content: {
                "application/json": components["schemas"]["RestoreRequest"];
                "application/octet-stream": string;
            };
        };
        responses: {
            /** @description What became of them. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RestoreResponse"];
                };
            };
        };
    };
    snapshotMember: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description What to change. */
        requestBody: {
            content: {
                /** @example {} */
                "application/json": components["schemas"]["ClusterChange"];
            };
        };
        responses: {
            /** @description Done, or so already. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ClusterChanged"];
                };
            };
        };
    };
    transferMember: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description What to change. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "node": "n2"
                 *     }
                 */
                "application/json": components["schemas"]["ClusterChange"];
            };
        };
        responses: {
            /** @description Done, or so already. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ClusterChanged"];
                };
            };
        };
    };
    aliases: {
        parameters: {
            query?: {
                /**
                 * @description Most entries in a list of the answer; totals count beyond it. A page of large entries has fewer, so only its cursor says whether it is the last.
                 * @example 100
                 */
                limit?: number;
                /** @description `next_cursor` of the page before. */
                cursor?: string;
                /** @description The prefix of a job that matches records, which may be empty. Lists only one alias, which has the job's newest row key. */
                newest_row?: string;
                /** @description Lists the aliases that hold for only this predicate, or with `*` for any one predicate. Without it, only those that hold for all are listed. */
                predicate?: string;
                /** @description The state as it was committed by then. For a time that has passed, the answer never changes, but its history may expire. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present if that is sooner. */
                known_at?: string;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The answer. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AliasesResponse"];
                };
            };
        };
    };
    alias: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The entry. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "alias": "Ozempic",
                 *       "canonical": "Semaglutide"
                 *     }
                 */
                "application/json": components["schemas"]["AliasContent"];
            };
        };
        responses: {
            /** @description The entry changes nothing: it is there already. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
            /** @description The entry is new. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
        };
    };
    aliasBatch: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description One alias per line, or a JSON array of aliases. */
        requestBody: {
            content: {
                /**
                 * @example [
                 *       {
                 *         "alias": "Ozempic",
                 *         "canonical": "Semaglutide"
                 *       }
                 *     ]
                 */
                "application/json": components["schemas"]["AliasInputs"];
                "application/x-ndjson": string;
            };
        };
        responses: {
            /** @description What became of each line. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["BatchResponse"];
                };
            };
        };
    };
    concept: {
        parameters: {
            query?: {
                /** @description The state as it was committed by then. For a time that has passed, the answer never changes, but its history may expire. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present if that is sooner. */
                known_at?: string;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path: {
                /**
                 * @description The name.
                 * @example Semaglutide
                 */
                path: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The answer. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ConceptResponse"];
                };
            };
        };
    };
    conflicts: {
        parameters: {
            query?: {
                /** @description Any name of one subject, or a prefix that ends in *. */
                subject?: string;
                /** @description Any name of one predicate. */
                predicate?: string;
                /** @description Questions with a claim on this source. */
                source_hash?: string;
                /** @description Questions with a claim on the source with this text, such as a URL; instead of `source_hash`. */
                source?: string;
                /** @description Only questions with one of these verdicts, separated by commas. `open` stands for those that wait for a person. */
                verdict?: string;
                /**
                 * @description With false, questions whose verdict is settled are left out. Challenged ones stay.
                 * @example true
                 */
                settled?: boolean;
                /**
                 * @description Only questions on which the source that a standing rule prefers is outvoted. Without it, `verdict` and `settled=false` leave out the questions that such a source decides.
                 * @example false
                 */
                outvoted?: boolean;
                /**
                 * @description Highest first. Questions of equal dissent are ordered by the relative gap between their numbers or amounts. `truth` is like `dissent`, but begins with the questions on which the truth model disagrees with the answer.
                 * @example dissent
                 */
                sort?: "conflict_score" | "dissent" | "truth";
                /**
                 * @description Most entries in a list of the answer; totals count beyond it. A page of large entries has fewer, so only its cursor says whether it is the last.
                 * @example 100
                 */
                limit?: number;
                /** @description `next_cursor` of the page before. */
                cursor?: string;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The questions. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ConflictsResponse"];
                };
            };
        };
    };
    recurring: {
        parameters: {
            query?: {
                /** @description Any name of one subject, or a prefix that ends in *. */
                subject?: string;
                /** @description Any name of one predicate. */
                predicate?: string;
                /** @description Questions with a claim on this source. */
                source_hash?: string;
                /** @description Questions with a claim on the source with this text, such as a URL; instead of `source_hash`. */
                source?: string;
                /**
                 * @description Most entries in a list of the answer; totals count beyond it. A page of large entries has fewer, so only its cursor says whether it is the last.
                 * @example 100
                 */
                limit?: number;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The pairs. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RecurringResponse"];
                };
            };
        };
    };
    constraints: {
        parameters: {
            query: {
                /**
                 * @description Exact.
                 * @example checkout-service
                 */
                subject: string;
                /**
                 * @description Current stages, separated by commas. Default: all but Deprecated and Rejected.
                 * @example Proposed,Approved
                 */
                lifecycle?: string;
                /** @description Claims of this epoch. */
                epoch?: string;
                /**
                 * @description Claims of this source class.
                 * @example Clinical
                 */
                source_class?: string;
                /** @description Claims that this agent signed. */
                agent_id?: string;
                /** @description Claims on this source. A plain list of claims leaves out the texts that only have its name. */
                source_hash?: string;
                /** @description Claims on the source with this text, such as a URL, and those of the texts with this name; instead of `source_hash`. */
                source?: string;
                /**
                 * @description Least stated confidence, before decay.
                 * @example 0.5
                 */
                min_confidence?: number;
                /**
                 * @description Shows superseded claims, claims on retracted sources, quarantined claims, or several of these.
                 * @example superseded,retracted,quarantined
                 */
                include?: string;
                /**
                 * @description Reads the question under every name of its subject; the explanation lists them.
                 * @example true
                 */
                aliases?: boolean;
                /** @description Only what was claimed, voted, corrected and settled by then, with confidences decayed to then. A time in the future applies the periods of validity of that time. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present for the current one. */
                as_of?: string;
                /** @description The state as it was committed by then. For a time that has passed, the answer never changes, but its history may expire. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present if that is sooner. */
                known_at?: string;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The answer. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ConstraintsResponse"];
                };
            };
        };
    };
    prepareCorrection: {
        parameters: {
            query?: {
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The right value or list, and what it corrects. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "claims": [
                 *         {
                 *           "subject": "pantry",
                 *           "predicate": "stocks",
                 *           "object": {
                 *             "type": "Text",
                 *             "value": "rice"
                 *           },
                 *           "confidence": 1,
                 *           "source_class": "Anecdotal",
                 *           "source_hash": "76bd073a778783976b0fd41be88577eb70a78bf847b7209668b2b2f9de31c89d",
                 *           "lifecycle": "Proposed",
                 *           "timestamp": 1700000000,
                 *           "signatures": []
                 *         }
                 *       ],
                 *       "agent_id": "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a"
                 *     }
                 */
                "application/json": components["schemas"]["CorrectRequest"];
            };
        };
        responses: {
            /** @description The plan. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["CorrectResponse"];
                };
            };
        };
    };
    decisions: {
        parameters: {
            query?: {
                /**
                 * @description Most entries in a list of the answer; totals count beyond it. A page of large entries has fewer, so only its cursor says whether it is the last.
                 * @example 100
                 */
                limit?: number;
                /** @description Only the decisions whose `valid_until` is this time or earlier: Unix seconds, RFC 3339, or a date or a month, which means its beginning in UTC. */
                ends_before?: string;
                /**
                 * @description With after_predicate: lists those after this question.
                 * @example Semaglutide
                 */
                after_subject?: string;
                /**
                 * @description With after_subject.
                 * @example nausea_rate
                 */
                after_predicate?: string;
                /** @description `next_cursor` of the page before, or empty for the first page. With it, a page of large decisions is shorter than `limit`; without it, only the last page is. */
                cursor?: string;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The decisions in the order of their questions. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DecisionsResponse"];
                };
            };
        };
    };
    settle: {
        parameters: {
            query?: {
                /** @description The `index` of the read that this rests on. Nothing is stored if the question has had a decision since, or has another verdict or other values. A repeat stores nothing, and succeeds. */
                unchanged_since?: number;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The entry. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "subject": "Semaglutide",
                 *       "predicate": "nausea_rate",
                 *       "value": {
                 *         "type": "Number",
                 *         "value": 20.3
                 *       },
                 *       "reason": "the label applies to the population that we treat"
                 *     }
                 */
                "application/json": components["schemas"]["SettlementContent"];
            };
        };
        responses: {
            /** @description The entry changes nothing: it is there already. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
            /** @description The entry is new. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
        };
    };
    settleAll: {
        parameters: {
            query?: {
                /** @description The `index` of the read that this rests on. A question is left out if it has had a decision since, or has another verdict or other values. A repeat stores nothing, and succeeds. */
                unchanged_since?: number;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The entry. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "reason": "the label applies",
                 *       "decisions": [
                 *         {
                 *           "subject": "Semaglutide",
                 *           "predicate": "nausea_rate",
                 *           "value": {
                 *             "type": "Number",
                 *             "value": 20.3
                 *           },
                 *           "last_decision": 0
                 *         }
                 *       ]
                 *     }
                 */
                "application/json": components["schemas"]["SettleAllRequest"];
            };
        };
        responses: {
            /** @description What became of each decision. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DecidedResponse"];
                };
            };
        };
    };
    decisionHistory: {
        parameters: {
            query?: {
                /** @description Any name of one subject, or a prefix that ends in *. */
                subject?: string;
                /** @description Any name of one predicate. */
                predicate?: string;
                /** @description A part of `by` or `authority`, in any letter case. */
                by?: string;
                /** @description Only those stored from then on: Unix seconds after `@`, RFC 3339, a date, a month or a year. */
                since?: string;
                /** @description Only those stored by then. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present if that is sooner. */
                until?: string;
                /** @description Only the decisions whose `valid_until` is this time or earlier: Unix seconds, RFC 3339, or a date or a month, which means its beginning in UTC. */
                ends_before?: string;
                /** @description Only those of this log entry. */
                log_index?: number;
                /**
                 * @description Lists only one of the decisions that were made together.
                 * @example false
                 */
                grouped?: boolean;
                /** @description `next_cursor` of the page before. */
                cursor?: string;
                /**
                 * @description Most entries in a list of the answer; totals count beyond it. A page of large entries has fewer, so only its cursor says whether it is the last.
                 * @example 100
                 */
                limit?: number;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of the history. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DecisionHistoryResponse"];
                };
            };
        };
    };
    decisionPreview: {
        parameters: {
            query: {
                /** @description Any name of one subject, or a prefix that ends in *. */
                subject?: string;
                /** @description Any name of one predicate. */
                predicate?: string;
                /** @description Questions with a claim on this source. */
                source_hash?: string;
                /** @description Questions with a claim on the source with this text, such as a URL; instead of `source_hash`. */
                source?: string;
                /**
                 * @description The hash of the source.
                 * @example 0200000000000000000000000000000000000000000000000000000000000000
                 */
                prefer: string;
                /** @description The most decisions to propose. */
                limit?: number;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The preview. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DecisionPreviewResponse"];
                };
            };
        };
    };
    decisionReport: {
        parameters: {
            query?: {
                /** @description How many of the newest decisions and reopenings are read. */
                limit?: number;
                /** @description With false, the offers have no preview, which is faster. */
                preview?: boolean;
                /** @description With `prefer_for`: the report has no scores, but the offers to prefer this source, with their previews. */
                prefer?: string;
                /** @description A predicate for which to offer that. May be repeated. */
                prefer_for?: string[];
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The report. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DecisionReport"];
                };
            };
        };
    };
    undoDecision: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The entry. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "subject": "Semaglutide",
                 *       "predicate": "nausea_rate",
                 *       "log_index": 7,
                 *       "reason": "the wrong population"
                 *     }
                 */
                "application/json": components["schemas"]["UndoDecisionRequest"];
            };
        };
        responses: {
            /** @description What became of each decision. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DecidedResponse"];
                };
            };
        };
    };
    diff: {
        parameters: {
            query?: {
                /**
                 * @description Exact, or a prefix with `*`; by default all.
                 * @example Semaglutide
                 */
                subject?: string;
                /**
                 * @description One predicate; by default all.
                 * @example nausea_rate
                 */
                predicate?: string;
                /**
                 * @description Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its start in UTC. It is required, unless `import` or `steps` is given.
                 * @example 2026-01-01T00:00:00Z
                 */
                from?: string;
                /**
                 * @description Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present if that is sooner. With `axis=as_of`, a later day is kept. By default now.
                 * @example 2026-02-01T00:00:00Z
                 */
                to?: string;
                /** @description A log index that chooses the earlier state, along known_at. `from` then only says at what time its answers are read. */
                from_index?: number;
                /** @description Likewise for the later state and `to`. It needs `from_index`. */
                to_index?: number;
                /**
                 * @description known_at compares what was known, as_of what was claimed by then, as known now.
                 * @example known_at
                 */
                axis?: "known_at" | "as_of";
                /** @description The id of an import, instead of `from` and `to`, along known_at. The diff then compares the states just before and just after it, on the questions that it touched. */
                import?: string;
                /**
                 * @description Lists only the questions whose answer changed, and not those on which claims merely came or went.
                 * @example true
                 */
                changed?: boolean;
                /**
                 * @description Gives the timeline of one question in `steps`: each answer that it has had, newest first, with what changed the value or the verdict.
                 * @example false
                 */
                steps?: boolean;
                /**
                 * @description The lens that ranks the values. It outranks the standing rules of the predicates. Without it, or with `default`, those apply, and otherwise the skeptic.
                 * @example skeptic
                 */
                lens?: string;
                /** @description `next_cursor` of the page before. */
                cursor?: string;
                /**
                 * @description Current stages, separated by commas. Default: all but Deprecated and Rejected.
                 * @example Proposed,Approved
                 */
                lifecycle?: string;
                /** @description Claims of this epoch. */
                epoch?: string;
                /**
                 * @description Claims of this source class.
                 * @example Clinical
                 */
                source_class?: string;
                /** @description Claims that this agent signed. */
                agent_id?: string;
                /** @description Claims on this source. A plain list of claims leaves out the texts that only have its name. */
                source_hash?: string;
                /** @description Claims on the source with this text, such as a URL, and those of the texts with this name; instead of `source_hash`. */
                source?: string;
                /**
                 * @description Least stated confidence, before decay.
                 * @example 0.5
                 */
                min_confidence?: number;
                /**
                 * @description Shows superseded claims, claims on retracted sources, quarantined claims, or several of these.
                 * @example superseded,retracted,quarantined
                 */
                include?: string;
                /**
                 * @description Reads the question under every name of its subject; the explanation lists them.
                 * @example true
                 */
                aliases?: boolean;
                /**
                 * @description Numbers this far apart count as one value: a distance (0.5) or a part of the larger magnitude (1%).
                 * @example 1%
                 */
                tolerance?: string;
                /**
                 * @description A concept path does not contradict the paths below it, but counts for the strongest of them.
                 * @example false
                 */
                hierarchy?: boolean;
                /**
                 * @description Most entries in a list of the answer; totals count beyond it. A page of large entries has fewer, so only its cursor says whether it is the last.
                 * @example 100
                 */
                limit?: number;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The answer. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DiffResponse"];
                };
            };
        };
    };
    directory: {
        parameters: {
            query?: {
                /**
                 * @description Most entries in a list of the answer; totals count beyond it. A page of large entries has fewer, so only its cursor says whether it is the last.
                 * @example 100
                 */
                limit?: number;
                /**
                 * @description Only subjects with this prefix; a final `*` is optional. Default: all in the key's scope.
                 * @example Sema*
                 */
                subject?: string;
                /** @description `next_cursor` of the page before. */
                cursor?: string;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The predicates, sorted by name. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DirectoryResponse"];
                };
            };
        };
    };
    epoch: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The entry. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "name": "guideline 2026",
                 *       "agent_id": "cecc1507dc1ddd7295951c290888f095adb9044d1b73d696e6df065d683bd4fc",
                 *       "timestamp": 1735689600,
                 *       "signature": "ae341bcb8eee29cb23648f38beb17acf1cae72c7c06b5de1eaa39596811128d4d581eac1fd0ddf478c3aa13dc73553852b5258f9fc9dd32fd9e7dd82da8bca0f"
                 *     }
                 */
                "application/json": components["schemas"]["EpochContent"];
            };
        };
        responses: {
            /** @description The entry changes nothing: it is there already. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
            /** @description The entry is new. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
        };
    };
    readEpoch: {
        parameters: {
            query?: {
                /** @description Only what was claimed, voted, corrected and settled by then, with confidences decayed to then. A time in the future applies the periods of validity of that time. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present for the current one. */
                as_of?: string;
                /** @description The state as it was committed by then. For a time that has passed, the answer never changes, but its history may expire. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present if that is sooner. */
                known_at?: string;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path: {
                /**
                 * @description The hash of the epoch, or its first 6 or more digits.
                 * @example 8d673a971e79608b28682bef8f9a9c07fbd991a7ce65d5b043f607dfa0b30d1b
                 */
                hash: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The answer. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Epoch"];
                };
            };
        };
    };
    erasures: {
        parameters: {
            query?: {
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The erasures, oldest first. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ErasuresResponse"];
                };
            };
        };
    };
    erase: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description What to erase, and why. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "subjects": [
                 *         "Jane Doe"
                 *       ],
                 *       "reason": "GDPR Art. 17, ticket 4711",
                 *       "dry_run": true
                 *     }
                 */
                "application/json": components["schemas"]["EraseRequest"];
            };
        };
        responses: {
            /** @description What was erased, or would be. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["EraseResponse"];
                };
            };
        };
    };
    export: {
        parameters: {
            query?: {
                /**
                 * @description Only claims on this subject, or prefix with `*`, under any of its names, and what bears on them.
                 * @example Semaglutide
                 */
                subject?: string;
                /**
                 * @description Only claims on this predicate, under any of its names, and what bears on them.
                 * @example nausea_rate
                 */
                predicate?: string;
                /**
                 * @description Only what was committed after this log index, such as that of an earlier export. A question that was decided since comes with all its decisions. Erasures and removals since then are included.
                 * @example 0
                 */
                since?: number;
                /** @description Has no effect. Clients of version 0.10 send it. */
                blocks?: boolean;
                /** @description Has no effect. Clients of version 0.10 send it. */
                states?: boolean;
                /** @description Adds a line after the trailer, whose field `stemedb_signature` is the node's signature over all bytes before that line. Keep it in a separate file. */
                signed?: boolean;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The lines of an export. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/x-ndjson": string;
                };
            };
        };
    };
    feed: {
        parameters: {
            query?: {
                /**
                 * @description `next` of the page before, or a log index.
                 * @example 0
                 */
                after?: string;
                /** @description Unix seconds after `@`, RFC 3339, a date, a month or a year: starts with what was committed at or after then. Instead of `after`. */
                since?: string;
                /**
                 * @description Most entries in a list of the answer; totals count beyond it. A page of large entries has fewer, so only its cursor says whether it is the last.
                 * @example 100
                 */
                limit?: number;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The answer. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["FeedResponse"];
                };
            };
        };
    };
    find: {
        parameters: {
            query?: {
                /**
                 * @description A predicate, an operator (`:` `=` `!=` `<` `<=` `>` `>=`, or `~` for contains) and a value, as in `price<200`; or a predicate alone, for any answer. `class=[A, B]` accepts each listed value. A leading `!` keeps the subjects that fail the rest, as in `!price`, and needs another condition beside it. Repeat it for conditions that must all hold. Here and in `show` and `sort`, `advisory.severity` is the answer for `severity` of the subject that the answer for `advisory` refers to, if `advisory` has the type entity.
                 * @example [
                 *       "nausea_rate<30"
                 *     ]
                 */
                where?: string[];
                /**
                 * @description A predicate to sort by, descending with a leading `-`. Put `+` before a predicate that begins with `-`. Default: by subject.
                 * @example nausea_rate
                 */
                sort?: string;
                /** @description A further predicate to answer for each match. May be repeated. */
                show?: string[];
                /**
                 * @description Only subjects with this prefix; a final `*` is optional. Default: all in the key's scope.
                 * @example Sema*
                 */
                subject?: string;
                /** @description Only subjects behind this name, which is the `next_after` of the previous page. Unlike `cursor`, it skips and repeats nothing if earlier subjects come or go. `total` and `cursor` then count from there. It cannot be combined with `sort`. */
                after?: string;
                /**
                 * @description False turns the refusal of a likely typing error in a predicate into a note.
                 * @example true
                 */
                strict?: boolean;
                /**
                 * @description Adds to each answer since when this database has given its value, as `since`, or else the cause as `since_unknown`. It cannot be combined with `as_of`.
                 * @example false
                 */
                since?: boolean;
                /**
                 * @description The lens that ranks the values. It outranks the standing rules of the predicates. Without it, or with `default`, those apply, and otherwise the skeptic.
                 * @example skeptic
                 */
                lens?: string;
                /**
                 * @description Current stages, separated by commas. Default: all but Deprecated and Rejected.
                 * @example Proposed,Approved
                 */
                lifecycle?: string;
                /** @description Claims of this epoch. */
                epoch?: string;
                /**
                 * @description Claims of this source class.
                 * @example Clinical
                 */
                source_class?: string;
                /** @description Claims that this agent signed. */
                agent_id?: string;
                /** @description Claims on this source. A plain list of claims leaves out the texts that only have its name. */
                source_hash?: string;
                /** @description Claims on the source with this text, such as a URL, and those of the texts with this name; instead of `source_hash`. */
                source?: string;
                /**
                 * @description Least stated confidence, before decay.
                 * @example 0.5
                 */
                min_confidence?: number;
                /**
                 * @description Shows superseded claims, claims on retracted sources, quarantined claims, or several of these.
                 * @example superseded,retracted,quarantined
                 */
                include?: string;
                /**
                 * @description Reads the question under every name of its subject; the explanation lists them.
                 * @example true
                 */
                aliases?: boolean;
                /**
                 * @description Numbers this far apart count as one value: a distance (0.5) or a part of the larger magnitude (1%).
                 * @example 1%
                 */
                tolerance?: string;
                /**
                 * @description A concept path does not contradict the paths below it, but counts for the strongest of them.
                 * @example false
                 */
                hierarchy?: boolean;
                /**
                 * @description How evidence ages, for the answer and for how contested it is: class, none, or a half-life as in 180d. Default: as the predicate's schema says; without one, only Community and Anecdotal claims that were not imported fade, and status and conflict_score ignore age.
                 * @example none
                 */
                decay?: string;
                /**
                 * @description What is one voice: a source, however many agents read it, or each agent on each source.
                 * @example sources
                 */
                voices?: "sources" | "agents";
                /** @description Only what was claimed, voted, corrected and settled by then, with confidences decayed to then. A time in the future applies the periods of validity of that time. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present for the current one. */
                as_of?: string;
                /** @description The state as it was committed by then. For a time that has passed, the answer never changes, but its history may expire. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present if that is sooner. */
                known_at?: string;
                /**
                 * @description Most entries in a list of the answer; totals count beyond it. A page of large entries has fewer, so only its cursor says whether it is the last.
                 * @example 100
                 */
                limit?: number;
                /** @description `next_cursor` of the page before. */
                cursor?: string;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The matches with their answers. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["FindResponse"];
                };
            };
        };
    };
    follow: {
        parameters: {
            query: {
                /**
                 * @description Where the path starts; exact.
                 * @example Semaglutide
                 */
                subject: string;
                /**
                 * @description A predicate; repeat it for each hop. With a leading `^`, the hop goes backwards to the subjects that have the entity as their value.
                 * @example [
                 *       "nausea_rate"
                 *     ]
                 */
                path: string[];
                /** @description A prefix such as `alice/`. Only subjects that have it are visited, and it is put before the subject and before text values that lack it. Default: the scope of the request or its key, if that ends in a slash. */
                scope?: string;
                /**
                 * @description The lens that ranks the values. It outranks the standing rules of the predicates. Without it, or with `default`, those apply, and otherwise the skeptic.
                 * @example skeptic
                 */
                lens?: string;
                /**
                 * @description Current stages, separated by commas. Default: all but Deprecated and Rejected.
                 * @example Proposed,Approved
                 */
                lifecycle?: string;
                /** @description Claims of this epoch. */
                epoch?: string;
                /**
                 * @description Claims of this source class.
                 * @example Clinical
                 */
                source_class?: string;
                /** @description Claims that this agent signed. */
                agent_id?: string;
                /** @description Claims on this source. A plain list of claims leaves out the texts that only have its name. */
                source_hash?: string;
                /** @description Claims on the source with this text, such as a URL, and those of the texts with this name; instead of `source_hash`. */
                source?: string;
                /**
                 * @description Least stated confidence, before decay.
                 * @example 0.5
                 */
                min_confidence?: number;
                /**
                 * @description Shows superseded claims, claims on retracted sources, quarantined claims, or several of these.
                 * @example superseded,retracted,quarantined
                 */
                include?: string;
                /**
                 * @description Reads the question under every name of its subject; the explanation lists them.
                 * @example true
                 */
                aliases?: boolean;
                /**
                 * @description Numbers this far apart count as one value: a distance (0.5) or a part of the larger magnitude (1%).
                 * @example 1%
                 */
                tolerance?: string;
                /**
                 * @description A concept path does not contradict the paths below it, but counts for the strongest of them.
                 * @example false
                 */
                hierarchy?: boolean;
                /**
                 * @description How evidence ages, for the answer and for how contested it is: class, none, or a half-life as in 180d. Default: as the predicate's schema says; without one, only Community and Anecdotal claims that were not imported fade, and status and conflict_score ignore age.
                 * @example none
                 */
                decay?: string;
                /**
                 * @description What is one voice: a source, however many agents read it, or each agent on each source.
                 * @example sources
                 */
                voices?: "sources" | "agents";
                /** @description Only what was claimed, voted, corrected and settled by then, with confidences decayed to then. A time in the future applies the periods of validity of that time. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present for the current one. */
                as_of?: string;
                /** @description The state as it was committed by then. For a time that has passed, the answer never changes, but its history may expire. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present if that is sooner. */
                known_at?: string;
                /**
                 * @description Most entries in a list of the answer; totals count beyond it. A page of large entries has fewer, so only its cursor says whether it is the last.
                 * @example 100
                 */
                limit?: number;
                /** @description `next_cursor` of the page before. */
                cursor?: string;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The chains with their answers. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["FollowResponse"];
                };
            };
        };
    };
    prepareForget: {
        parameters: {
            query?: {
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description What to forget. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "subject": "pantry",
                 *       "predicate": "stocks",
                 *       "value": {
                 *         "type": "Text",
                 *         "value": "rice"
                 *       },
                 *       "agent_id": "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a"
                 *     }
                 */
                "application/json": components["schemas"]["ForgetRequest"];
            };
        };
        responses: {
            /** @description A page of the claims. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ForgetResponse"];
                };
            };
        };
    };
    expandHash: {
        parameters: {
            query?: {
                /**
                 * @description What the hash identifies.
                 * @example claim
                 */
                kind?: "claim" | "source" | "epoch" | "agent";
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path: {
                /**
                 * @description The first 6 or more digits.
                 * @example 52c61b4739fd
                 */
                prefix: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The only hash that begins with the digits. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["HashResponse"];
                };
            };
        };
    };
    health: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The node's state */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Health"];
                };
            };
        };
    };
    imports: {
        parameters: {
            query?: {
                /** @description Lists only what imports did to this source. */
                source_hash?: string;
                /** @description A log index. Instead of listing imports, the answer says in `unchanged` whether the claims of `source_hash` are as they were then, apart from what the import of its latest edition did. It says no if it cannot tell. */
                unchanged_since?: number;
                /** @description `next_cursor` of the page before. */
                cursor?: string;
                /**
                 * @description Most entries in a list of the answer; totals count beyond it. A page of large entries has fewer, so only its cursor says whether it is the last.
                 * @example 100
                 */
                limit?: number;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of imports. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ImportsResponse"];
                };
            };
        };
    };
    recordImport: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The entry. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "steps": [
                 *         {
                 *           "import": "0100000000000000000000000000000000000000000000000000000000000000",
                 *           "source_hash": "0200000000000000000000000000000000000000000000000000000000000000",
                 *           "action": "edition",
                 *           "timestamp": 1735689600,
                 *           "last": true,
                 *           "agent_id": "cecc1507dc1ddd7295951c290888f095adb9044d1b73d696e6df065d683bd4fc",
                 *           "signature": "f8d2744c8a0fa0de0101a4d6ec042e671fc80f3ad8b2ad328da0a3f4adb937da22c4567f2febf748731b82e65244750750e1b18e1583e00d805b058d159b1802",
                 *           "file": "prices.csv"
                 *         }
                 *       ]
                 *     }
                 */
                "application/json": components["schemas"]["ImportStepsRequest"];
            };
        };
        responses: {
            /** @description All steps are stored. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ImportStepsResponse"];
                };
            };
        };
    };
    readImport: {
        parameters: {
            query?: {
                /** @description Lists only the steps on this source. */
                source_hash?: string;
                /** @description `next_cursor` of the page before. */
                cursor?: string;
                /**
                 * @description Most entries in a list of the answer; totals count beyond it. A page of large entries has fewer, so only its cursor says whether it is the last.
                 * @example 100
                 */
                limit?: number;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path: {
                /**
                 * @description The id of the import.
                 * @example 0100000000000000000000000000000000000000000000000000000000000000
                 */
                hash: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of steps, in the order of the log. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ImportResponse"];
                };
            };
        };
    };
    decideStage: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /**
                 * @description The id of the stage.
                 * @example 5a00000000000000000000000000000000000000000000000000000000000000
                 */
                hash: string;
            };
            cookie?: never;
        };
        /** @description The entry. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "action": "note"
                 *     }
                 */
                "application/json": components["schemas"]["StageRequest"];
            };
        };
        responses: {
            /** @description What has become of the stage so far. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["StageResponse"];
                };
            };
        };
    };
    readImportRecords: {
        parameters: {
            query?: {
                /** @description `next_cursor` of the page before. */
                cursor?: string;
                /**
                 * @description Most entries in a list of the answer; totals count beyond it. A page of large entries has fewer, so only its cursor says whether it is the last.
                 * @example 100
                 */
                limit?: number;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path: {
                /**
                 * @description The id of the import or of the job.
                 * @example 0100000000000000000000000000000000000000000000000000000000000000
                 */
                hash: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of records, in the order of the log. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ImportRecordsResponse"];
                };
            };
        };
    };
    listKeys: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The keys by id, revoked ones too. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["KeysResponse"];
                };
            };
        };
    };
    createKey: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description What the key may do. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "name": "ingest",
                 *       "role": "write",
                 *       "rate_per_second": 500
                 *     }
                 */
                "application/json": components["schemas"]["KeyRequest"];
            };
        };
        responses: {
            /** @description The key. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["KeySecret"];
                };
            };
        };
    };
    revokeKey: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /**
                 * @description The id of the key.
                 * @example 0123456789abcdef
                 */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The key. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["KeyResponse"];
                };
            };
        };
    };
    updateKey: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /**
                 * @description The id of the key.
                 * @example 0123456789abcdef
                 */
                id: string;
            };
            cookie?: never;
        };
        /** @description What the key may do. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "role": "read-only"
                 *     }
                 */
                "application/json": components["schemas"]["KeyUpdate"];
            };
        };
        responses: {
            /** @description The key. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["KeyResponse"];
                };
            };
        };
    };
    rotateKey: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /**
                 * @description The id of the key.
                 * @example 0123456789abcdef
                 */
                id: string;
            };
            cookie?: never;
        };
        /** @description What the key may do. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "overlap_seconds": 3600
                 *     }
                 */
                "application/json": components["schemas"]["KeyRotation"];
            };
        };
        responses: {
            /** @description The key. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["KeySecret"];
                };
            };
        };
    };
    layered: {
        parameters: {
            query: {
                /**
                 * @description Exact.
                 * @example Semaglutide
                 */
                subject: string;
                /**
                 * @description Exact.
                 * @example nausea_rate
                 */
                predicate: string;
                /**
                 * @description Current stages, separated by commas. Default: all but Deprecated and Rejected.
                 * @example Proposed,Approved
                 */
                lifecycle?: string;
                /** @description Claims of this epoch. */
                epoch?: string;
                /**
                 * @description Claims of this source class.
                 * @example Clinical
                 */
                source_class?: string;
                /** @description Claims that this agent signed. */
                agent_id?: string;
                /** @description Claims on this source. A plain list of claims leaves out the texts that only have its name. */
                source_hash?: string;
                /** @description Claims on the source with this text, such as a URL, and those of the texts with this name; instead of `source_hash`. */
                source?: string;
                /**
                 * @description Least stated confidence, before decay.
                 * @example 0.5
                 */
                min_confidence?: number;
                /**
                 * @description Shows superseded claims, claims on retracted sources, quarantined claims, or several of these.
                 * @example superseded,retracted,quarantined
                 */
                include?: string;
                /**
                 * @description Reads the question under every name of its subject; the explanation lists them.
                 * @example true
                 */
                aliases?: boolean;
                /**
                 * @description Numbers this far apart count as one value: a distance (0.5) or a part of the larger magnitude (1%).
                 * @example 1%
                 */
                tolerance?: string;
                /**
                 * @description A concept path does not contradict the paths below it, but counts for the strongest of them.
                 * @example false
                 */
                hierarchy?: boolean;
                /**
                 * @description How evidence ages, for the answer and for how contested it is: class, none, or a half-life as in 180d. Default: as the predicate's schema says; without one, only Community and Anecdotal claims that were not imported fade, and status and conflict_score ignore age.
                 * @example none
                 */
                decay?: string;
                /**
                 * @description What is one voice: a source, however many agents read it, or each agent on each source.
                 * @example sources
                 */
                voices?: "sources" | "agents";
                /**
                 * @description Lists the voices behind the answer with what each weighs.
                 * @example true
                 */
                explain?: boolean;
                /**
                 * @description Adds the node's signed statement of the answer with the claims that it follows from, at most 1000; `stemectl answer verify-receipt` checks it without a node.
                 * @example true
                 */
                receipt?: boolean;
                /** @description Only what was claimed, voted, corrected and settled by then, with confidences decayed to then. A time in the future applies the periods of validity of that time. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present for the current one. */
                as_of?: string;
                /** @description The state as it was committed by then. For a time that has passed, the answer never changes, but its history may expire. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present if that is sooner. */
                known_at?: string;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The classes with claims. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LayeredResponse"];
                };
            };
        };
    };
    lenses: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Every lens, and what a question may be asked with. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LensesResponse"];
                };
            };
        };
    };
    lint: {
        parameters: {
            query?: {
                /**
                 * @description Most entries in a list of the answer; totals count beyond it. A page of large entries has fewer, so only its cursor says whether it is the last.
                 * @example 100
                 */
                limit?: number;
                /**
                 * @description Only subjects with this prefix; a final `*` is optional. Default: all in the key's scope.
                 * @example Sema*
                 */
                subject?: string;
                /** @description `next_cursor` of the page before. */
                cursor?: string;
                /**
                 * @description Kinds of finding, separated by commas: near_predicates, near_subjects, near_sources, misfit, stale, orphaned. Default: all.
                 * @example near_subjects
                 */
                kind?: string;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The findings. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LintResponse"];
                };
            };
        };
    };
    checkpoint: {
        parameters: {
            query?: {
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The checkpoint. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["CheckpointResponse"];
                };
            };
        };
    };
    proveConsistency: {
        parameters: {
            query: {
                /**
                 * @description The size of the older checkpoint.
                 * @example 0
                 */
                from: number;
                /** @description The size of the newer checkpoint; by default the present size. */
                to?: number;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The proof. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ConsistencyProof"];
                };
            };
        };
    };
    proveInclusion: {
        parameters: {
            query?: {
                /** @description The size of the checkpoint; by default the present size. */
                size?: number;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path: {
                /**
                 * @description The hash of the claim, or its first 6 or more digits.
                 * @example 52c61b4739fdac3e8c80ff52ad4ec8029c5951fee1d76a24d3aafebc294cb036
                 */
                hash: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The proof. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["InclusionProof"];
                };
            };
        };
    };
    logRecords: {
        parameters: {
            query?: {
                /**
                 * @description Has no effect. Clients of version 0.10 send it.
                 * @example true
                 */
                expired?: boolean;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The lines. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/x-ndjson": string;
                };
            };
        };
    };
    predicates: {
        parameters: {
            query?: {
                /**
                 * @description Most entries in a list of the answer; totals count beyond it. A page of large entries has fewer, so only its cursor says whether it is the last.
                 * @example 100
                 */
                limit?: number;
                /**
                 * @description Lists only this predicate, whether or not it is in use; `after` is then ignored.
                 * @example nausea_rate
                 */
                name?: string;
                /** @description Like `name`, but it may be repeated. The predicates are listed in the order in which they are given. */
                names?: string[];
                /**
                 * @description Lists those after this name: `next` of the page before.
                 * @example nausea_rate
                 */
                after?: string;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The predicates in the order of their names. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PredicatesResponse"];
                };
            };
        };
    };
    describePredicate: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The entry. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "name": "nausea_rate",
                 *       "description": "Share of patients who report nausea",
                 *       "aliases": [
                 *         "nausea incidence"
                 *       ],
                 *       "type": "number",
                 *       "unit": "%",
                 *       "values": "one"
                 *     }
                 */
                "application/json": components["schemas"]["PredicateContent"];
            };
        };
        responses: {
            /** @description The entry changes nothing: it is there already. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
            /** @description The entry is new. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
        };
    };
    changePredicate: {
        parameters: {
            query?: {
                /** @description The `index` of the read that this rests on. Nothing is stored if it would replace a field that has changed since. A repeat stores nothing, and succeeds. */
                unchanged_since?: number;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The entry. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "name": "nausea_rate",
                 *       "type": "number",
                 *       "unit": "%",
                 *       "allow": [
                 *         "0 to 100"
                 *       ],
                 *       "tolerance": null
                 *     }
                 */
                "application/json": components["schemas"]["PredicateChange"];
            };
        };
        responses: {
            /** @description The entry changes nothing: it is there already. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
            /** @description The entry is new. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
        };
    };
    checkSchemas: {
        parameters: {
            query?: {
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The schemas. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "schemas": [
                 *         {
                 *           "name": "nausea_rate",
                 *           "type": "number",
                 *           "unit": "%",
                 *           "values": "one"
                 *         }
                 *       ]
                 *     }
                 */
                "application/json": components["schemas"]["SchemaCheckRequest"];
            };
        };
        responses: {
            /** @description They change nothing that is stored. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SchemaCheckResponse"];
                };
            };
        };
    };
    query: {
        parameters: {
            query?: {
                /**
                 * @description Exact, or a prefix that ends in `*`.
                 * @example Semaglutide
                 */
                subject?: string;
                /**
                 * @description Exact.
                 * @example nausea_rate
                 */
                predicate?: string;
                /**
                 * @description How to resolve the question: recency, consensus, confidence, authority, votes, trust, truth, layered, skeptic, constraints, epoch; a filter may stand before another lens, as in epoch,consensus. With `default`, the standing rules of the predicate apply.
                 * @example consensus
                 */
                lens?: string;
                /**
                 * @description Current stages, separated by commas. Default: all but Deprecated and Rejected.
                 * @example Proposed,Approved
                 */
                lifecycle?: string;
                /** @description Claims of this epoch. */
                epoch?: string;
                /**
                 * @description Claims of this source class.
                 * @example Clinical
                 */
                source_class?: string;
                /** @description Claims that this agent signed. */
                agent_id?: string;
                /** @description Claims on this source. A plain list of claims leaves out the texts that only have its name. */
                source_hash?: string;
                /** @description Claims on the source with this text, such as a URL, and those of the texts with this name; instead of `source_hash`. */
                source?: string;
                /**
                 * @description Least stated confidence, before decay.
                 * @example 0.5
                 */
                min_confidence?: number;
                /**
                 * @description Shows superseded claims, claims on retracted sources, quarantined claims, or several of these.
                 * @example superseded,retracted,quarantined
                 */
                include?: string;
                /**
                 * @description Reads the question under every name of its subject; the explanation lists them.
                 * @example true
                 */
                aliases?: boolean;
                /**
                 * @description Numbers this far apart count as one value: a distance (0.5) or a part of the larger magnitude (1%).
                 * @example 1%
                 */
                tolerance?: string;
                /**
                 * @description A concept path does not contradict the paths below it, but counts for the strongest of them.
                 * @example false
                 */
                hierarchy?: boolean;
                /**
                 * @description How evidence ages, for the answer and for how contested it is: class, none, or a half-life as in 180d. Default: as the predicate's schema says; without one, only Community and Anecdotal claims that were not imported fade, and status and conflict_score ignore age.
                 * @example none
                 */
                decay?: string;
                /**
                 * @description What is one voice: a source, however many agents read it, or each agent on each source.
                 * @example sources
                 */
                voices?: "sources" | "agents";
                /**
                 * @description Lists the voices behind the answer with what each weighs.
                 * @example true
                 */
                explain?: boolean;
                /**
                 * @description Adds the node's signed statement of the answer with the claims that it follows from, at most 1000; `stemectl answer verify-receipt` checks it without a node.
                 * @example true
                 */
                receipt?: boolean;
                /** @description Only what was claimed, voted, corrected and settled by then, with confidences decayed to then. A time in the future applies the periods of validity of that time. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present for the current one. */
                as_of?: string;
                /** @description The state as it was committed by then. For a time that has passed, the answer never changes, but its history may expire. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present if that is sooner. */
                known_at?: string;
                /**
                 * @description Most entries in a list of the answer; totals count beyond it. A page of large entries has fewer, so only its cursor says whether it is the last.
                 * @example 100
                 */
                limit?: number;
                /** @description With false, and without `lens`: leaves out the claims of the signing keys with which sources were imported. */
                imported?: boolean;
                /** @description `next_cursor` of the page before, with the same filters. */
                cursor?: string;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Claims and resolution. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["QueryResponse"];
                };
            };
        };
    };
    revokeOwnKey: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The entry. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "agent_id": "f4bd46521ce7b57899ae6f4ca09eddec689327a86a2232d4a3f2a4f39ac68a9e",
                 *       "timestamp": 1735689600,
                 *       "signature": "b6f7718e11ee66567c3a6e50c7f17ae4b878f24b6377e3998aa5adc615650c85f33a352ec02ec7f4d2bbb446175964d0fe229015bc690ca96bc0aead55b4260f"
                 *     }
                 */
                "application/json": components["schemas"]["OwnRevocation"];
            };
        };
        responses: {
            /** @description The entry changes nothing: it is there already. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
            /** @description The entry is new. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
        };
    };
    search: {
        parameters: {
            query?: {
                /**
                 * @description A name, some words or a whole question; send a long message by POST. Without it, every question that passes the filters matches.
                 * @example semaglutide nausea
                 */
                q?: string;
                /**
                 * @description Claims of this source class.
                 * @example Clinical
                 */
                source_class?: string;
                /** @description Claims that this agent signed. */
                agent_id?: string;
                /** @description Claims on this source. A plain list of claims leaves out the texts that only have its name. */
                source_hash?: string;
                /** @description Claims on the source with this text, such as a URL, and those of the texts with this name; instead of `source_hash`. */
                source?: string;
                /** @description Any name of one subject, or a prefix that ends in *. */
                subject?: string;
                /** @description Any name of one predicate. */
                predicate?: string;
                /** @description What is ranked. With value, each hit names the value that matched, and a question with many values has a hit for each one that matches. recall is value for a memory: repeats of a passage fold into the newest, the assistant's passages come last, and a passage that names an outdated value is marked. context gives lines for a prompt instead of hits, and takes no predicate, status or cursor. */
                by?: "question" | "value" | "recall" | "context";
                /** @description Unix seconds after `@`, RFC 3339, a date, a month or a year: questions with a claim stored then or later. */
                since?: string;
                /** @description Unix seconds after `@`, RFC 3339, a date, a month or a year: questions with a claim stored then or earlier. */
                until?: string;
                /** @description What since and until bound. With stated, that is the claim's own timestamp, such as the time of a message. */
                time?: "stored" | "stated";
                /** @description Questions with a claim by any agent that has this name; instead of `agent_id`. */
                agent_name?: string;
                /**
                 * @description Any of Unanimous, Agreed, Contested and Settled, separated by commas.
                 * @example Contested,Agreed
                 */
                status?: string;
                /** @description Least cosine of a match. Default: -1 for a vector, 0.2 for the meaning of a text. */
                min_similarity?: number;
                /** @description Most hits on the page, or most facts in a context. */
                limit?: number;
                /** @description `next_cursor` of the page before. */
                cursor?: string;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The questions found, best first. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SearchResponse"];
                };
            };
        };
    };
    searchByVector: {
        parameters: {
            query?: {
                /**
                 * @description Claims of this source class.
                 * @example Clinical
                 */
                source_class?: string;
                /** @description Claims that this agent signed. */
                agent_id?: string;
                /** @description Claims on this source. A plain list of claims leaves out the texts that only have its name. */
                source_hash?: string;
                /** @description Claims on the source with this text, such as a URL, and those of the texts with this name; instead of `source_hash`. */
                source?: string;
                /** @description Any name of one subject, or a prefix that ends in *. */
                subject?: string;
                /** @description Any name of one predicate. */
                predicate?: string;
                /** @description What is ranked. With value, each hit names the value that matched, and a question with many values has a hit for each one that matches. recall is value for a memory: repeats of a passage fold into the newest, the assistant's passages come last, and a passage that names an outdated value is marked. context gives lines for a prompt instead of hits, and takes no predicate, status or cursor. */
                by?: "question" | "value" | "recall" | "context";
                /** @description Unix seconds after `@`, RFC 3339, a date, a month or a year: questions with a claim stored then or later. */
                since?: string;
                /** @description Unix seconds after `@`, RFC 3339, a date, a month or a year: questions with a claim stored then or earlier. */
                until?: string;
                /** @description What since and until bound. With stated, that is the claim's own timestamp, such as the time of a message. */
                time?: "stored" | "stated";
                /** @description Questions with a claim by any agent that has this name; instead of `agent_id`. */
                agent_name?: string;
                /**
                 * @description Any of Unanimous, Agreed, Contested and Settled, separated by commas.
                 * @example Contested,Agreed
                 */
                status?: string;
                /** @description Least cosine of a match. Default: -1 for a vector, 0.2 for the meaning of a text. */
                min_similarity?: number;
                /** @description Most hits on the page, or most facts in a context. */
                limit?: number;
                /** @description `next_cursor` of the page before. */
                cursor?: string;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description What to look for. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "vector": [
                 *         0.12,
                 *         -0.4,
                 *         0.9
                 *       ]
                 *     }
                 */
                "application/json": components["schemas"]["SearchRequest"];
            };
        };
        responses: {
            /** @description The questions found, best first. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SearchResponse"];
                };
            };
        };
    };
    checkSigner: {
        parameters: {
            query?: {
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The agent, and what it is about to do. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "name": "planner",
                 *       "all": true,
                 *       "agent_id": "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a"
                 *     }
                 */
                "application/json": components["schemas"]["SignerCheckRequest"];
            };
        };
        responses: {
            /** @description The lost key, if there is one. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SignerCheckResponse"];
                };
            };
        };
    };
    signingKeys: {
        parameters: {
            query?: {
                /** @description Lists instead the keys that are one voice with this one, from the first to the last. */
                agent_id?: string;
                /** @description `next_cursor` of the page before. */
                cursor?: string;
                /**
                 * @description Most entries in a list of the answer; totals count beyond it. A page of large entries has fewer, so only its cursor says whether it is the last.
                 * @example 100
                 */
                limit?: number;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of keys. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SigningKeysResponse"];
                };
            };
        };
    };
    skeptic: {
        parameters: {
            query: {
                /**
                 * @description Exact.
                 * @example Semaglutide
                 */
                subject: string;
                /**
                 * @description Exact.
                 * @example nausea_rate
                 */
                predicate: string;
                /**
                 * @description Current stages, separated by commas. Default: all but Deprecated and Rejected.
                 * @example Proposed,Approved
                 */
                lifecycle?: string;
                /** @description Claims of this epoch. */
                epoch?: string;
                /**
                 * @description Claims of this source class.
                 * @example Clinical
                 */
                source_class?: string;
                /** @description Claims that this agent signed. */
                agent_id?: string;
                /** @description Claims on this source. A plain list of claims leaves out the texts that only have its name. */
                source_hash?: string;
                /** @description Claims on the source with this text, such as a URL, and those of the texts with this name; instead of `source_hash`. */
                source?: string;
                /**
                 * @description Least stated confidence, before decay.
                 * @example 0.5
                 */
                min_confidence?: number;
                /**
                 * @description Shows superseded claims, claims on retracted sources, quarantined claims, or several of these.
                 * @example superseded,retracted,quarantined
                 */
                include?: string;
                /**
                 * @description Reads the question under every name of its subject; the explanation lists them.
                 * @example true
                 */
                aliases?: boolean;
                /**
                 * @description Numbers this far apart count as one value: a distance (0.5) or a part of the larger magnitude (1%).
                 * @example 1%
                 */
                tolerance?: string;
                /**
                 * @description A concept path does not contradict the paths below it, but counts for the strongest of them.
                 * @example false
                 */
                hierarchy?: boolean;
                /**
                 * @description How evidence ages, for the answer and for how contested it is: class, none, or a half-life as in 180d. Default: as the predicate's schema says; without one, only Community and Anecdotal claims that were not imported fade, and status and conflict_score ignore age.
                 * @example none
                 */
                decay?: string;
                /**
                 * @description What is one voice: a source, however many agents read it, or each agent on each source.
                 * @example sources
                 */
                voices?: "sources" | "agents";
                /**
                 * @description Lists the voices behind the answer with what each weighs.
                 * @example true
                 */
                explain?: boolean;
                /**
                 * @description Adds the node's signed statement of the answer with the claims that it follows from, at most 1000; `stemectl answer verify-receipt` checks it without a node.
                 * @example true
                 */
                receipt?: boolean;
                /** @description Only what was claimed, voted, corrected and settled by then, with confidences decayed to then. A time in the future applies the periods of validity of that time. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present for the current one. */
                as_of?: string;
                /** @description The state as it was committed by then. For a time that has passed, the answer never changes, but its history may expire. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present if that is sooner. */
                known_at?: string;
                /**
                 * @description Most entries in a list of the answer; totals count beyond it. A page of large entries has fewer, so only its cursor says whether it is the last.
                 * @example 100
                 */
                limit?: number;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The values by falling share. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SkepticResponse"];
                };
            };
        };
    };
    sourceReport: {
        parameters: {
            query?: {
                /**
                 * @description Only subjects with this prefix; a final `*` is optional. Default: all in the key's scope.
                 * @example Sema*
                 */
                subject?: string;
                /** @description Only this predicate, under all of its names. */
                predicate?: string;
                /** @description Only this source, compared with all others. */
                source_hash?: string;
                /** @description The same by the source's text; instead of `source_hash`. */
                source?: string;
                /**
                 * @description The number of sources. Default: all.
                 * @example 10
                 */
                limit?: number;
                /**
                 * @description The figure to sort by, descending with a leading `-`. Coverage is the number of entities.
                 * @example -reliability
                 */
                sort?: "-reliability" | "reliability" | "-agreement" | "agreement" | "-coverage" | "coverage" | "-copies" | "copies";
                /** @description The `next_cursor` of the previous page, which is the number of entries to skip. */
                cursor?: string;
                /** @description Waits at most this long for current figures. After that, the response has the last ones and says `outdated`, or has none and says `counting`, while the node counts on. Default: wait for current figures. */
                wait_ms?: number;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The lines of the report. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/x-ndjson": string;
                };
            };
        };
    };
    sources: {
        parameters: {
            query?: {
                /**
                 * @description Most entries in a list of the answer; totals count beyond it. A page of large entries has fewer, so only its cursor says whether it is the last.
                 * @example 100
                 */
                limit?: number;
                /** @description `next_cursor` of the page before. */
                cursor?: string;
                /** @description The state as it was committed by then. For a time that has passed, the answer never changes, but its history may expire. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present if that is sooner. */
                known_at?: string;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The answer. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SourcesResponse"];
                };
            };
        };
    };
    registerSource: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The entry. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "title": "Prescribing information",
                 *       "uri": "fda://label/215256",
                 *       "source_class": "Regulatory",
                 *       "content": "Nausea 44%"
                 *     }
                 */
                "application/json": components["schemas"]["SourceInput"];
            };
        };
        responses: {
            /** @description The entry changes nothing: it is there already. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
            /** @description The entry is new. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
        };
    };
    source: {
        parameters: {
            query?: {
                /** @description The state as it was committed by then. For a time that has passed, the answer never changes, but its history may expire. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present if that is sooner. */
                known_at?: string;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path: {
                /**
                 * @description The hash of the source, or its first 6 or more digits.
                 * @example 54c1b1d884af44ff576be8b9e1711ef82be615e5da1bcf1046a9a723137ba756
                 */
                hash: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The answer. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SourceResponse"];
                };
            };
        };
    };
    impact: {
        parameters: {
            query?: {
                /**
                 * @description The lens that ranks the values. It outranks the standing rules of the predicates. Without it, or with `default`, those apply, and otherwise the skeptic.
                 * @example skeptic
                 */
                lens?: string;
                /** @description `next_cursor` of the page before. */
                cursor?: string;
                /**
                 * @description Most entries in a list of the answer; totals count beyond it. A page of large entries has fewer, so only its cursor says whether it is the last.
                 * @example 100
                 */
                limit?: number;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path: {
                /**
                 * @description The hash of the source, or its first 6 or more digits.
                 * @example 54c1b1d884af44ff576be8b9e1711ef82be615e5da1bcf1046a9a723137ba756
                 */
                hash: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The answer. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ImpactResponse"];
                };
            };
        };
    };
    reinstateSource: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /**
                 * @description The hash of the source, or its first 6 or more digits. Or a prefix of names that ends in `*`, percent-encoded, for all sources that have such a name so far.
                 * @example 54c1b1d884af44ff576be8b9e1711ef82be615e5da1bcf1046a9a723137ba756
                 */
                hash: string;
            };
            cookie?: never;
        };
        /** @description The entry. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "reason": "fabricated data"
                 *     }
                 */
                "application/json": components["schemas"]["Reason"];
            };
        };
        responses: {
            /** @description The entry changes nothing: it is there already. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
            /** @description The entry is new. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
        };
    };
    retractSource: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /**
                 * @description The hash of the source, or its first 6 or more digits. Or a prefix of names that ends in `*`, percent-encoded, for all sources that have such a name so far.
                 * @example 54c1b1d884af44ff576be8b9e1711ef82be615e5da1bcf1046a9a723137ba756
                 */
                hash: string;
            };
            cookie?: never;
        };
        /** @description The entry. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "reason": "fabricated data"
                 *     }
                 */
                "application/json": components["schemas"]["Reason"];
            };
        };
        responses: {
            /** @description The entry changes nothing: it is there already. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
            /** @description The entry is new. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
        };
    };
    spellings: {
        parameters: {
            query?: {
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The names. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "subjects": [
                 *         "semaglutide"
                 *       ],
                 *       "predicates": [
                 *         "Nausea rate"
                 *       ]
                 *     }
                 */
                "application/json": components["schemas"]["SpellingsRequest"];
            };
        };
        responses: {
            /** @description The names to use. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SpellingsResponse"];
                };
            };
        };
    };
    subjects: {
        parameters: {
            query?: {
                /**
                 * @description What the subjects begin with.
                 * @example Sema
                 */
                prefix?: string;
                /**
                 * @description Most entries in a list of the answer; totals count beyond it. A page of large entries has fewer, so only its cursor says whether it is the last.
                 * @example 100
                 */
                limit?: number;
                /** @description `next_cursor` of the page before. */
                cursor?: string;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The answer. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SubjectsResponse"];
                };
            };
        };
    };
    describeSubject: {
        parameters: {
            query?: {
                /**
                 * @description The lens that ranks the values. It outranks the standing rules of the predicates. Without it, or with `default`, those apply, and otherwise the skeptic.
                 * @example skeptic
                 */
                lens?: string;
                /**
                 * @description Current stages, separated by commas. Default: all but Deprecated and Rejected.
                 * @example Proposed,Approved
                 */
                lifecycle?: string;
                /** @description Claims of this epoch. */
                epoch?: string;
                /**
                 * @description Claims of this source class.
                 * @example Clinical
                 */
                source_class?: string;
                /** @description Claims that this agent signed. */
                agent_id?: string;
                /** @description Claims on this source. A plain list of claims leaves out the texts that only have its name. */
                source_hash?: string;
                /** @description Claims on the source with this text, such as a URL, and those of the texts with this name; instead of `source_hash`. */
                source?: string;
                /**
                 * @description Least stated confidence, before decay.
                 * @example 0.5
                 */
                min_confidence?: number;
                /**
                 * @description Shows superseded claims, claims on retracted sources, quarantined claims, or several of these.
                 * @example superseded,retracted,quarantined
                 */
                include?: string;
                /**
                 * @description Reads the question under every name of its subject; the explanation lists them.
                 * @example true
                 */
                aliases?: boolean;
                /**
                 * @description Numbers this far apart count as one value: a distance (0.5) or a part of the larger magnitude (1%).
                 * @example 1%
                 */
                tolerance?: string;
                /**
                 * @description A concept path does not contradict the paths below it, but counts for the strongest of them.
                 * @example false
                 */
                hierarchy?: boolean;
                /**
                 * @description How evidence ages, for the answer and for how contested it is: class, none, or a half-life as in 180d. Default: as the predicate's schema says; without one, only Community and Anecdotal claims that were not imported fade, and status and conflict_score ignore age.
                 * @example none
                 */
                decay?: string;
                /**
                 * @description What is one voice: a source, however many agents read it, or each agent on each source.
                 * @example sources
                 */
                voices?: "sources" | "agents";
                /** @description Only what was claimed, voted, corrected and settled by then, with confidences decayed to then. A time in the future applies the periods of validity of that time. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present for the current one. */
                as_of?: string;
                /** @description The state as it was committed by then. For a time that has passed, the answer never changes, but its history may expire. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present if that is sooner. */
                known_at?: string;
                /**
                 * @description Most entries in a list of the answer; totals count beyond it. A page of large entries has fewer, so only its cursor says whether it is the last.
                 * @example 100
                 */
                limit?: number;
                /** @description `next_cursor` of the page before. */
                cursor?: string;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path: {
                /**
                 * @description Any name of the entity, percent-encoded.
                 * @example Semaglutide
                 */
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description What is known. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DescribeResponse"];
                };
            };
        };
    };
    succeed: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The entry. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "agent_id": "dadbd184a2d526f1ebdd5c06fdad9359b228759b4d7f79d66689fa254aad8546",
                 *       "successor": "9be3287795907809407e14439ff198d5bfc7dce6f9bc743cb369146f610b4801",
                 *       "timestamp": 1735689600,
                 *       "signature": "0be9baa11d24a246e1d29f6bd6db9a022de85da7f9b9de9a32df98a6cc947d472cef6cf07977dc51f4e581a0e96102e0f5e6263003f32797264b44fefa494e0b",
                 *       "successor_signature": "850aed9e99d52f3e05ba9de969c3b9f9d69d872c7326a30b33d412b7e037eeb651cd92863180caba8d166e56c8e286692f37b1e0005297faf5ba56faab11090b"
                 *     }
                 */
                "application/json": components["schemas"]["SuccessionContent"];
            };
        };
        responses: {
            /** @description The entry changes nothing: it is there already. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
            /** @description The entry is new. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
        };
    };
    supersede: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The entry. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "superseded": "52c61b4739fdac3e8c80ff52ad4ec8029c5951fee1d76a24d3aafebc294cb036",
                 *       "type": "Retracts",
                 *       "reason": "typing error",
                 *       "agent_id": "cecc1507dc1ddd7295951c290888f095adb9044d1b73d696e6df065d683bd4fc",
                 *       "timestamp": 1735689600,
                 *       "signature": "0da33cf665e94b1a57fedd4f5697e62acb5d9bc31e9acd7781559a0dc98295d66308126f572618311e31568487f6134038bc88f1d59d64e0daa2ce37bc76f100"
                 *     }
                 */
                "application/json": components["schemas"]["SupersessionContent"];
            };
        };
        responses: {
            /** @description The entry changes nothing: it is there already. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
            /** @description The entry is new. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
        };
    };
    table: {
        parameters: {
            query?: {
                /**
                 * @description Only subjects with this prefix; a final `*` is optional. Default: all in the key's scope.
                 * @example Sema*
                 */
                subject?: string;
                /**
                 * @description Takes `subject` as one name instead of a prefix, unless it ends in `*`.
                 * @example false
                 */
                exact?: boolean;
                /** @description A name, or a prefix that ends in `*`, to have rows for. May be repeated, and takes the place of `subject`. */
                entity?: string[];
                /**
                 * @description Only rows that have a name, an alias or a label with every word of this text in it. Case and accents do not matter.
                 * @example glutide
                 */
                contains?: string;
                /** @description The id of an import. Only rows on which one of its sources has a current claim; the cells still weigh all sources. May be repeated. */
                imports?: string[];
                /** @description Only rows with a cell that has one of these verdicts, separated by commas. `open` stands for the cells that wait for a person. */
                verdict?: string;
                /** @description The predicate that `verdict` tests. Default: any column. */
                verdict_on?: string;
                /** @description A predicate to make a column of. May be repeated. Default: all that have an answer. Rows without an answer in these columns stay if any parameter selects rows, even `subject=*`. Otherwise a note counts them. */
                show?: string[];
                /**
                 * @description A condition, as for /v1/find. Repeat it for conditions that must all hold. Here and in `show` and `sort`, `advisory.severity` is the answer for `severity` of the subject that the answer for `advisory` refers to, if `advisory` has the type entity.
                 * @example [
                 *       "nausea_rate<30"
                 *     ]
                 */
                where?: string[];
                /**
                 * @description A predicate to sort by, descending with a leading `-`. Put `+` before a predicate that begins with `-`. `stemedb:label` sorts by the labels of the rows. Default: by subject.
                 * @example nausea_rate
                 */
                sort?: string;
                /**
                 * @description Adds to each cell the names of its sources, or its whole answer. In formats other than ndjson, both add columns of sources. A table with whole answers has no types, unless it is strict.
                 * @example sources
                 */
                with?: "sources" | "answers";
                /**
                 * @description ndjson has marks for whatever is incomplete. The others are files, which `strict` guards.
                 * @example ndjson
                 */
                format?: "ndjson" | "csv" | "parquet" | "xlsx";
                /**
                 * @description Adds a column of verdicts to each predicate. In ndjson, every cell has its verdict anyway.
                 * @example false
                 */
                verdicts?: boolean;
                /**
                 * @description Adds to each cell the values that are tied with it or stand against it, in a file as a column `PREDICATE.rivals`.
                 * @example false
                 */
                rivals?: boolean;
                /**
                 * @description Adds a column `SOURCE.id` for each source whose records a job has matched.
                 * @example false
                 */
                ids?: boolean;
                /**
                 * @description By default a file is refused if it would lose a value: an expired or truncated answer, or in Parquet a cell that does not fit the described type of its column. False accepts the loss. True refuses such a cell, and a time of day among dates, in every format. False turns the refusal of a likely typing error in a predicate into a note.
                 * @example false
                 */
                strict?: boolean;
                /**
                 * @description In CSV, leaves out the apostrophe before texts that a spreadsheet would run as formulas.
                 * @example false
                 */
                exact_csv?: boolean;
                /**
                 * @description The rows of a page. Default: all.
                 * @example 100
                 */
                limit?: number;
                /**
                 * @description With false, an unsorted page in ndjson does not count the rows after it, and its end says `at_least`.
                 * @example true
                 */
                total?: boolean;
                /** @description The `next_cursor` of the previous page, which is the number of entries to skip. */
                cursor?: string;
                /** @description Only subjects behind this name, which is the `next_after` of the previous page. Unlike `cursor`, it skips and repeats nothing if earlier subjects come or go. `total` and `cursor` then count from there. It cannot be combined with `sort`. */
                after?: string;
                /**
                 * @description The lens that ranks the values. It outranks the standing rules of the predicates. Without it, or with `default`, those apply, and otherwise the skeptic.
                 * @example skeptic
                 */
                lens?: string;
                /**
                 * @description Adds to each answer since when this database has given its value, as `since`, or else the cause as `since_unknown`. It cannot be combined with `as_of`.
                 * @example false
                 */
                since?: boolean;
                /**
                 * @description Current stages, separated by commas. Default: all but Deprecated and Rejected.
                 * @example Proposed,Approved
                 */
                lifecycle?: string;
                /** @description Claims of this epoch. */
                epoch?: string;
                /**
                 * @description Claims of this source class.
                 * @example Clinical
                 */
                source_class?: string;
                /** @description Claims that this agent signed. */
                agent_id?: string;
                /** @description Claims on this source. A plain list of claims leaves out the texts that only have its name. */
                source_hash?: string;
                /** @description Claims on the source with this text, such as a URL, and those of the texts with this name; instead of `source_hash`. */
                source?: string;
                /**
                 * @description Least stated confidence, before decay.
                 * @example 0.5
                 */
                min_confidence?: number;
                /**
                 * @description Shows superseded claims, claims on retracted sources, quarantined claims, or several of these.
                 * @example superseded,retracted,quarantined
                 */
                include?: string;
                /**
                 * @description Reads the question under every name of its subject; the explanation lists them.
                 * @example true
                 */
                aliases?: boolean;
                /**
                 * @description Numbers this far apart count as one value: a distance (0.5) or a part of the larger magnitude (1%).
                 * @example 1%
                 */
                tolerance?: string;
                /**
                 * @description A concept path does not contradict the paths below it, but counts for the strongest of them.
                 * @example false
                 */
                hierarchy?: boolean;
                /**
                 * @description How evidence ages, for the answer and for how contested it is: class, none, or a half-life as in 180d. Default: as the predicate's schema says; without one, only Community and Anecdotal claims that were not imported fade, and status and conflict_score ignore age.
                 * @example none
                 */
                decay?: string;
                /**
                 * @description What is one voice: a source, however many agents read it, or each agent on each source.
                 * @example sources
                 */
                voices?: "sources" | "agents";
                /** @description Only what was claimed, voted, corrected and settled by then, with confidences decayed to then. A time in the future applies the periods of validity of that time. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present for the current one. */
                as_of?: string;
                /** @description The state as it was committed by then. For a time that has passed, the answer never changes, but its history may expire. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present if that is sooner. */
                known_at?: string;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The table. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/vnd.apache.parquet": string;
                    "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet": string;
                    "application/x-ndjson": string;
                    "text/csv": string;
                };
            };
        };
    };
    extract: {
        parameters: {
            query?: {
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The passages, and the model's reply. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "passages": [
                 *         "52c61b4739fdac3e8c80ff52ad4ec8029c5951fee1d76a24d3aafebc294cb036"
                 *       ],
                 *       "agent_id": "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a"
                 *     }
                 */
                "application/json": components["schemas"]["ExtractRequest"];
            };
        };
        responses: {
            /** @description The messages, or the claims. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ExtractResponse"];
                };
            };
        };
    };
    prepareText: {
        parameters: {
            query?: {
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The text, in at most 1 MiB. A history may have 8 MiB and 100,000 messages, if its new messages have at most 1 MiB. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "messages": [
                 *         {
                 *           "speaker": "Mara",
                 *           "text": "I moved to Porto in May."
                 *         }
                 *       ],
                 *       "source": "chat",
                 *       "agent_id": "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a"
                 *     }
                 */
                "application/json": components["schemas"]["TextRequest"];
            };
        };
        responses: {
            /** @description The passages. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TextResponse"];
                };
            };
        };
    };
    trace: {
        parameters: {
            query?: {
                /**
                 * @description How far to follow the chain.
                 * @example 8
                 */
                depth?: number;
                /** @description Only what was claimed, voted, corrected and settled by then, with confidences decayed to then. A time in the future applies the periods of validity of that time. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present for the current one. */
                as_of?: string;
                /** @description The state as it was committed by then. For a time that has passed, the answer never changes, but its history may expire. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present if that is sooner. */
                known_at?: string;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path: {
                /**
                 * @description The hash of the claim, or its first 6 or more digits.
                 * @example 52c61b4739fdac3e8c80ff52ad4ec8029c5951fee1d76a24d3aafebc294cb036
                 */
                hash: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The answer. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TraceResponse"];
                };
            };
        };
    };
    endorse: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The entry. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "agent_id": "cecc1507dc1ddd7295951c290888f095adb9044d1b73d696e6df065d683bd4fc",
                 *       "endorsed": "6b79c57e6a095239282c04818e96112f3f03a4001ba97a564c23852a3f1ea5fc",
                 *       "weight": 1,
                 *       "timestamp": 1735689600,
                 *       "signature": "6ad09f32ead9363d188214753c90d80470c40a97960f07f66d130debd6acee044a5a100caff8e9178f8025404c3f73f3d62d8a5d01347d0ecf67cdc2f70d0b0d"
                 *     }
                 */
                "application/json": components["schemas"]["EndorsementContent"];
            };
        };
        responses: {
            /** @description The entry changes nothing: it is there already. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
            /** @description The entry is new. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
        };
    };
    seeds: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The entry. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "agents": []
                 *     }
                 */
                "application/json": components["schemas"]["SeedsContent"];
            };
        };
        responses: {
            /** @description The entry changes nothing: it is there already. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
            /** @description The entry is new. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
        };
    };
    trust: {
        parameters: {
            query?: {
                /**
                 * @description The predicate that the trust is for.
                 * @example nausea_rate
                 */
                predicate?: string;
                /** @description Only what was claimed, voted, corrected and settled by then, with confidences decayed to then. A time in the future applies the periods of validity of that time. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present for the current one. */
                as_of?: string;
                /** @description The state as it was committed by then. For a time that has passed, the answer never changes, but its history may expire. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present if that is sooner. */
                known_at?: string;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path: {
                /**
                 * @description The agent's public key.
                 * @example cecc1507dc1ddd7295951c290888f095adb9044d1b73d696e6df065d683bd4fc
                 */
                agent: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The answer. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TrustResponse"];
                };
            };
        };
    };
    verdicts: {
        parameters: {
            query?: {
                /**
                 * @description Only subjects with this prefix; a final `*` is optional. Default: all in the key's scope.
                 * @example Sema*
                 */
                subject?: string;
                /**
                 * @description Also counts the rows in groups, by their value for this predicate. Empty cells form a group, a tie counts under its first value, and lists are refused. It may pass through a reference, as in `advisory.severity`.
                 * @example nausea_rate
                 */
                by?: string;
                /**
                 * @description False turns the refusal of a likely typing error in a predicate into a note.
                 * @example true
                 */
                strict?: boolean;
                /** @description A name, or a prefix that ends in `*`, to have rows for. May be repeated, and takes the place of `subject`. */
                entity?: string[];
                /**
                 * @description Only rows that have a name, an alias or a label with every word of this text in it. Case and accents do not matter.
                 * @example glutide
                 */
                contains?: string;
                /** @description The id of an import. Only rows on which one of its sources has a current claim; the cells still weigh all sources. May be repeated. */
                imports?: string[];
                /** @description Only rows with a cell that has one of these verdicts, separated by commas. `open` stands for the cells that wait for a person. */
                verdict?: string;
                /** @description The predicate that `verdict` tests. Default: any column. */
                verdict_on?: string;
                /** @description A predicate to make a column of. May be repeated. Default: all that have an answer. Rows without an answer in these columns stay if any parameter selects rows, even `subject=*`. Otherwise a note counts them. */
                show?: string[];
                /**
                 * @description A condition, as for /v1/find. Repeat it for conditions that must all hold. Here and in `show` and `sort`, `advisory.severity` is the answer for `severity` of the subject that the answer for `advisory` refers to, if `advisory` has the type entity.
                 * @example [
                 *       "nausea_rate<30"
                 *     ]
                 */
                where?: string[];
                /**
                 * @description The lens that ranks the values. It outranks the standing rules of the predicates. Without it, or with `default`, those apply, and otherwise the skeptic.
                 * @example skeptic
                 */
                lens?: string;
                /** @description The state as it was committed by then. For a time that has passed, the answer never changes, but its history may expire. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present if that is sooner. */
                known_at?: string;
                /**
                 * @description Most entries in a list of the answer; totals count beyond it. A page of large entries has fewer, so only its cursor says whether it is the last.
                 * @example 100
                 */
                limit?: number;
                /** @description `next_cursor` of the page before. */
                cursor?: string;
                /** @description Waits at most this long for current figures. After that, the response has the last ones and says `outdated`, or has none and says `counting`, while the node counts on. Default: wait for current figures. */
                wait_ms?: number;
                /**
                 * @description linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied.
                 * @example linearizable
                 */
                consistency?: "linearizable" | "bounded" | "local";
                /** @description With bounded: seconds, or a duration such as 500ms; at most an hour. */
                max_stale?: string;
                /** @description Waits until the node has applied this log index; send the index of your write to read it back. */
                min_index?: number;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The counts. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["VerdictsResponse"];
                };
            };
        };
    };
    vote: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The entry. */
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "assertion_hash": "52c61b4739fdac3e8c80ff52ad4ec8029c5951fee1d76a24d3aafebc294cb036",
                 *       "agent_id": "cecc1507dc1ddd7295951c290888f095adb9044d1b73d696e6df065d683bd4fc",
                 *       "weight": 1,
                 *       "timestamp": 1735689600,
                 *       "signature": "134d8bedf0363d4cf37125af9c50df212cc5a212ca47e27862b044fd2c4baa8a73971e342305dad1ef9800502c2fc3f7d1d08d417f378f5fab46aa2400126209"
                 *     }
                 */
                "application/json": components["schemas"]["VoteContent"];
            };
        };
        responses: {
            /** @description The entry changes nothing: it is there already. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
            /** @description The entry is new. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AssertResponse"];
                };
            };
        };
    };
    watch: {
        parameters: {
            query?: {
                /**
                 * @description The position to continue after; by default now.
                 * @example 0
                 */
                after?: string;
                /** @description Unix seconds after `@`, RFC 3339, a date, a month or a year: starts with what was committed at or after then. Instead of `after`. */
                since?: string;
                /** @description The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same. */
                cluster_id?: string;
                /**
                 * @description Claims on this subject, or prefix with `*`; with `lens` the question's.
                 * @example Semaglutide
                 */
                subject?: string;
                /**
                 * @description Claims on this predicate.
                 * @example nausea_rate
                 */
                predicate?: string;
                /** @description With `all`, filters also select every event that may make a selected claim count or stop counting, and all erasures. Each event then names its `questions`. Use it to keep a copy. Not with `lens`. */
                events?: "all";
                /**
                 * @description Tell of changed answers only, under this lens. With `default`, the standing rules of the predicate apply.
                 * @example consensus
                 */
                lens?: string;
                /**
                 * @description Stages, separated by commas: without `lens` those that claims state, by default all; with it, as in a query.
                 * @example Proposed,Approved
                 */
                lifecycle?: string;
                /** @description Claims of this epoch. */
                epoch?: string;
                /**
                 * @description Claims of this source class.
                 * @example Clinical
                 */
                source_class?: string;
                /** @description Claims that this agent signed. */
                agent_id?: string;
                /** @description Claims on this source. A plain list of claims leaves out the texts that only have its name. */
                source_hash?: string;
                /** @description Claims on the source with this text, such as a URL, and those of the texts with this name; instead of `source_hash`. */
                source?: string;
                /**
                 * @description Least stated confidence, before decay.
                 * @example 0.5
                 */
                min_confidence?: number;
                /**
                 * @description With `lens` as in a query. Without it claims are told as they come in, when none is superseded yet.
                 * @example superseded,retracted,quarantined
                 */
                include?: string;
                /**
                 * @description Reads the question under every name of its subject; the explanation lists them.
                 * @example true
                 */
                aliases?: boolean;
                /**
                 * @description Numbers this far apart count as one value: a distance (0.5) or a part of the larger magnitude (1%).
                 * @example 1%
                 */
                tolerance?: string;
                /**
                 * @description A concept path does not contradict the paths below it, but counts for the strongest of them.
                 * @example false
                 */
                hierarchy?: boolean;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Events `change` (Event), `resolution` (ResolutionChange) and, last, `problem` (Problem). */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/event-stream": string;
                };
            };
        };
    };
}
