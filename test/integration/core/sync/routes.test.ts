import { describe, expect, it } from "vitest";
import type { Diagnostic } from "#core/model/diagnostics/diagnostic";
import { planFullPass } from "#core/sync/plan/full-pass";
import { RECONCILERS } from "#core/sync/reconcilers/registry";
import { joinCtlCommands } from "#test/harness/command-line";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import {
  listAdvertisedRoutes,
  listLearnedRoutes,
  selectRows,
  startTwoZones,
} from "#test/harness/zones/zones";

type TwoZones = Awaited<ReturnType<typeof startTwoZones>>;

/** For each route that a zone rejects, returns the reason and the option that caused the rejection. */
function listRejectionReasons(zone: TwoZones["az1"]): string[] {
  const notes: Diagnostic[] = [];
  planFullPass(zone.view, RECONCILERS, { explain: (diagnostic) => notes.push(diagnostic) });
  const routes = notes.filter(({ subject }) => /Route|Port/.test(subject.table));
  for (const diagnostic of routes)
    expect(diagnostic.decidedBy?.uuid ?? "", JSON.stringify(diagnostic)).toMatch(/-/);
  return routes.map(({ reason, decidedBy }) => [reason, decidedBy?.option].filter(Boolean).join(" ")).sort();
}

const CONNECTED = "10.0.1.1/24 169.254.100.1 connected";

/**
 * Test cases: a title, the commands that configure az1, the routes that az1 advertises, and the reasons for
 * rejected routes.
 */
const ADVERTISE_CASES: [string, string[][], string[], string[]][] = [
  ["only a connected network", [], [CONNECTED], []],
  [
    "a static route",
    [["lr-route-add", "lr1", "172.16.0.0/16", "10.0.1.9"]],
    [CONNECTED, "172.16.0.0/16 169.254.100.1 static"],
    [],
  ],
  [
    "a host route",
    [["lr-route-add", "lr1", "172.16.0.7", "10.0.1.9"]],
    [CONNECTED, "172.16.0.7/32 169.254.100.1 static"],
    [],
  ],
  [
    "a default route",
    [["lr-route-add", "lr1", "0.0.0.0/0", "10.0.1.9"]],
    [CONNECTED],
    ["default-route-not-allowed ic-route-adv-default"],
  ],
  [
    "a default route that is allowed",
    [
      ["lr-route-add", "lr1", "0.0.0.0/0", "10.0.1.9"],
      ["set", "NB_Global", ".", "options:ic-route-adv-default=TRUE"],
    ],
    ["0.0.0.0/0 169.254.100.1 static", CONNECTED],
    [],
  ],
  [
    "a route with the src-ip policy",
    [["--policy=src-ip", "lr-route-add", "lr1", "172.16.0.0/16", "10.0.1.9"]],
    [CONNECTED],
    ["source-policy"],
  ],
  [
    "a route in another route table",
    [["--route-table=t1", "lr-route-add", "lr1", "172.16.0.0/16", "10.0.1.9"]],
    [CONNECTED],
    ["route-table-mismatch route_table"],
  ],
  [
    "an IPv6 route when the transit port has no IPv6 address",
    [["lr-route-add", "lr1", "fd01::/64", "fd00::9"]],
    [CONNECTED],
    ["no-ipv6-address-on-port"],
  ],
  [
    "a link-local prefix",
    [["lr-route-add", "lr1", "169.254.7.0/24", "10.0.1.9"]],
    [CONNECTED],
    ["link-local-prefix"],
  ],
  [
    "a link-local next hop",
    [["lr-route-add", "lr1", "fd01::/64", "fe80::9"]],
    [CONNECTED],
    ["link-local-nexthop"],
  ],
  [
    "a route with an output port and no next hop",
    [["lr-route-add", "lr1", "172.16.0.0/16", "lr1-ts1"]],
    [CONNECTED],
    ["no-nexthop"],
  ],
  [
    "the global deny list",
    [["set", "NB_Global", ".", 'options:ic-route-blacklist="10.0.0.0/8"']],
    [],
    ["deny-list ic-route-blacklist", "deny-list ic-route-blacklist"],
  ],
  [
    "ic-route-denylist takes precedence over ic-route-blacklist",
    [
      [
        "set",
        "NB_Global",
        ".",
        'options:ic-route-blacklist="10.0.0.0/8"',
        'options:ic-route-denylist="11.0.0.0/8, bad"',
      ],
    ],
    [CONNECTED],
    [],
  ],
  [
    "a deny list on the port",
    [["set", "Logical_Router_Port", "lr1-ts1", "options:ic-route-deny-adv=10.0.1.0/24"]],
    [],
    ["deny-list ic-route-deny-adv"],
  ],
  [
    "an allow list on the router",
    [
      ["set", "Logical_Router", "lr1", "options:ic-route-filter-adv=172.16.0.0/12"],
      ["lr-route-add", "lr1", "172.16.0.0/16", "10.0.1.9"],
    ],
    ["172.16.0.0/16 169.254.100.1 static"],
    ["allow-list ic-route-filter-adv"],
  ],
  [
    "an allow list with only invalid entries",
    [["set", "Logical_Router", "lr1", "options:ic-route-filter-adv=x"]],
    [],
    ["allow-list ic-route-filter-adv"],
  ],
  [
    "a route with an invalid prefix",
    [
      [
        "--id=@bad",
        "create",
        "Logical_Router_Static_Route",
        "ip_prefix=some",
        "nexthop=10.0.1.9",
        "--",
        "add",
        "Logical_Router",
        "lr1",
        "static_routes",
        "@bad",
      ],
    ],
    [CONNECTED],
    ["invalid-prefix"],
  ],
  [
    "advertising disabled",
    [["set", "NB_Global", ".", "options:ic-route-adv=false"]],
    [],
    ["advertising-off ic-route-adv"],
  ],
];

describe("advertised routes", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it.each(ADVERTISE_CASES)("%s", async (_name, steps, expected, dropped) => {
    const zones = await startTwoZones();
    for (const step of steps) await zones.nbctl("az1", ...step);
    await zones.settled();
    expect(await listAdvertisedRoutes(zones.sandbox, "az1")).toEqual(expected);
    expect(listRejectionReasons(zones.az1)).toEqual(dropped);
  });

  it("record their origin and carry the port's tag", async () => {
    const { sandbox, settled, nbctl } = await startTwoZones();
    await nbctl("az1", "set", "Logical_Router_Port", "lr1-ts1", "options:ic-route-tag=blue");
    await settled();
    const ports = await selectRows(sandbox, "az1.nb", "Logical_Router_Port", "name,_uuid");
    const [router] = await selectRows(sandbox, "az1.nb", "Logical_Router", "_uuid");
    const routes = await selectRows(sandbox, "ic.sb", "Route", "ip_prefix,external_ids");
    expect(routes[0]?.[1]).toEqual({
      "ic-route-tag": "blue",
      "lr-id": router?.[0],
      "nb-id": ports.find(([name]) => name === "lr1-ls1")?.[1],
    });
    await nbctl("az1", "remove", "Logical_Router_Port", "lr1-ts1", "options", "ic-route-tag");
    await settled();
    expect(
      (await selectRows(sandbox, "ic.sb", "Route", "ip_prefix,external_ids"))[0]?.[1],
    ).not.toHaveProperty("ic-route-tag");
  });

  it("are deleted if unparsable or orphaned, unless another zone owns them", async () => {
    const { sandbox, settled } = await startTwoZones();
    const zones = await selectRows(sandbox, "ic.sb", "Availability_Zone", "name,_uuid");
    const uuid = String(zones.find(([name]) => name === "az1")?.[1]);
    // The third route's next hop differs from the port's address, and the fourth route is on a transit switch
    // that does not exist.
    for (const [prefix, nexthop, transitSwitch] of [
      ["nonsense", "1.2.3.4", "ts1"],
      ["10.77.0.0/16", "1.2.3.4", "ts1"],
      ["10.0.1.1/24", "169.254.100.9", "ts1"],
      ["10.0.1.1/24", "169.254.100.1", "ts9"],
    ]) {
      await sandbox.run("ovn-ic-sbctl", [
        "create",
        "Route",
        `availability_zone=${uuid}`,
        `transit_switch=${transitSwitch}`,
        `ip_prefix=${prefix}`,
        `nexthop=${nexthop}`,
        "origin=static",
      ]);
    }
    await sandbox.run("ovn-ic-sbctl", [
      "--id=@z",
      "create",
      "Availability_Zone",
      "name=az3",
      "--",
      "create",
      "Route",
      "availability_zone=@z",
      "transit_switch=ts1",
      "ip_prefix=nonsense",
      "nexthop=1.2.3.4",
      "origin=static",
    ]);
    await settled();
    expect(await listAdvertisedRoutes(sandbox)).toEqual([
      CONNECTED,
      "10.0.2.1/24 169.254.100.2 connected",
      "nonsense 1.2.3.4 static",
    ]);
  });

  it("use each transit port of the router, which learns each route once", async () => {
    const { sandbox, settled, nbctl } = await startTwoZones();
    await nbctl(
      "az1",
      ...joinCtlCommands(
        "lrp-add lr1 lr1-ts1b aa:aa:aa:aa:1b:01 169.254.100.11/24",
        "lsp-add ts1 ts1b-az1",
        "set Logical_Switch_Port ts1b-az1 type=router addresses=router options:router-port=lr1-ts1b",
      ),
    );
    await settled();
    expect((await listLearnedRoutes(sandbox, "az2")).sort()).toEqual([
      "10.0.1.1/24 169.254.100.1",
      "10.0.1.1/24 169.254.100.11",
    ]);
    expect(await listLearnedRoutes(sandbox, "az1")).toEqual(["10.0.2.1/24 169.254.100.2"]);
  });

  it("follow the address of the port", async () => {
    const { sandbox, settled, nbctl } = await startTwoZones();
    await nbctl(
      "az1",
      "set",
      "Logical_Router_Port",
      "lr1-ts1",
      'networks=["169.254.100.11/24","fd99::11/64"]',
    );
    await nbctl("az1", "lr-route-add", "lr1", "fd01::/64", "fd00::9");
    await settled();
    expect(await listAdvertisedRoutes(sandbox, "az1")).toEqual([
      "10.0.1.1/24 169.254.100.11 connected",
      "fd01::/64 fd99::11 static",
    ]);
    expect(await listLearnedRoutes(sandbox, "az2")).toEqual(["10.0.1.1/24 169.254.100.11"]);
  });
});

/**
 * The two routes that az1 advertises in the learning tests. Each case configures az2 and lists which of the
 * routes az2 learns.
 */
const BOTH_ROUTES = ["10.0.1.1/24 169.254.100.1", "172.16.0.0/16 169.254.100.1"];
const LEARN_CASES: [string, string[][], string[], string[]][] = [
  ["all routes are learned by default", [], BOTH_ROUTES, []],
  [
    "no routes are learned when learning is disabled",
    [["remove", "NB_Global", ".", "options", "ic-route-learn"]],
    [],
    ["learning-off ic-route-learn", "learning-off ic-route-learn"],
  ],
  [
    "routes on the port's deny list are not learned",
    [["set", "Logical_Router_Port", "lr1-ts1", "options:ic-route-deny-learn=172.16.0.0/12"]],
    BOTH_ROUTES.slice(0, 1),
    ["deny-list ic-route-deny-learn"],
  ],
  [
    "only routes on the router's allow list are learned",
    [["set", "Logical_Router", "lr1", "options:ic-route-filter-learn=172.16.0.0/12"]],
    BOTH_ROUTES.slice(1),
    ["allow-list ic-route-filter-learn"],
  ],
  [
    "a prefix with a local static route is not learned",
    [["lr-route-add", "lr1", "172.16.0.0/16", "10.0.2.9"]],
    BOTH_ROUTES.slice(0, 1),
    ["own-static-route-wins"],
  ],
  [
    "a disabled router learns no routes",
    [["set", "Logical_Router", "lr1", "enabled=false"]],
    [],
    ["router-disabled", "router-disabled", "router-disabled"],
  ],
  [
    "routes with a next hop outside the port's network are not learned",
    [["set", "Logical_Router_Port", "lr1-ts1", "networks=169.254.200.2/24"]],
    [],
    ["nexthop-not-on-network", "nexthop-not-on-network"],
  ],
];

describe("learned routes", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it.each(LEARN_CASES)("%s", async (_name, steps, expected, dropped) => {
    const zones = await startTwoZones();
    await zones.nbctl("az1", "lr-route-add", "lr1", "172.16.0.0/16", "10.0.1.9");
    for (const step of steps) await zones.nbctl("az2", ...step);
    await zones.settled();
    expect(await listLearnedRoutes(zones.sandbox, "az2")).toEqual(expected);
    expect(listRejectionReasons(zones.az2)).toEqual(dropped);
    for (const step of steps) {
      const [verb, , , option] = step;
      if (verb === "lr-route-add")
        await zones.nbctl("az2", "lr-route-del", "lr1", "172.16.0.0/16", "10.0.2.9");
      else if (option?.startsWith("options:"))
        await zones.nbctl("az2", "clear", ...step.slice(1, 3), "options");
      else if (option?.startsWith("enabled"))
        await zones.nbctl("az2", "clear", ...step.slice(1, 3), "enabled");
      else if (option === "options")
        await zones.nbctl("az2", "set", "NB_Global", ".", "options:ic-route-learn=true");
      else await zones.nbctl("az2", "set", ...step.slice(1, 3), "networks=169.254.100.2/24");
    }
    await zones.settled();
    expect(await listLearnedRoutes(zones.sandbox, "az2")).toEqual(BOTH_ROUTES);
  });

  it("reference their source route and are updated in place when it is recreated", async () => {
    const { sandbox, settled, az1, az2 } = await startTwoZones();
    const learned = async () => {
      const all = await selectRows(
        sandbox,
        "az2.nb",
        "Logical_Router_Static_Route",
        "_uuid,external_ids,options",
      );
      return all[0] ?? [];
    };
    const source = async () => (await selectRows(sandbox, "ic.sb", "Route", "ip_prefix,_uuid"))[0]?.[1];
    const before = await learned();
    expect(before.slice(1)).toEqual([{ "ic-learned-route": await source() }, { origin: "connected" }]);
    const zone = String((await selectRows(sandbox, "ic.sb", "Availability_Zone", "name,_uuid"))[0]?.[1]);
    await sandbox.run("ovn-ic-sbctl", [
      "destroy",
      "Route",
      String(await source()),
      "--",
      "create",
      "Route",
      `availability_zone=${zone}`,
      "transit_switch=ts1",
      "ip_prefix=10.0.1.1/24",
      "nexthop=169.254.100.1",
      "origin=connected",
    ]);
    await settled();
    expect(az1.scheduler.problems).toEqual([]);
    const after = await learned();
    expect(after[0]).toBe(before[0]);
    expect(after[1]).toEqual({ "ic-learned-route": await source() });
    expect(az2.scheduler.problems).toEqual([]);
  });

  it("are restored after external changes and keep unrelated keys", async () => {
    const { sandbox, settled, nbctl } = await startTwoZones();
    await nbctl("az2", "lr-route-del", "lr1", "10.0.1.1/24");
    await settled();
    expect(await listLearnedRoutes(sandbox, "az2")).toEqual(BOTH_ROUTES.slice(0, 1));
    const [uuid] = (await selectRows(sandbox, "az2.nb", "Logical_Router_Static_Route", "_uuid")).flat();
    await nbctl(
      "az2",
      "set",
      "Logical_Router_Static_Route",
      String(uuid),
      "external_ids:mine=1",
      "ip_prefix=10.99.0.0/16",
    );
    await settled();
    expect(await listLearnedRoutes(sandbox, "az2")).toEqual(BOTH_ROUTES.slice(0, 1));
  });
});
