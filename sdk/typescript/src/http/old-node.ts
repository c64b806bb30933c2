// Telling from a refusal, and from a node's version, that the node is too old for a request.
import { ApiError } from "../errors.js";
import { CLUSTER_HEADER } from "./seen.js";

export const NODE_HEADER = "X-Stemedb-Node";

/** Nodes of version 0.5 understand every request but `LATER_PARAMETERS`, and those of 0.4 know every lens. */
const MINOR_FOR_REQUESTS = 5;
const MINOR_FOR_LENSES = 4;
/** The last version that refuses a query parameter, by its path and name. */
const LATER_PARAMETERS = new Map([
  ["/v1/assert/batch?standing", "0.6"],
  ["/v1/assert/batch?unchanged_since", "0.7"],
  ["/v1/assert/batch?cluster_id", "0.7"],
  ["/v1/answer?previously", "0.7"],
]);
const NOT_UNDERSTOOD = ["route_not_found", "method_not_allowed", "unknown_parameter", "unknown_lens", "unknown_field"];

/** Whether a node has refused something that a later version may have added. */
export function notUnderstood(refusal: ApiError, answer: Headers): boolean {
  if (!answer.has(NODE_HEADER)) return false;
  // Before version 0.3, this was the code for an unknown route, and no answer named its cluster.
  if (refusal.code === "not_found") return !answer.has(CLUSTER_HEADER);
  return NOT_UNDERSTOOD.includes(refusal.code);
}

/**
 * The version of a node, if that accounts for a refusal. `told` is undefined if the node does not tell its version, as
 * for an API key with a scope.
 */
export function oldVersion(told: string | undefined, path: string, refusal: ApiError): string | undefined {
  const last = LATER_PARAMETERS.get(`${path}?${refusal.problem.field ?? ""}`);
  if (last && refusal.code === "unknown_parameter") return told || `${last} or older`;
  if (!told) return cannotPlanForgetting(path, refusal) ? "0.4 or older" : undefined;
  const needed = refusal.code === "unknown_lens" ? MINOR_FOR_LENSES : MINOR_FOR_REQUESTS;
  const minor = /^0\.(\d+)/.exec(told)?.[1];
  return minor !== undefined && Number(minor) < needed ? told : undefined;
}

/** Whether a refusal is one that only nodes before version 0.5 give. */
function cannotPlanForgetting(path: string, { code, problem }: ApiError): boolean {
  return path === "/v1/forget/prepare" && code === "unknown_field" && problem.field === "records";
}

/** The items of a stream, or those of the fallback if the node does not know one of the first request's parameters. */
export async function* unlessParameterIsUnknown<T>(
  stream: AsyncGenerator<T>,
  fallback: AsyncGenerator<T>,
): AsyncGenerator<T> {
  try {
    yield* stream;
  } catch (error) {
    if (!(error instanceof ApiError) || error.code !== "unknown_parameter") throw error;
    yield* fallback;
  }
}
