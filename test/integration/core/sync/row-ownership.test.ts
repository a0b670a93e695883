/** External changes to a zone's IC-SB rows. */
import { describe, expect, it } from "vitest";
import { RejectionCounter } from "#commands/controller/rejection-counter";
import type { Diagnostic } from "#core/model/diagnostics/diagnostic";
import { icSb } from "#core/schema/ic-sb";
import { followTransactionLog } from "#test/harness/databases/transaction-log";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import {
  listAdvertisedRoutes,
  listLearnedRoutes,
  selectRows,
  startTwoZones,
  syncOnce,
  writeDatabase,
} from "#test/harness/zones/zones";

async function startObservedZones() {
  const warned: Diagnostic[] = [];
  const problems: string[] = [];
  const dropped = new RejectionCounter();
  const deployment = await startTwoZones({
    warn: (diagnostic) => warned.push(diagnostic),
    onProblem: ({ text }) => problems.push(text),
    explain: dropped.explain,
    observers: [dropped],
  });
  const { sandbox } = deployment;
  const global = (fill: Parameters<typeof writeDatabase<typeof icSb>>[2]) =>
    writeDatabase(icSb, sandbox.icSb, fill);
  const list = async () => ({
    zones: await selectRows(sandbox, "ic.sb", "Availability_Zone", "name,_uuid"),
    gateways: await selectRows(sandbox, "ic.sb", "Gateway", "name,_uuid,availability_zone"),
    ports: await selectRows(
      sandbox,
      "ic.sb",
      "Port_Binding",
      "logical_port,_uuid,availability_zone,tunnel_key",
    ),
    routes: await listAdvertisedRoutes(sandbox),
    learned: await Promise.all(["az1", "az2"].map((zone) => listLearnedRoutes(sandbox, zone))),
  });
  const warnings = (reason: string) =>
    warned.filter((diagnostic) => diagnostic.reason === reason).map(({ text }) => text);
  return { ...deployment, global, list, warned, warnings, problems, dropped };
}

describe("a zone's rows", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it("get the zone's name back after an external rename", async () => {
    const { sandbox, az1, az2, settled, nbctl, global, list, warned, warnings, problems, dropped } =
      await startObservedZones();
    const before = await list();
    const rename = (from: string, to: string) =>
      global((transaction, replica) => {
        for (const row of replica.table("Availability_Zone"))
          if (row.name === from) transaction.update("Availability_Zone", row._uuid, { name: to });
      });
    await rename("az1", "az9");
    await settled();
    expect(await list()).toEqual(before);
    expect(warnings("zone-renamed")[0]).toBe(
      `another client renamed this zone (Availability_Zone ${before.zones[0]?.[1]}) to az9: restoring the name az1 ` +
        "from NB_Global.name",
    );
    expect(dropped.counts.get("zone-renamed")).toBe(0);
    expect(problems).toEqual([]);

    // Renaming the zone in its own NB is not reported as a conflict. The new name is protected against
    // external changes, like the old name.
    warned.length = 0;
    await nbctl("az1", "set", "NB_Global", ".", "name=paris");
    await settled();
    await nbctl("az1", "set", "NB_Global", ".", "name=az1");
    await settled();
    expect(warned).toEqual([]);

    // Another client renames the zone's row and creates a new row with the old name. The controller must then
    // treat the old name as belonging to another zone.
    await global((transaction, replica) => {
      for (const row of replica.table("Availability_Zone"))
        if (row.name === "az1") transaction.update("Availability_Zone", row._uuid, { name: "az9" });
      transaction.insert("Availability_Zone", { name: "az1" });
    });
    await settled();
    expect(az1.view.zoneName).toBe("az9");
    expect(warnings("zone-name-taken")[0]).toMatch(
      /^another client renamed this zone from az1 to az9 and gave the old name to another zone; /,
    );
    await global((transaction, replica) => {
      for (const row of replica.table("Availability_Zone"))
        if (row.name === "az1") transaction.delete("Availability_Zone", row._uuid);
    });
    await settled();
    expect(await list()).toEqual(before);
    await Promise.all([az1.close(), az2.close()]);
    expect(await syncOnce(sandbox, "az1")).toEqual([]);
  });

  it("are reclaimed after reassignment to another zone", async () => {
    const { sandbox, az1, az2, settled, global, list, problems, dropped } = await startObservedZones();
    const before = await list();
    await global((transaction, replica) => {
      const zones = [...replica.table("Availability_Zone")];
      const [ownZone, otherZone] = ["az1", "az2"].map(
        (name) => zones.find((row) => row.name === name)?._uuid,
      );
      if (ownZone === undefined || otherZone === undefined) throw new Error("a zone is not registered");
      for (const row of replica.table("Gateway"))
        if (row.availability_zone === ownZone)
          transaction.update("Gateway", row._uuid, { availability_zone: otherZone, hostname: "theirs" });
      for (const row of replica.table("Port_Binding"))
        if (row.availability_zone === ownZone)
          transaction.update("Port_Binding", row._uuid, { availability_zone: otherZone });
    });
    await settled();
    // az1 reclaims its rows. At the same time, az2 deletes any gateway that has no chassis, so the two
    // controllers race.
    const after = await list();
    const named = ({ gateways, ports }: typeof after) => [
      gateways.map(([name, , zone]) => [name, zone]),
      ports.map(([name, , zone]) => [name, zone]),
    ];
    expect(named(after)).toEqual(named(before));
    expect(after.routes).toEqual(before.routes);
    expect(after.learned).toEqual(before.learned);
    expect(problems).toEqual([]);
    expect(dropped.counts.get("row-reassigned") ?? 0).toBe(0);
    await Promise.all([az1.close(), az2.close()]);
    expect(await syncOnce(sandbox, "az1")).toEqual([]);
  });

  it("stay with the zone when its name and gateways move to a new row together", async () => {
    const { az1, settled, nbctl, global, list, problems } = await startObservedZones();
    const before = await list();
    await global((transaction, replica) => {
      const ownZone = [...replica.table("Availability_Zone")].find((row) => row.name === "az1")?._uuid;
      if (ownZone === undefined) throw new Error("az1 is not registered");
      transaction.update("Availability_Zone", ownZone, { name: "az9" });
      const otherZone = transaction.insert("Availability_Zone", { name: "az1" });
      for (const row of replica.table("Gateway"))
        if (row.availability_zone === ownZone)
          transaction.update("Gateway", row._uuid, { availability_zone: otherZone });
    });
    await settled();
    const { zones, ...rest } = await list();
    expect(zones.map(([name]) => name).sort()).toEqual(["az1", "az2", "az9"]);
    const { zones: zonesBefore, ...restBefore } = before;
    expect(rest).toEqual(restBefore);
    // Later changes are still advertised.
    await nbctl("az1", "lr-route-add", "lr1", "172.16.0.0/16", "10.0.1.9");
    await settled();
    expect((await list()).learned[1]).toContain("172.16.0.0/16 169.254.100.1");
    await nbctl("az1", "lr-route-del", "lr1", "172.16.0.0/16");
    await global((transaction, replica) => {
      for (const row of replica.table("Availability_Zone"))
        if (row.name === "az1") transaction.delete("Availability_Zone", row._uuid);
    });
    await settled();
    expect((await list()).zones).toEqual(zonesBefore);
    expect(az1.view.zoneName).toBe("az1");
    expect(problems).toEqual([]);
  });

  it("are reclaimed in place from a zone without a controller, with backoff on repeats", async () => {
    const { sandbox, az1, az2, global, list, warnings, problems, dropped } = await startObservedZones();
    await az2.close();
    const before = await list();
    const log = followTransactionLog(sandbox.icSb);
    const give = () =>
      global((transaction, replica) => {
        const otherZone = [...replica.table("Availability_Zone")].find((row) => row.name === "az2")?._uuid;
        if (otherZone === undefined) throw new Error("az2 is not registered");
        for (const row of replica.table("Gateway"))
          if (row.name === "gw1") transaction.update("Gateway", row._uuid, { availability_zone: otherZone });
        for (const row of replica.table("Port_Binding"))
          if (row.logical_port === "ts1-az1")
            transaction.update("Port_Binding", row._uuid, { availability_zone: otherZone });
      });
    const isOurs = () =>
      az1.settled &&
      az1.view.icSbIndexes.gatewayByName.get("gw1")?.availability_zone === az1.view.zone &&
      az1.view.icSbIndexes.portByName.get("ts1-az1")?.availability_zone === az1.view.zone;
    const first = az1.written.length;
    await give();
    await az1.waitUntil(() => az1.written.length > first && isOurs(), AbortSignal.timeout(WAIT_TIMEOUT_MS));
    expect(await list()).toEqual(before);
    expect(warnings("row-reassigned").sort()).toEqual([
      "another client reassigned Gateway gw1 from this zone to zone az2: " +
        "reclaiming it because Chassis gw1 is local",
      "another client reassigned Port_Binding ts1-az1 from this zone to zone az2: " +
        "reclaiming it because the port is on ts1 in this zone",
    ]);
    expect(dropped.counts.get("row-reassigned")).toBe(0);
    // No route, gateway or port was withdrawn.
    const changed = log().flatMap((record) =>
      ["Route", "Gateway", "Port_Binding"].flatMap((table) => Object.values(record[table] ?? {})),
    );
    expect(changed.filter((row) => row === null)).toEqual([]);
    expect(log().filter((record) => record["Route"] !== undefined)).toEqual([]);

    for (let i = 0; i < 4; i++) {
      const written = az1.written.length;
      await give();
      await az1.waitUntil(
        () => az1.written.length > written && isOurs(),
        AbortSignal.timeout(WAIT_TIMEOUT_MS),
      );
    }
    expect(problems.some((text) => text.includes("keeps reverting"))).toBe(true);
    expect(await list()).toEqual(before);
  });
});
