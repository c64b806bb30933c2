// Submits <form data-sign=KIND> as a signed entry, and reports in the form's <output>.
import type { Key } from "stemedb";
import { actions } from "./actions.js";
import { all, say } from "./dom.js";
import { withKey } from "./session.js";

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
    await submit(form, event.submitter);
    form.toggleAttribute("data-sending", false);
  });
}

function submit(form: HTMLFormElement, submitter: HTMLElement | null): Promise<void> {
  const data = new FormData(form, submitter);
  const output = form.querySelector("output");
  const write = async (key: Key) => {
    const action = actions[form.dataset.sign ?? ""];
    if (!action) throw new Error("this page is newer than its script; reload it");
    say(output, "Signing and sending…");
    const next = await action(key, Object.fromEntries([...data].map(([name, value]) => [name, String(value).trim()])));
    say(output, "Saved.");
    if (next) location.assign(next);
    else location.reload();
  };
  return withKey(output, write, () => form.requestSubmit(submitter));
}
