// Storing a text in passages, and the claims that a model finds in it.
import type { Client } from "../client.js";
import { BatchError, StemeDBError } from "../errors.js";
import { refuse } from "../signing/fields.js";
import { cosign, unixSeconds } from "../signing/sign.js";
import type { Schemas } from "../types.js";
import type { Author } from "./author.js";
import { extract } from "./extraction.js";
import { planOfEdits } from "./forgetting.js";
import { plainHistory } from "./history.js";
import { askerOf, type ChatModel, type Model } from "./model.js";
import { noteFindings, type RememberedText } from "./text-result.js";

/** One turn of a conversation, as chat libraries keep it. Of a list of parts, the texts are stored. */
export interface ChatMessage {
  /** Tells the new messages of a named conversation from the stored ones. */
  id?: string;
  role?: string;
  /** The speaker, by default the role. */
  name?: string;
  content?: string | readonly unknown[] | null;
  /** A date, unix seconds, or an ISO 8601 time. */
  timestamp?: Date | number | string;
}

/** A text, or chat messages in the form of any library that docs/reference/memory.md lists. */
export type Text = string | readonly (string | ChatMessage | object)[];

export interface TextOptions {
  /** What people call the text. */
  source?: string;
  /** Names a conversation. Only the messages that it does not have yet are stored. */
  conversation?: string;
  /** Says that all the messages are new to that conversation. */
  append?: boolean;
  source_class?: Schemas["SourceClass"];
  /** When it was said, for messages without a time of their own. By default now. A string is in ISO 8601. */
  timestamp?: Date | number | string;
  /** Extracts claims: a function, or an OpenAI-compatible address. By default the memory's model; `false` asks none. */
  model?: Model | ChatModel | string | false;
  /** Added to the instructions for that model. */
  instructions?: string;
  /** The most tokens of a prompt for that model, without `instructions`. By default 3,200. */
  promptBudget?: number;
}

export async function rememberText(
  author: Author,
  text: Text,
  { source, source_class, timestamp: time, model, conversation, append, instructions, promptBudget }: TextOptions,
): Promise<RememberedText> {
  const { client, key } = author;
  const ask = model === undefined || model === false ? undefined : askerOf(model);
  const [history, timestamp] = [plainHistory(text), secondsOf(time, "timestamp")];
  const grows = typeof text !== "string" || conversation || append;
  const content = grows ? { history, conversation, append } : { messages: [{ text: String(history[0]) }] };
  const reading = { extract: ask !== undefined, prompt_budget: promptBudget };
  const request = { ...content, ...reading, timestamp, source, source_class, agent_id: key.agentId };
  const prepared = await prepare(client, request, time);
  const { id, notes = [], unread = [] } = prepared;
  const result: RememberedText = { id, passages: [], claims: [], notes, complete: true };
  const forgetEarlierWords = await planOfEdits(author, prepared);
  await storePassages(author, prepared.passages, result);
  await forgetEarlierWords();
  if (ask) await extract(author, [unread, prepared.parts], { ask, instructions, promptBudget }, result);
  return result;
}

/** Adds the caller's time zone to a request. */
async function prepare(client: Client, body: Schemas["TextRequest"], time: TextOptions["timestamp"]) {
  const added = {
    replace: body.conversation ? true : undefined,
    utc_offset: Math.round(-60 * new Date().getTimezoneOffset()) || undefined,
    written_time: typeof time === "string" ? time : undefined,
  };
  return client.request("post", "/v1/texts/prepare", { body: { ...body, ...added } });
}

async function storePassages({ client, key }: Author, drafts: Schemas["PreparedAssertion"][], result: RememberedText) {
  const { results } = await client.assertBatch(await Promise.all(drafts.map((draft) => cosign(key, draft))));
  for (const [i, stored] of results.entries()) {
    const { hash = "", status, code = "refused", detail, fix } = stored;
    if (status === "refused") {
      const error = new BatchError(results, new StemeDBError(code, `${detail}; ${fix}`));
      error.message = `passage ${i + 1} of the text ${result.id} was refused: ${code}: ${detail}; ${fix}`;
      throw error;
    }
    const flags = noteFindings(`passage ${i + 1}`, stored, result);
    result.passages.push({ hash, text: String(drafts[i]?.object.value), status, flags });
  }
}

function secondsOf(time: Date | number | string | undefined, field: string): number | undefined {
  if (time === undefined) return undefined;
  if (typeof time === "string" && !/^\d{4}-\d\d-\d\d/.test(time)) refuse("invalid_field", field, "no ISO 8601 time");
  // Date takes a time without a zone for a local one.
  const given = unixSeconds(typeof time === "string" ? new Date(time.replace(/[T ]([\d:.]+)$/, "T$1Z")) : time);
  const seconds = typeof given === "number" ? Math.floor(given) : given;
  if (!(Number.isSafeInteger(seconds) && seconds >= 0)) refuse("invalid_field", field, "no time from 1970 on");
  return seconds;
}
