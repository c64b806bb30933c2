import * as fields from "./fields.js";

const MAX_LENGTH = 4096;

/** A vector in single precision; an empty one is absent. */
export function normalVector(input: unknown): number[] | undefined {
  const vector = fields.list(input, "vector", "vector_invalid", MAX_LENGTH).map((component, i) => {
    const single = nearestSingle(fields.finite(component, `vector[${i}]`));
    if (!Number.isFinite(single)) fields.refuse("vector_invalid", `vector[${i}]`, "too large for single precision");
    return single + 0; // a tiny negative number rounds to negative zero
  });
  return vector.length > 0 ? vector : undefined;
}

/**
 * The single-precision number nearest to the decimal that a double prints as, which is how a node reads it.
 * `Math.fround` alone rounds twice, and errs where the double lies exactly between two singles but the decimal
 * does not, as with 7.038531e-26.
 */
function nearestSingle(value: number): number {
  if (value < 0) return -nearestSingle(-value);
  const rounded = Math.fround(value);
  const opposite = 2 * value - rounded;
  if (rounded === value || !Number.isFinite(rounded) || Math.fround(opposite) !== opposite) return rounded;
  const digits = (exponential: string) => exponential.replace(/\.|e.*/g, "").padEnd(101, "0");
  const printed = digits(value.toExponential());
  const exact = digits(value.toExponential(100));
  if (printed === exact) return rounded;
  return printed > exact ? Math.max(rounded, opposite) : Math.min(rounded, opposite);
}

export function vectorBytes(vector: number[]): Uint8Array {
  const view = new DataView(new ArrayBuffer(4 * vector.length));
  for (const [i, component] of vector.entries()) view.setFloat32(4 * i, component, true);
  return new Uint8Array(view.buffer);
}
