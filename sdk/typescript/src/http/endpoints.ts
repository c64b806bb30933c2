import { refuse } from "../signing/fields.js";
import { RequestWindow } from "./window.js";

/** How long a node that hung is passed over while there are others. */
const AVOID_MS = 5000;

/** The nodes of a cluster, and which of them to ask next. */
export class Endpoints {
  readonly urls: string[];
  /** Where the next request starts. */
  preferred: string;
  readonly #hungUntil = new Map<string, number>();
  readonly #windows = new Map<string, RequestWindow>();

  constructor(urls: string | readonly string[]) {
    this.urls = [...new Set((typeof urls === "string" ? urls.split(",") : [urls].flat()).map(baseUrl))];
    this.preferred = this.urls[0] ?? refuse("invalid_option", "url", "give the URL of at least one node");
  }

  window(url: string): RequestWindow {
    const window = this.#windows.get(url) ?? new RequestWindow(url);
    this.#windows.set(url, window);
    return window;
  }

  /** The preferred node, unless a call would wait less for another one that does not hang. */
  first(): string {
    let [best, url] = [this.preferred, this.preferred];
    for (let step = 1; step < this.urls.length && this.window(best).backlog() > 0; step++) {
      url = this.after(url);
      if (this.window(url).backlog() < this.window(best).backlog()) best = url;
    }
    return best;
  }

  /** The node that follows one in the round, skipping those that hang unless all do. */
  after(url: string): string {
    const next = this.urls.indexOf(url) + 1;
    const round = [...this.urls.slice(next), ...this.urls.slice(0, next)];
    return round.find((candidate) => !this.#hangs(candidate)) ?? round[0] ?? url;
  }

  answered(url: string): void {
    this.preferred = url;
    this.#hungUntil.delete(url);
  }

  hung(url: string): void {
    this.#hungUntil.set(url, performance.now() + AVOID_MS);
    this.leave(url);
  }

  leave(url: string): void {
    if (this.preferred === url) this.preferred = this.after(url);
  }

  /** How many attempts it can take to meet a healthy node while the cluster has a majority. */
  attemptsToHealthy(): number {
    const majority = Math.floor(this.urls.length / 2) + 1;
    const skipped = this.urls.filter((url) => this.#hangs(url)).length;
    return skipped < majority ? majority - skipped : majority;
  }

  #hangs(url: string): boolean {
    return (this.#hungUntil.get(url) ?? 0) > performance.now();
  }
}

function baseUrl(text: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (!url || !/^https?:$/.test(url.protocol) || url.username || url.password || url.search || url.hash) {
    refuse("invalid_option", "url", "expected a URL like http://localhost:18180, without credentials or a query");
  }
  return url.origin + url.pathname.replace(/\/+$/, "");
}
