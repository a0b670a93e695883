// Tests the commands of suggested fixes.
import { describe, expect, test } from "vitest";
import {
  ATTACHMENT_CONDITION,
  addCondition,
  attachFix,
  buildBackendZoneWrites,
  buildConversionCommand,
  chassisSettingFix,
  completeSyncFixes,
  convertSchemaFixes,
  deleteMacBindingFixes,
  denyRouteFixes,
  explainRouteFix,
  inspectRouteFixes,
  listZoneOptions,
  nbctlFix,
  needsRbacSchema,
  recoverChassisFixes,
  removeOptionFix,
  removeRouteFixes,
  restartControllerFix,
  restartNorthdFix,
  showChassisSettingsFix,
  showRowFix,
  syncOnceFix,
  traceFix,
  uniqueNameOrUuid,
} from "#analysis/fixes/fixes";
import { nbCommand, setColumn, setKey } from "#analysis/fixes/nb-writes";
import type { RowRef } from "#core/model/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { addNb, runOvn, setZoneOptions } from "#test/harness/analysis/fixture-mutations";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import { nbUuid, noChange, setPortOptions } from "../doctor/cases/mutations.ts";
import { addNamesake, formatFix, loadAz1, nbRef, requireValue } from "./fix-fixtures.ts";

const LR1 = nbUuid("Logical_Router", "lr1");
const { dumps } = new DeploymentFixture();

test.each([
  [nbCommand("lsp-set-addresses", ["p", "router"]), ATTACHMENT_CONDITION],
  [setColumn("Logical_Router_Port", "p", "networks", "10.0.0.1/24"), ATTACHMENT_CONDITION],
  [setKey("Logical_Switch_Port", "p", "options", "router-port", "lrp"), ATTACHMENT_CONDITION],
  [setKey("Logical_Switch_Port", "p", "options", "requested-chassis", "gw1"), undefined],
])(
  "a command has a condition only if one of its writes changes an attachment (case %$)",
  (write, condition) => {
    expect(nbctlFix("az1", [nbCommand("lsp-del", ["old"]), write]).condition).toBe(condition);
  },
);

test("conditions accumulate", () => {
  const unit = "the daemon has no systemd unit (with a unit, use systemctl restart)";
  expect(addCondition(addCondition(syncOnceFix("az1"), "A"), "B").condition).toBe("A and B");
  expect(restartNorthdFix("az1").condition).toBe(unit);
  expect(restartControllerFix("az1", "it hangs").condition).toBe(`it hangs, IC-NB is not empty and ${unit}`);
});

test.each([
  ["gw1", "host1", "host1"],
  ["gw1", "", "gw1"],
  ["", "", "the gateway"],
])("a setting of chassis %j with the hostname %j is changed on %s", (name, hostname, host) => {
  expect(chassisSettingFix("az1", { name, hostname }, "ovn-is-interconn=true").host).toBe(host);
});

test.each([
  ["start", "host1", "host1", "ovn-controller is stopped"],
  ["restart", "", "gw1", "the log shows no cause"],
] as const)("the log is shown before a %s of ovn-controller", (action, hostname, host, condition) => {
  expect(recoverChassisFixes("az1", { name: "gw1", hostname }, action)).toMatchObject([
    { host, isInspection: true },
    {
      host,
      argv: [expect.any(String), `${action}_controller`],
      condition: expect.stringContaining(condition),
    },
  ]);
});

test("the settings of a chassis are shown on its host, or under its name if SB lacks it", () => {
  const { zone } = loadAz1();
  expect(["gw1", "gw9"].map((name) => showChassisSettingsFix(zone, name).host)).toEqual(["host1", "gw9"]);
});

test.each<[RowRef["database"], string, string, string | null, string]>([
  ["nb", "NB_Global", "az1", "az1", "ovn-nbctl list NB_Global ."],
  ["nb", "Logical_Switch", "ts1", "az1", "ovn-nbctl show UUID"],
  ["nb", "Logical_Router", "lr1", "az1", "ovn-nbctl show UUID"],
  ["nb", "Logical_Switch_Port", "p1", "az1", "ovn-nbctl list Logical_Switch_Port p1"],
  ["nb", "Logical_Router_Port", "p1", "az1", "ovn-nbctl list Logical_Router_Port p1"],
  ["nb", "Logical_Router_Port", "--all", "az1", "ovn-nbctl list Logical_Router_Port UUID"],
  ["sb", "Chassis", "gw1", "az1", "ovn-sbctl list Chassis UUID"],
  ["icSb", "Gateway", "gw1", null, "ovn-ic-sbctl list Gateway UUID"],
])("a row of %s %s named %s is shown in zone %s by %s", (database, table, name, zone, command) => {
  const fix = showRowFix("az1", { database, table, uuid: "UUID", name });
  expect(fix).toEqual({ zone, argv: command.split(" "), isInspection: true });
});

test("a router is listed instead of shown if its options matter", () => {
  const router = nbRef("Logical_Router", "lr1");
  const withOption = { ...router, option: "chassis" };
  expect(formatFix(showRowFix("az1", withOption))).toBe(`ovn-nbctl list Logical_Router ${LR1}`);
  expect(inspectRouteFixes("az1", router, "10.0.1.1/24 via 10.0.0.1").map(formatFix)).toEqual([
    `ovn-nbctl list Logical_Router ${LR1}`,
    "ovn-icctl route explain 10.0.1.0/24",
  ]);
  expect(inspectRouteFixes("az1", nbRef("NB_Global", "az1")).map(formatFix)).toEqual([
    "ovn-nbctl list NB_Global .",
    "ovn-icctl route explain PREFIX",
  ]);
});

test("a command has placeholders only for the arguments that are unknown", () => {
  const fixes = [explainRouteFix("10.0.0.0/8"), explainRouteFix("bad"), traceFix(["vm1", "vm2"]), traceFix()];
  expect(fixes.map(({ placeholders }) => placeholders)).toEqual([
    undefined,
    ["PREFIX"],
    undefined,
    ["SOURCE", "DESTINATION"],
  ]);
});

describe("a suggested sync", () => {
  const complete = (deployment: DeploymentState, zone = "az1") =>
    completeSyncFixes(deployment, [traceFix(["a", "b"]), syncOnceFix(zone)]).map(formatFix);

  test.each([
    [null, "ovn-icctl sync --once --zone az1"],
    ["cron", "ovn-icctl sync --once --zone az1"],
    ["ovn-ic-tools", "ovn-appctl --timeout=5 -t ovn-ic status"],
  ] as const)("with the active controller %s becomes %s", (activeController, command) => {
    const { deployment } = loadAz1((fixture) => fixture.setLiveness("az1", { activeController }));
    expect(complete(deployment)).toEqual(["ovn-icctl trace a b", command]);
  });

  test("is omitted if IC-NB was not read, and is unchanged for an unknown zone", () => {
    expect(complete(new DeploymentState({ ...dumps, icNb: buildUnreachable("icNb") }))).toEqual([
      "ovn-icctl trace a b",
    ]);
    expect(complete(new DeploymentState(dumps), "az9")[1]).toBe("ovn-icctl sync --once");
  });

  test("selects neither a peer nor a zone that has no name in the configuration", () => {
    const zones = dumps.zones.slice(0, 1).map((zone) => ({ ...zone, name: null }));
    expect([...new DeploymentState({ ...dumps, zones }).zones.values()].map(listZoneOptions)).toEqual([
      [],
      [],
    ]);
  });
});

test.each<[string, FixtureMutation, string]>([
  ["exchanges routes", noChange, "az1/lr1"],
  ["does not advertise", setZoneOptions(1, { "ic-route-adv": "false" }), "--no-routes az1/lr1"],
  ["does not learn", setZoneOptions(1, { "ic-route-learn": "false" }), "--no-routes az1/lr1"],
  ["has two routers named lr1", addNamesake, `az1/${LR1}`],
])("attaches a router in a zone that %s", (_, mutate, words) => {
  const { zone, router } = loadAz1(mutate);
  expect(formatFix(attachFix(zone, router, undefined, "ts1"))).toBe(`ovn-icctl attach --yes ${words} ts1`);
});

test("attaches an unknown router with a placeholder and without --yes, and reuses the given ports", () => {
  expect(attachFix(loadAz1().zone, null, { name: "lrp" }, "ts1", "lsp")).toEqual({
    zone: "az1",
    argv: "ovn-icctl attach --router-port lrp --switch-port lsp az1/ROUTER ts1".split(" "),
    placeholders: ["ROUTER"],
  });
});

describe("a schema conversion", () => {
  const withRbac = new DeploymentFixture().enableRbac().dumps;

  test("needs the RBAC schema only for an IC database that has RBAC or was not read", () => {
    const unread = (["icSb", "nb", "sb"] as const).map((database) => buildUnreachable(database));
    expect([withRbac.icSb, dumps.icSb, ...unread].map(needsRbacSchema)).toEqual([
      true,
      false,
      true,
      false,
      false,
    ]);
  });

  test("has TLS options only for an ssl: remote", () => {
    expect(buildConversionCommand("tcp:db:6646", "/s")).toEqual({
      argv: ["ovsdb-client", "convert", "tcp:db:6646", "/s"],
    });
    expect(buildConversionCommand("ssl:db:6646", "/s").placeholders).toEqual(["KEY", "CERTIFICATE", "CA"]);
  });

  test("ends with `rbac enable` if one database has RBAC", () => {
    const condition = "if a newer OVN release is installed on this host";
    const stock = `ovsdb-client convert unix:icNb.sock /usr/share/ovn/ovn-ic-nb.ovsschema ${condition}`;
    expect(convertSchemaFixes(null, [dumps.icNb]).map(formatFix)).toEqual([stock]);
    expect(convertSchemaFixes(null, [dumps.icNb, withRbac.icSb]).map(formatFix)).toEqual([
      stock,
      `ovsdb-client convert unix:icSb.sock RBAC_SCHEMA_FILE ${condition} and RBAC_SCHEMA_FILE is the output of ovn-icctl rbac schema /usr/share/ovn/ovn-ic-sb.ovsschema`,
      expect.stringMatching(/^ovn-icctl rbac enable /),
    ]);
  });
});

test.each([
  ["NB_Global", "az1", "."],
  ["Logical_Router", "lr1", LR1],
  ["Logical_Router_Port", "lr1-ts1", "lr1-ts1"],
  ["Logical_Router_Port", "-p", nbUuid("Logical_Router_Port", "-p")],
])("with two routers named lr1, a command refers to %s %s as %s", (table, name, record) => {
  const fix = removeOptionFix(loadAz1(addNamesake).zone, nbRef(table, name), "key");
  expect(formatFix(fix)).toBe(`ovn-nbctl remove ${table} ${record} options key`);
});

test.each([
  ["lr1", "lr1"],
  ["-lr1", "UUID"],
  ["abcdef01-0000-4000-8000-000000000000", "UUID"],
])("a row with the unique name %s is referred to as %s", (name, record) => {
  const { zone } = loadAz1((fixture) =>
    fixture.set("az1.nb", "Logical_Router", "lr1", { _uuid: "lr1", name }),
  );
  expect(uniqueNameOrUuid({ _uuid: "UUID", name }, zone.view.nb.Logical_Router)).toBe(record);
});

test("a static route is removed only if exactly one router has it", () => {
  const uuid = nbUuid("Logical_Router_Static_Route", "10.0.2.1/24");
  const share = addNb(1, "Logical_Router", { name: "lr3", static_routes: ["10.0.2.1/24"] });
  expect(removeRouteFixes("az1", loadAz1().view, uuid).map(formatFix)).toEqual([
    `ovn-nbctl remove Logical_Router lr1 static_routes ${uuid}`,
  ]);
  expect(removeRouteFixes("az1", loadAz1(share).view, uuid)).toEqual([]);
  expect(removeRouteFixes("az1", loadAz1().view, LR1)).toEqual([]);
});

describe("the withdrawal of an advertised route", () => {
  const atPort = (value: string) => [
    `ovn-nbctl set Logical_Router_Port lr1-ts1 options:ic-route-deny-adv=${value}`,
  ];
  const inZone = (setting: string, network = "10.0.1.0/24") => [
    `ovn-nbctl set NB_Global . options:${setting} if the zone does not need to advertise or learn routes within ${network}`,
  ];
  const addSubnet =
    (zone: string, transitSwitch: string, prefix = "10.0.1.128/25"): FixtureMutation =>
    (fixture) =>
      fixture.add("ic.sb", "Route", {
        _uuid: "subnet",
        transit_switch: transitSwitch,
        availability_zone: zone,
        ip_prefix: prefix,
        origin: "static",
        external_ids: { "lr-id": LR1 },
      });

  test.each<[string, string, FixtureMutation[], string[]]>([
    ["10.0.1.1/24", "no deny list", [], atPort("10.0.1.0/24")],
    [
      "10.0.1.1/24",
      "a deny list",
      [setPortOptions({ "ic-route-deny-adv": "10.9.0.0/16" })],
      atPort('"10.9.0.0/16,10.0.1.0/24"'),
    ],
    ["10.0.1.1/24", "a subnet that it would block", [addSubnet("az1", "ts1")], []],
    ["10.0.1.1/24", "a subnet of another zone", [addSubnet("az2", "ts1")], atPort("10.0.1.0/24")],
    ["10.0.1.1/24", "a subnet on another switch", [addSubnet("az1", "ts2")], atPort("10.0.1.0/24")],
    [
      "10.0.1.1/24",
      "an unrelated longer prefix",
      [addSubnet("az1", "ts1", "10.0.9.0/25")],
      atPort("10.0.1.0/24"),
    ],
    ["10.0.1.1/24", "an invalid route", [addSubnet("az1", "ts1", "bad")], atPort("10.0.1.0/24")],
    ["bad", "no deny list", [], []],
    [
      "0.0.0.0/0",
      "no deny list",
      [],
      [
        "ovn-nbctl set NB_Global . options:ic-route-adv-default=false if no router in the zone needs to advertise a default route",
      ],
    ],
    ["10.0.1.1/24", "OVN 23.03", [runOvn("23.03.1")], inZone("ic-route-blacklist=10.0.1.0/24")],
    [
      "10.0.1.1/24",
      "OVN 25.03 and a deny list",
      [runOvn("25.03.0"), setZoneOptions(1, { "ic-route-denylist": "10.9.0.0/16" })],
      inZone('ic-route-denylist="10.9.0.0/16,10.0.1.0/24"'),
    ],
    ["fd01::/64", "OVN 23.03", [runOvn("23.03.1")], []],
    ["fd01::/64", "OVN 25.03", [runOvn("25.03.0")], inZone('ic-route-blacklist="fd01::/64"', "fd01::/64")],
  ])("to %s with %s", (prefix, _, mutations, expected) => {
    const { zone, router } = loadAz1(...mutations);
    expect(denyRouteFixes(zone, router, labelToUuid("icSb", "Route", "az1"), prefix).map(formatFix)).toEqual(
      expected,
    );
  });

  test("has no command if IC-SB lacks the route", () => {
    const { zone, router } = loadAz1();
    expect(denyRouteFixes(zone, router, undefined, "0.0.0.0/0")).toEqual([]);
  });
});

test.each([
  ["10.0.2.5", "vm2", [["10.0.2.5", "vm2:10.0.2.1:az2"]]],
  ["fd02::5", "vm2", [["[fd02::5]", "vm2:[fd02::1]:az2"]]],
  ["10.0.2.5", "vm3", []],
])("the monitor of %s on %s rewrites the mappings %j", (ip, port, expected) => {
  const mappings = { "10.0.2.5": "vm2:10.0.2.1:az9", "[fd02::5]": "vm2:[fd02::1]" };
  const { view } = loadAz1(addNb(1, "Load_Balancer", { name: "lb", ip_port_mappings: mappings }), (fixture) =>
    fixture.add("az1.sb", "Service_Monitor", { _uuid: "monitor", ip, logical_port: port }),
  );
  const writes = buildBackendZoneWrites(view, requireValue([...view.sb.Service_Monitor][0]), "az2");
  expect(writes.map(({ key, value }) => [key, value])).toEqual(expected);
});

test("a static MAC binding is deleted in NB, and a learned one in SB", () => {
  const { zone } = loadAz1((fixture) =>
    fixture.add("az1.sb", "Static_MAC_Binding", {
      _uuid: "fixed",
      logical_port: "lr1-ts1",
      ip: "169.254.100.2",
    }),
  );
  const remove = (table: string, uuid: string) =>
    deleteMacBindingFixes(zone, { database: "sb", table, uuid, name: "" }).map(formatFix);
  expect(remove("Static_MAC_Binding", labelToUuid("sb", "Static_MAC_Binding", "fixed"))).toEqual([
    "ovn-nbctl static-mac-binding-del lr1-ts1 169.254.100.2",
  ]);
  expect(remove("MAC_Binding", "UUID")).toEqual(["ovn-sbctl --if-exists destroy MAC_Binding UUID"]);
});
