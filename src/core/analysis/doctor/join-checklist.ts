/** The ordered steps that connect a zone to the interconnection. */

import { listGatewayChassis } from "#core/deployment/chassis";
import { describeUnreachable, isDatabaseDump } from "#core/deployment/state/database-dump";
import type { FleetState, LoadedZone, ZoneState } from "#core/deployment/state/fleet-state";
import { UNNAMED_ZONE } from "#core/deployment/state/fleet-state";
import { hasGatewayChassis, isTrue, nbGlobalRef } from "#core/model/index";
import type { Fix } from "#core/util/problem";
import {
  chassisSettingFix,
  icNbctlFix,
  nbctlFix,
  restartNorthdFix,
  setOptionFix,
  startNorthdFix,
  syncOnceFix,
} from "../fixes/fixes.ts";
import { findInconsistentZones } from "./inconsistent-zones.ts";
import { listPendingNorthdRows } from "./shared/northd-progress.ts";
import { renameZoneFix } from "./shared/zones.ts";

export interface ZoneJoinChecklistStep {
  readonly name: string;
  readonly state: "done" | "todo" | "unknown";
  /** Human-readable description. */
  readonly text: string;
  /** The commands that complete the step. The list is empty if the step is already done. */
  readonly fix: readonly Fix[];
}

interface JoinStepResult {
  readonly done: boolean;
  readonly fix: readonly Fix[];
}

interface JoinStepDefinition {
  readonly name: string;
  readonly text: string;
  readonly evaluate: (zone: LoadedZone, plan: JoinTarget) => JoinStepResult;
}

/**
 * The names of the transit switch, router and ports that connect the zone to other zones. If the switch or
 * router does not exist yet, a default name is used.
 */
interface JoinTarget {
  readonly transitSwitch: string;
  readonly router: string;
  readonly ports: { readonly router: string; readonly switch: string } | null;
}

const JOIN_STEPS: readonly JoinStepDefinition[] = [
  {
    name: "name",
    text: "the zone has a unique name",
    evaluate: (zone) => ({
      // If `NB_Global.name` is not unique, the fleet state lists the zone under a different name.
      done: zone.view.identity.name === zone.name,
      fix: [renameZoneFix(zone, zone.name === UNNAMED_ZONE ? null : zone.name)],
    }),
  },
  {
    name: "northd",
    text: "ovn-northd is running",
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
    text: "the zone has an interconnection gateway",
    evaluate: (zone) => ({
      done: listGatewayChassis(zone.view).length > 0,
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
    text: "route advertising and learning are enabled",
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
    text: "a transit switch exists",
    evaluate: ({ view }, { transitSwitch }) => ({
      done: view.icNb.Transit_Switch.size > 0,
      fix: [icNbctlFix("ts-add", transitSwitch)],
    }),
  },
  {
    name: "controller",
    text: "the controller has registered the zone and created the transit switch in its NB",
    evaluate: ({ name, row, view }, { transitSwitch }) => ({
      done: row !== undefined && view.nbIndexes.switchByTransitSwitch.has(transitSwitch),
      fix: [runControllerFix(name)],
    }),
  },
  {
    name: "router",
    text: "a logical router exists",
    evaluate: ({ name, view }, { router }) => ({
      done: view.nb.Logical_Router.size > 0,
      fix: [nbctlFix(name, ["lr-add", router])],
    }),
  },
  {
    name: "port",
    text: "the router has a transit switch port with a gateway chassis",
    evaluate: ({ name, view }, { transitSwitch, router, ports }) => {
      // Look for a leftover router port. When a transit switch is deleted, the attached router port remains.
      const left = `${router}-${transitSwitch}`;
      const options =
        ports === null && view.nbIndexes.routerPortByName.has(left) ? ["--router-port", left] : [];
      // Also check the NB, so that this step counts as done while ovn-northd is down.
      const own = view.nbIndexes.routerPortByName.get(ports?.router ?? "");
      return {
        done:
          ports !== null &&
          (view.sbIndexes.portByName.has(`cr-${ports.router}`) ||
            (own !== undefined && hasGatewayChassis(own))),
        fix: [{ zone: name, argv: ["ovn-icctl", "attach", "--yes", ...options, router, transitSwitch] }],
      };
    },
  },
  {
    name: "registered-port",
    text: "the controller has registered the port in IC-SB",
    evaluate: ({ name, view }, { ports }) => ({
      done:
        view.zone !== null &&
        view.icSbIndexes.portByName.get(ports?.switch ?? "")?.availability_zone === view.zone,
      fix: [runControllerFix(name)],
    }),
  },
];

/**
 * Suggests `sync --once`, but only if no controller is running. A running controller makes the changes itself
 * and holds the lock that `sync --once` needs.
 */
function runControllerFix(zone: string): Fix {
  return { ...syncOnceFix(zone), condition: "ovn-ic is not already running in the zone" };
}

/** Evaluates every join step. Steps are independent: a later one can be done before an earlier one. */
export function buildJoinChecklist(fleet: FleetState, zone: ZoneState): ZoneJoinChecklistStep[] {
  const { view, dumps } = zone;
  const away = [fleet.dumps.icNb, fleet.dumps.icSb, dumps?.nb, dumps?.sb].find(
    (dumpResult) => dumpResult !== undefined && !isDatabaseDump(dumpResult),
  );
  // If the zone is configured with mismatched databases, completed steps appear to be incomplete. The
  // suggested fixes for those steps would be destructive.
  const isInconsistent = findInconsistentZones(fleet).has(zone.name);
  const reached: ZoneJoinChecklistStep = {
    name: "databases",
    state: view === null || isInconsistent ? "unknown" : "done",
    text: isInconsistent
      ? "the databases belong to different zones or deployments; run ovn-icctl doctor for details"
      : away === undefined || isDatabaseDump(away)
        ? "the IC databases and the zone's NB and SB are reachable"
        : `a database is unreachable: ${describeUnreachable(away)}`,
    fix: [],
  };
  if (view === null || isInconsistent)
    return [
      reached,
      ...JOIN_STEPS.map(({ name, text }) => ({ name, text, state: "unknown" as const, fix: [] })),
    ];
  const known = { ...zone, view };
  const target = findJoinTarget(known);
  const steps = JOIN_STEPS.map(({ name, text, evaluate: judge }): ZoneJoinChecklistStep => {
    const { done, fix } = judge(known, target);
    return { name, text, state: done ? "done" : "todo", fix: done ? [] : fix };
  });
  return [reached, ...steps];
}

/** Returns the zone's existing transit switch attachment, or default names if it has none. */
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
