// The visitor's signing key. It is kept in IndexedDB as a non-extractable key: scripts can use it, but not read it.
import { BrowserKeyring, Key } from "stemedb";
import { all, say, sayProblem, sentence } from "./dom.js";

const NAME = "console";
const MAX_KEY_FILE_BYTES = 64 * 1024;
const keyring = new BrowserKeyring();

export function currentKey(): Promise<Key | undefined> {
  return keyring.get(NAME);
}

export function makeKey(): Promise<Key> {
  return keyring.key(NAME);
}

/** The keys with which the holder of a key has imported tables, one for each source. */
export function sourceKeyring(owner: Key): BrowserKeyring {
  return new BrowserKeyring(`stemedb-sources-${owner.agentId}`);
}

async function forgetKey(): Promise<void> {
  const key = await currentKey();
  await keyring.delete(NAME);
  if (key) indexedDB.deleteDatabase(`stemedb-sources-${key.agentId}`);
}

export async function setUpKeyPage(): Promise<void> {
  if (!document.querySelector("[data-key]")) return;
  document.querySelector("[data-key-create]")?.addEventListener("click", () => {
    void change("Key created.", makeKey);
  });
  document.querySelector("[data-key-forget]")?.addEventListener("click", () => {
    const loss = "Unless you have it as a file, you can never sign with it again. The keys of your imports go with it.";
    if (!confirm(`Forget this key? ${loss}`)) return;
    void change("Key forgotten.", forgetKey);
  });
  const picker = document.querySelector<HTMLInputElement>("[data-key-import]");
  picker?.addEventListener("change", async () => {
    const file = picker.files?.[0];
    if (file) await change("Key imported.", () => importKey(file));
    picker.value = "";
  });
  await showKey().catch(showProblem);
}

async function importKey(file: File): Promise<void> {
  const pem = await file.slice(0, MAX_KEY_FILE_BYTES).text();
  await keyring.add(NAME, await Key.fromPem(pem, { extractable: false }));
}

async function change(confirmation: string, action: () => Promise<unknown>): Promise<void> {
  try {
    await action();
    await showKey();
    say(document.querySelector("[data-key-status]"), confirmation);
    // The control that had the focus is hidden now.
    document.querySelector<HTMLElement>("[data-key]:not([hidden]) :is(a, button)")?.focus();
  } catch (error) {
    showProblem(error);
  }
}

async function showKey(): Promise<void> {
  const key = await currentKey();
  for (const section of all("[data-key]")) section.hidden = section.dataset.key !== (key ? "present" : "absent");
  if (!key) return;
  for (const anchor of all<HTMLAnchorElement>("a[data-key-id]")) {
    anchor.textContent = key.agentId;
    anchor.href = `/console/agent/${key.agentId}`;
  }
  const name = await savedName(key);
  document.querySelector("[data-key-name]")?.replaceChildren(name);
  document.querySelector("[data-sign=name] [name=name]")?.setAttribute("value", name);
}

/** The name that the page of a key's agent shows, or "". */
async function savedName(key: Key): Promise<string> {
  const response = await fetch(`/console/agent/${key.agentId}`);
  const page = new DOMParser().parseFromString(await response.text(), "text/html");
  return page.getElementById("agent-name")?.textContent ?? "";
}

function showProblem(error: unknown): void {
  sayProblem(document.querySelector("[data-key-status]"), sentence(error));
}
