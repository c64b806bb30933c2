// What Memory answers. `String(fact)` is a short text for a prompt, with stored text in quotes.
import { sourceHash } from "../signing/claim.js";
import type { Value } from "../signing/value.js";
import type { Schemas } from "../types.js";
import type { Question, Scope } from "./scope.js";

export const PASSAGE = "stemedb:passage";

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
  /** Set if the answer lists its value as one that held before. */
  previous?: boolean;
  /** Set if it was drawn from a message that has a name. */
  speaker?: string;
}

/** One value of an answer, with the names of its strongest sources. */
export interface SourcedValue {
  value: Value;
  /** Whether it stands for "not value". */
  denied: boolean;
  /** With its unit, and with "not" if it is denied. */
  text: string;
  sources: string[];
  /** Who has said it, by source. Set if a message had a name. */
  speakers?: Record<string, string>;
  /**
   * For each of the sources, what the node says of it: `signers`, and `cited` if its name is a title and not what was
   * signed. It is not enumerable, so it stays out of comparisons and of JSON for a prompt.
   */
  readonly citations?: Schemas["AnswerSource"][];
}

/** An Answer. A search hit that nothing answers has only the first three. */
type Answer = Pick<Schemas["Answer"], "subject" | "predicate"> & { status: string } & Partial<
    Omit<Schemas["Answer"], "status">
  >;
type Values = (Schemas["SearchValue"] & { findings?: Schemas["Finding"][] })[];

/** Quotes a value, with the line breaks escaped that JSON leaves as they are. */
export const show = (value: Value) =>
  JSON.stringify(typeof value === "object" ? value.value : value).replace(
    /[\u0085\u2028\u2029]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );

/** Quotes the text of some values, unless they are all numbers or booleans. */
const words = (text: string, values: SourcedValue[]) =>
  values.every(({ value }) => typeof value === "number" || typeof value === "boolean") ? text : show(text);

const speakerIn = (speaker: unknown, source: string): string =>
  show(typeof speaker === "string" ? `${speaker} in ${source}` : source);

const originsOf = ({ sources, speakers }: SourcedValue): string[] =>
  sources.map((source) => speakerIn(speakers?.[source], source));

const from = (origins: string[]) => (origins.length > 0 ? [`from ${origins.join(" and ")}`] : []);

function speakersOf(sources: Schemas["AnswerSource"][]): Pick<SourcedValue, "speakers"> {
  const named = sources.flatMap(({ name, speaker }) => (speaker ? [[name, speaker]] : []));
  return named.length > 0 ? { speakers: Object.fromEntries(named) } : {};
}

function unscoped(scope: Scope, text: string, { shown = [], against = [], compatible = [], previously = [] }: Answer) {
  const listed = [...shown, ...against, ...compatible, ...previously];
  const subjects = listed.flatMap(({ value }) => (value.type === "Reference" ? [value.value] : []));
  return scope.shownText(text, subjects);
}

/** The answer to one question, as the node gave it. */
export class Fact {
  readonly subject: string;
  readonly predicate: string;
  /** Such as "20 mg", "peanuts, soy" or "not flu". */
  readonly text: string;
  readonly verdict: NonNullable<Schemas["Answer"]["verdict"]>;
  /** The values that answer the question, a decided one first. */
  readonly shown: SourcedValue[];
  readonly against: SourcedValue[];
  readonly previously: SourcedValue[];
  /** What the newest evidence says, if it contradicts the answer. */
  readonly newer: Value | undefined;
  /** The source that gave the answer because a standing rule prefers it. */
  readonly preferred: string | undefined;
  /** Whether there are further values, or claims that were not read. */
  readonly incomplete: boolean;
  readonly status: "Unanimous" | "Agreed" | "Contested" | "Settled" | "Quoted" | "Unknown";
  /** The first shown value, unless that is denied. */
  readonly value: Value | undefined;
  readonly candidates: Candidate[];
  /** What the content defence found, such as `prompt_injection`. */
  readonly flags: string[];
  /** The day of the newest claim for what is shown, in UTC, such as "2031-05-08". */
  readonly date: string | undefined;
  /** The value that the words of a search matched best, and the part that it plays in the answer. */
  readonly matched: SourcedValue | undefined;
  readonly standing: Schemas["SearchHit"]["standing"];
  /** Whether the result stands for that value only, as one of many. */
  readonly alone: boolean;
  /** The prefix that was taken off the subject. */
  readonly scope: string;
  /** For a passage: the current answers to the claims that were drawn from it. */
  readonly drawn: { standing: Schemas["Drawn"]["standing"]; answer: Fact }[];
  /** What the next speaker said, if this is a passage that asks something. */
  readonly reply: Fact[];

  constructor(scope: Scope, answer: Answer, values: Values, hit?: Partial<Schemas["SearchHit"]>) {
    const sourced = (list: Schemas["AnswerValue"][] = []) =>
      list.map(({ value, denied = false, text, sources }): SourcedValue => {
        const shown = {
          value: scope.shownValue(value),
          denied,
          text: unscoped(scope, text, answer),
          sources: sources.map(({ name }) => name),
          ...speakersOf(sources),
        };
        return Object.defineProperty(shown, "citations", { value: sources });
      });
    this.subject = scope.shownName(answer.subject ?? "");
    this.predicate = answer.predicate;
    this.text = unscoped(scope, answer.text ?? "", answer);
    this.verdict = answer.verdict ?? "none";
    this.shown = sourced(answer.shown);
    this.against = sourced(answer.against);
    this.previously = sourced(answer.previously);
    this.newer = answer.newer && scope.shownValue(answer.newer);
    this.preferred = answer.rule?.prefer;
    this.incomplete = Boolean(answer.unlisted || answer.truncated);
    const [first] = this.shown;
    const status = first && answer.status !== "NoClaims" ? (answer.status as Fact["status"]) : "Unknown";
    this.status = answer.settled ? "Settled" : status;
    this.value = first?.denied ? undefined : first?.value;
    this.candidates = values.map(({ object, share, voices, holds }) => ({
      value: scope.shownValue(object),
      share,
      voices,
      holds,
    }));
    const findings = [answer, ...values].flatMap((part) => part.findings ?? []);
    this.flags = [...new Set(findings.map(({ code }) => code))].sort();
    const newest = hit?.newest ?? Math.max(0, ...(answer.shown ?? []).map(({ newest }) => newest));
    this.date = newest > 0 ? new Date(1000 * newest).toISOString().slice(0, 10) : undefined;
    [this.matched] = sourced(hit?.value && [hit.value]);
    this.standing = hit?.standing;
    this.alone = hit?.alone ?? false;
    this.scope = scope.prefix;
    this.drawn = (hit?.drawn ?? []).map((each) => ({ ...each, answer: new Fact(scope, each.answer, []) }));
    this.reply = (hit?.reply ?? []).map((each) => new Fact(scope, each.answer, [], each));
  }

  /** Whether this is a passage of a remembered text, which `text` then holds. */
  get passage(): boolean {
    return this.predicate === PASSAGE;
  }

  /** The names of the strongest sources of the shown values. */
  get sources(): string[] {
    return [...new Set(this.shown.flatMap(({ sources }) => sources))];
  }

  /** Whether the sources disagree and nobody has settled the question. */
  get contested(): boolean {
    return this.status === "Contested";
  }

  /** `dated` is the form for a block of context, which has the date and quotes the names too. */
  toString({ dated = false } = {}): string {
    const question = [this.subject, this.predicate].map(dated ? show : String).join(" ");
    if (this.shown.length === 0 && !this.matched) return `${question} is unknown`;
    const sourced = (value: SourcedValue) => [words(value.text, [value]), ...from(originsOf(value))].join(" ");
    const notes: string[] = [this.verdict, ...from([...new Set(this.shown.flatMap(originsOf))])];
    if (this.preferred) notes.push(`a rule prefers ${show(this.preferred)}`);
    if (this.date && (dated || this.passage)) notes.push(this.date);
    if (this.matched && this.standing === "compatible") notes.push(`compatible: ${sourced(this.matched)}`);
    for (const label of ["against", "previously"] as const) {
      const others = this[label].map(sourced);
      if (others.length > 0) notes.push(`${label}: ${others.join(", ")}`);
    }
    if (this.newer !== undefined) notes.push(`the newest evidence says ${show(this.newer)}`);
    if (this.incomplete) notes.push("more is not listed");
    if (this.flags.length > 0) notes.push(`flagged as ${this.flags.join(", ")}`);
    for (const { standing, answer } of this.drawn) {
      notes.push(`${standing === "outdated" ? "now" : standing}: ${answer.toString({ dated })}`);
    }
    notes.push(...this.reply.map((each) => `reply: ${each.toString({ dated })}`));
    const text = this.shown.length > 0 ? words(this.text, this.shown) : "nothing";
    return `${this.passage ? "passage" : `${question} =`} ${text} (${notes.join("; ")})`;
  }
}

/** An answer with the reason for it and the newest claims on the question. */
export class Explanation extends Fact {
  /** That of the decision, if there is one. */
  readonly reason: string;
  readonly evidence: Evidence[];
  /** Near questions, if nothing answers this one. */
  readonly did_you_mean: Question[];
  /** On other spellings of the question. */
  readonly notes: string[];

  constructor(
    scope: Scope,
    answer: Schemas["AnswerResponse"],
    values: Values,
    claims: Schemas["Assertion"][],
    notes: string[],
  ) {
    super(scope, answer, values);
    const questions = (list: Schemas["Suggestion"][] = []) =>
      list.flatMap(({ subject, predicate = answer.predicate }) =>
        subject && scope.contains(subject) ? [{ subject: scope.shownName(subject), predicate }] : [],
      );
    this.reason = answer.settled?.reason ?? unscoped(scope, answer.reason ?? "", answer);
    this.evidence = claims.map((claim) => evidenceOf(scope, claim, answer));
    this.did_you_mean = questions(answer.did_you_mean);
    const others = questions(answer.other_spellings).map(
      ({ subject, predicate }) => `claims on ${show(subject)} ${show(predicate)} are not part of this answer`,
    );
    this.notes = [...notes, ...others];
  }

  override toString(): string {
    const reason = this.status === "Settled" ? `decided: ${show(this.reason)}` : this.reason;
    const evidence = this.evidence.map(({ source, speaker, source_class, denies, previous, value }) => {
      const says = previous ? "previously said" : "says";
      return `${speakerIn(speaker, source)} (${source_class}) ${denies ? "denies" : says} ${show(value)}`;
    });
    const near = this.did_you_mean.map(({ subject, predicate }) => `did you mean ${subject} ${predicate}?`);
    return [super.toString(), ...(this.shown.length > 0 ? [reason] : []), ...evidence, ...near, ...this.notes].join(
      "\n  ",
    );
  }
}

function evidenceOf(scope: Scope, claim: Schemas["Assertion"], { previously = [] }: Answer): Evidence {
  const { source, denies, text, "stemedb:speaker": speaker } = claim.source_metadata ?? {};
  const previous = previously
    .flatMap(({ value, sources }) => [value, ...sources.map(({ wrote }) => wrote)])
    .some(({ type, value }) => type === claim.object.type && value === claim.object.value);
  return {
    hash: claim.hash,
    value: scope.shownValue(claim.object),
    denies: denies === true,
    // Metadata can name any source; only the hash decides which one counts. A text has no other name.
    source:
      typeof source === "string" &&
      (sourceHash(source) === claim.source_hash || text === claim.source_hash.slice(0, 16))
        ? source
        : claim.source_hash,
    source_class: claim.source_class,
    agent_id: claim.signatures[0]?.agent_id ?? "",
    timestamp: claim.timestamp,
    ...(previous && denies !== true && { previous }),
    ...(typeof speaker === "string" && { speaker }),
  };
}
