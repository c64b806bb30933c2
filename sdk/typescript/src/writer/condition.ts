// The condition of a write, and what a node says when it refuses such a write.
import { ApiError } from "../errors.js";
import { MAX_BYTES } from "../http/batch.js";
import { refuse, string } from "../signing/fields.js";
import type { Schemas } from "../types.js";
import type { Statement } from "./statement.js";

/** Makes a write conditional, and its rows one transaction. */
export interface Condition {
  /**
   * The `index` of a read or of a conditional write. If anything has changed since then what this signer says for this
   * source on any of the questions, nothing is stored. With 0, the signer must have said nothing there. Other sources
   * never conflict.
   */
  unchanged_since?: number;
  /** The cluster that the index is from, so that the write fails in any other. */
  cluster_id?: string;
}

/** Those of one log entry. */
const MAX_CLAIMS = 512;

/** Returns the condition among the options of a write, if it has one. */
export function conditionOf(options: Condition): Condition | undefined {
  // Other options are spelt like this, and a condition must not be lost to a slip.
  if ("unchangedSince" in options) refuse("unknown_field", "unchangedSince", "write unchanged_since");

  const { unchanged_since, cluster_id } = options;
  if (unchanged_since == null) {
    if (cluster_id == null) return undefined;
    refuse("missing_field", "unchanged_since", "cluster_id belongs to a condition; give both, or neither");
  }

  if (!Number.isSafeInteger(unchanged_since) || unchanged_since < 0) {
    refuse("invalid_field", "unchanged_since", "give the index of a read or of a conditional write");
  }
  if (cluster_id != null) string(cluster_id, "cluster_id");
  return { unchanged_since, cluster_id };
}

/** Refuses what cannot be one log entry. Only the node knows the exact size of its records. */
export function checkSize(statements: Statement[]): void {
  const claims = statements.reduce((sum, each) => sum + each.claims.length, 0);
  const bytes = statements.reduce((sum, each) => sum + each.size, 0);
  if (claims > MAX_CLAIMS || bytes > MAX_BYTES) {
    const detail = `a conditional write holds at most ${MAX_CLAIMS} values and 256 KiB`;
    refuse("too_large", "", `${detail}; write fewer rows at once`);
  }
}

/** Returns the statement and the reason for each claim that a node says would not count. */
export function uncounted(statements: Statement[], error: unknown): [Statement, Schemas["WhyNot"]][] {
  const lines = error instanceof ApiError ? (error.problem.lines ?? []) : [];
  const byLine = statements.flatMap((each) => each.claims.map(() => each));
  return lines.map(({ line, why_not }) => [byLine[line - 1] as Statement, why_not]);
}
