// The detection of recreated databases, and of the databases of another deployment.
import { afterEach, describe, expect, test, vi } from "vitest";
import {
  describeForeignIcDatabase,
  describeForeignInterconnection,
  detectForeignIcNb,
  isForeignIcSb,
  isOnForeignInterconnection,
  mayResume,
} from "#core/model/recovery/foreign-ic-database";
import { describeForeignSb } from "#core/model/recovery/foreign-sb";
import {
  describeClusterSplit,
  describeOrphans,
  findOrphans,
  listMissingResources,
} from "#core/model/recovery/ic-database-reset";
import {
  describeHeldRows,
  findIcSbGracePeriod,
  findPeerGraceSeconds,
  findRunningGracePeriod,
  getRequestedGraceSeconds,
} from "#core/model/recovery/ic-sb-grace-period";
import type { FixtureRows } from "#test/harness/memory/memory-zone";
import { createZoneView, fixtureUuid } from "#test/harness/memory/memory-zone";
import { mergeRows } from "../sync/reconcilers/support/table-tests.ts";

const OLD_UUID = "00000000-0000-4000-8000-000000000001";
const REMOTES = { nb: "unix:nb", sb: "unix:sb", icNb: "unix:ic-nb", icSb: "unix:ic-sb" };

function gateway(name: string, zone: string, ids: Record<string, string> = {}): FixtureRows {
  return {
    icSb: {
      Gateway: [{ name, availability_zone: zone, encaps: [name], external_ids: ids }],
      Encap: [{ _uuid: name, type: "geneve", ip: `192.0.2.${name.at(-1)}`, gateway_name: name }],
    },
  };
}

function chassis(name: string, flag: string): FixtureRows {
  return {
    sb: {
      Chassis: [{ name, encaps: [name], other_config: { [flag]: "true" } }],
      Encap: [{ _uuid: name, type: "geneve", ip: `192.0.2.${name.at(-1)}`, chassis_name: name }],
    },
  };
}

function transitSwitch(name: string, type: string, options: Record<string, string> = {}): FixtureRows {
  return {
    nb: {
      Logical_Switch: [{ name, other_config: { "interconn-ts": name }, ports: [`${name}-p`] }],
      Logical_Switch_Port: [{ name: `${name}-p`, type, options }],
    },
  };
}

/** The parts from which each case builds its zone. */
const PARTS = {
  "a name": { nb: { NB_Global: [{ name: "az1" }] } },
  "another recorded IC-NB": {
    nb: { NB_Global: [{ name: "az1", external_ids: { "interconn-nb": OLD_UUID } }] },
  },
  "an accepted IC-NB": { nb: { NB_Global: [{ name: "az1", external_ids: { "interconn-nb": "accept" } }] } },
  "a registration": { icSb: { Availability_Zone: [{ name: "az1" }] } },
  "ts1 with a local port": transitSwitch("ts1", "router"),
  "ts1 with a declared port": transitSwitch("ts1", "router", { "interconn-tsp": "tsp1" }),
  "ts2 with a remote port": transitSwitch("ts2", "remote"),
  "an empty ts3": { nb: { Logical_Switch: [{ name: "ts3", other_config: { "interconn-ts": "ts3" } }] } },
  "an empty tr2": { nb: { Logical_Router: [{ name: "tr2", options: { "interconn-tr": "tr2" } }] } },
  "tr1 with a port on gw2": {
    nb: {
      Logical_Router: [{ name: "tr1", options: { "interconn-tr": "tr1" }, ports: ["trp1"] }],
      Logical_Router_Port: [
        {
          name: "trp1",
          networks: ["10.0.0.1/24"],
          options: { "interconn-tr": "trp1", "requested-chassis": "gw2" },
        },
      ],
    },
  },
  "a learned route": {
    nb: {
      Logical_Router: [{ name: "lr1", static_routes: ["route"] }],
      Logical_Router_Static_Route: [{ _uuid: "route", external_ids: { "ic-learned-route": OLD_UUID } }],
    },
  },
  "a remote port on an ordinary switch": {
    nb: {
      Logical_Switch: [{ name: "ls1", ports: ["p1"] }],
      Logical_Switch_Port: [{ name: "p1", type: "remote" }],
    },
  },
  "ts1 in IC-NB": { icNb: { Transit_Switch: [{ name: "ts1" }] } },
  "tr1 in IC-NB": { icNb: { Transit_Router: [{ name: "tr1" }] } },
  "local gw1": chassis("gw1", "is-interconn"),
  "remote gw2": chassis("gw2", "is-remote"),
  "gw1 in IC-SB": gateway("gw1", "az1"),
  "gw2 in IC-SB": gateway("gw2", "az1"),
  "a foreign datapath": {
    sb: { Datapath_Binding: [{ tunnel_key: 1, external_ids: { "logical-switch": OLD_UUID } }] },
  },
  "an unmarked datapath": { sb: { Datapath_Binding: [{ tunnel_key: 2 }] } },
  "a switch with its datapath": {
    nb: { Logical_Switch: [{ name: "ls2" }] },
    sb: {
      Datapath_Binding: [
        { tunnel_key: 3, external_ids: { "logical-switch": fixtureUuid("nb", "Logical_Switch", "ls2") } },
      ],
    },
  },
  "a router with its datapath": {
    nb: { Logical_Router: [{ name: "lr2" }] },
    sb: {
      Datapath_Binding: [
        { tunnel_key: 4, external_ids: { "logical-router": fixtureUuid("nb", "Logical_Router", "lr2") } },
      ],
    },
  },
} satisfies Record<string, FixtureRows>;
type Part = keyof typeof PARTS;

const buildRows = (...parts: Part[]) => mergeRows(...parts.map((part) => PARTS[part]));
const buildView = (...parts: Part[]) => createZoneView(buildRows(...parts));

describe("IC-NB", () => {
  test.each<[Part[], boolean, boolean]>([
    [["a name", "ts2 with a remote port"], true, true],
    [["a name", "ts2 with a remote port", "a registration"], true, false],
    [["an accepted IC-NB", "ts2 with a remote port"], true, false],
    [["a name", "ts1 with a local port"], false, false],
    [["a name", "ts1 with a local port", "a remote port on an ordinary switch"], false, false],
    [["a name", "ts1 with a local port", "remote gw2"], true, false],
    [["a name", "ts1 with a local port", "a learned route"], true, true],
    [["a name", "ts1 with a local port", "ts2 with a remote port", "ts1 in IC-NB"], false, false],
    [["a name", "a learned route"], false, false],
    [["a name", "tr1 with a port on gw2", "remote gw2"], true, true],
    [["a name", "tr1 with a port on gw2", "remote gw2", "tr1 in IC-NB"], false, false],
    [["another recorded IC-NB", "ts1 with a local port"], true, false],
  ])("with %j is foreign: %s, and refused: %s", (parts, isForeign, isRefused) => {
    const view = buildView(...parts);
    expect(detectForeignIcNb(view) !== null).toBe(isForeign);
    expect(isOnForeignInterconnection(view)).toBe(isRefused);
    expect(describeForeignInterconnection(view, REMOTES)?.reason).toBe(
      isRefused ? "ic-nb-recreated" : undefined,
    );
  });

  test.each<[Part[], boolean]>([
    [["a name", "ts1 with a local port"], false],
    [["a name", "ts1 with a local port", "ts1 in IC-NB"], true],
    [["an accepted IC-NB", "ts1 with a local port"], true],
  ])("with %j lets a controller resume: %s", (parts, expected) => {
    expect(mayResume(buildView(...parts))).toBe(expected);
  });

  test.each<[Part[], string, string]>([
    [["ts1 with a local port"], "transit switch ts1", "ovn-ic-nbctl ts-add ts1"],
    [["ts1 with a declared port", "ts1 in IC-NB"], "port tsp1", "add the ports with tsp-add or trp-add"],
    [
      ["tr1 with a port on gw2"],
      "transit router tr1 and port trp1",
      "ovn-ic-nbctl tr-add tr1, and add the ports with tsp-add or trp-add",
    ],
  ])("that was replaced under %j lacks %s", (parts, missing, fix) => {
    const { text } = describeOrphans(buildView("another recorded IC-NB", ...parts)) ?? {};
    expect(text).toContain(`lacks this zone's ${missing}: `);
    expect(text).toContain(`recreate the missing resources: ${fix}. To delete`);
  });

  test("that was replaced orphans no switch or router without ports", () => {
    expect(findOrphans(buildView("another recorded IC-NB", "an empty ts3", "an empty tr2"))).toBeNull();
  });

  test("with an old schema lacks no transit routers or declared ports", () => {
    const rows = buildRows("ts1 with a declared port", "tr1 with a port on gw2");
    const view = createZoneView(rows, {
      without: ["icSb.Datapath_Binding.nb_ic_uuid", "icNb.Transit_Switch_Port", "icNb.Transit_Switch.ports"],
    });
    expect(listMissingResources(view)).toEqual({ switches: ["ts1"], routers: [], ports: [] });
  });
});

test.each<[Part[], boolean]>([
  [["local gw1"], false],
  [["remote gw2"], true],
  [["a learned route"], true],
  [["remote gw2", "a learned route", "a registration"], false],
])("IC-SB with %j is foreign: %s", (parts, expected) => {
  const view = buildView("a name", ...parts);
  expect(isForeignIcSb(view)).toBe(expected);
  expect(describeForeignIcDatabase(view, REMOTES)?.text).toEqual(
    expected
      ? expect.stringMatching(/^OVN_IC_Southbound \(unix:ic-sb\) .*: it contains no zones/)
      : undefined,
  );
});

test("a foreign IC-NB is described by its missing resources", () => {
  const view = buildView("a name", "a registration", "ts2 with a remote port");
  expect(describeForeignIcDatabase(view, REMOTES)?.text).toMatch(
    /^OVN_IC_Northbound \(unix:ic-nb\) .*: missing transit switch ts2 of zone az1/,
  );
});

test.each([
  ["icNb", "IC-NB"],
  ["icSb", "IC-SB"],
] as const)("a split of %s names %s", (database, label) => {
  expect(describeClusterSplit(buildView(), database, OLD_UUID, ["tcp:a"]).summary).toContain(
    `the ${label} remotes`,
  );
});

test.each<[Part[], boolean]>([
  [["remote gw2", "a foreign datapath"], true],
  [["remote gw2", "a foreign datapath", "gw1 in IC-SB"], true],
  [["remote gw2", "a foreign datapath", "gw1 in IC-SB", "local gw1"], false],
  [["remote gw2", "a foreign datapath", "a switch with its datapath"], false],
  [["remote gw2", "a foreign datapath", "a router with its datapath"], false],
  [["remote gw2", "an unmarked datapath"], false],
  [["remote gw2"], false],
  [["a foreign datapath"], false],
])("for a zone that has registered gw2, SB with %j is foreign: %s", (parts, expected) => {
  const view = buildView("a name", "a registration", "gw2 in IC-SB", ...parts);
  expect(describeForeignSb(view, REMOTES)?.reason).toBe(expected ? "nb-sb-mismatch" : undefined);
});

describe("the grace period of IC-SB", () => {
  const START = "2030-01-01T00:00:00.000Z";
  const NOW = Date.parse(START);
  const cron = (interval: string) => ({ "interconn-mode": "cron", "interconn-cron-interval": interval });
  const afterReset = (ids: Record<string, string>) =>
    createZoneView({ nb: { NB_Global: [{ external_ids: { "interconn-sb": OLD_UUID, ...ids } }] } });
  afterEach(() => vi.useRealTimers());

  test.each<[Record<string, string>, boolean, number]>([
    [{}, true, 30],
    [{}, false, 600],
    [cron("60"), true, 600],
    [cron("400"), false, 800],
    [cron("9999999"), false, 1_209_600],
    [{ "interconn-peer-grace-seconds": "900" }, true, 900],
    [{ "interconn-peer-grace-seconds": "9999999" }, true, 1_209_600],
  ])("with %j and daemon %s lasts %i seconds", (ids, isDaemon, seconds) => {
    expect(findIcSbGracePeriod(afterReset(ids), isDaemon, NOW)?.seconds).toBe(seconds);
  });

  test.each([
    [`${START} 10 none none`, true, 30],
    [`${START} 1209600 none none`, true, 1_209_600],
    [`${START} 1209601 none none`, false, 30],
    [`${START} 60 none ${OLD_UUID}`, false, 30],
    ["2030-01-01T00:00:00.001Z 60 none none", false, 30],
    ["2030-99-01T00:00:00Z 60 none none", false, 30],
    ["yesterday", false, 30],
  ])("with the record %j has started: %s, and lasts %i seconds", (record, hasStarted, seconds) => {
    const period = findIcSbGracePeriod(afterReset({ "interconn-sb-grace": record }), true, NOW);
    expect(period).toEqual({ start: NOW, hasStarted, seconds, databases: "none none" });
  });

  test.each([
    [29_999, true],
    [30_000, false],
  ])("after %i ms of 30 seconds is running: %s", (elapsed, expected) => {
    vi.useFakeTimers({ now: NOW + elapsed });
    expect(
      findRunningGracePeriod(afterReset({ "interconn-sb-grace": `${START} 30 none none` })) !== null,
    ).toBe(expected);
  });

  test.each([
    [true, "until 2030-01-01T00:00:30Z"],
    [false, "for 30 seconds from the next reconciliation"],
  ])("that has started: %s keeps rows %s", (hasStarted, duration) => {
    const period = { start: NOW, hasStarted, seconds: 30, databases: "" };
    expect(describeHeldRows(buildView(), period, ["a"]).summary).toContain(`keeping 1 row ${duration},`);
  });

  test("is requested only by a zone with a cron job", () => {
    expect(getRequestedGraceSeconds(afterReset(cron("400")))).toBe(800);
    expect(getRequestedGraceSeconds(afterReset({}))).toBeNull();
  });

  test("of the peers is the longest request of another zone's gateway", () => {
    const request = (name: string, zone: string, seconds: string) =>
      gateway(name, zone, { "interconn-grace-seconds": seconds });
    const own = mergeRows(buildRows("a name", "a registration"), request("gw1", "az1", "9000"));
    const all = mergeRows(
      own,
      { icSb: { Availability_Zone: [{ name: "az2" }] } },
      request("gw2", "az2", "800"),
      request("gw3", "az2", "700"),
    );
    expect(findPeerGraceSeconds(createZoneView(own))).toBeNull();
    expect(findPeerGraceSeconds(createZoneView(all))).toBe(800);
  });
});
