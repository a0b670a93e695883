/** Sequence numbers used by `ovn-ic-nbctl --wait=sb`. */
import { describe, expect, it } from "vitest";
import { icNb } from "#core/schema/ic-nb";
import { icSb } from "#core/schema/ic-sb";
import { joinCtlCommands } from "#test/harness/command-line";
import { waitForReplicas } from "#test/harness/controllers";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { selectRows, startTwoZones, writeDatabase } from "#test/harness/zones/zones";

async function startZonesWithSequenceNumbers() {
  const deployment = await startTwoZones({}, { schemas: writeNewestSchemas() });
  const { sandbox, az1 } = deployment;
  const north = () => az1.view.icNb.IC_NB_Global.first();
  const south = () => az1.view.icSb.IC_SB_Global.first();
  const zones = () =>
    Object.fromEntries([...az1.view.icSb.Availability_Zone].map((zone) => [zone.name, zone.nb_ic_cfg]));
  /** Requests a sequence number, and creates a transit switch if a name is given. */
  const ask = (number: number | bigint, name?: string) =>
    writeDatabase(icNb, sandbox.icNb, (transaction, replica) => {
      for (const row of replica.table("IC_NB_Global"))
        transaction.update("IC_NB_Global", row._uuid, { nb_ic_cfg: number });
      if (name !== undefined) transaction.insert("Transit_Switch", { name });
    });
  const answered = async (number: number | bigint) => {
    await az1.waitUntil(() => north()?.sb_ic_cfg === number, AbortSignal.timeout(WAIT_TIMEOUT_MS));
    // IC-NB and IC-SB use separate connections, so an earlier IC-SB update may not have arrived yet.
    await waitForReplicas(az1);
  };
  return { ...deployment, north, south, zones, ask, answered };
}

describe("sequence numbers", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it("advance once all zones have applied a change", async () => {
    const { sandbox, south, zones, ask, answered, settled } = await startZonesWithSequenceNumbers();
    for (const [number, name] of [
      [1, "ts2"],
      [2, "ts3"],
      [2n ** 63n - 1n, "ts4"],
      [0, "ts5"],
    ] as const) {
      await ask(number, name);
      await answered(number);
      for (const zone of ["az1", "az2"]) {
        const config = await selectRows(sandbox, `${zone}.nb`, "Logical_Switch", "name,other_config");
        expect(config.find(([switchName]) => switchName === name)?.[1]).toHaveProperty("requested-tnl-key");
      }
      expect(zones()).toEqual({ az1: number, az2: number });
      expect(south()?.nb_ic_cfg).toBe(number);
    }
    await settled();
  });

  it("wait for an absent zone but not for repeatedly rejected changes", async () => {
    const { sandbox, az1, az2, zones, ask, answered, north, settled } = await startZonesWithSequenceNumbers();
    await writeDatabase(icSb, sandbox.icSb, (transaction) => {
      transaction.insert("Availability_Zone", { name: "az3" });
    });
    await ask(7);
    await az1.waitUntil(() => zones().az1 === 7 && zones().az2 === 7, AbortSignal.timeout(WAIT_TIMEOUT_MS));
    await settled();
    expect(north()?.sb_ic_cfg).toBe(0);
    await writeDatabase(icSb, sandbox.icSb, (transaction, replica) => {
      for (const row of replica.table("Availability_Zone"))
        if (row.name === "az3") transaction.delete("Availability_Zone", row._uuid);
    });
    await answered(7);

    // az2 cannot advertise its new gateway because az1's gateway has the same address.
    await sandbox.run("ovn-sbctl", ["chassis-add", "taken", "geneve", "10.255.0.99"], "az2");
    await sandbox.run(
      "ovn-sbctl",
      joinCtlCommands("chassis-add gw9 geneve 10.255.0.99", "set Chassis gw9 other_config:is-interconn=true"),
      "az1",
    );
    await az2.waitUntil(
      () => az2.view.icSbIndexes.gatewayByName.has("gw9"),
      AbortSignal.timeout(WAIT_TIMEOUT_MS),
    );
    await sandbox.run("ovn-sbctl", ["set", "Chassis", "taken", "other_config:is-interconn=true"], "az2");
    await az2.waitUntil(() => az2.scheduler.problems.length > 0, AbortSignal.timeout(WAIT_TIMEOUT_MS));
    await ask(8, "ts8");
    await answered(8);
    const names = async () => (await selectRows(sandbox, "az2.nb", "Logical_Switch", "name")).flat();
    expect(await names()).toContain("ts8");
    expect(az2.scheduler.problems).toHaveLength(1);
    expect(az2.settled).toBe(false);

    // Once the conflict is resolved, the zone applies the blocked change before it acknowledges the sequence
    // number.
    await sandbox.run("ovn-sbctl", ["chassis-del", "taken"], "az2");
    await ask(9);
    await answered(9);
    expect((await selectRows(sandbox, "az2.sb", "Chassis", "name")).flat()).toContain("gw9");
    await settled();
  });

  it("are reset for a zone that is ahead, and missing rows are created", async () => {
    const { sandbox, zones, ask, answered, settled } = await startZonesWithSequenceNumbers();
    await ask(3);
    await answered(3);
    await writeDatabase(icSb, sandbox.icSb, (transaction, replica) => {
      for (const row of replica.table("Availability_Zone"))
        transaction.update("Availability_Zone", row._uuid, { nb_ic_cfg: 99 });
    });
    await settled();
    expect(zones()).toEqual({ az1: 3, az2: 3 });
    await writeDatabase(icNb, sandbox.icNb, (transaction, replica) => {
      for (const row of replica.table("IC_NB_Global")) transaction.delete("IC_NB_Global", row._uuid);
    });
    await writeDatabase(icSb, sandbox.icSb, (transaction, replica) => {
      for (const row of replica.table("IC_SB_Global")) transaction.delete("IC_SB_Global", row._uuid);
    });
    await settled();
    await ask(4);
    await answered(4);
    expect(zones()).toEqual({ az1: 4, az2: 4 });
  });
});
