// Packs a fresh checkout and installs the tarballs without network access.

import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { request } from "node:http";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { text as readText } from "node:stream/consumers";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { startSandbox } from "#sandbox/index";
import { joinCtlCommands } from "#test/harness/command-line";
import type { PackedTarball } from "#test/harness/programs/checkout";
import { copyCheckout, PACK_TIMEOUT_MS, packPackage } from "#test/harness/programs/checkout";
import { listLoadedFiles, listPackageDirectories } from "#test/harness/programs/dependencies";
import { startNpmRegistry } from "#test/harness/programs/npm-registry";
import { claimGatewayPorts } from "#test/harness/zones/gateway-claims";
import { createTestController, settle, startTwoSyncedZones } from "#test/harness/zones/zones";

const run = promisify(execFile);
const repository = join(import.meta.dirname, "../../..");
const manifest: { version: string; bin: Record<string, string>; dependencies: object } = JSON.parse(
  readFileSync(join(repository, "package.json"), "utf8"),
);
const PROGRAMS = Object.keys(manifest.bin).filter((name) => name !== "ovn-ic-tools");

let directory = "";
let checkout = "";
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "pack-"));
  checkout = join(directory, "checkout");
  copyCheckout(checkout);
}, PACK_TIMEOUT_MS);
afterAll(() => rmSync(directory, { recursive: true, force: true }), PACK_TIMEOUT_MS);

const packages = new Map<string, Promise<PackedTarball>>();

/** Packs a package and returns the tarball's path and file list. */
function pack(path: string): Promise<PackedTarball> {
  const before = packages.get(path) ?? packPackage(join(checkout, path), directory);
  packages.set(path, before);
  return before;
}

/** Starts a local registry, and returns the options that make npm use it. */
async function createRegistryOptions(): Promise<string[]> {
  const source = [`--registry=${await startNpmRegistry()}`, `--cache=${join(directory, "cache")}`];
  return ["--no-audit", "--noproxy=127.0.0.1", ...source];
}

async function install(cwd: string, ...args: string[]): Promise<void> {
  await run("npm", ["install", ...(await createRegistryOptions()), ...args], { cwd });
}

/** Returns the code and the output of the TypeScript examples on a page. */
function listExamples(page: string): { code: string; output: string }[] {
  return Array.from(readFileSync(join(repository, page), "utf8").matchAll(EXAMPLE_PATTERN), ({ groups }) => ({
    code: groups?.["code"] ?? "",
    output: groups?.["output"] ?? "",
  }));
}

/** Installs the tarball of ovn-ic-tools in an empty project, and compiles the programs that use it. */
async function createProject(): Promise<string> {
  const project = join(directory, "consumer");
  mkdirSync(project);
  writeFileSync(join(project, "package.json"), JSON.stringify({ private: true, type: "module" }));
  await install(project, (await pack(".")).tarball);
  writeFileSync(join(project, "use.ts"), LIBRARY_SOURCE);
  writeFileSync(join(project, "readme.ts"), listExamples("README.md")[0]?.code ?? "");
  for (const [i, { code }] of listExamples("docs/library.md").entries())
    writeFileSync(join(project, `example${i}.ts`), code);
  await compile(project);
  return project;
}

let sharedProject: Promise<string> | undefined;

/** Returns the directory of the project. The tests share it, because installing and compiling are slow. */
function getProject(): Promise<string> {
  sharedProject ??= createProject();
  return sharedProject;
}

/** Files whose names change with the layout of the sources, keyed by the line that stands for them. */
type FileGroups = Readonly<Record<string, RegExp>>;

const TOOLS_FILE_GROUPS: FileGroups = {
  "dist/ovn-ic/CHUNK-HASH.{mjs,mjs.map}": /^dist\/ovn-ic\/[\w.-]+-[A-Z0-9]{8}\.mjs(\.map)?$/,
  "dist/lib/MODULE.{js,d.ts}": /^dist\/lib\/(?!(core|operations)\/index\.)[\w/-]+\.(js|d\.ts)$/,
};

const CLIENT_FILE_GROUPS: FileGroups = {
  "dist/MODULE.{js,js.map,d.ts,d.ts.map}": /^dist\/(?!index\.)[\w/-]+\.(js|d\.ts)(\.map)?$/,
  "src/MODULE.ts": /^src\/(?!index\.)[\w/-]+\.ts$/,
};

const BUNDLED_CLIENT = "node_modules/ovsdb-client-ts/";

/**
 * Compares the files of the package in `path` with the list in `package-files/NAME.txt`. A group has one line
 * in that list, and the package must contain every file of the group that the checkout has. The bundled client
 * is not listed.
 */
async function expectFileList(path: string, name: string, groups: FileGroups): Promise<void> {
  const files = (await pack(path)).files.filter((file) => !file.startsWith(BUNDLED_CLIENT));
  const findGroup = (file: string) => Object.entries(groups).find(([, pattern]) => pattern.test(file))?.[0];
  const lines = [...new Set(files.map((file) => findGroup(file) ?? file))].sort();
  await expect(`${lines.join("\n")}\n`).toMatchFileSnapshot(`package-files/${name}.txt`);
  const available = ["dist", "src"].flatMap((top) =>
    readdirSync(join(checkout, path, top), { recursive: true, encoding: "utf8" }).map((file) =>
      join(top, file),
    ),
  );
  expect(files.filter(findGroup).sort()).toEqual(available.filter(findGroup).sort());
}

/** Type-checks in strict mode, including the installed declarations. */
async function compile(project: string): Promise<void> {
  const compilerOptions = {
    strict: true,
    module: "nodenext",
    target: "es2022",
    lib: ["es2023", "esnext.disposable"],
    skipLibCheck: false,
    types: ["node"],
    typeRoots: [join(repository, "node_modules/@types")],
  };
  writeFileSync(join(project, "tsconfig.json"), JSON.stringify({ compilerOptions }));
  // The compiler prints its errors on standard output, which a rejection does not show.
  const result = await run(join(repository, "node_modules/.bin/tsc"), [
    "-p",
    project,
    "--checkers",
    "1",
  ]).catch((error: { stdout?: string }) => ({ stdout: error.stdout || String(error) }));
  expect(result.stdout).toBe("");
}

/** Checks that a global installation provides `ovn-ic` only after the guide's link command. */
async function expectControllerOnlyAfterLink(prefix: string): Promise<void> {
  const bin = join(prefix, "bin");
  expect(readdirSync(bin)).not.toContain("ovn-ic");
  const guide = readFileSync(join(repository, "docs/installation.md"), "utf8");
  const [, link] = /^(ln .*npm root.*\/ovn-ic") \/usr\/local\/bin\/$/m.exec(guide) ?? [];
  await run("sh", ["-c", `${link} "$0"`, bin], { env: { ...process.env, npm_config_prefix: prefix } });
  expect((await run(join(bin, "ovn-ic"), ["--version"])).stdout).toMatch(/^ovn-ic .*ovn-ic-tools/);
}

/** A program that imports every entry point of ovn-ic-tools. */
const LIBRARY_SOURCE = `
import { SCHEMAS } from "ovn-ic-tools/core";
import "ovn-ic-tools/deployment";
import { OvsdbClient } from "ovn-ic-tools/ovsdb";

await using client = await OvsdbClient.connect({ remotes: process.env.OVN_IC_NB_DB ?? "", schema: SCHEMAS.icNb });
// @ts-expect-error: there is no such table
const wrong = () => client.select("Transit_Swich");
console.log((await client.select("Transit_Switch")).length + " transit switches");
`;

describe("ovn-ic-tools", () => {
  test(
    "installs globally, and every program prints its version",
    async () => {
      const { tarball, files } = await pack(".");
      await expectFileList(".", "ovn-ic-tools", TOOLS_FILE_GROUPS);
      const prefix = join(directory, "prefix");
      await install(directory, "--global", "--prefix", prefix, tarball);

      for (const program of PROGRAMS) {
        const { stdout } = await run(join(prefix, "bin", program), ["--version"], { cwd: directory });
        expect(stdout).toContain(`${program} `);
        expect(stdout).toContain(manifest.version);
      }
      // man(1) looks in PREFIX/share/man if PREFIX/bin is on PATH. npm 12 no longer links the pages there.
      const npmVersion = Number.parseInt((await run("npm", ["--version"])).stdout, 10);
      const pages = join(prefix, npmVersion < 12 ? "share/man/man8" : "lib/node_modules/ovn-ic-tools/man");
      for (const program of PROGRAMS) {
        const page = readFileSync(join(pages, `${program}.8`), "utf8");
        expect(page).toContain(`.Dt ${program.toUpperCase()} 8`);
      }
      expect(files).toContain("dist/THIRD-PARTY-LICENSES.txt");
      const code = files.filter((path) => /^dist\/.*\.[cm]js$/.test(path));
      // ovn-icctl has no bundle of its own. It uses the ovn-ic bundle.
      const bundles = [
        "ovn-ic/main.mjs",
        ...["daemon", "nbctl", "sbctl"].map((name) => `ovn-ic-${name}/main.cjs`),
      ];
      for (const bundle of bundles) expect(code).toContain(`dist/${bundle}`);
      expect(files).toEqual(expect.arrayContaining(code.map((path) => `${path}.map`)));
      expect(files).toContain("LICENSE");
      const readme = readFileSync(join(repository, "README.md"), "utf8");
      for (const [, link = ""] of readme.matchAll(/\]\((?!https?:)([^)#]+)/g))
        expect(
          files.some((path) => `${path}/`.startsWith(`${link}/`)),
          link,
        ).toBe(true);
      const sources = /^(src|test|scripts)\/|^(packages|bench)\/.*\.m?[jt]s$/;
      expect(files.filter((path) => sources.test(path))).toEqual([]);
      const explained = await run(join(prefix, "bin/ovn-icctl"), ["doctor", "--explain", "IC0101"]);
      expect(explained.stdout).toMatch(/^IC0101 gateway-missing\n/);
      await expectControllerOnlyAfterLink(prefix);
    },
    PACK_TIMEOUT_MS,
  );

  test(
    "npx with the tarball runs ovn-icctl",
    async () => {
      const tarball = `./${basename((await pack(".")).tarball)}`;
      const args = [...(await createRegistryOptions()), "--yes", tarball, "--version"];
      expect((await run("npx", args, { cwd: directory })).stdout).toMatch(/^ovn-icctl /);
    },
    PACK_TIMEOUT_MS,
  );

  test(
    "bundles the files of the client's own tarball",
    async () => {
      const bundled = (await pack(".")).files.filter((path) => path.startsWith(BUNDLED_CLIENT));
      const { files } = await pack("packages/ovsdb-client-ts");
      expect(bundled.sort()).toEqual(files.map((path) => BUNDLED_CLIENT + path).sort());
    },
    PACK_TIMEOUT_MS,
  );

  test(
    "loads every declared dependency from node_modules, and the libraries share one typed client",
    async () => {
      const project = await getProject();
      const sandbox = await startSandbox({ azs: ["az1"], northd: false });
      onTestFinished(() => sandbox.stop());
      const coverage = join(project, "coverage");
      const options = { cwd: project, env: { ...process.env, ...sandbox.env, NODE_V8_COVERAGE: coverage } };

      expect((await run(process.execPath, ["use.js"], options)).stdout).toBe("0 transit switches\n");
      const commands = [
        "ovn-icctl export >manifest.yaml",
        "ovn-icctl apply --dry-run manifest.yaml",
        "ovn-icctl topology --format svg",
        "ovn-icctl doctor --explain IC0101",
        "ovn-icctl monitor --help",
        "ovn-icctl status --help",
      ];
      // Colors and wrapping need a terminal.
      const line = commands.map((command) => `node_modules/.bin/${command}`).join(" && ");
      await run("script", ["-qec", line, "/dev/null"], options);

      const loaded = listPackageDirectories(listLoadedFiles(coverage));
      const client = join(project, "node_modules/ovn-ic-tools/node_modules/ovsdb-client-ts");
      expect(loaded.filter((path) => path.endsWith("/ovsdb-client-ts"))).toEqual([client]);
      // A package that only another dependency has loaded, in a different version, does not count.
      const { resolve } = createRequire(join(project, "node_modules/ovn-ic-tools/package.json"));
      const isLoaded = (name: string) =>
        listPackageDirectories([resolve(name)]).some((path) => loaded.includes(path));
      expect(Object.keys(manifest.dependencies).filter((name) => !isLoaded(name))).toEqual([]);
    },
    PACK_TIMEOUT_MS,
  );
});

/** A consumer program that uses generated types and a test server. */
const CONSUMER_SOURCE = `
import { OvsdbClient } from "ovsdb-client-ts";
import { startStandalone } from "ovsdb-client-ts/testing";
import type { TransitSwitch } from "./ic-nb.js";
import { icNb } from "./ic-nb.js";

const describe = ({ name, other_config }: TransitSwitch) => name + " " + other_config.has("subnet");
await using server = await startStandalone<typeof icNb>({
  schema: process.argv[2] ?? "",
  seed: (txn) => txn.insert("Transit_Switch", { name: "ts1", other_config: { subnet: "10.0.0.0/16" } }),
});
await using client = await OvsdbClient.connect({ remotes: server.remote, schema: icNb });
// @ts-expect-error: there is no such table
const wrong = () => client.select("Transit_Swich");
for (const ts of await client.select("Transit_Switch")) console.log(describe(ts));
`;

describe("ovsdb-client-ts", () => {
  test(
    "installs offline, and does what its README says in an empty, strict project",
    async () => {
      const { tarball, files } = await pack("packages/ovsdb-client-ts");
      await expectFileList("packages/ovsdb-client-ts", "ovsdb-client-ts", CLIENT_FILE_GROUPS);
      const project = join(directory, "project");
      mkdirSync(project);
      writeFileSync(join(project, "package.json"), JSON.stringify({ private: true, type: "module" }));
      await run("npm", ["install", "--offline", tarball], { cwd: project });

      writeFileSync(
        join(project, "names.js"),
        `import * as client from "ovsdb-client-ts";\nconsole.log(JSON.stringify(Object.keys(client)));\n`,
      );
      const { stdout } = await run(process.execPath, ["names.js"], { cwd: project });
      const sources = await import("ovsdb-client-ts");
      expect(JSON.parse(stdout).sort()).toEqual(Object.keys(sources).sort());

      const schema = `${OVN_DATA_DIR}/ovn-ic-nb.ovsschema`;
      const words = ["generate", schema, "--name", "icNb", "--output", "ic-nb.ts"];
      await run(join(project, "node_modules/.bin/ovsdb-client-ts"), words, { cwd: project });
      writeFileSync(join(project, "use.ts"), CONSUMER_SOURCE);
      await compile(project);
      expect((await run(process.execPath, ["use.js", schema], { cwd: project })).stdout).toBe("ts1 true\n");
      expect(files).toContain("LICENSE");
      expect(files).toContain("README.md");
    },
    PACK_TIMEOUT_MS,
  );
});

const EXAMPLE_PATTERN = /^```ts\n(?<code>.*?)^```\n\n```text\n(?<output>.*?)^```\n/gms;
const REQUEST_PATTERN = /^\$ curl .* -X (?<method>\w+) localhost(?<path>\S+)\n(?:[^$`].*\n)*/gm;

/** Starts an example that runs until the test ends, and returns its first output. */
async function startExample(file: string, options: { cwd: string; env: NodeJS.ProcessEnv }): Promise<string> {
  const child = spawn(process.execPath, [file], { ...options, stdio: ["ignore", "pipe", "inherit"] });
  const exited = once(child, "exit");
  onTestFinished(async () => {
    child.kill("SIGTERM");
    await exited;
  });
  return String(await Promise.race([once(child.stdout, "data"), exited]));
}

/** Sends a request to the guide's service, and formats the response as the guide's curl command does. */
async function sendRequest(project: string, options: { method?: string; path?: string }): Promise<string> {
  const response = await new Promise<IncomingMessage>((resolve, reject) =>
    request({ socketPath: join(project, "service.sock"), ...options }, resolve)
      .on("error", reject)
      .end(),
  );
  return `${await readText(response)} ${response.statusCode}\n`;
}

test(
  "the examples of docs/library.md compile and print the documented output",
  async () => {
    const page = join(repository, "docs/library.md");
    const text = readFileSync(page, "utf8");
    expect(listExamples("docs/library.md")[0]?.code.trim().split("\n").length).toBeLessThanOrEqual(8);
    const project = await getProject();

    const sandbox = await startTwoSyncedZones();
    const zone = sandbox.azs.get("az1");
    const env = { ...process.env, ...sandbox.env, OVN_NB_DB: zone?.nb, OVN_SB_DB: zone?.sb };
    const options = { cwd: project, env };
    const tables = await run(process.execPath, ["example0.js"], options);
    const outputs = [`${tables.stdout.trim().split("\n").sort().join("\n")}\n`];
    outputs.push((await run(process.execPath, ["example1.js"], options)).stdout);
    outputs.push(await startExample("example2.js", options));

    await sandbox.run("ovn-nbctl", ["lr-route-add", "lr1", "10.99.0.0/16", "10.0.2.2"], "az2");
    const az2 = createTestController(sandbox, "az2");
    az2.start();
    await settle(sandbox, az2);
    outputs.push((await run(process.execPath, ["example3.js"], options)).stdout);

    const conflictingRouter = joinCtlCommands(
      "lr-add lr3",
      "lrp-add lr3 lr3-ls3 aa:aa:aa:aa:03:01 10.0.2.1/24",
    );
    await sandbox.run("ovn-nbctl", conflictingRouter, "az1");
    for (const n of [1, 2]) await claimGatewayPorts(sandbox, `az${n}`, `gw${n}`);
    outputs.push(await startExample("example4.js", options), await startExample("example5.js", options));
    const responses: string[] = [];
    for (const { groups } of text.matchAll(REQUEST_PATTERN))
      responses.push(await sendRequest(project, { ...groups }));
    outputs.push((await run(process.execPath, ["example6.js"], options)).stdout);

    const printed = text
      .replace(
        EXAMPLE_PATTERN,
        (_whole, code: string) => `\`\`\`ts\n${code}\`\`\`\n\n\`\`\`text\n${outputs.shift()}\`\`\`\n`,
      )
      .replace(REQUEST_PATTERN, (whole) => `${whole.split("\n")[0]}\n${responses.shift()}`);
    await expect(printed).toMatchFileSnapshot(page);
  },
  PACK_TIMEOUT_MS,
);

test(
  "the library example of README.md compiles and prints the documented output",
  async () => {
    const project = await getProject();
    const sandbox = await startTwoSyncedZones();
    const env = { ...process.env, ...sandbox.env };
    const { stdout } = await run(process.execPath, ["readme.js"], { cwd: project, env });
    expect(stdout).toBe(listExamples("README.md")[0]?.output);
  },
  PACK_TIMEOUT_MS,
);
