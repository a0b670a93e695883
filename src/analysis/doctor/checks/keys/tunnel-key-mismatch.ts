import { getSbDatapathKeys } from "#analysis/doctor/facts/keys/tunnel-keys";
import { defineCheck } from "#analysis/doctor/model/check";
import type { Finding } from "#analysis/fixes/finding";
import { nbctlFix, recomputeNorthdFix, syncOnceFix } from "#analysis/fixes/fixes";
import { changeElement } from "#analysis/fixes/nb-writes";
import { createFaultId } from "#core/model/diagnostics/faults";
import type { RowRef, ZoneView } from "#core/model/index";
import {
  findSwitchForTransitSwitch,
  routerPortRef,
  routerRef,
  switchPortRef,
  switchRef,
} from "#core/model/index";
import {
  SWITCH_TUNNEL_KEY,
  TRANSIT_ROUTER_OPTION,
  TRANSIT_SWITCH_KEY,
  TUNNEL_KEY_OPTION,
} from "#core/schema/keys/index";
import { listKeyOwners } from "#core/sync/plan/index";
import type { Fix } from "#core/util/problem";
import type { LoadedZone } from "#deployment/state/deployment-state";

export const tunnelKeyMismatch = defineCheck({
  code: "IC0804",
  name: "tunnel-key-mismatch",
  subject: "interconnection",
  severity: "error",
  awaits: "northd",
  title: "a transit switch or a transit port has different tunnel keys in a zone and in IC-SB",
  inChange: { validation: "skip" },
  findIn: (zone) => [...findSwitchMismatches(zone), ...findPortMismatches(zone)],
});

function* findSwitchMismatches({ name: zone, view }: LoadedZone): Generator<Finding> {
  const keys = getSbDatapathKeys(view);
  for (const { name } of view.icNb.Transit_Switch) {
    const row = findSwitchForTransitSwitch(view, name);
    const [datapath] = view.icSbIndexes.datapathBySwitch.find(name);
    const key = keys.get(row?._uuid ?? "");
    if (row === undefined || datapath === undefined || key === undefined) continue;
    // A switch without ports has no traffic to lose.
    if (row.ports.length === 0) continue;
    const wanted = Number(datapath.tunnel_key);
    // ovn-northd is not at fault if the controller has not yet written the tunnel key to
    // `requested-tnl-key`.
    if (key === wanted || SWITCH_TUNNEL_KEY.get(row) !== String(wanted)) continue;
    // Check IC0809 reports a key that is not unique in IC-SB.
    if (listKeyOwners(view, wanted).length > 1) continue;
    const holder = findKeyRequester(view, String(wanted), row._uuid);
    yield {
      zone,
      text:
        `transit switch ${name} has tunnel key ${key} in zone ${zone} but ${wanted} in IC-SB: traffic from other zones is lost` +
        (holder === null ? "" : ` (${holder.subject.table} ${holder.subject.name} requests the same key)`),
      rows: [switchRef(row), ...(holder === null ? [] : [holder.subject])],
      faults: [createFaultId("tunnel-key-mismatch", zone, datapath._uuid)],
      ...(holder === null ? {} : { pending: [] }),
      // ovn-northd 26.03 reassigns a released key only in a recompute.
      fix: [...(holder === null ? [] : [withdrawRequestFix(zone, holder)]), recomputeNorthdFix(zone)],
    };
  }
}

function* findPortMismatches({ name: zone, view }: LoadedZone): Generator<Finding> {
  for (const { _uuid, logical_port: name, transit_switch: on, tunnel_key: wanted } of view.icSb
    .Port_Binding) {
    const switchPort = view.nbIndexes.switchPortByName.get(name);
    const routerPort = view.nbIndexes.routerPortByTransitRouterPort.get(name);
    const port = switchPort ?? routerPort;
    const row = switchPort ? switchPortRef(switchPort) : routerPort && routerPortRef(routerPort);
    const bound = view.sbIndexes.portByName.get(name);
    if (row === undefined || bound === undefined || bound.tunnel_key === wanted) continue;
    if (TUNNEL_KEY_OPTION.get(port) !== String(wanted)) continue;
    yield {
      zone,
      text: `port ${name} on ${on} has tunnel key ${bound.tunnel_key} in zone ${zone} but ${wanted} in IC-SB: traffic to the port is lost`,
      rows: [row],
      faults: [createFaultId("tunnel-key-mismatch", zone, _uuid)],
      fix: [recomputeNorthdFix(zone)],
    };
  }
}

/** A switch or router that requests a tunnel key. */
interface KeyRequester {
  readonly subject: RowRef;
  /** The name and the contents of the column that has the request. */
  readonly column: string;
  readonly options: ReadonlyMap<string, string>;
}

/**
 * Returns a fix that removes a requested tunnel key. For a transit switch or router, the fix is a sync,
 * because the controller writes the request and would revert a manual change.
 */
function withdrawRequestFix(zone: string, { subject, column, options }: KeyRequester): Fix {
  return options.has(TRANSIT_SWITCH_KEY.name) || options.has(TRANSIT_ROUTER_OPTION.name)
    ? syncOnceFix(zone)
    : nbctlFix(zone, [changeElement("remove", subject.table, subject.uuid, column, TUNNEL_KEY_OPTION.name)]);
}

/** Finds another switch or router that requests `key`. */
function findKeyRequester(view: ZoneView, key: string, except: string): KeyRequester | null {
  for (const row of view.nb.Logical_Switch)
    if (row._uuid !== except && SWITCH_TUNNEL_KEY.get(row) === key)
      return { subject: switchRef(row), column: "other_config", options: row.other_config };
  for (const row of view.nb.Logical_Router)
    if (TUNNEL_KEY_OPTION.get(row) === key)
      return { subject: routerRef(row), column: "options", options: row.options };
  return null;
}
