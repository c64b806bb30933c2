// Retracting or erasing a value, a question, a text or a scope, as the node has planned it.
import { warn } from "#platform";
import { ApiError, StemeDBError } from "../errors.js";
import { encodeClaim } from "../signing/claim.js";
import { cosign, signSupersession } from "../signing/sign.js";
import type { Value } from "../signing/value.js";
import type { Schemas } from "../types.js";
import type { Author } from "./author.js";
import { PASSAGE } from "./facts.js";
import { Checker } from "./forget-check.js";

export interface ForgetOptions {
  reason?: string;
  /** Removes the matching claims of every agent for good, withdrawn ones too. Needs an admin API key. */
  erase?: boolean;
}

export interface ForgetFactOptions extends ForgetOptions {
  /** Lets `erase` take the other facts of the messages that it erases. Without it, they fail it with `backs_other_facts`. */
  otherFacts?: boolean;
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
  /** After an erasure, the assistant's passages that repeat an erased value. */
  replies?: Schemas["RepeatingReply"][];
  /** There were too many passages to find all of those. */
  more_replies?: boolean;
  /** The claims that were derived from these and still count, if there are any. */
  conclusions?: StillStated[];
  /** There may be more of them. */
  more_conclusions?: boolean;
}

const MAX_ERASED_AT_ONCE = 500;
const NAMED_REPLIES = 10;
const BROUGHT_BACK = "the text that had outdated it was forgotten";

/** A checked record, without the claims that only the check needs. */
type Step = Omit<Schemas["ForgetRecord"], "claim" | "cause">;

/** What to forget. */
export type Selection = Omit<Schemas["ForgetRequest"], "agent_id">;

export const backsOtherFacts = (error: unknown): error is ApiError =>
  error instanceof ApiError && error.code === "backs_other_facts";

/** Returns a handler that gives the call which goes on in the refusal of an erasure that would take other facts. */
export function advising(call: string): (error: unknown) => never {
  return (error) => {
    if (!backsOtherFacts(error)) throw error;
    throw new ApiError({ ...error.problem, fix: `to erase them all, call ${call}` }, error.endpoint);
  };
}

/** Reads and checks all pages of the node's plan. It adds the subjects of retracted passages to `passages`. */
export async function readPlan({ client, scope, key }: Author, what: Selection, passages: string[] = []) {
  const request = { ...what, records: true, agent_id: key.agentId };
  const checker = new Checker(client, scope, request);
  const pages: Schemas["ForgetResponse"][] = [];
  const steps = new Map<string, Step>();
  do {
    const body = { ...request, cursor: pages.at(-1)?.next_cursor };
    const page = await client.request("post", "/v1/forget/prepare", { body });
    await checker.check(page);
    for (const { type, superseded, timestamp, replacement, claim } of page.records ?? []) {
      if (claim.predicate === PASSAGE) passages.push(scope.shownName(claim.subject));
      if (!steps.has(superseded)) steps.set(superseded, { type, superseded, timestamp, replacement });
    }
    pages.push({ ...page, records: [] });
  } while (pages.at(-1)?.next_cursor);
  return { pages, steps };
}

/** Adds the hashes of the claims that it has forgotten to `gone`, and the subjects of retracted passages to `passages`. */
export async function forget(
  author: Author,
  what: Selection,
  { reason, erase }: ForgetOptions,
  gone = new Set<string>(),
  passages: string[] = [],
): Promise<Forgotten> {
  const { client, scope } = author;
  const { pages, steps } = await readPlan(author, { ...what, erase }, passages);
  const all = (name: "claims" | "sources" | "texts") => [...new Set(pages.flatMap((page) => page[name] ?? []))];

  const claims = all("claims");
  if (erase && steps.size > 0) {
    // A refusal must come before any change.
    await client.request("post", "/v1/erasures", { body: { hashes: claims.slice(0, 1), dry_run: true } });
  }
  const restored: string[] = [];
  for (const step of steps.values()) restored.push(...(await send(author, step, reason)));

  const replies = [...new Map(pages.flatMap((page) => page.replies ?? []).map((each) => [each.hash, each])).values()];
  const repeated = erase || what.request ? { replies, more_replies: pages.some((page) => page.more_replies) } : {};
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
      "to erase one message, recall it and give it to forget with erase";
    const problem = `what was erased is still in the text ${texts}; ${advice}${namingReplies(repeated)}`;
    if (texts) warn(problem, "TextRemainsWarning");
  }

  for (const hash of claims) gone.add(hash);
  const stated = (name: "others" | "conclusions") => {
    const byHash = new Map(pages.flatMap((page) => page[name] ?? []).map((each) => [each.hash, each]));
    return [...byHash.values()].map(({ subject, object, denies = false, ...rest }) => ({
      ...rest,
      subject: scope.shownName(subject),
      value: scope.shownValue(object),
      denies,
    }));
  };
  const more = pages.some((page) => page.conclusions_truncated);
  const derived = conclusionsIfAny(stated("conclusions"), more);
  return { count: claims.length, others: stated("others"), texts: all("texts"), restored, ...repeated, ...derived };
}

export function conclusionsIfAny(conclusions: StillStated[], more_conclusions: boolean) {
  return conclusions.length > 0 || more_conclusions ? { conclusions, more_conclusions } : {};
}

function namingReplies({ replies = [], more_replies }: Pick<Forgotten, "replies" | "more_replies">): string {
  const named = replies.slice(0, NAMED_REPLIES).map(({ subject, hash }) => `${subject} (${hash.slice(0, 12)})`);
  const rest = replies.length > named.length ? ` and ${replies.length - named.length} more` : "";
  const found = named.length > 0 ? `; the assistant repeats it in ${named.join(", ")}${rest}` : "";
  return more_replies ? `${found}; there are too many passages to name every reply that repeats it` : found;
}

/** Checks the plan for the earlier words of edited messages, and returns the function that carries it out. */
export async function planOfEdits(author: Author, { id, replaced }: Schemas["TextResponse"]) {
  if (replaced)
    await new Checker(author.client, author.scope, { text: id, agent_id: author.key.agentId }).check(replaced);
  return async () => {
    for (const { type, superseded, timestamp, replacement } of replaced?.records ?? []) {
      await send(author, { type, superseded, timestamp, replacement }, "the message was edited");
    }
  };
}

/** Signs and stores one record, and returns the claim that counts again. One that cannot come back stops nothing. */
async function send({ client, key }: Author, { replacement, ...step }: Step, reason?: string): Promise<string[]> {
  const retracts = step.type === "Retracts";
  const by = replacement && encodeClaim(replacement).hash;
  const record = await signSupersession(key, { ...step, by, reason: retracts ? reason : BROUGHT_BACK });
  if (replacement && by) {
    const body = { ...(await cosign(key, replacement)), supersessions: [record] };
    const { status } = await client.request("post", "/v1/assert", { body });
    return status === "quarantined" ? [] : [by];
  }
  try {
    await client.supersede(record);
  } catch (error) {
    if (retracts || !(error instanceof StemeDBError && error.code === "not_owner")) throw error;
    return []; // an administrator has withdrawn it
  }
  return retracts ? [] : [step.superseded];
}
