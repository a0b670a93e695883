/** Tests the list of zones, and that its few tables give the same list as all rows. */
import { expect, test } from "vitest";
import type { ListedZone } from "#analysis/status/zones";
import { hasDrainedGateways, listZones, ZONE_LIST_TABLES } from "#analysis/status/zones";
import { formatZoneList } from "#commands/icctl/subcommands/az/list-format";
import { PLAIN_PALETTE } from "#commands/shared/colors";
import {
  DeploymentState,
  filterDeploymentDumps,
  listUnavailableDatabases,
} from "#deployment/state/deployment-state";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import {
  buildDeployment,
  buildFixture,
  combine,
  runOvn,
  setIcSb,
  setRelease,
  setZoneOptions,
} from "#test/harness/analysis/fixture-mutations";
import { addChassis, drain } from "#test/unit/deployment/gateway-mutations";

const OURS = { kind: "ovn-ic-tools", release: null } as const;

test.each<[string, FixtureMutation, Partial<ListedZone>]>([
  [
    "this project's controller",
    setRelease(1, "24.03.2-20.33.0"),
    { controller: OURS, release: "24.03.2", drain: "none" },
  ],
  [
    "OVN's controller",
    runOvn("23.03.1"),
    { controller: { kind: "ovn", release: "23.03.1" }, release: "23.03.1" },
  ],
  [
    "a route that shows a takeover by OVN's controller",
    combine(setRelease(1, "24.03.2-20.33.0"), setIcSb("Route", "az1", { nexthop: "fe80::1" })),
    { controller: { kind: "ovn", release: "24.03.2" } },
  ],
  ["a drain", setZoneOptions(1, { "ovn-ic-drained": "true", "ic-route-adv": "false" }), { drain: "drained" }],
  ["a reverted drain", setZoneOptions(1, { "ovn-ic-drained": "true" }), { drain: "reverted" }],
  [
    "a gateway that is not registered",
    addChassis("gw3", "unregistered"),
    {
      gateways: [
        { name: "gw1", hostname: "host1", drain: "none", unusableReason: null },
        expect.objectContaining({ name: "gw3", unusableReason: expect.any(String) }),
      ],
    },
  ],
])("lists a zone with %s, without reading its routers", (_, mutation, expected) => {
  const { dumps } = buildFixture(mutation);
  const state = new DeploymentState(filterDeploymentDumps(dumps, ZONE_LIST_TABLES));
  expect(hasDrainedGateways(state)).toBe(false);
  expect(listZones(state)[0]).toMatchObject({ name: "az1", kind: "loaded", registered: true, ...expected });
  expect(listZones(state)).toEqual(listZones(new DeploymentState(dumps)));
});

test("a drained gateway needs the ports, which show that it is still active", () => {
  const state = buildDeployment(drain("gw1"));
  expect(hasDrainedGateways(state)).toBe(true);
  expect(listZones(state)[0]?.gateways).toMatchObject([{ name: "gw1", drain: "still-active" }]);
});

test("a configured zone that was decommissioned is not listed", () => {
  const { dumps } = buildFixture();
  const zones = dumps.zones.map((zone, i) =>
    i === 1 ? { ...zone, ignored: "decommissioned" as const } : zone,
  );
  expect(listZones(new DeploymentState({ ...dumps, zones })).map(({ name }) => name)).toEqual(["az1"]);
});

test("without IC-SB, the gateways and the drain are unknown", () => {
  const icSb = {
    database: "icSb",
    remote: "unix:ic-sb.sock",
    kind: "unreachable",
    reason: "connection refused",
  } as const;
  const state = new DeploymentState({ ...buildFixture().dumps, icSb });
  const zones = listZones(state);
  expect(zones).toMatchObject(
    Array(2).fill({ kind: "unread", registered: null, drain: "unknown", gateways: null }),
  );
  expect(formatZoneList(zones, listUnavailableDatabases(state), PLAIN_PALETTE)).toMatch(
    /^az1( +unknown){4}$/m,
  );
});
