// The browser's part of an import or its undoing: it keeps a key for each source, and signs hashes. What is to be
// signed is decided by the node's importer, the same that stemectl uses (frontend/console/import_signing.go).
import { bytesToHex, hexToBytes } from "@noble/hashes/utils.js";
import type { Key, Schemas } from "stemedb";
import { say, sayProblem, sentence } from "./dom.js";
import { currentKey, sourceKeyring } from "./key.js";
import { noteForNextPage } from "./notes.js";
import { api } from "./session.js";

export interface Summary {
  created: number;
  cosigned: number;
  exists: number;
  quarantined: number;
  refused: number;
  restored?: number;
  replaced?: number;
  outdated?: number;
  retracted?: number;
  flagged?: number;
  left_out?: { erased: number; rejected: number };
  import?: string;
  edition?: { removed: number };
}

interface ToSign {
  sources: { name: string; agent?: string; hashes: string[] }[];
  journal_name?: string;
  journal?: unknown;
  /** The form's times as the node has read them, since "3 days ago" is another time in the next request. */
  times?: Record<string, string>;
}

interface Line {
  steps?: Schemas["ImportStepsRequest"]["steps"];
  hashes?: string[];
  as_admin?: boolean;
  progress?: number;
  remark?: string;
  summary?: Summary;
  undone?: { removed: number; restored: number };
  warnings?: string[];
  error?: string;
}

interface Listener {
  progress(stage: string, share: number): void;
  remark(text: string): void;
}

const JOURNALS = "import-journals";
const SIGNED_AT_ONCE = 500;

/** The visitor's own key, and those of the sources that it has imported. */
export class ImportKeys {
  readonly #byAgent = new Map<string, Key>();

  private constructor(
    private readonly own: Key,
    private readonly bySource: Map<string, Key>,
  ) {
    for (const key of [own, ...bySource.values()]) this.#byAgent.set(key.agentId, key);
  }

  static async open(own: Key): Promise<ImportKeys> {
    return new ImportKeys(own, await sourceKeyring(own).all());
  }

  /** What the node may know: the public halves, and the imports that are unfinished. */
  describe(): string {
    const agents = Object.fromEntries([...this.bySource].map(([source, { agentId }]) => [source, agentId]));
    return JSON.stringify({ own: this.own.agentId, agents, journals: journals() });
  }

  async import(form: FormData, listener: Listener): Promise<{ summary: Summary; error?: string }> {
    listener.progress("Signing…", 0);
    form.set("keys", this.describe());
    const prepared = await post("/console/import/prepare", form);
    const { sources, journal_name, journal, times = {} }: ToSign = await prepared.json();
    for (const [field, time] of Object.entries(times)) form.set(field, time);
    form.set("signatures", await this.#signClaims(sources, listener));
    keepJournal(journal_name, journal);
    form.set("keys", this.describe());
    const { summary, error } = await this.follow(await post("/console/import/run", form), listener);
    if (!summary) throw new Error("the connection broke. Importing again adds only what is missing");
    if (!error) keepJournal(journal_name, undefined);
    return { summary, error };
  }

  /** Returns each hash followed by its signature. */
  async #signClaims(sources: ToSign["sources"], listener: Listener): Promise<Blob> {
    const total = sources.reduce((sum, { hashes }) => sum + hashes.length, 0);
    const parts: Uint8Array<ArrayBuffer>[] = [];
    for (const { name, agent, hashes } of sources) {
      const key = agent ? this.#key(agent) : await this.#newKey(name);
      for (let at = 0; at < hashes.length; at += SIGNED_AT_ONCE) {
        const some = hashes.slice(at, at + SIGNED_AT_ONCE).map((hash) => hexToBytes(hash));
        const signed = some.map(async (hash) => Uint8Array.of(...hash, ...(await key.sign(hash))));
        parts.push(...(await Promise.all(signed)));
        listener.progress("Signing…", parts.length / total);
      }
    }
    return new Blob(parts);
  }

  async #newKey(source: string): Promise<Key> {
    const key = await sourceKeyring(this.own).key(source);
    this.bySource.set(source, key);
    this.#byAgent.set(key.agentId, key);
    return key;
  }

  #key(agent: string): Key {
    const key = this.#byAgent.get(agent);
    if (!key) throw new Error(`your API key must sign as ${agent}, but this browser has another signing key`);
    return key;
  }

  /** Signs and stores the steps in the node's answer, in their order. Returns its last line. */
  async follow(response: Response, listener?: Listener): Promise<Line> {
    let last: Line = {};
    for await (last of linesOf(response)) {
      const { steps, hashes = [], as_admin, progress, remark } = last;
      if (progress) listener?.progress("Storing…", progress);
      if (remark) listener?.remark(remark);
      if (!steps) continue;
      for (const [i, step] of steps.entries()) {
        step.signature = bytesToHex(await this.#key(step.agent_id).sign(hexToBytes(hashes[i] ?? "")));
      }
      await api.request("post", "/v1/imports", { body: { steps, as_admin } });
    }
    return last;
  }
}

/** Signs the undoing of an import. Without a key the form is sent as it is, which serves administrators. */
export function setUpUndo(): void {
  const form = document.querySelector<HTMLFormElement>("form[data-undo-import]");
  form?.addEventListener("submit", async (event) => {
    if (!isSecureContext) return;
    event.preventDefault();
    if (form.hasAttribute("data-sending")) return;
    form.toggleAttribute("data-sending", true);
    const output = form.querySelector("output");
    try {
      const own = await currentKey();
      if (!own) return form.submit();
      say(output, "Undoing…");
      const keys = await ImportKeys.open(own);
      const response = await post(form.dataset.undoImport ?? "", new URLSearchParams({ keys: keys.describe() }));
      const { undone, warnings } = await keys.follow(response);
      if (!undone) throw new Error("the connection broke; undo again to do the rest");
      noteForNextPage(["the import is undone"], warnings);
      location.reload();
    } catch (error) {
      sayProblem(output, sentence(error));
    } finally {
      form.toggleAttribute("data-sending", false);
    }
  });
}

function journals(): Record<string, unknown> {
  return JSON.parse(localStorage.getItem(JOURNALS) ?? "{}");
}

function keepJournal(name: string | undefined, journal: unknown): void {
  if (name) localStorage.setItem(JOURNALS, JSON.stringify({ ...journals(), [name]: journal }));
}

/** The node has refused a request because of what is stored by now. */
export class Conflict extends Error {}

export async function post(path: string, body: FormData | URLSearchParams): Promise<Response> {
  const response = await fetch(path, { method: "POST", body });
  if (response.status === 401) throw new Error("your session has ended; sign in again in another tab, then try again");
  if (response.status === 409) throw new Conflict(problemOn(await pageOf(response)).message);
  if (!response.ok) throw problemOn(await pageOf(response));
  return response;
}

async function* linesOf(response: Response): AsyncGenerator<Line> {
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "";
  try {
    for (let read = await reader?.read(); read && !read.done; read = await reader?.read()) {
      const lines = (rest + read.value).split("\n");
      rest = lines.pop() ?? "";
      for (const line of lines) yield JSON.parse(line);
    }
  } finally {
    await reader?.cancel().catch(() => {}); // which stops the node, if a step was refused
  }
}

export async function pageOf(response: Response): Promise<Document> {
  return new DOMParser().parseFromString(await response.text(), "text/html");
}

export function problemOn(page: Document): Error {
  return new Error(
    page.querySelector("[role=alert]")?.textContent?.trim() || "the node did not take the request; reload the page",
  );
}
