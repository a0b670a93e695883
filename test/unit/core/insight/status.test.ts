// How far a zone has come, from rows alone.
import { describe, expect, test } from "vitest";
import type { Readings, Step } from "../../../../src/core/insight/index.ts";
import {
  decisiveStep,
  narrowed,
  needsMore,
  STATUS_NEEDS,
  statusOf,
  World,
  withMore,
} from "../../../../src/core/insight/index.ts";
import { SCHEMAS } from "../../../../src/core/model/index.ts";
import { Rooms } from "./doctor/worlds.ts";
import type { Rows } from "./readings.ts";
import { captured, unreachable, uuid, world } from "./readings.ts";

function steps(readings: Readings, zone = "az1"): Readonly<Record<string, Pick<Step, "state" | "text">>> {
  const found = statusOf(new World(readings)).zones.find((one) => one.zone === zone);
  return Object.fromEntries((found?.steps ?? []).map(({ rung, state, text }) => [rung, { state, text }]));
}

const states = (readings: Readings, zone = "az1") =>
  Object.values(steps(readings, zone)).map(({ state }) => state);

test("a zone in order: each step says what there is", () => {
  expect(steps(world())).toEqual({
    registered: { state: "ok", text: "registered" },
    databases: { state: "ok", text: "NB and SB read" },
    controller: { state: "ok", text: "acknowledged 4" },
    gateways: { state: "ok", text: "1 gateway" },
    ports: { state: "ok", text: "1 port bound" },
    "routes-out": { state: "ok", text: "1 route advertised" },
    "routes-in": { state: "ok", text: "1 route learned" },
  });
  expect(statusOf(new World(world())).zones[0]?.state).toBe("ok");
});

test("of a zone whose databases nobody named, what the global ones have is told, and the rest is undetermined", () => {
  expect(states(world(), "az2")).toEqual([
    "ok",
    "undetermined",
    "ok",
    "failed",
    "undetermined",
    "ok",
    "undetermined",
  ]);
  expect(steps(world(), "az2")["databases"]?.text).toBe("nobody said where its databases are");
});

const option = (...pairs: readonly (readonly [string, string])[]): Rows => ({
  NB_Global: [{ name: "az1", options: ["map", pairs.map(([key, value]) => [key, value])] }],
});

/** A port of some type on the logical switch that stands for ts1. */
function portOnSwitch(type: string): Rows {
  const port = ["uuid", uuid()];
  return {
    Logical_Switch: [{ name: "ts1", other_config: ["map", [["interconn-ts", "ts1"]]], ports: port }],
    Logical_Switch_Port: [{ _uuid: port, name: "ts1-lr1", type }],
  };
}

describe("what is missing is named", () => {
  test.each<[rung: string, state: string, text: string, change: Parameters<typeof world>[0]]>([
    [
      "gateways",
      "failed",
      "no gateway: no chassis of it is an interconnection gateway",
      { icSb: { Gateway: [] } },
    ],
    [
      "ports",
      "off",
      "no port on a transit switch or router, and none is asked for",
      { icSb: { Port_Binding: [] } },
    ],
    [
      "ports",
      "failed",
      "port ts1-lr1 on ts1 is not known to other zones",
      { icSb: { Port_Binding: [] }, nb: portOnSwitch("router") },
    ],
    [
      "ports",
      "off",
      "no port on a transit switch or router, and none is asked for",
      { icSb: { Port_Binding: [] }, nb: portOnSwitch("remote") },
    ],
    [
      "ports",
      "failed",
      "port lr1-ts1 of a router, which leads to no switch, is not known to other zones",
      { icSb: { Port_Binding: [] }, nb: { ...portOnSwitch(""), Logical_Router_Port: [{ name: "lr1-ts1" }] } },
    ],
    ["routes-out", "off", "without a port it advertises no route", { icSb: { Port_Binding: [], Route: [] } }],
    ["routes-out", "failed", "it advertises no route", { icSb: { Route: [] } }],
    [
      "routes-out",
      "off",
      "ic-route-adv is not true",
      { icSb: { Route: [] }, nb: option(["ic-route-learn", "true"]) },
    ],
    [
      "routes-out",
      "off",
      "drained: its routes are withdrawn",
      { icSb: { Route: [] }, nb: option(["ic-route-adv", "false"], ["ovn-ic-drained", "true"]) },
    ],
    [
      "routes-in",
      "off",
      "ic-route-learn is not true",
      { nb: { ...option(["ic-route-adv", "true"]), Logical_Router_Static_Route: [] } },
    ],
    [
      "routes-in",
      "failed",
      "it has learned none of the 1 route of other zones",
      { nb: { Logical_Router_Static_Route: [] } },
    ],
    [
      "routes-in",
      "ok",
      "no other zone advertises a route",
      { icSb: { Route: [] }, nb: { Logical_Router_Static_Route: [] } },
    ],
    [
      "controller",
      "failed",
      "3 behind: asked for 7, it has acknowledged 4",
      { icNb: { IC_NB_Global: [{ nb_ic_cfg: 7 }] } },
    ],
    // It has joined after all others had acknowledged that.
    [
      "controller",
      "ok",
      "nothing was asked yet",
      { icNb: { IC_NB_Global: [{ nb_ic_cfg: 7 }] }, icSb: { IC_SB_Global: [{ nb_ic_cfg: 7 }] } },
    ],
  ])("%s is %s: %s", (rung, state, text, change) => {
    expect(steps(world(change))[rung]).toEqual({ state, text });
  });

  test("a port that no gateway has, and how many more there are", () => {
    const [zone] = new World(world()).global.icSb.Availability_Zone;
    const port = (name: string, key: number) => ({
      logical_port: name,
      transit_switch: "ts1",
      availability_zone: ["uuid", zone?._uuid ?? ""],
      tunnel_key: key,
    });
    const readings = world();
    const icSb = { ...readings.icSb };
    if (!("tables" in icSb)) throw new Error("not captured");
    const row = icSb.tables["Availability_Zone"]?.[0];
    const own = typeof row === "object" && row !== null && "_uuid" in row ? row["_uuid"] : null;
    const bindings = [port("a", 2), port("b", 3)].map((one, i) => ({
      ...one,
      _uuid: ["uuid", `00000000-0000-4000-9000-00000000000${i}`],
      availability_zone: own ?? null,
    }));
    const changed = { ...readings, icSb: { ...icSb, tables: { ...icSb.tables, Port_Binding: bindings } } };
    expect(steps(changed)["ports"]).toEqual({
      state: "failed",
      text: "port a on ts1 is bound to no gateway, and 1 more",
    });
  });

  test("a zone that has not registered, with a name or without", () => {
    const alone = { icSb: { Availability_Zone: [], Gateway: [], Port_Binding: [], Route: [] } };
    expect(steps(world(alone))["registered"]).toEqual({
      state: "failed",
      text: "no Availability_Zone of that name: no controller has run there",
    });
    const nameless = world({ ...alone, nb: { NB_Global: [{ name: "" }] } });
    expect(steps(nameless)["registered"]).toEqual({ state: "failed", text: "NB_Global has no name" });
    const fresh = world({ ...alone, nb: { NB_Global: [] } });
    expect(steps(fresh)["registered"]).toEqual({ state: "failed", text: "NB_Global has no name" });
  });
});

test("a zone that has another one's name is not in order, though its former row is", () => {
  const rooms = new Rooms();
  expect(steps(narrowed(rooms.readings, STATUS_NEEDS), "az2")["registered"]?.state).toBe("ok");
  rooms.set("az2.nb", "NB_Global", "az2", { name: "az1" });
  expect(steps(narrowed(rooms.readings, STATUS_NEEDS), "az2")["registered"]).toEqual({
    state: "failed",
    text: "its name is az1 now, and what is its own is still registered as az2's",
  });
});

test("a zone whose interconnection database was made anew is not in order, whatever the schemas", () => {
  const rooms = new Rooms().set("az1.nb", "NB_Global", "az1", { external_ids: { "interconn-nb": uuid() } });
  expect(needsMore(new World(narrowed(rooms.readings, STATUS_NEEDS)))).toBe(true);
  const found = () => steps(narrowed(rooms.readings, withMore(STATUS_NEEDS)))["databases"];
  expect(found()).toEqual({ state: "ok", text: "NB and SB read" });
  rooms.drop("ic.nb", "Transit_Switch");
  expect(found()).toEqual({
    state: "failed",
    text: "nothing is written: the northbound interconnection database is another one than before",
  });
});

describe("a port through which nothing gets, though all steps are done", () => {
  test.each<[text: string, state: string, change: (rooms: Rooms) => unknown]>([
    [
      "port ts1-az1 on ts1 is switched off",
      "off",
      (rooms) => rooms.set("az1.nb", "Logical_Switch_Port", "ts1-az1", { enabled: false }),
    ],
    [
      "router port lr1-ts1 behind ts1-az1 on ts1 is switched off",
      "off",
      (rooms) => rooms.set("az1.nb", "Logical_Router_Port", "lr1-ts1", { enabled: false }),
    ],
    [
      "router lr1 behind ts1-az1 on ts1 is switched off",
      "off",
      (rooms) =>
        rooms
          .set("az1.nb", "Logical_Router", "lr1", { enabled: false })
          .set("ic.sb", "Port_Binding", "ts1-az1", { gateway: "" }),
    ],
    [
      "port ts1-az1 on ts1 has aa:aa:aa:aa:aa:02, as port ts1-az2 of zone az2 has",
      "failed",
      (rooms) =>
        rooms.set("ic.sb", "Port_Binding", "ts1-az1", { address: "aa:aa:aa:aa:aa:02 169.254.100.1/24" }),
    ],
    [
      "1 port bound",
      "ok",
      (rooms) => rooms.set("az1.nb", "Logical_Router_Port", "lr1-ls1", { enabled: false }),
    ],
  ])("%s", (text, state, change) => {
    const rooms = new Rooms();
    change(rooms);
    expect(steps(narrowed(rooms.readings, STATUS_NEEDS))["ports"]).toEqual({ state, text });
  });
});

test("a tunnel address that can be no host's, a switch that is misspelt, and zones that keep their routes", () => {
  const rooms = new Rooms()
    .set("ic.sb", "Encap", "gw1", { ip: "127.0.0.1" })
    .set("az2.nb", "NB_Global", "az2", { options: { "ic-route-learn": "true", "ic-strict": "true" } })
    .set("az1.nb", "NB_Global", "az1", { options: { "ic-route-adv": "ture" } })
    .drop("ic.sb", "Route")
    .drop("az2.nb", "Logical_Router_Static_Route")
    .set("az2.nb", "Logical_Router", "lr2", { static_routes: [] });
  const read = narrowed(rooms.readings, STATUS_NEEDS);
  expect(steps(read)["gateways"]).toEqual({
    state: "failed",
    text: "gateway gw1 has tunnel address 127.0.0.1, which can be no host's",
  });
  expect(steps(read)["routes-out"]).toEqual({ state: "off", text: 'ic-route-adv is "ture", not true' });
  expect(steps(read, "az2")["routes-in"]).toEqual({
    state: "failed",
    text: "no other zone advertises a route",
  });
});

test("a loopback encap IP is healthy if no other zone sets ic-strict", () => {
  const { readings } = new Rooms().set("ic.sb", "Encap", "gw1", { ip: "127.0.0.1" });
  expect(steps(narrowed(readings, STATUS_NEEDS))["gateways"]).toMatchObject({ text: "1 gateway" });
});

test("a gateway that nobody has registered is not said to be none", () => {
  const readings = world({ icSb: { Gateway: [] } });
  const zones = readings.zones.map((zone) => ({
    ...zone,
    sb: captured("sb", {
      SB_Global: [{}],
      Chassis: [{ name: "gw1", other_config: ["map", [["is-interconn", "true"]]] }],
    }),
  }));
  expect(steps({ ...readings, zones })["gateways"]).toEqual({
    state: "failed",
    text: "chassis gw1 is a gateway, and no controller has told other zones of it",
  });
});

test("a port of a transit router is bound to no gateway, and nothing is wrong with that", () => {
  const port = (transit: string) => {
    const readings = world({ icNb: { Transit_Router: [{ name: "tr1" }] } });
    if (!("tables" in readings.icSb)) throw new Error("not captured");
    const { tables } = readings.icSb;
    const ports = (tables["Port_Binding"] ?? []).map((row) => ({
      ...Object(row),
      transit_switch: transit,
      gateway: "",
    }));
    return { ...readings, icSb: { ...readings.icSb, tables: { ...tables, Port_Binding: ports } } };
  };
  expect(steps(port("tr1"))["ports"]).toEqual({ state: "ok", text: "1 port bound" });
  expect(steps(port("ts1"))["ports"]?.state).toBe("failed");
});

test("without sequence numbers nobody can tell whether a controller runs, and no step speaks of it", () => {
  const { icNb, ...others } = world();
  if (!("tables" in icNb)) throw new Error("not captured");
  const { IC_NB_Global: _, ...tables } = SCHEMAS.icNb.tables;
  const schema = JSON.parse(JSON.stringify({ ...SCHEMAS.icNb, tables }));
  const old = { ...others, icNb: { ...icNb, schema } };
  const { zones, global } = statusOf(new World(old));
  expect(zones[0]?.steps.map(({ rung }) => rung)).not.toContain("controller");
  expect([zones[0]?.state, global.asked]).toEqual(["ok", null]);
});

describe("what could not be read is never a verdict", () => {
  test("the global southbound database", () => {
    const readings = { ...world(), icSb: unreachable("icSb", "Connection refused") };
    expect(new Set(states(readings))).toEqual(new Set(["undetermined", "ok"]));
    expect(statusOf(new World(readings)).unreachable).toEqual([unreachable("icSb", "Connection refused")]);
  });

  test("the global northbound database", () => {
    const readings = { ...world(), icNb: unreachable("icNb") };
    expect(steps(readings)["controller"]?.state).toBe("undetermined");
    expect(steps(readings)["gateways"]?.state).toBe("ok");
  });

  test("a zone's own", () => {
    const { zones, ...global } = world();
    const readings = {
      ...global,
      zones: zones.map((zone) => ({ ...zone, sb: unreachable("sb", "no answer") })),
    };
    expect(steps(readings)["databases"]).toEqual({
      state: "failed",
      text: "SB: unix:sb.sock: no answer",
    });
    expect(steps(readings)["routes-in"]?.state).toBe("undetermined");
  });
});

test("a zone is judged by what failed; then by what nobody can tell, and then by what is off", () => {
  const step = (rung: Step["rung"], state: Step["state"]): Step => ({ rung, state, text: "" });
  const [off, unclear, failed] = [
    step("routes-in", "off"),
    step("controller", "undetermined"),
    step("ports", "failed"),
  ];
  expect(decisiveStep([step("registered", "ok"), off, unclear, failed])).toBe(failed);
  expect(decisiveStep([off, unclear])).toBe(unclear);
  expect(decisiveStep([off])).toBe(off);
});
