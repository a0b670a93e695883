// Builds the packages as a new user does: in a fresh checkout on Debian 13, without root. The build runs in the dev
// container, and downloads from the host's npm registry.

import { copyFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { ROOT } from "../harness/programs/built-programs.ts";
import { copySources } from "../harness/programs/checkout.ts";
import { ensureDebianOvn, INSTALL_TIMEOUT_MS } from "../harness/programs/debian.ts";
import { runOrThrow } from "../harness/programs/process.ts";
import { FAST_COMPRESSION } from "./build-packages.ts";
import { DEBIAN_PACKAGE, TARBALL, VERSION } from "./built-packages.ts";
import type { Mount } from "./container-image.ts";
import { ContainerImage, IMAGE_BUILD_TIMEOUT_MS } from "./container-image.ts";
import { DebianMachine } from "./debian-machine.ts";

const TIMEOUT_MS = 2 * INSTALL_TIMEOUT_MS;
const USER = "1000:1000";
const HOME = "/home/developer";
const CA_FILE = "/etc/ssl/certs/ca-certificates.crt";

const image = new ContainerImage();
/** The user's home directory on the host. The builds share its npm cache. */
let home = "";

beforeAll(async () => {
  home = mkdtempSync(join(tmpdir(), "home-"));
  await image.build(join(ROOT, ".devcontainer/Dockerfile"), join(ROOT, ".devcontainer"));
}, IMAGE_BUILD_TIMEOUT_MS);
afterAll(() => {
  image.remove();
  rmSync(home, { recursive: true, force: true });
}, TIMEOUT_MS);

function createBindMount(source: string, destination = source): Mount {
  return { destination, type: "bind", source, options: ["bind"] };
}

/** Runs an npm script in a new checkout, and returns the host's path of its dist/packages. */
async function buildInFreshCheckout(script: string): Promise<string> {
  const checkout = mkdtempSync(join(home, "fresh checkout-"));
  copySources(checkout);
  await runOrThrow(["chown", "--recursive", USER, home]);
  const variables = {
    ...FAST_COMPRESSION,
    HOME,
    npm_config_registry: (await runOrThrow(["npm", "config", "get", "registry"])).trim(),
    npm_config_cafile: CA_FILE,
    // npm 12 skips the install scripts of dependencies by default, but does not run on Debian's Node.js.
    npm_config_ignore_scripts: "true",
  };
  const container = image.run({
    command: ["env", `--chdir=${join(HOME, basename(checkout))}`],
    args: ["npm", "run", script],
    env: Object.entries(variables).map(([name, value]) => `${name}=${value}`),
    user: USER,
    mounts: [
      createBindMount(home, HOME),
      ...["/etc/hosts", "/etc/resolv.conf", CA_FILE].map((file) => createBindMount(file)),
      { destination: "/tmp", type: "tmpfs", source: "tmpfs", options: ["mode=1777"] },
    ],
  });
  expect(await container.wait(), container.log).toBe(0);
  return join(checkout, "dist/packages");
}

test("package:deb builds a package that installs and runs on Debian 13", {
  timeout: TIMEOUT_MS,
}, async () => {
  const file = join(await buildInFreshCheckout("package:deb"), basename(DEBIAN_PACKAGE));
  const contents = await runOrThrow(["dpkg-deb", "--contents", file]);
  expect(new Set(contents.match(/(?<=^\S+ )\S+/gm))).toEqual(new Set(["root/root"]));

  const machine = await DebianMachine.boot(
    ensureDebianOvn("debian", "trixie").root,
    join(home, "console.log"),
  );
  onTestFinished(() => machine.stop());
  copyFileSync(file, machine.path("/tmp/package.deb"));
  await machine.run("apt-get", "install", "--yes", "/tmp/package.deb");
  const status = await machine.run("ovn-icctl", "sandbox", "--example", "--", "ovn-icctl", "status");
  expect(status).toMatch(/^az1 +healthy/m);
  const units = await machine.run("systemctl", "list-unit-files", "ovn-ic-*");
  expect(units).toMatch(/^ovn-ic-tools\.service +disabled/m);
  expect(units).toMatch(/^ovn-ic-monitor\.service +disabled/m);
});

test("package:bin builds a tarball whose ovn-icctl runs", { timeout: TIMEOUT_MS }, async () => {
  const packages = await buildInFreshCheckout("package:bin");
  await runOrThrow(["tar", "-xf", join(packages, basename(TARBALL)), "--strip-components=1", "-C", packages]);
  expect(await runOrThrow([join(packages, "bin/ovn-icctl"), "--version"])).toContain(VERSION);
});
