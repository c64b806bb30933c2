// Builds dist/ when npm installs or packs this folder. `npm install FOLDER` only links the folder and does not
// install its dependencies, so in a fresh clone they have to be installed first.
import { execSync } from "node:child_process";
import { existsSync } from "node:fs";

/** @param {string} command */
function npm(command) {
  // The calling npm passes its options down through the environment, and its standard output may be JSON.
  execSync(`npm ${command} --prefix . --global=false --dry-run=false`, { stdio: ["ignore", 2, 2] });
}

if (!existsSync("node_modules/@typescript/native")) npm("ci --ignore-scripts --include=dev --no-audit --no-fund");
npm("run --silent build");
