// Stating the claims that a model finds in stored passages.
import { warn } from "#platform";
import { messageOf, StemeDBError } from "../errors.js";
import { correct } from "../http/correction.js";
import { encodeClaim } from "../signing/claim.js";
import { cosign, signVote } from "../signing/sign.js";
import type { Schemas } from "../types.js";
import type { Author } from "./author.js";
import { forgetRequested } from "./forget-requests.js";
import { checkClaims, hasLostKey } from "./lost-keys.js";
import { type Asker, CutOff } from "./model.js";
import { noteFindings, type RememberedText } from "./text-result.js";

/** The extracting model, with the caller's own instructions for it. */
interface Reader {
  ask: Asker;
  instructions?: string;
  promptBudget?: number;
}

/** One pass through a text. */
interface Reading extends Reader {
  /** A rehearsal stores nothing. */
  rehearsal: boolean;
  /** What the model has said or thrown, by passage and attempt. */
  replies: Map<string, ReturnType<Asker>>;
}

const ATTEMPTS = 2;

/** Adds the claims of each part to the result. A failure of the model ends only its group of parts. */
export async function extract(author: Author, groups: string[][][], reader: Reader, result: RememberedText) {
  const replies: Reading["replies"] = new Map();

  // A later reply may be refused for a lost key, so all are checked before one is stored.
  if (groups.flat().length > 0 && (await hasLostKey(author))) {
    for (const parts of groups) await read(author, parts, { ...reader, replies, rehearsal: true }, result);
  }

  for (const parts of groups) await read(author, parts, { ...reader, replies, rehearsal: false }, result);
}

async function read(author: Author, parts: string[][], reader: Reading, result: RememberedText) {
  const fail = (note: string) => {
    if (reader.rehearsal) return;

    result.notes.push(note);
    result.complete = false;
    warn(`the model has not read all of the text ${result.id}: ${note}`, "UnreadTextWarning");
  };
  let last = 0;
  for (const part of parts) {
    const first = last + 1;
    last += part.length;
    const reply = `the reply on passages ${first} to ${last}`;
    try {
      const { malformed, retry } = await consult(author, part, reader, result);
      if (malformed) fail(`${reply} was malformed: ${malformed}`);
      else if (retry) fail(`${reply} has quotations that are not in the text`);
    } catch (error) {
      if (error instanceof StemeDBError && error.code === "other_signer") throw error;
      // Whatever a model throws, the caller learns of the text.
      if (!(error instanceof CutOff)) return fail(`the extraction stopped at passage ${first}: ${messageOf(error)}`);
      fail(`${reply} was cut off (${error.message}); allow the model more tokens`);
    }
  }
}

/** Stores the good claims of each reply, and returns what the node says of the last one. */
async function consult(author: Author, passages: string[], reader: Reading, result: RememberedText) {
  const body: Schemas["ExtractRequest"] = {
    passages,
    instructions: reader.instructions || undefined,
    prompt_budget: reader.promptBudget,
    exact: author.exactNames,
    agent_id: author.key.agentId,
    forget: true,
  };
  const send = (reply?: string) => author.client.request("post", "/v1/texts/extract", { body: { ...body, reply } });
  let step = await send();
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const messages = step.messages ?? step.retry;
    if (!messages) break;

    const asked = `${passages[0]} ${attempt}`;
    const reply = reader.replies.get(asked) ?? reader.ask(messages, step.schema);
    reader.replies.set(asked, reply);
    step = await send(await reply);
    if (step.outdated) {
      const drafts = [...step.claims.map(({ assertion }) => assertion), ...(step.forget ?? [])];
      await checkClaims(author, drafts, step.outdated);
    }
    if (reader.rehearsal) continue;

    result.notes.push(...(step.notes ?? []).filter((note) => !result.notes.includes(note)));
    for (const draft of step.claims) await storeClaim(author, draft, result);
    await forgetRequested(author, step.forget ?? [], result);
    if (!step.malformed && !step.retry) await markRead(author, passages, result);
  }
  return step;
}

/** Tells later calls and contexts that the model has read a part. */
async function markRead({ client, key }: Author, part: string[], result: RememberedText): Promise<void> {
  const unseen = result.passages.filter(({ status }) => status === "quarantined").map(({ hash }) => hash);
  for (const passage of part) {
    if (!unseen.includes(passage)) await client.vote(await signVote(key, { assertion_hash: passage, weight: 1 }));
  }
}

async function storeClaim({ client, scope, key }: Author, draft: Schemas["ExtractedClaim"], result: RememberedText) {
  const { assertion, action, replaces = [] } = draft;
  const claim = await cosign(key, assertion);
  const { hash } = encodeClaim(claim);
  const repeated = result.claims.some((each) => each.hash === hash); // by the second reply
  if (repeated && replaces.length === 0) return;
  const stored = await correct(client, { key, claim, targets: replaces }, { update: true });
  const replaced = stored.status === "quarantined" || stored.kept ? [] : replaces;
  const [subject, { predicate }] = [scope.shownName(assertion.subject), assertion];
  noteFindings(`the claim on ${JSON.stringify(subject)} ${JSON.stringify(predicate)}`, stored, result);
  const { denies, quote } = assertion.source_metadata ?? {};
  result.claims.push({
    hash: stored.hash,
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
