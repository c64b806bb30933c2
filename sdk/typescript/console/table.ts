// Shows the evidence of a cell beside the table. The page holds none of it, which keeps it small: a cell is a link to
// its question, and this fetches the short form of that page instead of following the link.
import { all } from "./dom.js";

const TIMEOUT_MS = 45_000;

export function setUpTable(): void {
  const table = document.getElementById("table");
  const panel = document.getElementById("cell-panel");
  if (!table || !panel) return;
  keepTicks(table);
  addEventListener("beforeprint", () => nameColumns(table));
  if ("showPopover" in panel) new EvidencePanel(table, panel).start();
}

/** Keeps the rows that are ticked on other pages of the same view, as hidden fields of the form that compares. */
function keepTicks(table: HTMLElement): void {
  const form = document.querySelector<HTMLFormElement>("form#compare");
  const button = form?.querySelector("button");
  if (!form || !button) return;

  const view = form.dataset.view ?? "";
  const kept: { view?: string; rows?: string[] } = JSON.parse(sessionStorage.getItem("ticks") ?? "{}");
  const boxes = all<HTMLInputElement>("[form=compare]", table);
  const earlier = kept.view === view ? (kept.rows ?? []) : [];
  for (const box of boxes) box.checked ||= earlier.includes(box.value);

  const elsewhere = earlier.filter((row) => !boxes.some(({ value }) => value === row));
  for (const value of elsewhere) {
    form.append(Object.assign(document.createElement("input"), { type: "hidden", name: "entity", value }));
  }
  if (elsewhere.length > 0) button.append(`, with ${elsewhere.length} on other pages`);

  table.addEventListener("change", () => {
    sessionStorage.setItem("ticks", JSON.stringify({ view, rows: new FormData(form).getAll("entity") }));
  });
  form.addEventListener("submit", () => sessionStorage.removeItem("ticks"));
}

/** On paper a row is a paragraph, in which each value needs the name of its column. */
function nameColumns(table: HTMLElement): void {
  const headings = all("thead th", table);
  for (const cell of all<HTMLTableCellElement>("td", table)) {
    cell.dataset.column = headings[cell.cellIndex]?.textContent ?? "";
  }
  table.classList.add("named-columns");
}

/** Returns null if the node has answered with another page, such as the form for signing in, or not at all. */
async function fetchEvidence(link: HTMLAnchorElement): Promise<HTMLElement | null> {
  try {
    const response = await fetch(`${link.href}&brief=true`, { signal: AbortSignal.timeout(TIMEOUT_MS) });
    return new DOMParser().parseFromString(await response.text(), "text/html").getElementById("cell");
  } catch {
    return null;
  }
}

class EvidencePanel {
  /** The cell that was selected last, whose evidence may still be on its way. */
  #selected?: HTMLAnchorElement;
  /** How the page has moved for the panel. Closing that moves it back, unless the visitor has scrolled since. */
  #scrolled?: { from: number; to: number };

  constructor(
    private readonly table: HTMLElement,
    private readonly panel: HTMLElement,
  ) {}

  start(): void {
    this.table.addEventListener("click", (event) => {
      const link = cellOf(event);
      if (!link) return;
      event.preventDefault();
      void this.#open(link);
    });
    this.table.addEventListener("keydown", (event) => {
      const link = cellOf(event);
      if (!link || event.key !== " ") return;
      event.preventDefault();
      void this.#open(link);
    });
    this.panel.addEventListener("beforetoggle", (event) => {
      if (event.newState === "closed") this.#onClose();
    });
  }

  async #open(link: HTMLAnchorElement): Promise<void> {
    this.#selected = link;
    const evidence = await fetchEvidence(link);
    if (this.#selected !== link) return;
    if (!evidence) return location.assign(link.href); // that page says what is wrong
    this.panel.hidePopover();
    this.panel.querySelector("#cell")?.replaceWith(evidence);
    link.ariaCurrent = "true";
    this.panel.showPopover();
    this.panel.focus({ preventScroll: true });
    this.#keepInSight(link);
  }

  /** The panel takes room beside the table or, on a phone, below it. Nothing moves unless the cell would be hidden. */
  #keepInSight(link: HTMLElement): void {
    link.scrollIntoView({ block: "nearest", inline: "nearest" });

    const { top } = this.panel.getBoundingClientRect();
    const covered = link.getBoundingClientRect().bottom - top;
    const from = scrollY;
    if (top > 0 && covered > 0) scrollBy(0, covered);
    this.#scrolled = { from, to: scrollY };
  }

  #onClose(): void {
    if (this.#scrolled?.to === scrollY) scrollTo(scrollX, this.#scrolled.from);

    const link = this.table.querySelector<HTMLElement>("[aria-current]");
    link?.removeAttribute("aria-current");
    if (this.panel.contains(document.activeElement)) link?.focus({ preventScroll: true });
  }
}

/** The link of the cell that an event is about, unless a key asks the browser for a new tab or the like. */
function cellOf(event: MouseEvent | KeyboardEvent): HTMLAnchorElement | null {
  if (event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return null;
  return (event.target as Element).closest<HTMLAnchorElement>("td > a, .merged > a");
}
