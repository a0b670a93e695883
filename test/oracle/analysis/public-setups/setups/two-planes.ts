/**
 * A university lab with a client plane and a management plane, each with its own transit switch. In each zone, the
 * two routers share an edge router, whose policies keep the planes apart. Each zone has a VIP with a local backend,
 * and az1 has another with a backend in az2.
 *
 * Source: https://github.com/cloudlabs-ufscar/sdn/tree/2ca2f43c9be1aaf8a36f50a7268a73dabf84913c/projects/ovn-ic
 */
import type { PublicSetup, SetupZone } from "../setup.ts";
import {
  assertBothDirections,
  combineZones,
  createVm,
  inZone,
  linkCommands,
  SINGLE_GATEWAYS,
  uplinkCommands,
  vmCommands,
} from "../setup.ts";

function describePlane(n: number, k: number, router: string): SetupZone {
  const [zone, net, join] = [`az${n}`, `10.${k}0.${n}`, `192.168.25${n}`];
  const lan = { zone, router, switch: `ls-${router}`, networks: [`${net}.1/24`] };
  const vm = createVm(`${router}${n}`, lan, 1, `${net}.10`);
  return {
    commands: [
      ...linkCommands(lan),
      ...vmCommands(vm),
      ...linkCommands({ zone, router, switch: "join", networks: [`${join}.${k}/24`] }),
      ...inZone(zone, [
        "--may-exist lr-add edge",
        `lr-route-add ${router} 0.0.0.0/0 ${join}.254`,
        `lr-route-add edge 10.${k}0.0.0/16 ${join}.${k}`,
        `lr-policy-add edge 100 'ip4.src == 10.${k}0.0.0/16 && ip4.dst == 10.${3 - k}0.0.0/16' drop`,
        `lr-nat-add edge snat 192.168.24${n}.${k + 1} ${net}.0/24`,
      ]),
    ],
    hosts: [vm],
    transitLinks: [
      {
        zone,
        router,
        switch: `ts-${router}`,
        networks: [`169.254.${k}00.${n}/24`],
        gateways: [`${zone}-gw1`],
      },
    ],
  };
}

function edgeCommands(n: number): string[] {
  const edge = { zone: `az${n}`, router: "edge" };
  return [
    ...linkCommands({ ...edge, switch: "join", networks: [`192.168.25${n}.254/24`] }),
    ...uplinkCommands({
      ...edge,
      switch: "ext",
      networks: [2, 3].map((host) => `192.168.24${n}.${host}/24`),
    }),
    ...inZone(edge.zone, [
      'set NB_Global . options:ic-route-blacklist="192.168.241.0/24,192.168.242.0/24"',
      `set Logical_Router edge options:chassis=az${n}-gw1 options:lb_force_snat_ip=192.168.25${n}.254`,
      `set Logical_Router client options:lb_force_snat_ip=169.254.100.${n}`,
      `lr-route-add edge 0.0.0.0/0 192.168.24${n}.1`,
      `lb-add web 10.10.${n}.100:80 10.10.${n}.10:8080`,
      "ls-lb-add ls-client web",
      "lr-lb-add client web",
      "lr-lb-add edge web",
    ]),
  ];
}

const planes = ["client", "mgmt"].map((name, i) =>
  combineZones([1, 2].map((n) => describePlane(n, i + 1, name))),
);
const zones = combineZones(planes);
const HTTP = { protocol: "tcp", port: 80 } as const;

export const TWO_PLANES: PublicSetup = {
  name: "a lab with two planes",
  ...zones,
  commands: [
    ...zones.commands,
    ...[1, 2].flatMap(edgeCommands),
    "az1 lb-add api 10.10.1.200:80 10.10.2.10:8080",
    "az1 ls-lb-add ls-client api",
  ],
  chassisSettings: SINGLE_GATEWAYS,
  flows: [...planes.flatMap(({ flows }) => flows), { from: "client1", to: "10.10.1.200", ...HTTP }],
  // The authors report that a VIP does not work from the other zone.
  defects: {
    lostFlows: [1, 2].map((n) => ({ from: `client${3 - n}`, to: `10.10.${n}.100`, ...HTTP })),
    states: ["failed", "failed"],
    causes: ["broken: reply-mismatch"],
    fix: [1, 2].map((n) => `az${n} remove Logical_Router client options lb_force_snat_ip`),
  },
  satisfiedAssertions: [
    ...["az1/mgmt", "az2/mgmt"].flatMap((to) =>
      assertBothDirections({ from: "az1/client", to, expect: "unreachable" }),
    ),
    ...assertBothDirections({ from: "az1/mgmt", to: "az2/mgmt", expect: "reachable" }),
    ...assertBothDirections({
      from: "az1/mgmt",
      to: "az2/mgmt",
      from_prefix: "10.20.1.0/24",
      to_prefix: "10.20.2.0/24",
      expect: "reachable",
    }),
    ...assertBothDirections({
      from: "az1/client",
      to: "az2/client",
      from_prefix: "10.10.1.10",
      to_prefix: "10.10.2.10",
      expect: "reachable",
    }),
    ...assertBothDirections({
      from: "az1/client",
      to: "az2/mgmt",
      from_prefix: "10.10.1.0/24",
      to_prefix: "10.20.2.0/24",
      expect: "unreachable",
    }),
    ...assertBothDirections({
      from: "az1/client",
      to: "az1/mgmt",
      from_prefix: "10.10.1.0/24",
      to_prefix: "10.20.1.0/24",
      expect: "unreachable",
    }),
  ],
  violatedAssertions: [
    ...assertBothDirections({ from: "az1/client", to: "az2/client", expect: "reachable" }),
    ...assertBothDirections({ from: "az1/mgmt", to: "az2/mgmt", expect: "unreachable" }),
  ],
};
