// Completes the names in the form for a new claim, and offers the questions that resemble a new one.
import { sourceHash } from "stemedb";

interface Completion {
  name: string;
  hash?: string;
}

interface Near {
  subject: string;
  predicate: string;
  label: string;
  doubt: boolean;
}

const FIELDS = ["subject", "predicate", "source"];
const TYPING_PAUSE_MS = 200;

/** The names of the new question that the visitor was asked about. */
let confirmed = "";

function field(name: string): HTMLInputElement | null {
  return document.querySelector(`form[data-sign=claim] input[name=${name}]`);
}

function typed(name: string): string {
  return field(name)?.value.trim() ?? "";
}

async function ask<T>(what: "names" | "near", more: Record<string, string> = {}): Promise<T[]> {
  const query = new URLSearchParams({ ...Object.fromEntries(FIELDS.map((name) => [name, typed(name)])), ...more });
  const response = await fetch(`/console/state/${what}?${query}`);
  return response.ok && !response.redirected ? response.json() : []; // signing will say what is wrong
}

export function setUpNames(): void {
  for (const name of FIELDS) {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const refresh = () => {
      clearTimeout(timer);
      // A hint that fails to load is not worth a message.
      timer = setTimeout(() => Promise.allSettled([complete(name), name !== "source" && offerNear()]), TYPING_PAUSE_MS);
    };
    field(name)?.addEventListener("focus", refresh);
    field(name)?.addEventListener("input", refresh);
  }
  offerNear().catch(() => {});
}

async function complete(name: string): Promise<void> {
  const before = typed(name);
  const found = await ask<Completion>("names", { field: name });
  if (typed(name) === before) field(name)?.list?.replaceChildren(...found.map((one) => new Option("", one.name)));
}

async function offerNear(): Promise<Near[]> {
  const [subject, predicate] = [typed("subject"), typed("predicate")];
  const near = subject && predicate ? await ask<Near>("near") : [];
  const place = document.querySelector<HTMLElement>("[data-near]");
  const shown = JSON.stringify(near);
  if (!place || subject !== typed("subject") || predicate !== typed("predicate") || place.dataset.near === shown) {
    return near;
  }
  place.dataset.near = shown;
  const offer = Object.assign(document.createElement("p"), { className: "banner waits" });
  offer.append("Nothing is stated under these names yet. Did you mean this question?", document.createElement("br"));
  offer.append(...near.map(choice));
  place.replaceChildren(...(near.length > 0 ? [offer] : []));
  return near;
}

function choice(near: Near): HTMLButtonElement {
  const button = Object.assign(document.createElement("button"), { type: "button", textContent: near.label });
  button.addEventListener("click", () => {
    for (const name of ["subject", "predicate"] as const) Object.assign(field(name) ?? {}, { value: near[name] });
    field("value")?.focus();
    offerNear().catch(() => {});
  });
  return button;
}

/** Stops the first attempt to sign a question whose names look like a slip. */
export async function confirmNewQuestion(): Promise<void> {
  const names = JSON.stringify([typed("subject"), typed("predicate")]);
  if (names === confirmed || !(await offerNear()).some(({ doubt }) => doubt)) return;
  confirmed = names;
  throw new Error(
    "nothing was signed, because a similar question exists. Choose it above, or sign again for a new one",
  );
}

/** The hash of the one source in use that has the typed name, unless that is the hash of the name anyway. */
export async function sourceInUse(): Promise<string | undefined> {
  const name = typed("source");
  const hashes = (await ask<Completion>("names", { field: "source" })).filter((one) => one.name === name);
  if (hashes.some(({ hash }) => hash === sourceHash(name))) return undefined;
  if (hashes.length > 1) throw new Error("several sources have this title; give the address or the DOI of yours");
  return hashes[0]?.hash;
}
