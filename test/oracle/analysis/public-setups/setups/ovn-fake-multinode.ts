/**
 * ovn-fake-multinode with two zones. Each router has two dual-stack networks, and an uplink with SNAT and
 * distributed floating IPs. The transit ports have only IPv4, and their switch ports have no addresses.
 *
 * Source: https://github.com/ovn-org/ovn-fake-multinode/blob/main/ovn_cluster.sh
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

function describeZone(n: number): SetupZone {
  const [zone, router] = [`az${n}`, `lr${n}`];
  const gatewayPort = { zone, router, gateways: [`${zone}-gw1`] };
  const lans = [1, 2].map((k) => {
    const [ipv4, ipv6] = [`${k}${n}.0.0`, `${k}00${n}:`];
    const link = { zone, router, switch: `lan${k}`, networks: [`${ipv4}.1/24`, `${ipv6}:a/64`] };
    const vm = createVm(`vm${n}-${k}`, link, 2, `${ipv4}.3`, `${ipv6}:3`);
    const nat = inZone(zone, [
      `lr-nat-add ${router} dnat_and_snat 172.16.${n}.1${k}0 ${ipv4}.3 ${vm.name} 02:00:00:04:0${n}:0${k}`,
      `lr-nat-add ${router} dnat_and_snat 300${n}::1${k} ${ipv6}:3 ${vm.name} 02:00:00:06:0${n}:0${k}`,
      `lr-nat-add ${router} snat 172.16.${n}.100 ${ipv4}.0/24`,
    ]);
    return { vm, commands: [...linkCommands(link), ...vmCommands(vm), ...nat] };
  });
  return {
    commands: [
      ...uplinkCommands({
        ...gatewayPort,
        switch: "public",
        networks: [`172.16.${n}.100/24`, `300${n}::a/64`],
      }),
      ...lans.flatMap(({ commands }) => commands),
      // The script also defines a port to which it never connects a VM.
      `${zone} lsp-add lan1 unbound`,
      `${zone} lsp-set-addresses unbound '02:00:00:00:0${n}:04 1${n}.0.0.4 100${n}::4'`,
    ],
    hosts: lans.map(({ vm }) => vm),
    transitLinks: [{ ...gatewayPort, switch: "ts1", networks: [`5.0.0.${n}/24`], omitsAddresses: true }],
  };
}

const zones = combineZones([1, 2].map(describeZone));

export const OVN_FAKE_MULTINODE: PublicSetup = {
  name: "ovn-fake-multinode",
  ...zones,
  chassisSettings: SINGLE_GATEWAYS,
  flows: zones.flows.filter(({ to }) => !to.includes(":")),
  // IPv6 has no routes between the zones. The floating IPs are routed over the transit switch, where they do not
  // work; their paths are unknown, because trace does not simulate distributed NAT.
  defects: {
    lostFlows: [1, 2].flatMap((n) =>
      [`100${n}::3`, `172.16.${n}.110`].map((to) => ({
        from: `vm${3 - n}-1`,
        to,
        protocol: "tcp",
        port: 80,
      })),
    ),
    states: ["degraded", "degraded"],
    causes: ["unknown: unsupported", "unknown: reply-mismatch"],
    maxUnknownPaths: 8,
  },
  satisfiedAssertions: [
    ...assertBothDirections({
      from: "az1/lr1",
      to: "az2/lr2",
      from_prefix: "11.0.0.0/24",
      to_prefix: "22.0.0.0/24",
      expect: "reachable",
    }),
    ...assertBothDirections({
      from: "az1/lr1",
      to: "az2/lr2",
      from_prefix: "1001::/64",
      to_prefix: "1002::/64",
      expect: "unreachable",
    }),
  ],
  violatedAssertions: [
    ...assertBothDirections({ from: "az1/lr1", to: "az2/lr2", expect: "reachable" }),
    ...assertBothDirections({ from: "az1/lr1", to: "az2/lr2", expect: "unreachable" }),
  ],
};
