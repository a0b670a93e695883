import {
  ATTACHED_TOPOLOGY,
  attachCommands,
  dynamicRouteCommands,
  routerCommands,
  STATIC_ROUTE_TOPOLOGY,
  setPortOption,
  setZoneOption,
  TWO_SWITCH_TOPOLOGY,
} from "#test/harness/lab/topology";
import type { Scenario } from "./scenario.ts";

const PORT = "Logical_Router_Port";
const OWN_ROUTE = '{az1 Logical_Router_Static_Route nexthop="10.0.1.9"}';

const SECOND_PORT = "az1 lrp-add lr1 lr1-ts2 aa:aa:aa:aa:12:01 192.168.2.1/24 fd00:2::1/64";

/** Returns the commands that add the peer of `SECOND_PORT` to a switch. */
const secondPeer = (name: string) => [
  `az1 lsp-add ${name} ts2-lr1`,
  "az1 set Logical_Switch_Port ts2-lr1 type=router addresses=router options:router-port=lr1-ts2",
];

const advertise: Omit<Scenario, "rule">[] = [
  { name: "advertises static and connected routes for IPv4 and IPv6", steps: STATIC_ROUTE_TOPOLOGY },
  {
    name: "withdraws a deleted static route",
    steps: [...STATIC_ROUTE_TOPOLOGY, ["az1 lr-route-del lr1 172.16.0.0/16"]],
  },
  {
    name: "a router port is a transit port only if a switch port names it",
    steps: [
      ...ATTACHED_TOPOLOGY,
      ["ic ts-add ts2"],
      [SECOND_PORT, ...secondPeer("ts2"), "az1 lsp-set-options ts2-lr1 router-port=missing"],
      ["az1 lsp-set-options ts2-lr1 router-port=lr1-ts2"],
    ],
  },
  {
    name: "a router port with an invalid MAC address is not a transit port",
    steps: [
      ...ATTACHED_TOPOLOGY,
      ["ic ts-add ts2"],
      [SECOND_PORT, ...secondPeer("ts2"), `az1 set ${PORT} lr1-ts2 mac=invalid`],
      [`az1 set ${PORT} lr1-ts2 'mac="aa:aa:aa:aa:12:01"'`],
    ],
  },
  {
    name: "a router port that is added after its switch port is a transit port",
    steps: [...ATTACHED_TOPOLOGY, ["ic ts-add ts2"], secondPeer("ts2"), [SECOND_PORT]],
  },
  {
    name: "a router port on a marked switch that IC-NB lacks is not a transit port",
    steps: [
      ...ATTACHED_TOPOLOGY,
      ["az1 ls-add ts9", SECOND_PORT, ...secondPeer("ts9")],
      ["az1 set Logical_Switch ts9 other_config:interconn-ts=ts9"],
    ],
  },
  {
    name: "advertises nothing without ic-route-adv",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      [setZoneOption("az1", "ic-route-adv=false")],
      [setZoneOption("az1", "ic-route-adv=TRUE")],
    ],
  },
  {
    name: "advertises default routes only with ic-route-adv-default",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      ["az1 lr-route-add lr1 0.0.0.0/0 10.0.1.9", "az1 lr-route-add lr1 ::/0 fd01:1::9"],
      [setZoneOption("az1", "ic-route-adv-default=true")],
      [setZoneOption("az2", "ic-route-learn-default=true")],
      [setZoneOption("az1", "ic-route-adv-default=false")],
    ],
  },
  {
    name: "skips src-ip routes",
    steps: [...ATTACHED_TOPOLOGY, ["az1 --policy=src-ip lr-route-add lr1 172.17.0.0/16 10.0.1.9"]],
  },
  {
    name: "skips link-local prefixes and next hops",
    steps: [
      ...ATTACHED_TOPOLOGY,
      [
        "az1 lr-route-add lr1 169.254.7.0/24 10.0.1.9",
        "az1 lr-route-add lr1 169.0.0.0/8 10.0.1.9",
        "az1 lr-route-add lr1 fe80:1::/64 fd01:1::9",
        "az1 lr-route-add lr1 fd03::/64 fe80::9 lr1-ls",
        "az1 lr-route-add lr1 172.17.0.0/16 169.254.9.9",
      ],
    ],
  },
  {
    name: "skips routes that have an output port and no next hop",
    steps: [
      ...ATTACHED_TOPOLOGY,
      ["az1 lr-route-add lr1 172.17.0.0/16 lr1-ls", "az1 lr-route-add lr1 fd03::/64 lr1-ls"],
    ],
  },
  {
    name: "applies IPv6 entries of ic-route-blacklist",
    steps: [...STATIC_ROUTE_TOPOLOGY, [setZoneOption("az1", 'ic-route-blacklist="172.16.0.0/12,fd02::/16"')]],
    differs: ["ipv6-blacklist"],
  },
  {
    name: "applies ic-route-blacklist",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      ["az1 set NB_Global . 'options:ic-route-blacklist=\"172.16.0.0/12, 9.9.9.9\"'"],
      [setZoneOption("az1", "ic-route-blacklist=172.16.0.0/17")],
      ["az1 remove NB_Global . options ic-route-blacklist"],
    ],
  },
  {
    name: "applies ic-route-denylist",
    differs: ["empty-denylist-entry"],
    since: "25.03",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      ["az1 set NB_Global . 'options:ic-route-denylist=\"172.16.0.0/12,, fd02::/16\"'"],
      [setZoneOption("az1", "ic-route-blacklist=10.0.0.0/8")],
      [setZoneOption("az1", 'ic-route-denylist=""')],
      [setZoneOption("az1", "ic-route-denylist=nonsense")],
    ],
  },
  {
    name: "applies a port's ic-route-deny-adv",
    since: "26.03",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      [setPortOption("az1", 1, 'ic-route-deny-adv="10.0.0.0/8,fd01::/16"')],
      [`az1 remove ${PORT} lr1-ts1 options ic-route-deny-adv`],
    ],
  },
  {
    name: "applies a router's ic-route-deny-adv",
    since: "26.03",
    steps: [...STATIC_ROUTE_TOPOLOGY, ["az1 set Logical_Router lr1 options:ic-route-deny-adv=10.0.0.0/8"]],
  },
  {
    name: "applies a port's ic-route-filter-adv",
    since: "26.03",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      [setPortOption("az1", 1, "ic-route-filter-adv=172.16.0.0/12")],
      [setPortOption("az1", 1, "ic-route-filter-adv=bad")],
      [`az1 set ${PORT} lr1-ts1 'options:ic-route-filter-adv=", ,"'`],
      [setPortOption("az1", 1, 'ic-route-filter-adv=""')],
    ],
  },
  {
    name: "applies a router's ic-route-filter-adv",
    since: "26.03",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      ["az1 set Logical_Router lr1 options:ic-route-filter-adv=172.16.0.0/12"],
      [setPortOption("az1", 1, "ic-route-filter-adv=10.0.0.0/8")],
      [setPortOption("az1", 1, "ic-route-deny-adv=10.0.1.0/24")],
    ],
  },
  {
    name: "keeps host bits and always includes the prefix length",
    steps: [
      ...ATTACHED_TOPOLOGY,
      [
        "az1 lr-route-add lr1 10.5.5.5 10.0.1.9",
        "az1 lr-route-add lr1 fd05::5 fd01:1::9",
        'az1 -- --id=@r create Logical_Router_Static_Route ip_prefix="10.6.6.6/24" nexthop=10.0.1.9 -- add Logical_Router lr1 static_routes @r',
      ],
    ],
  },
  {
    name: "skips routes with an invalid prefix or next hop",
    steps: [
      ...ATTACHED_TOPOLOGY,
      [
        "az1 -- --id=@r create Logical_Router_Static_Route ip_prefix=nonsense nexthop=10.0.1.9 -- add Logical_Router lr1 static_routes @r",
        'az1 -- --id=@s create Logical_Router_Static_Route ip_prefix="10.7.0.0/16" nexthop=nonsense -- add Logical_Router lr1 static_routes @s',
        'az1 -- --id=@t create Logical_Router_Static_Route ip_prefix="10.8.0.0/33" nexthop=10.0.1.9 -- add Logical_Router lr1 static_routes @t',
      ],
    ],
  },
  {
    name: "handles discard routes",
    differs: ["discard-route"],
    since: "25.03",
    steps: [...ATTACHED_TOPOLOGY, ["az1 lr-route-add lr1 172.18.0.0/16 discard"]],
  },
  {
    name: "advertises ECMP routes once",
    steps: [
      ...ATTACHED_TOPOLOGY,
      [
        "az1 --ecmp lr-route-add lr1 172.18.0.0/16 10.0.1.8",
        "az1 --ecmp lr-route-add lr1 172.18.0.0/16 10.0.1.9",
      ],
      ["az1 lr-route-del lr1 172.18.0.0/16 10.0.1.8"],
    ],
  },
  {
    name: "handles a static route to a connected network",
    steps: [...ATTACHED_TOPOLOGY, ["az1 lr-route-add lr1 10.0.1.1/24 10.0.1.9"]],
  },
  {
    name: "advertises only the port's route table",
    steps: [
      ...ATTACHED_TOPOLOGY,
      ["az1 --route-table=blue lr-route-add lr1 172.18.0.0/16 10.0.1.9"],
      [setPortOption("az1", 1, "route_table=blue")],
      [setPortOption("az2", 2, "route_table=blue")],
      [setPortOption("az2", 2, "route_table=red")],
      [`az1 remove ${PORT} lr1-ts1 options route_table`],
    ],
  },
  {
    name: "handles the same prefix in two route tables",
    steps: [
      ...TWO_SWITCH_TOPOLOGY,
      [
        "az1 lr-route-add lr1 172.18.0.0/16 10.0.1.8",
        "az1 --route-table=blue lr-route-add lr1 172.18.0.0/16 10.0.1.9",
        `az1 set ${PORT} lr1-ts2 options:route_table=blue`,
        `az2 set ${PORT} lr2-ts2 options:route_table=blue`,
      ],
    ],
  },
  {
    name: "sets and filters route tags",
    since: "25.03",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      [setPortOption("az1", 1, "ic-route-tag=t1")],
      [setPortOption("az2", 2, "ic-route-filter-tag=t1")],
      [setPortOption("az1", 1, "ic-route-tag=t2")],
      [setPortOption("az1", 1, 'ic-route-tag=""')],
      [setPortOption("az1", 1, "ic-route-tag=t2")],
      [`az1 remove ${PORT} lr1-ts1 options ic-route-tag`],
    ],
  },
  {
    name: "advertises load balancer VIPs",
    since: "26.03",
    steps: [
      ...ATTACHED_TOPOLOGY,
      [
        "az1 lb-add lb1 172.30.0.1:80 10.0.1.5:80",
        "az1 lb-add lb2 172.30.0.2 10.0.1.5",
        "az1 lb-add lb6 [fd30::1]:80 [fd01:1::5]:80",
      ],
      ["az1 lr-lb-add lr1 lb1", "az1 lr-lb-add lr1 lb2", "az1 lr-lb-add lr1 lb6"],
      [setZoneOption("az1", "ic-route-adv-lb=true")],
      [setZoneOption("az2", "ic-route-learn-lb=true")],
      ["az1 lb-del lb1"],
      [setZoneOption("az1", "ic-route-adv-lb=false")],
    ],
  },
  {
    name: "advertises the VIPs of load balancer groups",
    since: "26.03",
    steps: [
      ...ATTACHED_TOPOLOGY,
      [
        setZoneOption("az1", "ic-route-adv-lb=true"),
        setZoneOption("az2", "ic-route-learn-lb=true"),
        "az1 lb-add lb1 172.30.0.1:80 10.0.1.5:80",
      ],
      ["az1 create Load_Balancer_Group name=g"],
      ["az1 add Logical_Router lr1 load_balancer_group {az1 Load_Balancer_Group name=g}"],
      ["az1 add Load_Balancer_Group g load_balancer {az1 Load_Balancer name=lb1}"],
      ["az1 lb-add lb1 172.30.0.9:80 10.0.1.5:80"],
      ["az1 remove Load_Balancer_Group g load_balancer {az1 Load_Balancer name=lb1}"],
    ],
  },
  {
    name: "advertises dynamic routes",
    since: "26.03",
    steps: [
      ...ATTACHED_TOPOLOGY,
      dynamicRouteCommands("az1", 1, "ip_prefix=10.77.0.0/16 nexthop=10.0.1.77"),
      ["az2 lr-route-add lr2 10.77.0.0/16 10.0.2.9"],
      ["az1.sb --all destroy Learned_Route"],
    ],
  },
  {
    name: "advertises only the networks of non-transit ports",
    steps: [
      ...TWO_SWITCH_TOPOLOGY,
      ["az1 lrp-add lr1 lr1-more aa:aa:aa:aa:21:01 10.9.1.1/24 10.9.2.1/24"],
      ["az1 lrp-del lr1-more"],
    ],
  },
  {
    name: "uses the transit port's address as the next hop",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      [`az1 set ${PORT} lr1-ts1 networks="169.254.100.71/24","fd00:1::71/64"`],
    ],
  },
  {
    name: "advertises on several transit switches",
    steps: [...TWO_SWITCH_TOPOLOGY, ["az1 lr-route-add lr1 172.16.0.0/16 10.0.1.9"], ["ic ts-del ts2"]],
  },
  {
    name: "recreates deleted IC-SB routes",
    steps: [...STATIC_ROUTE_TOPOLOGY, ["ic.sb --all destroy Route"]],
  },
  {
    name: "deletes stale IC-SB routes",
    since: "25.03",
    steps: [
      ...ATTACHED_TOPOLOGY,
      [
        'ic.sb create Route transit_switch=ts1 availability_zone={ic.sb Availability_Zone name=az1} ip_prefix="10.66.0.0/16" nexthop=169.254.100.1 origin=static',
        'ic.sb create Route transit_switch=gone availability_zone={ic.sb Availability_Zone name=az1} ip_prefix="10.66.0.0/16" nexthop=169.254.100.1 origin=static',
      ],
    ],
  },
  {
    name: "handles two routers with the same prefix",
    since: "25.03",
    steps: [
      ...ATTACHED_TOPOLOGY,
      [...routerCommands("az1", 3), ...attachCommands("az1", 3)],
      ["az1 lr-route-add lr1 172.16.0.0/16 10.0.1.9", "az1 lr-route-add lr3 172.16.0.0/16 10.0.3.9"],
      ["az1 lr-route-del lr1 172.16.0.0/16"],
    ],
  },
  {
    name: "handles a static route row shared by two routers",
    since: "25.03",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      [...routerCommands("az1", 3), ...attachCommands("az1", 3)],
      [`az1 add Logical_Router lr3 static_routes ${OWN_ROUTE}`],
      [`az1 set Logical_Router_Static_Route ${OWN_ROUTE} ip_prefix="172.17.0.0/16"`],
      [`az1 remove Logical_Router lr1 static_routes ${OWN_ROUTE}`],
    ],
  },
];

export const ADVERTISED_ROUTE_SCENARIOS: readonly Scenario[] = advertise.map((scenario) => ({
  rule: "advertised routes",
  ...scenario,
}));
