/** The cost of `ic-route-usable-only`, and its grace period in `ovn-icctl sync`. */
import { expect, it } from "vitest";
import { runSyncCommand } from "#test/harness/programs/sync-command";
import {
  listAdvertisedRoutes,
  listLearnedRoutes,
  startTwoSyncedZones,
  startTwoZones,
} from "#test/harness/zones/zones";

const OPTION = "ic-route-usable-only";

it("monitors BFD sessions only while the option is set", async () => {
  const { az1, nbctl, settled } = await startTwoZones();
  await nbctl("az1", "create", "BFD", "logical_port=lr1-ts1", "dst_ip=169.254.100.9");
  // The port is not a transit port, so that the option starts no grace period.
  await nbctl("az1", "lrp-add", "lr1", "spare", "aa:aa:aa:aa:09:01", "10.0.9.1/24");
  const countSessions = async (value: string) => {
    await nbctl("az1", "set", "Logical_Router_Port", "spare", `options:${OPTION}=${value}`);
    await settled();
    return az1.view.nb.BFD.size;
  };
  expect([await countSessions("false"), await countSessions("true"), await countSessions("false")]).toEqual([
    0, 1, 0,
  ]);
});

it("sync removes the routes of a port without a gateway in one run, as its dry run predicts", async () => {
  const sandbox = await startTwoSyncedZones();
  const listRoutes = async () => [
    ...(await listAdvertisedRoutes(sandbox, "az1")),
    ...(await listLearnedRoutes(sandbox, "az1")),
  ];
  const before = await listRoutes();
  expect(before).not.toEqual([]);
  await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", `options:${OPTION}=true`], "az1");
  const { stdout } = await runSyncCommand(sandbox, "--dry-run");
  expect(stdout).toContain("transit-port-without-gateway");
  expect(await listRoutes()).toEqual(before);
  expect((await runSyncCommand(sandbox)).status).toBe(0);
  expect(await listRoutes()).toEqual([]);
});
