/** Compares `trace` with real packets for NAT, load balancers, ACLs, routes and tunnel keys. */
import { beforeAll, describe, expect, it } from "vitest";
import { nexthopUnreachable, vlanRoutingChanged } from "#analysis/doctor/checks/registry";
import { runChecks } from "#analysis/doctor/index";
import { traceFamily } from "#analysis/trace/index";
import { listZoneViews } from "#test/harness/analysis/zone-view";
import { RUNS_ALL_COMBINATIONS } from "#test/harness/combinations";
import { readLabState } from "#test/harness/deployment/lab-state";
import type { PacketDeployment, PacketFlow } from "#test/harness/packets/packet-oracle";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import {
  createHost,
  localnetCommands,
  networkCommands,
  transitCommands,
  twoZoneDeployment,
} from "#test/harness/packets/topology";
import { INSTALL_TIMEOUT_MS, isAtLeast } from "#test/harness/programs/ovn-releases";
import { selectReleases } from "#test/harness/select-releases";
import { testIf } from "#test/harness/test-if";
import { waitUntil } from "#test/harness/wait";
import { compareDeployedFlows, compareFlows, formatComparison, listCauses } from "./compare-packets.ts";

interface Case {
  readonly title: string;
  readonly deployment: PacketDeployment;
  readonly from: string;
  readonly to: string;
  /** The verdicts for ICMP, UDP and TCP. */
  readonly verdicts: readonly string[];
  /**
   * The verdicts for OVN 23.03, if they differ. If the value is null, the expected verdicts come only from
   * the real packets.
   */
  readonly oldVerdicts?: readonly string[] | null;
  /** The verdicts for the versions after 23.03 and before `until`, which behave differently or which `trace` does not simulate. */
  readonly interim?: { readonly until: string; readonly verdicts: readonly string[] };
}

const ALL = ["reachable", "reachable", "reachable"];
const NONE = ["unreachable", "unreachable", "unreachable"];
const UNKNOWN = ["unknown", "unknown", "unknown"];
const ONLY_ICMP = ["reachable", "unreachable", "unreachable"];

const UPLINK = [...networkCommands(1, 9), "az1 lrp-set-gateway-chassis lr1-ls1-9 az1-gw1"];
const INBOUND = { from: "vm2-1", to: "10.1.1.10" };
const OUTBOUND = { from: "vm1-1", to: "10.2.1.10" };
const REMOTE_BACKEND = ["az1 lb-add web 169.254.1.77 10.2.1.10", "az1 lr-lb-add lr1 web"];
const LOCAL_BACKEND = [
  "az1 lb-add web 10.1.8.1 10.1.1.10",
  "az1 lr-lb-add lr1 web",
  "az2 lr-route-add lr2 10.1.8.0/24 169.254.1.1",
];

/**
 * Adds an SNAT rule. Zone az2 has no route to the rule's external address. The NAT column given by `column`
 * refers to an address set that contains `addresses`.
 */
function addUnroutedSnat(column: string, addresses: string): string[] {
  return [
    `az1 --id=@set create Address_Set name=external addresses="${addresses}"`,
    `az1 --id=@nat create NAT type=snat external_ip=198.51.100.1 logical_ip=10.1.1.0/24 ${column}=@set`,
    "az1 add Logical_Router lr1 nat @nat",
  ];
}

/**
 * Returns a deployment with two zones that are attached to ts1 and ts2. The commands in `commands` run last.
 */
function withSecondTransitSwitch(commands: readonly string[]): PacketDeployment {
  const deployment = twoZoneDeployment(["ic ts-add ts2"]);
  const attach = (n: number) => [
    ...transitCommands(n, 2),
    `az${n} lrp-set-gateway-chassis lr${n}-ts2 az${n}-gw1`,
  ];
  return { ...deployment, steps: [...deployment.steps, [...[1, 2].flatMap(attach), ...commands]] };
}

/** Allows connections from az1 into az2 at az2's transit port, and drops all other packets that leave az2. */
const INBOUND_ONLY_ACLS = [
  `az2 acl-add ts1 to-lport 200 'inport == "ts1-lr1" && ip' allow-related`,
  "az2 acl-add ts1 to-lport 100 ip drop",
  "az2 acl-add ts1 from-lport 100 ip drop",
];
const TRACK_AT_ROUTER_PORT = "az2 set Logical_Switch_Port ts1-lr2 options:enable_router_port_acl=true";

/** A VIP on the client's switch with a backend in the other zone. */
const SWITCH_VIP = ["az1 lb-add web 192.0.2.1 10.2.1.10", "az1 ls-lb-add ls1-1 web"];

/** Hides vm1-1 behind an SNAT address that is also a VIP without a port. */
const addSnatVip = (columns: string) => [
  "az1 lr-nat-add lr1 snat 169.254.1.1 10.1.1.0/24",
  `az1 --id=@lb create Load_Balancer name=all 'vips={"169.254.1.1"="10.1.1.77"}' ${columns}`,
  "az1 add Logical_Router lr1 load_balancer @lb",
];

const CASES: readonly Case[] = [
  {
    title: "a VIP without a port on the SNAT address stops TCP replies, except in 23.03",
    deployment: twoZoneDeployment(addSnatVip("")),
    ...OUTBOUND,
    verdicts: ["reachable", "reachable", "unreachable"],
    oldVerdicts: ALL,
    interim: { until: "25.03.2", verdicts: ALL },
  },
  {
    title: "a UDP VIP without a port on the SNAT address stops UDP replies, except in 23.03",
    deployment: twoZoneDeployment(addSnatVip("protocol=udp")),
    ...OUTBOUND,
    verdicts: ["reachable", "unreachable", "reachable"],
    oldVerdicts: ALL,
    interim: { until: "25.03.2", verdicts: ALL },
  },
  {
    title: "a reroute policy with one unusable next hop hides a drop policy, except in 23.03",
    deployment: twoZoneDeployment([
      "az1 lr-policy-add lr1 20 'ip4.dst == 10.2.1.10' reroute 169.254.1.2,192.0.2.1",
      "az1 lr-policy-add lr1 10 'ip4.dst == 10.2.1.10' drop",
    ]),
    ...OUTBOUND,
    verdicts: ALL,
    oldVerdicts: NONE,
  },
  {
    title: "a router drops a packet that returns from another zone with the router's SNAT address",
    deployment: twoZoneDeployment(
      [
        ...networkCommands(1, 2),
        "az1 lr-nat-add lr1 snat 169.254.1.1 10.1.1.0/24",
        "az2 lb-add web 169.254.1.77 10.1.2.10",
        "az2 lr-lb-add lr2 web",
      ],
      [createHost(1, 2, 1)],
    ),
    from: "vm1-1",
    to: "169.254.1.77",
    verdicts: NONE,
    oldVerdicts: NONE,
  },
  {
    title: "a VIP on the router's own transit address leads to its backend",
    deployment: twoZoneDeployment([
      "az1 lb-add web 169.254.1.1:80 10.1.1.10:80 tcp",
      "az1 lr-lb-add lr1 web",
    ]),
    from: "vm2-1",
    to: "169.254.1.1",
    verdicts: ["reachable", "unreachable", "reachable"],
    oldVerdicts: null,
  },
  {
    title: "DNAT of the router's own transit address does not lead to its host",
    deployment: twoZoneDeployment(["az1 lr-nat-add lr1 dnat_and_snat 169.254.1.1 10.1.1.10"]),
    from: "vm2-1",
    to: "169.254.1.1",
    verdicts: ONLY_ICMP,
  },
  {
    title: "a router does not answer a request that DNAT sends to its own address",
    deployment: twoZoneDeployment(["az1 lr-nat-add lr1 dnat 169.254.1.50 10.1.1.1"]),
    from: "vm2-1",
    to: "169.254.1.50",
    verdicts: NONE,
    oldVerdicts: NONE,
  },
  {
    title: "an ACL after load balancing that drops the VIP has no effect",
    deployment: twoZoneDeployment([
      ...SWITCH_VIP,
      "az1 --apply-after-lb acl-add ls1-1 from-lport 100 'ip4.dst == 192.0.2.1' drop",
    ]),
    from: "vm1-1",
    to: "192.0.2.1",
    verdicts: ALL,
  },
  {
    title: "a route and a policy for the address of a VIP do not apply to its requests",
    deployment: twoZoneDeployment([
      ...LOCAL_BACKEND,
      "az1 lr-route-add lr1 10.1.8.0/24 169.254.1.2",
      "az1 lr-policy-add lr1 100 'ip4.dst == 10.1.8.1' drop",
    ]),
    from: "vm2-1",
    to: "10.1.8.1",
    verdicts: ALL,
  },
  {
    title: "a floating IP on the uplink replies to another zone from the fixed address",
    deployment: twoZoneDeployment([...UPLINK, "az1 lr-nat-add lr1 dnat_and_snat 10.1.9.50 10.1.1.10"]),
    from: "vm2-1",
    to: "10.1.9.50",
    verdicts: NONE,
  },
  {
    title: "a VM reaches a floating IP of its own router",
    deployment: twoZoneDeployment(
      [
        ...networkCommands(1, 2),
        "az1 lr-nat-add lr1 dnat_and_snat 169.254.1.50 10.1.1.10",
        "az1 lr-nat-add lr1 snat 169.254.1.1 10.1.2.0/24",
      ],
      [createHost(1, 2, 2)],
    ),
    from: "vm1-2",
    to: "169.254.1.50",
    verdicts: ALL,
  },
  ...["snat 10.1.1.200 10.1.1.0/24", "dnat_and_snat 10.1.1.200 10.1.1.10"].map((rule) => ({
    title: `${rule} on the transit port translates replies only in older releases`,
    deployment: twoZoneDeployment([`az1 lr-nat-add lr1 ${rule}`]),
    ...INBOUND,
    verdicts: ALL,
    oldVerdicts: ONLY_ICMP,
    interim: {
      until: rule.startsWith("snat") ? "24.09" : "26.03",
      verdicts: ["reachable", "unknown", "unknown"],
    },
  })),
  {
    title: "stateless NAT on the transit port translates every reply",
    deployment: twoZoneDeployment([
      "az1 --id=@nat create NAT type=dnat_and_snat external_ip=10.1.1.200 logical_ip=10.1.1.10 options:stateless=true",
      "az1 add Logical_Router lr1 nat @nat",
    ]),
    ...INBOUND,
    verdicts: NONE,
  },
  {
    title: "SNAT skips a destination in exempted_ext_ips",
    deployment: twoZoneDeployment(addUnroutedSnat("exempted_ext_ips", "10.0.0.0/8")),
    ...OUTBOUND,
    verdicts: ALL,
  },
  ...[
    { title: "DNAT to a VM that also has stateless NAT is unknown", to: "10.1.1.201", verdicts: UNKNOWN },
    { title: "stateless NAT to a VM that also has DNAT works", to: "10.1.1.200", verdicts: ALL },
  ].map((flow) => ({
    deployment: twoZoneDeployment([
      "az1 lr-nat-add lr1 dnat 10.1.1.201 10.1.1.10",
      "az1 --stateless lr-nat-add lr1 dnat_and_snat 10.1.1.200 10.1.1.10",
    ]),
    from: "vm2-1",
    ...flow,
  })),
  {
    title: "exempted_ext_ips of another VM's stateless NAT makes the verdict unknown before OVN 25.03",
    deployment: twoZoneDeployment([
      "az1 --id=@set create Address_Set name=external addresses=10.1.1.0/24",
      "az1 --id=@nat create NAT type=dnat_and_snat external_ip=10.1.1.200 logical_ip=10.1.1.77 options:stateless=true exempted_ext_ips=@set",
      "az1 add Logical_Router lr1 nat @nat",
    ]),
    ...OUTBOUND,
    verdicts: ALL,
    oldVerdicts: UNKNOWN,
    interim: { until: "25.03.0", verdicts: UNKNOWN },
  },
  {
    title: "SNAT skips a destination outside allowed_ext_ips",
    deployment: twoZoneDeployment(addUnroutedSnat("allowed_ext_ips", "203.0.113.0/24")),
    ...OUTBOUND,
    verdicts: ALL,
  },
  {
    title: "SNAT applies to a destination in allowed_ext_ips",
    deployment: twoZoneDeployment(addUnroutedSnat("allowed_ext_ips", "10.0.0.0/8")),
    ...OUTBOUND,
    verdicts: NONE,
  },
  ...[
    { value: "169.254.1.1", to: "10.1.8.1", effect: "breaks a VIP", verdicts: NONE },
    { value: "169.254.1.1", to: "10.1.1.10", effect: "does not affect a backend's address", verdicts: ALL },
    { value: "router_ip", to: "10.1.8.1", effect: "does not affect a VIP", verdicts: ALL },
  ].map(({ value, effect, ...flow }) => ({
    title: `lb_force_snat_ip=${value} on a distributed router ${effect}`,
    deployment: twoZoneDeployment([
      ...LOCAL_BACKEND,
      `az1 set Logical_Router lr1 options:lb_force_snat_ip=${value}`,
    ]),
    from: "vm2-1",
    ...flow,
  })),
  {
    title: "snat-ct-zone on a distributed router makes a VIP unknown only before OVN 23.06",
    deployment: twoZoneDeployment([...LOCAL_BACKEND, "az1 set Logical_Router lr1 options:snat-ct-zone=900"]),
    from: "vm2-1",
    to: "10.1.8.1",
    verdicts: ALL,
    oldVerdicts: UNKNOWN,
  },
  {
    title: "settings for other packets do not affect a floating IP",
    deployment: twoZoneDeployment([
      "az1 lr-nat-add lr1 dnat_and_snat 10.1.8.1 10.1.1.10",
      "az1 set Logical_Router lr1 options:dnat_force_snat_ip=169.254.1.1 options:unlisted=true",
      "az1 set Logical_Router_Port lr1-ls1-1 options:reside-on-redirect-chassis=true",
      "az1 set Logical_Switch_Port ts1-lr1 options:arp_proxy=169.254.1.2",
      "az2 set Logical_Router lr2 options:ct-commit-all=true",
      "az2 lr-route-add lr2 10.1.8.0/24 169.254.1.1",
    ]),
    from: "vm2-1",
    to: "10.1.8.1",
    verdicts: ALL,
  },
  {
    title: "a policy sees the backend's address in a reply, not the VIP",
    deployment: twoZoneDeployment([...LOCAL_BACKEND, "az1 lr-policy-add lr1 500 'ip4.src == 10.1.8.1' drop"]),
    from: "vm2-1",
    to: "10.1.8.1",
    verdicts: ALL,
  },
  {
    title:
      "a load balancer on a router with two gateway ports works at the port with the lowest UUID in 23.03",
    deployment: twoZoneDeployment([...UPLINK, ...LOCAL_BACKEND]),
    from: "vm2-1",
    to: "10.1.8.1",
    verdicts: ALL,
    oldVerdicts: null,
  },
  {
    title: "a router's load balancer serves a client on the gateway chassis in 26.03",
    deployment: twoZoneDeployment([...networkCommands(1, 2), ...REMOTE_BACKEND], [createHost(1, 2, 1)]),
    from: "vm1-2",
    to: "169.254.1.77",
    verdicts: ALL,
    oldVerdicts: NONE,
  },
  {
    title: "a router's load balancer does not serve a client on another chassis",
    deployment: twoZoneDeployment(REMOTE_BACKEND),
    from: "vm1-1",
    to: "169.254.1.77",
    verdicts: NONE,
  },
  {
    title: "a backend reaches its own VIP on a switch",
    deployment: twoZoneDeployment(["az1 lb-add web 10.1.8.1 10.1.1.10", "az1 ls-lb-add ls1-1 web"]),
    from: "vm1-1",
    to: "10.1.8.1",
    verdicts: ALL,
  },
  {
    title: "a VM on a userspace gateway with stateful ACLs may not reach its own floating IP in 26.03",
    deployment: twoZoneDeployment(
      [
        ...networkCommands(1, 2),
        "az1 lr-nat-add lr1 dnat_and_snat 169.254.1.50 10.1.2.10",
        "az1 acl-add ls1-2 from-lport 10 ip4 allow-related",
      ],
      [createHost(1, 2, 1)],
    ),
    from: "vm1-2",
    to: "169.254.1.50",
    verdicts: UNKNOWN,
    oldVerdicts: ALL,
  },
  {
    title: "learned ECMP routes to a connected network apply in a named route table",
    deployment: withSecondTransitSwitch([
      "az1 set Logical_Router_Port lr1-ls1-1 options:route_table=blue",
      "az1 --route-table=blue lr-route-add lr1 192.0.2.0/24 169.254.1.2",
    ]),
    ...OUTBOUND,
    verdicts: ALL,
  },
  {
    title: "a learned route to a connected network wins over a static route",
    deployment: twoZoneDeployment([
      "az1 --id=@route create Logical_Router_Static_Route ip_prefix=10.2.1.0/24 nexthop=169.254.1.99",
      "az1 add Logical_Router lr1 static_routes @route",
    ]),
    ...OUTBOUND,
    verdicts: ALL,
  },
  {
    title: "a policy for a well-known destination port does not match a reply",
    deployment: twoZoneDeployment(["az1 lr-policy-add lr1 10 'tcp.dst == 443 || udp.dst < 80' drop"]),
    ...OUTBOUND,
    verdicts: ALL,
  },
  {
    title: "a packet that another zone translates and returns through the same port may be lost in 26.03",
    deployment: twoZoneDeployment(
      [
        ...networkCommands(1, 2),
        "az1 --policy=src-ip lr-route-add lr1 10.1.1.10 169.254.1.2",
        "az2 lr-nat-add lr2 snat 169.254.1.2 0.0.0.0/0",
      ],
      [createHost(1, 2, 2)],
    ),
    from: "vm1-1",
    to: "10.1.2.10",
    verdicts: UNKNOWN,
    oldVerdicts: null,
  },
  {
    title:
      "a reply that passes stateful ACLs at another router port than its request is invalid, except for UDP",
    deployment: withSecondTransitSwitch([
      "az1 lr-policy-add lr1 10 'ip4.dst == 10.2.1.10' reroute 169.254.2.2",
      "az2 lr-policy-add lr2 10 'ip4.dst == 10.1.1.10' reroute 169.254.1.1",
      "az2 acl-add ts1 from-lport 100 ip allow-related",
      TRACK_AT_ROUTER_PORT,
    ]),
    ...OUTBOUND,
    verdicts: ["unreachable", "reachable", "unreachable"],
    oldVerdicts: ALL,
    interim: { until: "25.03.3", verdicts: UNKNOWN },
  },
  {
    title: "enable_router_port_acl allows the replies to a remote inport, except in 23.03",
    deployment: twoZoneDeployment([
      ...INBOUND_ONLY_ACLS,
      TRACK_AT_ROUTER_PORT,
      // These two rules never match (IC0305).
      "az1 lsp-set-port-security ts1-lr2 02:00:00:00:00:99",
      `az1 acl-add ts1 from-lport 100 'outport == "ts1-lr2"' drop`,
    ]),
    ...OUTBOUND,
    verdicts: ALL,
    oldVerdicts: NONE,
    interim: { until: "25.03.3", verdicts: UNKNOWN },
  },
  {
    title: "a router answers only ICMP for its own address",
    deployment: twoZoneDeployment(),
    from: "vm1-1",
    to: "10.2.1.1",
    verdicts: ONLY_ICMP,
  },
  {
    title: "a VM does not reach a gateway port on another chassis without a localnet port",
    deployment: twoZoneDeployment(UPLINK, [createHost(1, 9, 2)]),
    from: "vm1-9",
    to: "10.1.1.10",
    verdicts: NONE,
  },
  {
    title: "VXLAN drops packets on a transit switch with a 24-bit key",
    deployment: { ...twoZoneDeployment(), encapsulations: { az1: "geneve,vxlan", az2: "vxlan" } },
    ...OUTBOUND,
    verdicts: NONE,
  },
];

describe.each(selectReleases("23.03.1", "sid"))("OVN %s", (release) => {
  let oracle: PacketOracle;
  beforeAll(async () => {
    oracle = await PacketOracle.start(release);
    return () => oracle.stop();
  }, INSTALL_TIMEOUT_MS);

  const cases = CASES.filter(
    ({ oldVerdicts, interim }) =>
      RUNS_ALL_COMBINATIONS || release !== "23.03.1" || oldVerdicts !== undefined || interim !== undefined,
  );
  for (const { title, deployment, from, to, verdicts, oldVerdicts = verdicts, interim } of cases)
    it(title, async () => {
      const flows = (["icmp", "udp", "tcp"] as const).map(
        (protocol): PacketFlow => ({ from, to, protocol, port: 80 }),
      );
      const comparisons = await compareFlows(oracle, deployment, flows);
      const details = comparisons.map(formatComparison).join("\n");
      const observed = comparisons.map(({ packets }) => (packets.works ? "reachable" : "unreachable"));
      const newVerdicts =
        interim === undefined || isAtLeast(release, interim.until) ? verdicts : interim.verdicts;
      const expected = release === "23.03.1" ? (oldVerdicts ?? observed) : newVerdicts;
      expect(
        comparisons.map(({ trace, result }) => [trace.verdict, result]),
        details,
      ).toEqual(expected.map((verdict) => [verdict, verdict === "unknown" ? verdict : "agreement"]));
    });

  /** Defines a test whose result is the same on all releases. */
  const itOnce = testIf(RUNS_ALL_COMBINATIONS || release !== "23.03.1");

  it.each([
    ["drops the backend", ["100 'ip4.dst == 10.2.1.10' drop"]],
    [
      "allows only the VIP",
      ["200 'ip4.dst == 192.0.2.1' allow-related", `100 'inport == "vm1-1" && ip' drop`],
    ],
  ])("an ACL before load balancing that %s passes the first packet and stops TCP", async (_, acls) => {
    const deployment = twoZoneDeployment([
      ...SWITCH_VIP,
      ...acls.map((acl) => `az1 acl-add ls1-1 from-lport ${acl}`),
    ]);
    const flow: PacketFlow = { from: "vm1-1", to: "192.0.2.1", protocol: "tcp", port: 80 };
    for (const { packets, trace } of await compareFlows(oracle, deployment, [flow]))
      expect([packets.request?.host, packets.works, trace.verdict]).toEqual(["vm2-1", false, "unknown"]);
  });

  it.each([
    ["ip4.src == $missing || ip4", "reachable"],
    ["inport == @missing || ip4", "reachable"],
    ["inport == @empty || ip4", "reachable"],
    ["ip4 && udp || tcp", "unknown"],
    ["ip4.src == $mixed", "reachable"],
  ])("a drop ACL with the match %s passes packets, and the verdict is %s", async (match, verdict) => {
    const deployment = twoZoneDeployment([
      "az2 pg-add empty",
      `az2 create Address_Set name=mixed 'addresses="10.1.1.10","fd00::1"'`,
      `az2 acl-add ls2-1 to-lport 100 '${match}' drop`,
    ]);
    const flow: PacketFlow = { ...OUTBOUND, protocol: "udp", port: 80 };
    for (const { packets, trace } of await compareFlows(oracle, deployment, [flow]))
      expect([packets.works, trace.verdict]).toEqual([true, verdict]);
  });

  itOnce("the verdict for a multicast group is unknown, and no reply is traced", async () => {
    const relay = [1, 2].flatMap((n) => [
      `az${n} set Logical_Router lr${n} options:mcast_relay=true`,
      `az${n} set Logical_Router_Port lr${n}-ts1 options:mcast_flood=true`,
    ]);
    const flows = ["239.0.1.68", "ff0e::68"].map(
      (to): PacketFlow => ({ from: "vm1-1", to, protocol: "udp", port: 80 }),
    );
    const comparisons = await compareFlows(oracle, twoZoneDeployment(relay), flows);
    const expected = { verdict: "unknown", return: { paths: [] } };
    expect(comparisons.map(({ trace }) => trace)).toMatchObject([expected, expected]);
  });

  itOnce("a peer's NAT address works as a next hop, and gives a warning and an unknown verdict", async () => {
    await oracle.deploy(
      twoZoneDeployment([
        "az2 lr-nat-add lr2 dnat_and_snat 169.254.1.52 10.2.1.99",
        "az1 set NB_Global . options:ic-route-adv=false",
        "az1 lr-route-add lr1 10.2.1.0/25 169.254.1.52",
        "az2 lr-route-add lr2 10.1.1.0/24 169.254.1.1",
      ]),
    );
    // The oracle does not wait for ARP, so a later attempt carries its frames.
    const flow: PacketFlow = { ...OUTBOUND, protocol: "udp", port: 80, sourcePort: 20_000 };
    await waitUntil(async () => (await oracle.send(flow)).works, "the next hop is resolved");
    const whole = await readLabState(oracle.lab);
    const results = [whole, ...listZoneViews(whole).slice(0, 1)].map((deployment) => [
      traceFamily(deployment, { source: flow.from, target: flow.to }).verdict,
      ...runChecks(deployment, [nexthopUnreachable]).findings.map(({ severity }) => severity),
    ]);
    expect(results).toEqual([["reachable"], ["unknown", "warning"]]);
  });

  itOnce(
    "a VLAN network is routed by the transit port's gateway, unless the router has a second gateway port",
    async () => {
      const deployment = twoZoneDeployment(
        [
          ...networkCommands(1, 9),
          ...localnetCommands(1),
          "az1 set Logical_Router_Port lr1-ls1-9 options:reside-on-redirect-chassis=true",
        ],
        [createHost(1, 9, 2)],
      );
      const observe = async () => ({
        works: (await oracle.send({ from: "vm1-9", to: "10.1.1.10", protocol: "icmp" })).works,
        findings: runChecks(await readLabState(oracle.lab), [vlanRoutingChanged]).findings.length,
      });
      // Start without the mapping: on 23.03.1, the flow still worked just after a deployment that had it.
      await oracle.deploy({
        ...deployment,
        chassisSettings: { "az1-gw1": { "ovn-bridge-mappings": "other:br-ex" } },
      });
      expect(await observe()).toEqual({ works: false, findings: 1 });
      // The gateway still lacks the mapping, so the flow can work only if the option is ignored.
      await oracle.change([...networkCommands(1, 8), "az1 lrp-set-gateway-chassis lr1-ls1-8 az1-gw1"]);
      expect(await observe()).toEqual({ works: true, findings: 1 });
      await oracle.deploy(deployment);
      expect(await observe()).toEqual({ works: true, findings: 0 });
    },
  );

  const hasQosMarks = isAtLeast(release, "24.03");

  if (hasQosMarks)
    it("a QoS rule loses a flow, which is unknown, only if it marks the flow before a tunnel", async () => {
      await oracle.deploy(twoZoneDeployment());
      const send = async (...rules: string[]) => {
        const clear = ["az1 qos-del ls1-1", "az1 qos-del ts1", "az2 qos-del ls2-1"];
        await oracle.change(clear);
        await oracle.change(rules);
        const [comparison] = await compareDeployedFlows(oracle, [{ ...OUTBOUND, protocol: "udp", port: 80 }]);
        return [comparison?.packets.works, comparison?.trace.verdict];
      };
      const [lost, delivered] = [
        [false, "unknown"],
        [true, "reachable"],
      ];
      const atVm = `az1 qos-add ls1-1 from-lport 10 'inport == "vm1-1"' mark=7`;
      expect(await send(atVm)).toEqual(lost);
      expect(await send(`az1 qos-add ls1-1 from-lport 10 'inport == "other"' mark=7`)).toEqual(delivered);
      expect(await send("az1 qos-add ts1 from-lport 10 ip mark=7")).toEqual(lost);
      expect(await send("az1 qos-add ts1 to-lport 10 ip mark=7")).toEqual(lost);
      expect(await send("az1 qos-add ts1 from-lport 10 ip dscp=10")).toEqual(delivered);
      expect(await send(`az2 qos-add ls2-1 to-lport 10 'outport == "vm2-1"' mark=7`)).toEqual(delivered);
    });

  itOnce(
    "an unmarked flow is lost and unknown only if the chassis that marks other packets also applies SNAT",
    async () => {
      const policy = "az1 lr-policy-add lr1 10 'ip4.dst == 10.2.1.11' allow pkt_mark=7";
      await oracle.deploy(twoZoneDeployment([...networkCommands(1, 2), policy], [createHost(1, 2, 1)]));
      const sendAfterMarked = async (from: string) => {
        const flows = ["10.2.1.11", "10.2.1.10"].map(
          (to): PacketFlow => ({ from, to, protocol: "udp", port: 80 }),
        );
        const [, unmarked] = await compareDeployedFlows(oracle, flows);
        return [unmarked?.packets.works, unmarked?.trace.verdict];
      };
      expect(await sendAfterMarked("vm1-2")).toEqual([true, "reachable"]);
      await oracle.change(["az1 lr-nat-add lr1 snat 169.254.1.1 10.1.0.0/16"]);
      expect(await sendAfterMarked("vm1-2")).toEqual([false, "unknown"]);
      expect(await sendAfterMarked("vm1-1")).toEqual([true, "reachable"]);
    },
  );

  it("a VIP with a health check uses a backend only if it is mapped and not offline", async () => {
    const vip = "10.1.8.1:80";
    await oracle.deploy(
      twoZoneDeployment([
        `az1 lb-add web ${vip} 10.1.1.10:80,10.1.1.99:80`,
        ...LOCAL_BACKEND.slice(1),
        // The hosts do not answer health checks, so ovn-controller must never time out.
        `az1 --id=@check create Load_Balancer_Health_Check 'vip="${vip}"' options:timeout=3600`,
        "az1 set Load_Balancer web health_check=@check 'ip_port_mappings:10.1.1.10=\"vm1-1:10.1.1.2\"'",
      ]),
    );
    const flow: PacketFlow = { from: "vm2-1", to: "10.1.8.1", protocol: "tcp", port: 80 };
    const setStatus = (status: string) =>
      `az1.sb set Service_Monitor {az1.sb Service_Monitor port=80} status=${status}`;
    for (const [commands, verdict] of [
      // A backend that has not been checked yet is offline from 26.09.
      [[], isAtLeast(release, "26.09") ? "unreachable" : "reachable"],
      [[setStatus("offline")], "unreachable"],
      [[setStatus("online")], "reachable"],
      [["az1 clear Load_Balancer web ip_port_mappings"], "unreachable"],
    ] as const) {
      if (commands.length > 0) await oracle.change(commands);
      for (const comparison of await compareDeployedFlows(oracle, [flow]))
        expect([comparison.trace.verdict, comparison.result], formatComparison(comparison)).toEqual([
          verdict,
          "agreement",
        ]);
    }
  });

  itOnce(
    "a request for a host without a port is external, unless an ACL or a bridge mapping stops it",
    async () => {
      const host = createHost(1, 9, null);
      await oracle.deploy(
        twoZoneDeployment(
          [
            ...UPLINK,
            ...localnetCommands(1),
            "az1 lsp-del vm1-9",
            `az1 static-mac-binding-add lr1-ls1-9 10.1.9.10 ${host.mac}`,
            `az1 acl-add ls1-9 to-lport 100 'outport == "localnet1" && udp' drop`,
          ],
          [host],
        ),
      );
      const send = async (protocol: PacketFlow["protocol"]) =>
        (
          await compareDeployedFlows(oracle, [{ from: "vm2-1", to: "10.1.9.10", protocol, port: 80 }])
        ).flatMap(({ packets, trace }) => [packets.request?.host, trace.verdict, ...listCauses(trace, true)]);
      expect(await send("tcp")).toEqual(["vm1-9", "external"]);
      expect(await send("udp")).toEqual([undefined, "unreachable", "acl"]);
      await oracle.change(["az1 lsp-set-options localnet1 network_name=other"]);
      expect(await send("tcp")).toEqual([undefined, "unreachable", "no-bridge-mapping"]);
    },
  );

  itOnce("a disabled localnet port loses the packets between the chassis of its switch", async () => {
    await oracle.deploy(twoZoneDeployment([...UPLINK, ...localnetCommands(1)], [createHost(1, 9, 2)]));
    const send = async () =>
      (await compareDeployedFlows(oracle, [{ from: "vm2-1", to: "10.1.9.10", protocol: "icmp" }])).flatMap(
        ({ packets, trace }) => [packets.works, trace.verdict, ...new Set(listCauses(trace, true))],
      );
    expect(await send()).toEqual([true, "reachable"]);
    await oracle.change(["az1 lsp-set-enabled localnet1 disabled"]);
    expect(await send()).toEqual([false, "unreachable", "port-disabled"]);
  });
});
