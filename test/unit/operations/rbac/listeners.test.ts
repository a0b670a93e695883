import { expect, test } from "vitest";
import { IcDatabase } from "#operations/rbac/database";
import { isRestrictableTarget } from "#operations/rbac/enable";
import { listAddresses } from "#operations/rbac/probe-listener";

test.each([
  ["pssl:6655", true],
  ["pssl:6655:[::1]", true],
  ["pssl:0", false],
  ["ptcp:6655", false],
  ["ssl:192.0.2.1:6655", false],
  ["pssl:6655,pssl:6656", false],
  ["invalid", false],
])("%s can be restricted: %s", (target, expected) => {
  expect(isRestrictableTarget(target)).toBe(expected);
});

test.each([
  ["pssl:6655", "unix:/run/ic.sock", ["127.0.0.1"]],
  ["pssl:6655:[::]", "unix:/run/ic.sock", ["::1"]],
  ["pssl:6655:0.0.0.0", "tcp:192.0.2.1:1,ssl:192.0.2.2:1,tcp:192.0.2.1:2", ["192.0.2.1", "192.0.2.2"]],
  ["pssl:6655:192.0.2.9", "tcp:192.0.2.1:1", ["192.0.2.9"]],
  ["pssl:6655:127.0.0.1", "unix:/run/ic.sock", ["127.0.0.1"]],
  ["pssl:6655:127.0.0.1", "tcp:192.0.2.1:1", []],
])("listener %s of the servers %s is probed at %j", (target, remotes, hosts) => {
  const endpoint = { remotes, tls: {} };
  const database = new IcDatabase("icNb", {
    endpoints: { icNb: endpoint, icSb: endpoint, zones: [] },
    timeout: 1,
  });
  expect(listAddresses(database, target)).toEqual(hosts.map((host) => ({ host, port: 6655 })));
});
