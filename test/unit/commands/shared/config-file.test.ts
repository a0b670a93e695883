import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { getDefaultConfigPath, loadConfig } from "#commands/shared/databases/config-file";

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

test("a missing config file is an error only if --config or OVN_IC_CONFIG names it", () => {
  const environment = { XDG_CONFIG_HOME: "/nonexistent" };
  const message = "/nonexistent.toml: could not be read";
  expect(() => loadConfig("/nonexistent.toml", environment)).toThrow(message);
  expect(() => loadConfig(undefined, { OVN_IC_CONFIG: "/nonexistent.toml" })).toThrow(message);
  expect(() => loadConfig(undefined, { ...environment, OVN_IC_CONFIG: "" })).not.toThrow();
});

test("relative socket and TLS paths resolve against the config file's directory", () => {
  const directory = mkdtempSync(join(tmpdir(), "config-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, "config.toml");
  writeFileSync(
    file,
    'tls = { private-key = "key.pem", ca-cert = "none" }\nic = { nb = "unix:nb.sock", tls = { certificate = "cert.pem" } }',
  );
  expect(loadConfig(file, {}).icNb).toEqual({
    remotes: `unix:${directory}/nb.sock`,
    tls: { privateKey: `${directory}/key.pem`, certificate: `${directory}/cert.pem`, caCert: "none" },
  });
});
