import { uncached } from "#platform";
import { ApiError, type Problem, StemeDBError, UnreachableError } from "../errors.js";
import { chunksOf } from "../streams.js";
import { retryAfterMs } from "./retry.js";

/** A page of 1,000 claims of the largest size fits. */
export const MAX_ANSWER_BYTES = 256 * 2 ** 20;

/** How long a node that goes on answering probes may be silent. */
const LONGEST_WORK_MS = 24 * 60 * 60 * 1000;

/** Asks whether a node is running, and waits so long for its answer. */
export type Probe = (patienceMs: number, signal: AbortSignal) => Promise<boolean>;

/**
 * One request to one node, given up when the node stays silent for too long. With a probe, a silent node that is still
 * running is taken to be working. Its owner must close it.
 */
export class Exchange {
  /** Whether the node's silence ended the exchange. */
  hung = false;
  #response?: Response;
  readonly #controller = new AbortController();

  constructor(
    readonly endpoint: string,
    private readonly patienceMs: number,
    private readonly signal?: AbortSignal,
    private readonly probe?: Probe,
  ) {
    signal?.throwIfAborted();
    signal?.addEventListener("abort", this.close);
  }

  /** Those of the answer, once it has begun. */
  get headers(): Headers | undefined {
    return this.#response?.headers;
  }

  readonly close = (): void => {
    this.signal?.removeEventListener("abort", this.close);
    this.#controller.abort();
  };

  /** Sends the request, and returns the headers of a successful answer. */
  async send(fetcher: typeof fetch, target: string, init: RequestInit): Promise<Headers> {
    // Following a redirect would hand the API key to whoever it points to.
    const options: RequestInit = { ...init, ...uncached(), redirect: "manual", signal: this.#controller.signal };
    const pending = fetcher(this.endpoint + target, options);
    this.#response = await this.#within(this.patienceMs, pending);
    const { ok, status, headers } = this.#response;
    if (ok) return headers;
    const problem = await this.json<Problem>((body) => typeof body.code === "string");
    throw this.#refusal({ ...problem, status });
  }

  /** The body as it arrives. Only time spent waiting for the node counts as silence, not a slow consumer. */
  async *chunks(patienceMs = this.patienceMs): AsyncGenerator<Uint8Array> {
    const body = chunksOf(this.#response?.body ?? "");
    try {
      for (;;) {
        const next = await this.#within(patienceMs, body.next());
        if (next.done) return;
        yield next.value;
      }
    } finally {
      this.close();
    }
  }

  async json<T>(isExpected: (body: T) => boolean = Boolean): Promise<T> {
    const decoder = new TextDecoder();
    let text = "";
    let size = 0;
    for await (const chunk of this.chunks()) {
      size += chunk.length;
      if (size > MAX_ANSWER_BYTES) throw new StemeDBError("answer_too_large", "the answer is too large; ask for less");
      text += decoder.decode(chunk, { stream: true });
    }
    try {
      const body: T = JSON.parse(text);
      if (isExpected(body)) return body;
    } catch {
      // Not JSON: reported below, like JSON of the wrong shape.
    }
    const status = this.#response?.status ?? 0;
    throw this.#refusal({
      status,
      code: "unexpected_answer",
      detail: `HTTP status ${status} with ${JSON.stringify(text.slice(0, 200))}`,
      fix: [414, 431].includes(status)
        ? "the request is too long; split a long list over several requests"
        : `check that ${this.endpoint} is a StemeDB node`,
    });
  }

  #refusal(problem: Problem): ApiError {
    return new ApiError(problem, this.endpoint, retryAfterMs(this.#response?.headers.get("Retry-After") ?? null));
  }

  async #within<T>(patienceMs: number, pending: Promise<T>): Promise<T> {
    const began = performance.now();
    const intervalMs = this.probe ? patienceMs / 2 : patienceMs; // the probe takes the other half
    let settled = false;
    const expire = async () => {
      const mayWork = performance.now() - began < LONGEST_WORK_MS;
      const working = mayWork && (await this.probe?.(intervalMs, this.#controller.signal));
      if (settled) return;
      if (working) {
        timer = setTimeout(expire, intervalMs);
        return;
      }
      this.hung = true;
      this.close();
    };
    let timer = setTimeout(expire, intervalMs);
    try {
      return await pending;
    } catch (cause) {
      this.signal?.throwIfAborted();
      if (cause instanceof StemeDBError && cause.code === "private_node") throw cause; // another attempt would not help
      if (isFrameworkSignal(cause)) throw cause;
      throw new UnreachableError(this.endpoint, this.hung ? `silent for ${Math.round(patienceMs)} ms` : cause);
    } finally {
      settled = true;
      clearTimeout(timer);
    }
  }
}

/**
 * When Next.js prerenders a page, its fetch throws at an uncached request. It must get that very error back, and then
 * renders the page for each visitor. It marks such errors with a `digest`, and React marks its own with `$$typeof`.
 */
function isFrameworkSignal(error: unknown): boolean {
  return error instanceof Error && ("digest" in error || "$$typeof" in error);
}
