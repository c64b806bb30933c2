// The period that a correction takes over from the claims that it replaces.
import type { ObjectValue } from "../signing/value.js";

interface Statement {
  object: ObjectValue;
  timestamp: number;
  source_metadata?: Record<string, unknown>;
}

/** When a claim holds, in milliseconds. `marks` say that in its metadata, and may be empty. */
export interface Period {
  start: number;
  end: number;
  marks: Record<string, unknown>;
}

const BOUND = /^\d{4}(-\d\d(-\d\d(T\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d))?)?)?$/;
const NONE: Period = { start: -Infinity, end: Infinity, marks: {} };

/** Reads a period as a node does, for which what is no time bounds nothing. */
export function periodOf({ source_metadata }: Pick<Statement, "source_metadata">): Period {
  const { valid_from, valid_until, update } = source_metadata ?? {};
  const start = timeOf(valid_from);
  const end = timeOf(valid_until);

  const marks: Period["marks"] = {};
  if (start !== undefined) marks.valid_from = valid_from;
  if (end !== undefined) marks.valid_until = valid_until;
  if (end !== undefined && update === true) marks.update = true; // so a context still names the standing value
  return { start: start ?? NONE.start, end: end ?? NONE.end, marks };
}

export function samePeriod(a: Period, b: Period): boolean {
  return a.start === b.start && a.end === b.end;
}

export function periodText({ marks: { valid_from, valid_until } }: Period): string {
  return [valid_from && `from ${valid_from}`, valid_until && `until ${valid_until}`].filter(Boolean).join(" ");
}

/**
 * The period of a claim that is singled out, up to where later claims took over. After "A from 2021" and "B from 2022",
 * the period of A is from 2021 until 2022.
 */
export function periodOfNamed(old: Statement, later: readonly Statement[]): Period {
  const period = periodOf(old);
  if (samePeriod(period, NONE)) return period;

  const begun = later.map(periodOrDate).filter(({ start }) => start > period.start);
  for (const after of begun.sort((a, b) => b.start - a.start)) {
    if (after.start < period.end && period.end <= after.end) {
      period.end = after.start;
      period.marks.valid_until = after.marks.valid_from;
    }
  }
  return period;
}

/**
 * The period for one of the claims of a correction that singles nothing out. A value that is stated again keeps its own.
 * Another one gets that of the newest claim that holds now, or else is yet to hold. In a list it gets one only if the
 * dropped values agree on it.
 */
export function periodOfCurrent(
  claim: Statement,
  claims: readonly Statement[],
  replaced: readonly Statement[],
): Period {
  const now = Date.now();
  const open = replaced.filter((old) => periodOf(old).end > now && denies(old) === denies(claim));
  const current = prefer(open, (old) => periodOf(old).start <= now);

  const candidates = claims.length === 1 ? current : [...current, ...open];
  const same = candidates.find((old) => sameValue(old, claim));
  if (same || claims.length === 1) return periodOf(same ?? current[0] ?? {});

  const dropped = prefer(current, (old) => !claims.some((each) => sameValue(each, old)));
  const [first = NONE, ...others] = dropped.map(periodOf);
  return others.every((other) => samePeriod(other, first)) ? first : NONE;
}

/** The claims that pass a test, or all if none does. */
function prefer(claims: readonly Statement[], test: (claim: Statement) => boolean): readonly Statement[] {
  return claims.some(test) ? claims.filter(test) : claims;
}

function periodOrDate(claim: Statement): Period {
  if (!samePeriod(periodOf(claim), NONE)) return periodOf(claim);
  const valid_from = new Date(claim.timestamp * 1000).toISOString().replace(".000", "");
  return periodOf({ source_metadata: { valid_from } });
}

function sameValue({ object: a }: Statement, { object: b }: Statement): boolean {
  return a.type === b.type && a.value === b.value;
}

function denies(claim: Statement): boolean {
  return claim.source_metadata?.denies === true;
}

function timeOf(bound: unknown): number | undefined {
  const text = typeof bound === "number" ? String(bound).padStart(4, "0") : String(bound).trim();
  const time = BOUND.test(text) ? Date.parse(text) : Number.NaN;
  return Number.isNaN(time) ? undefined : time;
}
