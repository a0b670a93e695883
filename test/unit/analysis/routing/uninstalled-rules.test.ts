/** Tests which drop ACLs with a named set take effect on a switch. */
import { expect, test } from "vitest";
import { acl, addAcls, addIc, setZoneOptions } from "#test/harness/analysis/fixture-mutations";
import { addAcl } from "../reachability/fixtures.ts";
import { createDeploymentWithVms, runTrace } from "../trace/fixtures.ts";
import { addAddressSet, testMessages } from "../trace/scenarios.ts";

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

const EXCEPTION = addAcls(2, "ls2", acl("to", "ip4.src == $web", "allow"), acl("to", "ip4", "drop"));
const NOT_INSTALLED =
  "dropped by an ACL on ls2: ip4; OVN does not install the allow rule (ip4.src == $web), because";

testMessages([
  [
    [EXCEPTION, addAddressSet(2, "web", "10.0.1.10", "fd00::1")],
    "vm1 vm2",
    `${NOT_INSTALLED} ip4.src cannot be compared with fd00::1 of address set web`,
  ],
  [
    [
      EXCEPTION,
      addIc("ic.sb", "Address_Set", { name: "web", availability_zone: "az1" }),
      setZoneOptions(2, { "ic-as-learn": "true" }),
    ],
    "vm1 vm2",
    `${NOT_INSTALLED} address set web is only in IC-SB, although the zone has options:ic-as-learn=true`,
  ],
]);
