// Storing a value or a list of a Memory so that it counts, if signing once more can do that.
import { bytesToHex, randomBytes } from "@noble/hashes/utils.js";
import { BatchError, StemeDBError } from "../errors.js";
import { hashOf, type NamedClaim, sendCorrection, withEvent } from "../http/correction.js";
import { signSupersession } from "../signing/sign.js";
import type { Schemas } from "../types.js";
import type { Author } from "./author.js";
import type { Remembered } from "./types.js";

/** One call of `remember` or `correct`. */
interface LastWord {
  claims: readonly NamedClaim[];
  listed: boolean;
  dated: boolean;
  /** Absent for `remember`. */
  corrects?: readonly string[];
  reason?: string;
}

const MAX_CORRECTED_AT_ONCE = 16;
/** It allows for a withdrawn claim, and then for a faster clock that the first response did not mention. */
const MAX_TRIES = 3;

/** Sends the claims. If the node takes them for outdated ones, makes them a new event. */
export async function storeLastWord(author: Author, word: LastWord): Promise<Remembered> {
  let answer = await send(author, word);
  for (let tries = 1; tries < MAX_TRIES && signsAgain(word, answer); tries++) {
    const event = bytesToHex(randomBytes(8));
    const date = word.dated ? 0 : answer.why_not?.wins_at;
    const claims = await Promise.all(word.claims.map((claim) => withEvent(author.key, claim, event, date)));
    answer = await send(author, { ...word, claims });
  }
  return answer;
}

function signsAgain({ dated, corrects }: LastWord, answer: Remembered): boolean {
  if (answer.status === "quarantined") return false;
  if (dated) return corrects !== undefined && withdrawn(answer); // it keeps its hash, unless it is a correction back
  return withdrawn(answer) || answer.why_not?.wins_at !== undefined;
}

function withdrawn({ hint, why_not }: Remembered): boolean {
  return hint !== undefined || why_not?.reason === "retracted";
}

async function send({ client, key }: Author, { claims, listed, corrects = [], reason }: LastWord): Promise<Remembered> {
  const first = corrects.slice(0, MAX_CORRECTED_AT_ONCE);
  const rest = corrects.slice(MAX_CORRECTED_AT_ONCE);
  const claim = claims.at(-1) as NamedClaim;
  const correct = (targets: string[]) => sendCorrection(client, { key, claim, targets, reason });

  // All of a list must be stored before anything makes room for it.
  const answer: Remembered = listed ? asOne(await client.assertBatch(claims, { warn: false })) : await correct(first);
  if (listed && first.length > 0) {
    if (hidden(answer)) answer.kept = first;
    else updateReport(answer, await correct(first));
  }

  if (rest.length === 0) return answer;
  if (failsDespite(answer, rest)) return { ...answer, kept: [...(answer.kept ?? []), ...rest] };

  const by = hashOf(claim);
  for (const superseded of rest) {
    await client.supersede(await signSupersession(key, { superseded, by, type: "Replaces", reason }), { warn: false });
  }
  updateReport(answer, await correct(answer.kept ? first : []));
  return answer;
}

function hidden(answer: Remembered): boolean {
  return answer.status === "quarantined" || withdrawn(answer);
}

/** Whether a correction cannot count even if the rest of its targets are withdrawn. */
function failsDespite(answer: Remembered, rest: readonly string[]): boolean {
  const inTheWay = answer.why_not?.claims?.[0]?.hash ?? "";
  return hidden(answer) || (answer.kept !== undefined && !rest.includes(inTheWay));
}

/** Takes over what a later request has found out about the same statement. */
function updateReport(answer: Remembered, { index, counts, why_not, kept, own_claims }: Remembered): void {
  Object.assign(answer, { index, counts, why_not, kept, own_claims });
  for (const result of answer.results ?? []) Object.assign(result, { counts, why_not });
}

/** Reports on the claims of a list as on a single one. */
function asOne({ results, index }: Schemas["BatchResponse"]): Remembered {
  const refused = results.find(({ status }) => status === "refused");
  if (refused) {
    const { line, code = "refused", detail, fix } = refused;
    const error = new BatchError(results, new StemeDBError(code, `${detail}; ${fix}`));
    error.message = `value ${line} of the list was refused: ${code}: ${detail}; ${fix}`;
    throw error;
  }
  const { hash = "", warnings, counts } = results[0] ?? {};
  const statuses = ["quarantined", "created", "cosigned"] as const;
  const status = statuses.find((wanted) => results.some(({ status }) => status === wanted)) ?? "exists";
  const answer: Remembered = { hash, status, index, results, ...(warnings && { warnings }), ...(counts && { counts }) };
  for (const { findings, replaced, overruled, hint, why_not } of results) {
    if (hint) answer.hint = hint;
    if (why_not) Object.assign(answer, { counts: false, why_not });
    if (findings) answer.findings = [...(answer.findings ?? []), ...findings];
    if (replaced) answer.replaced = [...(answer.replaced ?? []), ...replaced];
    if (overruled) answer.overruled = [...(answer.overruled ?? []), ...overruled];
  }
  return answer;
}
