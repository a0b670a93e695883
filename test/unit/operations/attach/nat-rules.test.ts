import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { SCHEMAS } from "#core/model/index";
import { copyDatabase } from "#core/sync/simulation/index";
import { ensureAttachment } from "#operations/attach/attach";
import { applyEdit } from "#operations/pipeline/simulate/simulate-edit";
import { FixtureDatabase } from "#test/harness/memory/fixture-database";

/** Attaches a router that has one SNAT rule, and returns the name of the rule's `gateway_port`. */
async function attachRouter(release: string, externalIp: string, hasGateway: boolean, options = {}) {
  const schemas = JSON.parse(readFileSync(`test/harness/schemas/${release}.json`, "utf8"));
  const fixture = new FixtureDatabase("nb", SCHEMAS.nb, schemas.nb);
  fixture.edit([
    {
      insert: "NAT",
      row: { _uuid: "snat", type: "snat", external_ip: externalIp, logical_ip: "10.0.1.0/24" },
    },
    ...(hasGateway ? [{ insert: "Gateway_Chassis", row: { name: "ext-gw1", chassis_name: "gw1" } }] : []),
    {
      insert: "Logical_Router_Port",
      row: { name: "ext", networks: ["198.51.100.2/24"], gateway_chassis: hasGateway ? ["ext-gw1"] : [] },
    },
    { insert: "Logical_Router", row: { name: "lr1", ports: ["ext"], nat: ["snat"], options } },
    { insert: "Logical_Switch", row: { name: "ts1", other_config: { "interconn-ts": "ts1" } } },
  ]);
  const nb = copyDatabase("nb", fixture);
  const spec = {
    router: "lr1",
    transitSwitch: "ts1",
    routerPort: "lr1-ts1",
    switchPort: "ts1-az1",
    networks: ["169.254.100.1/24"],
    mac: null,
    gateways: null,
    suggested: [{ chassis: "gw1", priority: 1 }],
    options: new Map(),
    routes: false,
  };
  await applyEdit({ fill: (txn) => void ensureAttachment(txn, spec) }, nb);
  const [rule] = nb.table("NAT");
  return nb.table("Logical_Router_Port").get(rule?.gateway_port ?? "")?.name;
}

test.each([
  ["is set for an address outside the port's network", "23.03.1", "203.0.113.5", true, "ext"],
  ["is set for an address in the transit network", "23.03.1", "169.254.100.9", true, "ext"],
  ["stays empty for an address in the port's network", "23.03.1", "198.51.100.9", true, undefined],
  ["stays empty if the router had no gateway port", "23.03.1", "203.0.113.5", false, undefined],
  ["is skipped if the schema lacks the column", "22.03.8", "203.0.113.5", true, undefined],
])("gateway_port %s", async (_, release, externalIp, hasGateway, expected) => {
  expect(await attachRouter(release, externalIp, hasGateway)).toBe(expected);
});

test("gateway_port stays empty on a gateway router", async () => {
  expect(await attachRouter("23.03.1", "203.0.113.5", true, { chassis: "gw1" })).toBeUndefined();
});
