/** Tests forged IC-SB rows, which falsely claim that a local port is on a transit switch. */
import { expect, it } from "vitest";
import type { Diagnostic } from "#core/model/diagnostics/diagnostic";
import { joinCtlCommands } from "#test/harness/command-line";
import { followTransactionLog } from "#test/harness/databases/transaction-log";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { createFakeRemoteZone } from "#test/harness/zones/fake-remote-zone";
import { listLearnedRoutes, selectRows, startTwoZones } from "#test/harness/zones/zones";

const TEST_TIMEOUT_MS = 2 * WAIT_TIMEOUT_MS;

it("a forged transit port binding does not affect routes", {
  timeout: TEST_TIMEOUT_MS,
}, async () => {
  const warned: Diagnostic[] = [];
  const { sandbox, az1, settled, nbctl } = await startTwoZones({
    warn: (diagnostic) => warned.push(diagnostic),
  });
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  await settled();
  // Another az1 router is on ts2, so the controller monitors the routes of ts2.
  await nbctl(
    "az1",
    ...joinCtlCommands(
      "lr-add lr3",
      "lrp-add lr3 lr3-ts2 aa:aa:aa:aa:03:01 169.254.101.1/24",
      "lsp-add ts2 ts2-lr3",
      "lsp-set-type ts2-lr3 router",
      "lsp-set-addresses ts2-lr3 router",
      "lsp-set-options ts2-lr3 router-port=lr3-ts2",
    ),
  );
  await settled();
  const before = await listLearnedRoutes(sandbox, "az1");
  const router = String((await selectRows(sandbox, "az1.nb", "Logical_Router", "name,_uuid")).sort()[0]?.[1]);
  const other = await createFakeRemoteZone(sandbox);
  await other.sbctl("create", "Availability_Zone", "name=az8");
  const forge = async (zone: string) => {
    const zones = await selectRows(sandbox, "ic.sb", "Availability_Zone", "name,_uuid");
    const owner = zones.find(([name]) => name === zone)?.[1];
    await other.sbctl(
      ...joinCtlCommands(
        `create Port_Binding logical_port=ls1-lr1 transit_switch=ts2 availability_zone=${owner} tunnel_key=77`,
      ),
      `external_ids:router-id=${router}`,
      'address="aa:aa:aa:aa:01:01 10.0.1.1/24"',
    );
  };

  // If the controller trusted this port, packets would be routed to a VM in the local zone.
  await forge("az8");
  await other.sbctl(
    ...joinCtlCommands(`create Route availability_zone=${other.zone} transit_switch=ts2 origin=static`),
    'ip_prefix="8.8.8.0/24"',
    'nexthop="10.0.1.2"',
  );
  await settled();
  expect(await listLearnedRoutes(sandbox, "az1")).toEqual(before);
  expect(warned.map(({ reason }) => reason)).not.toContain("former-zone-owns-rows");
  await other.deleteRow("Port_Binding", "logical_port", "ls1-lr1");

  // If a forged Port_Binding belongs to the local zone, the controller deletes the Port_Binding and keeps
  // advertising the port's network.
  const log = followTransactionLog(sandbox.icSb);
  await forge("az1");
  await settled();
  expect(await selectRows(sandbox, "ic.sb", "Port_Binding", "logical_port")).not.toContainEqual(["ls1-lr1"]);
  expect(log().filter((transaction) => transaction["Route"] !== undefined)).toEqual([]);
  expect(az1.scheduler.problems).toEqual([]);
});
