import { type ApiError, StemeDBError } from "../errors.js";
import type { Schemas } from "../types.js";
import type { Statement } from "./statement.js";

type Line = Schemas["BatchResult"];

/** What became of a row. */
export interface Written {
  /** It is `exists` only if nothing of the row was new. */
  status: Line["status"];
  /** The hash of the claim for the first value. */
  hash: string;
  /** One for each distinct value. If the row was signed twice, those of the first try follow. */
  hashes: string[];
  /** A log index at which reads see the row. It is safe for `unchanged_since` only if this write was conditional. */
  index: number;
  /** Whether the source said just this when the row was committed. */
  counts: boolean;
  why_not?: Schemas["WhyNot"];
  /** The signer's denials and announced periods that stay. */
  standing: Schemas["StandingClaim"][];
  /** Those of the node, such as that the row is not preferred because another key signs its source's editions. */
  warnings?: Schemas["NameWarning"][];
  /** The result of the first value that was refused or quarantined. */
  failure?: Line;
}

/** A writer could not store all rows. `results` has a result for each row, up to a request that failed. */
export class WriteError extends StemeDBError {
  override name = "WriteError";
  /** The numbers of the rows that were stored, from 0. */
  readonly stored: number[];

  constructor(
    code: string,
    message: string,
    readonly results: Written[],
    options?: ErrorOptions,
  ) {
    const stored = results.flatMap(({ failure }, row) => (failure ? [] : [row]));
    super(code, `${message} (rows stored: ${stored.length})`, options);
    this.stored = stored;
  }
}

/** A conditional write has stored nothing, because `questions` have changed since its index. Read them again. */
export class ChangedSinceError extends WriteError {
  override name = "ChangedSinceError";
  readonly questions: { subject: string; predicate: string }[];

  constructor(cause: ApiError) {
    super(cause.code, cause.message, [], { cause });
    this.message = cause.message;
    this.questions = cause.problem.questions ?? [];
  }
}

/** Joins the results of the claims of one row. */
export function writtenOf({ hashes }: Statement, lines: Line[], index: number): Written {
  const standing = lines[0]?.standing ?? [];
  const result: Written = { status: "exists", hash: hashes[0] as string, hashes, index, counts: false, standing };
  if (lines[0]?.warnings) result.warnings = lines[0].warnings;

  for (const line of lines) {
    if (!result.failure && line.status !== "exists") result.status = line.status;
    if (line.status === "refused" || line.status === "quarantined") result.failure ??= line;
    if (line.why_not) result.why_not ??= line.why_not;
  }
  return result;
}

/** Decides whether a row counts. Unlike the node, a writer knows who has chosen the date. */
export function conclude(statement: Statement, result: Written): void {
  const why = result.why_not;
  if (why?.reason === "newer_statement" || why?.reason === "slower_clock") {
    if (!statement.dated) {
      delete result.why_not; // replaced during this call, which is a success
    } else if ((why.wins_at ?? 0) > statement.timestamp) {
      why.reason = "later_date";
    }
  }

  result.counts = !result.why_not && !result.failure;
}

/** Says why a claim was refused or quarantined. */
export function explain({ status, findings = [], field, detail, fix }: Line): string {
  if (status === "quarantined") {
    const found = findings.map(({ code }) => code).join(" ");
    return `the content defence keeps it out of answers [${found}]; have a reviewer approve it`;
  }

  const problem = [field, detail].filter(Boolean).join(": ");
  return fix ? `${problem}; ${fix}` : problem;
}
