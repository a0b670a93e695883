/** The replies to an SNAT address that is also a VIP. The oracle's `translation` test has the packets for them. */
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { analyzeReachability } from "#analysis/reachability/index";
import {
  addLoadBalancers,
  addNat,
  nat,
  setRelease,
  setRouter,
} from "#test/harness/analysis/fixture-mutations";
import { deploy, pinRouter, testTraces } from "./scenarios.ts";

const [VM1, OTHER, ADDRESS] = ["10.0.1.10", "10.0.1.77", "169.254.100.1"];
const [TCP, UDP] = ["vm1 vm2 tcp 80", "vm1 vm2 udp 80"];
const [SENT, RETURNED, LOST] = [`src=${ADDRESS} ok`, `dst=${VM1} ok`, `dst=${VM1} vip-on-snat-address`];

const share = (release: string, columns = {}) => [
  addNat(1, nat("snat", ADDRESS, "10.0.1.0/24")),
  addLoadBalancers(1, "lr1", { vips: { [ADDRESS]: OTHER }, ...columns }),
  setRelease(1, release),
];
const WITH_PORT = { vips: { [`${ADDRESS}:80`]: `${OTHER}:80` } };
const udpTo = (backend: string) => share("26.03.1", { protocol: "udp", vips: { [ADDRESS]: backend } });

/** The address is only that of a forced SNAT, for which ovn-northd does not skip `lr_in_unsnat`. */
const FORCED_SNAT = [
  setRouter(1, { options: { lb_force_snat_ip: ADDRESS } }),
  addLoadBalancers(1, "lr1", { vips: { [ADDRESS]: OTHER, "192.0.2.1": "10.0.2.10" } }),
  setRelease(1, "26.03.4"),
];

testTraces([
  ...["23.06.2", "24.03.0", "24.03.7", "25.03.2", "26.09.0"].map(
    (release) => [`TCP on ${release}`, share(release), TCP, SENT, LOST] as const,
  ),
  ...["23.03.1", "23.09.3", "24.03.6", "24.09.3", "25.03.1"].map(
    (release) => [`TCP on ${release}`, share(release), TCP, SENT, RETURNED] as const,
  ),
  ["TCP on a newer release", share("26.09.90"), TCP, SENT, `dst=${VM1} unsupported?+vip-on-snat-address?`],
  ["TCP on a gateway router of 23.03", [...share("23.03.1"), pinRouter(1)], TCP, SENT, LOST],
  ["a ping", share("26.03.1"), "vm1 vm2", SENT, RETURNED],
  ["UDP with a TCP load balancer", share("26.03.1"), UDP, SENT, RETURNED],
  ["TCP with a UDP load balancer", udpTo(OTHER), TCP, SENT, RETURNED],
  ["UDP with a UDP load balancer", udpTo(OTHER), UDP, SENT, LOST],
  ["UDP from the backend", udpTo(VM1), UDP, SENT, `dst=${VM1} unsupported?`],
  [
    "TCP with a forced SNAT",
    FORCED_SNAT,
    "vm1 192.0.2.1 tcp 80",
    `lb=10.0.2.10 ${SENT}`,
    `dst=${VM1} lb=192.0.2.1 ok`,
  ],
  [
    "TCP with a forced SNAT whose address a NAT rule has too",
    [...FORCED_SNAT, addNat(1, nat("snat", ADDRESS, "10.9.0.0/24"))],
    "vm1 192.0.2.1 tcp 80",
    `lb=10.0.2.10 ${SENT}`,
    `dst=${VM1} lb=192.0.2.1 vip-on-snat-address`,
  ],
  ["a VIP with a port", share("26.03.1", WITH_PORT), TCP, SENT, RETURNED],
  ["a VIP on another address", share("26.03.1", { vips: { "192.0.2.1": OTHER } }), TCP, SENT, RETURNED],
]);

test.each([
  ["without a port", {}, [["IC0650", "Load_Balancer"]]],
  ["with a port", WITH_PORT, []],
])("doctor reports the load balancer of a VIP %s: %j", (_, columns, expected) => {
  const { findings } = runChecks(deploy(share("26.03.1", columns)), DOCTOR_CHECKS);
  const broken = findings.filter(({ code }) => code === "IC0650");
  expect(broken.map(({ code, rows }) => [code, rows[0]?.table])).toEqual(expected);
});

test.each(["10.0.1.2", VM1])(
  "the backend %s does not hide the lost UDP replies of its network",
  (backend) => {
    const { groups } = analyzeReachability(deploy(udpTo(backend)));
    expect(groups.flatMap(({ causes }) => causes.map(({ cause }) => cause))).toContain("vip-on-snat-address");
  },
);
