import { createParser, type EventSourceMessage } from "eventsource-parser";
import { ApiError, StemeDBError } from "../errors.js";
import { sleep } from "../sleep.js";
import type { Query, Schemas } from "../types.js";
import { WatchRefusals } from "./database.js";
import { MAX_ANSWER_BYTES } from "./exchange.js";
import { askedPauseMs, isTlsFailure, isTransient, pauseMs } from "./retry.js";
import { CLUSTER_HEADER, type Place } from "./seen.js";
import type { Call, CallOptions, Transport } from "./transport.js";
import { QUIET_FAILURE_MS } from "./warnings.js";

/** One change. To resume later, pass its `position` as `after`. */
export interface Change {
  position: string;
  /** The cluster that `position` belongs to; pass it as `cluster_id`. */
  clusterId?: string;
  /** An entry of the log, if the watch has no lens. */
  event?: Schemas["Event"];
  /** The new answer, if the watch has a lens. */
  resolution?: Schemas["ResolutionChange"];
}

/** A node sends at least a comment every 15 seconds. */
const SILENCE_MS = 45_000;
/** A timer may fire a little early by `performance.now()`. */
const TIMER_SLACK_MS = 50;

export async function* watch(
  transport: Transport,
  query: Query<"/v1/watch">,
  options: CallOptions = {},
): AsyncGenerator<Change> {
  let last: Schemas["Outcome"] | undefined;
  try {
    for await (const { id: position = "", event, data, cluster } of follow(transport, query, options)) {
      const place = cluster ? { position, clusterId: cluster } : { position };
      if (event === "change") yield { ...place, event: JSON.parse(data) };
      if (event !== "resolution") continue;
      const resolution: Schemas["ResolutionChange"] = JSON.parse(data);
      if (resolution.first && last) {
        // Every connection starts with the current answer, which is only news if it differs.
        if (sameAnswer(last, resolution.after)) continue;
        resolution.first = false;
        resolution.before = last;
      }
      last = resolution.after;
      yield { ...place, resolution };
    }
  } catch (error) {
    if (!options.signal?.aborted) throw error;
  }
}

/** The events of as many connections as it takes, each resuming where the last one ended. */
async function* follow(transport: Transport, { cluster_id, ...query }: Query<"/v1/watch">, options: CallOptions) {
  let resume = query;
  let cluster = cluster_id || undefined;
  let connected = false;
  let openedAt: number;
  let hanging: ReturnType<typeof setTimeout> | undefined;
  const refusals = new WatchRefusals(transport.attempts, transport.endpoints.urls.length);
  const onOpen = (headers: Headers) => {
    connected = true;
    refusals.clear();
    openedAt = performance.now();
    clearTimeout(hanging);
    cluster ||= headers.get(CLUSTER_HEADER) ?? undefined;
  };
  if (!query.after && query.since === undefined) {
    // Pin "now", or a connection that breaks before its first event would resume later and miss changes.
    const start = await now(transport, query.subject, options);
    cluster ||= start.cluster || undefined;
    resume = { ...query, after: String(start.index) };
  }
  let warn = transport.warnings.ofWatch();
  for (let pauses = 0; ; pauses++) {
    let askedMs = 0;
    let hasEvent = false;
    let reason: unknown;
    const onFailure = (error: unknown) => {
      refusals.note(error);
      reason = error;
      warn(error);
    };

    openedAt = Number.POSITIVE_INFINITY;
    hanging = setTimeout(() => warn(reason ?? "no node answers"), QUIET_FAILURE_MS + TIMER_SLACK_MS);
    try {
      const call = { ...options, path: "/v1/watch", query: resume, cluster, onFailure, freeRetries: true };
      for await (const message of connect(transport, call, onOpen)) {
        if (message.event === "problem") throw new ApiError(JSON.parse(message.data), transport.endpoints.preferred);
        if (message.id) resume = { ...query, since: undefined, after: message.id };
        pauses = 0;
        hasEvent = true;
        yield { ...message, cluster };
      }
      reason = "its connections end at once";
    } catch (error) {
      const failure = error instanceof StemeDBError && error.code === "deadline_exceeded" ? error.cause : error;
      if (failure === error && !isTransient(error)) throw error;
      if (!connected && isTlsFailure(error)) throw error;
      reason = error;
      if (failure instanceof ApiError) {
        askedMs = askedPauseMs(failure);
        transport.endpoints.leave(failure.endpoint);
      }
    } finally {
      clearTimeout(hanging);
    }

    // A connection has worked if it has brought an event, or has lasted.
    if (hasEvent || performance.now() - openedAt >= QUIET_FAILURE_MS) warn = transport.warnings.ofWatch();
    else warn(reason);
    await sleep(pauseMs(pauses, askedMs), options.signal);
  }
}

/**
 * Where a watch "from now" begins. That is the index of a node, which needs no leader, unless the node is still
 * starting or is behind what this client has seen. Then a linearizable read decides. It names the watch's subject, as a
 * key with a scope must.
 */
async function now(transport: Transport, subject: string | undefined, options: CallOptions): Promise<Place> {
  const health = await transport.json<Schemas["Health"]>({ ...options, path: "/v1/health" });
  const { cluster_id: cluster = "", index, status } = health;
  if (index && status !== "recovering" && transport.seen.highest(cluster).index <= index) return { cluster, index };
  return transport.place({ ...options, path: "/v1/query", query: { subject, limit: 1 } });
}

async function* connect(
  transport: Transport,
  call: Call,
  onOpen: (headers: Headers) => void,
): AsyncGenerator<EventSourceMessage> {
  const messages: EventSourceMessage[] = [];
  const parser = createParser({
    maxBufferSize: MAX_ANSWER_BYTES,
    onEvent: (message) => messages.push(message),
    onError: (cause) => {
      throw new StemeDBError("unexpected_answer", `not a stream of changes: ${cause.message}`, { cause });
    },
  });
  const decoder = new TextDecoder();
  for await (const chunk of transport.stream(call, SILENCE_MS, onOpen)) {
    parser.feed(decoder.decode(chunk, { stream: true }));
    yield* messages.splice(0);
  }
}

/** Compares as a node does before it reports a change. */
function sameAnswer(a: Schemas["Outcome"], b: Schemas["Outcome"]): boolean {
  const same = (x?: Schemas["Object"], y?: Schemas["Object"]) => x?.type === y?.type && x?.value === y?.value;
  const shown = (o: Schemas["Outcome"]) => o.answer?.shown ?? [];
  const texts = (o: Schemas["Outcome"]) => shown(o).map((each) => each.text);
  const showsWinner = (o: Schemas["Outcome"]) => shown(o).some((each) => same(each.value, o.winner));
  if (a.answer?.verdict !== b.answer?.verdict) return false;
  if (JSON.stringify(texts(a).sort()) !== JSON.stringify(texts(b).sort())) return false;
  const sameWinner = same(a.winner, b.winner) || (showsWinner(a) && showsWinner(b));
  return a.status === b.status && sameWinner && same(a.settled?.value, b.settled?.value);
}
