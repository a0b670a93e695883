/** Routes that one side keeps back, and what gets in the way of learned ones. */

import { uuidFor } from "../../../../../harness/memory/database.ts";
import type { Rooms } from "../worlds.ts";
import type { Case, Change } from "./changes.ts";
import { id, options } from "./changes.ts";

const all =
  (...changes: readonly Change[]): Change =>
  (rooms) => {
    for (const change of changes) change(rooms);
  };

const northd = (release: string) => options({ northd_internal_version: `${release}-21.7.0-82.0` });

const ofOther = (more: object) => (rooms: Rooms) =>
  rooms.set("az2.nb", "NB_Global", "az2", { options: more });

/** A static route of az1's router, besides the learned one. */
const ownRoute = (prefix: string, nexthop: string) => (rooms: Rooms) =>
  rooms
    .add("az1.nb", "Logical_Router_Static_Route", { _uuid: "own", ip_prefix: prefix, nexthop })
    .set("az1.nb", "Logical_Router", "lr1", { static_routes: ["10.0.2.1/24", "own"] });

const balancer = (rooms: Rooms) =>
  rooms
    .add("az1.nb", "Load_Balancer", { name: "web", vips: { "10.0.1.100:80": "10.0.1.5:80" } })
    .set("az1.nb", "Logical_Router", "lr1", { load_balancer: ["web"] });

/** Something that az1's router has learned by BGP. */
const byBgp = (prefix: string) => (rooms: Rooms) =>
  rooms.add("az1.sb", "Learned_Route", {
    datapath: "lr1",
    logical_port: "lr1-ts1",
    ip_prefix: prefix,
    nexthop: "10.0.1.9",
  });

const learnedAs = (origin: string) => (rooms: Rooms) =>
  rooms
    .set("ic.sb", "Route", "az2", { origin })
    .set("az1.nb", "Logical_Router_Static_Route", "10.0.2.1/24", { options: { origin } });

const otherTable = (rooms: Rooms) =>
  rooms.set("az1.nb", "Logical_Router_Port", "lr1-ls1", { options: { route_table: "blue" } });

const policies =
  (...rows: readonly (readonly [priority: number, match: string, action: string])[]) =>
  (rooms: Rooms) =>
    rooms
      .add(
        "az1.nb",
        "Logical_Router_Policy",
        ...rows.map(([priority, match, action]) => ({
          _uuid: String(priority),
          priority,
          match,
          action,
          nexthops: action === "reroute" ? ["10.0.1.9"] : [],
        })),
      )
      .set("az1.nb", "Logical_Router", "lr1", { policies: rows.map(([priority]) => String(priority)) });

/** A static route of az1 that it advertises, and that az2 has learned. */
const bounced = (nexthop: string) =>
  all(ownRoute("10.9.0.0/16", nexthop), (rooms) =>
    rooms
      .add("ic.sb", "Route", {
        _uuid: "more",
        transit_switch: "ts1",
        availability_zone: "az1",
        ip_prefix: "10.9.0.0/16",
        nexthop: "169.254.100.1",
        origin: "static",
        external_ids: {
          "lr-id": id("Logical_Router", "lr1"),
          "nb-id": id("Logical_Router_Static_Route", "own"),
        },
      })
      .add("az2.nb", "Logical_Router_Static_Route", {
        _uuid: "back",
        ip_prefix: "10.9.0.0/16",
        nexthop: "169.254.100.1",
        external_ids: { "ic-learned-route": uuidFor("icSb", "Route", "more") },
        options: { origin: "static" },
      })
      .set("az2.nb", "Logical_Router", "lr2", { static_routes: ["10.0.1.1/24", "back"] }),
  );

const translate = (database: "az1.nb" | "az2.nb", router: string, address: string) => (rooms: Rooms) =>
  rooms
    .add(database, "NAT", { _uuid: "nat", type: "snat", external_ip: address, logical_ip: "10.0.0.0/8" })
    .set(database, "Logical_Router", router, { nat: ["nat"] });

const balance = (vip: string) => (rooms: Rooms) =>
  rooms
    .add("az1.nb", "Load_Balancer", { name: "web", vips: { [vip]: "10.0.1.4:80" } })
    .set("az1.nb", "Logical_Router", "lr1", { load_balancer: ["web"] });

export const RIVAL_CASES: readonly Case[] = [
  [
    "IC0612",
    all(ownRoute("0.0.0.0/0", "10.0.1.9"), ofOther({ "ic-route-learn-default": "true" })),
    ["az1: ovn-nbctl set NB_Global . options:ic-route-adv-default=true ?"],
    ownRoute("0.0.0.0/0", "10.0.1.9"),
  ],
  [
    "IC0613",
    all(balancer, ofOther({ "ic-route-learn-lb": "true" })),
    ["az1: ovn-nbctl set NB_Global . options:ic-route-adv-lb=true ?"],
    balancer,
  ],
  [
    "IC0614",
    byBgp("10.0.2.0/24"),
    ["az1: ovn-nbctl set Logical_Router_Port lr1-ts1 options:ic-route-deny-learn=10.0.2.0/24 ?"],
    byBgp("10.0.2.0/25"),
  ],
  [
    "IC0614",
    all(options({ "ic-strict": "true" }), byBgp("10.0.2.0/24")),
    ["az1: ovn-nbctl set Logical_Router_Port lr1-ts1 options:ic-route-deny-learn=10.0.2.0/24 ?"],
    all(options({ "ic-strict": "true" }), byBgp("10.0.2.0/25")),
  ],
  [
    "IC0615",
    all(northd("26.03.1"), learnedAs("connected-dynamic")),
    [],
    all(northd("26.09.0"), learnedAs("connected-dynamic")),
  ],
  [
    "IC0616",
    // Blanks are nothing that matters.
    policies([100, "ip4.src==10.0.1.0/24", "reroute"], [90, "ip4.dst == 10.0.2.0/24", "allow"]),
    ["az1: ovn-nbctl lr-policy-add lr1 101 ip4.dst == 10.0.2.0/24 allow ?"],
    policies(
      [100, "ip4.src == 10.0.1.0/24", "reroute"],
      [110, "ip4.dst == {10.0.0.0/8, 11.0.0.0/8}", "allow"],
      [120, 'inport == "lr1-ls1" || ip4', "drop"],
      [130, "ip4 && ip4.dst == 10.0.2.128/25", "drop"],
    ),
  ],
  [
    "IC0617",
    all(northd("23.03.1"), learnedAs("static"), otherTable),
    ["az1: ovn-nbctl remove Logical_Router_Port lr1-ls1 options route_table ?"],
    // What is connected elsewhere is in all tables.
    all(northd("23.03.1"), otherTable),
  ],
  [
    "IC0618",
    all(northd("25.03.1"), ownRoute("10.0.2.0/24", "10.0.1.9")),
    ["az1: ovn-nbctl set Logical_Router_Port lr1-ts1 options:ic-route-deny-learn=10.0.2.0/24"],
    all(northd("24.09.1"), ownRoute("10.0.2.0/24", "10.0.1.9")),
  ],
  [
    "IC0619",
    bounced("169.254.100.2"),
    ["az1: ovn-nbctl set Logical_Router_Port lr1-ts1 options:ic-route-deny-adv=10.9.0.0/16"],
    bounced("10.0.1.9"),
  ],
  [
    "IC0620",
    ownRoute("10.9.0.0/16", "169.254.100.9"),
    [
      `az1: ovn-nbctl set Logical_Router_Static_Route ${id("Logical_Router_Static_Route", "own")} nexthop=ADDRESS ?`,
    ],
    // Another zone's router answers for its load balancer.
    all(ownRoute("10.9.0.0/16", "169.254.100.9"), (rooms) =>
      rooms
        .add("az2.nb", "Load_Balancer", { name: "web", vips: { "169.254.100.9:80": "10.0.2.5:80" } })
        .set("az2.nb", "Logical_Router", "lr2", { load_balancer: ["web"] }),
    ),
  ],
  [
    "IC0621",
    (rooms) => translate("az2.nb", "lr2", "203.0.113.5")(translate("az1.nb", "lr1", "203.0.113.5")(rooms)),
    [],
    (rooms) => translate("az2.nb", "lr2", "203.0.113.6")(translate("az1.nb", "lr1", "203.0.113.5")(rooms)),
  ],
  ["IC0622", balance("10.0.2.50:80"), [], balance("10.0.3.50:80")],
];
