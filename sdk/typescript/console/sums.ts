// Keeps a figure in step with the ticks that it counts. <span data-sum=SELECTOR> counts the ticked boxes, or with
// data-of=NAME adds up their data-NAME. data-noun follows the number.
import { all } from "./dom.js";

export function setUpSums(): void {
  document.addEventListener("change", updateSums);
  addEventListener("pageshow", updateSums); // the browser may have restored the ticks
}

function updateSums(): void {
  for (const figure of all("[data-sum]")) {
    const { sum = "", of, noun } = figure.dataset;
    const ticked = all<HTMLInputElement>(sum).filter((box) => box.checked);
    const total = ticked.reduce((n, box) => n + (of ? Number(box.dataset[of]) : 1), 0);
    const digits = total.toLocaleString("en-US");
    figure.textContent = noun ? `${digits} ${noun}${total === 1 ? "" : "s"}` : digits;
  }
}
