// What Memory.recall returns, and the block for a prompt that Memory.context gives.
import type { Client } from "../client.js";
import type { Schemas } from "../types.js";
import { cutToBudget, estimateTokens } from "./budget.js";
import { Fact } from "./facts.js";
import type { Scope } from "./scope.js";

/** The results of a search, best first. */
export type Recalled = Fact[] & {
  /** The words that match nothing in the scope. */
  readonly unmatched: string[];
  /** Counts the results beyond the limit too. */
  readonly total: number;
  /** Why results may be missing. */
  readonly warnings: string[];
};

/** Only what has a claim that meets all of these is recalled. Its answer still rests on all claims. */
export interface RecallFilters {
  /** The name of a source, or of texts. */
  source?: string;
  /** A name, an id, or "me". */
  agent?: string;
  /** The time of the claim or message, not that of storing it: a Date, Unix seconds, RFC 3339 or a day in UTC. */
  since?: Date | number | string;
  until?: Date | number | string;
}

export interface RecallOptions extends RecallFilters {
  /** The most results, by default 10. */
  limit?: number;
}

export interface ContextOptions extends RecallFilters {
  /** The most tokens that the block may take, by default 1,000. */
  budget?: number;
  /** Your model's count of the tokens in a text. The default is an estimate that errs on the high side. */
  countTokens?: (text: string) => number;
}

const DEFAULT_LIMIT = 10;
const MOST_FACTS = 1000;
const SHORTEST_FACT = 6; // tokens
const STOPPED_EARLY = "the search was truncated, so results may be missing; add words";

function parameters({ source, agent, since, until }: RecallFilters) {
  const time = (at: RecallFilters["since"]) =>
    typeof at === "string" || at === undefined ? at : `@${Math.floor(at instanceof Date ? +at / 1000 : at)}`;
  return {
    source,
    ...(/^[0-9a-f]{64}$/.test(agent ?? "") ? { agent_id: agent } : { agent_name: agent }),
    ...((since ?? until) !== undefined && { since: time(since), until: time(until), time: "stated" as const }),
  };
}

async function search(
  client: Client,
  scope: Scope,
  words: string,
  by: "recall" | "context",
  { limit = DEFAULT_LIMIT, ...filters }: RecallOptions,
): Promise<Schemas["SearchResponse"]> {
  const subject = scope.prefix ? `${scope.prefix}*` : undefined;
  const q = words.replace(/[\p{Cs}\0]/gu, " ").trim() || undefined;
  return client.search({ ...parameters(filters), q, subject, limit, by });
}

function recalled(scope: Scope, found: Schemas["SearchResponse"]): Recalled {
  const facts = found.hits.map((hit) => {
    const { subject, predicate, status, answer = { subject, predicate, status } } = hit;
    return new Fact(scope, answer, hit.top, hit);
  });
  // These are not enumerable, so that the result still equals a plain array.
  return Object.defineProperties(facts, {
    unmatched: { value: found.unmatched ?? [] },
    total: { value: found.total },
    warnings: { value: found.warnings ?? [] },
  }) as Recalled;
}

export async function recall(client: Client, scope: Scope, words: string, options: RecallOptions): Promise<Recalled> {
  const found = await search(client, scope, words, "recall", options);
  const results = recalled(scope, found);
  if (found.truncated && found.next_cursor && results.length < (options.limit ?? DEFAULT_LIMIT)) {
    results.warnings.push(STOPPED_EARLY);
  }
  return results;
}

export async function context(
  client: Client,
  scope: Scope,
  words: string,
  { budget = 1000, countTokens = estimateTokens, ...filters }: ContextOptions,
): Promise<string> {
  const limit = Math.max(1, Math.min(Math.floor(budget / SHORTEST_FACT), MOST_FACTS));
  const found = await search(client, scope, words, "context", { ...filters, limit });
  return cutToBudget(found.context ?? { notes: [], sections: [] }, budget, countTokens);
}
