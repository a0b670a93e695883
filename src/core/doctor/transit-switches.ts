/** IC03: transit switches, and what stands for them in a zone. */

import type { DoctorCheck, Finding, LoadedZone } from "../diagnostics/check.ts";
import { icNbctlFix, nbctlFix, quoteCtlValue, uniqueNameOrUuid } from "../diagnostics/fixes.ts";
import { findSwitchForTransitSwitch, switchRef } from "../model/index.ts";
import type { FleetState } from "../state/fleet-state.ts";
import { defineDiagnosticCheck } from "./diagnostic-check.ts";
import { detectForeignIcDatabases } from "./foreign-ic-database.ts";

export const SWITCH_CHECKS: readonly DoctorCheck[] = [
  {
    code: "IC0301",
    name: "switch-name-conflict",
    severity: "warning",
    title: "another logical switch has a transit switch's name",
    findIn: findSwitchNameConflicts,
  },
  defineDiagnosticCheck({
    code: "IC0302",
    name: "switch-claimed-twice",
    severity: "warning",
    title: "two switches or routers are marked as one transit switch or router",
    reasons: ["duplicate-transit-marker"],
    fix: ({ subject: { table, uuid } }, { name }) => [
      table === "Logical_Switch"
        ? nbctlFix(name, ["remove", table, uuid, "other_config", "interconn-ts"])
        : nbctlFix(name, ["remove", table, uuid, "options", "interconn-tr"]),
    ],
  }),
  {
    code: "IC0303",
    name: "switch-unused",
    severity: "info",
    title: "a transit switch joins no zones",
    requires: ["icNb", "icSb"],
    find: findUnusedTransitSwitches,
  },
  {
    code: "IC0304",
    name: "switch-with-vni",
    severity: "warning",
    title: "a transit switch is in EVPN, too: packets may go in circles",
    findIn: findEvpnTransitSwitches,
  },
];

/** From then on commands that name the switch fail: there are two. */
function* findSwitchNameConflicts({ name: zone, view }: LoadedZone): Generator<Finding> {
  for (const row of view.nb.Logical_Switch) {
    const { _uuid: uuid, name } = row;
    if (!view.icNbIndexes.transitSwitchByName.has(name) || row.other_config.has("interconn-ts")) continue;
    const transit = findSwitchForTransitSwitch(view, name);
    yield {
      zone,
      text: `two logical switches are called ${name}: the transit switch, and one that has nothing to do with it`,
      rows: [row, ...(transit === undefined ? [] : [transit])].map(switchRef),
      fix: [nbctlFix(zone, ["set", "Logical_Switch", uuid, `name=${quoteCtlValue(`${zone}-${name}`)}`])],
    };
  }
}

function* findUnusedTransitSwitches({ ic }: FleetState, rawFleet: FleetState): Generator<Finding> {
  // Who has ports on it stands in another database then.
  if (detectForeignIcDatabases(rawFleet).length > 0) return;
  for (const { _uuid: uuid, name } of ic.icNb.Transit_Switch) {
    const ports = ic.icSbIndexes.portBySwitch.find(name);
    const zones = new Set(ports.map((port) => port.availability_zone));
    if (zones.size > 1) continue;
    const [only] = zones;
    const what =
      only === undefined
        ? "no zone has a port"
        : `only zone ${ic.icSb.Availability_Zone.get(only)?.name ?? "?"} has a port`;
    yield {
      zone: null,
      text: `transit switch ${name} joins nothing: ${what} on it`,
      rows: [{ database: "icNb", table: "Transit_Switch", uuid, name }],
      fix: ports.length === 0 ? [{ ...icNbctlFix("ts-del", name), condition: "nobody is going to use it" }] : [],
    };
  }
}

/** Then there are two ways between the zones, of layer 2 and of layer 3. */
function* findEvpnTransitSwitches({ name: zone, view }: LoadedZone): Generator<Finding> {
  const option = "dynamic-routing-vni";
  for (const row of view.nb.Logical_Switch) {
    const vni = row.other_config.get(option);
    if (vni === undefined || !row.other_config.has("interconn-ts")) continue;
    yield {
      zone,
      text: `transit switch ${row.name} has other_config:${option}=${vni}: zones are joined by it once more`,
      rows: [switchRef(row)],
      fix: [
        nbctlFix(zone, [
          "remove",
          "Logical_Switch",
          uniqueNameOrUuid(row, view.nb.Logical_Switch),
          "other_config",
          option,
        ]),
      ],
    };
  }
}
