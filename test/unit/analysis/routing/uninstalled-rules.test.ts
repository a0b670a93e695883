/** Tests which drop ACLs with a named set take effect on a switch. */
import { expect, test } from "vitest";
import { addAcl } from "../reachability/fixtures.ts";
import { createDeploymentWithVms, runTrace } from "../trace/fixtures.ts";

test.each([
  ["a port group with a port on its switch", "unreachable", "outport == @group", ["vm2"]],
  ["a port group with a port on another switch", "reachable", "(outport == @group || ip4)", ["ts1-az2"]],
  ["an empty port group", "reachable", "(outport == @group || ip4)", []],
  ["a missing port group", "reachable", "(outport == @missing || ip4)", ["vm2"]],
  ["an address set", "unreachable", "ip4.src == $clients", []],
  ["a missing address set", "reachable", "ip4.src != $missing", []],
])("a VM behind a drop ACL that refers to %s is %s", (_, verdict, match, ports) => {
  const set = { name: "clients", addresses: ["10.0.1.10"] };
  const { dumps } = addAcl(createDeploymentWithVms(), match)
    .add("az2.nb", "Port_Group", { name: "group", ports })
    .add("az2.nb", "Address_Set", set)
    .add("az2.sb", "Address_Set", set);
  expect(runTrace(dumps).forward.verdict).toBe(verdict);
});
