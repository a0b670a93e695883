/** The meaning, the `doctor` code and the fix of each kind of fault. */

import type { Fault, FaultId, FaultKind } from "#core/model/diagnostics/faults";
import { getFaultId } from "#core/model/diagnostics/faults";
import type { RowRef } from "#core/model/index";
import { memoizeByIdentity } from "#core/model/index";
import type { LogicalRouterPort } from "#core/schema/nb";
import { getOrCreate } from "#core/util/maps";
import type { Fix } from "#core/util/problem";
import { suggestArgv } from "#core/util/suggested-commands";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";
import type { FindingSubject } from "../fixes/finding.ts";
import {
  chassisSettingFix,
  completeSyncFixes,
  deleteMacBindingFixes,
  getChassisHost,
  nbctlFix,
  recomputeNorthdFix,
  restartNorthdFix,
  showChassisSettingsFix,
  showRowFix,
  syncOnceFix,
} from "../fixes/fixes.ts";
import { declareChassisFix } from "../fixes/gateway-fixes.ts";
import { nbCommand } from "../fixes/nb-writes.ts";
import {
  addRemotePortFixes,
  assignGatewayFixes,
  claimPortFixes,
  enableRowFixes,
  removeForcedSnatFixes,
  repairRouterLinkFixes,
  repairSwitchLinkFixes,
  resolveWithdrawalFixes,
  restorePortTypeFixes,
  unpinRouterFixes,
  useIcGatewayFixes,
  withdrawUplinkFixes,
} from "./fault-fixes.ts";

type FixBuilder = (zone: LoadedZone, subject: RowRef) => readonly Fix[];

type CatalogEntry = {
  /** The description in ovn-icctl-trace(8). */
  readonly text: string;
} & (
  | {
      /** `blocked` is a deliberate drop. */
      readonly verdict: "blocked" | "unknown";
      /** The check that warns about the obstacle, if any. */
      readonly code?: `IC0${number}`;
    }
  | {
      readonly verdict: "broken";
      /** `by-row` is a fault of the interconnection if it is at a transit port. See `getFaultSubject`. */
      readonly subject: FindingSubject | "by-row";
      /** The check under which `doctor` lists the fault. */
      readonly code: `IC0${number}`;
      /** null if the fix depends on the operator's intent. The next step is then to inspect the subject. */
      readonly fix: FixBuilder | null;
    }
);

export const FAULT_CATALOG: Readonly<Record<FaultKind, CatalogEntry>> = {
  // Ports and gateways
  "port-disabled": {
    verdict: "broken",
    subject: "by-row",
    code: "IC0412",
    text: "A switch port is disabled.",
    fix: enableRowFixes,
  },
  "port-withdrawn": {
    verdict: "broken",
    subject: "interconnection",
    code: "IC0427",
    text: "A port belongs to a deleted transit switch whose name was reused.",
    fix: resolveWithdrawalFixes,
  },
  "router-port-disabled": {
    verdict: "broken",
    subject: "by-row",
    code: "IC0412",
    text: "A router port is disabled.",
    fix: enableRowFixes,
  },
  "router-disabled": {
    verdict: "broken",
    subject: "by-row",
    code: "IC0412",
    text: "A router is disabled.",
    fix: enableRowFixes,
  },
  "no-router": {
    verdict: "broken",
    subject: "by-row",
    code: "IC0401",
    text: "A switch port is not connected to a router.",
    fix: repairRouterLinkFixes,
  },
  "no-switch-port": {
    verdict: "broken",
    subject: "tenant",
    code: "IC0650",
    text: "A router port is not connected to a switch.",
    fix: restorePortTypeFixes,
  },
  "router-mac-missing": {
    verdict: "broken",
    subject: "by-row",
    code: "IC0409",
    text: "The addresses of a switch port lack the MAC of its router port.",
    fix: (zone, { name }) => [nbctlFix(zone.name, [nbCommand("lsp-set-addresses", [name, "router"])])],
  },
  "multicast-mac": {
    verdict: "broken",
    subject: "by-row",
    code: "IC0650",
    text: "A router port has a multicast MAC address, and OVN drops the packets from such an address.",
    fix: null,
  },
  "broadcast-source": {
    verdict: "broken",
    subject: "by-row",
    code: "IC0650",
    text: "A router has the lower address of a /31, and its OVN release drops the packets from the upper address.",
    fix: null,
  },
  "port-not-bound": {
    verdict: "broken",
    subject: "by-row",
    code: "IC0650",
    text: "No chassis has claimed a port, for example because the VM is not running.",
    fix: null,
  },
  "port-security": {
    verdict: "broken",
    subject: "by-row",
    code: "IC0650",
    text: "Port security drops the packet.",
    fix: null,
  },
  "no-southbound-port-binding": {
    verdict: "broken",
    subject: "by-row",
    code: "IC0402",
    text: "ovn-northd has not created the SB Port_Binding of a port.",
    fix: ({ name }) => [restartNorthdFix(name)],
  },
  "no-gateway-chassis": {
    verdict: "broken",
    subject: "interconnection",
    code: "IC0403",
    text: "A router port on a transit switch has no gateway chassis.",
    fix: forRouterPort(assignGatewayFixes),
  },
  "gateway-not-bound": {
    verdict: "broken",
    subject: "by-row",
    code: "IC0404",
    text: "No gateway chassis has claimed a router port.",
    fix: forRouterPort(claimPortFixes),
  },
  "gateway-not-interconn": {
    verdict: "broken",
    subject: "interconnection",
    code: "IC0405",
    text: "The chassis of a transit port is not an interconnection gateway.",
    fix: forRouterPort(useIcGatewayFixes),
  },
  "gateway-router": {
    verdict: "broken",
    subject: "interconnection",
    code: "IC0406",
    text: "A router on a transit switch is pinned to a chassis.",
    fix: forRouterPort(unpinRouterFixes),
  },
  "switch-port-unusable": {
    verdict: "broken",
    subject: "interconnection",
    code: "IC0419",
    text: "A transit port of type switch lacks a peer, or a gateway that has flows for it.",
    fix: repairSwitchLinkFixes,
  },
  "datapath-not-local": {
    verdict: "broken",
    subject: "interconnection",
    code: "IC0650",
    text: "A port is pinned to a chassis that has no VM or gateway port on a connected switch or router.",
    fix: null,
  },
  "neighbor-reply-lost": {
    verdict: "broken",
    subject: "interconnection",
    code: "IC0650",
    text: "Only one zone has ports with a chassis on a transit router, so other zones cannot resolve the hosts behind them.",
    fix: addRemotePortFixes,
  },
  "no-localnet-port": {
    verdict: "broken",
    subject: "tenant",
    code: "IC0650",
    text: "A packet needs a localnet port to reach a gateway chassis, and the switch has none.",
    fix: null,
  },
  "gateways-differ": {
    verdict: "broken",
    subject: "tenant",
    code: "IC0428",
    text: "Two routers of one zone have their ports on a transit switch on different gateways.",
    fix: null,
  },
  "no-bridge-mapping": {
    verdict: "broken",
    subject: "tenant",
    code: "IC0650",
    text: "A chassis has no bridge for a physical network that the packet must cross.",
    fix: null,
  },
  "duplicate-address": {
    verdict: "broken",
    subject: "tenant",
    code: "IC0650",
    text: "Another port has the destination address, or a router has the source address.",
    fix: null,
  },

  // Copies and tunnels between zones
  "gateway-mismatch": {
    verdict: "broken",
    subject: "interconnection",
    code: "IC0416",
    text: "IC-NB, IC-SB or the sending zone has an outdated gateway for a port.",
    fix: (zone, row) =>
      row.database === "icNb" ? [declareChassisFix(row.table, row.name)] : syncZoneFixes(zone),
  },
  "mac-mismatch": {
    verdict: "broken",
    subject: "interconnection",
    code: "IC0416",
    text: "IC-SB or the sending zone has an outdated MAC address for a port.",
    fix: syncZoneFixes,
  },
  "remote-port-missing": {
    verdict: "broken",
    subject: "interconnection",
    code: "IC0416",
    text: "A port exists in only one of the two zones.",
    fix: syncZoneFixes,
  },
  "tunnel-key-mismatch": {
    verdict: "broken",
    subject: "interconnection",
    code: "IC0650",
    text: "Two zones have different tunnel keys for a port.",
    fix: ({ name }) => [recomputeNorthdFix(name)],
  },
  "duplicate-mac": {
    verdict: "broken",
    subject: "interconnection",
    code: "IC0408",
    text: "Two routers on a transit switch have the same MAC address.",
    fix: null,
  },
  "no-tunnel": {
    verdict: "broken",
    subject: "interconnection",
    code: "IC0650",
    text: "Two chassis have no encapsulation type, address family, destination port or transport zone in common, or an end of their tunnel is missing or has an unusable address.",
    fix: (zone, { table, name }) => (table === "Chassis" ? [showChassisSettingsFix(zone, name)] : []),
  },
  "tunnel-down": {
    verdict: "broken",
    subject: "interconnection",
    code: "IC0112",
    text: "According to the record of a gateway, the probes between two gateways get no reply. If a gateway reaches no hypervisor (IC0114), the obstacle is not certain.",
    fix: null,
  },
  "vxlan-key-range": {
    verdict: "broken",
    subject: "interconnection",
    code: "IC0650",
    text: "Two chassis use VXLAN, and the tunnel key of the datapath exceeds 12 bits.",
    fix: (zone, { name }) => [
      chassisSettingFix(zone.name, getChassisHost(zone, name), "ovn-encap-type=geneve,vxlan"),
    ],
  },

  // Routing and translation
  "no-route": {
    verdict: "broken",
    subject: "tenant",
    code: "IC0650",
    text: "The router has no route to the destination, or only a less specific route that leads elsewhere.",
    fix: null,
  },
  "no-neighbor": {
    verdict: "broken",
    subject: "by-row",
    code: "IC0650",
    text: "No port on the switch has the address of the next hop.",
    fix: null,
  },
  "wrong-mac-binding": {
    verdict: "broken",
    subject: "tenant",
    code: "IC0650",
    text: "A MAC binding of a router port has another MAC than the port that owns the address.",
    fix: deleteMacBindingFixes,
  },
  "policy-diverts": {
    verdict: "broken",
    subject: "tenant",
    code: "IC0650",
    text: "A router policy overrides the route to another zone.",
    fix: null,
  },
  loop: { verdict: "broken", subject: "tenant", code: "IC0650", text: "The packet loops.", fix: null },
  "hop-limit": {
    verdict: "broken",
    subject: "tenant",
    code: "IC0650",
    text: "The packet crosses too many routers.",
    fix: null,
  },
  "no-service": {
    verdict: "broken",
    subject: "tenant",
    code: "IC0650",
    text: "The packet is for an address of a router, which answers only untranslated ICMP echo requests.",
    fix: null,
  },
  "no-backend": {
    verdict: "broken",
    subject: "tenant",
    code: "IC0650",
    text: "A VIP has no backends, or none that passes its health check.",
    fix: null,
  },
  "not-translated": {
    verdict: "broken",
    subject: "tenant",
    code: "IC0650",
    text: "The router does not translate a NAT address or VIP at this port or chassis.",
    fix: null,
  },
  "vip-on-snat-address": {
    verdict: "broken",
    subject: "tenant",
    code: "IC0650",
    text: "A VIP without a port has the address of an SNAT rule, so the router does not translate the replies of the load balancer's protocol.",
    fix: null,
  },
  "reply-mismatch": {
    verdict: "broken",
    subject: "tenant",
    code: "IC0650",
    text: "The reply has a different address or port than the source expects.",
    fix: (zone, subject) => [...removeForcedSnatFixes(zone, subject), ...withdrawUplinkFixes(zone, subject)],
  },
  "untracked-reply": {
    verdict: "broken",
    subject: "tenant",
    code: "IC0650",
    text: "A reply passes stateful ACLs that did not track the request, as with asymmetric routing or allow-stateless.",
    fix: null,
  },

  // Deliberate drops
  acl: { verdict: "blocked", text: "An ACL drops the packet." },
  "stateless-acl": {
    verdict: "blocked",
    code: "IC0306",
    text: "An ACL drops the reply to a request that another ACL of the switch allows.",
  },
  "arp-dropped": {
    verdict: "blocked",
    text: "An ACL prevents a VM or a router from resolving its next hop.",
  },
  policy: { verdict: "blocked", text: "A router policy drops the packet." },
  "discard-route": { verdict: "blocked", text: "A route or an aggregate discards the packet." },

  // Limits of the analysis
  "neighbor-unknown": { verdict: "unknown", text: "The databases do not show which port has the next hop." },
  unsupported: {
    verdict: "unknown",
    text: "A setting is not simulated, so later obstacles are not certain.",
  },
  "too-many-paths": { verdict: "unknown", text: "The packet has too many paths to trace." },
  "northd-not-working": { verdict: "unknown", text: "ovn-northd is not working, so flows may be outdated." },
  "gateway-not-working": { verdict: "unknown", text: "The ovn-controller of a gateway is not working." },
  "not-advertised": { verdict: "unknown", text: "A peer has no advertised route to the destination." },
  "zone-unavailable": { verdict: "unknown", text: "The path continues in a zone that was not read." },
  "leaves-ovn": { verdict: "unknown", text: "The path continues outside of OVN." },
  "address-unknown": { verdict: "unknown", text: "No known port has the source address." },
};

/** Returns the code of the check that reports a kind of fault, or null if no check does. */
export function getFaultCode(kind: FaultKind): string | null {
  return FAULT_CATALOG[kind].code ?? null;
}

/** Returns the commands that fix a fault, or else the next step. The list is empty only if the kind breaks no path. */
export function suggestFaultFixes(deployment: DeploymentState, fault: Fault): readonly Fix[] {
  return getOrCreate(getFixCache(deployment), getFaultId(fault), () => buildFaultFixes(deployment, fault));
}

/** One fault can break all paths of a mesh. */
const getFixCache = memoizeByIdentity((_: DeploymentState) => new Map<FaultId, readonly Fix[]>());

function buildFaultFixes(deployment: DeploymentState, { cause, zone: name, row }: Fault): readonly Fix[] {
  const entry = FAULT_CATALOG[cause];
  if (entry.verdict !== "broken") return [];
  const zone = deployment.zones.get(name);
  if (row === undefined) return [{ zone: null, argv: suggestArgv("reachability") }];
  const fixes = isLoaded(zone) && entry.fix ? completeSyncFixes(deployment, entry.fix(zone, row)) : [];
  return fixes.length > 0 ? fixes : [showRowFix(name, row)];
}

function forRouterPort(build: (zone: LoadedZone, port: LogicalRouterPort) => Fix[]): FixBuilder {
  return (zone, { uuid }) => {
    const port = zone.view.nb.Logical_Router_Port.get(uuid);
    return port === undefined ? [] : build(zone, port);
  };
}

function syncZoneFixes({ name }: LoadedZone): Fix[] {
  return [syncOnceFix(name)];
}
