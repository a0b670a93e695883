import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { getDefaultConfigPath } from "#commands/shared/databases/config-file";

test("the system-wide config file is used only without OVN_IC_CONFIG and a user's file", () => {
  const directory = mkdtempSync(join(tmpdir(), "config-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const [user, system] = [join(directory, "ovn-ic/config.toml"), join(directory, "ovn-ic.toml")];
  const environment = { XDG_CONFIG_HOME: directory };
  expect(getDefaultConfigPath(environment, system)).toBe(user);
  writeFileSync(system, "");
  expect(getDefaultConfigPath(environment, system)).toBe(system);
  mkdirSync(dirname(user));
  writeFileSync(user, "");
  expect(getDefaultConfigPath(environment, system)).toBe(user);
  expect(getDefaultConfigPath({ ...environment, OVN_IC_CONFIG: "/x.toml" }, system)).toBe("/x.toml");
});
