// The first run of a command leaves what V8 has compiled beside the program, and later ones take that up.

import { copyFileSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, onTestFinished, test } from "vitest";
import { startStandalone } from "#client/test/fixtures/index";
import { createTempDirectory, ROOT, runProgram } from "../harness/programs/ic-daemon.ts";

let dist: string;

// A copy, since that of the repository has caches already.
beforeEach(() => {
  dist = join(createTempDirectory(), "dist");
  mkdirSync(dist);
  const files = readdirSync(join(ROOT, "dist")).filter((name) => /^ovn-ic.*\.c?js$/.test(name));
  for (const name of files) copyFileSync(join(ROOT, "dist", name), join(dist, name));
});

/** The caches, each with what tells whether it is still the same file. */
function listCacheFiles(): Map<string, number> {
  const names = readdirSync(dist).filter((name) => name.endsWith(".cache"));
  return new Map(names.map((name) => [name, statSync(join(dist, name)).ino]));
}

async function startDatabase(database: "nb" | "sb"): Promise<string> {
  const server = await startStandalone({ schema: `/usr/share/ovn/ovn-ic-${database}.ovsschema` });
  onTestFinished(() => server.stop());
  return server.remote;
}

const run = (program: string, words: readonly string[], env: NodeJS.ProcessEnv = {}) =>
  runProgram([process.execPath, join(dist, `${program}.cjs`), ...words], { ...process.env, ...env });

test.each([
  { program: "ovn-ic-nbctl", words: ["show"] },
  // It sets flags of V8, with which no cache would be taken up.
  { program: "ovn-ic", words: ["status", "--config=/dev/null"] },
])("$program $words", async ({ program, words }) => {
  const databases = { OVN_IC_NB_DB: await startDatabase("nb"), OVN_IC_SB_DB: await startDatabase("sb") };
  const first = await run(program, words, databases);
  const left = listCacheFiles();
  expect([...left.keys()]).toEqual([expect.stringMatching(`^${program}-.*\\.${words[0]}\\.cache$`)]);
  expect(await run(program, words, databases)).toEqual(first);
  expect(listCacheFiles()).toEqual(left);

  // V8 itself would end the process.
  const [name = ""] = left.keys();
  const damages = [(bytes: Buffer) => bytes.fill(7, 5000, 6000), (bytes: Buffer) => bytes.fill(0), () => ""];
  for (const spoil of damages) {
    writeFileSync(join(dist, name), spoil(readFileSync(join(dist, name))));
    expect(await run(program, words, databases)).toEqual(first);
    expect(listCacheFiles().get(name)).not.toBe(left.get(name));
    left.set(name, listCacheFiles().get(name) ?? 0);
  }
});

test("what another option needs is added; no run takes away what others need", async () => {
  const databases = { OVN_IC_NB_DB: await startDatabase("nb"), OVN_IC_SB_DB: await startDatabase("sb") };
  const cachesAfter = async (...options: string[]) => {
    await run("ovn-ic", ["topology", "--config=/dev/null", ...options], databases);
    return listCacheFiles();
  };
  const text = await cachesAfter();
  const both = await cachesAfter("--format=svg");
  expect([...both.keys()]).toEqual([...text.keys()]);
  expect(both).not.toEqual(text);
  expect(await cachesAfter()).toEqual(both);
  expect(await cachesAfter("--format=svg")).toEqual(both);
});

test("what a run has compiled beyond what the first one needed is kept, too", async () => {
  const databases = { OVN_IC_NB_DB: await startDatabase("nb"), OVN_IC_SB_DB: await startDatabase("sb") };
  const cachesAfter = async (env: NodeJS.ProcessEnv) => {
    await run("ovn-ic", ["status", "--config=/dev/null"], env);
    return listCacheFiles();
  };
  const nothing = { OVN_IC_NB_DB: "unix:/none.sock", OVN_IC_SB_DB: "unix:/none.sock" };
  const withoutServers = await cachesAfter(nothing);
  const whole = await cachesAfter(databases);
  expect([...whole.keys()]).toEqual([...withoutServers.keys()]);
  expect(whole).not.toEqual(withoutServers);
  expect(await cachesAfter(databases)).toEqual(whole);
  expect(await cachesAfter(nothing)).toEqual(whole);
});

test("where no cache can be written, a command ends as it does elsewhere", async () => {
  // Not even the rest of an attempt can be removed there.
  const module = join(dist, "read-only.cjs");
  const names = ["accessSync", "writeFileSync", "rmSync"];
  const refusals = names.map(
    (name) => `fs.${name} = () => { throw Object.assign(new Error("EROFS"), { code: "EROFS" }); };`,
  );
  writeFileSync(module, `const fs = require("node:fs");\n${refusals.join("\n")}\n`);
  const env = { OVN_IC_NB_DB: await startDatabase("nb") };
  const refused = await run("ovn-ic-nbctl", ["show"], { ...env, NODE_OPTIONS: `--require=${module}` });
  expect(refused).toEqual({ status: 0, stdout: "", stderr: "" });
  expect([...listCacheFiles().keys()]).toEqual([]);
});

test("who only asks for help leaves none: it has little of the command", async () => {
  await run("ovn-ic", ["status", "--help"]);
  await run("ovn-ic-nbctl", ["--version"]);
  expect([...listCacheFiles().keys()]).toEqual([]);
});
