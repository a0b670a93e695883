import { listVmAclChanges } from "#analysis/doctor/framework/baseline/vm-acls";
import { defineCheck } from "#analysis/doctor/framework/check";
import { traceFix } from "#analysis/fixes/fixes";
import { findInterface, formatTraceArguments, getProbedPairs } from "#analysis/reachability/index";
import { findPortSwitch } from "#core/model/workloads/switch-ports";
import type { LogicalSwitchPort } from "#core/schema/nb";
import { runSteps } from "#core/util/steps";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";

export const portGroupChanged = defineCheck({
  code: "IC0659",
  name: "port-group-changed",
  subject: "tenant",
  severity: "note",
  title: "the ACLs of a port group, or those for single ports, differ from the baseline",
  requires: [],
  inChange: { needsPaths: true },
  *find(deployment, _raw, comparison) {
    if (comparison === undefined) return;
    const changes = [...deployment.loadedZones.values()].flatMap((zone) =>
      listVmAclChanges([comparison.baseline, deployment], zone.name).map((change) => ({ ...change, zone })),
    );
    if (changes.length === 0) return;
    const labels = changes.map(
      ({ zone, owner, change }) => `${owner.kind} ${zone.name}/${owner.name} (${change})`,
    );
    const example = changes.find(({ vm }) => vm !== undefined);
    const ends = example?.vm && findTraceTo(deployment, example.zone, example.vm);
    yield {
      zone: null,
      text: `ACLs for single VMs differ from the baseline: ${labels.join(", ")}`,
      rows: changes.flatMap(({ owner, change }) => (change === "deleted" ? [] : owner.row)),
      // A mute must not hide a later change of the same group.
      key: [...labels, ...changes.flatMap(({ matches }) => matches)],
      fix: [traceFix(ends && [...ends, ...selectService(example.matches)])],
    };
  },
});

/** Returns the option of `trace` for the first protocol and port that a changed ACL names. */
function selectService(matches: readonly string[]): string[] {
  const text = matches.join(" ");
  const [, protocol, port = "9"] =
    /\b(tcp|udp)\.dst\s*[=<>]=[\s{]*(\d+)/.exec(text) ?? /\b(tcp|udp)\b/.exec(text) ?? [];
  return protocol === undefined ? [] : [`--${protocol}=${port}`];
}

/** Returns the ends of a trace from another zone that reaches the switch of a VM. */
function findTraceTo(deployment: DeploymentState, zone: LoadedZone, vm: LogicalSwitchPort) {
  const ls = findPortSwitch(zone.view, vm);
  for (const { to, classes } of runSteps(getProbedPairs(deployment))) {
    const probe = classes.find(({ result }) => result[0]?.works)?.probes[0];
    const source = probe?.from.states[0];
    if (probe === undefined || source === undefined) continue;
    const target = to.ends
      .flatMap(({ states }) => states[0] ?? [])
      .find((end) => (end.host ?? findInterface(end)).ls === ls);
    if (target)
      return [...formatTraceArguments(source, target, probe).slice(0, 1), `${zone.name}/${vm.name}`];
  }
  return undefined;
}
