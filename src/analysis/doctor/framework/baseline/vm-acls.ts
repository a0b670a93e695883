/** Compares the ACLs that apply to single VMs. Paths end at the switch, so they do not show these ACLs. */

import type { ComparedStates } from "#analysis/reachability/index";
import type { RowRef, ZoneView } from "#core/model/index";
import { switchRef } from "#core/model/index";
import { listPortAddresses } from "#core/model/workloads/switch-ports";
import type { ACL } from "#core/schema/nb";
import { compareNatural } from "#core/util/natural-order";
import { listAttachedPortGroups, listAttachedSwitches } from "#deployment/scope/select-domains";
import { createRef, listNamedAddressSets } from "./path-rows.ts";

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
export function listVmAclChanges(states: ComparedStates, zone: string) {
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
