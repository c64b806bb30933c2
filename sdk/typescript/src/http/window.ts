// The limit on the requests under way at one node, with the same rules as in the Go SDK.
import { ApiError } from "../errors.js";
import { wasServed } from "./credits.js";

const WIDEST = 256;
/**
 * How far requests that time out can narrow a window. With fewer under way, the cause is not this client's load, but its
 * deadline or a slow read.
 */
const NARROWEST_AFTER_SILENCE = 8;
/** So many requests must time out within a second to narrow a window. Busy clients of healthy nodes have a few too. */
const MANY_TIMEOUTS = 8;
/**
 * A narrowed window widens by one for every ten requests that are served. It also widens by one each second, so that
 * neither a slow request nor a window of zero holds the others back for long.
 */
const WIDTH_PER_SERVED = 0.1;
/** How long the newest calls go first after one that had to wait has got no answer. */
const NEWEST_FIRST_MS = 1000;
/**
 * How much earlier than a call that has given up another must have come, to count as more patient. Calls with the same
 * patience give up in no exact order.
 */
const OUTLAST_MS = 500;

/**
 * Narrows while a node refuses requests as overloaded, so that the excess waits here, where it costs the node nothing.
 *
 * Calls go in their order, so that none starves. Once they run out of time, the newest go first. The oldest would hang
 * up before their answers came, and each would cost the node a new connection. But a call that outlasts a much
 * later one has more time, as a bulk load beside a flood has, and keeps its place at the front.
 */
export class RequestWindow {
  #width = WIDEST;
  #widenedAt = 0;
  #busy = 0;
  /** The oldest is first. */
  readonly #waiting: { go: () => void; since: number }[] = [];
  /** The latest arrival of a waiter that has run out of time. */
  #lastToGiveUp = Number.NEGATIVE_INFINITY;
  #newestFirstUntil = 0;
  /** In the second from `#countedFrom` on. */
  #timeouts = 0;
  #countedFrom = Number.NEGATIVE_INFINITY;

  constructor(readonly endpoint: string) {}

  /** How many requests must end before a new call can go. */
  backlog(): number {
    this.#admit();
    return Math.max(this.#waiting.length + 1 - this.#room(), 0);
  }

  /** Makes an attempt once there is room for it. If that takes longer than `patienceMs`, it counts as refused. */
  async send<T>(patienceMs: number, signal: AbortSignal, attempt: () => Promise<T>): Promise<T> {
    const waits = this.backlog() > 0;
    if (waits) await this.#wait(patienceMs, signal);
    else this.#busy++;

    try {
      const answer = await attempt();
      this.#widen(WIDTH_PER_SERVED);
      return answer;
    } catch (error) {
      this.#widen(wasServed(error) ? WIDTH_PER_SERVED : 0);
      if (isNodeOverloaded(error)) this.#narrow(0);
      if (waits && !(error instanceof ApiError)) this.#newestFirstUntil = performance.now() + NEWEST_FIRST_MS;
      throw error;
    } finally {
      this.#busy--;
      this.#admit();
    }
  }

  /** Notes that an attempt is timing out, as it does if the node is too busy even to refuse it. */
  silent(): void {
    if (performance.now() - this.#countedFrom > 1000) {
      this.#timeouts = 0;
      this.#countedFrom = performance.now();
    }

    this.#timeouts++;
    this.#widen(0);
    if (this.#timeouts >= MANY_TIMEOUTS && this.#busy > NARROWEST_AFTER_SILENCE) this.#narrow(NARROWEST_AFTER_SILENCE);
  }

  /** Leaves room only for the other requests under way, and for one fewer than before, but stops at `least`. */
  #narrow(least: number): void {
    this.#width = Math.min(this.#width, Math.max(Math.min(this.#width - 1, Math.max(this.#busy - 1, 1)), least));
  }

  #wait(patienceMs: number, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    return new Promise((resolve, reject) => {
      const stopWaiting = () => {
        clearTimeout(limit);
        clearTimeout(check);
        signal.removeEventListener("abort", giveUp);
      };
      const go = () => {
        stopWaiting();
        resolve();
      };
      const giveUp = () => {
        stopWaiting();
        this.#waiting.splice(this.#waiting.indexOf(waiter), 1);
        this.#lastToGiveUp = Math.max(this.#lastToGiveUp, waiter.since);
        this.#newestFirstUntil = performance.now() + NEWEST_FIRST_MS;
        reject(signal.aborted ? signal.reason : notSent(this.endpoint));
      };
      const lookForRoom = () => {
        check = setTimeout(lookForRoom, untilRoomMs);
        this.#admit();
      };

      const waiter = { go, since: performance.now() };
      this.#waiting.push(waiter);
      const untilRoomMs = 1000 * this.#waiting.length; // even if no request ends
      let check = setTimeout(lookForRoom, untilRoomMs);
      const limit = setTimeout(giveUp, patienceMs);
      signal.addEventListener("abort", giveUp);
    });
  }

  #admit(): void {
    this.#widen(0);
    while (this.#waiting.length > 0 && this.#room() > 0) {
      const hasOutlasted = (this.#waiting[0]?.since ?? 0) < this.#lastToGiveUp - OUTLAST_MS;
      const newest = performance.now() < this.#newestFirstUntil && !hasOutlasted;
      const waiter = newest ? this.#waiting.pop() : this.#waiting.shift();
      this.#busy++;
      waiter?.go();
    }
  }

  /** Widens by so much, and by the seconds that have passed. */
  #widen(by: number): void {
    const now = performance.now();
    this.#width = Math.min(this.#width + by + Math.max(now - this.#widenedAt, 0) / 1000, WIDEST);
    this.#widenedAt = now;
  }

  #room(): number {
    return Math.floor(this.#width) - this.#busy;
  }
}

/** False for the refusal of a heavy read, which leaves the node room for other requests. */
function isNodeOverloaded(error: unknown): boolean {
  if (!(error instanceof ApiError) || error.code !== "overloaded") return false;

  // A node of 0.10 says it only in words.
  return !error.problem.heavy_read && !error.problem.detail?.includes("heavy reads");
}

function notSent(endpoint: string): ApiError {
  const detail = `${endpoint} has not kept up with this client's other requests, so this one was not sent`;
  const fix = "send fewer requests at once, or allow them more time";
  return new ApiError({ status: 503, code: "overloaded", detail, fix }, endpoint, 1000);
}
