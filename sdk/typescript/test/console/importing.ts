import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { sourceHash } from "stemedb";
import { questionPage, type Scenarios } from "./site.js";

export const importing: Scenarios = {
  async "import a table: preview, adjust, sign, and add nothing the second time"(t, site) {
    const columns = ["draught", "beam", "length", "height", "tonnage", "speed", "crew"];
    const rows = Array.from(
      { length: 40 },
      (_, i) => `North hull ${i};${columns.map(() => `${i},5`).join(";")};<b>Register</b>\n`,
    );
    const table = `ship;${columns.join(";")};source\n${rows.join("")}`;
    const visitor = await site.visitor(t, { access: { role: "write" } });
    const { page } = visitor;
    await visitor.makeKey();

    await visitor.open("/console/import");
    await page.setInputFiles("[name=file]", { name: "ships.csv", mimeType: "text/csv", buffer: Buffer.from(table) });
    await visitor.sees("#import-claims", "<b>Register</b>");
    await visitor.fill({ "type:crew": "skip" });
    await visitor.click(page.locator("[data-import-start]"));
    await visitor.sees("output", "240 created, 0 existed, 0 quarantined, 0 refused");
    await visitor.audit();
    assert.deepEqual(await site.values("North hull 39", "speed"), [39.5]);
    await visitor.open(questionPage("North hull 39", "speed"));
    await visitor.sees("#claims", "<b>Register</b>");

    await visitor.open("/console/import");
    const dataTransfer = await page.evaluateHandle((text) => {
      const dropped = new DataTransfer();
      dropped.items.add(new File([text], "copy.csv", { lastModified: Date.UTC(2024, 0) }));
      return dropped;
    }, table);
    await page.dispatchEvent("form[data-import]", "drop", { dataTransfer });
    await visitor.sees("#last-mapping", "as this source was read last time"); // so crew is skipped again
    await visitor.click(page.locator("[data-import-start]"));
    await visitor.sees("output", "0 created, 240 existed");
    const { assertions } = await site.db.query({ source_hash: sourceHash("<b>Register</b>"), limit: 1000 });
    assert.equal(assertions.length, 240);
  },

  async "the date of all rows may be a distance from now, however long signing takes"(t, site) {
    const visitor = await site.visitor(t);
    const { page } = visitor;
    await visitor.makeKey();
    await visitor.open("/console/import");
    const buffer = Buffer.from("buoy,depth,source\nEast buoy,4,Buoy list\n");
    await page.setInputFiles("[name=file]", { name: "buoys.csv", mimeType: "text/csv", buffer });
    await visitor.sees("#import-claims", "East buoy");
    await visitor.fill({ timestamp: "3 days ago" });
    await page.keyboard.press("Tab");
    await page.route("**/console/import/run", async (route) => {
      await setTimeout(1100); // so that the node reads the form in a later second
      await route.continue();
    });
    await visitor.click(page.locator("[data-import-start]"));
    await visitor.sees("output", "1 created");
    const [claim] = (await site.db.query({ subject: "East buoy" })).assertions;
    assert.equal(Math.round((Date.now() / 1000 - (claim?.timestamp ?? 0)) / 3600), 72);
  },

  async "an administrator's import vouches for its file, unless told not to"(t, site) {
    const visitor = await site.visitor(t, { access: { role: "admin" } });
    await visitor.makeKey();
    for (const [item, vouch, outcome] of [
      ["Tent", true, "1 created, 0 existed, 0 quarantined"],
      ["Tarp", false, "0 created, 0 existed, 1 quarantined"],
    ] as const) {
      await visitor.open("/console/import");
      await visitor.page.setChecked("[name=vouch]", vouch);
      const buffer = Buffer.from(`item,note,source\n${item},Now 30% off at https://shop.example/camping,shop\n`);
      await visitor.page.setInputFiles("[name=file]", { name: "offers.csv", mimeType: "text/csv", buffer });
      await visitor.sees("#import-claims", item);
      await visitor.click(visitor.page.locator("[data-import-start]"));
      await visitor.sees("output", outcome);
    }
  },

  async "an import keeps its spellings and warns, but cites a DOI as it is in use"(t, site) {
    await site.state("South Quay", 3, { predicate: "cranes", source: "10.5555/quays" });
    const visitor = await site.visitor(t);
    await visitor.makeKey();
    await visitor.open("/console/import");
    const buffer = Buffer.from("quay,cranes,source\nsouth quay,4,https://doi.org/10.5555/quays\n");
    await visitor.page.setInputFiles("[name=file]", { name: "quays.csv", mimeType: "text/csv", buffer });
    await visitor.sees("#import-claims", "south quay");
    await visitor.click(visitor.page.locator("[data-import-start]"));
    await visitor.sees("output", "1 created");
    await visitor.sees("[data-import-remarks]", "South Quay");
    const [claim] = (await site.db.query({ subject: "south quay" })).assertions;
    assert.equal(claim?.source_hash, sourceHash("10.5555/quays"));
  },
};
