/** Tests transit switch ports that are defined in IC-NB. This feature needs the newest schemas. */

import { describe, expect, it } from "vitest";
import { icNb } from "#core/schema/ic-nb";
import { getInitialPortKey } from "#core/sync/plan/index";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { selectRows, startTwoZones, syncOnce, writeDatabase } from "#test/harness/zones/zones";

const P1_KEY = String(getInitialPortKey("ts1", "p1"));

type RequestedPort = { name: string; type?: string; chassis?: string; peer?: string; addresses?: string[] };

async function startWithPorts(...requested: RequestedPort[]) {
  const deployment = await startTwoZones({}, { schemas: writeNewestSchemas() });
  const { sandbox, settled, az1 } = deployment;
  const inb = (fill: Parameters<typeof writeDatabase<typeof icNb>>[2]) =>
    writeDatabase(icNb, sandbox.icNb, fill);
  const add = (...ports: RequestedPort[]) =>
    inb((transaction, replica) => {
      const [ts1] = [...replica.table("Transit_Switch")];
      if (ts1 === undefined) throw new Error("no transit switch");
      for (const port of ports) {
        const uuid = transaction.insert("Transit_Switch_Port", port);
        transaction.mutate("Transit_Switch", ts1._uuid, "ports", "insert", [uuid]);
      }
    });
  const set = (columns: Omit<RequestedPort, "name">) =>
    inb((transaction, replica) => {
      for (const row of replica.table("Transit_Switch_Port"))
        transaction.update("Transit_Switch_Port", row._uuid, columns);
    });
  await add(...requested);
  await settled();
  /** Reads a port from IC-SB. */
  const binding = (name: string) => {
    const row = az1.view.icSbIndexes.portByName.get(name);
    const zone = row && az1.view.icSb.Availability_Zone.get(row.availability_zone)?.name;
    return row && [row.transit_switch, row.address, row.gateway, zone, row.type];
  };
  /**
   * Reads a switch port's type, addresses, peer and options. The installed ovn-nbctl lacks the `peer` column.
   */
  const port = (zone: "az1" | "az2", name: string) => {
    const row = deployment[zone].view.nbIndexes.switchPortByName.get(name);
    return row && [row.type, row.addresses, row.peer, Object.fromEntries(row.options)];
  };
  return { ...deployment, inb, add, set, binding, port };
}

const ADDRESS = "aa:aa:aa:00:00:09 169.254.100.9";

describe("transit switch ports in IC-NB", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it("without a chassis are local to every zone", async () => {
    const { sandbox, az1, az2, binding, port } = await startWithPorts({ name: "p1", addresses: [ADDRESS] });
    expect(binding("p1")?.slice(0, 3)).toEqual(["ts1", ADDRESS, ""]);
    for (const zone of ["az1", "az2"] as const) {
      expect(port(zone, "p1")).toEqual([
        "",
        [ADDRESS],
        null,
        { "interconn-tsp": "p1", "requested-tnl-key": P1_KEY },
      ]);
    }
    await Promise.all([az1.close(), az2.close()]);
    expect([...(await syncOnce(sandbox, "az1")), ...(await syncOnce(sandbox, "az2"))]).toEqual([]);
  });

  it("are local to the zone with their chassis and remote elsewhere", async () => {
    const { binding, port, set, settled } = await startWithPorts({
      name: "p1",
      chassis: "gw2",
      addresses: [ADDRESS, "unknown"],
    });
    const options = { "interconn-tsp": "p1", "requested-tnl-key": P1_KEY, "requested-chassis": "gw2" };
    expect(binding("p1")).toEqual(["ts1", ADDRESS, "gw2", "az2", "transit-switch-port"]);
    expect(port("az2", "p1")).toEqual(["", [ADDRESS, "unknown"].sort(), null, options]);
    expect(port("az1", "p1")).toEqual(["remote", [ADDRESS, "unknown"].sort(), null, options]);

    await set({ chassis: "gw1" });
    await settled();
    expect(binding("p1")?.slice(2, 4)).toEqual(["gw1", "az1"]);
    expect(port("az1", "p1")?.[0]).toBe("");
    expect(port("az2", "p1")?.[0]).toBe("remote");

    await set({ chassis: "" });
    await settled();
    expect(binding("p1")?.slice(2, 3)).toEqual([""]);
    expect(port("az2", "p1")?.[0]).toBe("");
    expect(port("az2", "p1")?.[3]).not.toHaveProperty("requested-chassis");
  });

  it("wait for the zone that has their chassis", async () => {
    const { sandbox, binding, port, settled } = await startWithPorts({ name: "p1", chassis: "gw9" });
    expect(binding("p1")).toBeUndefined();
    expect(port("az1", "p1")).toBeUndefined();
    const add = ["chassis-add", "gw9", "geneve", "10.255.0.9"];
    await sandbox.run("ovn-sbctl", add, "az2");
    await settled();
    expect(binding("p1")?.[3]).toBe("az2");
    expect(port("az1", "p1")?.[0]).toBe("remote");
  });

  it("are released for a move to an absent chassis, but not for a restart, and keep their NB rows", async () => {
    const { sandbox, binding, set, settled, sbctl } = await startWithPorts({ name: "p1", chassis: "gw1" });
    const readRows = () =>
      Promise.all(
        (["az1.nb", "az2.nb"] as const).map((nb) =>
          selectRows(sandbox, nb, "Logical_Switch_Port", "_uuid,name,enabled"),
        ),
      );
    const before = await readRows();
    await sbctl("az1", "chassis-del", "gw1");
    await settled();
    expect(binding("p1")?.slice(2, 4)).toEqual(["gw1", "az1"]);

    await set({ chassis: "gw9" });
    await settled();
    expect(binding("p1")).toBeUndefined();
    // The missing row must not make az2 take the replaced switch for another tenant's.
    await writeDatabase(icNb, sandbox.icNb, (transaction, replica) => {
      for (const { _uuid, name, ports } of replica.table("Transit_Switch")) {
        transaction.delete("Transit_Switch", _uuid);
        transaction.insert("Transit_Switch", { name, ports });
      }
    });
    await settled();
    await sbctl("az2", "chassis-add", "gw9", "geneve", "10.255.0.9");
    await settled();
    expect(binding("p1")?.slice(2, 4)).toEqual(["gw9", "az2"]);
    expect(await readRows()).toEqual(before);
  });

  it("reference their router port if of type router, and their peer otherwise", async () => {
    const { port, set, settled, binding, inb } = await startWithPorts({
      name: "p1",
      type: "router",
      peer: "lrp9",
    });
    expect(port("az1", "p1")).toEqual([
      "router",
      [],
      null,
      { "interconn-tsp": "p1", "requested-tnl-key": P1_KEY, "router-port": "lrp9" },
    ]);
    await set({ type: "switch", peer: "other" });
    await settled();
    expect(port("az1", "p1")).toEqual([
      "switch",
      [],
      "other",
      { "interconn-tsp": "p1", "requested-tnl-key": P1_KEY },
    ]);
    await inb((transaction, replica) => {
      for (const row of replica.table("Transit_Switch"))
        transaction.update("Transit_Switch", row._uuid, { ports: [] });
    });
    await settled();
    expect(binding("p1")).toBeUndefined();
    expect(port("az1", "p1")).toBeUndefined();
    expect(port("az2", "p1")).toBeUndefined();
  });

  it("do not affect other ports and are restored after external changes", async () => {
    const { sandbox, port, settled, nbctl, add, binding } = await startWithPorts({ name: "p1" });
    const before = port("az2", "p1");
    await nbctl("az2", "lsp-del", "p1");
    await nbctl("az1", "lsp-set-type", "p1", "localnet");
    await settled();
    expect(port("az1", "p1")).toEqual(before);
    expect(port("az2", "p1")).toEqual(before);
    await sandbox.run("ovn-ic-sbctl", ["--all", "destroy", "Port_Binding"]);
    await settled();
    expect(binding("p1")).toBeDefined();
    // A transit switch port must not replace a CMS-created port that has the same name.
    await nbctl("az1", "lsp-add", "ls1", "mine");
    await add({ name: "mine" });
    await settled();
    expect(port("az1", "mine")?.[3]).toEqual({});
    expect(port("az2", "mine")?.[3]).toMatchObject({ "interconn-tsp": "mine" });
    expect((await selectRows(sandbox, "ic.sb", "Port_Binding", "logical_port")).flat()).toEqual([
      "mine",
      "p1",
      "ts1-az1",
      "ts1-az2",
    ]);
  });
});
