/**
 * OVN's interconnection tutorial, in its variant with static routes: one router and one gateway in each zone.
 *
 * Source: https://github.com/ovn-org/ovn/blob/main/Documentation/tutorials/ovn-interconnection.rst
 */
import type { PublicSetup, SetupZone } from "../setup.ts";
import {
  assertBothDirections,
  combineZones,
  createVm,
  linkCommands,
  SINGLE_GATEWAYS,
  vmCommands,
} from "../setup.ts";

function describeZone(n: number): SetupZone {
  const [zone, router] = [`az${n}`, `lr${n}`];
  const lan = { zone, router, switch: "lan", networks: [`10.0.${n}.1/24`] };
  const vm = createVm(`vm${n}`, lan, 2, `10.0.${n}.10`);
  return {
    commands: [
      ...linkCommands(lan),
      ...vmCommands(vm),
      `${zone} remove NB_Global . options ic-route-adv ic-route-learn`,
      `${zone} lr-route-add ${router} 10.0.${3 - n}.0/24 169.254.100.${3 - n}`,
    ],
    hosts: [vm],
    transitLinks: [
      { zone, router, switch: "ts1", networks: [`169.254.100.${n}/24`], gateways: [`${zone}-gw1`] },
    ],
  };
}

export const OVN_TUTORIAL: PublicSetup = {
  name: "OVN's tutorial",
  ...combineZones([1, 2].map(describeZone)),
  chassisSettings: SINGLE_GATEWAYS,
  attachOptions: ["--no-routes"],
  satisfiedAssertions: assertBothDirections({ from: "az1/lr1", to: "az2/lr2", expect: "reachable" }),
  violatedAssertions: assertBothDirections({ from: "az1/lr1", to: "az2/lr2", expect: "unreachable" }),
};
