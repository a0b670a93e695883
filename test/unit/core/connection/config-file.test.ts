import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findZoneHeaderLine, getDefaultConfigPath, loadConfig } from "#core/connection/config-file";
import { findUntrustedAccess } from "#core/connection/file-trust";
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

test.each([
  ["x = 1", /config.toml: unknown key "x"; expected one of ic, tls, zones$/],
  ["ic.x = 1", /unknown key "x" in \[ic\]; expected one of nb, sb, tls$/],
  ["zones.az1.tls.x = 1", /unknown key "x" in \[zones.az1.tls\]/],
  ['ic.nb = { command = ["ssh"], x = 1 }', /unknown key "x" in \[ic.nb\]/],
  ["ic = 1", /ic must be a table$/],
  ["ic = []", /ic must be a table$/],
  ["ic = 2020-01-01", /ic must be a table$/],
  ['ic.nb = ""', /ic.nb must be a non-empty string$/],
  ["ic.nb = 1", /ic.nb must be a non-empty string$/],
  ['ic.nb = ["ssh"]', /ic.nb must be a string, /],
  ['ic.nb.command = [""]', /ic.nb.command must be a list of strings/],
  ["tls.ca-cert = true", /tls.ca-cert must be a non-empty string$/],
  ['tls.private-key = "-----BEGIN PRIVATE KEY-----"', /private-key/],
  ["\n\nic =", /config.toml:3: /],
])("the file %j is rejected with %s", (text, message) => {
  expect(writeLinkedConfig(text).load).toThrow(
    expect.objectContaining({ code: "invalid-config", message: expect.stringMatching(message) }),
  );
});

test.each([
  ["ssl-check-name = true", { checkName: true }],
  ["ssl-check-name = false", { checkName: false }],
  ['ssl-server-name = "db"', { serverName: "db" }],
  ['certificate = "none"', { certificate: expect.stringMatching(/etc\/none$/) }],
  ['ca-cert = "ca.pem"', { caCert: expect.stringMatching(/etc\/ca.pem$/) }],
])("the TLS setting %s is read as %j", (setting, tls) => {
  expect(writeLinkedConfig(`tls.${setting}`).load().tls).toEqual(tls);
});

test("a single command is named after its key without a number", () => {
  expect(writeLinkedConfig().load()).toMatchObject({ icNb: { remotes: "command:ic.nb" }, icSb: null });
});

test("the error for a missing file mentions OVN_IC_CONFIG only if the path comes from that variable", () => {
  const environment = { OVN_IC_CONFIG: "/nonexistent" };
  const hints = ["this path comes from $OVN_IC_CONFIG"];
  expect(() => loadConfig(undefined, environment)).toThrow(expect.objectContaining({ hints }));
  expect(() => loadConfig("/nonexistent", environment)).toThrow(expect.objectContaining({ hints: [] }));
});

test("a default file that exists but cannot be read is an error", () => {
  const { at } = writeLinkedConfig();
  mkdirSync(at("ovn-ic/config.toml"), { recursive: true });
  expect(() => loadConfig(undefined, { XDG_CONFIG_HOME: at("") })).toThrow("could not be read");
});

test("the header of a zone is found with or without quotes", () => {
  const path = writeLinkedConfig("[zones.a]\n  [zones.\"b\"] # x\n[zones.'c']").at("real/etc/config.toml");
  expect(["a", "b", "c", "d"].map((label) => findZoneHeaderLine(path, label))).toEqual([1, 2, 3, null]);
  expect(findZoneHeaderLine("/nonexistent", "a")).toBeNull();
});

test("a file behind an absolute link is trusted, but a loop of links and a missing file are not", () => {
  const { at } = writeLinkedConfig();
  symlinkSync(at("real/etc"), at("absolute"));
  symlinkSync("loop", at("loop"));
  expect(findUntrustedAccess(at("absolute/config.toml"))).toBeNull();
  expect(findUntrustedAccess(at("loop"))).toBe(`${at("loop")} has too many levels of symbolic links`);
  expect(findUntrustedAccess(at("missing"))).toContain(`${at("missing")} cannot be checked`);
});

test("ssl-check-name = false in a table overrides [tls]", () => {
  const text =
    'tls.ssl-check-name = true\nic = { nb = "tcp:a:1", tls.ssl-check-name = false }\nzones.a.nb = "tcp:b:1"';
  const { icNb, zones } = writeLinkedConfig(text).load();
  expect([icNb?.tls?.checkName, zones.get("a")?.nb?.tls?.checkName]).toEqual([false, true]);
});

test.each([
  'tls.ssl-check-name = "false"',
  "tls.ssl-check-name = 0",
  "tls.ca-cert = false",
  "tls.ssl-protocols = 1.2",
  "ic.nb = true",
  "ic.nb = 2027-01-01",
  "ic.tls = false",
  "zones.a = []",
])("a value of the wrong type is refused: %s", (text) => {
  expect(writeLinkedConfig(text).load).toThrow(expect.objectContaining({ code: "invalid-config" }));
});
