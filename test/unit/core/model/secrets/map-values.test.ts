import { expect, test } from "vitest";
import { formatGatewayDrainOption } from "#core/model/gateways/gateway-drain";
import { holdsSecret, redactMapValue } from "#core/model/secrets/map-values";
import * as keys from "#core/schema/keys/index";

test.each([
  ["ovn-ic-assertions-auth", "[]"],
  ["ovn-ic-assertions-default@community", "[]"],
  [formatGatewayDrainOption("key-gw"), "true"],
  ["interconn-chassis-token1", "192.0.2.1"],
  ["incus-allocation-auth", "169.254.0.1"],
  ["ovn-ic-apply", "secret"],
  ["ovn-ic-apply:external_ids:api_token", "billing"],
  ["ovn-ic-apply:options:ic-route-tag", "auth=red"],
  ["ovn-ic-apply:gateway_chassis", "auth=key-gw:20"],
])("%s=%s is not a secret", (key, value) => {
  expect(redactMapValue(key, value)).toBe(value);
  expect(holdsSecret(key, value)).toBe(false);
});

test.each([
  ["ovn-ic-password", "hunter2", "<redacted>"],
  ["api_token", "", "<redacted>"],
  ["ovn-ic-apply:external_ids:api_token", "billing=hunter2==", "billing=<redacted>"],
  ["ovn-ic-apply:external_ids:neutron:auth", "billing=hunter2", "billing=<redacted>"],
  ["ovn-ic-apply:external_ids:api_token", "not an owner=hunter2", "<redacted>"],
  ["ovn-ic-apply:options:hook", "a=https://user:hunter2@host", "a=https://user:<redacted>@host"],
])("%s=%s becomes %s, which still counts as a secret", (key, value, redacted) => {
  expect(redactMapValue(key, value)).toBe(redacted);
  expect(redactMapValue(key, redacted)).toBe(redacted);
  expect([holdsSecret(key, value), holdsSecret(key, redacted)]).toEqual([true, true]);
});

test("no declared key is taken for a secret", () => {
  const names = Object.values(keys).flatMap((key) =>
    typeof key === "object" && "name" in key ? key.name : [],
  );
  expect(names).toContain("ovn-ic-apply");
  expect(names.filter((name) => holdsSecret(name, "value"))).toEqual([]);
});
