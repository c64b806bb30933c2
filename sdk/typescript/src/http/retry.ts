// Which failures are worth another attempt, and how long to wait before it.
import { ApiError, BrokenOffError, UnreachableError } from "../errors.js";
import { tlsRemedy } from "./tls.js";

const FIRST_PAUSE_MS = 25;
const LONGEST_PAUSE_MS = 2000;
const LONGEST_RETRY_AFTER_MS = 30_000;

export function isTransient(error: unknown): boolean {
  if (!(error instanceof ApiError)) return error instanceof UnreachableError || error instanceof BrokenOffError;
  if (error.retryAfterMs > LONGEST_RETRY_AFTER_MS || error.code === "search_disabled") return false;
  return [502, 503, 504].includes(error.status) || (error.status === 429 && error.retryAfterMs > 0);
}

/** Whether the node said that it did not even try. */
export function hadNoEffect(error: unknown): boolean {
  return (
    error instanceof ApiError && error.status === 503 && !["outcome_unknown", "unexpected_answer"].includes(error.code)
  );
}

/** Whether a limit holds on every node alike. Of a rate, each node grants its own share. */
export function isLimitedEverywhere(error: unknown): boolean {
  return error instanceof ApiError && error.status === 429 && error.code !== "rate_limited";
}

export function isTlsFailure(error: unknown): boolean {
  return error instanceof UnreachableError && tlsRemedy(error.cause) !== undefined;
}

/** How long the node asked to wait, with jitter unless that would lose a part of a rate. */
export function askedPauseMs(error: unknown): number {
  if (!(error instanceof ApiError)) return 0;
  return error.retryAfterMs * (error.code === "rate_limited" ? 1 : 1 + Math.random() / 4);
}

/** Exponential backoff with jitter, and never less than a node asked for. */
export function pauseMs(earlierPauses: number, askedMs = 0): number {
  const backoff = Math.min(FIRST_PAUSE_MS * 2 ** earlierPauses, LONGEST_PAUSE_MS);
  return Math.max(backoff * (1 - Math.random() / 2), askedMs);
}

/** Reads a Retry-After header. Nodes send seconds; a proxy may send a date. */
export function retryAfterMs(header: string | null): number {
  if (!header) return 0;
  return /^\d+$/.test(header) ? 1000 * Number(header) : Math.max(Date.parse(header) - Date.now() || 0, 0);
}
