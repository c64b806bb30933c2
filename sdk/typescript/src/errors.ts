import { tlsRemedy } from "./http/tls.js";
import type { Schemas } from "./types.js";

/** The base of the SDK's errors. Branch on `code`, which is stable; the message is for people. */
export class StemeDBError extends Error {
  override name = "StemeDBError";

  constructor(
    readonly code: string,
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

/** Input that was refused before anything was sent, with the code that a node would give. */
export class ValidationError extends StemeDBError {
  override name = "ValidationError";

  constructor(
    code: string,
    readonly field: string,
    detail: string,
  ) {
    super(code, [code, field, detail].filter(Boolean).join(": "));
  }
}

export type Problem = Pick<Schemas["Problem"], "status" | "detail"> &
  Partial<Omit<Schemas["Problem"], "code">> & { code: string };

/** A node's refusal. `problem` is its problem document. */
export class ApiError extends StemeDBError {
  override name = "ApiError";
  readonly status: number;

  constructor(
    readonly problem: Problem,
    readonly endpoint: string,
    readonly retryAfterMs = 0,
  ) {
    const what = [problem.code, problem.field, problem.detail].filter(Boolean).join(": ");
    super(problem.code, problem.fix ? `${what}; ${problem.fix}` : what);
    this.status = problem.status;
  }
}

/** A node did not understand a request, and its `version` is older than this package. */
export class NodeTooOldError extends ApiError {
  override name = "NodeTooOldError";

  constructor(
    { problem, endpoint }: ApiError,
    readonly version: string,
  ) {
    super(problem, endpoint);
    this.message = `the node is too old for this request: ${endpoint} has version ${version}; upgrade it: ${this.message}`;
  }
}

/** No node answered. A write may still have been stored, and is safe to repeat. */
export class UnreachableError extends StemeDBError {
  override name = "UnreachableError";

  constructor(
    readonly endpoint: string,
    cause: unknown,
  ) {
    // Node's fetch only says "fetch failed" and keeps the reason one level down.
    const reason = (cause instanceof Error && cause.cause && messageOf(cause.cause)) || messageOf(cause);
    const remedy = tlsRemedy(cause);
    const message = remedy
      ? `no secure connection to ${endpoint}: ${String(reason).trim()}; ${remedy}`
      : `no answer from ${endpoint}: ${reason}; check the URL and that the node is running`;
    super("unreachable", message, { cause });
  }
}

/** A streamed answer has stopped before its last line. Another attempt may get all of it. */
export class BrokenOffError extends StemeDBError {}

/** A batch broke off. `results` covers the claims before that point; the others may not have been stored. */
export class BatchError extends StemeDBError {
  override name = "BatchError";

  constructor(
    readonly results: Schemas["BatchResult"][],
    cause: unknown,
  ) {
    const code = cause instanceof StemeDBError ? cause.code : "batch_interrupted";
    super(code, `the batch stopped at claim ${results.length + 1}: ${messageOf(cause)}`, { cause });
  }
}

/** A receipt or an export is damaged, incomplete or forged, or a node's plan for forgetting is faulty. */
export class VerificationError extends StemeDBError {
  override name = "VerificationError";

  constructor(message: string, options?: ErrorOptions) {
    super("verification_failed", message, options);
  }
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
