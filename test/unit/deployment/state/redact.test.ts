import { expect, test } from "vitest";
import { hasRedactedValues, redactDumps } from "#deployment/state/redact";
import { buildDeploymentDumps } from "./dump-fixtures.ts";

function redactOption(key: string) {
  const dumps = buildDeploymentDumps();
  const icSb = { ...dumps.icSb, tables: { Encap: [{ options: ["map", [[key, "hunter2"]]] }] } };
  return redactDumps({ ...dumps, icSb }).icSb;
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
