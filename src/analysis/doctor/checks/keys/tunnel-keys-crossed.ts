import { getOwnerName } from "#analysis/doctor/facts/keys/tunnel-keys";
import { defineCheck } from "#analysis/doctor/model/check";
import type { Finding } from "#analysis/fixes/finding";
import { addCondition, syncOnceFix } from "#analysis/fixes/fixes";
import { findBoundChassis, isIcGateway } from "#core/model/gateways/chassis";
import type { RowRef, ZoneView } from "#core/model/index";
import { getDatapathNbUuid, groupByKeys, routerRef, switchRef } from "#core/model/index";
import { TRANSIT_ROUTER_OPTION, TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import type { DatapathBinding } from "#core/schema/sb";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";

/** A zone's copy of a transit switch or router. */
interface TransitCopy {
  readonly zone: LoadedZone;
  readonly name: string;
  readonly row: RowRef;
  readonly datapath: DatapathBinding;
}

/** Compares the zones' SBs with each other, because the gateways use those keys whatever the IC databases contain. */
export const tunnelKeysCrossed = defineCheck({
  code: "IC0810",
  name: "tunnel-keys-crossed",
  subject: "interconnection",
  severity: "error",
  title: "packets that are sent on one transit switch or router arrive on another",
  requires: [],
  // A simulation does not predict when each zone applies a new key.
  inChange: { validation: "skip" },
  *find(deployment, rawDeployment) {
    // A suspended zone is not loaded in `deployment`, but its gateways still forward packets.
    const copies = [...rawDeployment.loadedZones.values()].flatMap(listTransitCopies);
    for (const group of groupByKeys(copies, ({ datapath }) => [datapath.tunnel_key]).values()) {
      const transits = [...groupByKeys(group, ({ name, row }) => [`${row.table} ${name}`]).values()];
      for (const senders of transits)
        for (const receiver of transits.filter((other) => other !== senders).flat())
          for (const sender of senders) yield* reportCrossing(deployment, sender, receiver);
    }
  },
});

function listTransitCopies(zone: LoadedZone): TransitCopy[] {
  const { nb, sb } = zone.view;
  return [...sb.Datapath_Binding].flatMap((datapath) => {
    const uuid = getDatapathNbUuid(datapath);
    const [ls, router] = [nb.Logical_Switch.get(uuid), nb.Logical_Router.get(uuid)];
    const name = TRANSIT_SWITCH_KEY.get(ls) ?? TRANSIT_ROUTER_OPTION.get(router);
    const row = ls ? switchRef(ls) : router && routerRef(router);
    return name === undefined || row === undefined ? [] : { zone, name, row, datapath };
  });
}

/** Finds a remote port of `sender` whose packets arrive at a local port of `receiver`, which has the same datapath key. */
function findCrossedPorts(sender: TransitCopy, receiver: TransitCopy) {
  const listPorts = ({ zone, datapath }: TransitCopy, isRemote: boolean) =>
    zone.view.sbIndexes.portByDatapath
      .find(datapath._uuid)
      .filter(({ type }) => (type === "remote") === isRemote);
  // Only a local port can send a packet.
  if (listPorts(sender, false).length === 0) return null;
  const localNames = new Map(listPorts(receiver, false).map((port) => [port.tunnel_key, port.logical_port]));
  for (const { logical_port: remote, tunnel_key: key } of listPorts(sender, true)) {
    const local = localNames.get(key);
    if (local !== undefined && isSentTo(sender.zone.view, remote, receiver.zone.view))
      return { remote, local, key };
  }
  return null;
}

/** Checks whether a remote port is bound to a tunnel address that a gateway of the receiving zone has. */
function isSentTo(sender: ZoneView, port: string, { sb, sbIndexes }: ZoneView): boolean {
  const target = findBoundChassis(sender, port);
  const gateway = sbIndexes.chassisByName.get(target?.name);
  if (target === undefined || gateway === undefined || !isIcGateway(gateway)) return false;
  const addresses = sb.Encap.follow(gateway.encaps).map(({ ip }) => ip);
  return sender.sb.Encap.follow(target.encaps).some(({ ip }) => addresses.includes(ip));
}

function reportCrossing(deployment: DeploymentState, sender: TransitCopy, receiver: TransitCopy): Finding[] {
  const ports = findCrossedPorts(sender, receiver);
  if (ports === null) return [];
  const { ic, loadedZones } = deployment;
  const key = sender.datapath.tunnel_key;
  const owners = ic.icSbIndexes.datapathByKey.find(key).map((row) => getOwnerName(ic, row));
  const differing = [sender, receiver]
    .filter(({ name }) => deployment.isAvailable("icSb") && !owners.includes(name))
    .map(({ zone }) => zone.name);
  const zone = differing[0] ?? sender.zone.name;
  const canSync = differing.length === 1 && loadedZones.has(zone);
  return [
    {
      zone,
      text:
        `packets on ${sender.name} in zone ${sender.zone.name} arrive on ${receiver.name} in zone ${receiver.zone.name}: ` +
        `remote port ${ports.remote} has the tunnel keys of port ${ports.local} (datapath ${key}, port ${ports.key})` +
        (differing.length === 0 ? "" : `; the keys in ${differing.join(" and ")} differ from those in IC-SB`),
      rows: [sender.row, receiver.row],
      // The identity must not depend on IC-SB, which decides `zone`.
      key: [sender.zone.name, sender.name, receiver.zone.name, receiver.name],
      isShared: true,
      fix: canSync
        ? [addCondition(syncOnceFix(zone), "IC-NB lists every transit switch and router that is in use")]
        : [],
    },
  ];
}
