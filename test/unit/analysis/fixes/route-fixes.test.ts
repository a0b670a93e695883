// Tests the change that is suggested for each reason for which a route is rejected.
import { expect, test } from "vitest";
import { suggestRouteFix } from "#analysis/fixes/route-fixes";
import type { DecidingRow, RouteReason } from "#core/model/index";
import { addOwnRoute, setZoneOptions } from "#test/harness/analysis/fixture-mutations";
import { nbUuid } from "../doctor/cases/mutations.ts";
import { addNamesake, loadAz1, nbRef } from "./fix-fixtures.ts";

const { view } = loadAz1(addNamesake);
const ROUTE = { prefix: "10.0.2.1/24", routes: 5 };
const ZONE = nbRef("NB_Global", "az1");
const PORT = nbRef("Logical_Router_Port", "lr1-ts1");
const SET_AT_PORT = "set Logical_Router_Port lr1-ts1 options:";

test.each<[RouteReason, DecidingRow, string, string | undefined]>([
  [
    "deny-list",
    { ...ZONE, option: "ic-route-blacklist", value: "10.0.0.0/8,,10.9.0.0/16,10.0.2.9/24" },
    "set NB_Global . options:ic-route-blacklist=10.9.0.0/16",
    "all advertised and learned routes within 10.0.0.0/8, 10.0.2.0/24, on every router of the zone",
  ],
  [
    "deny-list",
    { ...PORT, option: "ic-route-deny-learn", value: "10.0.0.0/8" },
    "remove Logical_Router_Port lr1-ts1 options ic-route-deny-learn",
    "all routes within 10.0.0.0/8, on port lr1-ts1",
  ],
  [
    "allow-list",
    { ...nbRef("Logical_Router", "lr1"), option: "ic-route-filter-adv", value: "10.9.0.0/16" },
    `set Logical_Router ${nbUuid("Logical_Router", "lr1")} options:ic-route-filter-adv="10.9.0.0/16,10.0.2.0/24"`,
    "all routes within 10.0.2.0/24, on every transit port of router lr1",
  ],
  [
    "too-many-routes",
    { ...PORT, option: "limit" },
    `${SET_AT_PORT}limit=6`,
    "up to 6 routes from each zone, on port lr1-ts1",
  ],
  [
    "default-route-not-allowed",
    { ...PORT, option: "default" },
    `${SET_AT_PORT}default=true`,
    "all default routes, on port lr1-ts1",
  ],
  [
    "overlaps-connected-network",
    { ...PORT, option: "overlap" },
    `${SET_AT_PORT}overlap=false`,
    "all routes that overlap a connected network, on port lr1-ts1",
  ],
  ["output-port-disabled", PORT, "set Logical_Router_Port lr1-ts1 enabled=true", undefined],
])("the fix for %s changes the deciding row (case %$)", (reason, decidedBy, command, admits) => {
  const fix = suggestRouteFix(view, { reason, decidedBy }, ROUTE);
  expect([fix?.command.join(" "), fix?.admits]).toEqual([`ovn-nbctl ${command}`, admits]);
});

test.each<[string, Parameters<typeof suggestRouteFix>[1], string]>([
  ["no deciding row", { reason: "router-disabled" }, ROUTE.prefix],
  ["a row outside NB", { reason: "router-disabled", decidedBy: { ...PORT, database: "icSb" } }, ROUTE.prefix],
  ["an invalid prefix", { reason: "router-disabled", decidedBy: PORT }, "bad"],
  ["no option", { reason: "allow-list", decidedBy: PORT }, ROUTE.prefix],
  ["a reason that no column resolves", { reason: "bfd-down", decidedBy: PORT }, ROUTE.prefix],
])("a rejection with %s has no fix", (_, rejection, prefix) => {
  expect(suggestRouteFix(view, rejection, { prefix })).toBeNull();
});

test.each([
  ["advertising-off", "ic-route-adv", "ovn-icctl az undrain az1", "ovn-icctl az undrain az1"],
  ["learning-off", "ic-route-learn", "ovn-nbctl set NB_Global . options:ic-route-learn=true", undefined],
] as const)(
  "%s in a drained zone is fixed, but static routes prevent enabling a new exchange",
  (reason, option, ...expected) => {
    const drain = setZoneOptions(1, { "ic-route-adv": "false", "ovn-ic-drained": "true" });
    const zones = [loadAz1(drain), loadAz1(drain, addOwnRoute("10.9.0.0/16", "169.254.100.2"))];
    const fixes = zones.map((zone) =>
      suggestRouteFix(zone.view, { reason, decidedBy: { ...ZONE, option } }, ROUTE),
    );
    expect(fixes.map((fix) => fix?.command.join(" "))).toEqual(expected);
  },
);
