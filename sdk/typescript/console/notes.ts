// Carries what a write has to say to the page that follows it.
import { sentence } from "./dom.js";

const NOTES = "notes";

export function noteForNextPage(notes: (string | undefined)[]): void {
  sessionStorage.setItem(NOTES, JSON.stringify(notes.filter(Boolean)));
}

export function showNotes(): void {
  const notes: string[] = JSON.parse(sessionStorage.getItem(NOTES) ?? "[]");
  sessionStorage.removeItem(NOTES);
  const paragraphs = notes.map((note) =>
    Object.assign(document.createElement("p"), { className: "notice", role: "status", textContent: sentence(note) }),
  );
  document.querySelector("main")?.prepend(...paragraphs);
}
