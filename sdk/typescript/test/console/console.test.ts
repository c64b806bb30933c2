// The console in Chromium, against three nodes with authentication. The leader is killed halfway through, and
// stays down.
import { after, test } from "node:test";
import { launchChromium } from "../support/chromium.js";
import { Cluster } from "../support/cluster.js";
import { access } from "./access.js";
import { hostileText } from "./hostile-text.js";
import { importing } from "./importing.js";
import { failover, live } from "./live.js";
import { everyPage, readingTasks } from "./reading.js";
import { settling } from "./settling.js";
import { keys, signing } from "./signing.js";
import { type Scenarios, Site } from "./site.js";

const browser = await launchChromium();
const cluster = await Cluster.start({ size: 3, auth: true });
after(() => Promise.all([browser.close(), cluster.stop()]));
const site = new Site(cluster, browser);

function run(phase: string, ...groups: Scenarios[]): void {
  for (const [name, scenario] of groups.flatMap((group) => Object.entries(group))) {
    test(`${phase}: ${name}`, (t) => scenario(t, site));
  }
}

const darkPhone = { colorScheme: "dark", viewport: { width: 360, height: 740 } } as const;

const withoutScript = { javaScriptEnabled: false };

run("three nodes", readingTasks, everyPage("on a desktop", {}), everyPage("without JavaScript", withoutScript));
run("three nodes", signing("North"), keys, importing, access, live, failover);
run("leader killed", everyPage("on a phone in dark mode", darkPhone), signing("Western"), settling, hostileText);
