// What Memory answers. `String(fact)` is a short text for a prompt, with stored text in quotes.
import { sourceHash } from "../signing/claim.js";
import type { Value } from "../signing/value.js";
import type { Schemas } from "../types.js";
import type { Question, Scope } from "./scope.js";

/** One value of a question, with its share of the support. */
export interface Candidate {
  value: Value;
  share: number;
  voices: number;
  /** Whether it is an answer. Several are if the predicate has many values. */
  holds: boolean;
}

/** One claim behind an answer. */
export interface Evidence {
  hash: string;
  value: Value;
  denies: boolean;
  /** The name of the source if the claim carries it, or else its hash. */
  source: string;
  source_class: Schemas["SourceClass"];
  agent_id: string;
  timestamp: number;
}

const show = (value: Value) => JSON.stringify(typeof value === "object" ? value.value : value);

/** The answer to one question, with the values that compete for it. */
export class Fact {
  readonly subject: string;
  readonly predicate: string;
  readonly status: "Unanimous" | "Agreed" | "Contested" | "Settled" | "Unknown";
  /** The settled value, or else the leading one. */
  readonly value: Value | undefined;
  readonly candidates: Candidate[];
  /** What the content defence found, such as `prompt_injection`. */
  readonly flags: string[];

  constructor(scope: Scope, answer: Schemas["SearchHit"] | Schemas["SkepticResponse"]) {
    const values = "top" in answer ? answer.top : answer.claims;
    const findings = "top" in answer ? answer.findings : answer.claims.flatMap((value) => value.findings ?? []);
    this.subject = scope.shownName(answer.subject);
    this.predicate = answer.predicate;
    this.candidates = values.map(({ object, share, voices, holds }) => ({
      value: scope.shownValue(object),
      share,
      voices,
      holds,
    }));
    this.flags = [...new Set(findings?.map(({ code }) => code))].sort();
    if (answer.settled) {
      this.status = "Settled";
      this.value = scope.shownValue(answer.settled.value);
    } else {
      this.status = values.length > 0 ? (answer.status as Fact["status"]) : "Unknown";
      this.value = this.candidates.find(({ holds }) => holds)?.value;
    }
  }

  /** Whether the sources disagree and nobody has settled the question. */
  get contested(): boolean {
    return this.status === "Contested";
  }

  toString(): string {
    if (this.value === undefined) return `${this.subject} ${this.predicate} is unknown`;
    const answer = show(this.value);
    let notes: string = this.status;
    if (this.candidates.some(({ value }) => show(value) !== answer)) {
      notes += `: ${this.candidates.map(({ value, share }) => `${show(value)} ${Math.round(100 * share)}%`).join(", ")}`;
    }
    if (this.flags.length > 0) notes += `; flagged as ${this.flags.join(", ")}`;
    return `${this.subject} ${this.predicate} = ${answer} (${notes})`;
  }
}

/** An answer with the reason for it and the newest claims on the question. */
export class Explanation extends Fact {
  readonly reason: string;
  readonly evidence: Evidence[];
  /** Near questions, if nothing answers this one. */
  readonly did_you_mean: Question[];

  constructor(scope: Scope, answer: Schemas["SkepticResponse"], claims: Schemas["Assertion"][]) {
    super(scope, answer);
    this.reason = answer.settled?.reason ?? answer.explanation.decision;
    this.evidence = claims.map((claim) => evidenceOf(scope, claim));
    this.did_you_mean = (answer.did_you_mean ?? []).flatMap(({ subject, predicate = answer.predicate }) =>
      subject && scope.contains(subject) ? [{ subject: scope.shownName(subject), predicate }] : [],
    );
  }

  override toString(): string {
    const evidence = this.evidence.map(
      ({ source, source_class, denies, value }) =>
        `${show(source)} (${source_class}) ${denies ? "denies" : "says"} ${show(value)}`,
    );
    const near = this.did_you_mean.map(({ subject, predicate }) => `did you mean ${subject} ${predicate}?`);
    return [super.toString(), ...evidence, ...near].join("\n  ");
  }
}

function evidenceOf(scope: Scope, claim: Schemas["Assertion"]): Evidence {
  const { source, denies } = claim.source_metadata ?? {};
  return {
    hash: claim.hash,
    value: scope.shownValue(claim.object),
    denies: denies === true,
    // Metadata can name any source; only the hash decides which one counts.
    source: typeof source === "string" && sourceHash(source) === claim.source_hash ? source : claim.source_hash,
    source_class: claim.source_class,
    agent_id: claim.signatures[0]?.agent_id ?? "",
    timestamp: claim.timestamp,
  };
}
