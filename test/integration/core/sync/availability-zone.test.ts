import { describe, expect, it } from "vitest";
import type { Diagnostic } from "#core/model/diagnostics/diagnostic";
import type { Sandbox } from "#sandbox/index";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import type { TestController } from "#test/harness/zones/zones";
import {
  createTestController,
  listAdvertisedRoutes,
  listLearnedRoutes,
  selectRows,
  settle,
  startTestSandbox,
  startTwoZones,
} from "#test/harness/zones/zones";

/** Returns the IC-SB rows of all zones. */
async function readIcRows(sandbox: Sandbox) {
  const list = (table: string, columns: string) => selectRows(sandbox, "ic.sb", table, columns);
  return {
    zones: await list("Availability_Zone", "name,_uuid"),
    gateways: await list("Gateway", "name,_uuid,availability_zone"),
    ports: await list("Port_Binding", "logical_port,_uuid,availability_zone,tunnel_key"),
    routes: await list("Route", "ip_prefix,_uuid,availability_zone"),
  };
}

describe("the availability zone", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it("keeps its row and dependent rows when renamed", async () => {
    const { sandbox, settled, nbctl, az1 } = await startTwoZones();
    const [before] = await selectRows(sandbox, "ic.sb", "Availability_Zone", "name,_uuid");
    const ports = await selectRows(sandbox, "ic.sb", "Port_Binding", "_uuid,logical_port,availability_zone");
    const written = az1.written.length;
    await nbctl("az1", "set", "NB_Global", ".", "name=paris");
    await settled();
    const zonesNow = await selectRows(sandbox, "ic.sb", "Availability_Zone", "name,_uuid");
    expect(zonesNow.find(([name]) => name === "paris")?.[1]).toBe(before?.[1]);
    expect(
      await selectRows(sandbox, "ic.sb", "Port_Binding", "_uuid,logical_port,availability_zone"),
    ).toEqual(ports);
    expect(az1.written.length - written).toBe(1);
  });

  it("is deleted with its rows when its name is cleared, and registers again when it is set", async () => {
    const { sandbox, settled, nbctl } = await startTwoZones();
    await nbctl("az1", "set", "NB_Global", ".", 'name=""');
    await settled();
    expect((await selectRows(sandbox, "ic.sb", "Availability_Zone", "name")).flat()).toEqual(["az2"]);
    expect((await selectRows(sandbox, "ic.sb", "Gateway", "name")).flat()).toEqual(["gw2"]);
    expect((await selectRows(sandbox, "ic.sb", "Port_Binding", "logical_port")).flat()).toEqual(["ts1-az2"]);
    expect(await listAdvertisedRoutes(sandbox)).toEqual(["10.0.2.1/24 169.254.100.2 connected"]);
    expect(await listLearnedRoutes(sandbox, "az2")).toEqual([]);
    await nbctl("az1", "set", "NB_Global", ".", "name=az1");
    await settled();
    expect(await listLearnedRoutes(sandbox, "az2")).toEqual(["10.0.1.1/24 169.254.100.1"]);
    expect(await listLearnedRoutes(sandbox, "az1")).toEqual(["10.0.2.1/24 169.254.100.2"]);
  });

  it("keeps its old name until another zone releases the new one", async () => {
    const warned: string[] = [];
    const warn = ({ reason, text }: Diagnostic) => warned.push(`${reason}: ${text}`);
    const { sandbox, settled, nbctl } = await startTwoZones({ warn });
    const before = await readIcRows(sandbox);
    const learned = await Promise.all(["az1", "az2"].map((zone) => listLearnedRoutes(sandbox, zone)));
    await nbctl("az1", "set", "NB_Global", ".", "name=az2");
    await settled();
    // Trigger another write after the rejected rename.
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
    await settled();
    await sandbox.run("ovn-ic-nbctl", ["ts-del", "ts2"]);
    await settled();
    expect(await readIcRows(sandbox)).toEqual(before);
    expect(await Promise.all(["az1", "az2"].map((zone) => listLearnedRoutes(sandbox, zone)))).toEqual(
      learned,
    );
    const [ownZone, otherZone] = before.zones;
    expect(warned.join("\n")).toMatch(
      new RegExp(
        `zone-name-taken: .*another zone .*${otherZone?.[1]}` +
          `.*remains az1 \\(Availability_Zone ${ownZone?.[1]}`,
      ),
    );

    // The other zone releases the name.
    await nbctl("az2", "set", "NB_Global", ".", "name=oslo");
    await settled();
    const renamed = [
      ["az2", ownZone?.[1]],
      ["oslo", otherZone?.[1]],
    ];
    expect(await readIcRows(sandbox)).toEqual({ ...before, zones: renamed });

    // Rename az1 to the other zone's new name. Then restore the original names of both zones.
    await nbctl("az1", "set", "NB_Global", ".", "name=oslo");
    await settled();
    await nbctl("az1", "set", "NB_Global", ".", "name=az1");
    await nbctl("az2", "set", "NB_Global", ".", "name=az2");
    await settled();
    expect(await readIcRows(sandbox)).toEqual(before);
    expect(await Promise.all(["az1", "az2"].map((zone) => listLearnedRoutes(sandbox, zone)))).toEqual(
      learned,
    );
  });

  it("does not adopt another zone's row after an offline rename to that name", async () => {
    const { sandbox, az1, az2, nbctl, sbctl } = await startTwoZones();
    await az1.close();
    await nbctl("az1", "set", "NB_Global", ".", "name=az2");
    const again = createTestController(sandbox, "az1");
    again.start();
    await settle(sandbox, again, az2);
    expect(again.view.zone).toBeNull();
    await sbctl("az2", "chassis-del", "gw2");
    await settle(sandbox, again, az2);
    const before = await readIcRows(sandbox);
    await nbctl("az1", "set", "NB_Global", ".", "options:any=thing");
    await settle(sandbox, again, az2);
    expect(again.view.zone).toBeNull();
    expect(await readIcRows(sandbox)).toEqual(before);
    expect(again.written).toEqual([]);
    await nbctl("az1", "set", "NB_Global", ".", "name=az1");
    await settle(sandbox, again, az2);
    expect(again.view.zoneName).toBe("az1");
  });

  it("recovers when an offline rename is reverted", async () => {
    const { sandbox, az1, az2, nbctl } = await startTwoZones();
    const before = await readIcRows(sandbox);
    await az1.close();
    await nbctl("az1", "set", "NB_Global", ".", "name=oslo");
    const again = createTestController(sandbox, "az1");
    again.start();
    await settle(sandbox, again, az2);
    await nbctl("az1", "set", "NB_Global", ".", "name=az1");
    await settle(sandbox, again, az2);
    expect(again.view.zoneName).toBe("az1");
    const { zones: _, ...after } = await readIcRows(sandbox);
    expect(after).toEqual({ gateways: before.gateways, ports: before.ports, routes: before.routes });
    expect(await listLearnedRoutes(sandbox, "az1")).toEqual(["10.0.2.1/24 169.254.100.2"]);
  });

  it("still processes withdrawals after an offline rename", async () => {
    const { sandbox, az1, az2, nbctl } = await startTwoZones();
    await nbctl("az2", "lr-route-add", "lr1", "172.16.0.0/16", "10.0.2.9");
    await settle(sandbox, az1, az2);
    await az1.close();
    await nbctl("az1", "set", "NB_Global", ".", "name=oslo");
    const again = createTestController(sandbox, "az1");
    again.start();
    await settle(sandbox, again, az2);
    expect(await listLearnedRoutes(sandbox, "az1")).toContain("172.16.0.0/16 169.254.100.2");
    await nbctl("az2", "lr-route-del", "lr1", "172.16.0.0/16");
    await nbctl("az2", "lr-route-add", "lr1", "172.17.0.0/16", "10.0.2.9");
    await settle(sandbox, again, az2);
    expect(await listLearnedRoutes(sandbox, "az1")).toEqual([
      "10.0.2.1/24 169.254.100.2",
      "172.17.0.0/16 169.254.100.2",
    ]);
  });

  it("does nothing without a name", async () => {
    const sandbox = await startTestSandbox({ azs: ["az1"] });
    await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", 'name=""'], "az1");
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
    const az1 = createTestController(sandbox, "az1");
    az1.start();
    await settle(sandbox, az1);
    expect(az1.written).toEqual([]);
  });
});

describe("servers of different releases", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it("are queried only for supported columns, and disabled features are logged once", async () => {
    const output: string[] = [];
    const { sandbox, az1, settled } = await startTwoZones({
      onFeaturesDisabled: (features) => output.push(...features),
    });
    expect(output[0]).toMatch(/^transit routers are disabled: OVN_IC_Northbound \S+ has no Transit_Router$/);
    expect(output).toHaveLength(new Set(output).size);
    const before = output.length;
    const server = sandbox.processes.get("ic-sb");
    await server?.stop();
    await server?.start();
    await az1.waitUntil(() => az1.state === "active", AbortSignal.timeout(WAIT_TIMEOUT_MS));
    await settled();
    expect(output).toHaveLength(before);

    output.length = 0;
    await startTwoZones(
      { onFeaturesDisabled: (features) => output.push(...features) },
      { schemas: writeNewestSchemas() },
    );
    expect(output).toEqual([]);
  });
});

/**
 * Lets an idle controller request the IC-SB lock first, and then checks that the controller of another zone
 * acquires the lock.
 */
async function expectLockReleased(sandbox: Sandbox, first: TestController): Promise<void> {
  first.start();
  const lock = first.connections.icSb.client.lock("ovn_ic_sb");
  await expect.poll(() => lock.held, { timeout: WAIT_TIMEOUT_MS }).toBe(true);
  const az2 = createTestController(sandbox, "az2");
  az2.start();
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  await az2.waitUntil(
    () => az2.view.icSbIndexes.datapathBySwitch.has("ts1"),
    AbortSignal.timeout(WAIT_TIMEOUT_MS),
  );
  expect(lock.held).toBe(false);
}

describe("two instances for one zone", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it("the standby takes over when the active instance stops", async () => {
    const sandbox = await startTestSandbox({ azs: ["az1"] });
    const first = createTestController(sandbox, "az1");
    first.start();
    await settle(sandbox, first);
    const second = createTestController(sandbox, "az1");
    second.start();
    await second.waitUntil(() => second.state === "standby", AbortSignal.timeout(WAIT_TIMEOUT_MS));
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
    await settle(sandbox, first);
    expect(second.written).toEqual([]);
    await first.close();
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
    await second.waitUntil(() => second.state === "active", AbortSignal.timeout(WAIT_TIMEOUT_MS));
    await settle(sandbox, second);
    const keys = await selectRows(sandbox, "ic.sb", "Datapath_Binding", "transit_switch,tunnel_key");
    expect(keys).toEqual([
      ["ts1", 16711682],
      ["ts2", 16711683],
    ]);
  });

  it.each(["nb", "sb", "icNb"] as const)(
    "a controller without %s does not hold the IC-SB lock",
    async (name) => {
      const sandbox = await startTestSandbox();
      const place = sandbox.azs.get("az1");
      if (place === undefined) throw new Error("no zone az1");
      const remotes = { nb: place.nb, sb: place.sb, icNb: sandbox.icNb, icSb: sandbox.icSb };
      const crippled = createTestController(sandbox, "az1", {
        remotes: { ...remotes, [name]: "unix:/nonexistent" },
      });
      await expectLockReleased(sandbox, crippled);
    },
  );

  it("an unnamed zone does not hold the IC-SB lock", async () => {
    const sandbox = await startTestSandbox();
    await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", 'name=""'], "az1");
    const nameless = createTestController(sandbox, "az1");
    await expectLockReleased(sandbox, nameless);
  });

  it("a standby does not hold the IC-SB lock", async () => {
    const sandbox = await startTestSandbox();
    const first = createTestController(sandbox, "az1");
    first.start();
    await settle(sandbox, first);
    const standby = createTestController(sandbox, "az1");
    const az2 = createTestController(sandbox, "az2");
    standby.start();
    await standby.waitUntil(() => standby.state === "standby", AbortSignal.timeout(WAIT_TIMEOUT_MS));
    az2.start();
    await settle(sandbox, first, az2);
    // Stop the controller that holds the IC-SB lock. If the standby controller were ahead of az2 in the lock
    // queue, it would acquire the lock but write nothing.
    await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", 'name=""'], "az1");
    await settle(sandbox, first, az2);
    await first.close();
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
    await az2.waitUntil(
      () => az2.view.icSbIndexes.datapathBySwitch.has("ts1") || az2.view.leader,
      AbortSignal.timeout(WAIT_TIMEOUT_MS),
    );
    await settle(sandbox, az2);
    expect(await selectRows(sandbox, "ic.sb", "Datapath_Binding", "transit_switch")).toHaveLength(1);
  });
});
