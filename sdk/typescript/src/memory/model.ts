// Calling the model that extracts claims.
import { StemeDBError } from "../errors.js";
import { refuse } from "../signing/fields.js";
import type { Schemas } from "../types.js";

/** Takes chat messages, and returns the text of the reply, a message with that content, or the parsed JSON. */
export type Model = (messages: Schemas["ModelMessage"][]) => unknown;

/** A model behind an OpenAI-compatible address, such as `http://localhost:11434/v1`. */
export interface ChatModel {
  url: string;
  name?: string;
  apiKey?: string;
  headers?: Record<string, string>;
  /** By default five minutes, since a local model may have to load first. */
  timeoutMs?: number;
}

const MAX_REPLY_BYTES = 1 << 20;

/** Checks a model, and returns a function that gets the text of its reply. */
export function askerOf(model: Model | ChatModel | string): (messages: Schemas["ModelMessage"][]) => Promise<string> {
  const ask = typeof model === "function" ? model : overHttp(typeof model === "string" ? { url: model } : model);
  return async (messages) => {
    const reply = await ask(messages);
    if (typeof reply === "string") return reply;
    return "content" in Object(reply) ? contentOf(Object(reply).content).words : JSON.stringify(reply ?? null);
  };
}

/** The text in a message's content, and whether that is all of it. */
function contentOf(content: unknown): { words: string; whole: boolean } {
  const parts = [content ?? []].flat().map((part) => (typeof part === "string" ? part : Object(part).text));
  const texts = parts.filter((part) => typeof part === "string");
  return { words: texts.join("\n\n"), whole: texts.length === parts.length };
}

function overHttp({ url, name, apiKey, headers, timeoutMs = 300_000 }: ChatModel): Model {
  if (!/^https?:\/\/[^/]/.test(url)) refuse("invalid_option", "model", "give a URL like http://localhost:11434/v1");
  if (/[^ -~]/.test(apiKey ?? "")) refuse("invalid_option", "model", "its apiKey must be printable ASCII");
  const target = new URL(url);
  target.pathname = `${target.pathname.replace(/(\/chat\/completions)?\/*$/, "") || "/v1"}/chat/completions`;
  return async (messages) => {
    const response = await fetch(target, {
      method: "POST",
      headers: { "Content-Type": "application/json", ...(apiKey && { Authorization: `Bearer ${apiKey}` }), ...headers },
      body: JSON.stringify({ model: name, messages }),
      redirect: "manual", // the text must go nowhere else
      signal: AbortSignal.timeout(timeoutMs),
    });
    const body = await new Response(response.body?.pipeThrough(bounded())).text();
    if (!response.ok) {
      throw new StemeDBError("unexpected_answer", `HTTP status ${response.status}: ${body.slice(0, 200)}`);
    }
    try {
      return JSON.parse(body).choices[0].message;
    } catch {
      return ""; // which counts as malformed, and is tried again
    }
  };
}

function bounded() {
  let size = 0;
  return new TransformStream<Uint8Array, Uint8Array>({
    transform(chunk, controller) {
      size += chunk.length;
      if (size > MAX_REPLY_BYTES) throw new StemeDBError("unexpected_answer", "its answer has more than 1 MiB");
      controller.enqueue(chunk);
    },
  });
}
