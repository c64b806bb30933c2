import { warn } from "#platform";
import type { ApiError } from "../errors.js";
import type { Schemas } from "../types.js";

/** How long nodes may refuse a watch without a warning. An ordinary failover is shorter. */
const QUIET_REFUSALS_MS = 3000;

/** Logs the first write that does not count for each reason, watches that keep being refused, and expired rows. */
export class Warnings {
  readonly #logged = new Set<string>();
  readonly #log: typeof warn;

  constructor(log?: (message: string) => void) {
    this.#log = log ? (message) => log(message) : warn;
  }

  /** Takes the reason in a result, which has none if the write counts. */
  note(why: Schemas["WhyNot"] | undefined, options?: { warn?: boolean }): void {
    if (options?.warn === false) return;
    if (!why || why.reason === "later_date" || this.#logged.has(why.reason)) return;

    this.#logged.add(why.reason);
    this.#log(
      `a write to StemeDB does not count (${why.reason}): ${why.detail}; ${why.fix} (logged once for each reason)`,
      "WriteWarning",
    );
  }

  /** Says that a loop over the rows of a table may not see all of them. */
  noteExpiredRows(): void {
    this.#log(
      "rows of a StemeDB table may be missing or out of order, because their history at that time has expired",
      "TableWarning",
    );
  }

  /** Returns a function that takes the refusals of one watch until a node accepts it, and warns once if they last. */
  ofWatch(): (refusal: ApiError) => void {
    let since: number | undefined;
    let logged = false;
    return ({ message }) => {
      since ??= performance.now();
      if (logged || performance.now() - since < QUIET_REFUSALS_MS) return;

      logged = true;
      this.#log(
        `StemeDB keeps refusing a watch, which gets no changes until a retry succeeds: ${message}`,
        "WatchWarning",
      );
    };
  }
}
