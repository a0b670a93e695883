// The steps that make an old ovn-controller use the new tunnel key of a port.
import { describe, expect, test } from "vitest";
import { flowRefreshReconciler, listPortsAwaitingKey } from "#core/sync/reconcilers/ports/flow-refresh";
import type { FixtureRow, FixtureRows, MemoryZone } from "#test/harness/memory/memory-zone";
import { createZoneView } from "#test/harness/memory/memory-zone";
import { itEnqueues, itPlans, mergeRows, twoZones } from "../support/table-tests.ts";

interface Link {
  readonly version?: string | null;
  readonly port?: FixtureRow<"nb", "Logical_Switch_Port">;
  readonly key?: number;
  readonly peerOptions?: Record<string, string>;
}

/** Switch port p1 on ts1, which requests the key 7, and the binding of its router port lrp1. */
function link({ version = "23.03.1", port, key = 7, peerOptions }: Link = {}): FixtureRows {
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
        { logical_port: "lrp1", datapath: "lr1", tunnel_key: 1, options: { peer: "p1", ...peerOptions } },
      ],
    },
    icSb: { Port_Binding: [{ logical_port: "p1", availability_zone: "az1", tunnel_key: 7 }] },
  });
}

const record = (key: string) => ({ external_ids: { "interconn-refreshed-key": key } });
const OPTION = { "interconn-refresh": "7" };
const SETS_OPTION = ["sb ~ Port_Binding lrp1: options:interconn-refresh=7"];
const RECORDS_KEY = ["nb ~ Logical_Switch_Port p1: external_ids:interconn-refreshed-key=7"];

const updateBinding = (uuid: string, row: FixtureRow<"sb", "Port_Binding">) => (zone: MemoryZone) =>
  zone.change("sb", { update: "Port_Binding", uuid, row });

/** Sets the option, and removes it as ovn-northd does. */
function refresh(zone: MemoryZone): void {
  for (const options of [OPTION, {}]) updateBinding("lrp1", { options: { peer: "p1", ...options } })(zone);
}

describe("the steps", () => {
  itPlans(flowRefreshReconciler, [
    { name: "nothing is written until SB has the requested key", given: link({ key: 1 }) },
    { name: "nothing is written for a port that requests no key", given: link({ port: { options: {} } }) },
    { name: "the option is set when SB has the key", given: link(), operations: SETS_OPTION },
    {
      name: "the key is recorded once the option is set",
      given: link({ peerOptions: OPTION }),
      operations: RECORDS_KEY,
    },
    {
      name: "the key is recorded if ovn-northd has removed the option",
      given: link(),
      after: refresh,
      operations: RECORDS_KEY,
    },
    {
      name: "the option is first left to ovn-northd",
      given: link({ port: record("7"), peerOptions: OPTION }),
    },
    {
      name: "an option that stays is removed",
      given: link({ port: record("7"), peerOptions: OPTION }),
      after: ({ view }) => view.graceTimers.assumeExpired(),
      operations: ["sb ~ Port_Binding lrp1: options:interconn-refresh=-"],
    },
    { name: "a refreshed port needs nothing", given: link({ port: record("7") }) },
    { name: "another key is refreshed again", given: link({ port: record("6") }), operations: SETS_OPTION },
    {
      name: "the record is removed while SB has another key",
      given: link({ port: record("7"), key: 1 }),
      operations: ["nb ~ Logical_Switch_Port p1: external_ids:interconn-refreshed-key=-"],
    },
    {
      name: "a key that has left and returned is refreshed again",
      given: link(),
      after: (zone) => {
        refresh(zone);
        for (const key of [1, 7]) updateBinding("p1", { tunnel_key: key })(zone);
      },
      operations: SETS_OPTION,
    },
    { name: "a port of another type is skipped", given: link({ port: { type: "" } }) },
  ]);
});

describe("the releases", () => {
  itPlans(flowRefreshReconciler, [
    ...["22.03.8", "23.09.6", "24.03.1", null].map((version) => ({
      name: `${version ?? "an unknown release"} needs a refresh`,
      given: link({ version }),
      operations: SETS_OPTION,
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
      name: "the router port's options",
      given: link(),
      change: updateBinding("lrp1", { options: OPTION }),
      enqueues: ["p1"],
    },
    {
      name: "the state of a binding",
      given: link(),
      change: updateBinding("p1", { up: true }),
      enqueues: [],
    },
    {
      name: "the record",
      given: link(),
      change: (zone) => zone.change("nb", { update: "Logical_Switch_Port", uuid: "p1", row: record("7") }),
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
