// Keys, signing and imports in Firefox, which has a WebCrypto and an IndexedDB of its own.
import { after, test } from "node:test";
import { firefox } from "playwright-core";
import { importing } from "../console/importing.js";
import { keys, signing } from "../console/signing.js";
import { Site } from "../console/site.js";
import { Cluster } from "../support/cluster.js";

// This channel drives an unmodified Firefox, by WebDriver BiDi. Every name resolves to loopback.
// Firefox 153 lacks a command that Playwright sends from 1.65 on.
const browser = await firefox.launch({
  channel: "moz-firefox",
  executablePath: process.env.FIREFOX ?? "/usr/bin/firefox-esr",
  firefoxUserPrefs: { "network.dns.forceResolve": "127.0.0.1", "network.proxy.type": 0 },
});
const cluster = await Cluster.start({ auth: true });
after(() => Promise.all([browser.close(), cluster.stop()]));
const site = new Site(cluster, browser);
await site.state("Old Harbour", 4); // an empty database has another front page

for (const [name, scenario] of Object.entries({ ...signing("North"), ...keys, ...importing })) {
  test(`Firefox: ${name}`, (t) => scenario(t, site));
}
