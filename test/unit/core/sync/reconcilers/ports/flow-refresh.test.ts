// The write that makes an old ovn-controller use the new tunnel key of a port.
import { describe, expect, test } from "vitest";
import { flowRefreshReconciler, listPortsAwaitingKey } from "#core/sync/reconcilers/ports/flow-refresh";
import type { FixtureRow, FixtureRows, MemoryZone } from "#test/harness/memory/memory-zone";
import { createZoneView } from "#test/harness/memory/memory-zone";
import { itEnqueues, itPlans, mergeRows, twoZones } from "../support/table-tests.ts";

interface Link {
  readonly version?: string | null;
  readonly port?: FixtureRow<"nb", "Logical_Switch_Port">;
  readonly key?: number;
  readonly mark?: string | null;
  /** The switch port that the binding of the router port names. */
  readonly peer?: string;
}

/** Switch port p1 on ts1, which requests the key 7, and the binding of its router port lrp1. */
function link({ version = "23.03.1", port, key = 7, mark = null, peer = "p1" }: Link = {}): FixtureRows {
  return mergeRows(twoZones(version === null ? {} : { northd_internal_version: `${version}-20.27.0-70.6` }), {
    nb: {
      Logical_Switch: [{ name: "ts1", other_config: { "interconn-ts": "ts1" }, ports: ["p1"] }],
      Logical_Switch_Port: [{ name: "p1", type: "router", options: { "requested-tnl-key": "7" }, ...port }],
    },
    sb: {
      Datapath_Binding: [
        { _uuid: "ts1", tunnel_key: 1 },
        { _uuid: "lr1", tunnel_key: 2 },
      ],
      Port_Binding: [
        { logical_port: "p1", datapath: "ts1", tunnel_key: key, options: { peer: "lrp1" } },
        {
          logical_port: "lrp1",
          datapath: "lr1",
          tunnel_key: 1,
          options: { peer },
          virtual_parent: mark,
        },
      ],
    },
    icSb: { Port_Binding: [{ logical_port: "p1", availability_zone: "az1", tunnel_key: 7 }] },
  });
}

const MARK = "interconn-peer-key-7";
const REFRESHES = [`sb ~ Port_Binding lrp1: virtual_parent=${MARK}`];

const updateBinding = (uuid: string, row: FixtureRow<"sb", "Port_Binding">) => (zone: MemoryZone) =>
  zone.change("sb", { update: "Port_Binding", uuid, row });

describe("the refresh", () => {
  itPlans(flowRefreshReconciler, [
    {
      name: "covers a port that requests no key",
      given: link({ port: { options: {} } }),
      operations: REFRESHES,
    },
    { name: "skips a port that its router port does not name", given: link({ peer: "p2" }) },
    { name: "skips a port of another type", given: link({ port: { type: "" } }) },
    { name: "follows the key's arrival in SB", given: link(), operations: REFRESHES },
    { name: "is written once", given: link({ mark: MARK }) },
    {
      name: "is repeated for another key",
      given: link({ mark: "interconn-peer-key-6" }),
      operations: REFRESHES,
    },
    {
      name: "follows SB, even if the port requests another key",
      given: link({ mark: MARK, key: 1 }),
      operations: ["sb ~ Port_Binding lrp1: virtual_parent=interconn-peer-key-1"],
    },
  ]);
});

describe("the releases", () => {
  itPlans(flowRefreshReconciler, [
    ...["22.03.8", "23.09.6", "24.03.1", null].map((version) => ({
      name: `${version ?? "an unknown release"} needs a refresh`,
      given: link({ version }),
      operations: REFRESHES,
    })),
    ...["24.03.2", "24.09.0", "26.03.1"].map((version) => ({
      name: `${version} needs none`,
      given: link({ version }),
    })),
  ]);
});

describe("the watches", () => {
  const updateSwitch = (row: FixtureRow<"nb", "Logical_Switch">) => (zone: MemoryZone) =>
    zone.change("nb", { update: "Logical_Switch", uuid: "ts1", row });
  itEnqueues(flowRefreshReconciler, [
    {
      name: "a new key",
      given: link({ key: 1 }),
      change: updateBinding("p1", { tunnel_key: 7 }),
      enqueues: ["p1"],
    },
    {
      name: "the router port's mark",
      given: link(),
      change: updateBinding("lrp1", { virtual_parent: "other" }),
      enqueues: ["p1"],
    },
    {
      name: "the state of a binding",
      given: link(),
      change: updateBinding("p1", { up: true }),
      enqueues: [],
    },
    {
      name: "the requested key",
      given: link(),
      change: (zone) =>
        zone.change("nb", { update: "Logical_Switch_Port", uuid: "p1", row: { options: {} } }),
      enqueues: ["p1"],
    },
    {
      name: "a switch that becomes a transit switch",
      given: link(),
      change: (zone) => {
        updateSwitch({ other_config: {} })(zone);
        return updateSwitch({ other_config: { "interconn-ts": "ts1" } })(zone);
      },
      enqueues: ["p1"],
    },
    {
      name: "a downgrade of ovn-northd",
      given: link({ version: "26.03.1" }),
      change: (zone) => zone.change("nb", { update: "NB_Global", uuid: "NB_Global", row: { options: {} } }),
      enqueues: ["(all)"],
    },
  ]);
});

const holdKey = (options: Record<string, string>): FixtureRows => ({
  nb: {
    Logical_Switch: [{ name: "other", ports: ["vm"] }],
    Logical_Switch_Port: [{ name: "vm", options }],
  },
  sb: { Port_Binding: [{ logical_port: "vm", datapath: "ts1", tunnel_key: 7 }] },
});

test.each<[string, FixtureRows, string[]]>([
  ["SB has another key", link({ key: 1 }), ["p1"]],
  ["SB has the key", link(), []],
  ["the router port has another peer", link({ key: 1, peer: "p2" }), []],
  ["the release needs no refresh", link({ key: 1, version: "24.03.2" }), []],
  ["another port has the key by chance", mergeRows(link({ key: 1 }), holdKey({})), ["p1"]],
  [
    "another port requests the key too",
    mergeRows(link({ key: 1 }), holdKey({ "requested-tnl-key": "7" })),
    [],
  ],
])("if %s, a single pass knows which ports to wait for", (_, rows, expected) => {
  expect(listPortsAwaitingKey(createZoneView(rows))).toEqual(expected);
});
