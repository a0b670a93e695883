import { readdirSync } from "node:fs";
import * as nodeModule from "node:module";
import { expect, onTestFinished, test } from "vitest";
import { startStandalone } from "#client/test/fixtures/index";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { installProgram } from "#test/harness/programs/built-programs";
import { createTempDirectory, runProgram } from "#test/harness/programs/ic-daemon";

async function startDatabase(database: "nb" | "sb"): Promise<string> {
  const server = await startStandalone({ schema: `${OVN_DATA_DIR}/ovn-ic-${database}.ovsschema` });
  onTestFinished(() => server.stop());
  return server.remote;
}

test.each([
  { program: "ovn-ic-nbctl", args: ["show"] },
  { program: "ovn-ic", args: ["status", "--config=/dev/null"] },
] as const)("$program $args writes only to the user's cache directory", async ({ program, args }) => {
  const [installed, cache, temporary] = [createTempDirectory(), createTempDirectory(), createTempDirectory()];
  const command = installProgram(program, installed);
  const before = readdirSync(installed, { recursive: true });
  const { stderr } = await runProgram([...command, ...args], {
    OVN_IC_NB_DB: await startDatabase("nb"),
    OVN_IC_SB_DB: await startDatabase("sb"),
    XDG_CACHE_HOME: cache,
    TMPDIR: temporary,
  });
  expect(stderr).toBe("");
  expect(readdirSync(installed, { recursive: true })).toEqual(before);
  expect(readdirSync(temporary)).toEqual([]);
  expect(readdirSync(cache)).toEqual("enableCompileCache" in nodeModule ? ["ovn-ic-tools"] : []);
});
