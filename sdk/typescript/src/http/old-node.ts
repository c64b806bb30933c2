// Telling from a refusal, and from a node's version, that the node is too old for a request.
import type { ApiError } from "../errors.js";

export const NODE_HEADER = "X-Stemedb-Node";

/** The second number of this SDK's version. */
const OWN_MINOR = 11;
const NOT_UNDERSTOOD = ["route_not_found", "method_not_allowed", "unknown_parameter", "unknown_field"];

/** Whether a node has refused something that a later version may have added. */
export function notUnderstood(refusal: ApiError, answer: Headers): boolean {
  return answer.has(NODE_HEADER) && NOT_UNDERSTOOD.includes(refusal.code);
}

/**
 * The version of a node, if that is lower than this SDK's. `told` is undefined if the node does not tell its version, as
 * for an API key with a scope.
 */
export function oldVersion(told: string | undefined): string | undefined {
  const minor = /^0\.(\d+)/.exec(told ?? "")?.[1];
  return minor !== undefined && Number(minor) < OWN_MINOR ? told : undefined;
}
