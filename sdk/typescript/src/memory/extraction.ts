// Stating the claims that a model finds in stored passages.
import { messageOf } from "../errors.js";
import { encodeClaim } from "../signing/claim.js";
import { cosign } from "../signing/sign.js";
import type { Value } from "../signing/value.js";
import type { Schemas } from "../types.js";
import { type Asker, CutOff } from "./model.js";
import type { Author, RememberedText } from "./texts.js";

export interface ExtractedClaim {
  hash: string;
  subject: string;
  predicate: string;
  value: Value;
  denies: boolean;
  action: "add" | "also" | "contradict" | "update";
  quote: string;
  /** The hashes of the passages that the quotation is in. */
  passages: string[];
  /** The hashes of the agent's claims that it withdrew. */
  replaced: string[];
  status: string;
}

/** The extracting model, with the caller's own instructions for it. */
interface Reader {
  ask: Asker;
  instructions?: string;
}

const MAX_CORRECTED_AT_ONCE = 16;
const ATTEMPTS = 2;

/** Adds the claims of each part to the result. `done` gets each part that was read. */
export async function extract(
  author: Author,
  parts: string[][],
  reader: Reader,
  result: RememberedText,
  done?: (part: string[]) => Promise<unknown>,
) {
  const fail = (note: string) => {
    result.notes.push(note);
    result.complete = false;
  };
  let last = 0;
  for (const part of parts) {
    const first = last + 1;
    last += part.length;
    const reply = `the reply on passages ${first} to ${last}`;
    try {
      const { claims, notes = [], malformed } = await consult(author, part, reader);
      result.notes.push(...notes);
      for (const draft of claims) await storeClaim(author, draft, result);
      if (malformed) fail(`${reply} was malformed: ${malformed}`);
      else await done?.(part);
    } catch (error) {
      // Whatever a model throws, the caller learns of the text.
      if (!(error instanceof CutOff)) return fail(`the extraction stopped at passage ${first}: ${messageOf(error)}`);
      fail(`${reply} was cut off (${error.message}); allow the model more tokens`);
    }
  }
}

async function consult({ client, key, exactNames }: Author, passages: string[], { ask, instructions }: Reader) {
  const send = (reply?: string) =>
    client.request("post", "/v1/texts/extract", {
      body: { passages, reply, instructions: instructions || undefined, exact: exactNames, agent_id: key.agentId },
    });
  let step = await send();
  for (let attempt = 0; attempt < ATTEMPTS && step.messages; attempt++)
    step = await send(await ask(step.messages, step.schema));
  return step;
}

async function storeClaim({ client, scope, key }: Author, draft: Schemas["ExtractedClaim"], result: RememberedText) {
  const { assertion, action, replaces = [] } = draft;
  const claim = await cosign(key, assertion);
  const stored = await client.correct(key, claim, replaces.slice(0, MAX_CORRECTED_AT_ONCE));
  const replaced = stored.status === "quarantined" ? [] : replaces;
  for (let start = MAX_CORRECTED_AT_ONCE; start < replaced.length; start += MAX_CORRECTED_AT_ONCE) {
    await client.correct(key, claim, replaced.slice(start, start + MAX_CORRECTED_AT_ONCE));
  }
  const [subject, { predicate }] = [scope.shownName(assertion.subject), assertion];
  noteFindings(`the claim on ${JSON.stringify(subject)} ${JSON.stringify(predicate)}`, stored, result);
  const { denies, quote } = assertion.source_metadata ?? {};
  result.claims.push({
    hash: encodeClaim(claim).hash,
    subject,
    predicate,
    value: scope.shownValue(assertion.object),
    denies: denies === true,
    action,
    quote: String(quote),
    passages: assertion.derived_from ?? [],
    replaced,
    status: stored.status,
  });
}

export function noteFindings(
  name: string,
  stored: { status: string; findings?: Schemas["Finding"][] },
  to: RememberedText,
) {
  const flags = [...new Set(stored.findings?.map(({ code }) => code))].sort();
  const found = flags.length > 0 ? ` (${flags.join(", ")})` : "";
  if (stored.status === "quarantined") to.notes.push(`${name} is quarantined${found}, and hidden until it is reviewed`);
  return flags;
}
