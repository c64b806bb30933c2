// Refusing the options that a call does not take. One that is ignored could mix up users, or erase in a dry run.
import { refuse } from "../signing/fields.js";
import type { ForgetOptions } from "./forgetting.js";
import type { ContextOptions, RecallOptions } from "./recall.js";
import type { TextOptions } from "./texts.js";
import type { MemoryOptions } from "./types.js";

/** The compiler checks that the names are exactly those of the type. */
const namesOf = <Options>(names: Record<keyof Options, 0>) => Object.keys(names);

const FILTERS = { source: 0, agent: 0, since: 0, until: 0 } as const;

/** `remember` and `correct` refuse unknown options, and so does the node for `follow`, apart from `scope`. */
const knownOptions = () => ({
  "new Memory": namesOf<MemoryOptions>({
    url: 0,
    path: 0,
    agent: 0,
    key: 0,
    scope: 0,
    exactNames: 0,
    model: 0,
    apiKey: 0,
    attempts: 0,
    maxWorkBits: 0,
    headers: 0,
    fetch: 0,
    onWarning: 0,
    timeoutMs: 0,
    readYourWrites: 0,
  }),
  rememberText: namesOf<TextOptions>({
    source: 0,
    conversation: 0,
    append: 0,
    source_class: 0,
    timestamp: 0,
    model: 0,
    instructions: 0,
    promptBudget: 0,
  }),
  recall: namesOf<RecallOptions>({ ...FILTERS, limit: 0 }),
  context: namesOf<ContextOptions>({ ...FILTERS, budget: 0, countTokens: 0 }),
  explain: ["limit"],
  follow: [],
  forget: [...namesOf<ForgetOptions>({ reason: 0, erase: 0 }), "value", "report", "otherFacts"],
  forgetText: namesOf<ForgetOptions>({ reason: 0, erase: 0 }),
  forgetAll: namesOf<ForgetOptions>({ reason: 0, erase: 0 }),
});

type Call = keyof ReturnType<typeof knownOptions>;

const SEPARATE_USERS = "To keep users apart, give each a memory with new Memory({ scope })";

/** @throws ValidationError if the call would ignore an option, or all of them because they are no object */
export function checkOptions(call: Call, options: unknown): void {
  if (typeof options !== "object" || options === null || Array.isArray(options)) {
    refuse("invalid_option", "options", `${call}() takes its options as an object`);
  }

  const known: string[] = knownOptions()[call];
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined || known.includes(name)) continue;
    refuse("unknown_field", name.slice(0, 64), `${call}() has no such option. ${advice(call, name)}`);
  }
}

/** Names the call that takes an option, in any spelling. */
function advice(call: Call, name: string): string {
  if (name === "scope") return SEPARATE_USERS;

  const plain = (text: string) => text.replaceAll("_", "").toLowerCase();
  const known = knownOptions();
  for (const other of [call, ...Object.keys(known)] as Call[]) {
    const meant = known[other].find((option) => plain(option) === plain(name));
    if (meant) return `Did you mean { ${meant} } in ${other}()?`;
  }
  return `It takes ${known[call].join(", ")}. ${SEPARATE_USERS}`;
}
