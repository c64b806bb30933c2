// Stating the claims that a model finds in stored passages.
import { messageOf } from "../errors.js";
import { encodeClaim } from "../signing/claim.js";
import { cosign } from "../signing/sign.js";
import type { Value } from "../signing/value.js";
import type { Schemas } from "../types.js";
import type { askerOf } from "./model.js";
import type { Author, RememberedText } from "./texts.js";

export interface ExtractedClaim {
  hash: string;
  subject: string;
  predicate: string;
  value: Value;
  denies: boolean;
  action: "add" | "contradict" | "update";
  quote: string;
  /** The hashes of the passages that the quotation is in. */
  passages: string[];
  /** The hashes of the agent's claims that an update withdrew. */
  replaced: string[];
  status: string;
}

const MAX_CORRECTED_AT_ONCE = 16;
const ATTEMPTS = 2;

export async function extract(author: Author, parts: string[][], ask: Asker, result: RememberedText) {
  let done = 0;
  for (const part of parts) {
    try {
      const { claims, notes = [], malformed } = await consult(author, part, ask);
      result.notes.push(...notes);
      for (const draft of claims) await storeClaim(author, draft, result);
      if (malformed) {
        result.notes.push(`the reply on passages ${done + 1} to ${done + part.length} was malformed: ${malformed}`);
        result.complete = false;
      }
    } catch (error) {
      // Whatever a model throws, the caller learns of the text.
      result.notes.push(`the extraction stopped at passage ${done + 1}: ${messageOf(error)}`);
      result.complete = false;
      return;
    }
    done += part.length;
  }
}

type Asker = ReturnType<typeof askerOf>;

async function consult({ client, key, exactNames }: Author, passages: string[], ask: Asker) {
  const send = (reply?: string) =>
    client.request("post", "/v1/texts/extract", {
      body: { passages, reply, exact: exactNames, agent_id: key.agentId },
    });
  let step = await send();
  for (let attempt = 0; attempt < ATTEMPTS && step.messages; attempt++) step = await send(await ask(step.messages));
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
