/**
 * A cloud provider's design in which all VPCs share one transit switch. Each transit port tags its routes, and learns
 * only the routes with its own tag. Here, both tenants also use the same prefixes.
 */
import type { PublicSetup, SetupZone } from "../setup.ts";
import { assertBothDirections, combineZones, createVm, linkCommands, vmCommands } from "../setup.ts";

function describeVpc(n: number, k: number, tenant: string): SetupZone {
  const vpc = { zone: `az${n}`, router: tenant };
  const subnet = { ...vpc, switch: `${tenant}-subnet`, networks: [`10.20.${n}.1/24`] };
  const vm = createVm(`${tenant}${n}`, subnet, 2, `10.20.${n}.${k}0`);
  const options = { "ic-route-tag": tenant, "ic-route-learn-tag-rules": `allow:${tenant}` };
  return {
    commands: [...linkCommands(subnet), ...vmCommands(vm)],
    hosts: [vm],
    transitLinks: [
      { ...vpc, switch: "backbone", networks: [`169.254.0.${n}${k}/24`], gateways: [`az${n}-gw1`], options },
    ],
  };
}

const tenants = ["red", "blue"].map((name, i) =>
  combineZones([1, 2].map((n) => describeVpc(n, i + 1, name))),
);

export const TAGGED_TENANTS: PublicSetup = {
  name: "tenants that are separated by route tags",
  ...combineZones(tenants),
  flows: tenants.flatMap(({ flows }) => flows),
  isolatedFlows: [
    { from: "red1", to: "10.20.2.20", protocol: "icmp" },
    { from: "blue2", to: "10.20.1.10", protocol: "icmp" },
  ],
  satisfiedAssertions: [
    ...assertBothDirections({ from: "az1/red", to: "az2/red", expect: "reachable" }),
    ...assertBothDirections({ from: "az1/blue", to: "az2/blue", expect: "reachable" }),
    ...assertBothDirections({ from: "az1/red", to: "az2/blue", expect: "unreachable" }),
    ...assertBothDirections({ from: "az1/red", to: "az1/blue", expect: "unreachable" }),
  ],
  violatedAssertions: [
    ...assertBothDirections({ from: "az1/red", to: "az2/blue", expect: "reachable" }),
    ...assertBothDirections({ from: "az1/red", to: "az2/red", expect: "unreachable" }),
  ],
};
