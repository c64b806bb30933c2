// What Memory.follow answers. `String(followed)` is a short text for a prompt, with stored text in quotes.
import type { Value } from "../signing/value.js";
import type { Schemas } from "../types.js";
import { Fact, show } from "./facts.js";
import type { Scope } from "./scope.js";

type Verdict = Schemas["Chain"]["verdict"];

/** One step of a chain. */
export interface Hop {
  start: string;
  predicate: string;
  backwards: boolean;
  /** Where it leads, unless it leads nowhere or to a denial. */
  value: Value | undefined;
  /** With its unit, and with "not" if it is denied. */
  text: string;
  verdict: Verdict;
  /** Whether it takes a value that lost. */
  rival: boolean;
  /** The answer that it rests on, unless nothing is claimed. */
  fact: Fact | undefined;
}

/** One way along a path, up to the first hop that leads nowhere. */
export interface Chain {
  hops: Hop[];
  /** That of the weakest hop. */
  verdict: Verdict;
  rival: boolean;
}

/** Where a path leads. */
export class Followed {
  /** The ends of the chains that take no rival. */
  readonly text: string;
  /** The weakest of those chains, or `none`. */
  readonly verdict: Verdict;
  readonly chains: Chain[];
  /** Whether there may be further chains. */
  readonly incomplete: boolean;
  readonly notes: string[];

  constructor(scope: Scope, found: Schemas["FollowResponse"], notes: string[]) {
    const all = found.chains.flatMap(({ hops }) => hops);
    const subjects = [
      ...new Set(all.flatMap(({ from, to }) => (to?.type === "Reference" ? [from, to.value] : [from]))),
    ];
    const shown = ({ from, predicate, backwards, to, text = "", denied, verdict, rival, answer }: Schemas["Hop"]) => ({
      start: scope.shownName(from),
      predicate,
      backwards: backwards ?? false,
      value: to && !denied ? scope.shownValue(to) : undefined,
      text: to?.type === "Reference" ? scope.shownText(text, subjects) : text,
      verdict,
      rival: rival ?? false,
      fact: answer && new Fact(scope, answer, []),
    });
    this.text = scope.shownText(found.text, subjects);
    this.verdict = found.verdict;
    this.chains = found.chains.map(({ hops, verdict, rival = false }) => ({ hops: hops.map(shown), verdict, rival }));
    this.incomplete = Boolean(found.truncated || found.next_cursor);
    this.notes = [...notes, ...(found.notes ?? []).map((note) => scope.shownText(note, subjects))];
  }

  toString(): string {
    const stop = (text = "") => (text ? show(text) : "nothing");
    const chains = this.chains.map(({ hops, verdict, rival }) => {
      const way = [hops[0]?.start, ...hops.map(({ text }) => text)].map(stop).join(" > ");
      return `${rival ? "if the rival is right: " : ""}${way} (${verdict})`;
    });
    const more = this.incomplete ? ["more is not listed"] : [];
    return [`${stop(this.text)} (${this.verdict})`, ...chains, ...more, ...this.notes].join("\n  ");
  }
}
