/** The selection of VIPs and backends, on switches and routers. */
import { expect, test } from "vitest";
import { listUnprobedBackends } from "#analysis/trace/index";
import {
  acl,
  addAcls,
  addLoadBalancers,
  addNb,
  addRoutes,
  addSb,
  route,
  setRelease,
  setRouter,
} from "#test/harness/analysis/fixture-mutations";
import {
  addGatewayPort,
  deployZone,
  moveVm,
  pinRouter,
  testMessages,
  testRequestSets,
  testTraces,
  trace,
} from "./scenarios.ts";

const [VM1, VM2, VIP, TRANSIT_VIP] = ["10.0.1.10", "10.0.2.10", "192.0.2.1", "169.254.100.50"];
const [PING, WEB] = [`vm1 ${VIP}`, `vm1 ${VIP} tcp 80`];
const [BALANCED, RESTORED] = [`lb=${VM2} ok`, `lb=${VIP} ok`];
const plain = (more = {}) => ({ vips: { [VIP]: VM2 }, ...more });
const web = (more = {}) => ({ vips: { [`${VIP}:80`]: `${VM2}:8080` }, ...more });
const onSwitch = (...rows: Record<string, unknown>[]) => addLoadBalancers(1, "ls1", ...rows);
const onRouter = (more = {}) => addLoadBalancers(1, "lr1", plain(more));
const onRemoteRouter = (more = {}) => addLoadBalancers(2, "lr2", { vips: { [TRANSIT_VIP]: VM2 }, ...more });
const REMOTE = `vm1 ${TRANSIT_VIP}`;
const TEMPLATE = { vips: { "^vip": "^backends" }, options: { template: "true" } };
const RESPONDER = { options: { neighbor_responder: "none" } };
const forceSnat = (value: string) => setRouter(2, { options: { lb_force_snat_ip: value } });
const snatZone = setRouter(2, { options: { "snat-ct-zone": "0" } });

function checkHealth(monitor: Record<string, unknown> | null, more = {}, vip = `${VIP}:80`) {
  const row = { _uuid: "monitor", logical_port: "vm2", ip: VM2, port: 8080, ...monitor };
  return [
    addNb(1, "Load_Balancer_Health_Check", { _uuid: "check", vip }),
    onSwitch(web({ health_check: ["check"], ip_port_mappings: { [VM2]: "vm2:10.0.2.2" }, ...more })),
    addSb(1, "Service_Monitor", ...(monitor === null ? [] : [row])),
  ];
}

testTraces([
  ["a VIP on a switch", [onSwitch(plain())], PING, BALANCED, RESTORED],
  ["a VIP with a port", [onSwitch(web())], WEB, BALANCED, RESTORED],
  ["another port of a VIP", [onSwitch(web())], `vm1 ${VIP} tcp 81`, "no-route"],
  ["UDP to a VIP without a protocol", [onSwitch(web())], `vm1 ${VIP} udp 80`, "no-route"],
  ["UDP to a UDP VIP", [onSwitch(web({ protocol: "udp" }))], `vm1 ${VIP} udp 80`, BALANCED],
  [
    "a VIP with and without a port",
    [onSwitch({ vips: { [VIP]: "10.0.2.1", [`${VIP}:80`]: `${VM2}:80` } }, { vips: { [VIP]: "10.0.2.1" } })],
    WEB,
    BALANCED,
  ],
  [
    "an ACL for the backend's port",
    [onSwitch(web()), addAcls(2, "ls2", acl("to", "tcp.dst == 8080", "drop"))],
    WEB,
    `lb=${VM2} acl`,
  ],
  [
    "an ACL for the port of a VIP without ports",
    [onSwitch(plain()), addAcls(2, "ls2", acl("to", "tcp.dst == 80", "drop"))],
    WEB,
    `lb=${VM2} acl`,
  ],
  ["a backend of another family", [onSwitch({ vips: { [VIP]: "fd00::1" } })], PING, "no-backend"],
  [
    "a backend that connects to its own VIP",
    [onSwitch({ vips: { [VIP]: VM1 } })],
    PING,
    `lb=${VM1} src=${VIP} ok`,
    `dst=${VM1} lb=${VIP} ok`,
  ],
  [
    "a hairpin with hairpin_snat_ip",
    [onSwitch({ vips: { [VIP]: VM1 }, options: { hairpin_snat_ip: "10.9.0.1" } })],
    PING,
    `lb=${VM1} src=${VIP} unsupported?`,
  ],
  [
    "hairpin_snat_ip without a hairpin",
    [onSwitch(plain({ options: { hairpin_snat_ip: "10.9.0.1" } }))],
    PING,
    BALANCED,
  ],
  [
    "a hairpin from a network",
    [onSwitch({ vips: { [VIP]: "10.0.1.50" } })],
    `10.0.1.50%lr1 ${VIP}`,
    `lb=10.0.1.50 src=${VIP} ok`,
  ],
  [
    "a switch's VIP for a packet from its router",
    [addLoadBalancers(2, "ls2", { vips: { [VM2]: "10.0.2.77" } })],
    "vm1 vm2",
    "ok",
  ],
  [
    "a VIP with the address of a reply's destination",
    [addLoadBalancers(2, "ls2", { vips: { [VM1]: "10.0.2.77" } })],
    "vm1 vm2",
    "ok",
    "ok",
  ],
  ["a template on a switch", [onSwitch(TEMPLATE)], "vm1 vm2", "unsupported?"],
  [
    "a template that allow-stateless bypasses",
    [onSwitch(TEMPLATE), addAcls(1, "ls1", acl("from", "ip4", "allow-stateless"))],
    "vm1 vm2",
    "ok",
  ],
  ["a template on a router", [addLoadBalancers(1, "lr1", TEMPLATE)], "vm1 vm2", "unsupported?"],
  ["skip_snat", [onSwitch(plain({ options: { skip_snat: "true" } }))], PING, `lb=${VM2} unsupported?`],
  ["neighbor_responder for a routed VIP", [onSwitch(plain(RESPONDER))], PING, BALANCED],
  [
    "neighbor_responder for a VIP in the client's subnet",
    [addLoadBalancers(1, "lr1", { vips: { "10.0.1.99": VM2 }, ...RESPONDER })],
    "vm1 10.0.1.99",
    `lb=${VM2} unsupported?`,
  ],
  [
    "neighbor_responder for a VIP in the transit subnet",
    [onRemoteRouter(RESPONDER)],
    REMOTE,
    `lb=${VM2} unsupported?`,
  ],
  [
    "neighbor_responder for a VIP behind a next hop",
    [addLoadBalancers(2, "lr2", plain(RESPONDER)), addRoutes(1, route(VIP, "169.254.100.2"))],
    PING,
    BALANCED,
  ],
  [
    "an ACL that drops the backend's address before load balancing",
    [onSwitch(plain()), addAcls(1, "ls1", acl("from", `ip4.dst == ${VM2}`, "drop"))],
    PING,
    `lb=${VM2} acl?`,
  ],
  [
    "an ACL that drops the backend's address after load balancing",
    [
      onSwitch(plain()),
      addAcls(1, "ls1", acl("from", `ip4.dst == ${VM2}`, "drop", { options: { "apply-after-lb": "true" } })),
    ],
    PING,
    `lb=${VM2} acl`,
  ],
  ["an online backend", checkHealth({ status: "online" }), WEB, BALANCED],
  ["a backend without a status", checkHealth({}), WEB, BALANCED],
  ["an offline backend", checkHealth({ status: "offline" }), WEB, "no-backend"],
  ["a backend with only a UDP monitor", checkHealth({ protocol: "udp" }), WEB, "no-backend"],
  ["a backend without a port mapping", checkHealth({}, { ip_port_mappings: {} }), WEB, "no-backend"],
  ["a health check for another VIP", checkHealth({ status: "offline" }, {}, `${VIP}:81`), WEB, BALANCED],
  ["a router's VIP, from its gateway chassis", [onRouter()], PING, BALANCED],
  ["a router's VIP, from a hypervisor", [onRouter(), moveVm(1)], PING, "not-translated"],
  [
    "a gateway router's VIP, from a hypervisor",
    [onRouter(), moveVm(1), pinRouter(1)],
    PING,
    BALANCED,
    RESTORED,
  ],
  [
    "a router's VIP in the transit subnet, from a hypervisor",
    [addLoadBalancers(1, "lr1", { vips: { [TRANSIT_VIP]: VM2 } }), moveVm(1)],
    REMOTE,
    "not-translated",
  ],
  [
    "a router's VIP that another router also has, from a hypervisor",
    [addLoadBalancers(1, "lr1", { vips: { "169.254.100.2": VM2 } }), moveVm(1)],
    "vm1 169.254.100.2",
    "ok",
  ],
  [
    "a router's own address as a VIP",
    [addLoadBalancers(2, "lr2", { vips: { "169.254.100.2:80": `${VM2}:80` } })],
    "vm1 lr2-ts1 tcp 80",
    BALANCED,
  ],
  [
    "a VM's address as a VIP with another backend",
    [onSwitch({ vips: { [VM2]: "10.0.2.1" } })],
    "vm1 vm2",
    "lb=10.0.2.1 duplicate-address",
  ],
  [
    "a VIP in a load balancer group",
    [
      addNb(1, "Load_Balancer", { name: "lb", ...plain() }),
      addNb(1, "Load_Balancer_Group", { name: "group", load_balancer: ["lb"] }),
      setRouter(1, { load_balancer_group: ["group"] }),
    ],
    PING,
    BALANCED,
  ],
  ["a remote router's VIP", [onRemoteRouter()], REMOTE, BALANCED, `lb=${TRANSIT_VIP} ok`],
  [
    "a remote router's VIP on 23.03",
    [onRemoteRouter(), setRelease(2, "23.03.1")],
    REMOTE,
    BALANCED,
    `lb=${TRANSIT_VIP} ok`,
  ],
  [
    "forced SNAT on a distributed router",
    [onRemoteRouter(), forceSnat("10.0.2.1")],
    REMOTE,
    BALANCED,
    "reply-mismatch",
  ],
  [
    "forced SNAT to router_ip on a distributed router",
    [onRemoteRouter(), forceSnat("router_ip")],
    REMOTE,
    BALANCED,
    `lb=${TRANSIT_VIP} ok`,
  ],
  [
    "forced SNAT on a gateway router",
    [onRemoteRouter(), forceSnat("10.0.2.1"), pinRouter(2)],
    REMOTE,
    `lb=${VM2} unsupported?`,
  ],
  [
    "forced SNAT on a gateway router, without the VIP",
    [onRemoteRouter(), forceSnat("10.0.2.1"), pinRouter(2)],
    "vm1 vm2",
    "ok",
    "ok",
  ],
  [
    "snat-ct-zone on 25.03",
    [onRemoteRouter(), snatZone, setRelease(2, "25.03.0")],
    REMOTE,
    BALANCED,
    `lb=${TRANSIT_VIP} ok`,
  ],
  [
    "two gateway ports on 24.03",
    [onRemoteRouter(), addGatewayPort(2), setRelease(2, "24.03.2")],
    REMOTE,
    `lb=${VM2} unsupported?`,
  ],
  [
    "two gateway ports on 25.03",
    [onRemoteRouter(), addGatewayPort(2), setRelease(2, "25.03.0")],
    REMOTE,
    BALANCED,
  ],
  ["one gateway port on 24.03", [onRemoteRouter(), setRelease(2, "24.03.2")], REMOTE, BALANCED],
  ["a direct request to a backend", [onRemoteRouter()], "vm1 vm2", "ok", "ok"],
  [
    "a direct request to a backend with use_stateless_nat",
    [onRemoteRouter({ options: { use_stateless_nat: "true" } })],
    "vm1 vm2",
    "ok",
    "unsupported?",
  ],
  [
    "a request from the backend of a distributed load balancer",
    [onRemoteRouter({ options: { distributed: "true" } })],
    "vm2 vm1",
    "unsupported?",
  ],
  [
    "a request from a backend with skip_snat",
    [onRemoteRouter({ options: { skip_snat: "true" } })],
    "vm2 vm1",
    "ok",
  ],
]);

testMessages([
  [
    [onRemoteRouter(), snatZone, setRelease(2, "23.03.1")],
    REMOTE,
    "router lr2 may not translate the reply of load balancer lb0, because it has options:snat-ct-zone",
  ],
  [
    checkHealth({ status: "offline" }),
    WEB,
    `no backend of load balancer lb0 passes the health check for ${VIP}:80`,
  ],
  [[onSwitch({ vips: { [VIP]: "" } })], PING, `load balancer lb0 has no backends for ${VIP}`],
  [
    [onRouter(), moveVm(1)],
    PING,
    "load balancer lb0 applies only on the gateway chassis of port lr1-ts1 of router lr1, but the packet enters the router on hv1",
  ],
  [
    [onRemoteRouter(), forceSnat("10.0.2.1")],
    REMOTE,
    `load balancer lb0 translates the request but not the reply, so the reply arrives from ${VM2} instead of ${TRANSIT_VIP}`,
  ],
]);

const UNTRACKED = "not-translated?+no-route";
const SCTP = web({ protocol: "sctp" });

testRequestSets([
  ["a VIP", [onSwitch(web())], WEB, `${BALANCED} | ${UNTRACKED}`],
  ["a VIP on a router", [onRouter()], PING, `${BALANCED} | ${UNTRACKED}`],
  ["a VIP without backends", [onSwitch({ vips: { [VIP]: "" } })], PING, `no-backend | ${UNTRACKED}`],
  ["an offline backend", checkHealth({ status: "offline" }), WEB, `lb=${VM2} not-translated? | ${UNTRACKED}`],
  ["an SCTP VIP and an unknown protocol", [onSwitch(SCTP)], PING, "unsupported?+no-route?"],
  ["an SCTP VIP and TCP", [onSwitch(SCTP)], WEB, "no-route"],
  ["a TCP VIP and another protocol", [onSwitch(web())], PING, "no-route"],
  [
    "one VIP twice with the same backend",
    [onSwitch(web(), web({ protocol: "tcp" }))],
    WEB,
    `${BALANCED} | ${UNTRACKED}`,
  ],
  ["a VIP with and without a port", [onSwitch(web(), plain())], WEB, `${BALANCED} | ${UNTRACKED}`],
  [
    "one VIP twice with different backends",
    [onSwitch(web(), { vips: { [`${VIP}:80`]: `${VM2}:81` } })],
    WEB,
    `lb=${VM2} unsupported? | unsupported?+not-translated?+no-route?`,
  ],
  ["an unused transit address", [], REMOTE, "no-neighbor"],
  [
    "an unused transit address next to a template",
    [addLoadBalancers(2, "lr2", TEMPLATE)],
    REMOTE,
    "unsupported?+no-neighbor?",
  ],
]);

testTraces([
  [
    "an unused transit address next to a template",
    [addLoadBalancers(2, "lr2", TEMPLATE)],
    REMOTE,
    "no-neighbor",
  ],
]);

test("the paths of a request and of its reply name the backend only if there is one", () => {
  const listBackends = (query: string) => {
    const result = trace([onSwitch(plain())], query);
    return [...result.forward.paths, ...result.return.paths].map(({ backend }) => backend);
  };
  expect([listBackends(PING), listBackends("vm1 vm2")]).toEqual([
    [VM2, VM2],
    [undefined, undefined],
  ]);
});

test.each([
  ["without a monitor", [`${VM2}:8080`], checkHealth(null)],
  ["with an offline monitor", [], checkHealth({ status: "offline" })],
  ["of an SCTP load balancer", [], checkHealth(null, { protocol: "sctp" })],
  ["of an unchecked VIP", [], checkHealth(null, {}, `${VIP}:81`)],
])("for a backend %s, the unprobed backends are %j", (_, expected, setup) => {
  const { view } = deployZone(setup);
  const found = [...view.nb.Load_Balancer].flatMap((row) => listUnprobedBackends(view, row, `${VIP}:80`));
  expect(found).toEqual(expected);
});
