/** The grace period of IC-SB releases a row as soon as IC-SB has a replacement. */

import { expect, test } from "vitest";
import { joinCtlCommands } from "#test/harness/command-line";
import { resetDatabase } from "#test/harness/databases/reset";
import {
  createTestController,
  listLearnedRoutes,
  selectRows,
  settle,
  startThreeSyncedZones,
  syncOnce,
} from "#test/harness/zones/zones";

/**
 * Starts three zones in which az2 and az3 both advertise 10.9.0.0/16, and then empties IC-SB. Only az1 runs a
 * controller, whose grace period outlasts the test.
 */
async function startAfterReset() {
  const sandbox = await startThreeSyncedZones();
  const nbctl = (zone: string, ...commands: string[]) =>
    sandbox.run("ovn-nbctl", ["--wait=sb", ...joinCtlCommands(...commands)], zone);
  for (const n of [2, 3]) await nbctl(`az${n}`, `lr-route-add lr1 10.9.0.0/16 10.0.${n}.9`);
  for (const zone of ["az2", "az3", "az1"]) await syncOnce(sandbox, zone);
  await resetDatabase(sandbox, "sb");
  const az1 = createTestController(sandbox, "az1", { mode: "once" });
  az1.start();
  await settle(sandbox, az1);
  /** Changes a zone, and registers it again. */
  const register = async (zone: string, ...commands: string[]) => {
    await nbctl(zone, ...commands, "sync");
    await syncOnce(sandbox, zone);
    await settle(sandbox, az1);
  };
  const listNexthops = async (prefix: string) =>
    (await listLearnedRoutes(sandbox, "az1"))
      .filter((route) => route.startsWith(prefix))
      .map((route) => Number(route.split(".").at(-1)));
  return { sandbox, nbctl, register, listNexthops };
}

const setAddress = (host: number) => `set Logical_Router_Port lr1-ts1 networks=169.254.100.${host}/24`;

test("a port with a new address replaces all held routes to its prefixes, and no others", async () => {
  const { register, listNexthops } = await startAfterReset();
  await register("az2", setAddress(52));
  expect(await listNexthops("10.0.2.")).toEqual([52]);
  expect(await listNexthops("10.0.3.")).toEqual([3]);
  expect(await listNexthops("10.9.")).toEqual([52]);
  await register("az3");
  expect(await listNexthops("10.9.")).toEqual([3, 52]);
});

test("an ECMP member that returns, even with another origin, leaves the route of an absent zone", async () => {
  const { register, listNexthops } = await startAfterReset();
  await register("az2");
  expect(await listNexthops("10.9.")).toEqual([2, 3]);
  await register("az2", "lr-route-del lr1 10.9.0.0/16", "lrp-add lr1 lr1-ls9 aa:aa:aa:aa:02:09 10.9.0.1/16");
  expect([await listNexthops("10.9.0.0/"), await listNexthops("10.9.0.1/")]).toEqual([[3], [2]]);
});

test("two ports that exchange their addresses replace their own routes", async () => {
  const { register, listNexthops } = await startAfterReset();
  await register("az2", setAddress(3));
  await register("az3", setAddress(2));
  expect([await listNexthops("10.0.2."), await listNexthops("10.0.3.")]).toEqual([[3], [2]]);
});

test("a port that takes the address of another ECMP member leaves no route to its old address", async () => {
  const { register, listNexthops } = await startAfterReset();
  await register("az2", setAddress(3));
  await register("az3", setAddress(53));
  expect(await listNexthops("10.9.")).toEqual([3, 53]);
});

test("another zone's route to the same prefix replaces a held route", async () => {
  const { register, listNexthops } = await startAfterReset();
  await register("az3", "lr-route-add lr1 10.0.2.0/24 10.0.3.9");
  expect(await listNexthops("10.0.2.")).toEqual([3]);
});

test("a route in another route table is learned, and replaces nothing", async () => {
  const { nbctl, register, listNexthops } = await startAfterReset();
  const selectTable = "set Logical_Router_Port lr1-ts1 options:route_table=blue";
  await nbctl("az1", selectTable);
  await register("az3", selectTable, "--route-table=blue lr-route-add lr1 10.0.2.0/24 10.0.3.9");
  expect((await listNexthops("10.0.2.")).sort()).toEqual([2, 3]);
});

test("a filtered route, and a new address without routes, replace nothing", async () => {
  const { nbctl, register, listNexthops } = await startAfterReset();
  await nbctl("az1", "set Logical_Router_Port lr1-ts1 options:ic-route-filter-tag=blocked");
  await register(
    "az3",
    "set Logical_Router_Port lr1-ts1 options:ic-route-tag=blocked",
    "lr-route-add lr1 10.0.2.0/24 10.0.3.9",
  );
  expect(await listNexthops("10.0.2.")).toEqual([2]);
  await register("az2", setAddress(52), "set NB_Global . options:ic-route-adv=false");
  expect(await listNexthops("10.0.2.")).toEqual([2]);
});

test("a renamed gateway and a renamed port replace the rows that have their addresses", async () => {
  const { sandbox, register } = await startAfterReset();
  await sandbox.run(
    "ovn-sbctl",
    joinCtlCommands(
      "chassis-del gw2",
      "chassis-add renamed geneve 10.255.0.2",
      "set Chassis renamed other_config:is-interconn=true",
    ),
    "az2",
  );
  await register("az2", "set Logical_Switch_Port ts1-az2 name=renamed");
  expect((await selectRows(sandbox, "az1.sb", "Chassis", "name")).flat()).toEqual(["gw1", "gw3", "renamed"]);
  const ports = await selectRows(sandbox, "az1.nb", "Logical_Switch_Port", "name");
  expect(ports.flat()).toEqual(["ls1-lr1", "renamed", "ts1-az1", "ts1-az3"]);
});
