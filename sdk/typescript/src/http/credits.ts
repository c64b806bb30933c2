// The limit on retries after `overloaded`, with the same figures as in the Go SDK.
import { ApiError } from "../errors.js";

const FOR_RETRY = 2;
const FOR_FIRST_ATTEMPT = 0.1;
const MAX_CREDITS = 64;
/** How often a client without credits may retry all the same, to see whether the overload has ended. */
const FREE_RETRY_INTERVAL_MS = 5000;

/**
 * A retry after `overloaded` costs one credit, and earns two if it is served. So the retries of a client multiply while
 * most of them get through, as after a burst, and die out while most do not. A window cannot do that for many small
 * clients.
 */
export class RetryCredits {
  #balance = 0;
  #nextFreeOne = 0;

  /** Returns whether a retry may be sent now, and pays for it if so. */
  spend(): boolean {
    if (this.#balance >= 1) {
      this.#balance--;
      return true;
    }

    const now = performance.now();
    if (now < this.#nextFreeOne) return false;
    this.#nextFreeOne = now + FREE_RETRY_INTERVAL_MS;
    return true;
  }

  /** Rewards a call that a node has served. `retried` says that the call has paid for a retry. */
  earn(retried: boolean): void {
    this.#balance = Math.min(this.#balance + (retried ? FOR_RETRY : FOR_FIRST_ATTEMPT), MAX_CREDITS);
  }
}

/** Whether a node had time for a call that failed. An answer such as "not found" shows that as well as a success does. */
export function wasServed(error: unknown): boolean {
  return error instanceof ApiError && error.status < 500 && error.status !== 429;
}

/**
 * How long a call without a credit waits before it looks again. On average, that is as long as another refusal and its
 * Retry-After would have taken. It varies widely, so that the calls of a burst do not come back together.
 */
export function creditPauseMs(askedMs: number): number {
  return Math.max(askedMs, 1000) + 2000 * Math.random();
}
