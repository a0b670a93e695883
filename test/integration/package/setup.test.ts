import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { expect, test } from "vitest";
import { createTempDirectory, ROOT } from "#test/harness/programs/ic-daemon";

function makeCheckout(): string {
  const directory = createTempDirectory();
  for (const path of ["package.json", "package-lock.json", "bin", "scripts"])
    cpSync(join(ROOT, path), join(directory, path), { recursive: true });
  return directory;
}

test.each(["check", "build", "package:bin", "docs", "bench", "generate"])(
  "npm run %s in a fresh checkout installs nothing and prints a hint",
  (script) => {
    const cwd = makeCheckout();
    const { status, stderr } = spawnSync("npm", ["run", script], { cwd, encoding: "utf8" });
    expect(status).toBe(1);
    expect(stderr).toMatch(/^setup: not installed: .*\nhint: run "npm run setup/m);
    expect(existsSync(join(cwd, "node_modules"))).toBe(false);
  },
);

test("a program in an unbuilt checkout prints a hint instead of a stack trace", () => {
  const checkout = makeCheckout();
  expect(spawnSync(join(checkout, "bin/ovn-icctl"), { encoding: "utf8" })).toMatchObject({
    status: 1,
    stderr: `ovn-icctl: cannot start: the programs are not built\nhint: run "npm run build" in ${checkout}\n`,
  });
});

test("the demo requires only Open vSwitch and OVN programs", () => {
  const cwd = makeCheckout();
  mkdirSync(join(cwd, "node_modules"));
  writeFileSync(join(cwd, "node_modules/.package-lock.json"), "{}");
  const PATH = createTempDirectory();
  for (const program of [process.execPath, "/usr/bin/dirname"])
    symlinkSync(program, join(PATH, basename(program)));
  const args = ["scripts/setup.sh", "--check", "--demo"];
  const { stderr } = spawnSync("/bin/bash", args, { cwd, env: { PATH }, encoding: "utf8" });
  expect(stderr).toMatch(/^setup: not installed:( ov[ns]\S+)+\n/);
});
