// The permissions and the depth limit of mutes.json.
import { chmodSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readMutes, writeMuteFile } from "#commands/icctl/files/mute-file";
import { CommandError } from "#commands/shared/index";
import { createTempDirectory } from "#test/harness/programs/ic-daemon";

const MUTES = [{ code: "IC0412", row: null, until: null, ids: [] }];

test.each([
  ["644", null, "644"],
  ["640", null, "640"],
  ["600", null, "600"],
  ["666", null, "644"],
  [null, null, "644"],
  ["644", "600", "644"],
  ["640", "664", "664"],
])(
  "with a config file of mode %s and a list of mode %s, a write gives %s",
  async (configMode, listMode, expected) => {
    const directory = createTempDirectory();
    const [config, list] = [join(directory, "config.toml"), join(directory, "mutes.json")];
    for (const [path, mode] of [
      [config, configMode],
      [list, listMode],
    ] as const) {
      if (mode === null) continue;
      writeFileSync(path, "");
      chmodSync(path, mode);
    }
    const umask = process.umask(0o077);
    onTestFinished(() => void process.umask(umask));
    await writeMuteFile(config, MUTES);
    expect((statSync(list).mode & 0o777).toString(8)).toBe(expected);
    expect(readMutes(list)).toEqual(MUTES);
  },
);

test("a list can be nested 1000 levels deep, and no deeper", () => {
  const list = join(createTempDirectory(), "mutes.json");
  // An unknown member passes the validation, and is serialized again when the list changes.
  const readNested = (depth: number) => {
    const note = JSON.parse("[".repeat(depth - 2) + "]".repeat(depth - 2));
    writeFileSync(list, JSON.stringify([{ ...MUTES[0], note }]));
    return readMutes(list);
  };
  expect(readNested(1000)).toMatchObject(MUTES);
  expect(() => readNested(1001)).toThrow(CommandError);
  expect(() => readNested(1001)).toThrow(list);
});
