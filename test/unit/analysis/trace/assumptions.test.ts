/** Trace verdicts where ARP, a physical network, connection tracking or the release decides about delivery. */
import { expect, test } from "vitest";
import { suggestFaultFixes } from "#analysis/faults/catalog";
import type { TraceService } from "#analysis/routing/packet";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { setRelease } from "#test/harness/analysis/fixture-mutations";
import { createDeploymentWithVms, runTrace, summarizeVerdict } from "./fixtures.ts";

const REACHABLE = "reachable -";
const FLOATING_IP = "169.254.100.50";
const [OWNER_MAC, STALE_MAC] = ["aa:aa:aa:aa:aa:02", "aa:aa:aa:aa:aa:99"];

function summarize(fixture: DeploymentFixture, to = "vm2", service: TraceService | null = null): string[] {
  const result = runTrace(fixture.dumps, "vm1", to, service);
  return [result.forward, result.return].map(summarizeVerdict);
}

const createFloatingIp = () =>
  createDeploymentWithVms()
    .add("az2.nb", "NAT", {
      _uuid: "n",
      type: "dnat_and_snat",
      external_ip: FLOATING_IP,
      logical_ip: "10.0.2.10",
    })
    .set("az2.nb", "Logical_Router", "lr2", { nat: ["n"] });

const bind = (mac: string, ip = FLOATING_IP, more = {}) => ({
  _uuid: mac,
  logical_port: "lr1-ts1",
  ip,
  mac,
  ...more,
});
const overriding = (mac: string) => bind(mac, FLOATING_IP, { override_dynamic_mac: true });

test.each([
  ["no binding", [], [], REACHABLE],
  ["the owner's MAC in upper case", [bind(OWNER_MAC.toUpperCase())], [], REACHABLE],
  ["a stale binding", [bind(STALE_MAC)], [], "unreachable wrong-mac-binding"],
  ["a wrong static binding", [], [bind(STALE_MAC)], "unreachable wrong-mac-binding"],
  ["a wrong static binding behind a learned one", [bind(OWNER_MAC)], [bind(STALE_MAC)], REACHABLE],
  ["a wrong overriding binding", [bind(OWNER_MAC)], [overriding(STALE_MAC)], "unreachable wrong-mac-binding"],
  ["an overridden stale binding", [bind(STALE_MAC)], [overriding(OWNER_MAC)], REACHABLE],
  ["the MAC of another port", [bind("aa:aa:aa:aa:aa:01")], [], "unknown wrong-mac-binding?"],
])("a floating IP in the transit subnet with %s", (_, learned, fixed, verdict) => {
  const fixture = createFloatingIp()
    .add("az1.sb", "MAC_Binding", ...learned)
    .add("az1.sb", "Static_MAC_Binding", ...fixed);
  expect(summarize(fixture, FLOATING_IP)[0]).toBe(verdict);
});

test.each([
  ["MAC_Binding", "ovn-sbctl --if-exists destroy MAC_Binding"],
  ["Static_MAC_Binding", `ovn-nbctl static-mac-binding-del lr1-ts1 ${FLOATING_IP}`],
])("the fix for a wrong %s deletes it", (table, command) => {
  const { dumps } = createFloatingIp().add("az1.sb", table, bind(STALE_MAC));
  const faults = runTrace(dumps, "vm1", FLOATING_IP).forward.paths.flatMap(({ obstacles }) => obstacles);
  const fixes = faults.flatMap((fault) => suggestFaultFixes(new DeploymentState(dumps), fault));
  expect(fixes.map(({ argv }) => argv.join(" "))).toEqual([expect.stringContaining(command)]);
});

test("a binding has no effect on an address that a remote port lists", () => {
  const fixture = createDeploymentWithVms().add("az1.sb", "MAC_Binding", bind(STALE_MAC, "169.254.100.2"));
  expect(summarize(fixture)).toEqual([REACHABLE, REACHABLE]);
});

test.each([
  ["MAC_Binding", "unreachable no-neighbor"],
  ["Static_MAC_Binding", "unknown neighbor-unknown?"],
])("a next hop that only a %s has is %s", (table, verdict) => {
  const fixture = createDeploymentWithVms()
    .set("az1.nb", "Logical_Router_Static_Route", "10.0.2.1/24", { nexthop: "169.254.100.77" })
    .add("az1.sb", table, bind(OWNER_MAC, "169.254.100.77"));
  expect(summarize(fixture)[0]).toBe(verdict);
});

test.each([
  ["az1", "from-lport"],
  ["az1", "to-lport"],
  ["az2", "from-lport"],
  ["az2", "to-lport"],
] as const)(
  "an ACL of %s that drops ARP %s on a transit switch affects only an unresolved address",
  (zone, direction) => {
    const fixture = createFloatingIp()
      .add(`${zone}.nb`, "ACL", { _uuid: "acl", direction, priority: 1, match: "arp", action: "drop" })
      .set(`${zone}.nb`, "Logical_Switch", "ts1", { acls: ["acl"] });
    expect(summarize(fixture, FLOATING_IP)[0]).toBe("unknown arp-dropped?");
    expect(summarize(fixture, "10.0.2.1")[0]).toBe(REACHABLE);
    expect(summarize(fixture.add("az1.sb", "MAC_Binding", bind(OWNER_MAC)), FLOATING_IP)[0]).toBe(REACHABLE);
  },
);

const VM_MAC = "aa:aa:aa:aa:02:10";

test.each([
  ["lists only a MAC", { addresses: [VM_MAC] }, "unknown neighbor-unknown?"],
  ["has no port security", {}, "unknown neighbor-unknown?"],
  ["may use its subnet", { port_security: [`${VM_MAC} 10.0.2.0/24`] }, "unknown neighbor-unknown?"],
  ["may use only its own address", { port_security: [`${VM_MAC} 10.0.2.10`] }, "unreachable no-neighbor"],
  ["is disabled", { enabled: false }, "unreachable no-neighbor"],
])("an unlisted address next to a VM that %s", (_, columns, verdict) => {
  const fixture = createDeploymentWithVms().set("az2.nb", "Logical_Switch_Port", "vm2", columns);
  expect(summarize(fixture, "10.0.2.77")[0]).toBe(verdict);
});

test("a localport is not reported as unbound", () => {
  const fixture = createDeploymentWithVms()
    .set("az2.nb", "Logical_Switch_Port", "vm2", { type: "localport" })
    .set("az2.sb", "Port_Binding", "vm2", { type: "localport", chassis: null });
  expect(summarize(fixture).map((text) => text.split(" ")[0])).toEqual(["unknown", "unknown"]);
});

test.each([
  ["other:br-ex", "false", "26.03.1", REACHABLE],
  ["phys:br-ex", "false", "26.03.1", "unknown unsupported?"],
  ["phys:br-ex", "true", "26.03.1", REACHABLE],
  ["phys:br-ex", "true", "23.03.1", "unknown unsupported?"],
])(
  "a localnet port on a transit switch, mapping %s, always_tunnel=%s, OVN %s: %s",
  (mapping, tunnel, version, verdict) => {
    const localnet = {
      name: "ln",
      type: "localnet",
      addresses: ["unknown"],
      options: { network_name: "phys" },
    };
    const fixture = setRelease(
      1,
      version,
    )(createDeploymentWithVms())
      .add("az1.nb", "Logical_Switch_Port", localnet)
      .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-az1", "ts1-az2", "ln"] })
      .set("az1.nb", "NB_Global", "az1", { options: { always_tunnel: tunnel } })
      .set("az1.sb", "Chassis", "gw1", { other_config: { "ovn-bridge-mappings": mapping } });
    expect(summarize(fixture)).toEqual([verdict, REACHABLE]);
  },
);

test.each([
  [2, ["to-lport"], "tcp", "unreachable untracked-reply"],
  [2, ["to-lport"], "icmp", "unreachable untracked-reply"],
  [2, ["to-lport"], "udp", REACHABLE],
  [1, ["from-lport"], "tcp", "unreachable untracked-reply"],
  [2, ["from-lport"], "tcp", "unknown untracked-reply?"],
  [2, ["from-lport"], "icmp", REACHABLE],
  [2, ["from-lport", "to-lport"], "tcp", REACHABLE],
] as const)(
  "with allow-stateless on stateful ls%i for %j, a %s reply is %s",
  (n, directions, protocol, verdict) => {
    const acls = [
      { _uuid: "related", direction: "from-lport", priority: 1, match: "ip4", action: "allow-related" },
      ...directions.map((direction) => ({
        _uuid: direction,
        direction,
        priority: 2,
        match: "ip4",
        action: "allow-stateless",
      })),
    ];
    const fixture = createDeploymentWithVms()
      .add(`az${n}.nb`, "ACL", ...acls)
      .set(`az${n}.nb`, "Logical_Switch", `ls${n}`, { acls: acls.map(({ _uuid }) => _uuid) });
    const service = protocol === "icmp" ? null : { protocol, port: 80 };
    expect(summarize(fixture, "vm2", service)).toEqual([REACHABLE, verdict]);
  },
);

test.each([
  ["22.03.8", "unknown unsupported?"],
  ["22.06.0", REACHABLE],
])("NAT and a switch's load balancer on OVN %s are %s", (version, verdict) => {
  expect(summarize(setRelease(2, version)(createFloatingIp()), FLOATING_IP)[0]).toBe(verdict);
  const balanced = setRelease(
    1,
    version,
  )(createDeploymentWithVms())
    .add("az1.nb", "Load_Balancer", { name: "lb", vips: { "192.0.2.1": "10.0.2.10" } })
    .set("az1.nb", "Logical_Switch", "ls1", { load_balancer: ["lb"] });
  expect(summarize(balanced, "192.0.2.1")[0]).toBe(verdict);
  expect(summarize(balanced)[0]).toBe(REACHABLE);
});

test.each([
  ["Logical_Switch", "ls1"],
  ["Logical_Router", "lr1"],
] as const)("a VIP without backends on a %s is the only obstacle of a request", (table, name) => {
  const fixture = createDeploymentWithVms()
    .add("az1.nb", "Load_Balancer", { name: "lb", vips: { "192.0.2.1": "" } })
    .set("az1.nb", table, name, { load_balancer: ["lb"] });
  expect(summarize(fixture, "192.0.2.1")[0]).toBe("unreachable no-backend");
});

test.each(["25.03.0", "26.03.1"])(
  "a next hop in the networks of two ports is unknown on OVN %s",
  (version) => {
    const create = (network: string) =>
      setRelease(
        1,
        version,
      )(createDeploymentWithVms()).set("az1.nb", "Logical_Router_Port", "lr1-ls1", {
        networks: ["10.0.1.1/24", network],
      });
    expect(summarize(create("169.254.0.1/16"))[0]).toMatch(/^unknown unsupported\?/);
    expect(summarize(create("169.254.100.129/25"))[0]).toBe(REACHABLE);
  },
);
