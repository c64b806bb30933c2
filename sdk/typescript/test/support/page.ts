// What the browser test loads into its page.
export * as sdk from "stemedb";
export { failuresOf } from "./conformance.js";
