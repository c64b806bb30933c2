// Cutting the lines that a node has chosen for a prompt to a budget of tokens.
import { StemeDBError } from "../errors.js";
import type { Schemas } from "../types.js";

type Context = Schemas["Context"];
type Line = Schemas["ContextLine"];
type Count = (text: string) => number;

/** Guesses high: four characters of a word make a token at most, and other scripts cost more. */
export function estimateTokens(text: string): number {
  const pieces = text.match(/ [A-Za-z]{1,3}|[A-Za-z]{1,4}|[0-9]{1,3}| ?[^0-9]/gu) ?? [];
  return pieces.length + Math.ceil((new TextEncoder().encode(text).length - [...text].length) / 4);
}

/** The block with the lines that fit. A line is whole or left out. */
export function cutToBudget(context: Context, budget: number, count: Count): string {
  const every = context.sections.flatMap((section) => section.lines);
  const whole = block(context, every);
  if (count(whole) <= budget) return whole;
  const least = count(block(context, []));
  if (least > budget) {
    const detail = `budget: ${budget} tokens cannot even say what is left out; allow ${least} or more`;
    throw new StemeDBError("invalid_parameter", detail);
  }
  const taken = fitting(context, budget - least, count);
  while (count(block(context, taken)) > budget) taken.pop(); // lines may cost more together
  return block(context, taken);
}

/** Gives each section its share, and then what is left. The lines are in the order of taking. */
function fitting({ sections }: Context, room: number, count: Count): Line[] {
  const taken = new Set<Line>();
  const headings = new Map(sections.map((section) => [section, count(`${section.heading}\n`)]));
  let left = room;
  for (const withinShare of [true, false]) {
    for (const section of sections) {
      const keptBack = withinShare ? left * (1 - section.share) : 0;
      for (const line of section.lines) {
        const cost = (headings.get(section) ?? 0) + count(`${line.text}\n`);
        const isBest = line === section.lines[0] && section.share > 0; // it may exceed the share
        if (taken.has(line) || left - cost < (isBest ? 0 : keptBack)) continue;
        taken.add(line);
        headings.delete(section);
        left -= cost;
      }
    }
  }
  return [...taken];
}

function block({ notes, sections }: Context, taken: Line[]): string {
  const wanted = new Set(taken);
  const printed = [...notes];
  const leftOut: string[] = [];
  for (const { name, heading, lines, total } of sections) {
    const texts = lines.filter((line) => wanted.has(line)).map((line) => line.text);
    if (texts.length > 0 && heading) printed.push(heading);
    printed.push(...texts);
    if (total > texts.length) leftOut.push(`${total - texts.length} of ${total} ${name}`);
  }
  if (leftOut.length > 0) printed.push(`Left out: ${leftOut.join(", ")}.`);
  return printed.join("\n");
}
