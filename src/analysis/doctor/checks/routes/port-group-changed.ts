import { isDeepStrictEqual } from "node:util";
import { createRef, listNamedAddressSets } from "#analysis/doctor/baseline/path-rows";
import { defineCheck } from "#analysis/doctor/framework/check";
import { traceFix } from "#analysis/fixes/fixes";
import { findInterface } from "#analysis/reachability/losses/ends";
import { getProbedPairs } from "#analysis/reachability/probed-paths";
import { formatTraceArguments } from "#analysis/reachability/probes";
import type { ZoneView } from "#core/model/index";
import { findPortSwitch } from "#core/model/workloads/switch-ports";
import type { LogicalSwitchPort, PortGroup } from "#core/schema/nb";
import { formatCountedNoun } from "#core/util/counted-noun";
import { compareNatural } from "#core/util/natural-order";
import { runSteps } from "#core/util/steps";
import { listAttachedPortGroups } from "#deployment/scope/select-domains";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";

export const portGroupChanged = defineCheck({
  code: "IC0659",
  name: "port-group-changed",
  subject: "tenant",
  severity: "info",
  title: "the ACLs of a port group differ from the baseline",
  needsPaths: true,
  requires: ["icNb", "icSb"],
  *find(deployment, _raw, comparison) {
    if (comparison === undefined) return;
    const changes = [...deployment.loadedZones.values()].flatMap((zone) =>
      listChangedGroups(comparison.baseline, deployment, zone),
    );
    if (changes.length === 0) return;
    const labels = changes.map(({ label }) => label);
    const example = changes.find(({ member }) => member !== undefined);
    yield {
      zone: null,
      text: `the ACLs of ${formatCountedNoun(changes.length, "port group")} differ from the baseline, and may block single VMs: ${labels.join(", ")}`,
      rows: changes.flatMap(({ rows }) => rows),
      key: labels,
      fix: [traceFix(example?.member && findTraceTo(deployment, example.zone, example.member))],
    };
  },
});

function listChangedGroups(baseline: DeploymentState, deployment: DeploymentState, zone: LoadedZone) {
  const [before, after] = [baseline.loadedZones.get(zone.name)?.view, zone.view];
  if (before === undefined) return [];
  const groups = [baseline, deployment].flatMap((state) => listAttachedPortGroups(state, zone.name));
  return [...new Set(groups.map(({ name }) => name))].sort(compareNatural).flatMap((name) => {
    const [old, now] = [before, after].map(({ nb }) => nb.Port_Group.index("name").get(name));
    if (isDeepStrictEqual(describeAcls(before, old), describeAcls(after, now))) return [];
    const change = old === undefined ? "added" : now === undefined ? "deleted" : "changed";
    return {
      zone,
      label: `${zone.name}/${name} (${change})`,
      rows: now ? [createRef("Port_Group", now._uuid, name)] : [],
      member: after.nb.Logical_Switch_Port.follow((now ?? old)?.ports ?? []).find(({ type }) => type === ""),
    };
  });
}

/** Describes the effect of each ACL, so that an ACL that was only recreated or renamed is not a change. */
function describeAcls(view: ZoneView, group: PortGroup | undefined): Set<string> {
  return new Set(
    view.nb.ACL.follow(group?.acls ?? []).map(({ direction, tier, priority, match, action, options }) => {
      const sets = listNamedAddressSets(view, match).map(({ addresses }) => addresses.toSorted());
      return JSON.stringify([direction, `${tier} ${priority}`, match, action, [...options].sort(), sets]);
    }),
  );
}

/** Returns the arguments of a trace from another zone that reaches the switch of a VM. */
function findTraceTo(deployment: DeploymentState, zone: LoadedZone, vm: LogicalSwitchPort) {
  const ls = findPortSwitch(zone.view, vm);
  for (const { to, classes } of runSteps(getProbedPairs(deployment))) {
    const probe = classes.find(({ result }) => result[0]?.works)?.probes[0];
    const source = probe?.from.states[0];
    if (probe === undefined || source === undefined) continue;
    const target = to.ends
      .flatMap(({ states }) => states[0] ?? [])
      .find((end) => (end.host ?? findInterface(end)).ls === ls);
    if (target) return formatTraceArguments(source, target, probe).with(1, `${zone.name}/${vm.name}`);
  }
  return undefined;
}
