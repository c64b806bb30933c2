// Submits <form data-sign=KIND> as a signed entry, and reports in the form's <output>. Sends no form twice.
import type { Key } from "stemedb";
import { actions } from "./actions.js";
import { all, say } from "./dom.js";
import { withKey } from "./session.js";

/** After this time, somebody who has stopped a request may send its form again. */
const RESEND_MS = 15_000;

/** A second click would abandon the answer to the first one, which may hold a secret. */
export function preventSecondClicks(): void {
  // On the window, so that it comes after the handlers that send a form by themselves.
  window.addEventListener("submit", (event) => {
    const form = event.target as HTMLFormElement;
    if (event.defaultPrevented || form.getAttribute("method") !== "post") return;
    if (form.hasAttribute("data-sending")) return event.preventDefault();
    form.toggleAttribute("data-sending", true);
    setTimeout(() => form.removeAttribute("data-sending"), RESEND_MS);
  });
  window.addEventListener("pageshow", ({ persisted }) => {
    if (persisted) for (const form of all("form[data-sending]")) form.removeAttribute("data-sending");
  });
}

/** A refused form is answered with its page, under the form's address. A reload or a live update needs the page's. */
export function restoreAddress(): void {
  const address = document.getElementById("refusal")?.dataset.address;
  if (address) history.replaceState(null, "", address);
}

/** The buttons come disabled, since they cannot work without this script. */
export function enableSignedForms(): void {
  for (const button of all<HTMLButtonElement>("form[data-sign] button")) button.disabled = false;
}

export function handleSignedForms(): void {
  // On the document, because live updates replace forms.
  document.addEventListener("submit", async (event) => {
    const form = event.target as HTMLFormElement;
    if (!form.dataset.sign) return;
    event.preventDefault();
    if (form.hasAttribute("data-sending")) return;
    form.toggleAttribute("data-sending", true);
    // Once it is saved, it stays locked while the next page loads.
    form.toggleAttribute("data-sending", await submit(form, event.submitter));
  });
}

/** Reports whether the entry was saved. */
async function submit(form: HTMLFormElement, submitter: HTMLElement | null): Promise<boolean> {
  let saved = false;
  const data = new FormData(form, submitter);
  const output = form.querySelector("output");
  const write = async (key: Key) => {
    const action = actions[form.dataset.sign ?? ""];
    if (!action) throw new Error("this page is newer than its script; reload it");
    say(output, "Signing and sending…");
    const next = await action(key, Object.fromEntries([...data].map(([name, value]) => [name, String(value).trim()])));
    saved = true;
    say(output, "Saved.");
    if (next) location.assign(next);
    else location.reload();
  };
  await withKey(output, write, () => form.requestSubmit(submitter));
  return saved;
}
