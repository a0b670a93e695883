// `ovsdb-client restore` gives every NB row a new UUID, which outdates the UUIDs in IC-SB and the bindings in SB.
import { expect, test } from "vitest";
import { syncZone } from "#core/sync/pass/sync-zone";
import type { Sandbox } from "#sandbox/index";
import { joinCtlCommands } from "#test/harness/command-line";
import { backUpOnline, backUpRemote } from "#test/harness/databases/reset";
import { followTransactionLog } from "#test/harness/databases/transaction-log";
import { runOvnIc } from "#test/harness/programs/ic-daemon";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { waitUntil } from "#test/harness/wait";
import { listLearnedRoutes, selectRows, setGateway, startTwoZones } from "#test/harness/zones/zones";

const getNb = (sandbox: Sandbox) => sandbox.azs.get("az1")?.nb ?? "";

/** Starts two zones in which az1 advertises a network, a static route and a VIP. */
async function startZones() {
  const zones = await startTwoZones({}, { schemas: writeNewestSchemas() });
  const commands = [
    "lr-route-add lr1 172.16.0.0/16 10.0.1.9",
    "lb-add lb1 192.0.2.9 10.0.1.9",
    "lr-lb-add lr1 lb1",
  ];
  await zones.nbctl("az1", ...joinCtlCommands(...commands, "set NB_Global . options:ic-route-adv-lb=true"));
  await zones.settled();
  return zones;
}

/** Returns a function that counts the rows that are deleted from a table from now on. */
function countDeletions(remote: string, table: string): () => number {
  const listTransactions = followTransactionLog(remote);
  return () =>
    listTransactions()
      .flatMap((rows) => Object.values(rows[table] ?? {}))
      .filter((row) => row === null).length;
}

test("a restore withdraws no route, and the router does not learn its own", async () => {
  const { sandbox, settled } = await startZones();
  const restore = await backUpRemote(getNb(sandbox));
  const listNbTransactions = followTransactionLog(getNb(sandbox));
  const countWithdrawals = countDeletions(sandbox.icSb, "Route");
  await restore();
  await settled();
  expect(countWithdrawals()).toBe(0);
  expect(listNbTransactions().filter((rows) => "Logical_Router_Static_Route" in rows)).toHaveLength(1);
});

test("the routes stay while another client keeps reverting router-id", async () => {
  const { sandbox, az1 } = await startZones();
  const counts = [
    countDeletions(sandbox.icSb, "Route"),
    countDeletions(getNb(sandbox), "Logical_Router_Static_Route"),
  ];
  const outdated = "external_ids:router-id=00000000-0000-4000-8000-000000000001";
  await waitUntil(async () => {
    await sandbox.run("ovn-ic-sbctl", ["set", "Port_Binding", "ts1-az1", outdated]);
    return az1.status.problems.length > 0;
  }, "the controller delays its repair");
  await sandbox.run("ovn-nbctl", ["lr-route-add", "lr1", "172.17.0.0/16", "10.0.1.9"], "az1");
  await expect.poll(() => listLearnedRoutes(sandbox, "az2")).toContain("172.17.0.0/16 169.254.100.1");
  expect(counts.map((count) => count())).toEqual([0, 0]);

  for (const n of [1, 2]) await setGateway(sandbox, `az${n}`, `gw${n}`);
  const listReasons = async () => {
    await sandbox.run("ovn-ic-sbctl", ["set", "Port_Binding", "ts1-az1", outdated]);
    return (await runOvnIc(sandbox, "status", "--json")).stdout;
  };
  await expect.poll(listReasons).toMatch(/"reason": ?"write-conflict"/);
});

test.each(["daemon", "cron"])(
  "a %s zone that the restore suspends still follows the gateways",
  async (mode) => {
    const { sandbox, az1, settled, nbctl, sbctl } = await startTwoZones();
    for (const n of [1, 2]) await setGateway(sandbox, `az${n}`, `gw${n}`);
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "old"]);
    await settled();
    await nbctl("az1", "lsp-add", "old", "vm");
    await settled();
    const restore = await backUpRemote(getNb(sandbox));
    await sandbox.run("ovn-ic-nbctl", ["ts-del", "old"]);
    await (await backUpOnline(sandbox, "nb"))();
    await nbctl("az1", "set", "NB_Global", ".", "external_ids:interconn-nb=accept");
    await settled();
    if (mode === "cron") await az1.close();

    await restore();
    await nbctl("az1", "--wait=sb", "sync");
    await sbctl(
      "az1",
      ...joinCtlCommands(
        "chassis-add gw9 geneve 10.255.0.9",
        "lsp-unbind cr-lr1-ts1",
        "lsp-bind cr-lr1-ts1 gw9",
      ),
    );
    if (mode === "cron")
      await expect(syncZone({ environment: sandbox.env, zone: "az1", mode })).rejects.toMatchObject({
        code: "failed-precondition",
      });
    else await az1.waitUntil(() => az1.blockedReason !== null);

    const gw2 = await sbctl("az1", "get", "Chassis", "gw2", "_uuid");
    await expect.poll(() => sbctl("az1", "get", "Port_Binding", "ts1-az2", "chassis")).toBe(gw2);
    await expect
      .poll(() => selectRows(sandbox, "ic.sb", "Port_Binding", "logical_port,gateway"))
      .toContainEqual(["ts1-az1", "gw9"]);
  },
);
