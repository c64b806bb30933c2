// Brings a part of the page in line with a newer copy. Elements that both have stay where they are, and so keep the
// focus, the caret, the selection and whether they are unfolded.
import { all } from "./dom.js";

/** The fields that tell a row or a form from its neighbours. */
const IDENTITY = "[type=hidden]:is([name=hash], [name=subject], [name=name]), :is(input, select, textarea)[id]";

/** Elements in `kept` stay as they are, and stay on the page even if `fresh` lacks them. `fresh` is only read. */
export function patch(old: Element, fresh: Element, kept: Element[]): void {
  const focused = document.activeElement;
  patchNode(old, fresh, kept);
  if (focused?.id && !focused.isConnected) document.getElementById(focused.id)?.focus();
}

function patchNode(old: Node, fresh: Node, kept: Element[]): void {
  if (!(old instanceof Element && fresh instanceof Element)) {
    if (old.nodeValue !== fresh.nodeValue) old.nodeValue = fresh.nodeValue;
    return;
  }
  if (kept.includes(old) || old.matches("output")) return; // only the script writes to an output

  patchAttributes(old, fresh);
  patchChildren(old, fresh, kept);
  if (old.matches("input, select, textarea")) patchValue(old as HTMLInputElement, fresh as HTMLInputElement);
}

function patchAttributes(old: Element, fresh: Element): void {
  for (const name of old.getAttributeNames()) {
    if (name !== "open" && !fresh.hasAttribute(name)) old.removeAttribute(name);
  }
  for (const { name, value } of fresh.attributes) {
    if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  }
}

function patchValue(old: HTMLInputElement, fresh: HTMLInputElement): void {
  if (old.value !== fresh.value) old.value = fresh.value;
  if (old.checked !== fresh.checked) old.checked = fresh.checked;
}

function patchChildren(old: Element, fresh: Element, kept: Element[]): void {
  const unmatched = new Map<string, ChildNode[]>();
  for (const child of old.childNodes) {
    const key = keyOf(child);
    unmatched.set(key, [...(unmatched.get(key) ?? []), child]);
  }

  const children = [...fresh.childNodes].map((twin) => {
    const child = unmatched.get(keyOf(twin))?.shift();
    if (child) patchNode(child, twin, kept);
    return child ?? document.importNode(twin, true);
  });

  const isKept = (node: Node) => kept.some((element) => node.contains(element));
  for (const child of [...unmatched.values()].flat()) {
    if (!isKept(child)) child.remove();
  }

  // A node that is moved loses the focus, so the others are moved around it.
  let next = old.firstChild;
  for (const child of children) {
    if (child === next || isKept(child) || child.contains(document.activeElement)) next = child.nextSibling;
    else old.insertBefore(child, next);
  }
}

/** Siblings with the same key are paired in their order. */
function keyOf(node: Node): string {
  if (!(node instanceof Element)) return node.nodeName;

  const fields = node.matches("li, tr, form, label") ? all<HTMLInputElement>(IDENTITY, node) : [];
  const about = fields.map((field) => field.id || field.value);
  return JSON.stringify([node.nodeName, node.id, node.getAttribute("class"), node.getAttribute("name"), about]);
}
