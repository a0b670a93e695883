import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { getDefaultConfigPath, loadConfig } from "#core/connection/config-file";
import { writeLinkedConfig } from "#test/harness/linked-config";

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

test("names each command of a cluster after its key, and resolves a relative program", () => {
  const { at, load } = writeLinkedConfig(
    'zones."a,b".nb = [{ command = ["ssh", "./x"] }, { command = ["./y"] }]',
  );
  expect(load().zones.get("a,b")?.nb).toMatchObject({
    remotes: "command:zones.a%2Cb.nb.1,command:zones.a%2Cb.nb.2",
    commands: { "zones.a%2Cb.nb.1": ["ssh", "./x"], "zones.a%2Cb.nb.2": [at("links/etc/y")] },
  });
});

test.each(["[]", '["ssh"]', "{}", '{ command = "ssh db" }', '{ command = ["ssh", 1] }'])(
  "rejects nb = %s",
  (value) => {
    expect(writeLinkedConfig(`ic.nb = ${value}`).load).toThrow(/ic\.nb\S* must be/);
  },
);

test.each([
  ["real/etc/config.toml", "664"],
  ["real/etc/config.toml", "1646"],
  ["real/etc", "775"],
  ["real", "757"],
  ["links", "777"],
])("refuses a command, but not a remote, if %s has mode %s", (path, mode) => {
  const { at, load } = writeLinkedConfig();
  chmodSync(at(path), mode);
  expect(load).toThrow(`${at(path)} is writable`);
  writeFileSync(at("real/etc/config.toml"), 'ic.nb = "tcp:db"');
  expect(load).not.toThrow();
});
