// Checking the node's plan for a correction, and storing a claim in place of others.
import { VerificationError } from "../errors.js";
import { encodeClaim, type SignedClaim } from "../signing/claim.js";
import type { Signer } from "../signing/key.js";
import { cosign, signSupersession, unixSeconds } from "../signing/sign.js";
import type { Body, Schemas } from "../types.js";
import { hashOf, type NameReader, QuestionNames } from "./question-names.js";
import type { CallOptions } from "./transport.js";

/** A claim with the name of its source, which is sent but not signed. */
export type NamedClaim = SignedClaim & { source?: string };

type Stored = Schemas["AssertResponse"];
type Change = Schemas["PlannedClaim"];
type Choices = Omit<Schemas["CorrectRequest"], "agent_id" | "claims">;

/** What a correction needs of a client. */
interface Corrector extends NameReader {
  assert(claim: SignedClaim, options?: CallOptions): Promise<Stored>;
  supersede(supersession: Body<"/v1/supersede">, options?: CallOptions): Promise<Stored>;
  request(
    method: "post",
    path: "/v1/correct/prepare",
    options: CallOptions & { body: Body<"/v1/correct/prepare"> },
  ): Promise<Schemas["CorrectResponse"]>;
}

interface Correction {
  key: Signer;
  claim: NamedClaim;
  targets: readonly string[];
  reason?: string;
  /** Whether the targets were wrong. They then go as of the claim's own date, so that no earlier day has both. */
  wasWrong?: boolean;
}

/** A plan that has been checked: the signed claims, and the hashes of those to withdraw. */
interface Plan {
  claims: NamedClaim[];
  targets: string[];
  response: Schemas["CorrectResponse"];
}

const EVENT = "stemedb:event";
const MARKS = [EVENT, "stemedb:list", "stemedb:complete", "stemedb:corrects"];
const PERIOD = ["valid_from", "valid_until"];
const MAX_CORRECTED_AT_ONCE = 16;
/** How far a planned date may be ahead of this machine's clock. */
const MAX_AHEAD = 24 * 60 * 60;
const FAULTY = "the node's plan for the correction is faulty, so nothing was signed";

/** @throws VerificationError if the node's plan changes what the choices do not leave open */
export async function planCorrection(
  client: Corrector,
  key: Signer,
  given: readonly NamedClaim[],
  choices: Choices,
  options?: CallOptions,
): Promise<Plan> {
  const unsigned = given.map(({ source: _name, ...claim }) => ({ ...claim, signatures: [] }));
  const body = { ...choices, agent_id: key.agentId, claims: unsigned };
  const response = await client.request("post", "/v1/correct/prepare", { ...options, body });

  const nothingFound = choices.replaces && response.claims.length + response.withdrawn.length === 0;
  if (!nothingFound && !given.every((_, i) => response.claims.some(({ of }) => of === i))) {
    throw new VerificationError(`${FAULTY}: it leaves out a value`);
  }
  for (const change of response.claims) {
    const problem = problemOf(given[change.of], change, choices);
    if (problem) throw new VerificationError(`${FAULTY}: it changes ${problem}`);
  }
  await checkWithdrawn(client, given[0] as NamedClaim, choices, response.withdrawn);

  const claims: NamedClaim[] = [];
  for (const { of, marks, ...fields } of response.claims) {
    claims.push(await withMarks(key, { ...(given[of] as NamedClaim), ...fields }, marks));
  }
  return { claims, targets: response.withdrawn.map(({ hash }) => hash), response };
}

function problemOf(given: NamedClaim | undefined, change: Change, choices: Choices): string | undefined {
  if (!given) return "a claim that was not given";
  const { dated, update, inherit = [] } = choices;
  for (const name of ["source_class", "confidence", "source_hash"] as const) {
    if (change[name] !== given[name] && !inherit.some((open) => open === name)) return name;
  }

  const tooLate = change.timestamp > unixSeconds() + MAX_AHEAD;
  if (change.timestamp !== given.timestamp && (dated || update || tooLate)) return "the date";

  const allowed = [...MARKS, ...inherit.filter((name) => name === "denies")];
  if (!update && !PERIOD.some((name) => given.source_metadata?.[name])) allowed.push(...PERIOD, "update");
  const unexpected = Object.keys(change.marks ?? {}).find((name) => !allowed.includes(name));
  return unexpected === undefined ? undefined : JSON.stringify(unexpected);
}

/** Only named claims may go. If none is named, they must be on the question. */
async function checkWithdrawn(
  client: Corrector,
  given: NamedClaim,
  { corrects }: Choices,
  withdrawn: readonly Schemas["CorrectedClaim"][],
): Promise<void> {
  const names = new QuestionNames(client);
  for (const { hash, claim } of withdrawn) {
    const asked = corrects
      ? corrects.includes(hash)
      : claim && hashOf(claim) === hash && (await names.isOn(claim, given));
    if (!asked)
      throw new VerificationError(`${FAULTY}: the claim ${hash.slice(0, 12)} is not what was to be corrected`);
  }
}

/** Signs a copy that a node takes for a new claim. */
export function withEvent(key: Signer, claim: NamedClaim, event: string, notBefore = 0): Promise<NamedClaim> {
  return withMarks(key, { ...claim, timestamp: Math.max(claim.timestamp, notBefore) }, { [EVENT]: event });
}

async function withMarks(key: Signer, { source, ...claim }: NamedClaim, marks?: object): Promise<NamedClaim> {
  const marked = marks ? { ...claim, source_metadata: { ...claim.source_metadata, ...marks } } : claim;
  return { ...(await cosign(key, marked)), source };
}

/** Plans and stores the correction of named claims. One that other keys have signed cannot change. */
export async function correct(
  client: Corrector,
  correction: Correction,
  choices: Choices,
  options?: CallOptions,
): Promise<Stored> {
  const { key, claim, targets } = correction;
  const cosigned = claim.signatures.some(({ agent_id }) => agent_id !== key.agentId);
  if (targets.length === 0 || cosigned) return replace(client, correction, options);

  const plan = await planCorrection(client, key, [claim], { ...choices, corrects: [...targets] }, options);
  // There is a claim for each period of the targets.
  for (const each of plan.claims.slice(0, -1)) {
    const stored = await replace(client, { key, claim: each, targets: [] }, options);
    if (isHidden(stored)) return { ...stored, kept: plan.targets };
  }
  const last = plan.claims.at(-1) as NamedClaim;
  return replace(client, { ...correction, claim: last, targets: plan.targets, wasWrong: !choices.update }, options);
}

/** Stores a claim as it is, and withdraws others with it. It logs no warning. */
export async function replace(
  client: Corrector,
  { key, claim, targets, reason, wasWrong }: Correction,
  options?: CallOptions,
): Promise<Stored> {
  const { source: _name, ...signed } = claim;
  const by = encodeClaim(signed).hash;
  const timestamp = wasWrong ? Math.min(unixSeconds(), claim.timestamp) : undefined;
  const all = [];
  for (const superseded of targets) {
    all.push(await signSupersession(key, { superseded, by, type: "Replaces", reason, timestamp }));
  }

  const quietly = { ...options, warn: false };
  const body = all.length > 0 ? { ...claim, supersessions: all.slice(0, MAX_CORRECTED_AT_ONCE) } : claim;
  const first = await client.assert(body, quietly);
  const rest = targets.slice(MAX_CORRECTED_AT_ONCE);
  if (rest.length === 0) return first;
  if (failsDespite(first, rest)) return { ...first, kept: [...(first.kept ?? []), ...rest] };

  for (const supersession of all.slice(MAX_CORRECTED_AT_ONCE)) await client.supersede(supersession, quietly);
  const { index, counts, why_not, kept, own_claims } = await client.assert(body, quietly);
  return { ...first, index, counts, why_not, kept, own_claims };
}

/** Whether a correction cannot count even if the rest of its targets are withdrawn. */
function failsDespite(answer: Stored, rest: readonly string[]): boolean {
  const inTheWay = answer.why_not?.claims?.[0]?.hash ?? "";
  return isHidden(answer) || (answer.kept !== undefined && !rest.includes(inTheWay));
}

export function isHidden(answer: Stored): boolean {
  return answer.status === "quarantined" || isWithdrawn(answer);
}

export function isWithdrawn({ hint, why_not }: Stored): boolean {
  return hint !== undefined || why_not?.reason === "retracted";
}
