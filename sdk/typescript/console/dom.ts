import { StemeDBError } from "stemedb";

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

/** An error as a sentence, without the code that is meant for programs. */
export function sentence(error: unknown): string {
  let text = error instanceof Error ? error.message : String(error);
  if (error instanceof StemeDBError) text = text.replace(`${error.code}: `, "");
  return `${text.charAt(0).toUpperCase()}${text.slice(1).replace(/\.$/, "")}.`;
}

/** A link that opens in a new tab, so that what was typed into a form stays. */
export function link(href: string, textContent: string): HTMLAnchorElement {
  return Object.assign(document.createElement("a"), { href, textContent, target: "_blank" });
}
