// The import page. The node reads the table and shows what it would do. It keeps nothing between requests, so each
// of them carries the file.
import type { Key } from "stemedb";
import { all, say, sayProblem, sentence } from "./dom.js";
import { ImportKeys, pageOf, problemOn, type Summary } from "./import-signing.js";
import { currentKey } from "./key.js";
import { patch } from "./patch.js";
import { withKey } from "./session.js";

const REGIONS = ["#import-report", "#import-details"];
const MAX_FILE_BYTES = 16 * 2 ** 20;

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
  /** The latest preview, which resolves to whether it was shown. */
  #previewed = Promise.resolve(false);
  /** The fields that were edited since it was asked for, and which it therefore must not change. */
  readonly #edited = new Set<Element>();
  #importing = false;

  constructor(
    private readonly form: HTMLFormElement,
    private readonly picker: HTMLInputElement,
  ) {}

  listen(): void {
    const { form, picker } = this;
    form.addEventListener("input", (event) => this.#edited.add(event.target as Element));
    form.addEventListener("change", (event) => this.#preview({ newFile: event.target === picker }));
    form.addEventListener("dragover", (event) => event.preventDefault());
    form.addEventListener("drop", (event) => {
      if (!event.dataTransfer?.files.length) return;
      event.preventDefault();
      if (this.#importing) return;
      if (event.dataTransfer.files.length > 1) return sayProblem(this.#output, "Drop one file at a time.");
      picker.files = event.dataTransfer.files;
      this.#preview({ newFile: true });
    });
    form.addEventListener("submit", (event) => {
      if (event.submitter?.hasAttribute("formaction")) return; // a plain download
      event.preventDefault();
      this.#preview({ newFile: false });
    });
    form.addEventListener("click", (event) => {
      if ((event.target as Element).closest("[data-import-start]")) void this.#start();
    });
    addEventListener("beforeunload", (event) => {
      if (this.#importing) event.preventDefault();
    });
  }

  #preview({ newFile }: { newFile: boolean }): void {
    this.#previewed = this.#fetchPreview(newFile);
  }

  async #fetchPreview(newFile: boolean): Promise<boolean> {
    this.#previewing.abort();
    this.#previewing = new AbortController();
    const { signal } = this.#previewing;
    // Leaving a field for the button starts a preview, and a button that is really disabled would lose that click.
    startButton()?.setAttribute("aria-disabled", "true");
    this.#remarks?.replaceChildren();
    if (newFile) for (const region of all(REGIONS.join())) region.replaceChildren();
    const file = this.picker.files?.[0];
    if (!file) return false;
    try {
      if (file.size > MAX_FILE_BYTES) throw new Error("the file is larger than 16 MiB; use stemectl import for it");
      say(this.#output, "Reading the file…");
      const modified = String(Math.floor(Math.min(file.lastModified, Date.now()) / 1000));
      const before = await earlierDates(file, modified);
      signal.throwIfAborted();
      for (const field of all<HTMLInputElement>("[name=modified]", this.form)) field.value = modified;
      for (const field of all<HTMLInputElement>("[name=modified_before]", this.form)) field.value = before.join(" ");
      const body = new FormData(this.form);
      this.#edited.clear();
      const key = isSecureContext ? await currentKey() : undefined;
      if (key) body.set("keys", (await ImportKeys.open(key)).describe());
      const page = await pageOf(await fetch("/console/import", { method: "POST", body, signal }));
      signal.throwIfAborted();
      this.#show(page);
      return true;
    } catch (error) {
      if (signal.aborted) return false;

      sayProblem(this.#output, sentence(error));
      startButton()?.remove();
      return false;
    }
  }

  #show(page: Document): void {
    for (const region of all(REGIONS.join())) {
      const twin = page.getElementById(region.id);
      if (!twin) throw problemOn(page);
      patch(region, twin, [...this.#edited]);
    }
    say(this.#output, "");
    startButton()?.toggleAttribute("disabled", !isSecureContext);
  }

  /** Imports only what the visitor has seen: a preview that is under way must not change what stands above the button. */
  async #start(): Promise<void> {
    const report = () => document.getElementById("import-report")?.textContent;
    const seen = report();
    if (this.#edited.size > 0) this.#preview({ newFile: false });

    const previewed = this.#previewed;
    const shown = await previewed;
    if (!shown || previewed !== this.#previewed || this.#importing) return;
    if (report() !== seen || this.#edited.size > 0) {
      const changed = "Nothing was signed yet, because your last change has altered what stands above. Check it first.";
      return sayProblem(this.#output, changed);
    }
    await this.#signAndImport();
  }

  async #signAndImport(): Promise<void> {
    const body = new FormData(this.form);
    const controls = all<HTMLInputElement>(":enabled", this.form);
    const setImporting = (importing: boolean) => {
      this.#importing = importing;
      for (const control of controls) control.disabled = importing;
      this.#progress?.toggleAttribute("hidden", !importing);
      this.#progress?.removeAttribute("value");
    };
    setImporting(true);
    const retry = () => startButton()?.click();
    await withKey(this.#output, (key) => this.#import(key, body), retry);
    setImporting(false);
    startButton()?.focus();
  }

  async #import(key: Key, body: FormData): Promise<void> {
    this.#remarks?.replaceChildren();
    const keys = await ImportKeys.open(key);
    const { summary, error } = await keys.import(body, {
      progress: (stage, value) => {
        if (this.#output?.textContent !== stage) say(this.#output, stage);
        if (this.#progress) this.#progress.value = value;
      },
      remark: (textContent) => this.#remarks?.append(Object.assign(document.createElement("li"), { textContent })),
    });
    if (error) {
      throw new Error(`stopped after ${counts(summary)}. ${sentence(error)} Importing again adds only what is missing`);
    }
    say(this.#output, `${counts(summary)}. `);
    if (summary.outdated) {
      this.#output?.append(
        `The source has later claims, so ${summary.outdated} of the file's values do not count. ` +
          "If the file is the current one, import it as an edition, or with a later date. ",
      );
    }
    if (summary.import) {
      const link = { href: `/console/imports/${summary.import}`, textContent: "See or undo this import" };
      this.#output?.append(Object.assign(document.createElement("a"), link));
    }
  }
}

function startButton(): HTMLElement | null {
  return document.querySelector("[data-import-start]");
}

function counts(summary: Summary): string {
  const { created, cosigned, exists, quarantined, refused, restored, replaced, left_out, edition } = summary;
  const parts = [`${created + cosigned} created, ${exists} existed, ${quarantined} quarantined, ${refused} refused`];
  if (restored) parts.push(`${restored} restored`);
  if (replaced) parts.push(`${replaced} replaced`);
  if (summary.retracted) parts.push(`${summary.retracted} left out as retracted`);
  if (summary.flagged) parts.push(`${summary.flagged} flagged`);
  if (left_out) parts.push(`${left_out.erased + left_out.rejected} left out as erased or rejected`);
  if (edition?.removed) parts.push(`${edition.removed} retracted`);
  return parts.join(", ");
}

/**
 * The other dates with which this content was chosen: the first, and the latest few. The node takes the one with which
 * the source has imported it, so that importing a later copy adds nothing.
 */
async function earlierDates(file: File, modified: string): Promise<string[]> {
  if (!isSecureContext) return [];
  const digest = new Uint8Array(await crypto.subtle.digest("SHA-256", await file.arrayBuffer()));
  const name = `import:${btoa(String.fromCharCode(...digest))}`;
  const first = localStorage.getItem(name) ?? modified;
  const later = (localStorage.getItem(`${name}:later`)?.split(" ") ?? []).filter((date) => date !== modified);
  localStorage.setItem(name, first);
  if (modified !== first) localStorage.setItem(`${name}:later`, [...later.slice(-18), modified].join(" "));
  return [first, ...later].filter((date) => date !== modified);
}
