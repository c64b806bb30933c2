"""What schemathesis cannot learn from the OpenAPI document."""

import json
import re
from typing import Any

import schemathesis
from schemathesis import Case, CheckContext, HookContext, Response
from schemathesis.generation.meta import CoveragePhaseData
from schemathesis.specs.openapi.checks import negative_data_rejection, positive_data_acceptance

# The coverage phase varies one parameter and fills in all others. These have no value that
# goes with the rest, so they would have every request refused for the same reason.
ONLY_WHEN_VARIED = {
    "max_stale",
    "cursor",
    "cluster_id",
    "as_of",
    "known_at",
    "since",
    "until",
    "ends_before",
    "source",
    "from_index",
    "to_index",
    "import",
    "imports",
    "agent_name",
    "unchanged_since",
    "steps",
    "imported",
}

# Refusals, as "code field", by rules that the schemas do not express.
BEYOND_SCHEMAS = [
    # Signatures, the clock, and the rules of content.
    r"(unsigned|agent_ownerless|duplicate_signer|signature_\w+|timestamp_in_future) .*",
    r"(subject|predicate|object|vector|source|source_metadata|alias|epoch)_invalid .*",
    r"(supersession|endorsement|decision|api_key|import_step|key_change)_invalid .*",
    r"invalid_field ((agents|subjects|claims|erasures)\[\d+\]|reason|by|evidence.*)",
    # Strings with a syntax of their own.
    r"(bad_cursor|unknown_lens|batch_empty) .*|invalid_field decay",
    r"invalid_parameter (as_of|known_at|from|to|since|until|after|cursor|id|agent|name|subject)",
    r"invalid_parameter (lens|lifecycle|include|source_class|status|kind|where|sort|show|path)",
    r"invalid_parameter (person|ends_before)|invalid_field (decisions\[\d+\]\.)?valid_until",
    # Fields and parameters that need or exclude each other.
    r"invalid_parameter (max_stale|tolerance|hierarchy|explain|receipt|source|after_\w+)",
    r"invalid_parameter (imports?|imported|from_index|steps|unchanged_since|agent_name)",
    r"invalid_field (erasures|messages|texts|update|overrule|replaces|other_facts)",
    r"missing_parameter (max_stale|subject|predicate|where|agent_id|from)",
    r"missing_parameter (after|after_index|from_index|prefer)",
    r"missing_field (hash|hashes|source_hash|agent_id)|unknown_field supersessions",
    r"invalid_field (decisions\[\d+\]\.)?(basis|also|value)",
    # The id of a cluster may not be empty.
    r"missing_field export\.database",
    # Stored data: a prefix that does not end in / must be the scope of an API key.
    r"invalid_field (texts\.)?prefix",
]

# JSON Schema takes 1.0 and 1e30 for integers; the API wants digits, within 64 bits.
NO_PLAIN_INTEGER = r"cannot be a JSON number \d|is no unsigned \d+-bit integer"


def drop_what_a_context_refuses(case: Case[Any]) -> None:
    """A context has all facts of a scope, so it takes neither these filters nor a cursor."""
    if case.path == "/v1/search" and case.query.get("by") == "context":
        for name in {"predicate", "status", "cursor"} & set(case.query):
            del case.query[name]


@schemathesis.hook
def before_call(context: HookContext, case: Case[Any], **kwargs: object) -> None:
    phase = case.meta.phase.data if case.meta else None
    if isinstance(phase, CoveragePhaseData):
        for name in (ONLY_WHEN_VARIED - {phase.parameter}) & set(case.query):
            del case.query[name]
        for claim in case.body if isinstance(case.body, list) else [case.body]:
            if (
                isinstance(claim, dict)
                and claim.get("source")
                and claim.get("source_hash") == "0" * 64
            ):
                del claim["source_hash"]  # it would have to be the hash of source
                if claim.get("supersessions") == []:
                    del claim["supersessions"]
    # An erasure or a revocation could take away what other requests rely on.
    if case.path in ("/v1/erasures", "/v1/admin/revocations") and isinstance(case.body, dict):
        dry_run = case.body.get("dry_run")
        case.body["dry_run"] = True if dry_run is None or dry_run is False else dry_run
    # A log index that does not exist yet is waited for, and then rightly answered with 503.
    if re.fullmatch(r"[0-9]{2,}", str(case.query.get("min_index"))):
        case.query["min_index"] = 1
    drop_what_a_context_refuses(case)
    # A batch that follows a made-up claim waits for it, and is then rightly refused.
    predecessor = f"{case.query.get('after')} {case.query.get('after_index')}"
    if re.fullmatch(r"[0-9a-fA-F]{64} [0-9]+", predecessor):
        del case.query["after"], case.query["after_index"]


@schemathesis.check
def valid_requests_are_accepted(context: CheckContext, response: Response, case: Case[Any]) -> None:
    if response.status_code == 400 and response.content:
        problem = response.json()
        refusal = f"{problem['code']} {problem.get('field', '')}"
        if any(re.fullmatch(rule, refusal) for rule in BEYOND_SCHEMAS):
            return
        if re.search(NO_PLAIN_INTEGER, problem["detail"]):
            return
        # No schema can say that a parameter needs a field of the body.
        if "unchanged_since" in case.query and "needs an event id" in problem["detail"]:
            return
    positive_data_acceptance(context, response, case)


@schemathesis.check
def invalid_requests_are_refused(
    context: CheckContext, response: Response, case: Case[Any]
) -> None:
    if response.status_code == 413 or refuses_a_line(response, case) or is_lenient_form(case):
        return
    negative_data_rejection(context, response, case)


def refuses_a_line(response: Response, case: Case[Any]) -> bool:
    """A batch is answered with 200, and its claims or aliases are refused one by one."""
    is_batch = case.path.startswith("/v1/assert/") or case.path.endswith("/batch")
    if response.status_code != 200 or not is_batch:
        return False
    return any("code" in result for result in response.json().get("results", []))


def is_lenient_form(case: Case[Any]) -> bool:
    """The API takes null for an absent field, and 1, 0 or nothing for a boolean parameter."""
    parameters = case.operation.definition.raw.get("parameters", [])
    flags = [p["name"] for p in parameters if p["schema"]["type"] == "boolean"]
    has_null_field = '": null' in json.dumps(case.body, default=str)
    return has_null_field or any(str(case.query.get(flag)) in ("", "0", "1") for flag in flags)
