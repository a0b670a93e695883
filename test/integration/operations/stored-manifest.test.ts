import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parseJsonOutput } from "#test/harness/json-output";
import { createTempDirectory, OVN_ICCTL_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import { FIXTURES, locateSource, STORED_SOURCES } from "#test/unit/package/stored-data/stored-files";

test.each(STORED_SOURCES)(
  "a manifest that drops a key restores the value that is recorded in %s",
  async (source) => {
    const file = join(createTempDirectory(), "blue.yaml");
    const exported = readFileSync(join(FIXTURES, "manifest.yaml"), "utf8");
    writeFileSync(file, `name: blue\n${exported.replace(/^.*ic-route-learn-default.*\n/m, "")}`);
    const words = ["apply", file, "--prune", "--dry-run", "--json", `--from=${locateSource(source)}`];
    const { stdout } = await runProgram([...OVN_ICCTL_COMMAND, ...words]);
    const columns = { "options:ic-route-learn-default": { old: "true", new: "false" } };
    expect(parseJsonOutput(stdout)).toMatchObject({
      steps: [{ zone: "az2", rows: [{ columns }] }],
      errors: [],
    });
  },
);
