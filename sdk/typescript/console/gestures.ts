// Makes one gesture one action. After the first click of a double click, or the first stroke of a held key, the page
// changes, and the rest of the gesture would press a button that nobody has read. The browser counts both, also across
// page loads, so nobody has to wait between two separate actions.
//
// This is a script of its own, which runs before a page has any button. The main one runs only after the page is shown.

addEventListener(
  "click",
  (event) => {
    if (event.detail < 2 || !(event.target as Element).closest("button")) return;
    event.preventDefault();
    event.stopImmediatePropagation();
  },
  { capture: true },
);

// Enter is the only key that presses a button or sends a form each time that it repeats.
addEventListener(
  "keydown",
  (event) => {
    if (event.repeat && event.key === "Enter" && !(event.target instanceof HTMLTextAreaElement)) event.preventDefault();
  },
  { capture: true },
);
