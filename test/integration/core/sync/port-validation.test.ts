import { describe, expect, it } from "vitest";
import { icNb } from "#core/schema/ic-nb";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import {
  createFakeRemoteZone,
  listRejectionReasons,
  listWarnings,
} from "#test/harness/zones/fake-remote-zone";
import {
  createTestController,
  selectRows,
  settle,
  startTwoZones,
  writeDatabase,
} from "#test/harness/zones/zones";

/** Returns the remote ports in az1. */
async function listRemotePorts({
  sandbox,
}: Pick<Awaited<ReturnType<typeof startTwoZones>>, "sandbox">): Promise<string[]> {
  const ports = await selectRows(sandbox, "az1.nb", "Logical_Switch_Port", "name,type");
  return ports.filter(([, type]) => type === "remote").map(([name]) => String(name));
}

describe("ports of other zones", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it("cannot use the name of a router port, gateway port or other SB port", async () => {
    const zones = await startTwoZones();
    const az9 = await createFakeRemoteZone(zones.sandbox);
    await zones.nbctl("az1", "lrp-add", "lr1", "lr1-taken", "aa:aa:aa:aa:01:55", "10.55.0.1/24");
    // Try the names of existing SB ports, and the names that northd reserves for gateway ports.
    for (const [n, name] of ["lr1-taken", "cr-lr1-ts1", "cr-lr1-taken", "cr-new", "fine"].entries())
      await az9.port(name, 20 + n);
    await zones.settled();
    expect(await listRemotePorts(zones)).toEqual(["cr-new", "fine", "ts1-az2"]);
    expect(listRejectionReasons(zones.az1).filter((reason) => reason === "port-name-taken")).toHaveLength(3);
    expect(listWarnings(zones.az1)).toEqual(
      expect.arrayContaining([
        "cannot create remote port lr1-taken on ts1: a router port has this name",
        expect.stringContaining(
          "cannot create remote port cr-lr1-taken on ts1: the name is reserved for the chassisredirect port",
        ),
      ]),
    );
    await zones.nbctl("az1", "lrp-del", "lr1-taken");
    await zones.settled();
    expect(await listRemotePorts(zones)).toEqual(["cr-lr1-taken", "cr-new", "fine", "lr1-taken", "ts1-az2"]);
    // A local router port takes precedence over a remote port with the same name, even if the router port is
    // created later.
    await zones.nbctl("az1", "lrp-add", "lr1", "fine", "aa:aa:aa:aa:01:56", "10.56.0.1/24");
    await zones.settled();
    expect(await listRemotePorts(zones)).toEqual(["cr-lr1-taken", "cr-new", "lr1-taken", "ts1-az2"]);
  });

  it("wait until a generated SB port with their name is deleted, but not for a leftover", async () => {
    const zones = await startTwoZones();
    const az9 = await createFakeRemoteZone(zones.sandbox);
    await zones.sandbox.processes.get("az1/northd")?.stop();
    const [datapath] = (await selectRows(zones.sandbox, "az1.sb", "Datapath_Binding", "_uuid")).flat();
    for (const [n, name] of ["mp-ls1-vm", "moves"].entries()) {
      const columns = [`logical_port=${name}`, `datapath=${datapath}`, `tunnel_key=${77 + n}`];
      await zones.sbctl("az1", "create", "Port_Binding", ...columns);
      await az9.port(name, 30 + n);
    }
    await settle(zones.sandbox, zones.az1, zones.az2);
    expect(await listRemotePorts(zones)).toEqual(["moves", "ts1-az2"]);
    expect(listRejectionReasons(zones.az1)).toEqual(["port-name-taken"]);
    await zones.sbctl("az1", "destroy", "Port_Binding", "mp-ls1-vm");
    await settle(zones.sandbox, zones.az1, zones.az2);
    expect(await listRemotePorts(zones)).toEqual(["moves", "mp-ls1-vm", "ts1-az2"]);
    await zones.sandbox.processes.get("az1/northd")?.start();
    await zones.settled();
    const bindings = await selectRows(zones.sandbox, "az1.sb", "Port_Binding", "logical_port,type");
    expect(bindings).toContainEqual(["moves", "remote"]);
  });

  it("are limited per zone, oldest first", async () => {
    const zones = await startTwoZones();
    const az9 = await createFakeRemoteZone(zones.sandbox);
    const listAz9Ports = async () => (await listRemotePorts(zones)).filter((name) => name !== "ts1-az2");
    for (const name of ["q", "m"]) await az9.port(name, name.charCodeAt(0));
    await zones.settled();
    await zones.nbctl("az1", "set", "NB_Global", ".", "options:ic-max-ports=2");
    for (const name of ["a", "z"]) await az9.port(name, name.charCodeAt(0));
    await zones.settled();
    expect(await listAz9Ports()).toEqual(["m", "q"]);
    expect(listRejectionReasons(zones.az1)).toEqual(Array(2).fill("too-many-ports ic-max-ports"));
    await zones.az1.close();
    const again = createTestController(zones.sandbox, "az1");
    again.start();
    await settle(zones.sandbox, again, zones.az2);
    expect(await listAz9Ports()).toEqual(["m", "q"]);
    await az9.deleteRow("Port_Binding", "logical_port", "m");
    await settle(zones.sandbox, again, zones.az2);
    expect(await listAz9Ports()).toHaveLength(2);
    expect(await listAz9Ports()).toContain("q");
    // If a remote port is deleted manually, the controller recreates it or creates the next eligible remote
    // port.
    await zones.nbctl("az1", "lsp-del", "q");
    await settle(zones.sandbox, again, zones.az2);
    expect(await listAz9Ports()).toHaveLength(2);
  });
});

describe("the quota slot of a port that becomes defined in IC-NB", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it("passes to another port of its zone", async () => {
    const zones = await startTwoZones({}, { schemas: writeNewestSchemas() });
    const az9 = await createFakeRemoteZone(zones.sandbox);
    await zones.nbctl("az1", "set", "NB_Global", ".", "options:ic-max-ports=1");
    for (const name of ["a", "b"]) await az9.port(name, name.charCodeAt(0));
    await zones.settled();
    expect(await listRemotePorts(zones)).toHaveLength(2);
    const [first = ""] = (await listRemotePorts(zones)).filter((name) => name !== "ts1-az2");
    await writeDatabase(icNb, zones.sandbox.icNb, (transaction, replica) => {
      const transitSwitch = replica.table("Transit_Switch").index(["name"]).get("ts1");
      const port = transaction.insert("Transit_Switch_Port", { name: first, type: "router", chassis: "gw9" });
      transaction.mutate("Transit_Switch", transitSwitch?._uuid ?? "", "ports", "insert", [port]);
    });
    await zones.settled();
    const ports = (await selectRows(zones.sandbox, "az1.nb", "Logical_Switch_Port", "name")).flat();
    expect(ports).toEqual(expect.arrayContaining(["a", "b"]));
  });
});

describe("ports defined in IC-NB", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it("cannot use the name of a port of the other kind or of a gateway port", async () => {
    const zones = await startTwoZones({}, { schemas: writeNewestSchemas() });
    // The installed ovn-ic-nbctl does not support these tables.
    await writeDatabase(icNb, zones.sandbox.icNb, (transaction, replica) => {
      const transitSwitch = replica.table("Transit_Switch").index(["name"]).get("ts1");
      for (const name of ["lr1-ls1", "cr-lr1-ls1", "tsp-fine"]) {
        const port = transaction.insert("Transit_Switch_Port", { name, type: "router" });
        transaction.mutate("Transit_Switch", transitSwitch?._uuid ?? "", "ports", "insert", [port]);
      }
      const ports = ["ls1-lr1", "cr-lr1-ts1", "trp-fine"].map((name) =>
        transaction.insert("Transit_Router_Port", {
          name,
          mac: "aa:aa:aa:aa:07:01",
          networks: ["10.99.0.1/24"],
          chassis: "gw1",
        }),
      );
      transaction.insert("Transit_Router", { name: "tr1", ports });
    });
    await zones.settled();
    const switchPorts = await selectRows(zones.sandbox, "az1.nb", "Logical_Switch_Port", "name");
    const routerPorts = await selectRows(zones.sandbox, "az1.nb", "Logical_Router_Port", "name");
    expect(switchPorts.flat()).toEqual(["ls1-lr1", "ts1-az1", "ts1-az2", "tsp-fine"]);
    expect(routerPorts.flat()).toEqual(["lr1-ls1", "lr1-ts1", "trp-fine"]);
    expect(listWarnings(zones.az1)).toEqual(
      expect.arrayContaining([
        "cannot create Transit_Switch_Port lr1-ls1: a router port has this name",
        expect.stringContaining("cannot create Transit_Switch_Port cr-lr1-ls1: the name is reserved"),
        "cannot create Transit_Router_Port ls1-lr1: a switch port has this name",
        expect.stringContaining("cannot create Transit_Router_Port cr-lr1-ts1: the name is reserved"),
      ]),
    );
  });
});
