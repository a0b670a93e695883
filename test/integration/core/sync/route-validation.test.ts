import { describe, expect, it } from "vitest";
import { icSb } from "#core/schema/ic-sb";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import {
  createFakeRemoteZone,
  listRejectionReasons,
  listWarnings,
} from "#test/harness/zones/fake-remote-zone";
import {
  createTestController,
  listLearnedRoutes,
  selectRows,
  settle,
  startTwoZones,
  writeDatabase,
} from "#test/harness/zones/zones";

/** Routes that az1 learns from az2 in every test. */
const ROUTE_FROM_AZ2 = "10.0.2.1/24 169.254.100.2";

const STRICT_ON = ["set", "NB_Global", ".", "options:ic-strict=true"];
const STRICT_OFF = ["remove", "NB_Global", ".", "options", "ic-strict"];

/**
 * Test cases. Each case has a remote route, the options to set in az1, and the reason why the route is
 * rejected.
 */
const REJECTED_ROUTE_CASES: [
  string,
  { route: string[]; steps: string[][]; reason: string; undo?: string[][] },
][] = [
  [
    "the loopback range",
    { route: ["127.0.0.0/8"], steps: [STRICT_ON], undo: [STRICT_OFF], reason: "loopback-prefix" },
  ],
  [
    "a loopback subnet",
    { route: ["127.5.0.0/16"], steps: [STRICT_ON], undo: [STRICT_OFF], reason: "loopback-prefix" },
  ],
  [
    "the multicast range",
    { route: ["224.0.0.0/4"], steps: [STRICT_ON], undo: [STRICT_OFF], reason: "multicast-prefix" },
  ],
  [
    "a multicast subnet",
    { route: ["239.1.0.0/16"], steps: [STRICT_ON], undo: [STRICT_OFF], reason: "multicast-prefix" },
  ],
  [
    "a next hop that is the router's own address",
    {
      route: ["10.9.0.0/16", "169.254.100.1"],
      steps: [STRICT_ON],
      undo: [STRICT_OFF],
      reason: "nexthop-is-own-address",
    },
  ],
  [
    "a next hop that is not a plain address",
    {
      route: ["10.9.0.0/16", "169.254.100.9/24"],
      steps: [STRICT_ON],
      undo: [STRICT_OFF],
      reason: "invalid-nexthop",
    },
  ],
  [
    "a malformed prefix length while an unrelated prefix is denied",
    {
      route: ["10.9.0.0/+16"],
      steps: [["set", "NB_Global", ".", "options:ic-route-deny-learn=192.0.2.0/24"]],
      undo: [["remove", "NB_Global", ".", "options", "ic-route-deny-learn"]],
      reason: "invalid-prefix",
    },
  ],
  [
    "a local route in another notation",
    {
      route: ["10.050.0.0/16"],
      steps: [["--may-exist", "lr-route-add", "lr1", "10.50.0.0/16", "10.0.1.9"], STRICT_ON],
      reason: "own-static-route-wins",
      undo: [STRICT_OFF],
    },
  ],
  [
    "a local route with host bits",
    {
      route: ["10.50.3.1/16"],
      steps: [["--may-exist", "lr-route-add", "lr1", "10.50.0.0/16", "10.0.1.9"], STRICT_ON],
      reason: "own-static-route-wins",
      undo: [STRICT_OFF],
    },
  ],
  [
    "a local route with a dotted mask",
    {
      route: ["10.50.0.0/255.255.0.0"],
      steps: [["--may-exist", "lr-route-add", "lr1", "10.50.0.0/16", "10.0.1.9"], STRICT_ON],
      reason: "own-static-route-wins",
      undo: [STRICT_OFF],
    },
  ],
  [
    "a static route with the same prefix string",
    {
      route: ["10.51.0.0/16"],
      steps: [["--ecmp", "lr-route-add", "lr1", "10.51.0.0/16", "10.0.1.9"]],
      reason: "own-static-route-wins",
      undo: [["lr-route-del", "lr1", "10.51.0.0/16"]],
    },
  ],
  [
    "a prefix on the learn-only deny list",
    {
      route: ["10.9.0.0/16"],
      steps: [["set", "NB_Global", ".", "options:ic-route-deny-learn=10.9.0.0/16"]],
      reason: "deny-list ic-route-deny-learn",
      undo: [["remove", "NB_Global", ".", "options", "ic-route-deny-learn"]],
    },
  ],
  [
    "a subnet of a connected network",
    {
      route: ["10.0.1.64/26"],
      steps: [["set", "NB_Global", ".", "options:ic-route-learn-protect-connected=true"]],
      reason: "overlaps-connected-network ic-route-learn-protect-connected",
      undo: [["remove", "NB_Global", ".", "options", "ic-route-learn-protect-connected"]],
    },
  ],
  [
    "a supernet of a connected network",
    {
      route: ["10.0.0.0/23"],
      steps: [["set", "Logical_Router", "lr1", "options:ic-route-learn-protect-connected=true"]],
      reason: "overlaps-connected-network ic-route-learn-protect-connected",
      undo: [["set", "Logical_Router", "lr1", "options:ic-route-learn-protect-connected=false"]],
    },
  ],
  [
    "a subnet of a network that is connected later",
    {
      route: ["10.9.1.0/24"],
      steps: [
        ["set", "Logical_Router", "lr1", "options:ic-route-learn-protect-connected=true"],
        ["lrp-add", "lr1", "lr1-new", "aa:aa:aa:aa:01:77", "10.9.0.1/16"],
      ],
      reason: "overlaps-connected-network ic-route-learn-protect-connected",
      undo: [["lrp-del", "lr1-new"]],
    },
  ],
  [
    "a next hop that is not a port of the advertising zone",
    {
      route: ["10.9.0.0/16", "169.254.100.2"],
      steps: [["set", "Logical_Router_Port", "lr1-ts1", "options:ic-route-learn-check-nexthop=true"]],
      reason: "nexthop-zone-mismatch ic-route-learn-check-nexthop",
      undo: [["clear", "Logical_Router_Port", "lr1-ts1", "options"]],
    },
  ],
  [
    "a prefix that is too short",
    {
      route: ["11.0.0.0/8"],
      steps: [["set", "NB_Global", ".", "options:ic-route-learn-min-plen=9"]],
      reason: "prefix-too-short ic-route-learn-min-plen",
      undo: [["set", "NB_Global", ".", "options:ic-route-learn-min-plen=8"]],
    },
  ],
];

describe("route validation", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it("reports why a route is rejected and learns it once it is allowed", async () => {
    const { sandbox, az1, settled, nbctl } = await startTwoZones();
    const az9 = await createFakeRemoteZone(sandbox);
    const perform = async (steps: readonly string[][]) => {
      for (const step of steps) await nbctl("az1", ...step);
      await settled();
    };
    for (const [name, { route, steps, reason, undo = [] }] of REJECTED_ROUTE_CASES) {
      const [prefix = "", ...nexthop] = route;
      await az9.route(prefix, ...nexthop);
      await perform(steps);
      expect(await listLearnedRoutes(sandbox, "az1"), name).toEqual([ROUTE_FROM_AZ2]);
      expect(listRejectionReasons(az1), name).toEqual([reason]);
      if (undo.length > 0) {
        await perform(undo);
        expect(await listLearnedRoutes(sandbox, "az1"), name).toHaveLength(2);
        // A route that is already learned is removed when the validation is enabled.
        await perform(steps);
        expect(await listLearnedRoutes(sandbox, "az1"), name).toEqual([ROUTE_FROM_AZ2]);
      }
      await az9.deleteRow("Route", "ip_prefix", prefix);
      await perform(undo);
    }
  });

  it("rejects a next hop until the zone has a port with that address", async () => {
    const { sandbox, settled, nbctl } = await startTwoZones();
    await nbctl("az1", "set", "NB_Global", ".", "options:ic-route-learn-check-nexthop=true");
    const az9 = await createFakeRemoteZone(sandbox);
    await az9.route("10.9.0.0/16", "169.254.100.99");
    await settled();
    expect(await listLearnedRoutes(sandbox, "az1")).toEqual([ROUTE_FROM_AZ2]);
    await az9.port("ts1-az9", 99);
    await settled();
    expect(await listLearnedRoutes(sandbox, "az1")).toEqual([ROUTE_FROM_AZ2, "10.9.0.0/16 169.254.100.99"]);
    await az9.deleteRow("Port_Binding", "logical_port", "ts1-az9");
    await settled();
    expect(await listLearnedRoutes(sandbox, "az1")).toEqual([ROUTE_FROM_AZ2]);
  });

  it("learns a route without override-connected if configured to ignore it", async () => {
    const { sandbox, settled, nbctl } = await startTwoZones({}, { schemas: writeNewestSchemas() });
    const az9 = await createFakeRemoteZone(sandbox);
    const options = async () =>
      (await selectRows(sandbox, "az1.nb", "Logical_Router_Static_Route", "ip_prefix,options")).find(
        ([prefix]) => prefix === "10.9.0.0/16",
      )?.[1];
    // The installed ovn-ic-sbctl does not support this column.
    await writeDatabase(icSb, sandbox.icSb, (transaction) =>
      transaction.insert("Route", {
        availability_zone: az9.zone,
        transit_switch: "ts1",
        ip_prefix: "10.9.0.0/16",
        nexthop: "169.254.100.9",
        origin: "static",
        options: new Map([["override-connected", "true"]]),
      }),
    );
    await settled();
    expect(await options()).toEqual({ origin: "static", "override-connected": "true" });
    await nbctl("az1", "set", "NB_Global", ".", "options:ic-route-learn-ignore-override=true");
    await settled();
    expect(await options()).toEqual({ origin: "static" });
  });

  it("ignores an invalid numeric limit with a warning, and learns the routes", async () => {
    const { sandbox, az1, settled, nbctl } = await startTwoZones();
    await (await createFakeRemoteZone(sandbox)).route("11.0.0.0/8");
    await nbctl(
      "az1",
      "set",
      "NB_Global",
      ".",
      "options:ic-route-learn-min-plen=x",
      "options:ic-max-routes=-1",
    );
    await settled();
    expect(await listLearnedRoutes(sandbox, "az1")).toHaveLength(2);
    expect(listWarnings(az1)).toEqual(
      expect.arrayContaining([
        expect.stringContaining('ic-route-learn-min-plen: ignoring invalid prefix length "x"'),
        expect.stringContaining('ic-max-routes: ignoring "-1": expected a non-negative integer'),
      ]),
    );
  });
});

describe("the per-zone route limit", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it("keeps the oldest routes and fills freed slots", async () => {
    const { sandbox, az1, az2, settled, nbctl } = await startTwoZones();
    const az9 = await createFakeRemoteZone(sandbox);
    const learned = async () =>
      (await listLearnedRoutes(sandbox, "az1"))
        .filter((route) => route !== ROUTE_FROM_AZ2)
        .map((route) => route.slice(0, 4));
    for (const n of [3, 1]) await az9.route(`10.${n}.0.0/16`);
    await settled();
    await nbctl("az1", "set", "NB_Global", ".", "options:ic-max-routes=2");
    for (const n of [2, 5, 4]) await az9.route(`10.${n}.0.0/16`);
    await settled();
    expect(await learned()).toEqual(["10.1", "10.3"]);
    expect(listRejectionReasons(az1)).toEqual(Array(3).fill("too-many-routes ic-max-routes"));
    // A single warning covers all rejected routes.
    expect(listWarnings(az1)).toEqual([
      "zone az9 has too many routes (NB_Global.options:ic-max-routes=2): ignoring the newest routes",
    ]);
    // A restarted controller keeps the existing routes, regardless of the order in which it receives the
    // routes.
    await az1.close();
    const again = createTestController(sandbox, "az1");
    again.start();
    await settle(sandbox, again, az2);
    expect(await learned()).toEqual(["10.1", "10.3"]);
    await az9.deleteRow("Route", "ip_prefix", "10.1.0.0/16");
    await settle(sandbox, again, az2);
    expect(await learned()).toContain("10.3");
    expect(await learned()).toHaveLength(2);
    // A route that is rejected for another reason also stops counting towards the route limit.
    const other = (await learned()).find((prefix) => prefix !== "10.3") ?? "";
    await nbctl("az1", "lr-route-add", "lr1", `${other}.0.0/16`, "10.0.1.9");
    await settle(sandbox, again, az2);
    await nbctl("az1", "lr-route-del", "lr1", `${other}.0.0/16`);
    await settle(sandbox, again, az2);
    expect(await learned()).toHaveLength(2);
    await nbctl("az1", "set", "NB_Global", ".", "options:ic-max-routes=9");
    await settle(sandbox, again, az2);
    expect(await learned()).toEqual(["10.2", "10.3", "10.4", "10.5"]);
  });
});
