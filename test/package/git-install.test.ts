// Installs the package from a Git URL with the npm in PATH. Each installation builds the package, and downloads the
// build tools from the host's npm registry.

import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { startSandbox } from "#sandbox/index";
import { copySources, PACK_TIMEOUT_MS } from "../harness/programs/checkout.ts";

const TIMEOUT_MS = 3 * PACK_TIMEOUT_MS;

/** A program that imports every entry point, and prints the names of the transit switches. */
const LIBRARY_SOURCE = `
import { connect } from "ovn-ic-tools/core";
import "ovn-ic-tools/deployment";
import "ovn-ic-tools/ovsdb";
const ic = await connect();
for (const { name } of await ic.select("icNb", "Transit_Switch")) console.log(name);
await ic.close();
`;

let directory = "";
let cache = "";
let url = "";

async function run(cwd: string, [file = "", ...args]: readonly string[], variables = {}): Promise<string> {
  // `npm run test:package` exports the settings of the checkout, which a user's shell does not have.
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^npm_(?!config_(registry|cafile)$)/.test(name),
  );
  const env = {
    ...Object.fromEntries(inherited),
    npm_config_cache: cache,
    npm_config_logs_max: "1000",
    npm_config_audit: "false",
    // npm 12 refuses Git URLs by default.
    npm_config_allow_git: "all",
    ...variables,
  };
  return (await promisify(execFile)(file, args, { cwd, env })).stdout;
}

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), "git-install-"));
  cache = join(directory, "cache");
  // A new repository, so that the tests also cover uncommitted changes.
  const repository = join(directory, "repository");
  url = `git+file://${repository}`;
  copySources(repository);
  await run(repository, ["git", "init", "--quiet"]);
  await run(repository, ["git", "add", "--all"]);
  const author = ["-c", "user.name=Test", "-c", "user.email=test@example.org"];
  await run(repository, ["git", ...author, "commit", "--quiet", "--no-gpg-sign", "--message=Import"]);
}, TIMEOUT_MS);
afterAll(() => rmSync(directory, { recursive: true, force: true }), TIMEOUT_MS);

function createProject(): string {
  const project = mkdtempSync(join(directory, "project-"));
  writeFileSync(join(project, "package.json"), JSON.stringify({ private: true }));
  return project;
}

/** Checks the logs of all npm processes. The client is not in the registry, so a package of its name is foreign. */
function expectClientNotRequested(): void {
  const logs = join(cache, "_logs");
  const requests = readdirSync(logs).flatMap(
    (name) => readFileSync(join(logs, name), "utf8").match(/ http (fetch|cache) .*/g) ?? [],
  );
  expect(requests).toContainEqual(expect.stringContaining("/typescript"));
  expect(requests.filter((request) => request.includes("ovsdb-client-ts"))).toEqual([]);
}

/** Runs the programs in `bin` against a sandbox, and imports the library from `project`/node_modules. */
async function expectWorkingInstallation(
  project: string,
  bin = join(project, "node_modules/.bin"),
): Promise<void> {
  const sandbox = await startSandbox({ azs: ["az1"], northd: false });
  onTestFinished(() => sandbox.stop());
  const zone = sandbox.azs.get("az1");
  const variables = { ...sandbox.env, OVN_NB_DB: zone?.nb, OVN_SB_DB: zone?.sb };
  const runInstalled = (program: string, ...args: string[]) =>
    run(project, [join(bin, program), ...args], variables);

  await runInstalled("ovn-ic-nbctl", "ts-add", "backbone");
  await runInstalled("ovn-icctl", "sync", "--zone", "az1");
  expect(await sandbox.run("ovn-nbctl", ["ls-list"], "az1")).toContain("(backbone)");
  expect(await runInstalled("ovn-ic-nbctl", "show")).toContain("backbone");
  expect(await runInstalled("ovn-ic-sbctl", "show")).toContain("availability-zone az1");
  const library = [process.execPath, "--input-type=module", "--eval", LIBRARY_SOURCE];
  expect(await run(project, library, variables)).toBe("backbone\n");
  expectClientNotRequested();
}

describe("an installation from a Git URL", { timeout: TIMEOUT_MS }, () => {
  test("works as a dependency", async () => {
    const project = createProject();
    await run(project, ["npm", "install", url]);
    await expectWorkingInstallation(project);
  });

  test("works with npx", async () => {
    expect(await run(createProject(), ["npx", "--yes", url, "--version"])).toMatch(/^ovn-icctl /);
    const [installation = ""] = readdirSync(join(cache, "_npx"));
    await expectWorkingInstallation(join(cache, "_npx", installation));
  });

  test("works globally", async () => {
    const prefix = join(directory, "global prefix");
    await run(directory, ["npm", "install", "--global", "--prefix", prefix, url]);
    await expectWorkingInstallation(join(prefix, "lib"), join(prefix, "bin"));
  });

  test("does not overwrite another package's program in the global prefix", async () => {
    const prefix = join(directory, "occupied");
    const program = join(prefix, "bin/ovn-ic-nbctl");
    mkdirSync(join(prefix, "bin"), { recursive: true });
    writeFileSync(program, "OVN's program");
    await expect(
      run(directory, ["npm", "install", "--global", "--prefix", prefix, url]),
    ).rejects.toMatchObject({
      stderr: expect.stringContaining(program),
    });
    expect(readdirSync(join(prefix, "bin"))).toEqual(["ovn-ic-nbctl"]);
    expect(readFileSync(program, "utf8")).toBe("OVN's program");
  });
});

test("npm ci in a checkout does not build", { timeout: TIMEOUT_MS }, async () => {
  const checkout = join(directory, "checkout");
  copySources(checkout);
  await run(checkout, ["npm", "ci"]);
  expect(readdirSync(checkout)).toContain("node_modules");
  expect(readdirSync(checkout)).not.toContain("dist");
});
