import { refuse } from "../signing/fields.js";
import type { Answer, Body } from "../types.js";

/** The predicates that have many values unless they are described. */
const CONSTRAINTS = ["must_use", "forbidden", "requires"];

/** The schema that applies to a name, in a form that changes nothing if it is written. */
export async function editableSchema(
  name: string,
  read: (name: string) => Promise<Answer<"/v1/predicates">>,
): Promise<Body<"/v1/predicates">> {
  if (!name) refuse("predicate_invalid", "name", "must not be empty");

  const [known] = (await read(name)).predicates;
  const schema = known?.description;
  if (!schema) return { name, values: CONSTRAINTS.includes(name) ? "many" : "one" };

  const [owner] = schema.name === name ? [known] : (await read(schema.name)).predicates;
  const written = (owner?.written ?? schema).aliases ?? []; // the others are inherited
  return { ...schema, aliases: schema.aliases?.filter((alias) => written.includes(alias)) };
}
