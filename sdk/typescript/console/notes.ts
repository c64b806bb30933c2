// Carries what a write has to say to the page that follows it.
import { sentence } from "./dom.js";

const NOTES = "notes";

type Texts = (string | undefined)[];

export function noteForNextPage(notes: Texts, warnings: Texts = []): void {
  const styled = (texts: Texts, className: string) => texts.filter(Boolean).map((text) => ({ text, className }));
  const both = [...styled(warnings, "notice banner waits"), ...styled(notes, "notice")];
  sessionStorage.setItem(NOTES, JSON.stringify(both));
}

export function showNotes(): void {
  const notes: { text: string; className: string }[] = JSON.parse(sessionStorage.getItem(NOTES) ?? "[]");
  sessionStorage.removeItem(NOTES);
  const paragraphs = notes.map(({ text, className }) =>
    Object.assign(document.createElement("p"), { className, role: "status", textContent: sentence(text) }),
  );
  document.querySelector("main")?.prepend(...paragraphs);
}
