// Storing a text in passages, and the claims that a model finds in it.
import type { Client } from "../client.js";
import { BatchError, StemeDBError } from "../errors.js";
import { refuse, string } from "../signing/fields.js";
import type { Signer } from "../signing/key.js";
import { cosign, unixSeconds } from "../signing/sign.js";
import type { Schemas } from "../types.js";
import { type ExtractedClaim, extract, noteFindings } from "./extraction.js";
import { askerOf, type ChatModel, type Model } from "./model.js";
import type { Scope } from "./scope.js";

/** One turn of a conversation, as chat libraries keep it. Of a list of parts, the texts are stored. */
export interface ChatMessage {
  role?: string;
  /** The speaker, by default the role. */
  name?: string;
  content?: string | readonly unknown[] | null;
  /** A date, unix seconds, or an ISO 8601 time. */
  timestamp?: Date | number | string;
}

export interface TextOptions {
  /** What people call the text. */
  source?: string;
  source_class?: Schemas["SourceClass"];
  /** When it was said, for messages without a time of their own. By default now. */
  timestamp?: Date | number;
  /** Extracts claims: a function, or an OpenAI-compatible address. Without it, nothing goes to any model. */
  model?: Model | ChatModel | string;
}

export interface StoredPassage {
  hash: string;
  text: string;
  /** `created`, `exists` or `quarantined`. */
  status: string;
  /** What the content defence found, such as `prompt_injection`. */
  flags: string[];
}

/** What became of a text. `forgetText` takes it, or its `id`. */
export interface RememberedText {
  id: string;
  passages: StoredPassage[];
  claims: ExtractedClaim[];
  /** What was quarantined or left out, and why. */
  notes: string[];
  /** False if the model failed on some of the passages. */
  complete: boolean;
}

/** An agent in its scope. The client keeps to that scope. */
export interface Author {
  client: Client;
  scope: Scope;
  key: Signer;
  exactNames: boolean;
}

export async function rememberText(
  author: Author,
  text: string | readonly (string | ChatMessage)[],
  { source, source_class, timestamp, model }: TextOptions,
): Promise<RememberedText> {
  const ask = model === undefined ? undefined : askerOf(model);
  const { messages, notes } = messagesOf(text, timestamp);
  const body = { messages, source, source_class, agent_id: author.key.agentId };
  const prepared = await author.client.request("post", "/v1/texts/prepare", { body });
  notes.push(...(prepared.notes ?? []));
  const result: RememberedText = { id: prepared.id, passages: [], claims: [], notes, complete: true };
  await storePassages(author, prepared.passages, result);
  if (ask) await extract(author, prepared.parts, ask, result);
  return result;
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

/** Messages in the form that nodes take, and notes on what is no text. */
function messagesOf(text: string | readonly (string | ChatMessage)[], fallback: Date | number | undefined) {
  const given = typeof text === "string" ? [text] : text;
  if (!Array.isArray(given) || given.length === 0) {
    refuse("object_invalid", "text", "give a text, or a list of chat messages");
  }
  const notes: string[] = [];
  const messages = given.map((each, i): Schemas["TextMessage"] => {
    const field = `message ${i + 1}`;
    const message = typeof each === "string" ? { content: each } : Object(each);
    if (!["content", "text", "role"].some((name) => name in message)) {
      refuse("object_invalid", field, "give a string, or an object with a content");
    }
    const { words, whole } = contentOf(message.content ?? message.text ?? message.parts);
    if (!whole) notes.push(`what is not text in ${field} was left out`);
    const speaker = string(message.name || message.speaker || message.role || "", field);
    return { text: words, speaker, timestamp: secondsOf(message.timestamp ?? fallback, field) };
  });
  return { messages, notes };
}

/** The text in a message's content, and whether that is all of it. */
function contentOf(content: unknown): { words: string; whole: boolean } {
  const parts = [content ?? []].flat().map((part) => (typeof part === "string" ? part : Object(part).text));
  const texts = parts.filter((part) => typeof part === "string");
  return { words: texts.join("\n\n"), whole: texts.length === parts.length };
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
