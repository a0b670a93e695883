/** Tests service monitors across zones. The installed schemas are too old for this feature. */
import { describe, expect, it } from "vitest";
import { icSb } from "#core/schema/ic-sb";
import { sb } from "#core/schema/sb";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import type { TestController } from "#test/harness/zones/zones";
import {
  createTestController,
  settle,
  startTestSandbox,
  syncOnce,
  writeDatabase,
} from "#test/harness/zones/zones";

const MONITOR = {
  type: "load-balancer",
  ip: "10.0.2.5",
  port: 80,
  protocol: "tcp",
  src_ip: "10.0.2.254",
  logical_port: "vm2",
} as const;

/**
 * az1 requests a monitor for a backend in az2. northd is not running because the installed version deletes
 * monitors that it did not create.
 */
async function startWithServiceMonitor() {
  const sandbox = await startTestSandbox({ northd: false, schemas: writeNewestSchemas() });
  const [az1, az2] = [createTestController(sandbox, "az1"), createTestController(sandbox, "az2")];
  az1.start();
  az2.start();
  const southbound = (zone: string, fill: Parameters<typeof writeDatabase<typeof sb>>[2]) =>
    writeDatabase(sb, sandbox.azs.get(zone)?.sb ?? "", fill);
  for (const [zone, key] of [
    ["az1", 1],
    ["az2", 2],
  ] as const) {
    await southbound(zone, (transaction, replica) => {
      const options = { svc_monitor_mac: `0a:00:00:00:00:0${key}` };
      const [global] = [...replica.table("SB_Global")];
      if (global === undefined) transaction.insert("SB_Global", { options });
      else transaction.update("SB_Global", global._uuid, { options });
      transaction.insert("Datapath_Binding", { tunnel_key: 1 });
      const encaps = [transaction.insert("Encap", { type: "geneve", ip: `10.255.0.${key}` })];
      transaction.insert("Chassis", { name: `gw${key}`, encaps });
    });
  }
  const bind = (chassis: string | null) =>
    southbound("az2", (transaction, replica) => {
      const uuid = [...replica.table("Chassis")].find(({ name }) => name === chassis)?._uuid ?? null;
      const port = [...replica.table("Port_Binding")].find(({ logical_port }) => logical_port === "vm2");
      const [datapath] = [...replica.table("Datapath_Binding")];
      if (datapath === undefined) throw new Error("no datapath");
      const columns = { logical_port: "vm2", datapath: datapath._uuid, tunnel_key: 1, up: true };
      if (port === undefined) transaction.insert("Port_Binding", { ...columns, chassis: uuid });
      else transaction.update("Port_Binding", port._uuid, { chassis: uuid });
    });
  await bind(null);
  await southbound("az1", (transaction) => {
    const options = { "az-name": "az2", interval: "5" };
    transaction.insert("Service_Monitor", { ...MONITOR, remote: true, options });
  });
  const settled = () => settle(sandbox, az1, az2);
  await settled();
  const nbctl = (zone: string, ...args: string[]) => sandbox.run("ovn-nbctl", args, zone);
  return { sandbox, az1, az2, settled, southbound, nbctl, bind };
}

function listIcMonitors(zone: TestController) {
  return [...zone.view.icSb.Service_Monitor].map((row) => [
    `${row.source_availability_zone} → ${row.target_availability_zone}`,
    row.logical_port,
    Object.fromEntries(row.options),
    row.status,
  ]);
}

function listLocalMonitors(zone: TestController) {
  return [...zone.view.sb.Service_Monitor].map((row) => [
    row.logical_port,
    row.ic_learned,
    row.chassis_name,
    Object.fromEntries(row.options),
    row.status,
  ]);
}

const OPTIONS = { "az-name": "az2", interval: "5" };

describe("service monitors", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it("propagate to the backend's zone and return its health status", async () => {
    const { sandbox, az1, az2, settled, southbound, bind } = await startWithServiceMonitor();
    expect(listIcMonitors(az1)).toEqual([["az1 → az2", "vm2", OPTIONS, null]]);
    expect([...az1.view.icSb.Service_Monitor][0]).toMatchObject({ ...MONITOR, src_mac: "0a:00:00:00:00:01" });
    expect(listLocalMonitors(az2)).toEqual([["vm2", true, "", OPTIONS, null]]);
    expect([...az2.view.sb.Service_Monitor][0]).toMatchObject({ ...MONITOR, src_mac: "0a:00:00:00:00:02" });

    await bind("gw2");
    await southbound("az2", (transaction, replica) => {
      for (const row of replica.table("Service_Monitor"))
        transaction.update("Service_Monitor", row._uuid, { status: "offline" });
    });
    await settled();
    expect(listLocalMonitors(az2)).toEqual([["vm2", true, "gw2", OPTIONS, "offline"]]);
    expect(listIcMonitors(az1)).toEqual([["az1 → az2", "vm2", OPTIONS, "offline"]]);
    expect(listLocalMonitors(az1)).toEqual([["vm2", false, "", OPTIONS, "offline"]]);

    await southbound("az1", (transaction, replica) => {
      for (const row of replica.table("Service_Monitor"))
        transaction.setKey("Service_Monitor", row._uuid, "options", "interval", "9");
    });
    await settled();
    expect(listLocalMonitors(az2)[0]?.[3]).toEqual({ ...OPTIONS, interval: "9" });
    await Promise.all([az1.close(), az2.close()]);
    expect([...(await syncOnce(sandbox, "az1")), ...(await syncOnce(sandbox, "az2"))]).toEqual([]);
  });

  it("copy an empty status unless ic-strict is set", async () => {
    const { sandbox, az1, az2, settled, southbound } = await startWithServiceMonitor();
    const status = (zone: string, value: "offline" | "online" | null) =>
      southbound(zone, (transaction, replica) => {
        for (const row of replica.table("Service_Monitor"))
          transaction.update("Service_Monitor", row._uuid, { status: value });
      });
    await status("az1", "offline");
    await settled();
    expect(listLocalMonitors(az1)[0]?.[4]).toBeNull();
    await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", "options:ic-strict=true"], "az1");
    await settled();
    await status("az1", "offline");
    await settled();
    expect(listIcMonitors(az1)[0]?.[3]).toBeNull();
    expect(listLocalMonitors(az1)[0]?.[4]).toBe("offline");
    await status("az2", "online");
    await settled();
    expect(listLocalMonitors(az1)[0]?.[4]).toBe("online");
    // Simulate a restart of northd in az2. The restart clears the status. In strict mode, az1 keeps the last
    // known status.
    await status("az2", null);
    await settled();
    expect(listLocalMonitors(az2)[0]?.[4]).toBeNull();
    expect(listLocalMonitors(az1)[0]?.[4]).toBe("online");
    await sandbox.run("ovn-nbctl", ["remove", "NB_Global", ".", "options", "ic-strict"], "az1");
    await settled();
    expect(listLocalMonitors(az1)[0]?.[4]).toBeNull();
  });

  it("report a stopped backend as offline only while its port is unbound, with the daemon and with sync", async () => {
    const { sandbox, az1, az2, settled, southbound, bind } = await startWithServiceMonitor();
    const reportProbe = (status: "online" | "offline") =>
      southbound("az2", (transaction, replica) => {
        for (const row of replica.table("Service_Monitor"))
          transaction.update("Service_Monitor", row._uuid, { status });
      });
    const setAdditionalChassis = (...names: string[]) =>
      southbound("az2", (transaction, replica) => {
        const uuids = [...replica.table("Chassis")].flatMap((row) =>
          names.includes(row.name) ? row._uuid : [],
        );
        for (const row of replica.table("Port_Binding"))
          transaction.update("Port_Binding", row._uuid, { additional_chassis: uuids });
      });
    const deletePort = () =>
      southbound("az2", (transaction, replica) => {
        for (const row of replica.table("Port_Binding")) transaction.delete("Port_Binding", row._uuid);
      });
    const steps = [
      [() => reportProbe("online"), "online"],
      // ovn-controller restarts.
      [() => bind(null), "offline"],
      [() => bind("gw2"), "online"],
      // The VM migrates.
      [() => setAdditionalChassis("gw2"), "online"],
      [() => bind(null), "online"],
      [() => bind("gw2"), "online"],
      [() => setAdditionalChassis(), "online"],
      // The VM is recreated, and its service does not start.
      [deletePort, "offline"],
      [() => bind(null), "offline"],
      [() => bind("gw2"), "online"],
      [() => reportProbe("offline"), "offline"],
      // A restart of ovn-controller does not hide the failure.
      [() => bind(null), "offline"],
      [() => bind("gw2"), "offline"],
    ] as const;
    const runSteps = async (reconcile: () => Promise<unknown>) => {
      for (const [index, [change, status]] of steps.entries()) {
        await change();
        await reconcile();
        expect(listLocalMonitors(az1)[0]?.[4], `step ${index}`).toBe(status);
      }
    };
    await bind("gw2");
    await runSteps(settled);
    await az2.close();
    await runSteps(async () => {
      await syncOnce(sandbox, "az2");
      await settle(sandbox, az1);
    });
  });

  it("are deleted with a port that was never bound, or with their request", async () => {
    const { az1, az2, settled, southbound, bind } = await startWithServiceMonitor();
    await southbound("az2", (transaction, replica) => {
      for (const row of replica.table("Port_Binding")) transaction.delete("Port_Binding", row._uuid);
    });
    await settled();
    expect(listLocalMonitors(az2)).toEqual([]);
    expect(listIcMonitors(az1)).toHaveLength(1);
    await bind(null);
    await settled();
    expect(listLocalMonitors(az2)).toHaveLength(1);
    await southbound("az1", (transaction, replica) => {
      for (const row of replica.table("Service_Monitor")) transaction.delete("Service_Monitor", row._uuid);
    });
    await settled();
    expect(listIcMonitors(az1)).toEqual([]);
    expect(listLocalMonitors(az2)).toEqual([]);
  });

  it("created by the local northd are not modified, and deleted copies are restored", async () => {
    const { sandbox, az1, az2, settled, southbound } = await startWithServiceMonitor();
    await southbound("az2", (transaction, replica) => {
      for (const row of replica.table("Service_Monitor"))
        transaction.update("Service_Monitor", row._uuid, { ic_learned: false, status: "online" });
    });
    await settled();
    expect(listLocalMonitors(az2)).toEqual([["vm2", false, "", OPTIONS, "online"]]);
    expect(listLocalMonitors(az1)[0]?.[4]).toBe("online");
    await writeDatabase(icSb, sandbox.icSb, (transaction, replica) => {
      for (const row of replica.table("Service_Monitor")) transaction.delete("Service_Monitor", row._uuid);
    });
    await settled();
    expect(listIcMonitors(az1)).toEqual([["az1 → az2", "vm2", OPTIONS, "online"]]);
    // No zone has this name, so the monitor is never learned.
    await southbound("az1", (transaction, replica) => {
      for (const row of replica.table("Service_Monitor"))
        transaction.setKey("Service_Monitor", row._uuid, "options", "az-name", "az1");
    });
    await settled();
    expect(listIcMonitors(az1)).toEqual([]);
  });

  it("follow the zone's name", async () => {
    const { az1, az2, settled, nbctl } = await startWithServiceMonitor();
    const [before] = [...az1.view.icSb.Service_Monitor];
    await nbctl("az1", "set", "NB_Global", ".", "name=paris");
    await settled();
    expect(listIcMonitors(az1)).toEqual([["paris → az2", "vm2", OPTIONS, null]]);
    expect(before && az1.view.icSb.Service_Monitor.get(before._uuid)).toBeDefined();
    expect(listLocalMonitors(az2)).toHaveLength(1);
    await nbctl("az1", "set", "NB_Global", ".", 'name=""');
    await settled();
    expect(listIcMonitors(az1)).toEqual([]);
    expect(listLocalMonitors(az2)).toEqual([]);
  });
});
