/**
 * Tests that a hostile zone with valid credentials cannot disturb two other zones. Zone az2 has no controller
 * and writes directly to the restricted listeners, while az1 and az3 exchange real packets.
 */
import type { JsonObject, JsonValue } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { getRestrictedAccess } from "#sandbox/index";
import { DatabaseClients } from "#test/harness/databases/database-clients";
import { getSandboxRemotes, getSchemaName } from "#test/harness/databases/names";
import { getRowUuid, insert, namedUuid, ovsdbMap, transact } from "#test/harness/databases/transact";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import { createHost, networkCommands, transitCommands } from "#test/harness/packets/topology";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { selectReleases } from "#test/harness/select-releases";

const RELEASES = selectReleases("25.03.0", "sid");
const HOSTILE_ZONE = "az2";
/** The controller of az1 is unrestricted, and the controller of az3 is restricted. */
const VICTIMS = [1, 3] as const;
const FLOWS = [
  { from: "vm1-1", to: "10.3.1.10", protocol: "udp", port: 53 },
  { from: "vm3-1", to: "fd00:1:1::10", protocol: "udp", port: 53 },
] as const;

type IcDatabase = "ic.nb" | "ic.sb";

const update = (table: string, row: JsonObject, ...where: JsonValue[]) => ({
  op: "update",
  table,
  where,
  row,
});
const deleteAll = (table: string) => ({ op: "delete", table, where: [] });

describe.each(RELEASES)("a hostile zone on OVN %s with RBAC", (release) => {
  let oracle: PacketOracle;
  let admin: DatabaseClients;
  let hostile: Record<IcDatabase, OvsdbClient>;
  const zoneUuids = new Map<JsonValue | undefined, JsonValue>();

  /** Returns the columns of a row that the hostile zone owns. The row refers to `zone`. */
  const ownedRow = (zone = HOSTILE_ZONE) => ({
    rbac_owner: HOSTILE_ZONE,
    availability_zone: zoneUuids.get(zone) ?? null,
  });
  const route = (ip_prefix: string, nexthop: string, zone?: string) =>
    insert("Route", "route", {
      ...ownedRow(zone),
      transit_switch: "ts1",
      origin: "static",
      ip_prefix,
      nexthop,
    });
  const port = (logical_port: string, columns: JsonObject = {}, zone?: string) =>
    insert("Port_Binding", "port", {
      ...ownedRow(zone),
      ...{ logical_port, transit_switch: "ts1", tunnel_key: 77, address: "02:00:01:02:01:01 169.254.1.2/24" },
      ...columns,
    });
  const gateway = (name: string, ip: string, zone?: string) => [
    insert("Encap", "encap", { rbac_owner: HOSTILE_ZONE, type: "geneve", ip, gateway_name: name }),
    insert("Gateway", "gateway", { ...ownedRow(zone), name, encaps: namedUuid("encap") }),
  ];

  beforeAll(async () => {
    oracle = await PacketOracle.start(release, ["az1", "az3", HOSTILE_ZONE], { rbac: true });
    const zoneCommands = VICTIMS.flatMap((n) => [
      `az${n} set NB_Global . options:ic-strict=true options:ic-port-address-check=true`,
      `az${n} lr-add lr${n}`,
      ...networkCommands(n, 1),
      ...transitCommands(n, 1),
      `az${n} lrp-set-gateway-chassis lr${n}-ts1 az${n}-gw1`,
    ]);
    await oracle.deploy({
      zones: VICTIMS.map((n) => `az${n}`),
      steps: [["ic ts-add ts1"], zoneCommands],
      hosts: VICTIMS.map((n) => createHost(n, 1, 2)),
    });
    const { sandbox } = oracle.lab;
    admin = new DatabaseClients(getSandboxRemotes(sandbox));
    const { icNb, icSb, tls } = getRestrictedAccess(sandbox.layout, HOSTILE_ZONE);
    hostile = {
      "ic.nb": await OvsdbClient.connect({ remotes: icNb, database: getSchemaName("ic.nb"), tls }),
      "ic.sb": await OvsdbClient.connect({ remotes: icSb, database: getSchemaName("ic.sb"), tls }),
    };
    await transact(hostile["ic.sb"], [insert("Availability_Zone", "zone", { name: HOSTILE_ZONE })]);
    for (const row of await admin.select("ic.sb", "Availability_Zone"))
      zoneUuids.set(row.name, ["uuid", getRowUuid(row)]);
  }, INSTALL_TIMEOUT_MS);

  afterAll(async () => {
    await Promise.all([admin?.close(), ...Object.values(hostile ?? {}).map((client) => client.close())]);
    await oracle?.stop();
  });

  /** Returns the rows that the victims' traffic depends on. Any write to a row changes its `_version`. */
  async function listVictimRows(): Promise<JsonObject[]> {
    const icSbTables = ["Availability_Zone", "Datapath_Binding", "Gateway", "Encap", "Port_Binding", "Route"];
    const tables = await Promise.all([
      admin.select("ic.nb", "Transit_Switch"),
      ...icSbTables.map((table) => admin.select("ic.sb", table)),
      ...VICTIMS.map((n) => admin.select(`az${n}.nb`, "Logical_Router_Static_Route")),
    ]);
    const rows = tables.flat().filter((row) => row.rbac_owner !== HOSTILE_ZONE);
    return rows.sort((left, right) => getRowUuid(left).localeCompare(getRowUuid(right)));
  }

  async function sendFlows(): Promise<void> {
    for (const flow of FLOWS) expect(await oracle.send(flow), flow.from).toMatchObject({ works: true });
  }

  /** Sends packets during and after an attack, and asserts that the victims lose no packet and no row. */
  async function expectUndisturbed(attack: () => Promise<unknown>): Promise<void> {
    const before = await listVictimRows();
    let isOver = false;
    const sendContinuously = async () => {
      while (!isOver) await sendFlows();
    };
    const settled = attack()
      .then(() => oracle.lab.settle())
      .finally(() => {
        isOver = true;
      });
    await Promise.all([settled, sendContinuously()]);
    // Wait until the chassis have installed the resulting flows.
    await oracle.change([]);
    await sendFlows();
    expect(await listVictimRows()).toEqual(before);
    expect(oracle.lab.listPendingWrites()).toEqual([]);
  }

  it("cannot rename, reassign, change or delete the rows of other zones", () =>
    expectUndisturbed(async () => {
      const icSbWrites = [
        ...["Route", "Port_Binding", "Gateway", "Encap", "Datapath_Binding", "Availability_Zone"].map(
          deleteAll,
        ),
        update("Availability_Zone", { name: "az9" }, ["name", "==", "az1"]),
        update("Gateway", ownedRow()),
        update("Port_Binding", ownedRow()),
        update("Port_Binding", { gateway: "" }),
        update("Route", { nexthop: "169.254.1.2" }),
        update("Encap", { ip: "192.0.2.2" }, ["gateway_name", "==", "az3-gw1"]),
        update("Datapath_Binding", { tunnel_key: 16_777_000 }),
        insert("Datapath_Binding", "datapath", { transit_switch: "ts1", tunnel_key: 16_777_000 }),
        insert("Availability_Zone", "zone", { name: "az9" }),
      ];
      const icNbWrites = [
        deleteAll("Transit_Switch"),
        update("Transit_Switch", { name: "ts9" }),
        update("IC_NB_Global", { options: ovsdbMap({ vxlan_mode: "true" }) }),
      ];
      for (const [database, writes] of [
        ["ic.sb", icSbWrites],
        ["ic.nb", icNbWrites],
      ] as const) {
        for (const write of writes)
          await expect(transact(hostile[database], [write]), JSON.stringify(write)).rejects.toThrow(
            "permission error",
          );
      }
    }));

  /** Rows that the controllers must ignore. The test inserts them as an administrator. Each entry is one transaction. */
  const IGNORED_ROWS: Record<string, () => JsonValue[][]> = {
    "rows with the wrong owner": () =>
      VICTIMS.flatMap((n) => [
        [route(`10.${n}.1.0/25`, "169.254.1.2", `az${n}`)],
        [port(`ls${n}-1-lr${n}`, { tunnel_key: 70 + n }, `az${n}`)],
        gateway(`misowned${n}`, `192.0.2.${n}`, `az${n}`),
      ]),
    "ports with the names or the gateways of another zone": () =>
      ["vm1-1", "lr3-ts1", "cr-lr1-ts1", "cr-lr3-ts1", "ts1-lr2"].map((name, i) => [
        port(name, { tunnel_key: 80 + i, gateway: "az3-gw1", address: `02:00:00:00:00:8${i}` }),
      ]),
    "ports with the addresses of other zones' ports": () => [
      gateway("az2-gw1", "192.0.2.2"),
      [port("ts1-copy", { gateway: "az2-gw1", address: "02:00:00:00:00:77 169.254.1.3/24 fd99:1::1/64" })],
      [port("ts1-mac", { tunnel_key: 78, gateway: "az2-gw1", address: "02:00:01:03:01:01" })],
    ],
    "invalid gateways, ports and routes": () => [
      ...["127.0.0.1", "224.0.0.9", "gw9.example"].map((ip, i) => gateway(`invalid${i}`, ip)),
      [port("ts1-invalid", { address: "zz:zz 1.2.3.4/33" })],
      ...["1.2.3.4/33", "", "127.0.0.0/8", "224.0.0.0/4"].map((prefix) => [route(prefix, "169.254.1.2")]),
      ...["", "nowhere", "10.1.1.10"].map((nexthop) => [route("10.3.1.0/25", nexthop)]),
    ],
  };

  it.each(Object.entries(IGNORED_ROWS))("causes no packet loss with %s", async (_title, listWrites) => {
    const where = [["rbac_owner", "==", HOSTILE_ZONE]];
    const cleanup = ["Route", "Port_Binding", "Gateway"].map((table) => ({ op: "delete", table, where }));
    await expectUndisturbed(async () => {
      for (const operations of [cleanup, ...listWrites()]) await admin.transact("ic.sb", operations);
    });
  });
});
