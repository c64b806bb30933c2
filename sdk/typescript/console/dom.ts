import { ApiError, StemeDBError } from "stemedb";

export function all<T extends HTMLElement>(selector: string, within: ParentNode = document): T[] {
  return [...within.querySelectorAll<T>(selector)];
}

export function say(output: Element | null, text: string): void {
  output?.classList.remove("problem");
  output?.replaceChildren(text);
}

export function sayProblem(output: Element | null, ...parts: (string | Node)[]): void {
  output?.classList.add("problem");
  output?.replaceChildren(...parts);
}

/** An error as a sentence, without the code and the name of a field, which are meant for programs. */
export function sentence(error: unknown): string {
  let text = error instanceof Error ? error.message : String(error);
  if (error instanceof StemeDBError) text = text.replace(`${error.code}: `, "");
  if (error instanceof ApiError && error.problem.field) {
    const { field } = error.problem;
    const words = field.replaceAll("_", " ");
    // Only a complaint about the input needs to say which part it means.
    text = text.replace(`${field}: `, error.status === 400 ? `${words}: ` : "").replaceAll(field, words);
  }
  return `${text.charAt(0).toUpperCase()}${text.slice(1).replace(/\.$/, "")}.`;
}

/** A link that opens in a new tab, so that what was typed into a form stays. */
export function link(href: string, textContent: string): HTMLAnchorElement {
  return Object.assign(document.createElement("a"), { href, textContent, target: "_blank" });
}
