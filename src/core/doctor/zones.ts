/** IC02: who takes part, under which name, and whether its controller does its work. */

import { buildBackendZoneArgs } from "../diagnostics/backend-fix.ts";
import type { DoctorCheck, Finding, Fix, LoadedZone } from "../diagnostics/check.ts";
import { icSbctlFix, nbctlFix, quoteCtlValue, restartNorthdFix, syncOnceFix } from "../diagnostics/fixes.ts";
import type { PlannedRowChange, ZoneDryRun } from "../diagnostics/zone-plan.ts";
import {
  FORMER_ZONE_REASON,
  findFormerZone,
  suggestFormerZoneFix,
  UNNAMED_ZONE_REASON,
} from "../reconcilers/index.ts";
import type { FleetState } from "../state/fleet-state.ts";
import { configLag } from "../status/config-lag.ts";
import { formatCountedNoun } from "../util/counted-noun.ts";
import { findLostTransitSwitches } from "./detached-zones.ts";
import { defineDiagnosticCheck } from "./diagnostic-check.ts";
import { findForeignIcDatabases } from "./foreign-ic-database.ts";
import { listUnregisteredGateways } from "./gateways.ts";
import { findMismatchedDatabases } from "./mismatched-databases.ts";
import { findMiswiredControllers } from "./miswired-controller.ts";
import { listPendingNorthdRows } from "./northd-progress.ts";
import { isStaleRowDeletion } from "./stale-rows.ts";

export const ZONE_CHECKS: readonly DoctorCheck[] = [
  defineDiagnosticCheck({
    code: "IC0201",
    name: "zone-name-missing",
    severity: "error",
    title: "a zone has no name, and so takes no part",
    reasons: [UNNAMED_ZONE_REASON],
    fix: (_diagnostic, zone) => [renameZoneFix(zone, zone.dumps?.name ?? null)],
  }),
  {
    code: "IC0202",
    name: "duplicate-zone-name",
    severity: "error",
    title: "two deployments have one name",
    requires: [],
    find: findDuplicateZoneNames,
  },
  defineDiagnosticCheck({
    code: "IC0203",
    name: "zone-renamed",
    severity: "error",
    title: "a zone was renamed, and its former name's row has what is its own",
    reasons: [FORMER_ZONE_REASON],
    fix: (_diagnostic, { name, view }) => {
      const former = findFormerZone(view);
      if (former === null) return [];
      const { command } = suggestFormerZoneFix(view, former.row);
      const when = `${former.row.name} is its former name`;
      return [{ zone: command[0] === "ovn-nbctl" ? name : null, argv: command, when }];
    },
  }),
  {
    code: "IC0204",
    name: "zone-not-registered",
    severity: "error",
    title: "no controller has registered a zone",
    *findIn({ name, row, view }) {
      if (row !== undefined || view.identity.name === "") return;
      const [global] = view.nb.NB_Global;
      yield {
        zone: name,
        text: `zone ${name} is in no interconnection database: no controller (ovn-ic) has run for it`,
        rows: global === undefined ? [] : [{ database: "nb", table: "NB_Global", uuid: global._uuid, name }],
        fix: [syncOnceFix(name)],
      };
    },
  },
  {
    code: "IC0205",
    name: "controller-not-responding",
    severity: "error",
    title: "a zone's controller does not answer",
    requires: ["icNb", "icSb"],
    skipReason: ({ ic }) => (ic.supports("sequence numbers") ? null : NO_SEQUENCE_NUMBERS_REASON),
    find: findLaggingControllers,
  },
  {
    code: "IC0206",
    name: "zone-out-of-date",
    severity: "warning",
    title: "something is to be done, and no controller has done it",
    findIn: findPendingChanges,
  },
  {
    code: "IC0207",
    name: "zone-empty",
    severity: "warning",
    title: "a zone is registered, and has nothing",
    requires: ["icSb"],
    find: findEmptyZones,
  },
  {
    code: "IC0208",
    name: "monitor-zone-unknown",
    severity: "warning",
    title: "a load balancer's backend is in a zone that there isn't",
    findIn: findUnknownBackendZones,
  },
  {
    code: "IC0209",
    leadsTo: "IC0101",
    name: "northd-behind",
    severity: "error",
    title: "ovn-northd has not made what the northbound database asks for",
    findIn: findNorthdBacklog,
  },
  {
    code: "IC0210",
    leadsTo: "IC0101",
    name: "nb-sb-mismatch",
    severity: "error",
    title: "a northbound and a southbound database are named for one zone, and are not of one",
    requires: [],
    find: findMismatchedDatabases,
  },
  {
    code: "IC0211",
    leadsTo: "IC0101",
    name: "foreign-ic-database",
    severity: "error",
    title: "the interconnection databases know nothing of what a zone has from them",
    requires: ["icNb", "icSb"],
    find: findForeignIcDatabases,
  },
  {
    code: "IC0212",
    name: "transit-switch-missing",
    severity: "error",
    title: "a zone has no end of a transit switch on which it had a port",
    findIn: findLostTransitSwitches,
  },
  {
    code: "IC0213",
    leadsTo: "IC0101",
    name: "controller-miswired",
    severity: "error",
    title: "a controller works with the northbound database of one zone, and the southbound one of another",
    requires: ["icSb"],
    find: findMiswiredControllers,
  },
];

const NO_SEQUENCE_NUMBERS_REASON =
  "whether controllers run can't be told: databases of OVN before 24.03 don't show it. Ask each (ovn-appctl -t ovn-ic status); one that has ended shows once it leaves something undone (IC0206)";

/** Gives a zone a name: the one by which whoever asks calls it, unless that is another zone's. */
export function renameZoneFix({ name: zone, view }: LoadedZone, name: string | null): Fix {
  const owner = name === null ? undefined : view.icSbIndexes.zoneByName.get(name);
  const isFree = owner === undefined || view.listOwnGatewaysByZone().has(owner._uuid);
  return name !== null && isFree
    ? nbctlFix(zone, ["set", "NB_Global", ".", `name=${quoteCtlValue(name)}`])
    : nbctlFix(zone, ["set", "NB_Global", ".", "name=NAME"], { fill: ["NAME"] });
}

function* findDuplicateZoneNames(fleet: FleetState): Generator<Finding> {
  for (const [first, zone] of listDuplicateNamePairs(fleet)) {
    const [nbGlobal, other] = [first, zone].map(({ view }) => view.nb.NB_Global.first());
    if (nbGlobal === undefined || other === undefined) continue;
    yield {
      zone: zone.name,
      text: `two deployments are called ${nbGlobal.name}: each takes away what the other has registered`,
      rows: [other, nbGlobal].map(({ _uuid: uuid, name }) => ({
        database: "nb",
        table: "NB_Global",
        uuid,
        name,
      })),
      fix: [renameZoneFix(zone, zone.dumps?.name ?? null)],
    };
  }
}

/** Deployments that have one name, by twos. */
export function* listDuplicateNamePairs({ zones }: FleetState): Generator<readonly [LoadedZone, LoadedZone]> {
  const zonesByName = new Map<string, LoadedZone>();
  for (const zone of zones.values()) {
    const { view } = zone;
    const nbGlobal = view?.nb.NB_Global.first();
    if (view === null || nbGlobal === undefined || nbGlobal.name === "") continue;
    const first = zonesByName.get(nbGlobal.name);
    if (first === undefined) {
      zonesByName.set(nbGlobal.name, { ...zone, view });
      continue;
    }
    // The same databases by another way.
    if (first.view.nb.NB_Global.first()?._uuid === nbGlobal._uuid) continue;
    // One of them was renamed, and that is told with the way back.
    if ([view, first.view].some((one) => findFormerZone(one) !== null)) continue;
    yield [first, { ...zone, view }];
  }
}

/** How far a controller is behind what it was asked; 0 if nobody can tell. */
function getControllerLag({ ic }: FleetState, zone: string): number {
  if (!ic.supports("sequence numbers")) return 0;
  const asked = Number(ic.icNb.IC_NB_Global.first()?.nb_ic_cfg ?? 0);
  const answered = Number(ic.icSb.IC_SB_Global.first()?.nb_ic_cfg ?? 0);
  const seen = Number(ic.icSbIndexes.zoneByName.get(zone)?.nb_ic_cfg ?? asked);
  return configLag({ requested: asked, ackedByAll: answered, ackedByZone: seen });
}

function* findLaggingControllers(fleet: FleetState): Generator<Finding> {
  for (const { _uuid: uuid, name, nb_ic_cfg: seen } of fleet.ic.icSb.Availability_Zone) {
    const backlog = getControllerLag(fleet, name);
    if (backlog <= 0) continue;
    yield {
      zone: name,
      text: `the controller of zone ${name} has not acknowledged what was asked: it is at ${seen}, ${backlog} behind`,
      rows: [{ database: "icSb", table: "Availability_Zone", uuid, name }],
      fix: [syncOnceFix(name)],
    };
  }
}

function* findPendingChanges(
  zone: LoadedZone,
  { changes, diagnostics }: ZoneDryRun,
  fleet: FleetState,
): Generator<Finding> {
  const { name, row } = zone;
  // What is left over, and a controller that doesn't run, are findings of their own.
  // The server refuses a tunnel address that another gateway has (IC0103).
  const isTaken = diagnostics.some(({ reason }) => reason === "encap-ip-taken");
  const isRefused = ({ table }: PlannedRowChange) => isTaken && (table === "Encap" || table === "Gateway");
  const pending = changes.filter(
    (change) => isSignificantChange(change) && !isStaleRowDeletion(change) && !isRefused(change),
  );
  const [first] = pending;
  if (row === undefined || first === undefined || getControllerLag(fleet, name) > 0) return;
  // The same controller, and that nobody reaches the zone is worse.
  if (listUnregisteredGateways(zone).length > 0) return;
  const what = `${first.action} ${first.table} ${first.name} (${first.why})`;
  const more = pending.length === 1 ? "" : `, and ${pending.length - 1} more`;
  yield {
    zone: name,
    text: `the controller of zone ${name} has ${formatCountedNoun(pending.length, "row")} to write: ${what}${more}`,
    rows: [{ database: "icSb", table: "Availability_Zone", uuid: row._uuid, name }],
    fix: [syncOnceFix(name)],
  };
}

/** What only our controller writes, or only newer ones do, and nobody misses. */
const OPTIONAL_COLUMNS = /^(external_ids:|type$|nb_ic_uuid$|encap$)/;

function isSignificantChange({ action, columns }: PlannedRowChange): boolean {
  return action !== "update" || Object.keys(columns).some((column) => !OPTIONAL_COLUMNS.test(column));
}

function* findEmptyZones({ ic, zones }: FleetState): Generator<Finding> {
  for (const { name, row, view } of zones.values()) {
    if (row === undefined || view !== null || ic.zoneOwnsRows(row._uuid)) continue;
    yield {
      zone: null,
      text: `zone ${name} is registered, and has no gateway, port or route: is it gone, or was it renamed?`,
      rows: [{ database: "icSb", table: "Availability_Zone", uuid: row._uuid, name }],
      fix: [
        {
          ...icSbctlFix("--if-exists", "destroy", "Availability_Zone", row._uuid),
          when: "it is gone for good",
        },
      ],
    };
  }
}

/** northd asks another zone to watch a backend there; nobody does if there is none of that name. */
function* findUnknownBackendZones({ name, view }: LoadedZone): Generator<Finding> {
  for (const monitor of view.sb.Service_Monitor) {
    const zone = monitor.options.get("az-name");
    if (!monitor.remote || zone === undefined || view.icSbIndexes.zoneByName.has(zone)) continue;
    const { _uuid: uuid, ip, port, logical_port: logicalPort } = monitor;
    const argv = buildBackendZoneArgs(view, monitor, "ZONE");
    yield {
      zone: name,
      text: `backend ${ip} port ${port} is said to be in zone ${zone}, which there isn't: nobody checks whether it answers`,
      rows: [{ database: "sb", table: "Service_Monitor", uuid, name: logicalPort }],
      fix: argv === null ? [] : [nbctlFix(name, argv, { fill: ["ZONE"] })],
    };
  }
}

/** Whatever is written in the northbound database has no effect while northd doesn't run. */
function* findNorthdBacklog({ name: zone, view }: LoadedZone): Generator<Finding> {
  const missing = listPendingNorthdRows(view);
  const [first] = missing;
  if (first === undefined) return;
  const what = { Logical_Switch: "switch", Logical_Router: "router" }[first.table] ?? "the gateway of port";
  const more = missing.length === 1 ? "" : ` (and ${missing.length - 1} more)`;
  yield {
    zone,
    text: `ovn-northd has not made ${what} ${first.name}${more}: it doesn't run, hangs, or is far behind`,
    rows: [first],
    fix: [restartNorthdFix(zone)],
    key: zone,
  };
}
