/**
 * Scenarios for routes with unusual or invalid values. This controller must handle these routes in the same
 * way as OVN's ovn-ic does.
 */
import {
  ATTACHED_TOPOLOGY,
  attachCommands,
  CREATE_REMOTE_ZONE,
  createRemoteRoute,
  dynamicRouteCommands,
  rawRouteCommands,
  routerCommands,
  STATIC_ROUTE_TOPOLOGY,
  setPortOption,
  setZoneOption,
} from "#test/harness/lab/topology";
import type { Scenario } from "./scenario.ts";

const LOCAL_NEXTHOP = "nexthop=10.0.1.9";
const LOCAL_NEXTHOP_V6 = 'nexthop="fd01:1::9"';
const REMOTE_NEXTHOP = "nexthop=169.254.100.9 origin=static";
const REMOTE_NEXTHOP_V6 = 'nexthop="fd00:1::9" origin=static';
const PORT = "Logical_Router_Port";
const setZoneDenylist = (list: string) => `az1 set NB_Global . 'options:ic-route-blacklist="${list}"'`;
const setVips = (text: string) => `az1 set Load_Balancer lb1 'vips={${text}}'`;
const ENABLE_LOAD_BALANCER_ROUTES = [
  setZoneOption("az1", "ic-route-adv-lb=true"),
  setZoneOption("az2", "ic-route-learn-lb=true"),
];
const routesViaGateway = (...prefixes: readonly string[]) =>
  dynamicRouteCommands("az1", 1, ...prefixes.map((prefix) => `ip_prefix=${prefix} nexthop=10.0.1.77`));

const advertised: Omit<Scenario, "rule">[] = [
  {
    name: "unusual and invalid prefixes",
    steps: [
      ...ATTACHED_TOPOLOGY,
      rawRouteCommands(
        "az1",
        "lr1",
        ...["172.19.0.0/255.255.0.0", "010.001.002.0/24", "10.36.0.0/016", "169.254.0.0/15"].map(
          (prefix) => `ip_prefix="${prefix}" ${LOCAL_NEXTHOP}`,
        ),
        ...["255.255.255.255/32", "10.1/16", "10.37.0.0/", "10.38.0.0/16x", "10.39.0.0/255.0.255.0", ""].map(
          (prefix) => `ip_prefix="${prefix}" ${LOCAL_NEXTHOP}`,
        ),
        `'ip_prefix="10.34.0.0/16 "' ${LOCAL_NEXTHOP}`,
        ...["FD03:0:0::/48", "::10.4.0.0/104", "fe80::/9", "fec0::/10", "::/1", "fd06::/ffff::"].map(
          (prefix) => `ip_prefix="${prefix}" ${LOCAL_NEXTHOP_V6}`,
        ),
        ...["fd04::/64/64", "fd07::1%eth0/64", "fd08::/129"].map(
          (prefix) => `ip_prefix="${prefix}" ${LOCAL_NEXTHOP_V6}`,
        ),
      ),
    ],
  },
  {
    name: "prefixes with whitespace and signs",
    differs: ["no-router-id"],
    steps: [
      ...ATTACHED_TOPOLOGY,
      rawRouteCommands(
        "az1",
        "lr1",
        ...[
          " 10.33.0.0/16",
          "10.35.0.0/+16",
          "10. 36.+0.0/ 16",
          "10.300.0.0/16",
          "10.-1.0.0/16",
          "10.0038.0.0/0016",
          "10.39.0.0/ 255.255.0.0",
        ].map((prefix) => `'ip_prefix="${prefix}"' ${LOCAL_NEXTHOP}`),
        ...[" fd33::/32", "fd34::/+32", "fd35::/ 32", "fd36::/ ffff::"].map(
          (prefix) => `'ip_prefix="${prefix}"' ${LOCAL_NEXTHOP_V6}`,
        ),
        `ip_prefix=10.40.0.0/16 'nexthop=" 10.0.1.9"'`,
      ),
      CREATE_REMOTE_ZONE,
      [createRemoteRoute(`'ip_prefix=" 10.98.0.0/+16"' 'nexthop=" 169.254.100.9"' origin=static`)],
      [setZoneDenylist("10.33.0.0/+16,10. 35.0.0/16")],
    ],
  },
  {
    name: "default routes in several notations",
    steps: [
      ...ATTACHED_TOPOLOGY,
      [
        setZoneOption("az1", "ic-route-adv-default=true"),
        setZoneOption("az2", "ic-route-learn-default=true"),
        ...rawRouteCommands(
          "az1",
          "lr1",
          ...["10.0.0.0/0", "0.0.0.0/0.0.0.0", "0.0.0.0/0"].map(
            (prefix) => `ip_prefix="${prefix}" ${LOCAL_NEXTHOP}`,
          ),
          ...["::/0", "fd00::/0"].map((prefix) => `ip_prefix="${prefix}" ${LOCAL_NEXTHOP_V6}`),
        ),
      ],
      [setZoneOption("az2", "ic-route-learn-default=no"), setZoneOption("az1", "ic-route-adv-default=TRUE")],
      [setZoneOption("az1", "ic-route-adv-default=1")],
    ],
  },
  {
    name: "unusual and invalid next hops",
    steps: [
      ...ATTACHED_TOPOLOGY,
      rawRouteCommands(
        "az1",
        "lr1",
        ...["10.0.1.9/24", "10.0.1.9/32", "fd01:1::9", "FD01:1::9", "", "0.0.0.0", "169.254.100.1"].map(
          (nexthop, i) => `ip_prefix="10.4${i}.0.0/16" nexthop="${nexthop}"`,
        ),
        ...["169.254.100.2", "Discard", "::ffff:10.0.1.9"].map(
          (nexthop, i) => `ip_prefix="10.5${i}.0.0/16" nexthop="${nexthop}"`,
        ),
        ...["10.0.1.9", "fe80:10::9", "FE80::9", "fe80:0:0:1::9", "::", "::ffff:fe80:1"].map(
          (nexthop, i) => `ip_prefix="fd4${i}::/32" nexthop="${nexthop}"`,
        ),
      ),
    ],
  },
  {
    name: "two notations of one prefix",
    steps: [
      ...ATTACHED_TOPOLOGY,
      rawRouteCommands(
        "az1",
        "lr1",
        `ip_prefix="10.5.5.5" ${LOCAL_NEXTHOP}`,
        `ip_prefix="10.5.5.5/32" nexthop=10.0.1.8`,
      ),
      rawRouteCommands("az2", "lr2", 'ip_prefix="10.5.5.5" nexthop=10.0.2.9'),
      rawRouteCommands("az2", "lr2", 'ip_prefix="10.5.5.5/32" nexthop=10.0.2.9'),
    ],
  },
  {
    name: "routes with optional columns",
    steps: [
      ...ATTACHED_TOPOLOGY,
      [
        "az1 --bfd lr-route-add lr1 10.53.0.0/16 10.0.1.9 lr1-ls",
        "az1 --ecmp-symmetric-reply lr-route-add lr1 10.54.0.0/16 10.0.1.9",
        ...rawRouteCommands(
          "az1",
          "lr1",
          `ip_prefix="10.51.0.0/16" ${LOCAL_NEXTHOP} output_port=lr1-ls policy=dst-ip`,
          `ip_prefix="10.55.0.0/16" nexthop=169.254.100.2 output_port=lr1-ts1`,
          `ip_prefix="10.0.2.1/24" nexthop=169.254.100.2`,
          // These are not learned routes, because ic-learned-route is not a UUID.
          `ip_prefix="10.56.0.0/16" ${LOCAL_NEXTHOP} external_ids:ic-learned-route=nonsense`,
          `ip_prefix="10.57.0.0/16" ${LOCAL_NEXTHOP} external_ids:ic-learned-route=""`,
        ),
      ],
      ["az1 set BFD {az1 BFD dst_ip=10.0.1.9} status=down"],
    ],
  },
  {
    name: "unusual and invalid port networks",
    steps: [
      ...ATTACHED_TOPOLOGY,
      [
        "az1 lrp-add lr1 lr1-x AA:AA:AA:AA:31:01 10.31.0.1/16 FD31::1/64 169.254.31.1/24 10.31.1.1/32 fe80::31/64",
      ],
      [
        `az1 set ${PORT} lr1-x 'networks=["10.31.0.1/16","10.31.0.2/16","0.0.0.0/0","nonsense"]' enabled=false`,
      ],
    ],
  },
  {
    name: "unusual and invalid VIPs",
    since: "26.03",
    steps: [
      ...ATTACHED_TOPOLOGY,
      [
        ...ENABLE_LOAD_BALANCER_ROUTES,
        'az1 create Load_Balancer name=lb1 \'vips={"fd30::1"="fd01:1::5","[fd30::2]"="[fd01:1::5]"}\'',
        "az1 lr-lb-add lr1 lb1",
      ],
      [
        setVips(
          '"[FD30::3]:80"="[fd01:1::5]:80","172.30.0.1:"="10.0.1.5:80","[fd30::4]:"="[fd01:1::5]:80","^vip:80"="^backends"',
        ),
      ],
      [
        setVips(
          '"172.30.0.2:99999"="10.0.1.5:80","172.30.0.3:abc"="10.0.1.5:80","172.30.0.4:0"="10.0.1.5:80","[fd30::5]:99999"="[fd01:1::5]:80","172.30.0.5/32"="10.0.1.5"',
        ),
      ],
      [
        setVips(
          '"172.30.0.6:80"="10.0.1.5:80","172.30.0.6:81"="","169.254.30.1:80"="10.0.1.5:80","0.0.0.0:80"=""',
        ),
        "az1 set Load_Balancer lb1 options:template=true",
      ],
    ],
  },
  {
    name: "a load balancer shared by two routers and a group",
    since: "26.03",
    steps: [
      ...ATTACHED_TOPOLOGY,
      [...ENABLE_LOAD_BALANCER_ROUTES, ...routerCommands("az1", 3), ...attachCommands("az1", 3)],
      ["az1 lb-add lb1 172.30.0.1:80 10.0.1.5:80", "az1 lr-lb-add lr1 lb1", "az1 lr-lb-add lr3 lb1"],
      [
        "az1 create Load_Balancer_Group name=g load_balancer={az1 Load_Balancer name=lb1}",
        "az1 lb-add lb2 172.30.0.1:81 10.0.1.5:80",
        "az1 lr-lb-add lr1 lb2",
      ],
      ["az1 add Logical_Router lr1 load_balancer_group {az1 Load_Balancer_Group name=g}"],
      ["az1 lr-lb-del lr1 lb1", "az1 lr-lb-del lr3 lb1"],
      ["az1 clear Logical_Router lr1 load_balancer_group"],
    ],
  },
  {
    name: "duplicate and invalid dynamic routes",
    since: "26.03",
    steps: [
      ...ATTACHED_TOPOLOGY,
      [
        ...routesViaGateway("10.77.0.0/16", "0.0.0.0/0", "nonsense", "10.79.0.0/16"),
        ...dynamicRouteCommands(
          "az1",
          1,
          "ip_prefix=10.77.0.0/16 nexthop=10.0.1.78",
          `'ip_prefix="fd77::/32"' 'nexthop="fe80::77"'`,
          "ip_prefix=10.78.0.1/16 nexthop=nonsense",
        ),
        ...dynamicRouteCommands("az2", 2, "ip_prefix=10.79.0.0/16 nexthop=10.0.2.77"),
      ],
      [setPortOption("az1", 1, "ic-route-deny-adv=10.77.0.0/16")],
    ],
  },
  {
    name: "unusual and invalid deny list entries",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      [setZoneDenylist("172.16.5.5/12")],
      [setZoneDenylist("nonsense,172.16.0.0,172.16.0.0/17,10.0.1.1")],
      [setZoneDenylist("172.16.0.0/255.240.0.0,10.0.1.1/24,")],
      [setZoneDenylist("0.0.0.0/0")],
      [setZoneDenylist("172.16.0.0/12 ")],
    ],
  },
  {
    name: "IPv6 entries in filter lists",
    since: "26.03",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      [setZoneOption("az1", 'ic-route-denylist="FD02::1/31,::/128"')],
      [setZoneOption("az1", 'ic-route-denylist="::/0"')],
      [
        "az1 set NB_Global . 'options:ic-route-denylist=\" \"'",
        setPortOption("az1", 1, 'ic-route-filter-adv="::/0"'),
      ],
      [setPortOption("az2", 2, 'ic-route-filter-learn="nonsense"')],
    ],
  },
  {
    name: "non-canonical boolean values",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      [setZoneOption("az1", "ic-route-adv=1")],
      [setZoneOption("az1", "ic-route-adv=tRUE"), setZoneOption("az2", "ic-route-learn=yes")],
      ["az1 set NB_Global . 'options:ic-route-adv=\"true \"'", setZoneOption("az2", "ic-route-learn=True")],
    ],
  },
  {
    name: "unusual route table names",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      [
        setPortOption("az1", 1, 'route_table=""'),
        "az1 --route-table=main lr-route-add lr1 172.18.0.0/16 10.0.1.9",
      ],
      [setPortOption("az1", 1, "route_table=main"), setPortOption("az2", 2, "route_table=main")],
      [
        "az2 --route-table=main lr-route-add lr2 172.18.0.0/16 10.0.2.9",
        "az2 --route-table=main lr-route-add lr2 172.16.0.0/16 10.0.2.9",
      ],
    ],
  },
  {
    name: "local IC-SB routes created or modified by another client",
    steps: [
      ...ATTACHED_TOPOLOGY,
      [
        ...["nonsense", "10.66.0.0/16", "10.0.1.0/24"].map(
          (prefix) =>
            `ic.sb create Route transit_switch=ts1 availability_zone={ic.sb Availability_Zone name=az1} ip_prefix="${prefix}" nexthop=169.254.100.1 origin=static`,
        ),
        "ic.sb create Route transit_switch=ts1 availability_zone={ic.sb Availability_Zone name=az1} ip_prefix=10.67.0.0/16 nexthop=nonsense origin=connected",
        "ic.sb create Route transit_switch=ts1 availability_zone={ic.sb Availability_Zone name=az1} ip_prefix=10.0.1.1/24 nexthop=169.254.100.1 origin=static route_table=blue",
      ],
      ["ic.sb set Route {ic.sb Route ip_prefix=10.0.1.1/24} origin=static"],
    ],
  },
];

const LEARNED = "{az2 Logical_Router_Static_Route ip_prefix=172.16.0.0/16}";
const learned: Omit<Scenario, "rule">[] = [
  {
    name: "unusual and invalid routes from another zone",
    steps: [
      ...ATTACHED_TOPOLOGY,
      CREATE_REMOTE_ZONE,
      [
        ...["10.90.0.1/16", "10.91.0.1", "nonsense", "", "169.254.3.0/24", "0.0.0.0/0", "10.0.0.0/0"].map(
          (prefix) => createRemoteRoute(`ip_prefix="${prefix}" ${REMOTE_NEXTHOP}`),
        ),
        ...["172.19.0.0/255.255.0.0", "10.99.0.0/016", "10.99.0.0/104", "10.0.2.1/24", "10.0.2.0/24"].map(
          (prefix) => createRemoteRoute(`ip_prefix="${prefix}" ${REMOTE_NEXTHOP}`),
        ),
        ...["169.254.100.0/24", "0.0.0.0/32", "fd92::/32"].map((prefix) =>
          createRemoteRoute(`ip_prefix="${prefix}" ${REMOTE_NEXTHOP}`),
        ),
        ...["10.92.0.0/16", "fe80::/64", "FD93::/32"].map((prefix) =>
          createRemoteRoute(`ip_prefix="${prefix}" ${REMOTE_NEXTHOP_V6}`),
        ),
        ...["FD00:1::9", "169.254.100.9/24", "169.254.100.9/32", "", "10.0.2.9"].map((nexthop, i) =>
          createRemoteRoute(`ip_prefix="10.10${i}.0.0/16" nexthop="${nexthop}" origin=connected`),
        ),
        createRemoteRoute(`ip_prefix="10.100.0.0/16" route_table=blue ${REMOTE_NEXTHOP}`),
      ],
      [setZoneOption("az2", "ic-route-learn-default=true")],
    ],
    differs: ["foreign-nexthop", "no-router-id"],
  },
  {
    name: "a next hop that is the router's own address",
    differs: ["no-router-id"],
    steps: [
      ...ATTACHED_TOPOLOGY,
      CREATE_REMOTE_ZONE,
      [createRemoteRoute('ip_prefix="10.101.0.0/16" nexthop="169.254.100.2" origin=connected')],
    ],
  },
  {
    name: "loopback and multicast prefixes",
    differs: ["no-router-id"],
    steps: [
      ...ATTACHED_TOPOLOGY,
      CREATE_REMOTE_ZONE,
      ["127.0.0.0/8", "224.0.0.0/4"].map((prefix) =>
        createRemoteRoute(`ip_prefix=${prefix} ${REMOTE_NEXTHOP}`),
      ),
    ],
  },
  {
    name: "a connected network for which the router has a static route",
    steps: [...ATTACHED_TOPOLOGY, rawRouteCommands("az2", "lr2", "ip_prefix=10.0.1.0/24 nexthop=10.0.2.9")],
  },
  {
    name: "a connected network for which the router has a dynamic route",
    since: "26.03",
    steps: [...ATTACHED_TOPOLOGY, dynamicRouteCommands("az2", 2, "ip_prefix=10.0.1.0/24 nexthop=10.0.2.77")],
  },
  {
    name: "an IPv4-mapped next hop",
    since: "26.03",
    steps: [
      ...ATTACHED_TOPOLOGY,
      CREATE_REMOTE_ZONE,
      [createRemoteRoute(`ip_prefix="10.98.0.0/16" nexthop="::ffff:169.254.100.9" origin=static`)],
    ],
  },
  {
    name: "unusual and invalid router IDs and tags",
    differs: ["no-router-id"],
    since: "25.03",
    steps: [
      ...ATTACHED_TOPOLOGY,
      CREATE_REMOTE_ZONE,
      [
        ...['""', "nonsense", "{az2 Logical_Router name=lr2}", "11111111-1111-1111-1111-111111111111"].map(
          (id, i) =>
            createRemoteRoute(`ip_prefix="10.9${i}.0.0/16" ${REMOTE_NEXTHOP} external_ids:lr-id=${id}`),
        ),
        ...['""', "x", "X"].map((tag, i) =>
          createRemoteRoute(`ip_prefix="10.8${i}.0.0/16" ${REMOTE_NEXTHOP} external_ids:ic-route-tag=${tag}`),
        ),
      ],
      [setPortOption("az1", 1, "ic-route-filter-tag=x"), setPortOption("az2", 2, 'ic-route-filter-tag=""')],
    ],
  },
  {
    name: "valid and invalid tag rules, with and without ic-route-filter-tag",
    since: "26.09",
    steps: [
      ...ATTACHED_TOPOLOGY,
      CREATE_REMOTE_ZONE,
      [
        ...["", "a", "A", "b", "a,b", "block:b"].map((tag, i) =>
          createRemoteRoute(
            `ip_prefix="10.8${i}.0.0/16" ${REMOTE_NEXTHOP} external_ids:ic-route-tag="${tag}"`,
          ),
        ),
        setPortOption("az2", 2, "ic-route-filter-tag=a"),
        'az1 set Logical_Router lr1 options:ic-route-learn-tag-rules="allow:b"',
      ],
      ...["allow:a,b", "block:,b", "allow:a,block:b", "ALLOW:a", "block:a,b", "allow:,", "allow:A"].map(
        (rules) => [1, 2].map((n) => setPortOption(`az${n}`, n, `ic-route-learn-tag-rules="${rules}"`)),
      ),
      [setPortOption("az1", 1, "ic-route-tag=A")],
      ["az2 remove Logical_Router_Port lr2-ts1 options ic-route-learn-tag-rules"],
    ],
  },
  {
    name: "local VIPs of several kinds",
    since: "26.03",
    steps: [
      ...ATTACHED_TOPOLOGY,
      [
        ...["172.30.0.0/24", "172.32.0.1/32", "fd30::/64"].map(
          (prefix) => `az1 lr-route-add lr1 ${prefix} ${prefix.startsWith("fd") ? "fd01:1::9" : "10.0.1.9"}`,
        ),
        ...rawRouteCommands("az1", "lr1", `ip_prefix="172.31.0.1/24" ${LOCAL_NEXTHOP}`),
      ],
      [
        "az2 lb-add lb3 [fd30::1]:80 [fd01:2::5]:80",
        "az2 lr-lb-add lr2 lb3",
        "az2 lb-add lb4 172.31.0.1 10.0.2.5",
        "az2 lb-add lb5 172.32.0.1:80 10.0.2.5:80",
      ],
      [
        "az2 create Load_Balancer_Group name=g load_balancer={az2 Load_Balancer name=lb4},{az2 Load_Balancer name=lb5}",
      ],
      ["az2 add Logical_Router lr2 load_balancer_group {az2 Load_Balancer_Group name=g}"],
      ["az2 remove Load_Balancer_Group g load_balancer {az2 Load_Balancer name=lb5}"],
      ['az2 set Load_Balancer lb3 \'vips={"172.30.0.200:80"="10.0.2.5:80"}\''],
    ],
  },
  {
    name: "local routes in another notation",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      rawRouteCommands(
        "az2",
        "lr2",
        'ip_prefix="172.16.0.1/16" nexthop=10.0.2.9',
        'ip_prefix="FD02::/32" nexthop="fd01:2::9"',
        'ip_prefix="172.16.0.0/16" nexthop=10.0.2.9 route_table=blue',
      ),
      rawRouteCommands("az2", "lr2", 'ip_prefix="172.16.0.0/16" nexthop=nonsense'),
      rawRouteCommands("az2", "lr2", 'ip_prefix="fd02::/32" nexthop="fd01:2::9" policy=src-ip'),
    ],
  },
  {
    name: "a learned route modified by another client",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      [
        `az2 set Logical_Router_Static_Route ${LEARNED} policy=src-ip output_port=lr2-ts1 options:x=y external_ids:x=y`,
      ],
      [`az2 set Logical_Router_Static_Route ${LEARNED} ip_prefix=172.17.0.0/16`],
      [`az2 set Logical_Router_Static_Route ${LEARNED} route_table=blue`],
      [`az2 set Logical_Router_Static_Route ${LEARNED} options:origin=connected`],
    ],
  },
  {
    name: "a learned route whose origin is modified by another client",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      [`az2 set Logical_Router_Static_Route ${LEARNED} external_ids:x=y`],
      [`az2 set Logical_Router_Static_Route ${LEARNED} options:origin=connected`],
    ],
  },
  {
    name: "a duplicate learned route",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      rawRouteCommands(
        "az2",
        "lr2",
        'ip_prefix="172.16.0.0/16" nexthop=169.254.100.1 external_ids:ic-learned-route={ic.sb Route ip_prefix=172.16.0.0/16} options:origin=static',
      ),
    ],
    differs: ["learned-twice"],
  },
  {
    name: "a wrong or missing ic-learned-route key",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      rawRouteCommands(
        "az2",
        "lr2",
        'ip_prefix="172.16.0.5/16" nexthop=169.254.100.1 external_ids:ic-learned-route={ic.sb Route ip_prefix=172.16.0.0/16}',
        'ip_prefix="172.99.0.0/16" nexthop=nonsense external_ids:ic-learned-route=22222222-1111-1111-1111-111111111112',
      ),
      [
        `az2 set Logical_Router_Static_Route ${LEARNED} external_ids:ic-learned-route=11111111-1111-1111-1111-111111111111`,
      ],
      [`az2 remove Logical_Router_Static_Route ${LEARNED} external_ids ic-learned-route`],
    ],
  },
];

export const UNUSUAL_ADVERTISED_ROUTE_SCENARIOS: readonly Scenario[] = advertised.map((scenario) => ({
  rule: "advertised routes with unusual values",
  ...scenario,
}));
export const UNUSUAL_LEARNED_ROUTE_SCENARIOS: readonly Scenario[] = learned.map((scenario) => ({
  rule: "learned routes with unusual values",
  ...scenario,
}));
