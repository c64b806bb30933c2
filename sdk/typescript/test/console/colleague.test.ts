// The everyday task of giving a colleague access, with and without JavaScript.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { launchChromium } from "../support/chromium.js";
import { Cluster } from "../support/cluster.js";
import { PREDICATE, questionPage, Site } from "./site.js";
import { Visitor } from "./visitor.js";

const browser = await launchChromium();
const cluster = await Cluster.start({ auth: true });
after(() => Promise.all([browser.close(), cluster.stop()]));
const site = new Site(cluster, browser);

for (const [name, options] of Object.entries({
  Noor: { colorScheme: "dark", viewport: { width: 360, height: 740 }, javaScriptEnabled: true },
  Mateo: { javaScriptEnabled: false },
} as const)) {
  test(`giving a colleague access ${options.javaScriptEnabled ? "on a phone" : "without JavaScript"}`, async (t) => {
    const admin = await site.visitor(t, options);
    const audit = async () => options.javaScriptEnabled && admin.audit();
    await admin.open("/");
    await admin.follow("Cluster");
    await admin.follow("Access");
    await admin.fill({ name });
    await admin.page.getByRole("radio", { name: /^reviewer/ }).check();
    await audit();
    await admin.follow("Create the key");
    const secret = await admin.page.locator("#secret").inputValue();
    await audit();

    const subject = `${name}'s harbour`;
    await site.contest(subject);
    const colleague = await Visitor.arrive(t, browser, cluster.url);
    await colleague.open(questionPage(subject));
    await colleague.fill({ key: secret });
    await colleague.follow("Sign in");
    await colleague.submit("Settle…", { value: "9", reason: "The sonar run is newer" });
    assert.equal((await site.db.skeptic({ subject, predicate: PREDICATE })).settled?.by, name);

    await admin.follow("Back to all keys");
    assert.ok(!(await admin.page.content()).includes(secret));
    const row = admin.page.locator("#keys tr", { hasText: name });
    assert.match(await row.locator('[data-label="last used"]').innerText(), /\d\d:\d\d/);
    await admin.click(row.locator("summary"));
    await audit();
    await admin.follow(row.locator("button"));
    await admin.sees(".notice", "revoked");
    await colleague.open("/");
    await colleague.sees("h1", "Sign in");
  });
}
