// Checks the manifests and the type declarations of both npm packages.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ROOT } from "../harness/programs/built-programs.ts";
import { copyCheckout, PACK_TIMEOUT_MS, packPackage } from "../harness/programs/checkout.ts";
import { runProgram } from "../harness/programs/ic-daemon.ts";

const TOOLS = join(ROOT, "scripts/package/tools/node_modules/.bin");

let directory = "";
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "npm-"));
  copyCheckout(join(directory, "checkout"));
}, PACK_TIMEOUT_MS);
afterAll(() => rmSync(directory, { recursive: true, force: true }), PACK_TIMEOUT_MS);

describe.each([
  { name: "ovn-ic-tools", path: "." },
  { name: "ovsdb-client-ts", path: "packages/ovsdb-client-ts" },
])("$name", ({ path }) => {
  let tarball = "";
  beforeAll(async () => {
    ({ tarball } = await packPackage(join(directory, "checkout", path), directory));
  }, PACK_TIMEOUT_MS);

  test("passes publint", async () => {
    const { status, stdout, stderr } = await runProgram([join(TOOLS, "publint"), "run", "--strict", tarball]);
    expect(status, stdout + stderr).toBe(0);
  });

  test("passes arethetypeswrong as a package of ES modules", { timeout: PACK_TIMEOUT_MS }, async () => {
    const command = [join(TOOLS, "attw"), tarball, "--profile", "esm-only"];
    const { status, stdout, stderr } = await runProgram(command, process.env, PACK_TIMEOUT_MS);
    expect(status, stdout + stderr).toBe(0);
  });
});
