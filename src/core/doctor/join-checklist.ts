/** What a zone needs to take part, in the order in which it is to be done. */

import type { Fix } from "../diagnostics/fixes.ts";
import {
  chassisSettingFix,
  icNbctlFix,
  listGatewayChassis,
  nbctlFix,
  restartNorthdFix,
  setOptionFix,
  startNorthdFix,
  syncOnceFix,
} from "../diagnostics/fixes.ts";
import { isTrue, nbGlobalRef } from "../model/index.ts";
import { describeUnreachable, isDatabaseDump } from "../state/database-dump.ts";
import type { FleetState, LoadedZone, ZoneState } from "../state/fleet-state.ts";
import { UNNAMED_ZONE } from "../state/fleet-state.ts";
import { findInconsistentZones } from "./inconsistent-zones.ts";
import { hasGatewayChassis, listPendingNorthdRows } from "./shared/northd-progress.ts";
import { renameZoneFix } from "./shared/zones.ts";

export interface JoinStep {
  readonly name: string;
  readonly state: "done" | "todo" | "unknown";
  /** For people. */
  readonly text: string;
  /** What does it; empty if it is done. */
  readonly fix: readonly Fix[];
}

/** What of a step can be told of a zone whose databases are known. */
interface JoinStepResult {
  readonly done: boolean;
  readonly fix: readonly Fix[];
}

interface JoinStepDefinition {
  readonly name: string;
  readonly text: string;
  readonly evaluate: (zone: LoadedZone, plan: JoinTarget) => JoinStepResult;
}

/** By what the zone joins: what is there already, or else what will be made. */
interface JoinTarget {
  readonly transitSwitch: string;
  readonly router: string;
  readonly ports: { readonly router: string; readonly switch: string } | null;
}

const JOIN_STEPS: readonly JoinStepDefinition[] = [
  {
    name: "name",
    text: "the zone has a name that no other zone has",
    evaluate: (zone) => ({
      // One that calls itself as another one does goes by another name here.
      done: zone.view.identity.name === zone.name,
      fix: [renameZoneFix(zone, zone.name === UNNAMED_ZONE ? null : zone.name)],
    }),
  },
  {
    name: "northd",
    text: "ovn-northd runs",
    evaluate: ({ name, view }) => {
      const hasRun = view.options.has("northd_internal_version") || view.sb.Datapath_Binding.size > 0;
      return {
        done: hasRun && listPendingNorthdRows(view).length === 0,
        fix: [hasRun ? restartNorthdFix(name) : startNorthdFix(name)],
      };
    },
  },
  {
    name: "gateway",
    text: "a chassis is an interconnection gateway",
    evaluate: (zone) => ({
      done: listGatewayChassis(zone).length > 0,
      fix: [
        chassisSettingFix(
          zone.name,
          [...zone.view.sb.Chassis][0] ?? { name: "", hostname: "" },
          "ovn-is-interconn=true",
        ),
      ],
    }),
  },
  {
    name: "routes",
    text: "routes are advertised and learned",
    evaluate: ({ name, view }) => {
      const off = ["ic-route-adv", "ic-route-learn"].filter((option) => !isTrue(view.options.get(option)));
      return {
        done: off.length === 0,
        fix: off.map((option) => setOptionFix({ name, view }, nbGlobalRef(view), option, "true")),
      };
    },
  },
  {
    name: "switch",
    text: "there is a transit switch",
    evaluate: ({ view }, { transitSwitch }) => ({
      done: view.icNb.Transit_Switch.size > 0,
      fix: [icNbctlFix("ts-add", transitSwitch)],
    }),
  },
  {
    name: "controller",
    text: "the zone's controller has registered it, and made its end of the transit switch",
    evaluate: ({ name, row, view }, { transitSwitch }) => ({
      done: row !== undefined && view.nbIndexes.switchByTransitSwitch.has(transitSwitch),
      fix: [runControllerFix(name)],
    }),
  },
  {
    name: "router",
    text: "there is a router",
    evaluate: ({ name, view }, { router }) => ({
      done: view.nb.Logical_Router.size > 0,
      fix: [nbctlFix(name, ["lr-add", router])],
    }),
  },
  {
    name: "port",
    text: "the router has a port on the transit switch, with a gateway chassis",
    evaluate: ({ name, view }, { transitSwitch, router, ports }) => {
      // A router's port stays when its transit switch is removed.
      const left = `${router}-${transitSwitch}`;
      const options =
        ports === null && view.nbIndexes.routerPortByName.has(left) ? ["--router-port", left] : [];
      // Where northd doesn't run, that is the first thing to be done, and this is done already.
      const own = view.nbIndexes.routerPortByName.get(ports?.router ?? "");
      return {
        done:
          ports !== null &&
          (view.sbIndexes.portByName.has(`cr-${ports.router}`) ||
            (own !== undefined && hasGatewayChassis(own))),
        fix: [{ zone: name, argv: ["ovn-ic", "attach", "--yes", ...options, router, transitSwitch] }],
      };
    },
  },
  {
    name: "registered-port",
    text: "the controller has made the port known to other zones",
    evaluate: ({ name, view }, { ports }) => ({
      done:
        view.zone !== null &&
        view.icSbIndexes.portByName.get(ports?.switch ?? "")?.availability_zone === view.zone,
      fix: [runControllerFix(name)],
    }),
  },
];

/** A controller that runs does it by itself, and keeps others from doing it. */
function runControllerFix(zone: string): Fix {
  return { ...syncOnceFix(zone), condition: "no controller (ovn-ic) runs there: one does it by itself" };
}

/** Each step with what does it, done or not: a later one may be done before an earlier one. */
export function buildJoinChecklist(fleet: FleetState, zone: ZoneState): JoinStep[] {
  const { view, dumps } = zone;
  const away = [fleet.dumps.icNb, fleet.dumps.icSb, dumps?.nb, dumps?.sb].find(
    (dumpResult) => dumpResult !== undefined && !isDatabaseDump(dumpResult),
  );
  // What would be missing then is there, and the commands would take it away.
  const isInconsistent = findInconsistentZones(fleet).has(zone.name);
  const reached: JoinStep = {
    name: "databases",
    state: view === null || isInconsistent ? "unknown" : "done",
    text: isInconsistent
      ? "these databases don't belong together: ovn-ic doctor says which"
      : away === undefined || isDatabaseDump(away)
        ? "the interconnection databases and the zone's own can be reached"
        : `a database can't be reached: ${describeUnreachable(away)}`,
    fix: [],
  };
  if (view === null || isInconsistent)
    return [
      reached,
      ...JOIN_STEPS.map(({ name, text }) => ({ name, text, state: "unknown" as const, fix: [] })),
    ];
  const known = { ...zone, view };
  const target = findJoinTarget(known);
  const steps = JOIN_STEPS.map(({ name, text, evaluate: judge }): JoinStep => {
    const { done, fix } = judge(known, target);
    return { name, text, state: done ? "done" : "todo", fix: done ? [] : fix };
  });
  return [reached, ...steps];
}

/** What the zone has already of all that it takes. */
function findJoinTarget({ view }: LoadedZone): JoinTarget {
  const names = [...view.icNb.Transit_Switch].map((row) => row.name).sort();
  for (const transitSwitch of names) {
    const row = view.nbIndexes.switchByTransitSwitch.get(transitSwitch);
    for (const uuid of row?.ports ?? []) {
      const port = view.nb.Logical_Switch_Port.get(uuid);
      const routerPort = view.nbIndexes.routerPortByName.get(port?.options.get("router-port") ?? "");
      const router = view.nbIndexes.routerByPort.get(routerPort?._uuid ?? "");
      if (port === undefined || routerPort === undefined || router === undefined) continue;
      return { transitSwitch, router: router.name, ports: { router: routerPort.name, switch: port.name } };
    }
  }
  const [transitSwitch = "ts1"] = names;
  const [router = "lr1"] = [...view.nb.Logical_Router].map((row) => row.name).sort();
  return { transitSwitch, router, ports: null };
}
