/** Tests the tunnel keys that a dry run predicts for the option `requested-tnl-key`. */
import { expect, test } from "vitest";
import { applyRequestedKeys } from "#core/sync/simulation/simulated-keys";
import { copyDatabases, SimulatedZone } from "#core/sync/simulation/simulated-zone";
import { MemoryZone } from "#test/harness/memory/memory-zone";

type Requests = { readonly [row in "ts1" | "p1" | "p2"]?: string };

/** Builds a switch with the tunnel key 1, whose ports p1 and p2 have the keys 1 and 2. */
function buildZone(requests: Requests, isTransit: boolean): MemoryZone {
  const request = (key: string | undefined): Record<string, string> =>
    key === undefined ? {} : { "requested-tnl-key": key };
  const ports = ["p1", "p2"] as const;
  const config = { ...(isTransit && { "interconn-ts": "ts1" }), ...request(requests.ts1) };
  return new MemoryZone({
    nb: {
      Logical_Switch: [{ name: "ts1", ports, other_config: config }],
      Logical_Switch_Port: ports.map((name) => ({ name, options: request(requests[name]) })),
    },
    sb: {
      Datapath_Binding: [{ _uuid: "ts1", tunnel_key: 1 }],
      Port_Binding: ports.map((name, i) => ({ logical_port: name, datapath: "ts1", tunnel_key: i + 1 })),
    },
  });
}

/** Returns the keys of the switch, p1 and p2. */
async function predictKeys(before: Requests, after: Requests, isTransit = true) {
  const zone = new SimulatedZone(copyDatabases(buildZone(after, isTransit).databases));
  await applyRequestedKeys(zone, buildZone(before, isTransit).view);
  const { sb, sbIndexes } = zone.view;
  const rows = [sb.Datapath_Binding.first(), ...["p1", "p2"].map((name) => sbIndexes.portByName.get(name))];
  return rows.map((row) => row?.tunnel_key);
}

test.each<[string, number[], Requests]>([
  ["free keys", [9, 5, 2], { ts1: "9", p1: "5" }],
  ["the key of a port without a request", [1, 2, 3], { ts1: "1", p1: "2" }],
  ["the key that another port has and requests", [1, 1, 2], { ts1: "1", p1: "2", p2: "2" }],
  ["each other's keys", [1, 2, 1], { ts1: "1", p1: "2", p2: "1" }],
  ["invalid keys", [1, 1, 2], { ts1: "1", p1: "0", p2: "2.5" }],
])("new requests for %s result in the keys %j", async (_, keys, requests) => {
  expect(await predictKeys({}, requests)).toEqual(keys);
});

test("only one of two ports gets a key that both newly request", async () => {
  const keys = await predictKeys({}, { ts1: "1", p1: "5", p2: "5" });
  expect(keys.filter((key) => key === 5)).toHaveLength(1);
});

test("a request that ovn-northd has not applied so far stays unapplied", async () => {
  const requests = { ts1: "9", p1: "5" };
  expect(await predictKeys(requests, requests)).toEqual([1, 1, 2]);
});

test("the requests on an ordinary switch are not simulated", async () => {
  expect(await predictKeys({}, { ts1: "9", p1: "5" }, false)).toEqual([1, 1, 2]);
});
