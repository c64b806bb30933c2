// The import page. The node reads the table and shows what it would do. It keeps nothing between requests, so each
// of them carries the file, and a hidden field with the state of the form (frontend/console/import_state.go).
import type { Key } from "stemedb";
import { all, say, sayProblem, sentence } from "./dom.js";
import { Conflict, ImportKeys, pageOf, post, problemOn, type Summary } from "./import-signing.js";
import { currentKey } from "./key.js";
import { patch } from "./patch.js";
import { withKey } from "./session.js";

const REGIONS = ["#import-report", "#import-details"];
const MAX_FILE_BYTES = 16 * 2 ** 20;
const TYPING_PAUSE_MS = 500;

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
  #typingPause?: ReturnType<typeof setTimeout>;
  /** The chosen file, as it was when it was read. */
  #copy?: File;
  #importing = false;
  /** Whether that file has been imported. The next one then gets a new form, whereas a corrected one keeps the choices. */
  #imported = false;

  constructor(
    private readonly form: HTMLFormElement,
    private readonly picker: HTMLInputElement,
  ) {}

  listen(): void {
    const { form, picker } = this;
    form.addEventListener("input", (event) => this.#onInput(event.target as HTMLInputElement));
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
      event.preventDefault();
      const download = event.submitter?.getAttribute("formaction");
      if (download) void this.#download(download);
      else this.#preview({ newFile: false });
    });
    form.addEventListener("click", (event) => {
      if ((event.target as Element).closest("[data-import-start]")) void this.#start();
    });
    addEventListener("beforeunload", (event) => {
      if (this.#importing) event.preventDefault();
    });
  }

  /** A field is previewed when it is left. One that the button waits for is previewed at a pause in typing, too. */
  #onInput(field: HTMLInputElement): void {
    this.#edited.add(field);
    clearTimeout(this.#typingPause);
    if (field.type === "text" && (field.name === "source" || !startButton())) {
      this.#typingPause = setTimeout(() => this.#preview({ newFile: false }), TYPING_PAUSE_MS);
    }
  }

  #preview({ newFile }: { newFile: boolean }): void {
    clearTimeout(this.#typingPause);
    this.#previewed = this.#fetchPreview(newFile);
  }

  async #fetchPreview(newFile: boolean): Promise<boolean> {
    this.#previewing.abort();
    this.#previewing = new AbortController();
    const { signal } = this.#previewing;
    // Leaving a field for the button starts a preview, and a button that is really disabled would lose that click.
    startButton()?.setAttribute("aria-disabled", "true");
    this.#remarks?.replaceChildren();
    if (newFile) this.#hidePreview();
    const chosen = this.picker.files?.[0];
    if (!chosen) return false;
    try {
      say(this.#output, "Reading the file…");
      const file = await this.#hold(chosen, signal);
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

  /** The preview of another file is hidden until the next one arrives. Its fields still hold the choices. */
  #hidePreview(): void {
    say(this.#output, "");
    for (const region of all(REGIONS.join())) {
      region.hidden = true;
      if (this.#imported) region.replaceChildren();
    }
    this.#imported = false;
  }

  /**
   * Puts a copy of the file into the picker. A browser can no longer read a file that has changed on the disk, and
   * reports no change if the same path is chosen again.
   */
  async #hold(chosen: File, signal: AbortSignal): Promise<File> {
    if (chosen === this.#copy) return chosen;

    const content = chosen.size > MAX_FILE_BYTES ? undefined : await chosen.arrayBuffer().catch(() => undefined);
    signal.throwIfAborted();
    if (!content) {
      this.picker.value = "";
      if (chosen.size > MAX_FILE_BYTES) throw new Error("the file is larger than 16 MiB; use stemectl import for it");
      throw new Error("the browser cannot read the file; choose it again");
    }

    this.#copy = new File([content], chosen.name, { type: chosen.type, lastModified: chosen.lastModified });
    const transfer = new DataTransfer();
    transfer.items.add(this.#copy);
    this.picker.files = transfer.files;
    return this.#copy;
  }

  /** Saves the node's answer to the form as a file. A problem is said here, so that the form stays. */
  async #download(path: string): Promise<void> {
    try {
      const response = await post(path, new FormData(this.form));
      const download = /filename="(.+)"/.exec(response.headers.get("Content-Disposition") ?? "")?.[1] ?? "";
      const href = URL.createObjectURL(await response.blob());
      Object.assign(document.createElement("a"), { href, download }).click();
    } catch (error) {
      sayProblem(this.#output, sentence(error));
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

    let outdated = "";
    const write = (key: Key) =>
      this.#import(key, body).catch((error) => {
        if (!(error instanceof Conflict)) throw error;
        outdated = sentence(error);
      });
    setImporting(true);
    await withKey(this.#output, write, () => startButton()?.click());
    setImporting(false);

    if (outdated) {
      this.#preview({ newFile: false });
      if (await this.#previewed) sayProblem(this.#output, outdated);
    }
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
    this.#imported = true;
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
