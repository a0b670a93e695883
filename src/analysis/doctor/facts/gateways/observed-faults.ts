/** Reports the faults that the gateways' records show. */

import type { Finding } from "#analysis/fixes/finding";
import { getChassisHost, inspectionFix } from "#analysis/fixes/fixes";
import { listObservedFaults } from "#analysis/trace/index";
import type { ObservedFault } from "#core/model/gateways/observed-fault";
import type { TunnelCause } from "#core/model/gateways/tunnel-record";
import type { RowRef } from "#core/model/index";
import { chassisRef, icGatewayRef } from "#core/model/index";
import { groupByKeys } from "#core/util/group-by";
import type { Fix } from "#core/util/problem";
import { suggestArgv } from "#core/util/suggested-commands";
import { formatNameList, MAX_LISTED_NAMES } from "#core/util/summarize-names";
import type { DeploymentState } from "#deployment/state/deployment-state";

const SHOW_SETTINGS = ["ovs-vsctl", "get", "Open_vSwitch", ".", "external_ids"];
const SHOW_PORTS = ["ovs-vsctl", "show"];

/** The meaning of each cause, and the command that shows more on the gateway that has recorded it. */
const HINTS: Readonly<Record<TunnelCause, { readonly text: string; readonly argv?: readonly string[] }>> = {
  "no-tunnel-port": { text: "the tunnel port is missing", argv: SHOW_PORTS },
  "tunnel-port-down": { text: "the tunnel port is down", argv: SHOW_PORTS },
  "key-too-large": { text: "the tunnel key is too large for VXLAN" },
  "encap-ip-not-local": { text: "ovn-encap-ip is not an address of the host", argv: SHOW_SETTINGS },
  "no-route": { text: "the underlay has no route", argv: ["ip", "route", "show", "table", "all"] },
  "wrong-source-address": { text: "the route's source address is not ovn-encap-ip", argv: SHOW_SETTINGS },
  "no-ipsec-association": {
    text: "IPsec has no security association",
    argv: ["ovs-appctl", "-t", "ovs-monitor-ipsec", "tunnels/show"],
  },
  "no-reply": { text: "probes get no reply" },
};

/** Returns a finding for each fault of a kind. Its identity consists of the names of the gateways. */
export function reportObservedFaults(deployment: DeploymentState, kind: ObservedFault["kind"]): Finding[] {
  return listObservedFaults(deployment)
    .filter((fault) => fault.kind === kind)
    .map((fault) => ({ ...fault, moves: fault.moves.filter(({ blockedBy }) => blockedBy.length === 0) }))
    .map((fault) => ({
      zone: fault.zone,
      ...(fault.zone === null && {
        suspectZones: [...new Set(fault.suspects.map(({ zone }) => zone))].sort(),
      }),
      text: [fault.text, ...describeReasons(fault)].join("; "),
      rows: fault.gateways.flatMap((name) => findGatewayRow(deployment, fault.zone, name) ?? []),
      key: fault.gateways,
      isShared: true,
      faults: [fault.id],
      ...(fault.causedBy.length > 0 && { causedBy: fault.causedBy }),
      fix: [...listInspections(deployment, fault), ...fault.moves.map(toMoveFix)],
    }));
}

/** A missing reply is worth mentioning only if no gateway has found a reason for it. */
function describeReasons({ reasons }: ObservedFault): string[] {
  const specific = reasons.filter(({ cause }) => cause !== "no-reply");
  if (specific.length === 0)
    return reasons.length === 0
      ? []
      : [`${HINTS["no-reply"].text}: check the hosts, the firewall and the underlay`];
  return Array.from(
    groupByKeys(specific, ({ cause }) => [cause]),
    ([cause, own]) => `on ${formatNameList(own.map(({ gateway }) => gateway))}, ${HINTS[cause].text}`,
  );
}

function findGatewayRow(
  { ic, loadedZones }: DeploymentState,
  zone: string | null,
  name: string,
): RowRef | undefined {
  const chassis = loadedZones.get(zone)?.view.sbIndexes.chassisByName.get(name);
  if (chassis !== undefined) return chassisRef(chassis);
  const gateway = ic.icSbIndexes.gatewayByName.get(name);
  return gateway && icGatewayRef(gateway);
}

function toMoveFix({ verb, gateway, from }: ObservedFault["moves"][number]): Fix {
  const condition = verb === "drain" ? `the fault is at ${from}` : `${gateway} can return to service`;
  return { zone: null, argv: suggestArgv("gateway", verb, gateway), condition };
}

/**
 * Lists the command of each specific cause. Without one, `gateway ping` shows the details. It also precedes a move,
 * because a drained gateway has nothing to test.
 */
function listInspections(deployment: DeploymentState, { suspects, reasons, moves }: ObservedFault): Fix[] {
  const inspect = (owner: string, gateway: string, argv: readonly string[]): Fix => {
    const state = deployment.loadedZones.get(owner);
    const host = (state && getChassisHost(state, gateway).hostname) || gateway;
    return { ...inspectionFix(owner, ...argv), host };
  };
  const specific = reasons.flatMap((reason) => {
    const { argv } = HINTS[reason.cause];
    return argv ? inspect(reason.zone, reason.gateway, argv) : [];
  });
  const pings = suspects.map(({ zone, gateway }) => inspect(zone, gateway, suggestArgv("gateway", "ping")));
  return [...(specific.length === 0 || moves.length > 0 ? pings : []), ...specific].slice(
    0,
    MAX_LISTED_NAMES,
  );
}
