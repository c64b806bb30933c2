// The review desk without page loads. Its forms work by themselves; this sends them in the background, takes the
// changed parts from the page that the server answers with, and adds the keys.
import { all, say, sayProblem } from "./dom.js";
import { REFRESHED } from "./live.js";

const TIMEOUT_MS = 45_000;
const KEYS_DROPPED = "The keys that you pressed meanwhile were not used.";

export function setUpDesk(): void {
  const root = document.getElementById("desk");
  const queue = document.getElementById("queue");
  if (root && queue) new Desk(root, queue).start();
}

async function fetchPage(url: string, body?: URLSearchParams): Promise<Document> {
  const response = await fetch(url, { method: body ? "POST" : "GET", body, signal: AbortSignal.timeout(TIMEOUT_MS) });
  return new DOMParser().parseFromString(await response.text(), "text/html");
}

const textOf = (element: Element | null) => element?.textContent?.replace(/\s+/g, " ").trim() ?? "";
const stateOf = (entry: Element) => entry.querySelector("[name=last_decision]")?.outerHTML + textOf(entry);
const reasonOf = (entry?: Element) => entry?.querySelector<HTMLInputElement>("[name=reason]") ?? null;
const hasTyping = (entry: Element) => all<HTMLInputElement>("input:not([type])", entry).some(({ value }) => value);

/** A key, or what the pointer has done to an item of the queue. */
type Input = { key: string } | { item: HTMLElement; act: () => unknown };

/** Does to a field what the browser would have done for a key. */
function typeInto(field: HTMLInputElement, key: string): void {
  if (key === "Backspace") field.value = [...field.value].slice(0, -1).join("");
  else field.setRangeText(key, field.selectionStart ?? 0, field.selectionEnd ?? 0, "end");
}

/** Takes the menu of predicates, with its counts, from a newer page. What is chosen in it stays. */
function updatePredicates(fresh: Document): void {
  const [menu, twin] = [document, fresh].map((page) => page.querySelector<HTMLSelectElement>("select[name=predicate]"));
  if (!menu || !twin || menu === document.activeElement) return;
  const chosen = menu.value;
  menu.replaceChildren(...twin.options);
  menu.selectedIndex = Math.max(
    [...menu.options].findIndex(({ value }) => value === chosen),
    0,
  );
}

class Desk {
  /** The entry that the keys act on. */
  #current?: HTMLElement;
  /** The outcomes that can be undone, the newest last. */
  #undoable: HTMLElement[] = [];
  #busy = false;
  /** The key that was pressed last, if it has acted as a shortcut. */
  #shortcut?: string;
  /** What has arrived while the desk was busy, the oldest first. */
  #kept: Input[] = [];
  /** The log index of the newest page that was taken in, and the address of the furthest one. */
  #index: number;
  #lastPage?: string;

  constructor(
    private readonly root: HTMLElement,
    private readonly queue: HTMLElement,
  ) {
    this.#index = Number(root.dataset.index);
    this.#lastPage = root.dataset.page;
  }

  start(): void {
    const outcome = document.getElementById("outcome");
    if (outcome) this.#note(outcome);
    this.#reveal();
    this.#select(this.#entryAfter(outcome) ?? this.#entries()[0]);
    document.addEventListener("keydown", (event) => this.#onKey(event));
    document.addEventListener(REFRESHED, (event) => {
      if (!this.#busy) this.#takeIn((event as CustomEvent<Document>).detail);
    });
    this.queue.addEventListener("focusin", ({ target }) => {
      const entry = (target as Element).closest<HTMLElement>(".dispute");
      if (!entry || entry === this.#current) return;
      this.#whenFree(entry, () => {
        this.#select(entry);
        (target as HTMLElement).focus({ preventScroll: true });
      });
    });
    this.queue.addEventListener("click", ({ target }) => {
      const entry = (target as Element).closest("[data-skip]")?.closest<HTMLElement>(".dispute");
      if (!entry) return;
      this.#whenFree(entry, () => {
        this.#select(entry);
        void this.#skip();
      });
    });
    this.queue.addEventListener("submit", (event) => {
      event.preventDefault();
      const form = event.target as HTMLFormElement;
      const item = form.closest("li");
      if (item) this.#whenFree(item, () => this.#send(item, form, event.submitter));
    });
  }

  #whenFree(item: HTMLElement, act: () => unknown): void {
    if (this.#busy) this.#kept.push({ item, act });
    else act();
  }

  /** Acts on what was kept, in order. An item that has been answered is gone, so a double click counts once. */
  #catchUp(): void {
    while (!this.#busy) {
      const input = this.#kept.shift();
      if (!input) return;
      if ("key" in input) this.#replay(input.key);
      else if (input.item.isConnected) input.act();
    }
  }

  #replay(key: string): void {
    const focused = document.activeElement;
    const reason = reasonOf(this.#current);
    const inReason = reason !== null && reason === focused;
    const action = inReason ? this.#actionInReason(key) : this.#action(key);
    if (action) action();
    else if (inReason) typeInto(reason, key);
  }

  /** Forgets the keys that were meant for the next entry, and reports whether there were any. */
  #dropKeys(): boolean {
    const click = this.#kept.findIndex((input) => "item" in input);
    return this.#kept.splice(0, click < 0 ? this.#kept.length : click).length > 0;
  }

  #keepKey(event: KeyboardEvent): void {
    const { key } = event;
    const typesAhead = this.#kept.some((input) => "key" in input);
    const clicks = ["Enter", " "].includes(key) && (event.target as Element).matches("a, button") && !typesAhead;
    if (clicks || !/^(.|Enter|Escape|Backspace)$/u.test(key)) return;
    event.preventDefault();
    if (!event.repeat) this.#kept.push({ key });
  }

  #onKey(event: KeyboardEvent): void {
    const target = event.target as HTMLElement;
    const elsewhere = !this.queue.contains(target) && !target.matches("body, main");
    if (elsewhere || event.ctrlKey || event.metaKey || event.altKey || event.isComposing) return;
    // A key that is held down must not decide or undo what nobody has read, nor fill the reason that it has opened.
    if (event.repeat && event.key === this.#shortcut && !"jk".includes(event.key)) {
      event.preventDefault();
      return;
    }
    if (!event.repeat) this.#shortcut = undefined;
    if (this.#busy) {
      this.#keepKey(event);
      return;
    }
    const action = target.matches("input") ? this.#actionInReason(event.key) : this.#action(event.key);
    if (!action) return;
    event.preventDefault();
    this.#shortcut = event.key;
    if (!event.repeat || "jk".includes(event.key)) action();
  }

  #action(key: string): (() => unknown) | undefined {
    const current = this.#current;
    const choice = /^[1-9]$/.test(key) && current?.querySelector<HTMLElement>(`[data-choice="${key}"]`);
    if (choice) return () => this.#choose(choice);
    // The buttons of a pair need no reason, so their keys act at once.
    const button = /^[a-z1-9]$/.test(key) && current?.querySelector<HTMLButtonElement>(`[data-press="${key}"]`);
    if (button) return () => button.form?.requestSubmit(button);
    const entries = this.#entries();
    const actions: Record<string, () => unknown> = {
      j: () => this.#skip(),
      k: () => this.#goTo(entries[current ? Math.max(entries.indexOf(current) - 1, 0) : entries.length - 1]),
      o: () => current?.querySelector<HTMLElement>("h2 a")?.click(),
      u: () => this.#undo(),
    };
    return actions[key];
  }

  #actionInReason(key: string): (() => unknown) | undefined {
    const entry = this.#current;
    if (key === "Escape") {
      return () => {
        this.#unchoose();
        entry?.focus();
      };
    }
    if (key !== "Enter" || !entry) return undefined;
    const chosen = entry.querySelector<HTMLButtonElement>(".chosen");
    if (chosen) return () => chosen.form?.requestSubmit(chosen);
    return () => {
      entry.focus();
      say(entry.querySelector("output"), "Now choose a value by its number, and press Enter.");
    };
  }

  /** Marks a value and asks for the reason. */
  #choose(button: HTMLElement): void {
    this.#unchoose();
    button.classList.add("chosen");
    this.#current?.scrollIntoView({ block: "nearest" });
    const reason = reasonOf(this.#current);
    if (!reason) return;
    reason.focus();
    reason.select();
    say(document.getElementById("said"), `${textOf(button)}? Type a reason and press Enter, or press Escape.`);
  }

  #unchoose(): void {
    for (const button of all(".chosen", this.queue)) button.classList.remove("chosen");
  }

  async #skip(): Promise<void> {
    const next = document.querySelector<HTMLAnchorElement>("#rest [rel=next]");
    const goOn = (): void => this.#goTo(this.#entryAfter(this.#current) ?? this.#current);
    if (!this.#entryAfter(this.#current) && next) {
      await this.#attempt(this.#current, async () => {
        const fresh = await fetchPage(next.href);
        this.#lastPage = fresh.getElementById("desk")?.dataset.page ?? this.#lastPage;
        this.#takeIn(fresh);
        goOn();
      });
    } else goOn();
  }

  #undo(): void {
    this.#undoable = this.#undoable.filter((outcome) => outcome.isConnected);
    const form = this.#undoable.at(-1)?.querySelector("form");
    if (form) form.requestSubmit();
    else say(document.getElementById("said"), "There is nothing to undo on this page.");
  }

  /** Sends the form of an entry or of an outcome, and puts the new outcome in its place. */
  async #send(item: HTMLElement, form: HTMLFormElement, button: HTMLElement | null): Promise<void> {
    const expected = this.#entryAfter(item) ?? this.#entries()[0];
    const byKey = !item.matches(":hover") || item.querySelector(".chosen, [data-press]") !== null;
    const body = new URLSearchParams([...new FormData(form, button)].map(([name, value]) => [name, String(value)]));
    await this.#attempt(item, async () => {
      const answer = await fetchPage(button?.getAttribute("formaction") ?? form.action, body);
      const refusal = answer.getElementById("refusal");
      if (refusal && this.#refuse(item, refusal, answer)) return;
      const told = refusal ?? answer.getElementById("outcome");
      if (!told) throw new Error(textOf(answer.querySelector("main [role=alert]")) || "The node gave no answer.");
      const { top } = item.getBoundingClientRect();
      const outcome = Object.assign(document.createElement("li"), { className: "outcome", tabIndex: -1 });
      outcome.append(...told.childNodes);
      const question = told.dataset.question ?? item.dataset.question ?? item.id;
      for (const earlier of all(`.outcome[data-question="${question}"]`, this.queue))
        if (earlier !== item) earlier.remove();
      outcome.dataset.question = question;
      item.replaceWith(outcome);
      this.#hold(outcome, top);
      this.#note(outcome);
      this.#takeIn(answer);
      // The questions that test a standing rule come next, unless they were skipped.
      outcome.after(...this.#entriesAfter(outcome).filter((entry) => "testsRule" in entry.dataset));
      const waitsAgain = document.getElementById(question);
      if (waitsAgain) outcome.after(waitsAgain);
      this.#hold(outcome, top);
      const next = this.#entryAfter(outcome) ?? this.#entries()[0];
      this.#select(next);
      (next ?? outcome).focus({ preventScroll: true });
      if (byKey) (next ?? outcome).scrollIntoView({ block: "nearest" });
      // Keys must not answer an entry that has only just arrived or changed. An undo does not depend on that entry.
      const [first] = this.#kept;
      const undoes = first && "key" in first && first.key === "u";
      if (next && next !== expected && item.matches(".dispute") && !undoes && this.#dropKeys()) {
        sayProblem(next.querySelector("output"), `The queue has changed. ${KEYS_DROPPED}`);
      }
    });
  }

  /**
   * Shows a refusal at its item. An entry that has changed is replaced by its new state, in which the server has kept the
   * reason. Returns false if the item has nothing left to do, because somebody else has dealt with it.
   */
  #refuse(item: HTMLElement, refusal: HTMLElement, fresh: Document): boolean {
    const place = refusal.querySelector(".refused") ? fresh.getElementById(item.id) : item;
    if (!place) return false;
    if (place !== item) {
      item.replaceWith(place);
      this.#reveal();
      this.#goTo(place);
    }
    const output = place.querySelector("output") ?? place.appendChild(document.createElement("output"));
    const words = (refusal.querySelector("p") ?? refusal).childNodes;
    sayProblem(output, ...words, this.#dropKeys() ? ` ${KEYS_DROPPED}` : "");
    output.scrollIntoView({ block: "nearest" });
    return true;
  }

  /** Scrolls so that an item is where it was, whatever has changed around it. */
  #hold(item: HTMLElement, top: number): void {
    scrollBy(0, item.getBoundingClientRect().top - top);
  }

  /** Does one thing at a time, and reports a failure at the item that it was for. */
  async #attempt(item: HTMLElement | undefined, work: () => Promise<void>): Promise<void> {
    this.#busy = true;
    this.queue.ariaBusy = "true";
    try {
      await work();
    } catch (error) {
      const lost = "The connection was lost. Try again, or reload to see what was stored.";
      const place = item?.isConnected ? item : this.queue.querySelector("li");
      const output = place?.querySelector("output") ?? place?.appendChild(document.createElement("output"));
      const problem = error instanceof Error && error.name === "Error" ? error.message : lost;
      sayProblem(output ?? null, this.#dropKeys() ? `${problem} ${KEYS_DROPPED}` : problem);
    } finally {
      this.#busy = false;
      this.queue.ariaBusy = "false";
      this.#catchUp();
    }
  }

  #note(outcome: HTMLElement): void {
    outcome.removeAttribute("id");
    if (outcome.querySelector("[data-undo]")) this.#undoable.push(outcome);
    say(document.getElementById("said"), textOf(outcome.querySelector("p")));
  }

  /** Brings the entries of one page up to date. An entry that somebody is working on stays as they have seen it. */
  #takeIn(fresh: Document): void {
    const { index, page } = fresh.getElementById("desk")?.dataset ?? {};
    if (!page || Number(index) < this.#index) return;
    this.#index = Number(index);
    const arrived = new Map(all(".dispute", fresh).map((entry) => [entry.id, entry]));
    for (const entry of this.#entries()) {
      const twin = arrived.get(entry.id);
      arrived.delete(entry.id);
      if (entry === this.#current || entry.matches(":hover") || hasTyping(entry)) continue;
      if (this.#kept.some((input) => "item" in input && input.item === entry)) continue;
      if (twin && stateOf(twin) !== stateOf(entry)) entry.replaceWith(twin);
      if (!twin && entry.dataset.page === page) entry.remove();
    }
    this.queue.append(...arrived.values());
    for (const id of page === this.#lastPage ? ["kinds", "waiting", "rest"] : ["kinds", "waiting"]) {
      const [part, twin] = [document.getElementById(id), fresh.getElementById(id)];
      if (twin && !part?.contains(document.activeElement)) part?.replaceWith(twin);
    }
    updatePredicates(fresh);
    this.#reveal();
    if (!this.#current) this.#select(this.#entries()[0]);
  }

  #reveal(): void {
    for (const control of all("[data-shortcuts], [data-skip]", this.root)) control.hidden = false;
  }

  #entries(): HTMLElement[] {
    return all(".dispute", this.queue);
  }

  #entriesAfter(item?: Element | null): HTMLElement[] {
    return this.#entries().filter(
      (entry) => item && item.compareDocumentPosition(entry) & Node.DOCUMENT_POSITION_FOLLOWING,
    );
  }

  #entryAfter(item?: Element | null): HTMLElement | undefined {
    return this.#entriesAfter(item)[0];
  }

  #select(entry?: HTMLElement): void {
    if (entry === this.#current) return;
    this.#unchoose();
    this.#current?.classList.remove("current");
    this.#current = entry;
    entry?.classList.add("current");
  }

  #goTo(entry?: HTMLElement): void {
    this.#select(entry);
    entry?.focus({ preventScroll: true });
    entry?.scrollIntoView({ block: "nearest" });
  }
}
