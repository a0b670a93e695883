import { expect, test } from "vitest";
import { labelGateways, labelWithState, shortenName } from "#analysis/topology/labels";
import type { TopologyPort } from "#analysis/topology/model";

test.each([
  ["customer-production-7", 11, "custo…ion-7"],
  ["customer", 8, "customer"],
  ["customer", 3, "c…r"],
  ["🙂🙂🙂", 3, "🙂🙂🙂"],
  ["🙂🙂🙂🙂", 3, "🙂…🙂"],
])("%s is shortened to at most %i characters as %s", (name, maxLength, expected) => {
  expect(shortenName(name, maxLength)).toBe(expected);
});

test("a shortened label keeps the state", () => {
  expect(labelWithState("customer", "failed")(3)).toBe("c…r (failed)");
  expect(labelWithState("customer", "healthy")(3)).toBe("c…r");
});

test("shortened gateway labels keep the role and the remarks", () => {
  const gateway = { name: "az1-gw1", drained: true, published: true };
  const port: TopologyPort = {
    ...{
      name: "p",
      zone: "az1",
      router: null,
      routerPort: null,
      mac: null,
      addresses: [],
      key: 1,
      findings: [],
    },
    gateway: gateway.name,
    active: gateway,
    standby: [{ ...gateway, name: "az1-gw2" }],
  };
  const { active, standby } = labelGateways(port);
  expect([active(3), standby(3)]).toEqual(["active a…1 (drained)", "standby a…2 (drained)"]);
});
