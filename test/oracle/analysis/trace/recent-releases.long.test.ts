/**
 * Compares `trace` with real packets for the behaviors that change between OVN 25.03 and OVN main. To test main, set
 * OVN_SID_ROOT to a root directory that has its programs.
 */
import { beforeAll, describe, expect, it } from "vitest";
import type { PacketDeployment } from "#test/harness/packets/packet-oracle";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import {
  createHost,
  networkCommands,
  transitCommands,
  twoZoneDeployment,
} from "#test/harness/packets/topology";
import { INSTALL_TIMEOUT_MS, isAtLeast } from "#test/harness/programs/ovn-releases";
import { selectReleases } from "#test/harness/select-releases";
import { testIf } from "#test/harness/test-if";
import { compareDeployedFlows, formatComparison, listFindings } from "./compare-packets.ts";

const MAIN = "26.09.90";
const [VM1, VM2, VIP] = ["10.1.1.10", "10.2.1.10", "10.1.8.1"];

/** Whether the packets arrive. `?` means that `trace` must report the result as unknown. */
type Outcome = "works" | "lost" | "works?" | "lost?" | "either?";

interface Case {
  readonly title: string;
  readonly deployment: PacketDeployment;
  /** Commands that run after the deployment has settled. */
  readonly changes?: readonly string[];
  /** Default: from vm1-1 to vm2-1. */
  readonly flow?: { readonly from: string; readonly to: string };
  /** The outcome from each version on, oldest first. An earlier version skips the case. */
  readonly outcomes: Readonly<Record<string, Outcome>>;
}

let policyCount = 0;

function addPolicy(priority: number, columns: string, port?: string): string[] {
  const id = `@policy${policyCount++}`;
  const output = port === undefined ? "" : `output_port={az1 Logical_Router_Port name=${port}}`;
  return [
    `az1 --id=${id} create Logical_Router_Policy priority=${priority} 'match="ip4.dst == ${VM2}"' ${columns} ${output}`,
    `az1 add Logical_Router lr1 policies ${id}`,
  ];
}

/** az2 would otherwise learn the routes of a case to its own VM. */
const DENY_HOST_ROUTE = `az2 set NB_Global . options:ic-route-denylist=${VM2}/32`;

const policyCase = (
  title: string,
  changes: string[],
  outcomes: Case["outcomes"],
  commands: string[] = [],
): Case => ({
  title,
  deployment: twoZoneDeployment(
    [...networkCommands(1, 2), DENY_HOST_ROUTE, ...commands],
    [createHost(1, 2, 2)],
  ),
  changes,
  outcomes,
});

const DROP_ALL = addPolicy(5, "action=drop");
const OTHER_ROUTER = ["az1 lr-add other", "az1 lrp-add other foreign 02:00:00:09:09:09 169.254.1.9/24"];
/** A route with the next hop of az2 that leaves through the wrong port. */
const WRONG_PORT = [`az1 lr-route-add lr1 ${VM2}/32 169.254.1.2 lr1-ls1-2`];

const INBOUND_VIP = { from: "vm2-1", to: VIP };
const LOCAL_BACKEND = [
  `az1 lb-add web ${VIP}:80 ${VM1}:80 tcp`,
  "az1 lr-lb-add lr1 web",
  "az2 lr-route-add lr2 10.1.8.0/24 169.254.1.1",
];

function healthCase(
  title: string,
  mapping: string,
  options: string,
  status: string,
  outcomes: Case["outcomes"],
): Case {
  const deployment = twoZoneDeployment([
    ...LOCAL_BACKEND,
    // The hosts do not answer health checks, so ovn-controller must never time out.
    `az1 --id=@check create Load_Balancer_Health_Check 'vip="${VIP}:80"' options:timeout=3600 ${options}`,
    `az1 set Load_Balancer web health_check=@check 'ip_port_mappings:${VM1}="${mapping}"'`,
  ]);
  const changes =
    status === "" ? [] : [`az1.sb set Service_Monitor {az1.sb Service_Monitor ip=${VM1}} status=${status}`];
  return { title, deployment, changes, flow: INBOUND_VIP, outcomes };
}

/** A router without a gateway port, with a client on the first gateway and a backend on the given one. */
const isolatedRouter = (gateway: 1 | 2): PacketDeployment => ({
  zones: ["az1", "az2"],
  steps: [
    ["az1 lr-add lr1", ...networkCommands(1, 1), ...networkCommands(1, 2), ...LOCAL_BACKEND.slice(0, 2)],
  ],
  hosts: [createHost(1, 1, gateway), createHost(1, 2, 1)],
});

const POINT_TO_POINT = [
  "az1 set Logical_Router_Port lr1-ts1 networks=169.254.1.0/31",
  "az2 set Logical_Router_Port lr2-ts1 networks=169.254.1.1/31",
];

const CASES: readonly Case[] = [
  policyCase("a reroute policy with the column nexthop", addPolicy(9, "action=reroute nexthop=10.1.2.10"), {
    "25.03": "lost",
    "26.03": "works",
  }),
  policyCase(
    "a reroute policy with both columns",
    addPolicy(9, "action=reroute nexthop=10.1.2.10 nexthops=10.1.2.10"),
    { "25.03": "lost", "26.03": "works" },
  ),
  policyCase("a drop policy with the column nexthop", addPolicy(9, "action=drop nexthop=10.1.2.10"), {
    "25.03": "lost",
    "26.03": "works",
    [MAIN]: "lost",
  }),
  policyCase("a policy with priority 0", addPolicy(0, "action=drop"), {
    "25.03": "either?",
    [MAIN]: "works",
  }),
  policyCase(
    "a next hop on no network, above a drop policy",
    [...addPolicy(9, "action=reroute nexthops=192.0.2.1"), ...DROP_ALL],
    { "23.03": "lost" },
  ),
  policyCase(
    "next hops of both families",
    addPolicy(9, `action=reroute 'nexthops=10.1.2.10,"fd00:1:2::10"'`),
    { "23.03": "works" },
  ),
  policyCase(
    "a reroute policy for a discard route",
    addPolicy(9, "action=reroute nexthops=169.254.1.2"),
    { "23.03": "lost" },
    [`az1 lr-route-add lr1 ${VM2}/32 discard`],
  ),
  policyCase(
    "a policy with the output port of another router",
    addPolicy(9, "action=reroute nexthops=169.254.1.2", "foreign"),
    { "26.03": "either?", [MAIN]: "works" },
    OTHER_ROUTER,
  ),
  policyCase(
    "a route with the output port of another router",
    [`az1 lr-route-add lr1 ${VM2}/32 169.254.1.2 foreign`],
    { "23.03": "works" },
    OTHER_ROUTER,
  ),
  policyCase("a redirect to a local port", addPolicy(9, "action=redirect", "lr1-ls1-2"), { [MAIN]: "lost" }),
  policyCase(
    "a redirect to the transit port",
    addPolicy(9, "action=redirect", "lr1-ts1"),
    { [MAIN]: "works" },
    WRONG_PORT,
  ),
  policyCase(
    "a redirect without a port, above a drop policy",
    [...addPolicy(9, "action=redirect"), ...DROP_ALL],
    {
      [MAIN]: "lost",
    },
  ),
  policyCase(
    "a redirect to another router",
    addPolicy(9, "action=redirect", "foreign"),
    { [MAIN]: "works" },
    OTHER_ROUTER,
  ),
  policyCase(
    "a redirect to a port without IPv4",
    addPolicy(9, "action=redirect", "lr1-ls1-2"),
    { [MAIN]: "works" },
    [`az1 set Logical_Router_Port lr1-ls1-2 'networks="fd00:1:2::1/64"'`],
  ),
  policyCase(
    "a redirect after an ECMP route",
    addPolicy(9, "action=redirect", "lr1-ts1"),
    { [MAIN]: "lost?" },
    ["169.254.1.2", "169.254.1.3"]
      .map((nexthop) => `az1 --ecmp lr-route-add lr1 ${VM2}/32 ${nexthop}`)
      .concat(`az2 add Logical_Router_Port lr2-ts1 networks 169.254.1.3/24`),
  ),
  healthCase("probes to another port", "vm1-1:10.1.1.2::8081", "", "online", { [MAIN]: "works" }),
  healthCase("probes with another protocol", "vm1-1:10.1.1.2:udp:", "", "online", { [MAIN]: "works" }),
  healthCase("failed probes to another port", "vm1-1:10.1.1.2:udp:8081", "", "offline", { [MAIN]: "lost" }),
  healthCase("fail_open", "vm1-1:10.1.1.2", "options:fail_open=true", "offline", {
    "25.03": "lost",
    [MAIN]: "works",
  }),
  healthCase("fail_open with an invalid mapping", "vm1-1", "options:fail_open=true", "", { [MAIN]: "lost" }),
  {
    title: "lb_force_snat_ip and a local backend",
    deployment: twoZoneDeployment([
      ...LOCAL_BACKEND,
      "az1 set Logical_Router lr1 options:lb_force_snat_ip=169.254.1.1",
    ]),
    flow: INBOUND_VIP,
    outcomes: { "25.03": "lost", "26.03.4": "works", "26.09": "lost", "26.09.1": "works" },
  },
  {
    title: "lb_force_snat_ip and a backend in the client's zone",
    deployment: twoZoneDeployment(
      [
        ...networkCommands(2, 2),
        `az1 lb-add web ${VIP}:80 10.2.2.10:80 tcp`,
        ...LOCAL_BACKEND.slice(1),
        "az1 set Logical_Router lr1 options:lb_force_snat_ip=169.254.1.1",
      ],
      [createHost(2, 2, 2)],
    ),
    flow: INBOUND_VIP,
    outcomes: { "25.03": "lost", "26.03.4": "works?", "26.09": "lost", "26.09.1": "works?" },
  },
  {
    title: "a load balancer without a gateway port, on one chassis",
    deployment: isolatedRouter(1),
    flow: { from: "vm1-2", to: VIP },
    outcomes: { "25.03": "lost", [MAIN]: "works" },
  },
  {
    title: "a load balancer without a gateway port, on two chassis",
    deployment: isolatedRouter(2),
    flow: { from: "vm1-2", to: VIP },
    outcomes: { "25.03": "lost" },
  },
  {
    title: "SNAT to the upper address of a /31",
    deployment: twoZoneDeployment([...POINT_TO_POINT, "az2 lr-nat-add lr2 snat 169.254.1.1 10.2.1.0/24"]),
    flow: { from: "vm2-1", to: VM1 },
    outcomes: { "23.03": "lost", "25.09.5": "works", "26.03": "lost", "26.03.3": "works" },
  },
  {
    title: "a VIP for a client that is not on the gateway",
    deployment: twoZoneDeployment([`az1 lb-add web ${VIP}:80 ${VM2}:80 tcp`, "az1 lr-lb-add lr1 web"]),
    flow: { from: "vm1-1", to: VIP },
    outcomes: { "25.03": "lost", [MAIN]: "lost?" },
  },
  {
    title: "a VIP whose reply passes no gateway port",
    deployment: {
      ...twoZoneDeployment([...networkCommands(1, 2), ...LOCAL_BACKEND]),
      hosts: [createHost(1, 1, 1), createHost(1, 2, 1), createHost(2, 1, 1)],
    },
    flow: { from: "vm1-2", to: VIP },
    outcomes: { "25.03": "lost", [MAIN]: "lost?" },
  },
  {
    title: "a remote port with is_router",
    deployment: twoZoneDeployment(),
    changes: ["az1 set Logical_Switch_Port ts1-lr2 options:is_router=true"],
    outcomes: { "25.03": "works", [MAIN]: "lost?" },
  },
  {
    title: "two routers with two gateway ports each, on different gateways",
    deployment: twoZoneDeployment(
      [
        "az1 lr-add lr3",
        ...[...networkCommands(3, 1), ...transitCommands(3, 1)].map((command) =>
          command.replace(/^az3/, "az1"),
        ),
        "az1 lrp-set-gateway-chassis lr3-ts1 az1-gw2",
        "az1 lrp-set-gateway-chassis lr3-ls3-1 az1-gw2",
        "az1 lrp-set-gateway-chassis lr1-ls1-1 az1-gw2",
      ],
      [{ ...createHost(3, 1, 2), zone: "az1", chassis: "az1-gw2" }],
    ),
    flow: { from: "vm1-1", to: "10.3.1.10" },
    outcomes: { "25.03": "lost", [MAIN]: "lost?" },
  },
];

describe.each(selectReleases("25.03.0", "sid", "experimental"))("OVN %s", (release) => {
  let oracle: PacketOracle;
  beforeAll(async () => {
    oracle = await PacketOracle.start(release);
    return () => oracle.stop();
  }, INSTALL_TIMEOUT_MS);

  for (const { title, deployment, changes = [], flow = { from: "vm1-1", to: VM2 }, outcomes } of CASES) {
    const outcome = Object.entries(outcomes).findLast(([version]) => isAtLeast(release, version))?.[1];
    testIf(outcome !== undefined)(`${title}: ${outcome}`, async () => {
      await oracle.deploy(deployment);
      if (changes.length > 0) await oracle.change(changes);
      for (const comparison of await compareDeployedFlows(oracle, [{ ...flow, protocol: "tcp", port: 80 }]))
        expect([comparison.packets.works, comparison.result], formatComparison(comparison)).toEqual([
          outcome === "either?" ? expect.any(Boolean) : outcome?.startsWith("works"),
          outcome?.endsWith("?") ? "unknown" : "agreement",
        ]);
    });
  }

  it("doctor reports a policy with the column nexthop from 26.03", async () => {
    await oracle.deploy(twoZoneDeployment(addPolicy(9, "action=reroute nexthop=169.254.1.2")));
    expect(await listFindings(oracle, "IC0663")).toEqual(
      isAtLeast(release, "26.03") ? ["IC0663 warning in az1"] : [],
    );
  });
});
