// Builds a pre-release in a copy of the checkout, and checks its files.

import { execFile } from "node:child_process";
import { copyFileSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parse } from "yaml";
import { ROOT } from "../harness/programs/built-programs.ts";
import { copyCheckout } from "../harness/programs/checkout.ts";
import { formatValues, REQUIRED_VALUES } from "./helm-chart.ts";

const BUILD_TIMEOUT_MS = 900_000;
const VERSION = "1.2.0-rc.1";
const IMAGE = "registry.example:5000/team/ovn-ic-tools";
const CHART = `ovn-ic-tools-chart-${VERSION}.tgz`;
const DEBIAN_PACKAGE = `ovn-ic-tools_1.2.0.rc.1-1_${process.arch.replace("x64", "amd64")}.deb`;
const SBOM = `ovn-ic-tools-${VERSION}.cdx.json`;
const execute = promisify(execFile);

interface SbomComponent {
  readonly name: string;
  readonly version?: string;
  readonly components?: readonly SbomComponent[];
}

let checkout = "";
let release = "";

/** Runs a program in dist/release, and returns its output. */
async function run(program: string, ...args: string[]): Promise<string> {
  return (await execute(program, args, { cwd: release })).stdout;
}

function buildRelease(image: string): Promise<unknown> {
  // Compressing the Debian package would take longer than the rest of the build.
  const env = { ...process.env, DPKG_DEB_COMPRESSOR_TYPE: "none" };
  return execute("npm", ["run", "package:release", "--", image], { cwd: checkout, env });
}

/** Unpacks the tarball of an architecture, and returns its top directory. */
async function unpackTarball(arch: string): Promise<string> {
  const name = `ovn-ic-tools-${VERSION}-linux-${arch}`;
  await run("tar", "--extract", `--file=${name}.tar.gz`, `--directory=${checkout}`);
  return join(checkout, name);
}

let hostTree = "";

beforeAll(async () => {
  checkout = mkdtempSync(join(tmpdir(), "release-"));
  release = join(checkout, "dist/release");
  copyCheckout(checkout);
  const setVersion = ["pkg", "set", `version=${VERSION}`, "--workspaces", "--include-workspace-root"];
  await execute("npm", setVersion, { cwd: checkout });
  await execute("npm", ["pkg", "set", `dependencies.ovsdb-client-ts=${VERSION}`], { cwd: checkout });
  await buildRelease(IMAGE);
  hostTree = await unpackTarball(process.arch);
}, BUILD_TIMEOUT_MS);
afterAll(() => rmSync(checkout, { recursive: true, force: true }));

test("SHA256SUMS verifies every file, and no file name has a tilde", async () => {
  const files = [
    `ovn-ic-tools-${VERSION}-linux-arm64.tar.gz`,
    `ovn-ic-tools-${VERSION}-linux-x64.tar.gz`,
    SBOM,
    `ovn-ic-tools-${VERSION}.tgz`,
    CHART,
    DEBIAN_PACKAGE,
    `ovsdb-client-ts-${VERSION}.tgz`,
  ];
  expect(readdirSync(release).sort()).toEqual(["SHA256SUMS", ...files]);
  expect(await run("sha256sum", "--check", "SHA256SUMS")).toBe(files.map((file) => `${file}: OK\n`).join(""));
});

test("the build leaves no dist/packages for the package tests to reuse", () => {
  expect(readdirSync(join(checkout, "dist"))).not.toContain("packages");
});

test.each([
  ["x64", "X86-64"],
  ["arm64", "AArch64"],
])("the %s tarball has an executable for %s", async (arch, machine) => {
  const tree = arch === process.arch ? hostTree : await unpackTarball(arch);
  expect(await run("readelf", "--file-header", join(tree, "bin/ovn-ic"))).toContain(machine);
});

test("the Debian package has this machine's executable, and a version that sorts before the final release", async () => {
  const tree = join(checkout, "debian-tree");
  await run("dpkg-deb", "--extract", DEBIAN_PACKAGE, tree);
  expect(await run(join(tree, "usr/lib/ovn-ic-tools/bin/ovn-ic"), "--version")).toContain(VERSION);
  expect(await run("dpkg-deb", "--field", DEBIAN_PACKAGE, "Version")).toBe("1.2.0~rc.1-1\n");
});

test.each([
  ["ovn-ic-tools", "dist/ovn-ic/main.mjs"],
  ["ovn-ic-tools", "node_modules/ovsdb-client-ts/dist/index.js"],
  ["ovsdb-client-ts", "dist/index.js"],
])("the npm package %s contains %s", async (name, file) => {
  expect(await run("tar", "--list", `--file=${name}-${VERSION}.tgz`)).toContain(`package/${file}\n`);
});

test("the chart has the release's version and image, and the chart's source is unchanged", async () => {
  const metadata = parse(await run("helm", "show", "chart", `./${CHART}`));
  expect(metadata).toMatchObject({ name: "ovn-ic-tools", version: VERSION, appVersion: VERSION });
  const values = parse(readFileSync(join(checkout, "contrib/helm/ovn-ic-tools/values.yaml"), "utf8"));
  expect(values.image.repository).toBe("");
  expect(parse(await run("helm", "show", "values", `./${CHART}`))).toEqual({
    ...values,
    image: { ...values.image, repository: IMAGE },
  });
});

test("the guide's commands for the chart yield pods with the release's image", async () => {
  const guide = readFileSync(join(ROOT, "docs/kubernetes.md"), "utf8").replaceAll("VERSION", VERSION);
  const [save = "", install = ""] = guide.match(/^helm .*$/gm) ?? [];
  const cwd = mkdtempSync(join(checkout, "download-"));
  copyFileSync(join(release, CHART), join(cwd, CHART));
  await execute("sh", ["-c", save], { cwd });
  const { "image.repository": _, ...values } = REQUIRED_VALUES;
  const script = `${install.replace(" install ", " template ")} "$@"`;
  const { stdout } = await execute("sh", ["-c", script, "sh", ...formatValues(values)], { cwd });
  expect(stdout.match(/(?<= image: ).*/g)).toEqual([`"${IMAGE}:${VERSION}"`, `"${IMAGE}:${VERSION}"`]);
});

test.each(["ghcr.io/Team/ovn-ic-tools", `${IMAGE}:1.2.0`])("rejects the image name %s", async (image) => {
  await expect(buildRelease(image)).rejects.toThrow(`invalid image name "${image}"`);
});

test("the SBOM is valid CycloneDX 1.6", async () => {
  const script = `
    const { JsonStrictValidator } = require("@cyclonedx/cyclonedx-library/Validation");
    const sbom = require("node:fs").readFileSync(process.argv[1], "utf8");
    new JsonStrictValidator("1.6").validate(sbom).then((errors) => console.log(JSON.stringify(errors)));`;
  const cwd = join(ROOT, "scripts/package/tools");
  const { stdout } = await execute(process.execPath, ["--eval", script, join(release, SBOM)], { cwd });
  expect(JSON.parse(stdout)).toBeNull();
});

const readSbomComponents = (): SbomComponent[] =>
  JSON.parse(readFileSync(join(release, SBOM), "utf8")).components;

test("the SBOM has the versions of Bun and JavaScriptCore that the executable reports", async () => {
  // With this variable, the executable runs as the embedded runtime.
  const env = { ...process.env, BUN_BE_BUN: "1" };
  const executable = join(hostTree, "bin/ovn-ic");
  const { stdout } = await execute(executable, ["--print", "JSON.stringify(process.versions)"], { env });
  const versions: { bun: string; webkit: string } = JSON.parse(stdout);
  const bun = readSbomComponents().find(({ name }) => name === "bun");
  expect(bun?.version).toBe(versions.bun);
  expect(bun?.components).toContainEqual({
    type: "library",
    name: "JavaScriptCore",
    version: versions.webkit,
  });
});

test("the SBOM lists the dependencies and the web UI's library, and no development tool", () => {
  const names = readSbomComponents().map(({ name }) => name);
  const { dependencies, devDependencies } = JSON.parse(readFileSync(join(checkout, "package.json"), "utf8"));
  expect(names).toEqual(expect.arrayContaining(Object.keys(dependencies)));
  expect(names.filter((name) => name in devDependencies)).toEqual(["cytoscape"]);
});
