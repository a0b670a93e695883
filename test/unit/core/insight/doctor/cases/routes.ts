/** Routes, and what keeps them out. */

import { uuidFor } from "../../../../../harness/memory/database.ts";
import type { Rooms } from "../worlds.ts";
import type { Case } from "./changes.ts";
import { id, ofPort, options } from "./changes.ts";

/** Another route that az2 advertises. */
const advertise =
  (prefix: string, more: object = {}) =>
  (rooms: Rooms) =>
    rooms.add("ic.sb", "Route", {
      _uuid: "more",
      transit_switch: "ts1",
      availability_zone: "az2",
      ip_prefix: prefix,
      nexthop: "169.254.100.2",
      origin: "static",
      ...more,
    });

const addRoute = (rooms: Rooms, route: object) =>
  rooms
    .add("az1.nb", "Logical_Router_Static_Route", { _uuid: "own", ...route })
    .set("az1.nb", "Logical_Router", "lr1", { static_routes: ["10.0.2.1/24", "own"] });

const ownRoute = (prefix: string) => (rooms: Rooms) =>
  addRoute(rooms, { ip_prefix: prefix, nexthop: "10.0.1.9" });

/** One that az1 has learned besides. */
const learned = (prefix: string, origin: string) => (rooms: Rooms) =>
  addRoute(advertise(prefix, { origin })(rooms), {
    ip_prefix: prefix,
    nexthop: "169.254.100.2",
    external_ids: { "ic-learned-route": uuidFor("icSb", "Route", "more") },
    options: { origin },
  });

export const ROUTE_CASES: readonly Case[] = [
  [
    "IC0501",
    ofPort({ "ic-route-deny-learn": "10.9.0.0/16,10.8.0.0/99" }),
    [`az1: ovn-nbctl set Logical_Router_Port lr1-ts1 options:ic-route-deny-learn="10.9.0.0/16,PREFIX" ?`],
    ofPort({ "ic-route-deny-learn": "10.9.0.0/16,,10.8.0.0/16" }),
  ],
  [
    "IC0502",
    ofPort({ "ic-route-filter-learn": "10.0.0.0/88" }),
    [`az1: ovn-nbctl set Logical_Router_Port lr1-ts1 options:ic-route-filter-learn=PREFIX ?`],
    ofPort({ "ic-route-filter-learn": "," }),
  ],
  [
    "IC0503",
    (rooms) => {
      ofPort({ "ic-route-filter-adv": "10.0.0.0/8" })(rooms);
      rooms.set("az1.nb", "Logical_Router_Port", "lr1-ls1", { networks: ["10.0.1.1/24", "fd01::1/64"] });
    },
    [`az1: ovn-nbctl set Logical_Router_Port lr1-ts1 options:ic-route-filter-adv="10.0.0.0/8,::/0"`],
    ofPort({ "ic-route-filter-adv": "10.0.0.0/8" }),
  ],
  [
    "IC0504",
    options({ "ic-route-denylist": "192.168.0.0/16" }),
    ["az1: ovn-nbctl remove NB_Global . options ic-route-denylist ?"],
    options({ "ic-route-denylist": "10.0.0.0/8" }),
  ],
  [
    "IC0505",
    options({ "ic-route-denylist": "10.0.0.0/8", "ic-route-blacklist": "10.0.0.0/8, 10.9.0.0/16" }),
    [
      `az1: ovn-nbctl set NB_Global . options:ic-route-denylist="10.0.0.0/8,10.9.0.0/16"`,
      "az1: ovn-nbctl remove NB_Global . options ic-route-blacklist",
    ],
    options({ "ic-route-denylist": "", "ic-route-blacklist": "10.9.0.0/16" }),
  ],
  [
    "IC0506",
    options({ "ic-max-routes": "many" }),
    ["az1: ovn-nbctl remove NB_Global . options ic-max-routes"],
    options({ "ic-max-routes": "1000" }),
  ],
  [
    "IC0507",
    ofPort({ "ic-route-deny-learn": "10.9.0.0/16,10.0.1.0/2" }),
    [
      `az1: ovn-nbctl set Logical_Router_Port lr1-ts1 options:ic-route-deny-learn="10.9.0.0/16,10.0.1.0/24" ?`,
    ],
    ofPort({ "ic-route-deny-learn": "10.9.0.0/16,10.0.1.1/24,fd00::1/64" }),
  ],
  [
    "IC0508",
    (rooms) =>
      options({ "ic-route-denylist": "10.0.2.0/23,172.16.0.0/12" })(
        rooms
          .drop("az1.nb", "Logical_Router_Static_Route")
          .set("az1.nb", "Logical_Router", "lr1", { static_routes: [] }),
      ),
    ["az1: ovn-nbctl set NB_Global . options:ic-route-denylist=172.16.0.0/12 ?"],
    options({ "ic-route-denylist": "10.0.2.0/23,172.16.0.0/12" }),
  ],
  [
    "IC0509",
    ofPort({ "ic-route-denny-learn": "10.9.0.0/16" }),
    [
      "az1: ovn-nbctl set Logical_Router_Port lr1-ts1 options:ic-route-deny-learn=10.9.0.0/16 ?",
      "az1: ovn-nbctl remove Logical_Router_Port lr1-ts1 options ic-route-denny-learn ?",
    ],
    ofPort({ "ic-route-deny-learn": "10.9.0.0/16" }),
  ],
  [
    "IC0509",
    options({ ic_route_learn: "true" }),
    [
      "az1: ovn-nbctl set NB_Global . options:ic-route-learn=true ?",
      "az1: ovn-nbctl remove NB_Global . options ic_route_learn ?",
    ],
    options({ ic_other: "true" }),
  ],
  [
    "IC0510",
    options({ "ic-route-adv": "ture" }),
    ["az1: ovn-nbctl set NB_Global . options:ic-route-adv=true ?"],
    options({ "ic-route-adv": "No" }),
  ],
  [
    "IC0601",
    options({ "ic-route-adv": "no" }),
    ["az1: ovn-nbctl set NB_Global . options:ic-route-adv=true ?"],
    options({ "ic-route-adv": "TRUE" }),
  ],
  [
    "IC0602",
    options({ "ic-route-learn": undefined }),
    ["az1: ovn-nbctl set NB_Global . options:ic-route-learn=true ?"],
    options({ "ic-route-learn": "True" }),
  ],
  [
    "IC0603",
    advertise("0.0.0.0/0"),
    ["az1: ovn-nbctl set NB_Global . options:ic-route-learn-default=true ?"],
    (rooms) => options({ "ic-route-learn-default": "true" })(advertise("0.0.0.0/0")(rooms)),
  ],
  [
    "IC0604",
    advertise("10.0.2.100/32", { origin: "loadbalancer" }),
    ["az1: ovn-nbctl set NB_Global . options:ic-route-learn-lb=true ?"],
    advertise("10.0.2.100/32"),
  ],
  [
    "IC0605",
    (rooms) =>
      rooms.set("az1.nb", "Logical_Router_Port", "lr1-ls1", { networks: ["10.0.1.1/24", "fd01::1/64"] }),
    ["az1: ovn-nbctl add Logical_Router_Port lr1-ts1 networks ADDRESS ?"],
    // Link-local networks are nobody else's business, and what the port has is about to be written.
    (rooms) =>
      rooms
        .set("az1.nb", "Logical_Router_Port", "lr1-ls1", { networks: ["10.0.1.1/24", "fe80::1/64"] })
        .set("ic.sb", "Port_Binding", "ts1-az1", { address: "" }),
  ],
  [
    "IC0606",
    ownRoute("10.0.2.1/24"),
    [`az1: ovn-nbctl remove Logical_Router lr1 static_routes ${id("Logical_Router_Static_Route", "own")} ?`],
    ownRoute("10.0.2.0/24"),
  ],
  [
    "IC0606",
    (rooms) => ownRoute("10.0.2.0/24")(options({ "ic-strict": "true" })(rooms)),
    [`az1: ovn-nbctl remove Logical_Router lr1 static_routes ${id("Logical_Router_Static_Route", "own")} ?`],
    ownRoute("10.0.2.0/25"),
  ],
  [
    "IC0607",
    ownRoute("10.0.300.0/24"),
    [`az1: ovn-nbctl remove Logical_Router lr1 static_routes ${id("Logical_Router_Static_Route", "own")}`],
    ownRoute("10.0.30.0/255.255.255.0"),
  ],
  ["IC0608", advertise("10.0.1.0/24"), [], advertise("10.0.1.0/25")],
  ["IC0609", advertise("10.0.1.128/25"), [], advertise("10.0.3.128/25")],
  [
    "IC0610",
    learned("10.0.1.128/25", "static"),
    [`az1: ovn-nbctl set Logical_Router_Port lr1-ts1 options:ic-route-deny-learn=10.0.1.128/25`],
    // The more specific one wins, and that is the connected one.
    learned("10.0.0.0/16", "static"),
  ],
  [
    "IC0610",
    learned("10.0.1.0/24", "connected"),
    [`az1: ovn-nbctl set Logical_Router_Port lr1-ts1 options:ic-route-deny-learn=10.0.1.0/24`],
    // northd prefers the port that is connected.
    learned("10.0.1.0/24", "static"),
  ],
  [
    "IC0611",
    (rooms) =>
      learned(
        "10.0.2.0/24",
        "connected",
      )(options({ northd_internal_version: "25.03.1-20.37.0-80.1" })(rooms)),
    [],
    (rooms) =>
      learned(
        "10.0.2.0/24",
        "connected",
      )(options({ northd_internal_version: "24.09.2-20.37.0-80.1" })(rooms)),
  ],
];
