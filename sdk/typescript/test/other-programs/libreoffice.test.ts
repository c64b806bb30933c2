// What LibreOffice Calc makes of the tables that the console downloads.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { address, Site } from "../console/site.js";
import { launchChromium } from "../support/chromium.js";
import { Cluster } from "../support/cluster.js";
import { run, temporaryFolder } from "../support/system.js";

const browser = await launchChromium();
const cluster = await Cluster.start({ auth: true });
after(() => Promise.all([browser.close(), cluster.stop()]));
const site = new Site(cluster, browser);

await site.state("Zürich", 406.5);
await site.state("Zürich", "=1+1", { predicate: "note" });
await site.state("東京", -3);
await site.state("東京", 'Deep, "very"', { predicate: "note" });

/** Opens a file in Calc, and returns its rows. Texts are quoted, and numbers and formulas are not. */
async function openInCalc(folder: string, name: string): Promise<string[][]> {
  const profile = `-env:UserInstallation=file://${folder}/profile`;
  const tabsAndQuotedTexts = "txt:Text - txt - csv (StarCalc):9,34,76,1,,0,true";
  // Without a window, Calc 7.4 ignores the byte order mark, so the encoding is named if the file has one.
  const isMarked = readFileSync(join(folder, name), "utf8").startsWith("\ufeff");
  const asUtf8 = isMarked ? ["--infilter=Text - txt - csv (StarCalc):44,34,76"] : [];
  await run("soffice", [profile, "--headless", ...asUtf8, "--convert-to", tabsAndQuotedTexts, name], { cwd: folder });
  return readFileSync(join(folder, "table.txt"), "utf8")
    .split("\n")
    .filter(Boolean)
    .map((line) => line.split("\t"));
}

// CSV has no types, so there an apostrophe keeps a formula from being run.
for (const [link, name, formula] of [
  ["CSV", "table.csv", "'=1+1"],
  ["Excel", "table.xlsx", "=1+1"],
] as const) {
  test(`LibreOffice reads the download as ${link}: letters, numbers, and a formula as text`, async (t) => {
    const visitor = await site.visitor(t);
    await visitor.open(address("table", { where: "depth" }));
    const control = visitor.page.locator(".downloads a", { hasText: link });
    const [download] = await Promise.all([visitor.page.waitForEvent("download"), visitor.click(control)]);
    const folder = temporaryFolder();
    await download.saveAs(join(folder, name));

    const [header = [], ...rows] = await openInCalc(folder, name);
    const columns = ['"subject"', '"depth"', '"note"'].map((column) => header.indexOf(column));
    assert.deepEqual(
      rows.map((row) => columns.map((i) => row[i])),
      [
        ['"Zürich"', "406.5", `"${formula}"`],
        ['"東京"', "-3", '"Deep, ""very"""'],
      ],
    );
  });
}
