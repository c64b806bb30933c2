// Storing a value or a list of a Memory so that it counts, if signing once more can do that.
import { bytesToHex, randomBytes } from "@noble/hashes/utils.js";
import { BatchError, StemeDBError } from "../errors.js";
import { isHidden, isWithdrawn, type NamedClaim, replace, withEvent } from "../http/correction.js";
import type { Schemas } from "../types.js";
import type { Author } from "./author.js";
import type { Remembered } from "./types.js";

/** One call of `remember` or `correct`. */
interface LastWord {
  claims: readonly NamedClaim[];
  listed: boolean;
  dated: boolean;
  /** Absent for `remember`, which no node has planned. */
  corrects?: readonly string[];
  reason?: string;
}

/** It allows for a withdrawn claim, and then for a faster clock that the first response did not mention. */
const MAX_TRIES = 3;

/** Sends the claims. If the node takes them for outdated ones, makes them a new event. */
export async function storeLastWord(author: Author, word: LastWord): Promise<Remembered> {
  let answer = await send(author, word);
  for (let tries = 1; tries < MAX_TRIES && signsAgain(word, answer); tries++) {
    const event = bytesToHex(randomBytes(8));
    const date = answer.why_not?.wins_at;
    const claims = await Promise.all(word.claims.map((claim) => withEvent(author.key, claim, event, date)));
    answer = await send(author, { ...word, claims });
  }
  return answer;
}

function signsAgain({ dated, corrects }: LastWord, answer: Remembered): boolean {
  if (answer.status === "quarantined" || dated || corrects) return false;

  return isWithdrawn(answer) || answer.why_not?.wins_at !== undefined;
}

async function send({ client, key }: Author, { claims, listed, corrects = [], reason }: LastWord): Promise<Remembered> {
  const correction = { key, claim: claims.at(-1) as NamedClaim, targets: corrects, reason, wasWrong: true };
  if (!listed) return replace(client, correction);

  // All of a list must be stored before anything makes room for it.
  const answer = asOne(await client.assertBatch(claims, { warn: false }));
  if (corrects.length === 0) return answer;
  if (isHidden(answer)) return { ...answer, kept: [...corrects] };

  updateReport(answer, await replace(client, correction));
  return answer;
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
