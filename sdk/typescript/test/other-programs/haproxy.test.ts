// Signing and imports through HTTPS and the HAProxy configuration of Compose, in front of three nodes.
import { spawn } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { importing } from "../console/importing.js";
import { signing } from "../console/signing.js";
import { Site } from "../console/site.js";
import { launchChromium } from "../support/chromium.js";
import { Cluster, reservePorts } from "../support/cluster.js";
import { program, REPOSITORY } from "../support/paths.js";
import { run, temporaryFolder } from "../support/system.js";
import { waitFor } from "../support/wait.js";

/** Starts the HAProxy that scripts/debian-programs.sh has unpacked, and returns its URL. */
async function startHAProxy(cluster: Cluster): Promise<string> {
  const folder = temporaryFolder();
  await run(program("stemedb"), ["certs", "ca", "--out", folder]);
  await run(program("stemedb"), ["certs", "node", "--ca", folder, "--name=front", "--host=127.0.0.1", "--out", folder]);
  const pems = ["front.pem", "front-key.pem"].map((name) => readFileSync(join(folder, name), "utf8"));
  writeFileSync(join(folder, "haproxy.pem"), pems.join(""));

  const block = await reservePorts();
  const [front, statistics] = [`127.0.0.1:${block + 1}`, `127.0.0.1:${block + 2}`];
  const configuration = readFileSync(join(REPOSITORY, "deploy/haproxy/haproxy.cfg"), "utf8")
    .replace("/run/secrets", folder)
    .replace("bind :18443", `bind ${front}`)
    .replace("bind :18404", `bind ${statistics}`)
    .replace("parse-resolv-conf", "nameserver unused 127.0.0.1:9")
    .replace(/node(\d):18180/g, (_, n) => new URL(cluster.urls[n - 1] ?? "").host);
  writeFileSync(join(folder, "haproxy.cfg"), configuration);

  const root = join(REPOSITORY, ".cache/debian/haproxy/root");
  const libraries = `${root}/lib/x86_64-linux-gnu:${root}/usr/lib/x86_64-linux-gnu`;
  const args = [
    "--library-path",
    libraries,
    `${root}/usr/sbin/haproxy`,
    "-q",
    "-db",
    "-f",
    join(folder, "haproxy.cfg"),
  ];
  const haproxy = spawn(`${root}/lib64/ld-linux-x86-64.so.2`, args, { stdio: ["ignore", "ignore", "inherit"] });
  process.prependOnceListener("exit", () => haproxy.kill("SIGKILL"));
  haproxy.unref();

  await waitFor("HAProxy", () => fetch(`http://${statistics}/metrics`).catch(() => {}));
  return `https://${front}`;
}

const browser = await launchChromium();
const cluster = await Cluster.start({ size: 3, auth: true, flags: ["--trusted-proxies=127.0.0.1/32"] });
after(() => Promise.all([browser.close(), cluster.stop()]));
const site = new Site(cluster, browser, { origin: await startHAProxy(cluster), ignoreHTTPSErrors: true });
await site.state("Old Harbour", 4); // an empty database has another front page

for (const [name, scenario] of Object.entries({ ...signing("North"), ...importing })) {
  test(`HAProxy: ${name}`, (t) => scenario(t, site));
}
