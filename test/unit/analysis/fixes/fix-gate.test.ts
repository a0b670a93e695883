// Tests the effect that each command is assigned, and the commands that replace a withheld one.
import { expect, test } from "vitest";
import { classifyFix } from "#analysis/fixes/fix-effects";
import { gateFixes } from "#analysis/fixes/fix-gate";
import { inspectionFix, nbctlFix } from "#analysis/fixes/fixes";
import type { NbWrite } from "#analysis/fixes/nb-writes";
import { changeElement, nbCommand, setColumn, setKey, setsOption } from "#analysis/fixes/nb-writes";
import { isControllerRow, undoFix } from "#analysis/fixes/undo";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { addNb, addOwnRoute, setRouter, setZoneOptions } from "#test/harness/analysis/fixture-mutations";
import { declarePort } from "#test/unit/deployment/gateway-mutations";
import { nbUuid, noChange, setPortOptions } from "../doctor/cases/mutations.ts";
import { addPolicy } from "../reachability/fixtures.ts";
import { addSnat, formatFix, loadAz1, nbRef } from "./fix-fixtures.ts";

const ROUTE = "Logical_Router_Static_Route";
const setZoneKey = (key: string, value: string) => setKey("NB_Global", ".", "options", key, value);
const denyAtPort = (record: string, value: string) =>
  setKey("Logical_Router_Port", record, "options", "ic-route-deny-adv", value);
const removeRoute = (name: string) =>
  changeElement("remove", "Logical_Router", "lr1", "static_routes", nbUuid(ROUTE, name));
const deleteRouter = nbCommand("lr-del", [nbUuid("Logical_Router", "lr1")]);
const deleteSwitch = nbCommand("ls-del", [nbUuid("Logical_Switch", "ts1")]);
const localRoute = addOwnRoute("10.9.0.0/16", "10.0.1.9");
const discardRoute = addOwnRoute("10.0.0.0/23", "discard", { external_ids: { "ic-aggregate": "true" } });
const portDenyList = setPortOptions({ "ic-route-deny-adv": "10.8.0.0/16,10.9.0.0/16" });
const addAcl: FixtureMutation = (fixture) =>
  fixture
    .add("az1.nb", "ACL", { _uuid: "acl", direction: "to-lport", action: "drop", match: "ip4" })
    .set("az1.nb", "Logical_Switch", "ts1", { acls: ["acl"] });

test.each<[string, string, NbWrite, FixtureMutation?]>([
  ["enabling a router", "none", setColumn("Logical_Router", "lr1", "enabled", "true")],
  ["changing a next hop", "changes-forwarding", setColumn(ROUTE, "own", "nexthop", "10.0.1.9")],
  ["pinning a router", "none", setKey("Logical_Router", "lr1", "options", "chassis", "gw1")],
  [
    "setting an aggregate",
    "changes-forwarding",
    setKey("Logical_Router", "lr1", "options", "ic-route-aggregate", "10.0.0.0/8"),
  ],
  ["deleting a switch without ACLs", "none", deleteSwitch],
  ["deleting a switch with an ACL", "changes-forwarding", deleteSwitch, addAcl],
  ["deleting an unknown switch", "changes-forwarding", nbCommand("ls-del", ["ls9"])],
  ["deleting a router with only learned routes", "none", deleteRouter],
  ["deleting a router with a static route", "changes-forwarding", deleteRouter, localRoute],
  ["deleting a router with a NAT rule", "changes-forwarding", deleteRouter, addSnat],
  [
    "deleting a router with a policy",
    "changes-forwarding",
    deleteRouter,
    (fixture) => addPolicy(fixture, { match: "ip4", action: "drop" }),
  ],
  ["deleting an unknown router", "changes-forwarding", nbCommand("lr-del", ["lr9"])],
  ["removing a learned route", "none", removeRoute("10.0.2.1/24")],
  ["removing the discard route of an aggregate", "none", removeRoute("own"), discardRoute],
  ["removing a static route", "changes-forwarding", removeRoute("own"), localRoute],
  ["removing an unknown route", "changes-forwarding", removeRoute("own")],
  ["enabling learning", "none", setZoneKey("ic-route-learn", "true")],
  [
    "enabling learning in a zone with static routes",
    "widens-filter",
    setZoneKey("ic-route-learn", "true"),
    addOwnRoute("10.9.0.0/16", "169.254.100.2"),
  ],
  ["withholding default routes", "changes-forwarding", setZoneKey("ic-route-adv-default", "false")],
  ["advertising default routes", "widens-filter", setZoneKey("ic-route-adv-default", "true")],
  ["starting the zone's deny list", "changes-forwarding", setZoneKey("ic-route-denylist", "10.9.0.0/16")],
  [
    "removing the zone's deny list",
    "widens-filter",
    changeElement("remove", "NB_Global", ".", "options", "ic-route-denylist"),
  ],
  [
    "narrowing an entry of the zone's deny list",
    "widens-filter",
    setZoneKey("ic-route-denylist", "10.9.0.0/24"),
    setZoneOptions(1, { "ic-route-denylist": "10.9.0.0/16" }),
  ],
  ["covering a port's deny list", "changes-forwarding", denyAtPort("lr1-ts1", "10.0.0.0/8"), portDenyList],
  [
    "covering the deny list of a port given by UUID",
    "changes-forwarding",
    denyAtPort(nbUuid("Logical_Router_Port", "lr1-ts1"), "10.0.0.0/8"),
    portDenyList,
  ],
  ["keeping one of two deny entries", "widens-filter", denyAtPort("lr1-ts1", "10.9.0.0/16"), portDenyList],
  ["setting the deny list of an unknown port", "widens-filter", denyAtPort("lr9-ts1", "10.0.0.0/8")],
  [
    "setting the deny list of a router with a port's name",
    "widens-filter",
    setKey("Logical_Router", "lr1-ts1", "options", "ic-route-deny-adv", "10.0.0.0/8"),
  ],
  [
    "setting a port's allow list",
    "widens-filter",
    setKey("Logical_Router_Port", "lr1-ts1", "options", "ic-route-filter-adv", "10.0.0.0/8"),
  ],
])("%s has the effect %s", (_, effect, write, mutate = noChange) => {
  expect(classifyFix(loadAz1(mutate).deployment, nbctlFix("az1", [write]))).toMatchObject([{ effect }]);
});

const { deployment } = loadAz1(localRoute);

test("in a zone that was not read, a write that depends on the rows widens a filter", () => {
  const writes = [deleteRouter, setKey("Logical_Router", "lr1", "options", "chassis", "gw1")];
  expect(classifyFix(deployment, nbctlFix("az9", writes))).toMatchObject([
    { effect: "widens-filter" },
    { effect: "none" },
  ]);
});

test.each([
  [inspectionFix("az1", "ovn-nbctl", "show"), []],
  [{ zone: "az1", argv: ["ovn-nbctl", "show"] }, ["widens-filter"]],
  [{ zone: "az1", argv: ["ovn-sbctl", "chassis-del", "gw1"] }, []],
  [{ zone: null, argv: ["ovn-icctl", "attach"] }, []],
  [{ zone: null, argv: ["ovn-icctl", "apply"] }, ["widens-filter"]],
])("the command %j has the effects %j", (fix, effects) => {
  expect(classifyFix(deployment, fix).map(({ effect }) => effect)).toEqual(effects);
});

const allowDefault = setZoneKey("ic-route-learn-default", "true");
const addAllowPolicy = nbCommand("lr-policy-add", ["lr1", "1", "ip4", "allow"]);
const rows = [nbRef("Logical_Router_Port", "lr1-ts1"), nbRef(ROUTE, "10.9.0.0/16")];

test.each<[string, NbWrite, object, string[]]>([
  [
    "a route option",
    allowDefault,
    { rows },
    ["ovn-nbctl list NB_Global .", "ovn-icctl route explain 10.9.0.0/16"],
  ],
  [
    "a route option that breaks a path",
    allowDefault,
    { paths: { trace: ["vm1", "vm2"] } },
    ["ovn-nbctl list NB_Global .", "ovn-icctl trace vm1 vm2"],
  ],
  [
    "a route",
    removeRoute("own"),
    {},
    [`ovn-nbctl list ${ROUTE} ${nbUuid(ROUTE, "own")}`, "ovn-icctl route explain PREFIX"],
  ],
  [
    "a new policy",
    addAllowPolicy,
    { rows },
    ["ovn-nbctl list Logical_Router_Port lr1-ts1", "ovn-icctl trace SOURCE DESTINATION"],
  ],
  ["a new policy without a row", addAllowPolicy, {}, ["ovn-icctl trace SOURCE DESTINATION"]],
])("all commands of a warning are replaced if one of them writes %s", (_, write, finding, expected) => {
  const fix = [nbCommand("lsp-del", ["old"]), write].map((command) => nbctlFix("az1", [command]));
  expect(gateFixes(deployment, { severity: "warning", fix, ...finding }).map(formatFix)).toEqual(expected);
});

test("an undo is printed even if it widens a filter", () => {
  const fix = [undoFix("az1", [allowDefault])];
  expect(gateFixes(deployment, { severity: "warning", fix })).toEqual(fix);
});

test("only the member isUndo exempts a command from the gate, and not its condition", () => {
  const { isUndo: _isUndo, ...unmarked } = undoFix("az1", [allowDefault]);
  const reworded = { ...undoFix("az1", [allowDefault]), condition: "any wording" };
  expect(gateFixes(deployment, { severity: "warning", fix: [unmarked] })).not.toContainEqual(unmarked);
  expect(gateFixes(deployment, { severity: "warning", fix: [reworded] })).toEqual([reworded]);
});

test("an undo makes each write once, and adds an element before it removes another", () => {
  const remove = changeElement("remove", "Logical_Router_Port", "p", "networks", "10.0.0.1/24");
  const add = changeElement("add", "Logical_Router_Port", "p", "networks", "10.0.9.1/24");
  expect(formatFix(undoFix("az1", [remove, add, remove]))).toBe(
    "ovn-nbctl add Logical_Router_Port p networks 10.0.9.1/24 -- remove Logical_Router_Port p networks 10.0.0.1/24 if the change was a mistake",
  );
});

test("only `set` in the column options sets an option", () => {
  const writes = [
    allowDefault,
    setColumn("NAT", "nat", "type", "snat"),
    changeElement("remove", "NAT", "nat", "options", "key"),
  ];
  expect(writes.map(setsOption)).toEqual([true, false, false]);
});

const ofTransitRouter = { "interconn-tr": "tr1" };

test.each<[string, string, boolean, FixtureMutation?]>([
  [ROUTE, "10.0.2.1/24", true],
  [ROUTE, "own", true, discardRoute],
  [ROUTE, "own", false, localRoute],
  ["Logical_Switch_Port", "ts1-az2", true],
  ["Logical_Switch_Port", "ts1-az1", false],
  ["Logical_Switch_Port", "ts1-az1", true, declarePort("gw1")],
  ["Logical_Switch", "ts1", true],
  ["Logical_Router", "lr1", false],
  ["Logical_Router", "lr1", true, setRouter(1, { options: ofTransitRouter })],
  ["Logical_Router_Port", "lr1-ts1", true, setPortOptions(ofTransitRouter)],
  ["Address_Set", "own", false, addNb(1, "Address_Set", { name: "own" })],
  [
    "Address_Set",
    "learned",
    true,
    addNb(1, "Address_Set", { name: "learned", external_ids: { "ic-learnt": "true" } }),
  ],
])("the controller maintains %s %s: %s (case %$)", (table, name, expected, mutate = noChange) => {
  expect(isControllerRow(loadAz1(mutate).view, nbRef(table, name))).toBe(expected);
});
