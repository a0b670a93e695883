/** IC08: tunnel keys, by which chassis know whose packet it is. */

import type { DoctorCheck, Finding, LoadedZone } from "../diagnostics/check.ts";
import { nbctlFix, recomputeNorthdFix, uniqueNameOrUuid } from "../diagnostics/fixes.ts";
import type { RowRef, ZoneView } from "../model/index.ts";
import {
  findSwitchForTransitSwitch,
  nbGlobalRef,
  routerPortRef,
  routerRef,
  switchPortRef,
  switchRef,
} from "../model/index.ts";
import { getDatapathKeyUsage } from "../reconcile/index.ts";
import type { FleetState } from "../state/fleet-state.ts";
import { formatCountedNoun } from "../util/counted-noun.ts";
import { defineDiagnosticCheck } from "./diagnostic-check.ts";

export const TUNNEL_KEY_CHECKS: readonly DoctorCheck[] = [
  {
    code: "IC0801",
    name: "datapath-keys-limited",
    // Every zone with OVN 25.03 has it, and few need more keys: when they are used up IC0802 is an error.
    severity: "info",
    title: "ovn-northd has few keys for switches and routers, though no tunnel is VXLAN",
    findIn: findLimitedDatapathKeys,
  },
  {
    code: "IC0802",
    name: "datapath-keys-exhausted",
    severity: "error",
    title: "a zone has nearly as many switches and routers as there are keys",
    findIn: findExhaustedDatapathKeys,
  },
  defineDiagnosticCheck({
    code: "IC0803",
    name: "transit-keys-exhausted",
    severity: "error",
    title: "there is no key left for a transit switch, a transit router or a port",
    reasons: ["no-free-tunnel-key"],
    getKey: ({ subject }) => subject.name,
    fix: () => [],
  }),
  {
    code: "IC0804",
    name: "datapath-key-mismatch",
    severity: "error",
    title: "a zone knows a transit switch by another key than the others",
    findIn: findDatapathKeyMismatches,
  },
  {
    code: "IC0805",
    name: "port-key-mismatch",
    severity: "error",
    title: "a zone knows a port on a transit switch by another key than the others",
    findIn: findPortKeyMismatches,
  },
  {
    code: "IC0806",
    leadsTo: "IC0209",
    name: "key-out-of-range",
    severity: "error",
    title: "a tunnel key is asked for that there can't be, which stops ovn-northd",
    findIn: findOutOfRangeKeys,
  },
  {
    code: "IC0807",
    name: "transit-keys-low",
    severity: "warning",
    title: "few keys are left for transit switches",
    requires: ["icNb", "icSb"],
    find: findLowTransitKeys,
  },
];

/** What northd has with VXLAN between zones; it looks only whether a switch has this key. */
const VXLAN_MODE_KEY = "ic-vxlan_mode";
const VXLAN_DATAPATH_KEY_LIMIT = 4096;

/** How many switches and routers northd can give a key to; null if it has not said so. */
function getMaxDatapathKeys({ options }: ZoneView): number | null {
  const keys = Number(options.get("max_tunid"));
  return Number.isInteger(keys) && keys > 0 ? keys : null;
}

function* findLimitedDatapathKeys({ name, view }: LoadedZone): Generator<Finding> {
  const keys = getMaxDatapathKeys(view);
  if (keys === null || keys >= VXLAN_DATAPATH_KEY_LIMIT || view.vxlanMode) return;
  const marked = [...view.nb.Logical_Switch].filter((row) => row.other_config.has(VXLAN_MODE_KEY));
  // With such tunnels within the zone it has to be so.
  if (marked.length === 0 || [...view.sb.Encap].some(({ type }) => type === "vxlan")) return;
  const used = view.sb.Datapath_Binding.size;
  yield {
    zone: name,
    text:
      `ovn-northd of zone ${name} has keys for ${keys} switches and routers only (there are ${used}), since transit switches have ` +
      `other_config:${VXLAN_MODE_KEY}, whatever its value is`,
    rows: marked.map(switchRef),
    key: name,
    fix: [
      ...marked.map((row) => {
        const record = uniqueNameOrUuid(row, view.nb.Logical_Switch);
        return nbctlFix(name, ["remove", "Logical_Switch", record, "other_config", VXLAN_MODE_KEY]);
      }),
      ...(used < keys ? [] : [recomputeNorthdFix(name)]),
    ],
  };
}

function* findExhaustedDatapathKeys({ name, view }: LoadedZone): Generator<Finding> {
  const keys = getMaxDatapathKeys(view);
  const used = view.sb.Datapath_Binding.size;
  if (keys === null || used < keys * 0.9) return;
  const wanted = view.nb.Logical_Switch.size + view.nb.Logical_Router.size;
  const without = wanted > used && used >= keys ? `, and ${wanted - used} have none` : "";
  yield {
    zone: name,
    text: `zone ${name} has ${formatCountedNoun(used, "switch or router", "switches and routers")} with a key, of ${keys} that there can be${without}`,
    rows: [nbGlobalRef(view)],
    fix: [],
  };
}

function* findDatapathKeyMismatches({ name: zone, view }: LoadedZone): Generator<Finding> {
  const keys = new Map<string, number>();
  for (const { nb_uuid, external_ids: ids, tunnel_key: key } of view.sb.Datapath_Binding)
    keys.set(nb_uuid ?? ids.get("logical-switch") ?? ids.get("logical-router") ?? "", Number(key));
  for (const { name } of view.icNb.Transit_Switch) {
    const row = findSwitchForTransitSwitch(view, name);
    const [datapath] = view.icSbIndexes.datapathBySwitch.find(name);
    const key = keys.get(row?._uuid ?? "");
    if (row === undefined || datapath === undefined || key === undefined) continue;
    const wanted = Number(datapath.tunnel_key);
    // What nobody has asked northd for yet is the controller's affair.
    if (key === wanted || row.other_config.get("requested-tnl-key") !== String(wanted)) continue;
    const holder = findKeyRequester(view, String(wanted), row._uuid);
    yield {
      zone,
      text:
        `transit switch ${name} has key ${key} in zone ${zone}, and ${wanted} elsewhere: packets of other zones are lost` +
        (holder === null ? "" : ` (${holder.subject.table} ${holder.subject.name} asks for the same key)`),
      rows: [switchRef(row), ...(holder === null ? [] : [holder.subject])],
      fix: [
        holder === null
          ? recomputeNorthdFix(zone)
          : nbctlFix(zone, [
              "remove",
              holder.subject.table,
              holder.subject.uuid,
              holder.column,
              "requested-tnl-key",
            ]),
      ],
    };
  }
}

/** Which other switch or router asks for a key. */
function findKeyRequester(
  view: ZoneView,
  key: string,
  except: string,
): { readonly subject: RowRef; readonly column: string } | null {
  const describe = (table: string, { _uuid: uuid, name }: { _uuid: string; name: string }): RowRef => ({
    database: "nb",
    table,
    uuid,
    name,
  });
  for (const row of view.nb.Logical_Switch)
    if (row._uuid !== except && row.other_config.get("requested-tnl-key") === key)
      return { subject: describe("Logical_Switch", row), column: "other_config" };
  for (const row of view.nb.Logical_Router)
    if (row.options.get("requested-tnl-key") === key)
      return { subject: describe("Logical_Router", row), column: "options" };
  return null;
}

function* findPortKeyMismatches({ name: zone, view }: LoadedZone): Generator<Finding> {
  for (const { logical_port: name, transit_switch: on, tunnel_key: wanted } of view.icSb.Port_Binding) {
    const port = view.nbIndexes.switchPortByName.get(name);
    const bound = view.sbIndexes.portByName.get(name);
    if (port === undefined || bound === undefined || bound.tunnel_key === wanted) continue;
    if (port.options.get("requested-tnl-key") !== String(wanted)) continue;
    yield {
      zone,
      text: `port ${name} on ${on} has key ${bound.tunnel_key} in zone ${zone}, and ${wanted} elsewhere: what is sent to it is lost`,
      rows: [switchPortRef(port)],
      fix: [recomputeNorthdFix(zone)],
    };
  }
}

interface KeyRequest {
  readonly subject: RowRef;
  readonly column: "other_config" | "options";
  readonly key: string | undefined;
  /** The greatest that there can be. */
  readonly max: number;
}

function* listKeyRequests({ nb, schemas }: ZoneView): Generator<KeyRequest> {
  const option = "requested-tnl-key";
  const getMaxKey = (table: string) => Number(schemas.columnOf("sb", table, "tunnel_key")?.key.max);
  const [ofDatapaths, ofPorts] = [getMaxKey("Datapath_Binding"), getMaxKey("Port_Binding")];
  for (const row of nb.Logical_Switch) {
    const key = row.other_config.get(option);
    yield { subject: switchRef(row), column: "other_config", key, max: ofDatapaths };
  }
  for (const row of nb.Logical_Router)
    yield { subject: routerRef(row), column: "options", key: row.options.get(option), max: ofDatapaths };
  for (const row of nb.Logical_Switch_Port)
    yield { subject: switchPortRef(row), column: "options", key: row.options.get(option), max: ofPorts };
  for (const row of nb.Logical_Router_Port)
    yield { subject: routerPortRef(row), column: "options", key: row.options.get(option), max: ofPorts };
}

/** northd writes the key as it is asked for, and its server refuses that with all else in the transaction. */
function* findOutOfRangeKeys({ name: zone, view }: LoadedZone): Generator<Finding> {
  for (const { subject, column, key, max } of listKeyRequests(view)) {
    if (key === undefined || !(Number(key) > max)) continue;
    const { table, uuid, name } = subject;
    yield {
      zone,
      text: `${table} ${name} asks for key ${key}, and ${max} is the greatest: ovn-northd can write nothing at all until that is gone`,
      rows: [subject],
      fix: [nbctlFix(zone, ["remove", table, uuid, column, "requested-tnl-key"])],
    };
  }
}

function* findLowTransitKeys({ ic }: FleetState): Generator<Finding> {
  const { size, used } = getDatapathKeyUsage(ic);
  if (used < size * 0.9 || used >= size) return;
  yield {
    zone: null,
    text: `${used} of ${size} keys for transit switches and routers are in use`,
    rows: [],
    key: "",
    fix: [],
  };
}
