// Calling the model that extracts claims.
import { globalFetch, uncached } from "#platform";
import { StemeDBError } from "../errors.js";
import { retryAfterMs } from "../http/retry.js";
import { refuse } from "../signing/fields.js";
import { sleep } from "../sleep.js";
import type { Schemas } from "../types.js";

/** Takes chat messages, and returns the text of the reply, the parsed claims, or a chat library's response. */
export type Model = (messages: Schemas["ModelMessage"][]) => unknown;

/** A model behind an OpenAI-compatible address, such as `http://localhost:11434/v1`. */
export interface ChatModel {
  url: string;
  name?: string;
  apiKey?: string;
  headers?: Record<string, string>;
  /** By default five minutes, since a local model may have to load first. */
  timeoutMs?: number;
  /** Further members of each request, such as `{ temperature: 0.7 }`. */
  parameters?: Record<string, unknown>;
}

/** Gets the final answer of a model, in the form of a JSON Schema if its service can. */
export type Asker = (messages: Schemas["ModelMessage"][], schema?: object) => Promise<string>;

/** The model was stopped before it had finished its reply. */
export class CutOff extends Error {}

const MAX_REPLY_BYTES = 1 << 20;
const PAUSES_MS = [500, 1000, 2000]; // before each further attempt
const LONGEST_PAUSE_MS = 60_000;
// Where libraries keep the text of a reply, and why it has ended.
const CONTENTS = ["choices", "candidates", "message", "content", "parts", "output", "object", "text"];
const ENDINGS = ["finish_reason", "finishReason", "stop_reason", "stopReason", "done_reason", "status"];
const CUT_OFF = /length|max_(output_)?tokens|context_window|incomplete|content.filter/i;

/** Checks a model, and returns a function that asks it. */
export function askerOf(model: Model | ChatModel | string): Asker {
  if (typeof model !== "function") return overHttp(typeof model === "string" ? { url: model } : model);
  return async (messages) => {
    const reply = await model(messages);
    const parsed = Array.isArray(reply) && (reply.length === 0 || reply[0]?.subject);
    return finalText(parsed ? { claims: reply } : reply);
  };
}

/** The answer in a message or a response of a chat library, without its reasoning. */
function finalText(reply: unknown): string {
  if (typeof reply === "string") return reply;
  if (Array.isArray(reply)) return reply.map(finalText).join("");
  const fields = Object(reply);
  for (const holder of [fields, Object(fields.response_metadata)]) {
    const name = ENDINGS.find((each) => CUT_OFF.test(String(holder[each])));
    if (name) throw new CutOff(`${name} is ${holder[name]}`);
  }
  if (fields.thought === true || /think|reason|tool|function/.test(`${fields.type} ${fields.part_kind}`)) return "";
  if (fields.claims != null) return JSON.stringify({ claims: fields.claims });
  const name = CONTENTS.find((each) => fields[each] != null);
  if (!name) return "";
  return finalText(name === "choices" || name === "candidates" ? fields[name][0] : fields[name]);
}

function overHttp({ url, name, apiKey, headers, timeoutMs = 300_000, parameters = {} }: ChatModel): Asker {
  if (!/^https?:\/\/[^/]/.test(url)) refuse("invalid_option", "model", "give a URL like http://localhost:11434/v1");
  if (/[^ -~]/.test(apiKey ?? "")) refuse("invalid_option", "model", "its apiKey must be printable ASCII");
  const target = new URL(url);
  target.pathname = `${target.pathname.replace(/(\/chat\/completions)?\/*$/, "") || "/v1"}/chat/completions`;

  /** Sends a request, and again while the service is busy or failing. */
  async function post(request: object, [pause, ...later] = PAUSES_MS): Promise<{ status: number; body: string }> {
    const response = await globalFetch(target, {
      ...uncached(),
      method: "POST",
      headers: { "Content-Type": "application/json", ...(apiKey && { Authorization: `Bearer ${apiKey}` }), ...headers },
      body: JSON.stringify(request),
      redirect: "manual", // the text must go nowhere else
      signal: AbortSignal.timeout(timeoutMs),
    });
    const { status } = response;
    const answer = { status, body: await new Response(response.body?.pipeThrough(bounded())).text() };
    if (!pause || (status !== 429 && status < 500) || refusesFormat(answer)) return answer;
    const asked = retryAfterMs(response.headers.get("Retry-After"));
    if (asked > LONGEST_PAUSE_MS) {
      throw new StemeDBError(
        "unexpected_answer",
        `HTTP status ${status}; try again in ${Math.round(asked / 1000)} seconds`,
      );
    }
    await sleep(Math.max(asked, pause));
    return post(request, later);
  }

  let refused = 0; // how many of the formats the service has turned out not to have
  return async (messages, schema) => {
    const strict = { type: "json_schema", json_schema: { name: "claims", strict: true, schema } };
    const formats = schema && !("response_format" in parameters) ? [strict, { type: "json_object" }] : [];
    const send = () => post({ model: name, messages, response_format: formats[refused], ...parameters });
    let answer = await send();
    while (refused < formats.length && refusesFormat(answer)) {
      refused++;
      answer = await send();
    }
    const { status, body } = answer;
    if (status < 200 || status >= 300)
      throw new StemeDBError("unexpected_answer", `HTTP status ${status}: ${body.slice(0, 200)}`);
    try {
      return finalText(JSON.parse(body));
    } catch (error) {
      if (error instanceof CutOff) throw error;
      return ""; // which counts as malformed, and is tried again
    }
  };
}

function refusesFormat({ status, body }: { status: number; body: string }): boolean {
  if (/context.(size|length|window)/i.test(body)) return false; // the prompt is too long
  return [400, 422, 501].includes(status) || (status >= 400 && /response_format|json_schema|grammar/.test(body));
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
