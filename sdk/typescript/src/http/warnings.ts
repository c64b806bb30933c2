import { warn } from "#platform";
import type { Schemas } from "../types.js";

/** Logs the first write that does not count for each reason. */
export class Warnings {
  readonly #logged = new Set<string>();
  readonly #log: (message: string) => void;

  constructor(log = (message: string) => warn(message, "WriteWarning")) {
    this.#log = log;
  }

  /** Takes the reason in a result, which has none if the write counts. */
  note(why: Schemas["WhyNot"] | undefined, options?: { warn?: boolean }): void {
    if (options?.warn === false) return;
    if (!why || why.reason === "later_date" || this.#logged.has(why.reason)) return;

    this.#logged.add(why.reason);
    this.#log(
      `a write to StemeDB does not count (${why.reason}): ${why.detail}; ${why.fix} (logged once for each reason)`,
    );
  }
}
