// Zone status computed from fixture rows.
import { describe, expect, test } from "vitest";
import { SCHEMAS } from "#core/model/index";
import type { FleetDumps } from "#core/state/fleet-state";
import { FleetState, filterFleetDumps } from "#core/state/fleet-state";
import type { StageResult } from "#core/status/status";
import { computeStatus, findDecisiveStage, requiresPortDetails } from "#core/status/status";
import { STATUS_TABLES, withPortDetailTables } from "#core/status/tables";
import { FleetFixture } from "../doctor/fleet-fixture.ts";
import type { Rows } from "../state/dump-fixtures.ts";
import { buildDump, buildFleetDumps, buildUnreachable, nextUuid } from "../state/dump-fixtures.ts";

function getStages(
  dumps: FleetDumps,
  zone = "az1",
): Readonly<Record<string, Pick<StageResult, "state" | "text">>> {
  const found = computeStatus(new FleetState(dumps)).zones.find((one) => one.zone === zone);
  return Object.fromEntries((found?.steps ?? []).map(({ stage, state, text }) => [stage, { state, text }]));
}

const getStageStates = (dumps: FleetDumps, zone = "az1") =>
  Object.values(getStages(dumps, zone)).map(({ state }) => state);

test("reports every stage of a healthy zone as ok", () => {
  expect(getStages(buildFleetDumps())).toEqual({
    registered: { state: "ok", text: "registered" },
    databases: { state: "ok", text: "NB and SB reachable" },
    controller: { state: "ok", text: "acknowledged nb_ic_cfg 4" },
    gateways: { state: "ok", text: "1 gateway" },
    ports: { state: "ok", text: "1 port bound" },
    "advertised-routes": { state: "ok", text: "1 route advertised" },
    "learned-routes": { state: "ok", text: "1 route learned" },
  });
  expect(computeStatus(new FleetState(buildFleetDumps())).zones[0]?.state).toBe("ok");
});

test("evaluates an unconfigured zone from the IC databases and reports the other stages as unknown", () => {
  expect(getStageStates(buildFleetDumps(), "az2")).toEqual([
    "ok",
    "unknown",
    "ok",
    "failed",
    "unknown",
    "ok",
    "unknown",
  ]);
  expect(getStages(buildFleetDumps(), "az2")["databases"]?.text).toBe("no NB or SB remote configured");
});

const option = (...pairs: readonly (readonly [string, string])[]): Rows => ({
  NB_Global: [{ name: "az1", options: ["map", pairs.map(([key, value]) => [key, value])] }],
});

/** Builds the logical switch for ts1 with one port of the given type. */
function portOnSwitch(type: string): Rows {
  const port = ["uuid", nextUuid()];
  return {
    Logical_Switch: [{ name: "ts1", other_config: ["map", [["interconn-ts", "ts1"]]], ports: port }],
    Logical_Switch_Port: [{ _uuid: port, name: "ts1-lr1", type }],
  };
}

describe("incomplete zones", () => {
  test.each<[stage: string, state: string, text: string, change: Parameters<typeof buildFleetDumps>[0]]>([
    [
      "gateways",
      "failed",
      "no chassis is configured as an interconnection gateway",
      { icSb: { Gateway: [] } },
    ],
    [
      "ports",
      "off",
      "no port on a transit switch or router (none configured)",
      { icSb: { Port_Binding: [] } },
    ],
    [
      "ports",
      "failed",
      "port ts1-lr1 on ts1 is not registered in IC-SB",
      { icSb: { Port_Binding: [] }, nb: portOnSwitch("router") },
    ],
    [
      "ports",
      "off",
      "no port on a transit switch or router (none configured)",
      { icSb: { Port_Binding: [] }, nb: portOnSwitch("remote") },
    ],
    [
      "ports",
      "failed",
      "unconnected router port lr1-ts1 is not registered in IC-SB",
      { icSb: { Port_Binding: [] }, nb: { ...portOnSwitch(""), Logical_Router_Port: [{ name: "lr1-ts1" }] } },
    ],
    [
      "advertised-routes",
      "off",
      "no routes advertised: the zone has no transit port",
      { icSb: { Port_Binding: [], Route: [] } },
    ],
    ["advertised-routes", "failed", "no routes advertised", { icSb: { Route: [] } }],
    [
      "advertised-routes",
      "off",
      "ic-route-adv is not set",
      { icSb: { Route: [] }, nb: option(["ic-route-learn", "true"]) },
    ],
    [
      "advertised-routes",
      "off",
      "drained: routes withdrawn",
      { icSb: { Route: [] }, nb: option(["ic-route-adv", "false"], ["ovn-ic-drained", "true"]) },
    ],
    [
      "learned-routes",
      "off",
      "ic-route-learn is not set",
      { nb: { ...option(["ic-route-adv", "true"]), Logical_Router_Static_Route: [] } },
    ],
    [
      "learned-routes",
      "failed",
      "learned none of the 1 route that other zones advertise",
      { nb: { Logical_Router_Static_Route: [] } },
    ],
    [
      "learned-routes",
      "ok",
      "no other zone advertises a route",
      { icSb: { Route: [] }, nb: { Logical_Router_Static_Route: [] } },
    ],
    [
      "controller",
      "failed",
      "not responding (nb_ic_cfg 4, expected 7)",
      { icNb: { IC_NB_Global: [{ nb_ic_cfg: 7 }] } },
    ],
    // This zone was registered after all other zones had acknowledged the request.
    [
      "controller",
      "ok",
      "no nb_ic_cfg request pending",
      { icNb: { IC_NB_Global: [{ nb_ic_cfg: 7 }] }, icSb: { IC_SB_Global: [{ nb_ic_cfg: 7 }] } },
    ],
  ])("%s is %s: %s", (stage, state, text, change) => {
    expect(getStages(buildFleetDumps(change))[stage]).toEqual({ state, text });
  });

  test("names the first unbound port and counts the others", () => {
    const [zone] = new FleetState(buildFleetDumps()).ic.icSb.Availability_Zone;
    const port = (name: string, key: number) => ({
      logical_port: name,
      transit_switch: "ts1",
      availability_zone: ["uuid", zone?._uuid ?? ""],
      tunnel_key: key,
    });
    const dumps = buildFleetDumps();
    const icSb = { ...dumps.icSb };
    if (!("tables" in icSb)) throw new Error("expected a dump");
    const row = icSb.tables["Availability_Zone"]?.[0];
    const own = typeof row === "object" && row !== null && "_uuid" in row ? row["_uuid"] : null;
    const bindings = [port("a", 2), port("b", 3)].map((one, i) => ({
      ...one,
      _uuid: ["uuid", `00000000-0000-4000-9000-00000000000${i}`],
      availability_zone: own ?? null,
    }));
    const changed = { ...dumps, icSb: { ...icSb, tables: { ...icSb.tables, Port_Binding: bindings } } };
    expect(getStages(changed)["ports"]).toEqual({
      state: "failed",
      text: "port a on ts1 is not bound to a gateway (and 1 more)",
    });
  });

  test("distinguishes an unregistered zone from an unnamed one", () => {
    const alone = { icSb: { Availability_Zone: [], Gateway: [], Port_Binding: [], Route: [] } };
    expect(getStages(buildFleetDumps(alone))["registered"]).toEqual({
      state: "failed",
      text: "not registered in IC-SB: no controller has run in this zone",
    });
    const nameless = buildFleetDumps({ ...alone, nb: { NB_Global: [{ name: "" }] } });
    expect(getStages(nameless)["registered"]).toEqual({ state: "failed", text: "NB_Global.name is not set" });
    const fresh = buildFleetDumps({ ...alone, nb: { NB_Global: [] } });
    expect(getStages(fresh)["registered"]).toEqual({ state: "failed", text: "NB_Global.name is not set" });
  });
});

test("fails a zone that was renamed to another zone's name", () => {
  const fixture = new FleetFixture();
  expect(getStages(filterFleetDumps(fixture.dumps, STATUS_TABLES), "az2")["registered"]?.state).toBe("ok");
  fixture.set("az2.nb", "NB_Global", "az2", { name: "az1" });
  expect(getStages(filterFleetDumps(fixture.dumps, STATUS_TABLES), "az2")["registered"]).toEqual({
    state: "failed",
    text: "renamed to az1, but its rows are still registered under az2",
  });
});

test("fails a zone whose IC-NB was replaced", () => {
  const fixture = new FleetFixture().set("az1.nb", "NB_Global", "az1", {
    external_ids: { "interconn-nb": nextUuid() },
  });
  expect(requiresPortDetails(new FleetState(filterFleetDumps(fixture.dumps, STATUS_TABLES)))).toBe(true);
  const found = () =>
    getStages(filterFleetDumps(fixture.dumps, withPortDetailTables(STATUS_TABLES)))["databases"];
  expect(found()).toEqual({ state: "ok", text: "NB and SB reachable" });
  fixture.drop("ic.nb", "Transit_Switch");
  expect(found()).toEqual({
    state: "failed",
    text: "writes suspended: IC-NB was replaced",
  });
});

describe("registered ports that cannot forward traffic", () => {
  test.each<[text: string, state: string, change: (fixture: FleetFixture) => unknown]>([
    [
      "port ts1-az1 on ts1 is disabled",
      "off",
      (fixture) => fixture.set("az1.nb", "Logical_Switch_Port", "ts1-az1", { enabled: false }),
    ],
    [
      "router port lr1-ts1 behind ts1-az1 on ts1 is disabled",
      "off",
      (fixture) => fixture.set("az1.nb", "Logical_Router_Port", "lr1-ts1", { enabled: false }),
    ],
    [
      "router lr1 behind ts1-az1 on ts1 is disabled",
      "off",
      (fixture) =>
        fixture
          .set("az1.nb", "Logical_Router", "lr1", { enabled: false })
          .set("ic.sb", "Port_Binding", "ts1-az1", { gateway: "" }),
    ],
    [
      "port ts1-az1 on ts1 has the same address aa:aa:aa:aa:aa:02 as port ts1-az2 of zone az2",
      "failed",
      (fixture) =>
        fixture.set("ic.sb", "Port_Binding", "ts1-az1", { address: "aa:aa:aa:aa:aa:02 169.254.100.1/24" }),
    ],
    [
      "1 port bound",
      "ok",
      (fixture) => fixture.set("az1.nb", "Logical_Router_Port", "lr1-ls1", { enabled: false }),
    ],
  ])("%s", (text, state, change) => {
    const fixture = new FleetFixture();
    change(fixture);
    expect(getStages(filterFleetDumps(fixture.dumps, STATUS_TABLES))["ports"]).toEqual({ state, text });
  });
});

test("reports a loopback encap IP, a misspelled option value and peers without routes", () => {
  const fixture = new FleetFixture()
    .set("ic.sb", "Encap", "gw1", { ip: "127.0.0.1" })
    .set("az2.nb", "NB_Global", "az2", { options: { "ic-route-learn": "true", "ic-strict": "true" } })
    .set("az1.nb", "NB_Global", "az1", { options: { "ic-route-adv": "ture" } })
    .drop("ic.sb", "Route")
    .drop("az2.nb", "Logical_Router_Static_Route")
    .set("az2.nb", "Logical_Router", "lr2", { static_routes: [] });
  const read = filterFleetDumps(fixture.dumps, STATUS_TABLES);
  expect(getStages(read)["gateways"]).toEqual({
    state: "failed",
    text: "gateway gw1 has an unusable tunnel address 127.0.0.1",
  });
  expect(getStages(read)["advertised-routes"]).toEqual({
    state: "off",
    text: 'ic-route-adv is "ture", not true',
  });
  expect(getStages(read, "az2")["learned-routes"]).toEqual({
    state: "failed",
    text: "no other zone advertises a route",
  });
});

test("a loopback encap IP is healthy if no other zone sets ic-strict", () => {
  const { dumps } = new FleetFixture().set("ic.sb", "Encap", "gw1", { ip: "127.0.0.1" });
  expect(getStages(filterFleetDumps(dumps, STATUS_TABLES))["gateways"]).toMatchObject({ text: "1 gateway" });
});

test("distinguishes an unregistered gateway from a missing one", () => {
  const dumps = buildFleetDumps({ icSb: { Gateway: [] } });
  const zones = dumps.zones.map((zone) => ({
    ...zone,
    sb: buildDump("sb", {
      SB_Global: [{}],
      Chassis: [{ name: "gw1", other_config: ["map", [["is-interconn", "true"]]] }],
    }),
  }));
  expect(getStages({ ...dumps, zones })["gateways"]).toEqual({
    state: "failed",
    text: "gateway chassis gw1 is not registered in IC-SB",
  });
});

test("accepts a transit router port without a gateway", () => {
  const port = (transit: string) => {
    const dumps = buildFleetDumps({ icNb: { Transit_Router: [{ name: "tr1" }] } });
    if (!("tables" in dumps.icSb)) throw new Error("expected a dump");
    const { tables } = dumps.icSb;
    const ports = (tables["Port_Binding"] ?? []).map((row) => ({
      ...Object(row),
      transit_switch: transit,
      gateway: "",
    }));
    return { ...dumps, icSb: { ...dumps.icSb, tables: { ...tables, Port_Binding: ports } } };
  };
  expect(getStages(port("tr1"))["ports"]).toEqual({ state: "ok", text: "1 port bound" });
  expect(getStages(port("ts1"))["ports"]?.state).toBe("failed");
});

test("omits the controller stage if the schema has no nb_ic_cfg", () => {
  const { icNb, ...others } = buildFleetDumps();
  if (!("tables" in icNb)) throw new Error("expected a dump");
  const { IC_NB_Global: _, ...tables } = SCHEMAS.icNb.tables;
  const schema = JSON.parse(JSON.stringify({ ...SCHEMAS.icNb, tables }));
  const old = { ...others, icNb: { ...icNb, schema } };
  const { zones, ic } = computeStatus(new FleetState(old));
  expect(zones[0]?.steps.map(({ stage }) => stage)).not.toContain("controller");
  expect([zones[0]?.state, ic.nbIcCfg]).toEqual(["ok", null]);
});

describe("unreachable databases", () => {
  test("IC-SB makes the stages that depend on it unknown", () => {
    const dumps = { ...buildFleetDumps(), icSb: buildUnreachable("icSb", "Connection refused") };
    expect(new Set(getStageStates(dumps))).toEqual(new Set(["unknown", "ok"]));
    expect(computeStatus(new FleetState(dumps)).unreachable).toEqual([
      buildUnreachable("icSb", "Connection refused"),
    ]);
  });

  test("IC-NB makes the controller stage unknown but not the gateways stage", () => {
    const dumps = { ...buildFleetDumps(), icNb: buildUnreachable("icNb") };
    expect(getStages(dumps)["controller"]?.state).toBe("unknown");
    expect(getStages(dumps)["gateways"]?.state).toBe("ok");
  });

  test("a zone's SB fails the databases stage and makes learned routes unknown", () => {
    const { zones, ...ic } = buildFleetDumps();
    const dumps = {
      ...ic,
      zones: zones.map((zone) => ({ ...zone, sb: buildUnreachable("sb", "no answer") })),
    };
    expect(getStages(dumps)["databases"]).toEqual({
      state: "failed",
      text: "SB: unix:sb.sock: no answer",
    });
    expect(getStages(dumps)["learned-routes"]?.state).toBe("unknown");
  });
});

test("findDecisiveStage prefers failed, then unknown, then off", () => {
  const step = (stage: StageResult["stage"], state: StageResult["state"]): StageResult => ({
    stage,
    state,
    text: "",
  });
  const [off, unclear, failed] = [
    step("learned-routes", "off"),
    step("controller", "unknown"),
    step("ports", "failed"),
  ];
  expect(findDecisiveStage([step("registered", "ok"), off, unclear, failed])).toBe(failed);
  expect(findDecisiveStage([off, unclear])).toBe(unclear);
  expect(findDecisiveStage([off])).toBe(off);
});
