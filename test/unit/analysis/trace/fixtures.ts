/** Extends the two-zone doctor fixture with a switch and a VM in each zone. */

import type { TraceService } from "#analysis/routing/packet";
import type { TraceDirection, TraceEndpoint, TraceResult } from "#analysis/trace/index";
import { findTraceEndpoints, tracePacket } from "#analysis/trace/index";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { labelToUuid } from "#test/harness/memory/fixture-database";

/** Creates `vm1` (10.0.1.10) on `ls1` behind `lr1` in az1, and likewise `vm2` in az2. */
export function createDeploymentWithVms(fixture = new DeploymentFixture()): DeploymentFixture {
  for (const n of [1, 2] as const)
    fixture
      .add(`az${n}.nb`, "Gateway_Chassis", { name: `lr${n}-gw`, chassis_name: `gw${n}` })
      .set(`az${n}.nb`, "Logical_Router_Port", `lr${n}-ts1`, { gateway_chassis: [`lr${n}-gw`] });
  return addVms(fixture);
}

/** Adds only the switches and their VMs. `tunnelKey` is that of the switches. */
export function addVms(fixture: DeploymentFixture, tunnelKey = 9): DeploymentFixture {
  for (const n of [1, 2] as const) {
    const [nb, sb, ls, lr] = [`az${n}.nb`, `az${n}.sb`, `ls${n}`, `lr${n}`] as const;
    fixture
      .add(nb, "Logical_Switch", { name: ls, ports: [`${ls}-${lr}`, `vm${n}`] })
      .add(
        nb,
        "Logical_Switch_Port",
        {
          name: `${ls}-${lr}`,
          type: "router",
          addresses: ["router"],
          options: { "router-port": `${lr}-ls1` },
        },
        { name: `vm${n}`, addresses: [`aa:aa:aa:aa:0${n}:10 10.0.${n}.10`] },
      )
      .add(sb, "Datapath_Binding", {
        _uuid: ls,
        tunnel_key: tunnelKey,
        nb_uuid: labelToUuid("nb", "Logical_Switch", ls),
      })
      .add(sb, "Port_Binding", { logical_port: `vm${n}`, datapath: ls, tunnel_key: 1, chassis: `gw${n}` });
  }
  return fixture;
}

export function runTrace(
  dumps: DeploymentDumps,
  from = "vm1",
  to = "vm2",
  service: TraceService | null = null,
): TraceResult {
  const deployment = new DeploymentState(dumps).withOptionalIc();
  const [source, target] = [from, to].map((text): TraceEndpoint => {
    const [end, ...others] = findTraceEndpoints(deployment, text);
    if (end === undefined || others.length > 0)
      throw new Error(`${text} does not match exactly one endpoint`);
    return end;
  });
  const found = source && target && tracePacket(deployment, source, target, service);
  if (!found) throw new Error(`${from} and ${to} have no address family in common`);
  return found;
}

/**
 * Formats the verdict and, for each path, the reasons why a packet may be dropped. `-` means that the path
 * has no drop reason, and `?` marks an uncertain reason.
 */
export function summarizeVerdict({ verdict, paths }: TraceDirection): string {
  const causes = paths.map(({ obstacles }) =>
    obstacles.map(({ cause, certain }) => `${cause}${certain ? "" : "?"}`).join("+"),
  );
  return [verdict, ...causes.map((text) => text || "-")].join(" ");
}

/** Restricts `vm1` and `vm2` to their own addresses, so that no other address on their switches can answer. */
export function secureVmPorts(fixture: DeploymentFixture): DeploymentFixture {
  for (const n of [1, 2] as const)
    fixture.set(`az${n}.nb`, "Logical_Switch_Port", `vm${n}`, {
      port_security: [`aa:aa:aa:aa:0${n}:10 10.0.${n}.10`],
    });
  return fixture;
}
