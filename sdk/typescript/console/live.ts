// Keeps a page current. When <main data-watch=URL> reports a change, or every <main data-poll=SECONDS>, it fetches
// the page again and replaces the [data-live] regions that differ, except those that the visitor is working in.
import { all } from "./dom.js";

const REFRESH_DELAY_MS = 2000;
const RETRY_MS = 3000;
const TIMEOUT_MS = 30_000;
const LOST = "Connection lost";

/** An event on the document, whose detail is the page as it was fetched again. */
export const REFRESHED = "refreshed";

/** Call this before changing the page: it remembers the regions as the server sent them. */
export function followChanges(onReplace: () => void): void {
  const { watch, poll } = document.querySelector("main")?.dataset ?? {};
  if (!watch && !poll) return;
  const page = new LivePage(new Regions(onReplace), watch, 1000 * Number(poll ?? 0));
  // Browsers allow few connections to one host, so hidden tabs must not hold any.
  document.addEventListener("visibilitychange", () => (document.hidden ? page.pause() : page.resume()));
  if (!document.hidden) page.start();
}

function announce(text: string): void {
  const status = document.getElementById("live");
  if (status && status.textContent !== text) status.textContent = text;
}

class LivePage {
  #events?: EventSource;
  #timer?: number;
  #dueAt = 0;
  #refreshing = false;
  #lost = false;

  constructor(
    private readonly regions: Regions,
    private readonly watchUrl: string | undefined,
    private pollMs: number,
  ) {}

  start(watchUrl = this.watchUrl): void {
    if (this.pollMs) this.#refreshIn(this.pollMs);
    if (!watchUrl || this.#events) return;
    this.#events = new EventSource(watchUrl);
    this.#events.addEventListener("change", () => this.#refreshIn(REFRESH_DELAY_MS));
    // EventSource gives up after an error status, so the next successful refresh reconnects instead.
    this.#events.addEventListener("error", () => this.#retry());
  }

  pause(): void {
    this.#events?.close();
    this.#events = undefined;
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  resume(): void {
    this.#refreshIn(0);
  }

  #retry(): void {
    this.pause();
    this.#refreshIn(RETRY_MS);
  }

  /** The earliest request wins, so a change does not wait for the next poll. */
  #refreshIn(delayMs: number): void {
    const dueAt = performance.now() + delayMs;
    if (document.hidden || (this.#timer !== undefined && this.#dueAt <= dueAt)) return;
    clearTimeout(this.#timer);
    this.#dueAt = dueAt;
    this.#timer = window.setTimeout(() => {
      this.#timer = undefined;
      if (this.#refreshing) this.#refreshIn(REFRESH_DELAY_MS);
      else void this.#refresh();
    }, delayMs);
  }

  async #refresh(): Promise<void> {
    this.#refreshing = true;
    try {
      const response = await fetch(location.href, { redirect: "manual", signal: AbortSignal.timeout(TIMEOUT_MS) });
      if (response.type === "opaqueredirect" || [401, 403, 429].includes(response.status)) {
        // Insisting would not help, and requests beyond a quota count against the visitor.
        this.pause();
        return announce("Updates stopped. Reload to continue");
      }
      if (!response.ok) throw new Error(response.statusText);
      const fresh = new DOMParser().parseFromString(await response.text(), "text/html");
      if (this.#lost) announce("");
      this.#lost = false;
      this.regions.update(fresh);
      // A page asks more often while its figures are being counted.
      this.pollMs = 1000 * Number(fresh.querySelector("main")?.dataset.poll ?? 0);
      document.dispatchEvent(new CustomEvent(REFRESHED, { detail: fresh }));
      if (!document.hidden) this.start(fresh.querySelector("main")?.dataset.watch);
    } catch {
      this.#lost = true;
      announce(LOST);
      this.#retry();
    } finally {
      this.#refreshing = false;
    }
  }
}

class Regions {
  readonly #served = new Map(all("[data-live][id]").map((region) => [region.id, region.outerHTML]));
  #timer?: number;

  constructor(private readonly onReplace: () => void) {}

  update(fresh: Document): void {
    clearTimeout(this.#timer);
    let postponed = false;
    for (const region of all("[data-live][id]")) {
      const twin = fresh.getElementById(region.id);
      if (!twin || twin.outerHTML === this.#served.get(region.id)) continue;
      if (isInUse(region)) {
        postponed = true;
        continue;
      }
      this.#served.set(region.id, twin.outerHTML);
      region.replaceWith(twin);
      this.onReplace();
      announce("Updated");
    }
    if (postponed) this.#timer = window.setTimeout(() => this.update(fresh), REFRESH_DELAY_MS);
  }
}

function isInUse(region: HTMLElement): boolean {
  const selection = getSelection();
  const fields = all<HTMLInputElement>("input:not([type=checkbox], [type=radio]), textarea", region);
  return (
    region.contains(document.activeElement) ||
    region.querySelector("details[open], [data-sending], button:hover") !== null ||
    (selection?.type === "Range" && selection.containsNode(region, true)) ||
    fields.some((field) => field.value !== field.defaultValue)
  );
}
