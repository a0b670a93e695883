import { createRef, listNamedAddressSets } from "#analysis/doctor/baseline/path-rows";
import { defineCheck } from "#analysis/doctor/model/check";
import { traceFix } from "#analysis/fixes/fixes";
import type { ComparedStates } from "#analysis/reachability/index";
import { findInterface, formatTraceArguments, getProbedPairs } from "#analysis/reachability/index";
import type { RowRef, ZoneView } from "#core/model/index";
import { switchRef } from "#core/model/index";
import { findPortSwitch, listPortAddresses } from "#core/model/workloads/switch-ports";
import type { ACL, LogicalSwitchPort } from "#core/schema/nb";
import { compareNatural } from "#core/util/natural-order";
import { runSteps } from "#core/util/steps";
import { listAttachedPortGroups, listAttachedSwitches } from "#deployment/scope/select-domains";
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

/** A port group with its ACLs, or a switch with those of its ACLs that test for a port. */
interface AclOwner {
  readonly kind: "port group" | "switch";
  readonly name: string;
  readonly row: RowRef;
  readonly acls: readonly ACL[];
  readonly ports: readonly string[];
}

/**
 * Lists the port groups and switches on a zone's interconnected networks whose ACLs for single VMs differ
 * between two states. Each entry has the matches of the differing ACLs, and one VM as an example.
 */
function listVmAclChanges(states: ComparedStates, zone: string) {
  const [before, after] = states.map(({ loadedZones }) => loadedZones.get(zone)?.view);
  if (before === undefined || after === undefined) return [];
  const groups = new Set(
    states.flatMap((state) => listAttachedPortGroups(state, zone)).map(({ name }) => name),
  );
  const switches = listAttachedSwitches(states[0], zone).filter(({ _uuid }) =>
    after.nb.Logical_Switch.get(_uuid),
  );
  const pairs = [
    ...Array.from(groups, (name) => [findGroup(before, name), findGroup(after, name)]),
    ...switches.map(({ _uuid }) => [findSwitch(before, _uuid), findSwitch(after, _uuid)]),
  ];
  const members = new Set(
    [before, after].flatMap(({ nb }) => [...nb.Logical_Switch_Port].flatMap(listPortAddresses)),
  );
  return pairs
    .flatMap(([old, now]) => {
      const owner = now ?? old;
      const earlier = indexAcls(before, old, members);
      const later = indexAcls(after, now, members);
      const matches = [...earlier, ...later]
        .flatMap(([key, match]) => (earlier.has(key) && later.has(key) ? [] : match))
        .sort();
      if (owner === undefined || matches.length === 0) return [];
      const vms = after.nb.Logical_Switch_Port.follow(owner.ports).filter(({ type }) => type === "");
      const vm = vms.find(({ name }) => matches[0]?.includes(`"${name}"`)) ?? vms[0];
      const change = old === undefined ? "added" : now === undefined ? "deleted" : "changed";
      return { owner, change, matches, vm };
    })
    .sort((left, right) => compareNatural(left.owner.name, right.owner.name));
}

function findGroup({ nb }: ZoneView, name: string): AclOwner | undefined {
  const group = nb.Port_Group.index("name").get(name);
  if (group === undefined) return undefined;
  const row = createRef("Port_Group", group._uuid, name);
  return { kind: "port group", name, row, acls: nb.ACL.follow(group.acls), ports: group.ports };
}

function findSwitch({ nb }: ZoneView, uuid: string): AclOwner | undefined {
  const ls = nb.Logical_Switch.get(uuid);
  if (ls === undefined) return undefined;
  const acls = nb.ACL.follow(ls.acls).filter(({ match }) => /\b(in|out)port\b/.test(match));
  return { kind: "switch", name: ls.name, row: switchRef(ls), acls, ports: ls.ports };
}

/**
 * Maps a key for each ACL to its match. The key covers only what affects packets, including the contents of
 * address sets, so an ACL that was recreated or renamed keeps its key.
 *
 * @param members the addresses of the zone's own ports, which are omitted from the address sets. Cloud
 * platforms keep the members of a group in such a set, and a new VM must not count as a changed ACL.
 */
function indexAcls(view: ZoneView, owner: AclOwner | undefined, members: ReadonlySet<string>) {
  return new Map(
    owner?.acls.map(({ direction, tier, priority, match, action, options }) => {
      const sets = listNamedAddressSets(view, match).map(({ addresses }) =>
        addresses.filter((address) => !members.has(address)).sort(),
      );
      return [
        JSON.stringify([direction, `${tier} ${priority}`, match, action, [...options].sort(), sets]),
        match,
      ];
    }),
  );
}
