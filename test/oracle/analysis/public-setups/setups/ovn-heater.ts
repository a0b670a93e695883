/**
 * ovn-heater's imitation of ovn-kubernetes, with two dual-stack workers in each zone. Each worker has a pod switch
 * behind a gateway port of the cluster router. A source route sends the pods' other traffic over a join switch to
 * the worker's gateway router.
 *
 * Source: https://github.com/ovn-org/ovn-heater/tree/main/ovn-tester/cms/ovn_kubernetes
 */
import type { PublicSetup, SetupZone } from "../setup.ts";
import {
  assertBothDirections,
  combineZones,
  createVm,
  inZone,
  linkCommands,
  portSecurityCommand,
  SINGLE_GATEWAYS,
  uplinkCommands,
  vmCommands,
} from "../setup.ts";

function describeWorker(n: number, i: number) {
  const [zone, chassis, edge, id] = [`az${n}`, `az${n}-gw${i}`, `edge${i}`, `${n}${i}`];
  const networks = [`16.${id}.255.254/16`, `16:${id}::fffe/64`];
  const pods = { zone, router: "cluster", switch: `pods${i}`, networks, gateways: [chassis] };
  const pod = createVm(`pod${id}`, pods, i, `16.${id}.0.1`, `16:${id}::1`);
  const [join4, join6] = [`2.${n}.255.${254 - i}`, `2:${n}::fff${i}`];
  const commands = [
    ...linkCommands(pods),
    ...vmCommands(pod),
    portSecurityCommand(pod),
    ...linkCommands({ zone, router: edge, switch: "join", networks: [`${join4}/16`, `${join6}/64`] }),
    ...uplinkCommands({
      zone,
      router: edge,
      switch: `ext${i}`,
      networks: [`3.${id}.255.254/16`, `3:${id}::fffe/64`],
    }),
    ...inZone(zone, [
      `set Logical_Router ${edge} options:chassis=${chassis} options:lb_force_snat_ip=router_ip options:snat-ct-zone=0`,
      `set Logical_Router ${edge} options:dynamic_neigh_routers=true options:always_learn_from_arp_request=false`,
      `lr-route-add ${edge} 16.0.0.0/4 2.${n}.255.254`,
      `lr-route-add ${edge} 16::/16 2:${n}::fffe`,
      `lr-route-add ${edge} 0.0.0.0/0 3.${id}.255.253`,
      `lr-route-add ${edge} ::/0 3:${id}::fffd`,
      `--policy=src-ip lr-route-add cluster 16.${id}.0.0/16 ${join4}`,
      `--policy=src-ip lr-route-add cluster 16:${id}::/64 ${join6}`,
      `lr-nat-add ${edge} snat ${join4} 16.0.0.0/4`,
      `lr-nat-add ${edge} snat ${join6} 16::/16`,
      `ls-lb-add pods${i} services`,
      `lr-lb-add ${edge} services`,
    ]),
  ];
  return { pod, commands };
}

function describeZone(n: number): SetupZone {
  const cluster = { zone: `az${n}`, router: "cluster" };
  const workers = [1, 2].map((i) => describeWorker(n, i));
  return {
    commands: [
      ...linkCommands({ ...cluster, switch: "join", networks: [`2.${n}.255.254/16`, `2:${n}::fffe/64`] }),
      `az${n} set Logical_Router cluster options:always_learn_from_arp_request=false`,
      `az${n} lb-add services 4.0.0.1:80 16.${n}1.0.1:8080,16.${n}2.0.1:8080`,
      ...workers.flatMap(({ commands }) => commands),
    ],
    hosts: workers.map(({ pod }) => pod),
    transitLinks: [
      { ...cluster, switch: "ts", networks: [`30.0.0.${n}/16`, `30::${n}/64`], gateways: [`az${n}-gw1`] },
    ],
  };
}

export const OVN_HEATER: PublicSetup = {
  name: "ovn-heater",
  ...combineZones([1, 2].map(describeZone)),
  chassisSettings: SINGLE_GATEWAYS,
  satisfiedAssertions: [
    ...assertBothDirections({ from: "az1/cluster", to: "az2/cluster", expect: "reachable" }),
    ...assertBothDirections({
      from: "az1/cluster",
      to: "az2/cluster",
      from_prefix: "16.11.0.0/16",
      to_prefix: "16.22.0.0/16",
      expect: "reachable",
    }),
  ],
  violatedAssertions: assertBothDirections({ from: "az1/cluster", to: "az2/cluster", expect: "unreachable" }),
};
