import { ApiError, messageOf, StemeDBError } from "../errors.js";
import { refuse } from "../signing/fields.js";
import { unixSeconds } from "../signing/sign.js";
import { solveWork, type Work } from "../signing/work.js";
import { sleep } from "../sleep.js";
import { Endpoints } from "./endpoints.js";
import { Exchange } from "./exchange.js";
import { hadNoEffect, isTransient, pauseMs } from "./retry.js";

export interface CallOptions {
  /** Cancels the call, which then rejects with the signal's reason. */
  signal?: AbortSignal;
  /** The time for a request with all its retries; for a stream, until it begins. Unlimited by default. */
  timeoutMs?: number;
}

export interface TransportOptions extends Pick<CallOptions, "timeoutMs"> {
  apiKey?: string;
  /** The most attempts for one request. The default is 12 for each node. */
  attempts?: number;
  /** The hardest proof of work to attempt, in bits. The default is 24, and 0 makes none. */
  maxWorkBits?: number;
  /** Extra headers. A function is called for each request, for example to add the current `traceparent`. */
  headers?: Record<string, string> | (() => Record<string, string>);
  /** Replaces the global `fetch`, for example to use a proxy or your own certificate authority. */
  fetch?: typeof fetch;
}

export interface Call extends CallOptions {
  method?: string;
  path: string;
  query?: object;
  /** JSON text. */
  body?: string;
  /** Not idempotent: repeat it only if it certainly had no effect. */
  once?: boolean;
}

export const MAX_PROOFS = 5;
const ATTEMPTS_PER_NODE = 12;
const DEFAULT_MAX_WORK_BITS = 24;
const LONGEST_SILENCE_MS = 30_000;
/** Healthy nodes keep requests waiting about this long during an election. */
const SHORTEST_SILENCE_MS = 1000;
/** fetch does not report the progress of an upload, so large bodies get extra time at this rate. */
const UPLOAD_BYTES_PER_MS = 128;
const LONGEST_TIMER_MS = 2 ** 31 - 1;

/** Gets a request answered by some node: failover, retries, deadlines and proofs of work. */
export class Transport {
  readonly endpoints: Endpoints;
  /** The highest log index in any answer so far. */
  seenIndex = 0;
  readonly #options: TransportOptions;
  readonly #attempts: number;

  constructor(urls: string | readonly string[], options: TransportOptions) {
    this.endpoints = new Endpoints(urls);
    this.#options = options;
    this.#attempts = options.attempts ?? ATTEMPTS_PER_NODE * this.endpoints.urls.length;
    if (!(this.#attempts >= 1)) refuse("invalid_option", "attempts", "must be at least 1");
    // fetch would refuse such a key too, but with the secret in its message.
    if (/[^ -~]/.test(options.apiKey?.trim() ?? "")) refuse("invalid_option", "apiKey", "must be printable ASCII");
  }

  json<T>(call: Call): Promise<T> {
    return this.#run(call, (exchange) => exchange.json<T>());
  }

  /** Yields an answer as it arrives. Once it has begun, a failure is not retried. */
  async *stream(call: Call, patienceMs = LONGEST_SILENCE_MS): AsyncGenerator<Uint8Array> {
    const exchange = await this.#run(call, async (opened) => opened);
    call.signal?.addEventListener("abort", exchange.close);
    try {
      call.signal?.throwIfAborted();
      yield* exchange.chunks(patienceMs);
    } catch (error) {
      call.signal?.throwIfAborted();
      this.endpoints.leave(exchange.endpoint);
      throw error;
    } finally {
      call.signal?.removeEventListener("abort", exchange.close);
      exchange.close();
    }
  }

  /** Runs the attempts of a call under one signal, which the caller's signal or the deadline aborts. */
  async #run<T>(call: Call, read: (exchange: Exchange) => Promise<T>): Promise<T> {
    call.signal?.throwIfAborted();
    const timeoutMs = Math.min(call.timeoutMs ?? this.#options.timeoutMs ?? LONGEST_TIMER_MS, LONGEST_TIMER_MS);
    const controller = new AbortController();
    const progress: Progress = { signal: controller.signal, deadline: performance.now() + timeoutMs };
    const cancel = () => controller.abort(call.signal?.reason);
    const timer = setTimeout(() => {
      const cause = progress.lastFailure;
      const message = `no answer within ${timeoutMs} ms${cause ? `; last failure: ${messageOf(cause)}` : ""}`;
      controller.abort(new StemeDBError("deadline_exceeded", message, { cause }));
    }, timeoutMs);
    call.signal?.addEventListener("abort", cancel);
    try {
      return await this.#retry(call, progress, read);
    } finally {
      clearTimeout(timer);
      call.signal?.removeEventListener("abort", cancel);
    }
  }

  async #retry<T>(call: Call, progress: Progress, read: (exchange: Exchange) => Promise<T>): Promise<T> {
    let endpoint = this.endpoints.preferred;
    let [failures, pauses, proofs, askedMs] = [0, 0, 0, 0];
    for (;;) {
      try {
        return await this.#attempt(endpoint, call, progress, read);
      } catch (error) {
        progress.lastFailure = error;
        const refusal = error instanceof ApiError ? error : undefined;
        if (refusal?.code.startsWith("work_") && proofs++ < MAX_PROOFS) {
          progress.work = await this.#prove(refusal, progress.signal);
          continue;
        }
        if (!isTransient(error) || (call.once && !hadNoEffect(error)) || ++failures >= this.#attempts) throw error;
        const limited = refusal?.status === 429; // limits hold on every node alike
        askedMs = Math.max(askedMs, refusal?.retryAfterMs ?? 0);
        if (!limited) endpoint = this.endpoints.after(endpoint);
        if (limited || failures % this.endpoints.urls.length === 0) {
          await sleep(pauseMs(pauses++, askedMs), progress.signal);
          askedMs = 0;
        }
      }
    }
  }

  async #attempt<T>(
    endpoint: string,
    call: Call,
    progress: Progress,
    read: (exchange: Exchange) => Promise<T>,
  ): Promise<T> {
    const init = { method: call.method, body: call.body, headers: this.#headers(call, progress.work) };
    const exchange = new Exchange(endpoint, this.#patienceMs(call, progress.deadline), progress.signal);
    try {
      const headers = await exchange.send(this.#options.fetch ?? fetch, call.path + queryString(call.query), init);
      const answer = await read(exchange);
      this.seenIndex = Math.max(this.seenIndex, Number(headers.get("X-Stemedb-Index")) || 0);
      this.endpoints.answered(endpoint);
      return answer;
    } catch (error) {
      exchange.close();
      if (exchange.hung || progress.signal.reason?.code === "deadline_exceeded") this.endpoints.hung(endpoint);
      else if (isTransient(error)) this.endpoints.leave(endpoint);
      throw error;
    }
  }

  /** A hanging node looks like a slow one, so each attempt only gets its share of the remaining time. */
  #patienceMs(call: Call, deadline: number): number {
    const longest = LONGEST_SILENCE_MS + (call.body?.length ?? 0) / UPLOAD_BYTES_PER_MS;
    const shares = call.once || this.#attempts === 1 ? 1 : this.endpoints.attemptsToHealthy();
    if (shares === 1) return longest;
    return Math.max(Math.min(longest, deadline - performance.now()) / shares, SHORTEST_SILENCE_MS);
  }

  #headers(call: Call, work?: Work): Headers {
    const { apiKey, headers: extra } = this.#options;
    const headers = new Headers(typeof extra === "function" ? extra() : extra);
    if (apiKey) headers.set("X-API-Key", apiKey.trim());
    if (call.body !== undefined) headers.set("Content-Type", "application/json");
    if (work) {
      headers.set("X-PoW-Nonce", String(work.nonce));
      headers.set("X-PoW-Timestamp", String(work.timestamp));
    }
    return headers;
  }

  async #prove({ problem, endpoint }: ApiError, signal: AbortSignal): Promise<Work | undefined> {
    const demand = problem.work;
    if (!demand) return undefined; // the last proof was spent; without one, the node says what it wants
    if (demand.bits > (this.#options.maxWorkBits ?? DEFAULT_MAX_WORK_BITS)) {
      throw new ApiError(
        { ...problem, fix: `send fewer claims at once, or raise maxWorkBits to ${demand.bits}` },
        endpoint,
      );
    }
    return solveWork(demand.agent_id, demand.time || unixSeconds(), demand.bits, signal);
  }
}

/** What the attempts of one call share. */
interface Progress {
  signal: AbortSignal;
  /** On the clock of `performance.now()`. */
  deadline: number;
  work?: Work;
  lastFailure?: unknown;
}

function queryString(query: object = {}): string {
  const parameters = new URLSearchParams();
  for (const [name, given] of Object.entries(query)) {
    for (const value of [given ?? []].flat()) {
      parameters.append(name, String(value instanceof Date ? unixSeconds(value) : value));
    }
  }
  const text = parameters.toString();
  return text && `?${text}`;
}
