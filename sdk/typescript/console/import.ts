// The import page. The node reads the table and proposes claims, and the browser signs and sends them. The node
// keeps nothing in between, so every request carries the file.
import { cosign, type Key, type SignedClaim, sourceHash } from "stemedb";
import { all, say, sayProblem, sentence } from "./dom.js";
import { api, vouchingApi, withKey } from "./session.js";

interface Cell {
  line: number;
  column?: string;
  claim: SignedClaim;
  /** The name of the source. Sent beside the claim, it lets pages show more than a hash. */
  source?: string;
}

const REPORT = "#import-report";
const MAX_FILE_BYTES = 16 * 2 ** 20;
const BATCH_CLAIMS = 200;
const BATCH_LENGTH = 100_000;
const MAX_REMARKS = 100;

export function setUpImportPage(): void {
  const form = document.querySelector<HTMLFormElement>("form[data-import]");
  const picker = form?.querySelector<HTMLInputElement>("input[type=file]");
  if (form && picker) new ImportPage(form, picker).listen();
}

class ImportPage {
  readonly #output = document.querySelector("main output");
  readonly #progress = document.querySelector("progress");
  readonly #remarks = document.querySelector("[data-import-remarks]");
  #previewing = new AbortController();
  #importing = false;

  constructor(
    private readonly form: HTMLFormElement,
    private readonly picker: HTMLInputElement,
  ) {}

  listen(): void {
    const { form, picker } = this;
    form.addEventListener("change", (event) => this.#preview({ newFile: event.target === picker }));
    form.addEventListener("dragover", (event) => event.preventDefault());
    form.addEventListener("drop", (event) => {
      if (!event.dataTransfer?.files.length) return;
      event.preventDefault();
      if (this.#importing) return;
      if (event.dataTransfer.files.length > 1) return sayProblem(this.#output, "Drop one file at a time.");
      picker.files = event.dataTransfer.files;
      void this.#preview({ newFile: true });
    });
    form.addEventListener("submit", (event) => {
      if (event.submitter?.hasAttribute("formaction")) return; // a plain download
      event.preventDefault();
      void this.#preview({ newFile: false });
    });
    form.addEventListener("click", (event) => {
      if ((event.target as Element).closest("[data-import-start]")) void this.#start();
    });
    addEventListener("beforeunload", (event) => {
      if (this.#importing) event.preventDefault();
    });
  }

  async #preview({ newFile }: { newFile: boolean }): Promise<void> {
    this.#previewing.abort();
    this.#previewing = new AbortController();
    const { signal } = this.#previewing;
    this.#allowStart(false); // only what the visitor has seen may be imported
    this.#remarks?.replaceChildren();
    if (newFile) document.querySelector(REPORT)?.replaceChildren();
    const file = this.picker.files?.[0];
    if (!file) return;
    try {
      if (file.size > MAX_FILE_BYTES) throw new Error("the file is larger than 16 MiB; use stemectl import for it");
      say(this.#output, "Reading the file…");
      const modified = await firstSeenDate(file);
      signal.throwIfAborted();
      for (const field of all<HTMLInputElement>("[name=modified]", this.form)) field.value = modified;
      const page = await pageOf(
        await fetch("/console/import", { method: "POST", body: new FormData(this.form), signal }),
      );
      const report = page.querySelector(REPORT);
      if (!report) throw problemOn(page);
      replaceReport(report);
      say(this.#output, "");
      this.#allowStart(isSecureContext);
    } catch (error) {
      if (!signal.aborted) sayProblem(this.#output, sentence(error));
    }
  }

  #allowStart(allowed: boolean): void {
    for (const button of all<HTMLButtonElement>("[data-import-start]")) button.disabled = !allowed;
  }

  async #start(): Promise<void> {
    const body = new FormData(this.form);
    const controls = all<HTMLInputElement>(":enabled", this.form);
    const setImporting = (importing: boolean) => {
      this.#importing = importing;
      for (const control of controls) control.disabled = importing;
      this.#progress?.toggleAttribute("hidden", !importing);
      this.#progress?.removeAttribute("value");
    };
    setImporting(true);
    await withKey(this.#output, (key) => this.#import(key, body));
    setImporting(false);
    document.querySelector<HTMLElement>("[data-import-start]")?.focus();
  }

  async #import(key: Key, body: FormData): Promise<void> {
    say(this.#output, "Signing and sending…");
    this.#remarks?.replaceChildren();
    body.set("signer", key.agentId);
    const sender = body.has("vouch") ? vouchingApi : api;
    const response = await fetch("/console/import/claims", { method: "POST", body });
    if (!response.ok || response.redirected) throw problemOn(await pageOf(response));
    const { claims: cells, refused }: { claims: Cell[]; refused: number } = await response.json();

    const counts = { created: 0, cosigned: 0, exists: 0, quarantined: 0, refused };
    const summary = () =>
      `${counts.created + counts.cosigned} created, ${counts.exists} existed, ` +
      `${counts.quarantined} quarantined, ${counts.refused} refused`;
    const stopped = (why: unknown) =>
      new Error(`stopped after ${summary()}. ${sentence(why)} Importing again adds only what is missing`);
    const sourcesInUse = new Map<string, string>();
    let done = 0;
    // One batch at a time, because the order of arrival decides between rows of the same date.
    for (const batch of batchesOf(cells)) {
      await this.#citeAsInUse(batch, sourcesInUse).catch((error) => Promise.reject(stopped(error)));
      const signed = await Promise.all(
        batch.map(async ({ claim, source }) => ({ ...(await cosign(key, claim)), source })),
      );
      const { results } = await sender.assertBatch(signed).catch((error) => Promise.reject(stopped(error.cause)));
      for (const [i, { status, detail = "", warnings = [], replaced = [] }] of results.entries()) {
        counts[status]++;
        if (status === "refused") this.#remark(detail, batch[i]);
        for (const { message } of warnings) this.#remark(message, batch[i]);
        for (const { object } of replaced) this.#remark(`replaces “${object.value}” from the same source`, batch[i]);
      }
      const overQuota = results.find(({ code }) => code === "quota_exceeded");
      if (overQuota) throw stopped(`${overQuota.detail}; ${overQuota.fix}`);
      done += batch.length;
      if (this.#progress) Object.assign(this.#progress, { max: cells.length, value: done });
    }
    say(this.#output, summary());
  }

  /** An import keeps its spellings, but a DOI and its doi.org address are one source. */
  async #citeAsInUse(batch: Cell[], inUse: Map<string, string>): Promise<void> {
    const sources = [...new Set(batch.flatMap(({ source }) => (source && !inUse.has(source) ? [source] : [])))];
    const spellings = sources.length > 0 ? (await api.spellings({ sources, exact: true })).sources : [];
    for (const { given = "", use = given, note } of spellings) {
      inUse.set(given, use);
      if (note) this.#remark(note);
    }
    for (const cell of batch) {
      const use = inUse.get(cell.source ?? "");
      if (use && use !== cell.source) [cell.source, cell.claim.source_hash] = [use, sourceHash(use)];
    }
  }

  #remark(text: string, cell?: Cell): void {
    if (!this.#remarks || this.#remarks.childElementCount > MAX_REMARKS) return;
    const item = this.#remarks.appendChild(document.createElement("li"));
    const place = cell ? `line ${cell.line}${cell.column ? `, column ${cell.column}` : ""}: ` : "";
    item.textContent = this.#remarks.childElementCount > MAX_REMARKS ? "There are more remarks." : place + text;
  }
}

/** Swaps the report, and keeps the focus and the sections that were opened. */
function replaceReport(report: Element): void {
  const focused = document.activeElement;
  const opened = all(`${REPORT} details[open] > summary`).map((summary) => summary.textContent);
  document.querySelector(REPORT)?.replaceWith(report);
  for (const details of all<HTMLDetailsElement>("details", report)) {
    details.open ||= opened.includes(details.firstElementChild?.textContent ?? "");
  }
  if (focused?.id) document.getElementById(focused.id)?.focus();
}

/** The date that this content had when it was first chosen, so that importing a later copy adds nothing. */
async function firstSeenDate(file: File): Promise<string> {
  const modified = String(Math.floor(Math.min(file.lastModified, Date.now()) / 1000));
  if (!isSecureContext) return modified;
  const digest = new Uint8Array(await crypto.subtle.digest("SHA-256", await file.arrayBuffer()));
  const name = `import:${btoa(String.fromCharCode(...digest))}`;
  const first = localStorage.getItem(name) ?? modified;
  localStorage.setItem(name, first);
  return first;
}

function* batchesOf(cells: Cell[]): Generator<Cell[]> {
  let batch: Cell[] = [];
  let length = 0;
  for (const cell of cells) {
    length += JSON.stringify(cell).length;
    if (batch.push(cell) < BATCH_CLAIMS && length < BATCH_LENGTH) continue;
    yield batch;
    batch = [];
    length = 0;
  }
  if (batch.length > 0) yield batch;
}

async function pageOf(response: Response): Promise<Document> {
  return new DOMParser().parseFromString(await response.text(), "text/html");
}

function problemOn(page: Document): Error {
  return new Error(
    page.querySelector("[role=alert]")?.textContent?.trim() || "the node did not take the file; reload the page",
  );
}
