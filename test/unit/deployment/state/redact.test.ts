import { expect, test } from "vitest";
import { hasRedactedValues, redactBundle } from "#deployment/state/redact";
import { buildDeploymentDumps } from "./dump-fixtures.ts";

function redactOption(key: string, value = "hunter2") {
  const dumps = buildDeploymentDumps();
  const icSb = { ...dumps.icSb, tables: { Encap: [{ options: ["map", [[key, value]]] }] } };
  return redactBundle({ dumps: { ...dumps, icSb }, reports: new Map() }).dumps.icSb;
}

test.each([
  "psk",
  "ipsec_psk",
  "DB-PASSWORD",
  "neutron:auth_token",
  "clientSecret",
  "sshKey",
  "api_key",
  "key",
])("redacts the value of %s", (key) => {
  expect(JSON.stringify(redactOption(key))).not.toContain("hunter2");
  expect(hasRedactedValues(redactOption(key))).toBe(true);
});

test.each(["requested-tnl-key", "tunnel_key", "ic-route-adv", "bypass", "monkey"])(
  "keeps the value of %s",
  (key) => {
    expect(JSON.stringify(redactOption(key))).toContain("hunter2");
    expect(hasRedactedValues(redactOption(key))).toBe(false);
  },
);

test.each([
  ["https://user:hunter2@host/path", "https://user:<redacted>@host/path"],
  ["redis://:hun/t@er2@host", "redis://:<redacted>@host"],
  ["https://me@example.org:1234@host", "https://me@example.org:<redacted>@host"],
  ["amqp://a:b@one,amqp://c:d@two", "amqp://a:<redacted>@one,amqp://c:<redacted>@two"],
  ["https://host/?id=1&api_key=hunter2#top", "https://host/?id=1&api_key=<redacted>#top"],
])("redacts only the secret in %s", (url, redacted) => {
  expect(JSON.stringify(redactOption("hook", url))).toContain(`"${redacted}"`);
  expect(hasRedactedValues(redactOption("hook", url))).toBe(true);
});

test.each(["ssh://git@host:22/repo", "https://host:8443/@me", "http://[fd00::1]/@me", "ssl:host:6645"])(
  "keeps %s",
  (url) => {
    expect(hasRedactedValues(redactOption("hook", url))).toBe(false);
  },
);

test("keeps the assertions of a manifest whose name suggests a secret, and the owner of a secret", () => {
  expect(hasRedactedValues(redactOption("ovn-ic-assertions-auth", "[]"))).toBe(false);
  const record = redactOption("ovn-ic-apply:options:api_token", "billing=hunter2");
  expect(JSON.stringify(record)).toContain('"billing=<redacted>"');
  expect(hasRedactedValues(record)).toBe(true);
});

test("redacts the error of a command that a controller has recorded in a row", () => {
  const error = "cannot connect to IC-SB: command:ic.sb: the command exited with status 1";
  const dumps = buildDeploymentDumps();
  const icSb = {
    ...dumps.icSb,
    tables: { Encap: [{ options: ["map", [["problem", `${error}: hunter2`]]] }] },
  };
  const bundle = redactBundle({
    dumps: { ...dumps, icSb },
    reports: new Map([["log", `${error}: hunter2`]]),
  });
  expect(JSON.stringify(bundle.dumps)).toContain(`"${error}: <redacted>"`);
  expect(bundle.reports.get("log")).toBe(`${error}: <redacted>`);
  expect(hasRedactedValues(bundle.dumps.icSb)).toBe(true);
});

test("redacts the whole error of a command if its kind is not recognized", () => {
  const reports = new Map([["log", "command:ic.sb: invalid password hunter2"]]);
  const bundle = redactBundle({ dumps: buildDeploymentDumps(), reports });
  expect(bundle.reports.get("log")).toBe("command:ic.sb: <redacted>");
});
