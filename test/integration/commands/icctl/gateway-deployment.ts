/** Two connected zones on real servers. Zone az1 has the gateways gw1, gwb and gwc. */
import { joinCtlCommands } from "#test/harness/command-line";
import type { WaitPattern } from "#test/harness/expiring-waits";
import { expireWaits } from "#test/harness/expiring-waits";
import { programCommand } from "#test/harness/programs/built-programs";
import { runOvnIc, runProgram } from "#test/harness/programs/ic-daemon";
import { followGatewayPriorities } from "#test/harness/zones/gateway-claims";
import { selectRows, startTwoZones } from "#test/harness/zones/zones";

// The patterns of the waits that a fault blocks.
export const SILENT_GW1 = /^gateway gw1:/;
export const SILENT_PEER = /^(controller|move in) az2:/;
export const LAGGING_AZ2 = /^verification: (az2: |.*in zone az2 has)/;

/** Starts two connected zones, and runs the `ovn-nbctl` commands that assign the gateways of az1. */
export async function startDeployment(...commands: string[]) {
  const zones = await startTwoZones();
  const { sandbox, nbctl, sbctl, settled } = zones;
  const chassis = ["gwb", "gwc"].flatMap((name, i) => [
    `chassis-add ${name} geneve 10.255.1.${i + 1}`,
    `set Chassis ${name} other_config:is-interconn=true hostname=host-${name}`,
  ]);
  await sbctl("az1", ...joinCtlCommands(...chassis));
  await nbctl("az1", "--wait=sb", ...joinCtlCommands(...commands));
  await nbctl("az2", "--wait=sb", "lrp-set-gateway-chassis", "lr1-ts1", "gw2");
  const stopClaiming = await followGatewayPriorities(sandbox, "az1");
  await followGatewayPriorities(sandbox, "az2");
  await settled();
  return {
    ...zones,
    stopClaiming,
    run: (line: string, ...expiring: WaitPattern[]) =>
      expireWaits(expiring, () => runOvnIc(sandbox, ...line.split(" "))),
    /** Runs a command for which az2 is a peer. */
    runInAz1: (line: string, ...expiring: WaitPattern[]) => {
      const { nb, sb } = sandbox.azs.get("az1") ?? {};
      const env = {
        ...process.env,
        ...sandbox.env,
        OVN_IC_CONFIG: "/dev/null",
        OVN_NB_DB: nb,
        OVN_SB_DB: sb,
      };
      return expireWaits(expiring, () =>
        runProgram([...programCommand("ovn-icctl"), ...line.split(" ")], env),
      );
    },
    readPriorities: async (table: string) =>
      Object.fromEntries(await selectRows(sandbox, "az1.nb", table, "chassis_name,priority")),
    /** Returns the gateway to which az2 sends the traffic for az1. */
    readRemoteGateway: async () => {
      const uuid = await sbctl("az2", "get", "Port_Binding", "ts1-az1", "chassis");
      return (await sbctl("az2", "get", "Chassis", uuid.trim(), "name")).trim();
    },
  };
}

/** Returns the `ovn-nbctl` commands that assign gateways to the port lr1-ts1, given their priorities. */
export const assignGateways = (priorities: Record<string, number>) =>
  Object.entries(priorities).map(([name, priority]) => `lrp-set-gateway-chassis lr1-ts1 ${name} ${priority}`);
