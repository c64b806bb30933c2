// Retracting or erasing a value, a question, a text or a scope.
import { warn } from "#platform";
import { StemeDBError } from "../errors.js";
import { encodeClaim } from "../signing/claim.js";
import { cosign } from "../signing/sign.js";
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
  /** The hashes of the claims that a text had updated, and that count again. */
  restored: string[];
}

const MAX_ERASED_AT_ONCE = 500;
const BROUGHT_BACK = { reason: "the text that had outdated it was forgotten" };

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
  const all = (name: "claims" | "sources" | "texts" | "restores") => [
    ...new Set(pages.flatMap((page) => page[name] ?? [])),
  ];

  const claims = all("claims");
  const resumed = new Map(pages.flatMap((page) => page.resumed ?? []).map((each) => [each.replaces?.[0] ?? "", each]));
  if (erase && all("restores").length + resumed.size > 0) {
    // A refusal must come before any change.
    await client.request("post", "/v1/erasures", { body: { hashes: claims.slice(0, 1), dry_run: true } });
  }
  // This comes first, since an erased update leads no second attempt to what it replaced.
  const restored: string[] = [];
  for (const hash of all("restores")) {
    try {
      await client.restore(key, hash, BROUGHT_BACK);
      restored.push(hash);
    } catch (error) {
      // What an administrator has withdrawn stays so.
      if (!(error instanceof StemeDBError && error.code === "not_owner")) throw error;
    }
  }
  for (const [old, { assertion }] of resumed) {
    const claim = await cosign(key, assertion);
    await client.correct(key, claim, old, BROUGHT_BACK);
    restored.push(encodeClaim(claim).hash);
  }

  if (erase) {
    // Sources go first, since only their claims lead a second attempt to them.
    for (const [name, hashes] of Object.entries({ sources: all("sources"), hashes: claims })) {
      for (let start = 0; start < hashes.length; start += MAX_ERASED_AT_ONCE) {
        const part = hashes.slice(start, start + MAX_ERASED_AT_ONCE);
        const body = { [name]: part, reason: reason || "forgotten on request" };
        await client.request("post", "/v1/erasures", { body });
      }
    }
    const texts = all("texts").join(", ");
    const advice =
      "forgetText with erase erases a whole text or conversation for good, with all its messages and claims; " +
      "to erase one message, see Forgetting in docs/use/texts.md";
    if (texts) warn(`what was erased is still in the text ${texts}; ${advice}`, "TextRemainsWarning");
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
  return { count: claims.length, others, texts: all("texts"), restored };
}
