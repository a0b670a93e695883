/**
 * A kube-ovn cluster and a Neutron router without an uplink. The VM has port security, and a security group that
 * admits only the pods. The guide leaves that group to the reader.
 *
 * Source: https://github.com/kubeovn/docs/blob/master/docs/advance/with-openstack.en.md
 */
import type { PublicSetup, SetupZone } from "../setup.ts";
import {
  assertBothDirections,
  combineZones,
  createVm,
  inZone,
  linkCommands,
  portSecurityCommand,
  vmCommands,
} from "../setup.ts";
import { describeCluster } from "./kube-ovn.ts";

const [zone, router] = ["az2", "neutron-22222222-2222-4222-8222-222222222222"];
const lan = { zone, router, switch: "lan", networks: ["192.168.1.1/24"] };
const vm = createVm("instance", lan, 2, "192.168.1.61");

const openStack: SetupZone = {
  commands: [
    ...linkCommands(lan),
    ...vmCommands(vm),
    portSecurityCommand(vm),
    ...vmCommands(createVm("metadata", lan, 2, "192.168.1.2")),
    ...inZone(zone, [
      "lsp-set-type metadata localport",
      `set Logical_Router ${router} external_ids:"neutron:router_name"=router0`,
      `set Logical_Router ${router} options:dynamic_neigh_routers=true options:always_learn_from_arp_request=false`,
      "pg-add secured instance",
      "acl-add secured to-lport 1001 'outport == @secured && ip' drop",
      "acl-add secured from-lport 1001 'inport == @secured && ip' drop",
      "acl-add secured from-lport 1002 'inport == @secured && ip4' allow-related",
      "acl-add secured to-lport 1002 'outport == @secured && ip4.src == 10.16.0.0/16' allow-related",
    ]),
  ],
  hosts: [vm],
  transitLinks: [{ zone, router, switch: "ts", networks: ["169.254.100.73/24"], gateways: ["az2-gw1"] }],
};

export const KUBE_OVN_OPENSTACK: PublicSetup = {
  name: "kube-ovn's guide to OpenStack",
  ...combineZones([describeCluster(1, ["ts"], ["192.168.1.0/24"]), openStack]),
  satisfiedAssertions: [
    ...assertBothDirections({
      from: "az1/ovn-cluster",
      to: "az2/router0",
      from_prefix: "10.16.0.0/16",
      to_prefix: "192.168.1.0/24",
      expect: "reachable",
    }),
    { from: "az2/router0", to: "az1/ovn-cluster", to_prefix: "10.191.0.0/16", expect: "unreachable" },
  ],
  violatedAssertions: assertBothDirections({
    from: "az1/ovn-cluster",
    to: "az2/router0",
    expect: "unreachable",
  }),
};
