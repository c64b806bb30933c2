// Keeps a page current, or says at its top that it is not. When <main data-watch=URL> reports a change, or every
// <main data-poll=SECONDS>, it asks for the page again and patches its [data-live] regions. The node sends a page only if
// it differs from <main data-version> (frontend/console/live.go).
import { all, link } from "./dom.js";
import { patch } from "./patch.js";

const REFRESH_DELAY_MS = 2000;
const RETRY_MS = 3000;
const QUOTA_PAUSE_MS = 300_000;
/** How long a node may be silent before the page says so, and before it asks again. */
const PATIENCE_MS = 8000;
const TIMEOUT_MS = 45_000;
const SHOWN = "X-Stemedb-Shown";

/** An event on the document, whose detail is the page as it was last fetched. */
export const REFRESHED = "refreshed";

/** `onPatch` is called whenever the regions were set to what the server has sent. */
export function followChanges(onPatch: () => void): void {
  const main = document.querySelector("main");
  if (!main?.dataset.poll) return;

  const page = new LivePage({ ...main.dataset }, onPatch);
  // Browsers allow few connections to one host, so hidden tabs must not hold any.
  document.addEventListener("visibilitychange", () => (document.hidden ? page.pause() : page.resume()));
  if (!document.hidden) page.start();
}

function announce(text: string): void {
  const status = document.getElementById("live");
  if (status && status.textContent !== text) status.textContent = text;
}

function parse(html: string): Document {
  return new DOMParser().parseFromString(html, "text/html");
}

class LivePage {
  #events?: EventSource;
  #timer?: number;
  #dueAt = 0;
  #refreshing = false;
  /** When the page was last known to be current. */
  #currentAt = new Date();
  /** The page as it was last fetched, for the parts that were in use then. */
  #html?: string;

  constructor(
    private settings: DOMStringMap,
    private readonly onPatch: () => void,
  ) {}

  start(): void {
    const { poll, watch } = this.settings;
    if (poll) this.#refreshIn(1000 * Number(poll));
    if (!watch || this.#events) return;
    this.#events = new EventSource(watch);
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
    const askedAt = new Date();
    const silence = window.setTimeout(() => this.#sayStale("Its node does not answer."), PATIENCE_MS);
    try {
      const headers = { [SHOWN]: this.settings.version ?? "" };
      const signal = AbortSignal.timeout(TIMEOUT_MS);
      const response = await fetch(location.href, { headers, redirect: "manual", signal });
      if (response.ok) await this.#takeIn(response, askedAt);
      else await this.#explain(response);
    } catch {
      this.#sayStale("Its node does not answer.");
      this.#retry();
    } finally {
      clearTimeout(silence);
      this.#refreshing = false;
    }
  }

  async #takeIn(response: Response, askedAt: Date): Promise<void> {
    if (response.status === 204) {
      this.settings.version = response.headers.get(SHOWN) ?? "";
    } else {
      this.#html = await response.text();
      this.settings = { ...parse(this.#html).querySelector("main")?.dataset };
    }

    this.#currentAt = askedAt;
    document.getElementById("stale")?.toggleAttribute("hidden", true);
    if (this.#html) {
      const fresh = parse(this.#html);
      if (canBeCompleted(fresh)) return location.reload();
      patchRegions(fresh, this.onPatch);
      document.dispatchEvent(new CustomEvent(REFRESHED, { detail: fresh }));
    }
    if (!document.hidden) this.start();
  }

  async #explain(response: Response): Promise<void> {
    const problem = parse(await response.text()).querySelector("main [role=alert]")?.textContent;
    if (response.status >= 500) {
      this.#sayStale(problem ?? "Its node does not answer.");
      return this.#retry();
    }

    // Insisting would not help, and requests beyond a quota count against the visitor.
    this.pause();
    if (response.status === 429) this.#refreshIn(QUOTA_PAUSE_MS);
    const why = problem ?? "Its session has ended, or it has moved.";
    this.#sayStale(why, " ", link(location.href, "Open it anew"), ".");
  }

  #sayStale(...why: (string | Node)[]): void {
    const banner = document.getElementById("stale");
    const [reason, time] = [banner?.querySelector("[data-why]"), banner?.querySelector("time")];
    if (!banner || !reason || !time) return;
    // A screen reader would read the banner again at each attempt.
    if (!banner.hidden && reason.textContent === why[0]) return;

    reason.replaceChildren(...why);
    time.dateTime = this.#currentAt.toISOString();
    time.textContent = `${time.dateTime.slice(0, 19).replace("T", " ")} UTC`;
    banner.hidden = false;
    announce("");
  }
}

/**
 * A page that was made without a leader lacks whole parts, which the script has therefore not set up. It is loaded anew
 * once the node has them, unless that would lose what the visitor has typed.
 */
function canBeCompleted(fresh: Document): boolean {
  const awaitsLeader = (page: Document) => page.querySelector("[data-awaits-leader]") !== null;
  const hasTyped = document.getElementById("typed") !== null || all<HTMLFormElement>("main form").some(isInUse);
  return awaitsLeader(document) && !awaitsLeader(fresh) && !hasTyped;
}

function patchRegions(fresh: Document, onPatch: () => void): void {
  const regions = all("[data-live][id]");
  const text = () => regions.map((region) => region.textContent).join();
  const before = text();
  const pointedAt = document.querySelector("[data-live] button:hover");
  const top = pointedAt?.getBoundingClientRect().top ?? 0;

  for (const region of regions) {
    const twin = fresh.getElementById(region.id);
    if (twin) patch(region, twin, all<HTMLFormElement>("form", region).filter(isInUse));
  }
  onPatch();

  // Another row's button must not slide under a pointer that is about to click.
  if (pointedAt?.isConnected) scrollBy(0, pointedAt.getBoundingClientRect().top - top);
  if (text() !== before) announce("Updated");
}

/** A form in use stays as its user has seen it. If that is out of date, the node refuses it. */
function isInUse(form: HTMLFormElement): boolean {
  return (
    form.matches(":focus-within, [data-sending], [data-typed]") ||
    form.querySelector("button:hover") !== null ||
    all<HTMLInputElement>("input, textarea", form).some(isEdited) ||
    all<HTMLSelectElement>("select", form).some(isRechosen)
  );
}

function isEdited(field: HTMLInputElement): boolean {
  if (field.type === "checkbox" || field.type === "radio") return field.checked !== field.defaultChecked;
  return field.value !== field.defaultValue;
}

function isRechosen({ options, selectedIndex }: HTMLSelectElement): boolean {
  const served = [...options].findIndex((option) => option.defaultSelected);
  return selectedIndex !== Math.max(served, 0);
}
