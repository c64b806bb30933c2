/** The time that is left for a call. */
export class Deadline {
  /** On the clock of `performance.now()`. */
  #at = 0;
  #timer?: ReturnType<typeof setTimeout>;

  constructor(
    timeoutMs: number,
    private readonly onExpiry: () => void,
  ) {
    this.#start(timeoutMs);
  }

  get leftMs(): number {
    return this.#at - performance.now();
  }

  /** Does some work whose time does not count. */
  async excluding<T>(work: () => Promise<T>): Promise<T> {
    const { leftMs } = this;
    this.stop();
    try {
      return await work();
    } finally {
      this.#start(Math.max(leftMs, 0));
    }
  }

  stop(): void {
    clearTimeout(this.#timer);
  }

  #start(leftMs: number): void {
    this.#at = performance.now() + leftMs;
    this.#timer = setTimeout(this.onExpiry, leftMs);
  }
}
