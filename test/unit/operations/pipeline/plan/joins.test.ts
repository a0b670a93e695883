/** Tests which changes to the routers of one transit switch need a waiver, and which pairs their plans list. */

import { expect, test } from "vitest";
import { analyzeReachability, predictReachability } from "#analysis/reachability/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { planChange } from "#operations/pipeline/index";
import { isWaived, selectOverride } from "#operations/pipeline/plan/waivers";
import { addColumn } from "#test/harness/analysis/newer-schema";
import type { Name, Step } from "../hub-edits.ts";
import {
  addRoute,
  addSnat,
  addSwitch,
  addUplink,
  applySteps,
  attach,
  attachEmpty,
  attachPrivate,
  buildHub,
  connect,
  drain,
  FILTER,
  markShared,
  ONLY_SERVICE,
  requirePath,
  setEnabled,
  setOptions,
  setZoneOption,
  tagged,
  unbindGateway,
  updatePort,
} from "../hub-edits.ts";

async function planOn(state: DeploymentState, change: readonly Step[]) {
  const { domainJoins, connections } = await planChange(state, { edits: change.flat() });
  return {
    joins: domainJoins.map(({ waiver }) => waiver.replace("join-domains:", "")),
    pairs: connections.map(({ from, to, isMutual }) => `${from} ${isMutual ? "<>" : ">"} ${to}`),
  };
}

const SERVICE = attach("service", {}, "hub");
const RED = attach("red", ONLY_SERVICE, "red");
const BLUE = attach("blue", ONLY_SERVICE, "blue");
const GREEN = attach("green", ONLY_SERVICE, "green");
const HAIRPIN = addRoute("red", "10.0.0.0/8", "169.254.0.99");
/** The service advertises a summary, which red learns instead of the other tenants' routes. */
const SUMMARY = [
  attach("red", { "ic-route-deny-learn": "10.22.0.0/24" }, "red"),
  addRoute("service", "10.0.0.0/8", "10.99.0.9"),
];
const RED_BLUE = "az1/blue/az1/red";
const RED_GREEN = "az1/red/az2/green";
const TAGS = [attach("red", tagged("a")), attach("blue", tagged("b")), attach("green", tagged("c"))];
/** Red and green have private switches. Only red has a network, and is attached to the hub. */
const PRIVATE = [
  [addSwitch("ts-red"), addSwitch("ts-green")],
  [...SERVICE, ...RED, attachPrivate("red", "ts-red"), attachPrivate("green", "ts-green")],
];
/** The private switches ts-red and ts-green span both zones. Their routers have no networks. */
const TWO_TENANTS = [
  [addSwitch("ts-red"), addSwitch("ts-green")],
  [
    attachPrivate("red", "ts-red"),
    attachPrivate("service", "ts-red"),
    connect("blue", "ts-green", "169.254.2.22/24"),
    connect("green", "ts-green", "169.254.2.33/24"),
  ],
];
const addNetwork = (name: Name) => attach(name).slice(0, 1);
const LINK = connect("red", "ts-green", "169.254.2.11/24");
const GREEN_SILENT = setZoneOption("green", "ic-route-adv", "false");

const OPEN_GRAY = "az1/port=ts-hub-gray";

type Case = [string, Step[], Step[], { joins: string[]; pairs?: string[] }];

test.each<Case>([
  [
    "removing the filters of two owners in one zone",
    [SERVICE, RED, BLUE],
    [setOptions("red"), setOptions("blue")],
    { joins: [RED_BLUE], pairs: ["az1/blue <> az1/red"] },
  ],
  [
    "removing one filter, so that no reply returns",
    [SERVICE, RED, BLUE, GREEN],
    [setOptions("red")],
    { joins: [RED_BLUE, RED_GREEN], pairs: ["az1/red > az1/blue", "az1/red > az2/green"] },
  ],
  [
    "removing a filter of routers that share an uplink",
    [RED, BLUE, addUplink("red"), addUplink("blue")],
    [setOptions("red")],
    { joins: [RED_BLUE], pairs: ["az1/red > az1/blue"] },
  ],
  [
    "removing the filter of a router with SNAT",
    [RED, BLUE, addSnat("red")],
    [setOptions("red")],
    { joins: [RED_BLUE] },
  ],
  [
    "removing a filter for advertised routes",
    [
      attach("red", {}, "red"),
      attach("blue", { ...ONLY_SERVICE, "ic-route-deny-adv": "10.22.0.0/24" }, "blue"),
    ],
    [setOptions("blue", ONLY_SERVICE)],
    { joins: [RED_BLUE] },
  ],
  [
    "removing a filter within one owner",
    [RED, attach("blue", ONLY_SERVICE, "red")],
    [setOptions("red")],
    { joins: [], pairs: ["az1/red > az1/blue"] },
  ],
  [
    "removing a filter between routers without owners",
    [attach("red", ONLY_SERVICE), attach("green")],
    [setOptions("red")],
    { joins: [RED_GREEN], pairs: ["az1/red > az2/green"] },
  ],
  [
    "removing a filter, and giving both routers one tag",
    [attach("red", ONLY_SERVICE), attach("green", ONLY_SERVICE)],
    [setOptions("red", tagged("a")), setOptions("green", tagged("a"))],
    { joins: [RED_GREEN] },
  ],
  [
    "removing a filter on a private switch",
    [
      addSwitch("ts-plain"),
      [...addNetwork("red"), connect("red", "ts-plain", "169.254.1.11/24", ONLY_SERVICE)],
      [...addNetwork("green"), attachPrivate("green", "ts-plain")],
    ],
    [updatePort("red", { options: {} }, "ts-plain")],
    { joins: [], pairs: ["az1/red > az2/green"] },
  ],
  [
    "attaching a third owner without filters",
    [attach("red", {}, "red"), attach("green", {}, "green")],
    [attach("blue", {}, "blue")],
    { joins: [], pairs: ["az1/blue <> az1/red", "az1/blue <> az2/green"] },
  ],
  ...(
    [
      ["without a filter", attach("gray", {}, "gray"), [OPEN_GRAY]],
      ["without an owner or a filter", attach("gray"), [OPEN_GRAY]],
      ["without networks or a filter", attachEmpty("gray"), [OPEN_GRAY]],
      ["whose filter admits both", attach("gray", { [FILTER]: "10.0.0.0/8" }), [OPEN_GRAY]],
      [
        "with an assertion for one of them",
        [...attach("gray"), requirePath("az1/gray", "az1/red")],
        [OPEN_GRAY],
      ],
      ["with a filter for the service", attach("gray", ONLY_SERVICE, "gray"), []],
      [
        "whose filter admits one of them",
        attach("gray", { [FILTER]: "10.11.0.0/24,10.99.0.0/24" }),
        [OPEN_GRAY],
      ],
      ["that denies both", attach("gray", { "ic-route-deny-learn": "10.11.0.0/24,10.33.0.0/24" }), []],
      ["of the hub's manifest", attach("gray", {}, "hub"), []],
    ] satisfies [string, Step, string[]][]
  ).map(
    ([title, change, joins]): Case => [
      `next to two separated tenants, attaching a router ${title}`,
      [SERVICE, RED, GREEN],
      [change],
      { joins },
    ],
  ),
  [
    "attaching a router next to tenants that deny each other",
    [
      attach("red", { "ic-route-deny-learn": "10.33.0.0/24" }),
      attach("green", { "ic-route-deny-learn": "10.11.0.0/24" }),
    ],
    [attach("gray")],
    { joins: [OPEN_GRAY] },
  ],
  [
    "attaching a router next to a filter in one direction",
    [attach("red", ONLY_SERVICE), attach("green")],
    [attach("gray")],
    { joins: [] },
  ],
  ...(
    [
      ["without a filter", attach("gray", {}, "gray"), [OPEN_GRAY]],
      ["without an owner or a filter", attach("gray"), [OPEN_GRAY]],
      ["without networks or a filter", attachEmpty("gray", {}, "gray"), [OPEN_GRAY]],
      ["with a filter", attach("gray", ONLY_SERVICE, "gray"), []],
      ["with an assertion", [...attach("gray", {}, "gray"), requirePath("az1/gray", "az1/red")], []],
    ] satisfies [string, Step, string[]][]
  ).map(
    ([title, change, joins]): Case => [
      `attaching a hub's second tenant ${title}`,
      [SERVICE, RED],
      [change],
      { joins },
    ],
  ),
  [
    "creating two tenants, one without a filter",
    [],
    [SERVICE, RED, attach("gray", {}, "gray")],
    { joins: [OPEN_GRAY] },
  ],
  [
    "attaching the next router of a hub's only tenant",
    [SERVICE, RED],
    [attach("gray", {}, "red")],
    { joins: [] },
  ],
  [
    "attaching a router that a tenant's filter admits",
    [attach("red", { [FILTER]: "10.44.0.0/16" }, "red")],
    [attach("gray", {}, "gray")],
    { joins: [] },
  ],
  [
    "attaching a router that the service's filter rejects",
    [attach("service", { [FILTER]: "10.11.0.0/24" }, "hub")],
    [attach("gray", ONLY_SERVICE, "gray")],
    { joins: [] },
  ],
  [
    "marking a tenant's switch as shared while attaching another tenant to it",
    [...TWO_TENANTS, addNetwork("red"), addNetwork("green")],
    [markShared("ts-green"), LINK],
    { joins: ["ts-green/ts-red"] },
  ],
  [
    "attaching a router next to two routers of one tenant",
    [
      addSwitch("ts-red"),
      attach("red", ONLY_SERVICE),
      attach("green", ONLY_SERVICE),
      attachPrivate("red", "ts-red"),
      attachPrivate("green", "ts-red"),
    ],
    [attach("gray")],
    { joins: [] },
  ],
  [
    "attaching a router next to a tenant that is kept apart only from the service",
    [attach("service", { [FILTER]: "10.98.0.0/24" }, "hub"), attach("red", { [FILTER]: "10.98.0.0/24" })],
    [attach("gray")],
    { joins: [] },
  ],
  [
    "admitting a router of the same tenant to a filter that already admits another tenant",
    [
      addSwitch("ts-red"),
      attachEmpty("red", ONLY_SERVICE),
      GREEN,
      attach("gray", { [FILTER]: "10.33.0.0/24" }),
      [attachPrivate("red", "ts-red"), attachPrivate("gray", "ts-red")],
    ],
    [setOptions("gray")],
    { joins: [] },
  ],
  ["attaching a tenant next to a router without a filter", [attach("gray"), RED], [GREEN], { joins: [] }],
  [
    "removing the filter of a router without an owner",
    [RED, GREEN, attach("gray", ONLY_SERVICE)],
    [setOptions("gray")],
    { joins: [OPEN_GRAY] },
  ],
  [
    "changing another option of a router without a filter",
    [RED, GREEN, attach("gray")],
    [setOptions("gray", { "ic-route-deny-adv": "10.9.0.0/16" })],
    { joins: [] },
  ],
  [
    "repairing the port of a router without a filter",
    [RED, GREEN, attach("gray"), setEnabled("gray", false)],
    [setEnabled("gray", true)],
    { joins: [] },
  ],
  [
    "undraining a router without a filter",
    [RED, GREEN, attach("gray"), drain("green")],
    [drain("green", true)],
    { joins: [] },
  ],
  [
    "attaching a router without a filter to a hub that is not marked as shared",
    [
      addSwitch("ts-plain"),
      connect("red", "ts-plain", "169.254.1.11/24", ONLY_SERVICE),
      connect("green", "ts-plain", "169.254.1.33/24", ONLY_SERVICE),
    ],
    [attachPrivate("gray", "ts-plain")],
    { joins: ["az1/port=ts-plain-gray"] },
  ],
  [
    "attaching a router without a filter during a drain",
    [RED, GREEN, drain("red"), drain("green")],
    [attach("gray")],
    { joins: [OPEN_GRAY] },
  ],
  [
    "admitting the router of the hub's manifest",
    [SERVICE, attach("red", { [FILTER]: "10.98.0.0/24" }, "red")],
    [setOptions("red", ONLY_SERVICE)],
    { joins: [], pairs: ["az1/red > az2/service"] },
  ],
  [
    "removing filters with an assertion for one of the pairs",
    [RED, BLUE, GREEN],
    [
      setOptions("red"),
      setOptions("green", { [FILTER]: "10.11.0.0/24" }),
      requirePath("az1/red", "az2/green"),
    ],
    { joins: [RED_BLUE], pairs: ["az1/red > az1/blue", "az1/red <> az2/green"] },
  ],
  [
    "a static route through the service",
    [SERVICE, RED, BLUE],
    [HAIRPIN],
    { joins: [RED_BLUE], pairs: ["az1/red > az1/blue"] },
  ],
  [
    "a summary of the service",
    [SERVICE, BLUE, ...SUMMARY.slice(0, 1)],
    SUMMARY.slice(1),
    { joins: [RED_BLUE] },
  ],
  [
    "removing the service's filter behind a static route",
    [attach("service", { [FILTER]: "10.11.0.0/24" }, "hub"), RED, BLUE, HAIRPIN],
    [setOptions("service")],
    { joins: [RED_BLUE] },
  ],
  [
    "repairing a port whose reply a filter blocks",
    [attach("red", {}, "red"), BLUE, GREEN, setEnabled("red", false)],
    [setEnabled("red", true)],
    { joins: [], pairs: ["az1/red > az1/blue", "az1/red > az2/green"] },
  ],
  [
    "repairing the port that advertises a summary",
    [SERVICE, BLUE, ...SUMMARY, setEnabled("service", false)],
    [setEnabled("service", true)],
    { joins: [] },
  ],
  [
    "repairing a port and removing a filter at once",
    [RED, BLUE, GREEN, setEnabled("red", false)],
    [setEnabled("red", true), setOptions("red")],
    { joins: [RED_BLUE, RED_GREEN] },
  ],
  [
    "removing a filter while a gateway is down",
    [RED, GREEN, unbindGateway("green")],
    [setOptions("red")],
    { joins: [RED_GREEN], pairs: [] },
  ],
  [
    "removing a filter during a drain",
    [RED, GREEN, drain("green")],
    [setOptions("red")],
    { joins: [RED_GREEN], pairs: [] },
  ],
  [
    "attaching an empty router to the hub without a filter",
    PRIVATE,
    [attachEmpty("green")],
    { joins: ["ts-green/ts-red"] },
  ],
  [
    "attaching an empty router with a filter that admits a tenant",
    PRIVATE,
    [attachEmpty("green", { [FILTER]: "10.11.0.0/16" })],
    { joins: ["ts-green/ts-red"] },
  ],
  [
    "attaching an empty router with a filter for the service",
    PRIVATE,
    [attachEmpty("green", ONLY_SERVICE)],
    { joins: [] },
  ],
  [
    "attaching an empty router next to a tenant without a filter",
    [...PRIVATE, setOptions("red")],
    [attachEmpty("green", ONLY_SERVICE)],
    { joins: ["ts-green/ts-red"] },
  ],
  [
    "attaching a tenant's next empty router to its own switch",
    PRIVATE,
    [attachPrivate("gray", "ts-red")],
    { joins: [] },
  ],
  [
    "removing a filter while the other zone does not advertise",
    [RED, GREEN, GREEN_SILENT],
    [setOptions("red")],
    { joins: [RED_GREEN] },
  ],
  [
    "removing a filter while the zone does not learn",
    [RED, GREEN, setZoneOption("red", "ic-route-learn", "false")],
    [setOptions("red")],
    { joins: [RED_GREEN] },
  ],
  [
    "removing a deny list while the other zone does not advertise",
    [attach("red", { "ic-route-deny-learn": "10.33.0.0/24" }, "red"), GREEN, GREEN_SILENT],
    [setOptions("red")],
    { joins: [RED_GREEN] },
  ],
  [
    "removing a filter while the other router is empty",
    [RED, attachEmpty("green", ONLY_SERVICE, "green")],
    [setOptions("red")],
    { joins: [RED_GREEN] },
  ],
  [
    "removing a filter while an empty router may advertise one range",
    [RED, attachEmpty("green", { ...ONLY_SERVICE, "ic-route-filter-adv": "10.33.0.0/16" }, "green")],
    [setOptions("red")],
    { joins: [RED_GREEN] },
  ],
  [
    "adding a service to a filter while the other router is empty",
    [RED, attachEmpty("green", ONLY_SERVICE, "green")],
    [setOptions("red", { [FILTER]: "10.98.0.0/15" })],
    { joins: [] },
  ],
  [
    "allowing the tag of an empty router",
    [attach("red", tagged("a")), attach("blue", tagged("b")), attachEmpty("green", tagged("c"))],
    [setOptions("red", tagged("a", "a,c"))],
    { joins: ["tag=a/tag=c"] },
  ],
  ["linking two tenants without networks", TWO_TENANTS, [LINK], { joins: ["ts-green/ts-red"], pairs: [] }],
  [
    "linking two tenants with networks",
    [...TWO_TENANTS, addNetwork("red"), addNetwork("green")],
    [LINK],
    { joins: ["ts-green/ts-red"], pairs: ["az1/red <> az2/green"] },
  ],
  [
    "linking two tenants with an assertion for their only pair",
    [...TWO_TENANTS, addNetwork("red"), addNetwork("green")],
    [LINK, requirePath("az1/red", "az2/green")],
    { joins: [] },
  ],
  [
    "linking two tenants with an assertion for one of two pairs",
    [...TWO_TENANTS, addNetwork("red"), addNetwork("green"), addNetwork("blue")],
    [LINK, requirePath("az1/red", "az2/green")],
    { joins: ["ts-green/ts-red"] },
  ],
  [
    "removing a filter with an assertion that forbids the pair",
    [RED, GREEN],
    [setOptions("red"), requirePath("az1/red", "az2/green", { expect: "unreachable" })],
    { joins: [RED_GREEN] },
  ],
  [
    "changing another option of a port that already learns every tag",
    [...TAGS, attach("gray", { "ic-route-tag": "d" })],
    [setOptions("gray", { "ic-route-tag": "d", "ic-route-deny-adv": "10.9.0.0/16" })],
    { joins: [] },
  ],
  [
    "attaching a port without a tag rule while another port allows a foreign tag",
    TAGS,
    [attach("gray", { "ic-route-tag": "d" }), setOptions("red", tagged("a", "a,b"))],
    { joins: ["az1/port=ts-hub-gray", "tag=a/tag=b"] },
  ],
  ["a drain", [SERVICE, RED, BLUE, GREEN], [drain("red")], { joins: [], pairs: [] }],
  [
    "an undrain",
    [attach("red", {}, "red"), GREEN, drain("green")],
    [drain("green", true)],
    { joins: [], pairs: ["az1/red > az2/green"] },
  ],
  [
    "an undrain of a summary",
    [SERVICE, BLUE, ...SUMMARY, drain("service")],
    [drain("service", true)],
    { joins: [] },
  ],
  [
    "an undrain that also removes a filter",
    [RED, GREEN, drain("green")],
    [drain("green", true), setOptions("red")],
    { joins: [RED_GREEN] },
  ],
  [
    "allowing another tenant's tag",
    TAGS,
    [setOptions("red", tagged("a", "a,b"))],
    { joins: ["tag=a/tag=b"] },
  ],
  [
    "peering two tags that have three routers",
    [...TAGS, attach("gray", tagged("a"))],
    [setOptions("red", tagged("a", "a,c")), setOptions("green", tagged("c", "a,c"))],
    { joins: ["tag=a/tag=c"], pairs: ["az1/red <> az2/green", "az2/green > az1/gray"] },
  ],
  [
    "allowing the tag of a tenant with the same prefix",
    [
      ...TAGS,
      connect("gray", "gray-net", "10.33.0.1/24"),
      connect("gray", "ts-hub", "169.254.0.44/24", tagged("a")),
    ],
    [setOptions("red", tagged("a", "a,c"))],
    { joins: ["tag=a/tag=c"] },
  ],
  [
    "correcting a tag rule next to a tenant with the same prefix",
    [
      attach("red", tagged("a", "x")),
      attach("green", tagged("c")),
      connect("service", "service-net", "10.33.0.1/24"),
      connect("service", "ts-hub", "169.254.0.99/24", tagged("a")),
    ],
    [setOptions("red", tagged("a"))],
    { joins: [], pairs: ["az1/red > az2/service"] },
  ],
  ["taking another tenant's tag", TAGS, [setOptions("red", tagged("b"))], { joins: ["tag=a/tag=b"] }],
  [
    "removing a tag rule",
    TAGS,
    [setOptions("red", { "ic-route-tag": "a" })],
    { joins: ["az1/port=ts-hub-red"] },
  ],
  [
    "attaching a port without a tag rule",
    TAGS,
    [attach("gray", { "ic-route-tag": "d" })],
    { joins: ["az1/port=ts-hub-gray"] },
  ],
  [
    "attaching a port that allows every tag",
    TAGS,
    [attach("gray", tagged("d", "a,b,c"))],
    { joins: ["az1/port=ts-hub-gray"] },
  ],
  [
    "attaching a port that allows its own tag",
    TAGS,
    [attach("gray", tagged("c"))],
    { joins: [], pairs: ["az1/gray <> az2/green"] },
  ],
  ["attaching the hub's router without a tag rule", TAGS, [SERVICE], { joins: [] }],
  [
    "removing a filter between tags that define no tenants",
    [attach("red", { ...ONLY_SERVICE, "ic-route-tag": "a" }), attach("green", { "ic-route-tag": "b" })],
    [setOptions("red", { "ic-route-tag": "a" })],
    { joins: [RED_GREEN] },
  ],
])("%s needs the listed waivers", async (_, setup, change, expected) => {
  expect(await planOn(await buildHub(setup), change)).toMatchObject(expected);
});

test("a join needs its waiver although an unknown column makes the paths unknown", async () => {
  const state = await buildHub([SERVICE, RED, BLUE], (dumps) => addColumn(dumps, "nb.NB_Global"));
  expect(analyzeReachability(state).groups.map(({ verdict }) => verdict)).toContain("unknown");
  expect(await planOn(state, [setOptions("red"), setOptions("blue")])).toEqual({
    joins: [RED_BLUE],
    pairs: ["az1/blue <> az1/red"],
  });
});

test.each<[string, Step[], Step, string[]]>([
  ["attaching a port without a tag rule", [], attach("gray"), ["az1/port=ts-hub-gray"]],
  [
    "allowing the peer's tag",
    [attach("service", tagged("d"))],
    setOptions("red", tagged("a", "a,c")),
    ["tag=a/tag=c"],
  ],
  [
    "allowing the peer's tag for an empty router",
    [attach("service", tagged("d")), attachEmpty("gray", tagged("a"))],
    setOptions("gray", tagged("a", "a,c")),
    ["tag=a/tag=c"],
  ],
  ...(
    [
      ["10.33.0.0/25", []],
      ["10.34.0.0/25", ["tag=a/tag=c"]],
      ["10.11.0.0/25", ["tag=a/tag=c"]],
      [undefined, ["tag=a/tag=c"]],
    ] as const
  ).map(([to_prefix, joins]): [string, Step[], Step, string[]] => [
    `allowing the peer's tag with an assertion for the prefix ${to_prefix}`,
    [attach("service", tagged("d"))],
    [setOptions("red", tagged("a", "a,c")), requirePath("az1/red", "az2/green", { to_prefix })],
    [...joins],
  ]),
  ["attaching a router of the peer's tenant", [], attach("gray", tagged("c")), []],
])("with the other tenants in a peer, %s needs the listed waivers", async (_, setup, change, joins) => {
  const { dumps, rows } = await buildHub([
    attach("red", tagged("a")),
    attach("green", tagged("c")),
    ...setup,
  ]);
  const alone = new DeploymentState(
    { ...dumps, zones: dumps.zones.slice(0, 1), liveness: undefined },
    { ...rows, zones: rows.zones.slice(0, 1) },
  );
  expect(await planOn(alone, [change])).toMatchObject({ joins });
});

test.each<[string, Step, string[][]]>([
  ["attaching a tenant", attach("gray", ONLY_SERVICE, "gray"), [["az1/red", "az1/gray"]]],
  ["removing a filter", setOptions("green"), []],
])("%s connects no two other tenants of one zone", async (_, change, expected) => {
  const before = await buildHub([SERVICE, RED, BLUE, GREEN, HAIRPIN]);
  const { routed } = predictReachability(before, await applySteps(before, [change]));
  const local = routed.filter(
    ({ from, to, wasDelivered }) => !wasDelivered && from.zone === "az1" && to.zone === "az1",
  );
  expect(local.map(({ from, to }) => [from.label, to.label])).toEqual(expected);
});

test("the waiver of one join accepts no other, and many joins are accepted together", () => {
  const joins = Array.from({ length: 7 }, (_, i) => ({
    zone: null,
    text: "",
    waiver: `join-domains:a/b${i}`,
  }));
  expect(joins.filter((join) => isWaived(join, ["join-domains:a/b1"]))).toEqual([joins[1]]);
  expect(joins.filter((join) => isWaived(join, ["join-domains"]))).toEqual(joins);
  expect(selectOverride(joins)).toEqual({ option: "allow", values: ["join-domains"] });
});

test.each<[string, Step[], Step, string]>([
  ["a link", TWO_TENANTS, LINK, "joins the routing domains of ts-green (az1, az2) and ts-red (az1, az2)"],
  [
    "an open port",
    TAGS,
    attach("gray"),
    "lets port ts-hub-gray in az1 learn the routes of 3 other tenants on ts-hub",
  ],
  [
    "an open port next to one tenant",
    [attach("red", tagged("a"))],
    attach("gray", { "ic-route-tag": "d" }),
    "lets port ts-hub-gray in az1 learn the routes of tenant a on ts-hub",
  ],
])("the join of %s names its tenants", async (_, setup, change, text) => {
  const { domainJoins } = await planChange(await buildHub(setup), { edits: [change].flat() });
  expect(domainJoins.map((join) => join.text)).toEqual([text]);
});
