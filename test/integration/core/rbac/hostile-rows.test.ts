/**
 * The handling of IC-SB rows that conflict with a zone. Zone az1 has the administrative controller, and az2 has a
 * restricted controller. The tests insert the rows of az3 as an administrator.
 */
import type { JsonObject, JsonValue } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import { expect, it, onTestFinished, vi } from "vitest";
import { listMisownedRows } from "#core/model/index";
import { joinCtlCommands } from "#test/harness/command-line";
import { getSchemaName } from "#test/harness/databases/names";
import { insert, namedUuid, transact } from "#test/harness/databases/transact";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { expectEventually, waitUntil } from "#test/harness/wait";
import {
  createTestController,
  listLearnedRoutes,
  selectRows,
  settle,
  startTestSandbox,
  startTwoZones,
} from "#test/harness/zones/zones";

const ADD_GW2 = joinCtlCommands(
  "chassis-add gw2 geneve 10.255.0.2",
  "set Chassis gw2 other_config:is-interconn=true",
);

async function startHostileZone() {
  const zones = await startTwoZones(
    {},
    { rbac: true, azs: ["az1", "az2", "az3"], schemas: writeNewestSchemas() },
  );
  const { sandbox, az2 } = zones;
  const client = await OvsdbClient.connect({ remotes: sandbox.icSb, database: getSchemaName("ic.sb") });
  onTestFinished(() => client.close());
  const write = (...operations: JsonValue[]) => transact(client, operations);
  const [registered] = await write(insert("Availability_Zone", "zone", { name: "az3" }));
  const inAz2 = { rbac_owner: "az3", availability_zone: ["uuid", az2.view.zone] };
  const inAz3 = { rbac_owner: "az3", availability_zone: registered?.uuid ?? null };
  const listOwners = async (table: string) =>
    (await selectRows(sandbox, "ic.sb", table, "rbac_owner")).flat();
  return { ...zones, write, inAz2, inAz3, listOwners };
}

const gateway = (owner: JsonObject, name: string, ip: string) => [
  insert("Encap", "encap", { rbac_owner: "az3", type: "geneve", ip, gateway_name: name }),
  insert("Gateway", "gateway", { ...owner, name, encaps: namedUuid("encap") }),
];

const route = (owner: JsonObject, transit_switch: string, ip_prefix: string, nexthop = "169.254.100.2") =>
  insert("Route", "route", { ...owner, transit_switch, ip_prefix, nexthop, origin: "static" });

it("rows with the wrong owner are deleted, which frees the zone's keys and lets it unregister", async () => {
  const { sandbox, az1, az2, settled, nbctl, write, inAz2, inAz3, listOwners } = await startHostileZone();
  const insertMisownedRows = async () => {
    await write(route(inAz2, "ts1", "10.2.0.0/24"));
    // The administrative controller needs neither this route nor the address set for its own zone.
    await write(route(inAz2, "ts9", "10.2.0.0/24"));
    await write(insert("Address_Set", "set", { ...inAz2, name: "web" }));
    await write(
      insert("Port_Binding", "port", { ...inAz2, logical_port: "p9", transit_switch: "ts1", tunnel_key: 9 }),
    );
    await write(...gateway(inAz2, "gw9", "10.255.0.9"));
  };
  const listAllOwners = async () => {
    const owners = await Promise.all(
      ["Route", "Address_Set", "Port_Binding", "Gateway", "Encap"].map(listOwners),
    );
    return [...new Set(owners.flat())].sort();
  };
  az1.pause();
  await insertMisownedRows();
  await nbctl("az2", "lr-route-add", "lr1", "10.2.0.0/24", "10.0.2.9");
  await waitUntil(() => az2.status.problems.length > 0, "the server rejects a write of az2");
  expect(listMisownedRows(az2.view)).toHaveLength(5);
  az1.resume();
  await expectEventually(listAllOwners, ["az1", "az2"]);
  await settled();
  expect(await listLearnedRoutes(sandbox, "az1")).toContain("10.2.0.0/24 169.254.100.2");

  // A zone's own routes on other transit switches are kept, and do not count toward the route limit.
  await nbctl("az1", "set", "NB_Global", ".", "options:ic-max-routes=2");
  for (const prefix of ["10.3.1.0/24", "10.3.2.0/24"]) await write(route(inAz3, "ts9", prefix));
  await write(route(inAz3, "ts1", "10.3.0.0/24", "169.254.100.3"));
  await settled();
  expect(await listLearnedRoutes(sandbox, "az1")).toContain("10.3.0.0/24 169.254.100.3");
  // Only the administrative controller replicates those routes.
  const replicatesTs9 = [az1, az2].map(({ view }) => view.icSb.Route.index("transit_switch").has("ts9"));
  expect(replicatesTs9).toEqual([true, false]);
  await write({ op: "delete", table: "Route", where: [["rbac_owner", "==", "az3"]] });

  // The rows are also deleted if their owner is not registered.
  az1.pause();
  await nbctl("az2", "lr-route-del", "lr1", "10.2.0.0/24");
  await settle(sandbox, az2);
  await write({ op: "delete", table: "Availability_Zone", where: [["name", "==", "az3"]] });
  await insertMisownedRows();
  await nbctl("az2", "set", "NB_Global", ".", 'name=""');
  await waitUntil(() => az2.status.problems.length > 0, "the server rejects a write of az2");
  az1.resume();
  await expectEventually(() => selectRows(sandbox, "ic.sb", "Availability_Zone", "name"), [["az1"]]);
  expect(await listAllOwners()).toEqual(["az1"]);
});

it("a gateway registers again although its Encap row still exists", async () => {
  const { sandbox, az1, settled, sbctl, write, inAz3, listOwners } = await startHostileZone();
  const listEncaps = () => selectRows(sandbox, "ic.sb", "Encap", "gateway_name,_uuid");
  const encaps = await listEncaps();
  az1.pause();
  await write(
    insert("Gateway", "gateway", { ...inAz3, name: "gw3", encaps: ["uuid", String(encaps[1]?.[1])] }),
  );
  await sbctl("az2", "chassis-del", "gw2");
  await expectEventually(() => listOwners("Gateway"), ["az1", "az3"]);
  await sbctl("az2", ...ADD_GW2);
  await expectEventually(() => listOwners("Gateway"), ["az1", "az2", "az3"]);
  az1.resume();
  await settled();
  expect(await listOwners("Gateway")).toEqual(["az1", "az2"]);
  expect(await listEncaps()).toEqual(encaps);
});

it("with ic-strict, another zone cannot register a stopped gateway's name or address until it is released", async () => {
  const { settled, nbctl, sbctl, write, inAz3 } = await startHostileZone();
  await nbctl("az2", "set", "NB_Global", ".", "options:ic-strict=true");
  await settled();
  await sbctl("az2", "chassis-del", "gw2");
  await settled();
  await expect(write(...gateway(inAz3, "gw2", "10.255.0.3"))).rejects.toThrow("constraint violation");
  await expect(write(...gateway(inAz3, "gw3", "10.255.0.2"))).rejects.toThrow("constraint violation");
  await nbctl("az2", "remove", "NB_Global", ".", "external_ids", "interconn-chassis-gw2");
  await settled();
  await write(...gateway(inAz3, "gw2", "10.255.0.2"));
  await settled();
  expect(await sbctl("az2", "get", "Chassis", "gw2", "other_config:is-remote")).toContain("true");
});

it("with ic-strict, a gateway with a new name and the address of a stopped gateway replaces that gateway", async () => {
  const { sandbox, az2, settled, nbctl, sbctl } = await startHostileZone();
  await nbctl("az2", "set", "NB_Global", ".", "options:ic-strict=true");
  await settled();
  await sbctl("az2", "chassis-del", "gw2");
  await settled();
  await sbctl("az2", ...ADD_GW2.map((word) => (word === "gw2" ? "new2" : word)));
  await expectEventually(() => selectRows(sandbox, "ic.sb", "Gateway", "name"), [["gw1"], ["new2"]]);
  await settled();
  expect(az2.status.problems).toEqual([]);
  const reservations = await nbctl("az2", "get", "NB_Global", ".", "external_ids");
  expect(reservations.match(/interconn-chassis-\w+/g)).toEqual(["interconn-chassis-new2"]);
});

it("an administrative controller that is never idle replicates the rows of all zones after a minute", async () => {
  const sandbox = await startTestSandbox({ rbac: true, azs: ["az1"] });
  const az1 = createTestController(sandbox, "az1");
  vi.spyOn(az1.scheduler, "settled", "get").mockReturnValue(false);
  vi.spyOn(az1.scheduler, "stuck", "get").mockReturnValue(false);
  az1.start();
  await waitUntil(() => az1.view.zone !== null, "az1 is registered");
  expect(az1.view.monitorsOwnedRows).toBe(false);

  const now = performance.now.bind(performance);
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now() + 60_000);
  onTestFinished(() => clock.mockRestore());
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  await waitUntil(() => az1.view.monitorsOwnedRows, "az1 requests the rows of all zones");
});
