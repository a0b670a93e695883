/** Tests which changes need a waiver because they close paths, and what that waiver names. */

import { expect, test } from "vitest";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { DeploymentState } from "#deployment/state/deployment-state";
import { planChange } from "#operations/pipeline/index";
import type { Name, Step } from "../hub-edits.ts";
import {
  addRoute,
  addSwitch,
  attach,
  attachPrivate,
  buildHub,
  connect,
  detach,
  drain,
  dropFrom,
  edit,
  FILTER,
  markShared,
  ONLY_SERVICE,
  requirePath,
  setEnabled,
  setOptions,
  setZoneOption,
  tagged,
  updatePort,
} from "../hub-edits.ts";

const TYPO = { [FILTER]: "10.250.0.0/24" };
const SERVICE = attach("service", {}, "hub");
const addNetwork = (name: Name) => attach(name).slice(0, 1);
const setPrivateOptions = (name: Name, options: Record<string, string>) =>
  updatePort(name, { options }, "ts-own");
const onPrivateSwitch = (...names: Name[]) => [
  addSwitch("ts-own"),
  names.flatMap((name) => [...addNetwork(name), attachPrivate(name, "ts-own")]),
];
const PAIR = onPrivateSwitch("red", "green");

const DUPLICATE = [...onPrivateSwitch("red", "green", "service"), connect("service", "copy", "10.33.0.1/24")];

const setAssertions = (...paths: [from: string, to: string][]): DatabaseEdit<"icNb"> => ({
  database: "icNb",
  zone: null,
  fill: (txn) => {
    const value = JSON.stringify(paths.map(([from, to]) => ({ from, to, expect: "unreachable" })));
    for (const { _uuid } of txn.find("Transit_Switch", "name", "ts-own"))
      txn.setKey("Transit_Switch", _uuid, "external_ids", "ovn-ic-assertions-own", value);
  },
});

const setOwner = (name: Name, ls: string, owner: string) =>
  edit(name, (txn) => {
    for (const { _uuid } of txn.find("Logical_Switch_Port", "name", `${ls}-${name}`))
      txn.setKey("Logical_Switch_Port", _uuid, "external_ids", "ovn-ic-apply", owner);
  });

async function planOn(state: DeploymentState, change: readonly Step[], refusesClosedPaths = true) {
  const { errors, paths } = await planChange(state, { edits: change.flat(), refusesClosedPaths });
  const waivers = errors.flatMap(({ waiver = "" }) => /^closed-paths=(.*)/.exec(waiver)?.[1] ?? []);
  const losses = paths.flatMap(({ effect, grade }) => (effect === "isolated" ? effect : (grade ?? [])));
  return { waivers, losses: [...new Set(losses)], errors };
}

type Case = [title: string, start: readonly Step[], change: readonly Step[], waivers: string[]];

test.each<Case>([
  ["a learn filter", PAIR, [setPrivateOptions("red", TYPO)], ["az1/red"]],
  [
    "an advertise filter, whose effect is in the other zone",
    PAIR,
    [setPrivateOptions("green", { "ic-route-filter-adv": "10.250.0.0/24" })],
    ["az2/green"],
  ],
  ["a zone that stops learning", PAIR, [setZoneOption("red", "ic-route-learn", "false")], ["az1"]],
  ["a zone that stops advertising", PAIR, [setZoneOption("green", "ic-route-adv", "false")], ["az2"]],
  ["a zone's deny list", PAIR, [setZoneOption("red", "ic-route-denylist", "10.33.0.0/24")], ["az1"]],
  [
    "a filter, next to harmless edits of the other router and of its zone",
    PAIR,
    [
      setPrivateOptions("red", TYPO),
      setPrivateOptions("green", { [FILTER]: "10.0.0.0/8" }),
      setZoneOption("green", "ic-route-denylist", "192.0.2.0/24"),
    ],
    ["az1/red"],
  ],
  [
    "the filters of two routers",
    onPrivateSwitch("red", "green", "service"),
    [
      setPrivateOptions("red", { [FILTER]: "10.33.0.0/24" }),
      setPrivateOptions("green", { [FILTER]: "10.11.0.0/24" }),
    ],
    ["az1/red", "az2/green"],
  ],
  [
    "a mistyped tag of a router between the ends, and a new router in another domain",
    [
      attach("red", tagged("a")),
      attach("green", tagged("a")),
      [
        ...addNetwork("gray"),
        connect("gray", "link", "10.200.0.44/24"),
        connect("red", "link", "10.200.0.11/24"),
      ],
      [addRoute("red", "10.44.0.0/24", "10.200.0.44"), addRoute("gray", "10.33.0.0/24", "10.200.0.11")],
    ],
    [setOptions("red", tagged("typo", "a")), addNetwork("blue")],
    ["az1/red"],
  ],
  [
    "a filter whose stopped requests an assertion forbids, although the reverse direction loses its replies",
    PAIR,
    [setAssertions(["az1/red", "az2/green"]), setPrivateOptions("red", TYPO)],
    [],
  ],
  [
    "a filter whose assertion covers only one of two routers",
    onPrivateSwitch("red", "green", "service"),
    [setAssertions(["az1/red", "az2/green"]), setPrivateOptions("red", TYPO)],
    ["az1/red"],
  ],
  [
    "a filter between two owners of a private switch",
    [...PAIR, setOwner("red", "ts-own", "a"), setOwner("green", "ts-own", "b")],
    [setPrivateOptions("red", TYPO)],
    ["az1/red"],
  ],
  [
    "the first tag rule of a private switch",
    PAIR,
    [setPrivateOptions("red", tagged("a", "typo"))],
    ["az1/red"],
  ],
  [
    "a tenant's filter that rejects its service",
    [SERVICE, attach("red", ONLY_SERVICE, "red")],
    [setOptions("red", TYPO)],
    ["az1/red"],
  ],
  [
    "a service's filter that rejects a tenant",
    [SERVICE, attach("red", ONLY_SERVICE, "red")],
    [setOptions("service", TYPO)],
    ["az2/service"],
  ],
  [
    "a filter between two routers of one owner on a hub",
    [attach("red", {}, "red"), attach("green", {}, "red")],
    [setOptions("red", TYPO)],
    ["az1/red"],
  ],
  [
    "a filter between two tenants that an assertion names",
    [attach("red", {}, "red"), attach("green", {}, "green"), requirePath("az1/red", "az2/green")],
    [setOptions("red", TYPO)],
    ["az1/red"],
  ],
  [
    "a mistyped tag, which divides its tenant, next to an edit of a third router",
    [attach("red", tagged("a")), attach("green", tagged("a")), attach("service", tagged("b"))],
    [setOptions("green", tagged("typo", "a")), setOptions("service", tagged("b", "b,c"))],
    ["az2/green"],
  ],
  [
    "a filter that cuts off a router which the same change makes a service",
    [attach("service", {}, "other"), attach("red", {}, "red")],
    [setOwner("service", "ts-hub", "hub"), setOptions("red", TYPO)],
    ["az1/red"],
  ],
  [
    "a leak between two owners",
    [attach("red", {}, "red"), attach("green", {}, "green")],
    [setOptions("red", TYPO)],
    [],
  ],
  [
    "a leak between two routers without owners",
    [attach("red"), attach("green")],
    [setOptions("red", TYPO)],
    [],
  ],
  [
    "a leak within a zone",
    [attach("red", {}, "red"), attach("blue", {}, "blue")],
    [setOptions("red", TYPO)],
    [],
  ],
  [
    "a leak through a tag rule",
    [attach("red", tagged("a", "a,b")), attach("green", tagged("b", "a,b"))],
    [setOptions("red", tagged("a"))],
    [],
  ],
  [
    "a leak through a copied tag without owners, if the router returns to its own tenant",
    [attach("red", tagged("a")), attach("green", tagged("a")), attach("blue", tagged("b"))],
    [setOptions("green", tagged("b"))],
    [],
  ],
  [
    "the repair of a duplicate prefix",
    DUPLICATE,
    [setPrivateOptions("service", { "ic-route-filter-adv": "10.99.0.0/24" })],
    [],
  ],
  [
    "a filter that takes a prefix from one router, and gives it to another",
    [...DUPLICATE, setPrivateOptions("service", { "ic-route-filter-adv": "10.99.0.0/24" })],
    [
      setPrivateOptions("service", {}),
      setPrivateOptions("green", { "ic-route-filter-adv": "10.250.0.0/24" }),
    ],
    ["az2/green"],
  ],
  [
    "a leak through a copied tag",
    [attach("red", tagged("a"), "red"), attach("green", tagged("a"), "green")],
    [setOptions("green", tagged("b"))],
    [],
  ],
  [
    "a leak from a router that the same change moves out of the hub's manifest",
    [attach("red", {}, "hub"), attach("green", {}, "green")],
    [setOwner("red", "ts-hub", "red"), setOptions("red", TYPO)],
    [],
  ],
  [
    "a leak on a switch that the same change marks as shared",
    PAIR,
    [markShared("ts-own"), setPrivateOptions("red", TYPO)],
    [],
  ],
  [
    "a leak from a router behind a private switch",
    [
      ...PAIR,
      connect("green", "ts-hub", "169.254.0.33/24", {}, "green"),
      attach("blue", {}, "blue"),
      addRoute("green", "10.11.0.0/16", "169.254.1.11"),
      addRoute("red", "10.22.0.0/24", "169.254.1.33"),
    ],
    [setOptions("blue", TYPO)],
    [],
  ],
])("the waivers of the paths that are closed by %s", async (_, start, change, waivers) => {
  expect(await planOn(await buildHub(start), change)).toMatchObject({
    waivers,
    losses: expect.arrayContaining(["closed"]),
  });
});

test.each<[string, readonly Step[], string]>([
  ["removed", [detach("red", "ts-own")], "removed"],
  ["narrowed", [dropFrom("red", "tcp.dst == 22")], "narrowed"],
  [
    "forbidden",
    [setAssertions(["az1/red", "az2/green"], ["az2/green", "az1/red"]), setPrivateOptions("red", TYPO)],
    "isolated",
  ],
])("paths that are %s need no waiver", async (_, change, loss) => {
  expect(await planOn(await buildHub(PAIR), change)).toMatchObject({ waivers: [], losses: [loss] });
});

test.each([
  ["a disabled port", setEnabled("red", false)],
  ["an address outside the transit subnet", updatePort("red", { networks: ["169.254.7.11/24"] })],
])("a fault needs only the waiver of its finding: %s", async (_, fault) => {
  const state = await buildHub([SERVICE, attach("red", ONLY_SERVICE, "red")]);
  const { waivers, losses, errors } = await planOn(state, [fault]);
  expect({ waivers, losses }).toEqual({ waivers: [], losses: ["closed"] });
  expect(errors.map(({ code }) => code)).toEqual([expect.stringMatching(/^IC\d{4}$/)]);
});

test("a request that does not protect paths may close them", async () => {
  const plan = await planOn(await buildHub(PAIR), [setPrivateOptions("red", TYPO)], false);
  expect(plan).toEqual({ waivers: [], losses: ["closed"], errors: [] });
});

test("a drain does not hide a typo, and needs no waiver itself", async () => {
  const state = await buildHub([...PAIR, drain("red")]);
  expect(await planOn(state, [setPrivateOptions("red", TYPO)])).toMatchObject({
    waivers: ["az1/red"],
    losses: [],
  });
  expect(await planOn(state, [setPrivateOptions("red", { [FILTER]: "10.0.0.0/8" })])).toMatchObject({
    errors: [],
  });
});

test.each<Case>([
  ["on a private switch", PAIR, [setPrivateOptions("red", TYPO)], ["az1/red"]],
  [
    "that can be a hub's service",
    [SERVICE, attach("red", ONLY_SERVICE, "red")],
    [setOptions("red", TYPO)],
    ["az1/red"],
  ],
  [
    "with another tenant's tag",
    [...PAIR, setPrivateOptions("red", tagged("a", "a,b")), setPrivateOptions("green", tagged("b", "a,b"))],
    [setPrivateOptions("red", tagged("a"))],
    [],
  ],
])("the waivers of a filter that rejects a peer's router %s", async (_, start, change, waivers) => {
  const { dumps, rows } = await buildHub(start);
  const withPeer = new DeploymentState(
    { ...dumps, zones: dumps.zones.slice(0, 1), liveness: undefined },
    { ...rows, zones: rows.zones.slice(0, 1) },
  );
  expect(await planOn(withPeer, change)).toMatchObject({ waivers, losses: ["closed"] });
});
