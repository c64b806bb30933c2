// Retracting or erasing a value, a question, a text or a scope.
import type { Value } from "../signing/value.js";
import type { Schemas } from "../types.js";
import type { Author } from "./texts.js";

export interface ForgetOptions {
  reason?: string;
  /** Removes the matching claims of every agent for good, withdrawn ones too. Needs an admin API key. */
  erase?: boolean;
}

/** A claim that still says what was forgotten. */
export interface StillStated {
  hash: string;
  subject: string;
  predicate: string;
  value: Value;
  denies: boolean;
  source: string;
  agent_id: string;
}

export interface Forgotten {
  /** How many claims were retracted or erased. */
  count: number;
  /** Claims of other agents and, for a text, from other sources. */
  others: StillStated[];
  /** The ids of the texts that the claims were extracted from, which stay. */
  texts: string[];
}

const MAX_ERASED_AT_ONCE = 500;

export async function forget(
  { client, scope, key }: Author,
  what: Omit<Schemas["ForgetRequest"], "agent_id">,
  { reason, erase }: ForgetOptions,
): Promise<Forgotten> {
  const pages: Schemas["ForgetResponse"][] = [];
  do {
    const body = { ...what, erase, agent_id: key.agentId, cursor: pages.at(-1)?.next_cursor };
    pages.push(await client.request("post", "/v1/forget/prepare", { body }));
  } while (pages.at(-1)?.next_cursor);
  const all = (name: "claims" | "sources" | "texts") => [...new Set(pages.flatMap((page) => page[name] ?? []))];

  const claims = all("claims");
  if (erase) {
    // Sources go first, since only their claims lead a second attempt to them.
    for (const [name, hashes] of Object.entries({ sources: all("sources"), hashes: claims })) {
      for (let start = 0; start < hashes.length; start += MAX_ERASED_AT_ONCE) {
        const part = hashes.slice(start, start + MAX_ERASED_AT_ONCE);
        const body = { [name]: part, reason: reason || "forgotten on request" };
        await client.request("post", "/v1/erasures", { body });
      }
    }
  } else {
    for (const hash of claims) await client.retract(key, hash, { reason });
  }

  const stated = new Map(pages.flatMap(({ others }) => others).map((other) => [other.hash, other]));
  const others = [...stated.values()].map(({ subject, object, denies = false, ...rest }) => ({
    ...rest,
    subject: scope.shownName(subject),
    value: scope.shownValue(object),
    denies,
  }));
  return { count: claims.length, others, texts: all("texts") };
}
