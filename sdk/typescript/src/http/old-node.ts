// Telling from a refusal, and from a node's version, that the node is too old for a request.
import type { ApiError } from "../errors.js";
import type { Schemas } from "../types.js";
import { CLUSTER_HEADER } from "./seen.js";

export const NODE_HEADER = "X-Stemedb-Node";

/** Nodes of this version understand every request of this package. */
const NEEDED = { major: 0, minor: 5 };
const NOT_UNDERSTOOD = ["route_not_found", "method_not_allowed", "unknown_parameter", "unknown_lens", "unknown_field"];

/** Whether a node has refused something that a later version may have added. */
export function notUnderstood(refusal: ApiError, answer: Headers): boolean {
  if (!answer.has(NODE_HEADER)) return false;
  // Before version 0.3, this was the code for an unknown route, and no answer named its cluster.
  if (refusal.code === "not_found") return !answer.has(CLUSTER_HEADER);
  return NOT_UNDERSTOOD.includes(refusal.code);
}

/** The version of a member, if it is too old. */
export function oldVersion(status: Schemas["Cluster"], name: string | null): string | undefined {
  const version = status.members.find(({ node }) => node === name)?.version ?? "";
  const numbers = /^(\d+)\.(\d+)/.exec(version);
  if (!numbers) return undefined;
  const [major, minor] = [Number(numbers[1]), Number(numbers[2])];
  return major < NEEDED.major || (major === NEEDED.major && minor < NEEDED.minor) ? version : undefined;
}
