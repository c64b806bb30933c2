// Storing a claim in place of others.
import { ApiError } from "../errors.js";
import { encodeClaim, type SignedClaim } from "../signing/claim.js";
import type { Signer } from "../signing/key.js";
import { cosign, signSupersession } from "../signing/sign.js";
import type { Query, Schemas } from "../types.js";
import type { CallOptions } from "./transport.js";

/** A claim with the name of its source, which is sent but not signed. */
export type NamedClaim = SignedClaim & { source?: string };

type Stored = Schemas["AssertResponse"];

/** The methods of the client that a correction calls. */
interface Client {
  assert(claim: SignedClaim, options?: CallOptions): Promise<Stored>;
  get(hash: string, query: undefined, options: CallOptions): Promise<Schemas["AssertionDetail"]>;
  all(query: Query<"/v1/query">, options: CallOptions): AsyncIterable<Schemas["Assertion"]>;
}

interface Correction {
  key: Signer;
  claim: NamedClaim;
  targets: readonly string[];
  reason?: string;
}

// Marks in source_metadata
export const EVENT = "stemedb:event";
export const COMPLETE = "stemedb:complete";
export const LIST = "stemedb:list";

export function hashOf({ source: _name, ...signed }: NamedClaim): string {
  return encodeClaim(signed).hash;
}

/** Sends a correction, and signs it anew if it goes back to a claim that was stored before. */
export async function correct(client: Client, correction: Correction, options: CallOptions): Promise<Stored> {
  const { key } = correction;
  const [target] = correction.targets;
  const cosigned = correction.claim.signatures.some(({ agent_id }) => agent_id !== key.agentId);
  if (!target || cosigned) return sendCorrection(client, correction, options);

  const claim = await takePlace(client, correction, target, options);
  const result = await sendCorrection(client, { ...correction, claim }, options);
  if (!(await goesBack(client, claim, target, result, options))) return result;

  // The mark follows from the call, so that repeating it stores no further claim.
  const marked = await withEvent(key, claim, target.slice(0, 16));
  return sendCorrection(client, { ...correction, claim: marked }, options);
}

/** Sends one request, and logs no warning. */
export async function sendCorrection(
  client: Client,
  { key, claim, targets, reason }: Correction,
  options?: CallOptions,
): Promise<Stored> {
  const by = hashOf(claim);
  const supersessions = [];
  for (const superseded of targets) {
    supersessions.push(await signSupersession(key, { superseded, by, type: "Replaces", reason }));
  }
  const body = targets.length > 0 ? { ...claim, supersessions } : claim;
  return client.assert(body, { ...options, warn: false });
}

/** Signs a copy that a node takes for a new claim. */
export function withEvent(key: Signer, claim: NamedClaim, event: string, notBefore = 0): Promise<NamedClaim> {
  return withMarks(key, { ...claim, timestamp: Math.max(claim.timestamp, notBefore) }, { [EVENT]: event });
}

/** Signs a copy with further names in its metadata. */
export async function withMarks(key: Signer, { source, ...claim }: NamedClaim, marks: object): Promise<NamedClaim> {
  const source_metadata = { ...claim.source_metadata, ...marks };
  return { ...(await cosign(key, { ...claim, source_metadata })), source };
}

/**
 * Marks the correction of what a writer has set. If it replaces all of that, it is complete too, or else the values
 * from before would come back. If it replaces a part of a list, it joins the rest. If values were added since and none
 * can come back, it gets no mark, so that the added ones stay.
 */
async function takePlace(
  client: Client,
  { key, claim, targets }: Correction,
  target: string,
  options: CallOptions,
): Promise<NamedClaim> {
  if ([LIST, COMPLETE, "denies"].some((name) => claim.source_metadata?.[name])) return claim;
  const old = await client.get(target, undefined, options).catch((error) => {
    if (error instanceof ApiError && error.status === 404) return undefined; // the node will refuse the correction
    throw error;
  });

  const { subject, predicate, source_hash } = claim;
  if (old?.source_metadata?.[COMPLETE] !== true) return claim;
  if (old.subject !== subject || old.predicate !== predicate || old.source_hash !== source_hash) return claim;

  const mine = { subject, predicate, source_hash, agent_id: key.agentId, include: "superseded", aliases: false };
  const marks = await marksInPlaceOf(old, client.all(mine, { ...options, warn: false }), targets);
  return marks ? withMarks(key, claim, marks) : claim;
}

/** Chooses the marks by what the correction leaves of its signer's claims on the source, which come newest first. */
async function marksInPlaceOf(
  old: Schemas["AssertionDetail"],
  claims: AsyncIterable<Schemas["Assertion"]>,
  targets: readonly string[],
): Promise<object | undefined> {
  const list = old.source_metadata?.[LIST];
  let passed = false;
  let added = false;
  let earlier = false;
  for await (const other of claims) {
    if (other.timestamp < old.timestamp && (earlier || !added)) break;
    passed ||= other.hash === old.hash || other.timestamp < old.timestamp;
    if (targets.includes(other.hash)) continue;

    if (list && other.timestamp === old.timestamp && other.source_metadata?.[LIST] === list) return { [LIST]: list };
    earlier ||= passed && !other.superseded;
    added ||= !passed && isAdditionTo(old, other);
  }
  return added && !earlier ? undefined : { [COMPLETE]: true };
}

/** Ignores what came after `old` was withdrawn, so that repeating a correction gives it the same marks. */
function isAdditionTo(old: Schemas["AssertionDetail"], later: Schemas["Assertion"]): boolean {
  const inTime = old.supersessions.every(({ log_index }) => later.log_index < log_index);
  return inTime && later.source_metadata?.[COMPLETE] !== true;
}

/** Whether the correction has failed only because the same claim was stored before. */
async function goesBack(
  client: Client,
  claim: NamedClaim,
  target: string,
  result: Stored,
  options: CallOptions,
): Promise<boolean> {
  const why = result.why_not;
  if (why && result.kept) {
    const sameSecond = why.wins_at !== undefined && why.wins_at <= claim.timestamp;
    return sameSecond || why.reason === "retracted" || why.reason === "restored";
  }
  if (!result.hint) return false;

  // The claim is withdrawn, and so is what it corrects. If an earlier call has put this very claim in its place, this
  // call is a late repeat of that one.
  const { supersessions } = await client.get(target, undefined, options);
  return !supersessions.some(({ by, log_index }) => by === result.hash && log_index < result.index);
}
