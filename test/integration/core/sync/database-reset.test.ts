import { describe, expect, it } from "vitest";
import type { Diagnostic } from "#core/model/diagnostics/diagnostic";
import { IC_NB_RESET_REASON } from "#core/model/recovery/ic-database-reset";
import { icNb } from "#core/schema/ic-nb";
import type { Controller } from "#core/sync/controller/controller";
import type { Sandbox } from "#sandbox/index";
import { backUpOnline, resetDatabase } from "#test/harness/databases/reset";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import {
  attachToSwitch,
  createTestController,
  listLearnedRoutes,
  selectRows,
  settle,
  startTwoZones,
  syncOnce,
  writeDatabase,
} from "#test/harness/zones/zones";

/** Returns a zone's interconnection state, including rows that controllers cannot recreate. */
async function readZoneState(sandbox: Sandbox, zone: string) {
  return {
    switches: (await selectRows(sandbox, `${zone}.nb`, "Logical_Switch", "name")).flat(),
    ports: (await selectRows(sandbox, `${zone}.nb`, "Logical_Switch_Port", "name,options")).sort(),
    routes: await listLearnedRoutes(sandbox, zone),
  };
}

/** Records subsequent deletions in a zone. */
function recordDeletions(controller: Controller): string[] {
  const lost: string[] = [];
  for (const name of ["nb", "sb"] as const)
    controller.connections[name].replica.subscribe((changes) => {
      for (const { table, new: now } of changes) if (now === null) lost.push(`${name} ${table}`);
    });
  return lost;
}

describe("an IC-NB reset", { timeout: 3 * WAIT_TIMEOUT_MS }, () => {
  const held = (controller: Controller) =>
    controller.waitUntil(
      () => controller.scheduler.isBlocked && controller.stuck,
      AbortSignal.timeout(WAIT_TIMEOUT_MS),
    );

  it("does not delete transit switches, and sync resumes once they are recreated", async () => {
    const warned: string[] = [];
    const warn = ({ reason, text }: Diagnostic) => {
      if (reason === IC_NB_RESET_REASON) warned.push(text);
    };
    const { sandbox, az1, az2 } = await startTwoZones({ warn });
    const before = [await readZoneState(sandbox, "az1"), await readZoneState(sandbox, "az2")];
    const lost = recordDeletions(az2);
    await Promise.all([resetDatabase(sandbox, "nb"), resetDatabase(sandbox, "sb")]);
    await Promise.all([held(az1), held(az2)]);
    expect([await readZoneState(sandbox, "az1"), await readZoneState(sandbox, "az2")]).toEqual(before);
    expect(warned[0]).toMatch(
      /lacks this zone's transit switch ts1: synchronization is suspended, except for gateway failover.*ovn-ic-nbctl ts-add ts1\./,
    );

    // A newly started controller also suspends its writes.
    await az1.close();
    const restarted = createTestController(sandbox, "az1");
    restarted.start();
    await held(restarted);
    expect(restarted.written).toEqual([]);

    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
    await settle(sandbox, restarted, az2);
    expect([await readZoneState(sandbox, "az1"), await readZoneState(sandbox, "az2")]).toEqual(before);
    expect(lost).toEqual([]);

    // The zones now accept the new IC-NB. Deleting a transit switch from IC-NB therefore deletes the
    // corresponding logical switch, as it did before the reset.
    await sandbox.run("ovn-ic-nbctl", ["ts-del", "ts1"]);
    await settle(sandbox, restarted, az2);
    expect((await readZoneState(sandbox, "az1")).switches).toEqual(["ls1"]);
  });

  it("does not delete transit router ports while they are being recreated", async () => {
    const { sandbox, az1, az2, settled, nbctl } = await startTwoZones({}, { schemas: writeNewestSchemas() });
    const addRouter = () =>
      writeDatabase(icNb, sandbox.icNb, (transaction) =>
        transaction.insert("Transit_Router", { name: "tr1" }),
      );
    const addPort = () =>
      writeDatabase(icNb, sandbox.icNb, (transaction, replica) => {
        for (const { _uuid: router } of replica.table("Transit_Router")) {
          const port = transaction.insert("Transit_Router_Port", {
            name: "trp1",
            mac: "aa:aa:aa:00:00:01",
            networks: ["10.99.0.1/24"],
            chassis: "gw1",
            tr_uuid: router,
          });
          transaction.mutate("Transit_Router", router, "ports", "insert", [port]);
        }
      });
    const ports = () => selectRows(sandbox, "az2.nb", "Logical_Router_Port", "_uuid,name,options");
    await addRouter();
    await addPort();
    await settled();
    await nbctl("az2", "lrp-add", "tr1", "own", "aa:aa:aa:00:00:02", "10.98.0.1/24");
    await settled();
    const before = await ports();
    expect(before.map(([, name]) => name)).toContain("trp1");
    await resetDatabase(sandbox, "nb");
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
    await addRouter();
    const all = (controller: Controller) =>
      controller.view.icNb.Transit_Router.size === 1 && (controller.settled || controller.stuck);
    await Promise.all(
      [az1, az2].map((controller) =>
        controller.waitUntil(() => all(controller), AbortSignal.timeout(WAIT_TIMEOUT_MS)),
      ),
    );
    expect(await ports()).toEqual(before);
    await addPort();
    await settled();
    expect(await ports()).toEqual(before);
  });

  it("suspends both zones if one has a port on a switch that a restore drops", async () => {
    const { sandbox, az1, az2, settled, nbctl } = await startTwoZones();
    const restore = await backUpOnline(sandbox, "nb");
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2", "--", "ts-add", "unused"]);
    await settled();
    await attachToSwitch(sandbox, "az2", 2, "ts2");
    await settled();
    await restore();
    await Promise.all([held(az1), held(az2)]);
    for (const zone of [az1, az2])
      expect(zone.blockedReason?.text).toContain("lacks this zone's transit switch ts2:");
    expect((await readZoneState(sandbox, "az1")).switches).toEqual(["ls1", "ts1", "ts2", "unused"]);

    await nbctl("az2", "lr-route-add", "lr1", "10.99.0.0/24", "10.0.2.9");
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
    await settled();
    expect((await readZoneState(sandbox, "az1")).switches).toEqual(["ls1", "ts1", "ts2"]);
    expect(await listLearnedRoutes(sandbox, "az1")).toContain("10.99.0.0/24 169.254.100.2");
  });

  it("keeps the tunnel key of a dropped switch that the leader has never seen", async () => {
    const { sandbox, az1, az2 } = await startTwoZones();
    const listKeys = () => selectRows(sandbox, "ic.sb", "Datapath_Binding", "transit_switch,tunnel_key");
    const restore = await backUpOnline(sandbox, "nb");
    await az1.close();
    await az2.waitUntil(() => az2.view.leader, AbortSignal.timeout(WAIT_TIMEOUT_MS));
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
    await settle(sandbox, az2);
    await attachToSwitch(sandbox, "az2", 2, "ts2");
    await settle(sandbox, az2);
    const keys = await listKeys();
    await az2.close();
    await restore();
    await syncOnce(sandbox, "az1");
    expect(await listKeys()).toEqual(keys);

    await sandbox.run("ovn-ic-sbctl", ["--all", "destroy", "Port_Binding"]);
    await syncOnce(sandbox, "az1");
    expect((await listKeys()).map(([name]) => name)).toEqual(["ts1"]);
  });

  it("deletes transit switches after explicit confirmation", async () => {
    const { sandbox, az1, az2, nbctl } = await startTwoZones();
    await resetDatabase(sandbox, "nb");
    await Promise.all([held(az1), held(az2)]);
    await nbctl("az1", "set", "NB_Global", ".", "external_ids:interconn-nb=accept");
    await settle(sandbox, az1);
    expect((await readZoneState(sandbox, "az1")).switches).toEqual(["ls1"]);
    expect((await readZoneState(sandbox, "az2")).switches).toEqual(["ls1", "ts1"]);
  });
});

describe("an IC-SB reset", { timeout: 3 * WAIT_TIMEOUT_MS }, () => {
  it("preserves remote state while zones register again", async () => {
    const { sandbox, az1, settled } = await startTwoZones();
    const before = await readZoneState(sandbox, "az1");
    const lost = recordDeletions(az1);
    await resetDatabase(sandbox, "sb");
    await settled();
    expect(await readZoneState(sandbox, "az1")).toEqual(before);
    expect(lost).toEqual([]);
  });
});
