import { utf8ToBytes } from "@noble/hashes/utils.js";
import { defaultFetch } from "#platform";
import { ApiError, messageOf, NodeTooOldError, StemeDBError } from "../errors.js";
import { refuse } from "../signing/fields.js";
import { unixSeconds } from "../signing/sign.js";
import { solveWork, type Work } from "../signing/work.js";
import { sleep } from "../sleep.js";
import type { Schemas } from "../types.js";
import { creditPauseMs, RetryCredits, wasServed } from "./credits.js";
import { isOtherDatabase, OtherDatabases, OwnDatabase } from "./database.js";
import { Deadline } from "./deadline.js";
import { Endpoints } from "./endpoints.js";
import { Exchange } from "./exchange.js";
import { NODE_HEADER, notUnderstood, oldVersion } from "./old-node.js";
import { askedPauseMs, hadNoEffect, isLimitedEverywhere, isTlsFailure, isTransient, pauseMs } from "./retry.js";
import { CLUSTER_HEADER, type Place, placeOf, Seen } from "./seen.js";
import { Warnings } from "./warnings.js";

export interface CallOptions {
  /** Cancels the call, which then rejects with the signal's reason. */
  signal?: AbortSignal;
  /** The time for a request with all its retries; for a stream, until it begins. Unlimited by default. */
  timeoutMs?: number;
  /** With `false`, no warning is logged if this write does not count, or if this read is incomplete. */
  warn?: boolean;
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
  /** Takes the warnings, such as that a write does not count or that a watch keeps failing. By default, they are printed. */
  onWarning?: (message: string) => void;
}

export interface Call extends CallOptions {
  method?: string;
  path: string;
  query?: object;
  /** JSON text. */
  body?: string;
  /** Not idempotent: repeat it only if it certainly had no effect. */
  once?: boolean;
  /** Makes a read wait for all that the client has seen. Its route must take `min_index`. */
  fresh?: boolean;
  /** The only cluster that may answer. */
  cluster?: string;
  /** Its retries need no credits. That suits watches, whose number does not grow while they are refused. */
  freeRetries?: boolean;
  /** Learns of each failure that may pass. */
  onFailure?: (error: unknown) => void;
}

export const MAX_PROOFS = 5;
const ATTEMPTS_PER_NODE = 12;
const DEFAULT_MAX_WORK_BITS = 24;
const LONGEST_SILENCE_MS = 30_000;
/** Healthy nodes keep requests waiting about this long during an election. */
const SHORTEST_SILENCE_MS = 1000;
/** An attempt outlasts an overloaded node's refusal, as far as that leaves the reserve for another node. */
const REFUSAL_WAIT_MS = 1500;
const RESERVE_FOR_NEXT_NODE_MS = 500;
/** fetch does not report the progress of an upload, so large bodies get extra time at this rate. */
const UPLOAD_BYTES_PER_MS = 100;
const LONGEST_TIMER_MS = 2 ** 31 - 1;
/** A node's version only improves an error. */
const WAIT_FOR_VERSION_MS = 2000;
const DOUBTS = ["history_mismatch", "min_index_not_reached"];

type Check = (signal: AbortSignal) => Promise<void>;

/** Gets a request answered by some node: failover, retries, deadlines and proofs of work. */
export class Transport {
  readonly endpoints: Endpoints;
  readonly seen: Seen;
  readonly warnings: Warnings;
  readonly attempts: number;
  readonly #credits: RetryCredits;
  readonly #database: OwnDatabase;
  readonly #scope?: string;
  readonly #check?: Check;
  readonly #options: TransportOptions;
  readonly #fetch: typeof fetch;

  constructor(
    urls: string | readonly string[],
    options: TransportOptions,
    view?: { of: Transport; scope: string; check?: Check },
  ) {
    this.endpoints = view?.of.endpoints ?? new Endpoints(urls);
    this.seen = view?.of.seen ?? new Seen();
    this.warnings = view?.of.warnings ?? new Warnings(options.onWarning);
    this.#credits = view ? view.of.#credits : new RetryCredits();
    this.#database = view ? view.of.#database : new OwnDatabase();
    this.#scope = view?.scope;
    this.#check = view?.check;
    this.#options = options;
    this.#fetch = view ? view.of.#fetch : (options.fetch ?? defaultFetch());
    this.attempts = options.attempts ?? ATTEMPTS_PER_NODE * this.endpoints.urls.length;
    if (!(this.attempts >= 1)) refuse("invalid_option", "attempts", "must be at least 1");
    // fetch would refuse such a key too, but with the secret in its message.
    if (/[^ -~]/.test(options.apiKey?.trim() ?? "")) refuse("invalid_option", "apiKey", "must be printable ASCII");
  }

  /** A view whose requests keep to the subjects with a prefix. It shares what is known of the nodes. */
  within(scope: string, check?: Check): Transport {
    return new Transport([], this.#options, { of: this, scope, check });
  }

  json<T>(call: Call): Promise<T> {
    return this.#run(call, (exchange) => exchange.json<T>());
  }

  /** Reads only the cluster and the log index of an answer. */
  async place(call: Call): Promise<Place> {
    return placeOf(await this.#run(call, headersOnly));
  }

  /**
   * Reads a stream to its end, and starts again if it breaks off. So `read` must hand nothing on before the end.
   * As for any stream, the time after it has begun does not count against the deadline.
   */
  collect<T>(call: Call, read: (body: AsyncIterable<Uint8Array>) => Promise<T>): Promise<T> {
    return this.#run(call, (exchange, _, deadline) =>
      deadline.excluding(() => read(exchange.chunks(LONGEST_SILENCE_MS))),
    );
  }

  /** Yields an answer as it arrives. Once it has begun, a failure is not retried. */
  async *stream(
    call: Call,
    patienceMs = LONGEST_SILENCE_MS,
    onOpen?: (headers: Headers) => void,
  ): AsyncGenerator<Uint8Array> {
    const exchange = await this.#run(call, async (opened, headers) => {
      onOpen?.(headers);
      return opened;
    });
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
  async #run<T>(call: Call, read: Reader<T>): Promise<T> {
    call.signal?.throwIfAborted();
    const timeoutMs = Math.min(call.timeoutMs ?? this.#options.timeoutMs ?? LONGEST_TIMER_MS, LONGEST_TIMER_MS);
    const controller = new AbortController();
    const cancel = () => controller.abort(call.signal?.reason);
    const deadline = new Deadline(timeoutMs, () => {
      const cause = progress.lastFailure;
      const message = `no answer within ${timeoutMs} ms${cause ? `; last failure: ${messageOf(cause)}` : ""}`;
      controller.abort(new StemeDBError("deadline_exceeded", message, { cause }));
    });
    const progress: Progress = { signal: controller.signal, deadline };
    call.signal?.addEventListener("abort", cancel);
    try {
      if (this.#check) await this.#check(progress.signal);
      return await this.#retry(call, progress, read);
    } finally {
      deadline.stop();
      call.signal?.removeEventListener("abort", cancel);
    }
  }

  async #retry<T>(call: Call, progress: Progress, read: Reader<T>): Promise<T> {
    let endpoint = this.endpoints.first();
    let [failures, pauses, proofs, askedMs] = [0, 0, 0, 0];
    let refusedRead: ApiError | undefined; // it says more than another node's silence
    let tlsFailure: unknown;
    let answered = false;
    let paid = false; // whether the call has spent a credit
    const others = new OtherDatabases(hasPosition(call), this.endpoints.urls.length);
    for (;;) {
      try {
        const answer = await this.#throughWindow(endpoint, call, progress, read);
        this.#credits.earn(paid);
        return answer;
      } catch (error) {
        progress.lastFailure = error;
        const refusal = error instanceof ApiError ? error : undefined;
        if (refusal?.code.startsWith("work_") && proofs++ < MAX_PROOFS) {
          progress.work = await this.#prove(refusal, progress.signal);
          continue;
        }
        if (refusal?.code === "building") continue; // a private node has held the request, and is making progress
        if (wasServed(error)) this.#credits.earn(paid);
        if (!isTransient(error) || (call.once && !hadNoEffect(error))) throw error;
        const isRead = (call.method ?? "GET") === "GET";
        if (isRead && refusal?.status === 503 && !isOtherDatabase(error)) refusedRead = refusal;
        progress.lastFailure = others.report(error);
        call.onFailure?.(error);
        failures++;

        // One bad certificate fails no request that the other nodes can serve.
        if (refusal) answered = true;
        if (isTlsFailure(error)) tlsFailure = error;
        if (tlsFailure && !answered && failures === this.endpoints.urls.length) throw tlsFailure;
        if (failures >= this.attempts) throw refusedRead ?? progress.lastFailure;

        const limited = isLimitedEverywhere(error);
        askedMs = Math.max(askedMs, askedPauseMs(error));
        if (!limited) endpoint = this.endpoints.after(endpoint);
        let paused = limited || failures % this.endpoints.urls.length === 0;
        if (paused) {
          await sleep(pauseMs(pauses++, askedMs), progress.signal);
          askedMs = 0;
        }
        if (refusal?.code !== "overloaded" || call.freeRetries) continue;

        while (!this.#credits.spend()) {
          if (paused) {
            // The attempt counts as refused. Moving on spreads a burst over all nodes.
            failures++;
            endpoint = this.endpoints.after(endpoint);
          }
          if (failures >= this.attempts) throw refusal;
          await sleep(creditPauseMs(askedPauseMs(refusal)), progress.signal);
          paused = true;
        }
        paid = true;
      }
    }
  }

  #throughWindow<T>(endpoint: string, call: Call, progress: Progress, read: Reader<T>): Promise<T> {
    const attempt = () => this.#attempt(endpoint, call, progress, read);
    if (!needsRoom(call)) return attempt();

    const patienceMs = this.#patienceMs({ ...call, body: undefined }, progress.deadline);
    return this.endpoints.window(endpoint).send(patienceMs, progress.signal, attempt);
  }

  /**
   * Asks one node, and starts over if it doubts the index that this client has added. A linearizable read then shows
   * where the cluster really stands, since it sees every acknowledged write.
   */
  async #attempt<T>(endpoint: string, call: Call, progress: Progress, read: Reader<T>): Promise<T> {
    const [fresh, added] = this.#afterSeen(call);
    try {
      return await this.#exchange(endpoint, fresh, progress, read);
    } catch (error) {
      if (!added || !(error instanceof ApiError && DOUBTS.includes(error.code))) throw error;
    }
    const query = { ...call.query, consistency: undefined, max_stale: undefined, min_index: undefined };
    this.seen.lower(added, placeOf(await this.#exchange(endpoint, { ...call, query }, progress, headersOnly)));
    return this.#exchange(endpoint, this.#afterSeen(call)[0], progress, read);
  }

  /** Makes a fresh read wait for all that this client has seen. Also returns the index that it has added, or 0. */
  #afterSeen(call: Call): [Call, number] {
    const query: { cluster_id?: string; min_index?: number } = call.query ?? {};
    const { cluster, index } = this.seen.highest(call.cluster || query.cluster_id);
    if (!call.fresh || index <= (query.min_index ?? 0)) return [call, 0];
    return [{ ...call, cluster, query: { ...query, min_index: index } }, index];
  }

  async #exchange<T>(endpoint: string, call: Call, progress: Progress, read: Reader<T>): Promise<T> {
    const init = { method: call.method, body: call.body, headers: this.#headers(call, progress.work) };
    if (call.cluster) init.headers.set(CLUSTER_HEADER, call.cluster);
    this.#database.addTo(init.headers);
    if (this.#scope && call.path !== "/v1/health") init.headers.set("X-Stemedb-Scope", encodeURIComponent(this.#scope));
    const probe = isSlow(call) ? this.#isAlive.bind(this, endpoint) : undefined;
    const exchange = new Exchange(endpoint, this.#patienceMs(call, progress.deadline), progress.signal, probe);
    const { current } = this.seen;
    try {
      const headers = await exchange.send(this.#fetch, call.path + queryString(call.path, call.query), init);
      this.#database.note(call.path, headers);
      const answer = await read(exchange, headers, progress.deadline);
      this.seen.note(current, call.method ?? "GET", headers);
      this.endpoints.answered(endpoint);
      return answer;
    } catch (error) {
      exchange.close();
      if (error instanceof ApiError) this.#database.note(call.path, exchange.headers, error);
      const hung = exchange.hung || progress.signal.reason?.code === "deadline_exceeded";
      const timedOut = hung || progress.signal.reason?.name === "TimeoutError"; // as by AbortSignal.timeout()
      if (timedOut && needsRoom(call)) this.endpoints.window(endpoint).silent();
      if (hung) this.endpoints.hung(endpoint);
      else if (isTransient(error)) this.endpoints.leave(endpoint);
      if (!(error instanceof ApiError && exchange.headers && notUnderstood(error, exchange.headers))) throw error;
      const told = await this.#versionOf(endpoint, exchange.headers.get(NODE_HEADER), progress.signal);
      const version = oldVersion(told);
      throw version ? new NodeTooOldError(error, version) : error;
    }
  }

  /** The node is looked up by its name, since a load balancer may pass this request to another one. */
  async #versionOf(endpoint: string, name: string | null, signal: AbortSignal): Promise<string | undefined> {
    const path = "/v1/cluster";
    const exchange = new Exchange(endpoint, WAIT_FOR_VERSION_MS, signal);
    try {
      await exchange.send(this.#fetch, path, { headers: this.#headers({ path }) });
      const { members } = await exchange.json<Schemas["Cluster"]>();
      return members.find(({ node }) => node === name)?.version;
    } catch {
      return undefined;
    } finally {
      exchange.close();
    }
  }

  async #isAlive(endpoint: string, patienceMs: number, signal: AbortSignal): Promise<boolean> {
    if (signal.aborted) return false;
    const exchange = new Exchange(endpoint, patienceMs, signal);
    try {
      await exchange.send(this.#fetch, "/livez", { headers: this.#headers({ path: "/livez" }) });
      return true;
    } catch {
      return false;
    } finally {
      exchange.close();
    }
  }

  /** A hanging node looks like a slow one, so each attempt only gets its share of the remaining time. */
  #patienceMs(call: Call, deadline: Deadline): number {
    const uploadMs = call.body ? utf8ToBytes(call.body).length / UPLOAD_BYTES_PER_MS : 0;
    const shares = call.once || this.attempts === 1 ? 1 : this.endpoints.attemptsToHealthy();
    const longest = LONGEST_SILENCE_MS / shares + uploadMs;
    if (shares === 1) return longest;

    const { leftMs } = deadline;
    const forRefusalMs = Math.min(REFUSAL_WAIT_MS, leftMs - RESERVE_FOR_NEXT_NODE_MS);
    return Math.max(Math.min(longest, leftMs / shares), forRefusalMs, SHORTEST_SILENCE_MS);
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

type Reader<T> = (exchange: Exchange, headers: Headers, deadline: Deadline) => Promise<T>;

/** Whether the node may go through the whole database without sending a byte. */
function isSlow({ method = "GET", path, query = {} }: Call): boolean {
  if (path === "/v1/table") return "format" in query && query.format !== "ndjson"; // as lines, it sends one every second
  return ["GET /v1/export", "POST /v1/erasures"].includes(`${method.toUpperCase()} ${path}`);
}

/** Whether the caller has named a place in the log of one cluster. A watch counts its refusals itself. */
function hasPosition({ path, query }: Call): boolean {
  const { after, cluster_id }: { after?: unknown; cluster_id?: unknown } = query ?? {};
  return (path === "/v1/feed" && after !== undefined) || Boolean(cluster_id);
}

async function headersOnly(exchange: Exchange, headers: Headers): Promise<Headers> {
  exchange.close();
  return headers;
}

/** What the attempts of one call share. */
interface Progress {
  signal: AbortSignal;
  deadline: Deadline;
  work?: Work;
  lastFailure?: unknown;
}

const TIMES = ["as_of", "known_at", "since", "until", "from", "to"];
/** The routes whose `since`, `from` and `to` are no times. */
const BY_LOG_INDEX = /^\/v1\/(export|log\/)/;

/** Seconds get an @, without which a node takes 2024 for a year. */
function queryString(path: string, query: object = {}): string {
  const parameters = new URLSearchParams();
  for (const [name, given] of Object.entries(query)) {
    for (const value of [given ?? []].flat()) {
      const plain = value instanceof Date ? unixSeconds(value) : value;
      const isSeconds = typeof plain === "number" && TIMES.includes(name) && !BY_LOG_INDEX.test(path);
      parameters.append(name, isSeconds ? `@${plain}` : parameterText(name, plain));
    }
  }
  const text = parameters.toString();
  return text && `?${text}`;
}

/** Refuses what has no text of its own. A node would take `[object Set]` for a name, and find nothing. */
function parameterText(name: string, value: unknown): string {
  const text = String(value);
  const hasNoText = typeof value === "object" && text === Object.prototype.toString.call(value);
  if (hasNoText || value == null || Array.isArray(value) || typeof value === "function") {
    const type = Object.prototype.toString.call(value).slice("[object ".length, -1);
    refuse("invalid_parameter", name, `${name} takes a text, not ${type}`);
  }
  return text;
}

/** Watches and slow calls need no room in the window, since the node has a limit of its own for each kind. */
function needsRoom(call: Call): boolean {
  return call.path !== "/v1/watch" && !isSlow(call);
}
