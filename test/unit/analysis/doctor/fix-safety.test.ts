// Applies the printed commands of every doctor case, and judges them by the resulting rows instead of by `classifyFix`.
import type { JsonValue } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts/internal";
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { listRoutes } from "#analysis/explain/index";
import { gateFixes } from "#analysis/fixes/fix-gate";
import type { NbWrite } from "#analysis/fixes/nb-writes";
import {
  changeElement,
  clearColumn,
  formatNbctlArgv,
  nbCommand,
  setColumn,
  setKey,
} from "#analysis/fixes/nb-writes";
import { isLearnedRoute } from "#core/model/index";
import type { Fix } from "#core/util/problem";
import { isDatabaseDump } from "#deployment/state/database-dump";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { CASES } from "./cases/all.ts";
import { setPortOptions, setZoneOptions } from "./cases/mutations.ts";
import { addHosts } from "./cases/ports.ts";
import { DeploymentFixture } from "./deployment-fixture.ts";

const diagnose = ({ dumps }: DeploymentFixture) =>
  runChecks(new DeploymentState(dumps), DOCTOR_CHECKS, { verbose: true }).problems;

const toCommand = (...writes: NbWrite[]) => formatNbctlArgv(writes);
const setDenyList = (value: string) =>
  setKey("Logical_Router_Port", "lr1-ts1", "options", "ic-route-deny-learn", value);
const setGateway = nbCommand("lrp-set-gateway-chassis", ["lr1-ts1", "gw1"]);

/** Offers routes to az1 that the filters of the cases reject. */
function addProbeRoutes(fixture: DeploymentFixture): DeploymentFixture {
  for (const prefix of ["0.0.0.0/0", "10.9.1.0/24", "172.16.1.0/24", "192.168.1.0/24", "fd09::/64"])
    fixture.add("ic.sb", "Route", {
      _uuid: `probe ${prefix}`,
      transit_switch: "ts1",
      availability_zone: "az2",
      ip_prefix: prefix,
      nexthop: "169.254.100.22",
      origin: "static",
      external_ids: { "ic-route-tag": "red" },
    });
  return fixture;
}

/** Applies the parts of an `ovn-nbctl` command that set or remove an option. All filters are options. */
function applyOptions(dumps: DeploymentDumps, { zone, argv }: Fix): DeploymentDumps {
  const pattern = /(?:set (\w+) (\S+) options:([^=]+)="?([^" ]*)|remove (\w+) (\S+) options (\S+))/g;
  const zones = dumps.zones.map((zoneDumps) => {
    if (zoneDumps.name !== zone || !isDatabaseDump(zoneDumps.nb)) return zoneDumps;
    const tables = { ...zoneDumps.nb.tables };
    for (const match of argv.join(" ").matchAll(pattern)) {
      const [table = "", record = "", key = "", value] = match.slice(1).filter((part) => part !== undefined);
      tables[table] = (tables[table] ?? []).map((row) => setOption(row, record, key, value));
    }
    return { ...zoneDumps, nb: { ...zoneDumps.nb, tables } };
  });
  return { ...dumps, zones };
}

function setOption(row: JsonValue, record: string, key: string, value: string | undefined): JsonValue {
  if (!isJsonObject(row) || ![".", row["name"], [row["_uuid"]].flat()[1]].includes(record)) return row;
  const pairs = [[row["options"]].flat()[1] ?? []].flat();
  const kept = pairs.filter((pair) => [pair].flat()[0] !== key);
  return { ...row, options: ["map", value === undefined ? kept : [...kept, [key, value]]] };
}

const FILTER_REASONS = /^(deny-list|allow-list|tag|too-many-routes|prefix-too-short|overlaps-|default-route)/;

/** Lists the routes that a filter rejects before a command, but not after it. */
function listAdmittedRoutes(dumps: DeploymentDumps, fix: Fix): string[] {
  if (!/\boptions\b/.test(fix.argv.join(" "))) return [];
  const [before = [], after = []] = [dumps, applyOptions(dumps, fix)].map((state) =>
    listRoutes(new DeploymentState(state))
      .filter(({ reason = "" }) => FILTER_REASONS.test(reason))
      .map(({ zone, prefix }) => `${zone} ${prefix}`),
  );
  return before.filter((route) => !after.includes(route));
}

function changesForwarding({ loadedZones }: DeploymentState, { zone, argv }: Fix): boolean {
  const command = argv.join(" ");
  const route = loadedZones
    .get(zone)
    ?.view.nb.Logical_Router_Static_Route.get(/ static_routes (\S+)/.exec(command)?.[1]);
  if (route !== undefined) return !isLearnedRoute(route) && route.nexthop !== "discard";
  return (
    / (lr-(policy|route|nat)|acl)-(add|del) | (set|add|remove|clear|destroy) (\w+_(Route|Policy)|NAT|ACL) /.test(
      command,
    ) ||
    /options[: ](ic-route-(deny|black|filter|aggregate)|route_table|\S*(snat|acl|no-learning))/.test(command)
  );
}

test.each(CASES)(
  "no command for $code admits a route, or changes forwarding for a warning (case %$)",
  ({ mutate }) => {
    const fixture = new DeploymentFixture();
    mutate(fixture);
    const deployment = new DeploymentState(fixture.dumps);
    const problems = diagnose(fixture);
    const { dumps } = fixture.has("ic.sb", "Availability_Zone", "az2") ? addProbeRoutes(fixture) : fixture;
    for (const { severity, fix: commands } of problems)
      for (const fix of commands) {
        expect(listAdmittedRoutes(dumps, fix), fix.argv.join(" ")).toEqual([]);
        if (severity !== "error") expect(changesForwarding(deployment, fix), fix.argv.join(" ")).toBe(false);
      }
  },
);

const buildFilteredZone = () =>
  setZoneOptions({ "ic-route-blacklist": "172.16.0.0/12" })(
    setPortOptions({ "ic-route-deny-learn": "10.9.0.0/16" })(addProbeRoutes(new DeploymentFixture())),
  );

const isPrinted = (fixture: DeploymentFixture, argv: readonly string[], severity: "error" | "warning") => {
  const fix = { zone: "az1", argv };
  return gateFixes(new DeploymentState(fixture.dumps), { severity, fix: [fix] }).includes(fix);
};

test.each([
  [
    toCommand(changeElement("remove", "Logical_Router_Port", "lr1-ts1", "options", "ic-route-deny-learn")),
    "10.9.1.0/24",
  ],
  [toCommand(setDenyList("10.9.0.0/24")), "10.9.1.0/24"],
  // The new option hides the entries of the old one.
  [toCommand(setKey("NB_Global", ".", "options", "ic-route-denylist", "10.8.0.0/16")), "172.16.1.0/24"],
  [
    toCommand(
      nbCommand("lsp-del", ["old"]),
      setKey("NB_Global", ".", "options", "ic-route-learn-default", "true"),
    ),
    "0.0.0.0/0",
  ],
])("%j admits %s, and is withheld even for an error", (argv, prefix) => {
  const fixture = buildFilteredZone();
  expect(listAdmittedRoutes(fixture.dumps, { zone: "az1", argv })).toEqual([`az1 ${prefix}`]);
  expect(isPrinted(fixture, argv, "error")).toBe(false);
});

test.each([
  [toCommand(setGateway), true, true],
  [toCommand(setDenyList("10.9.0.0/16,10.8.0.0/16")), true, false],
  [toCommand(nbCommand("lr-policy-add", ["lr1", "101", "ip4", "allow"])), true, false],
  [toCommand(setGateway, setColumn("NAT", "rule", "gateway_port", "port")), true, false],
  [toCommand(nbCommand("acl-del", ["ts1"])), false, false],
  [toCommand(clearColumn("Logical_Router_Port", "lr1-ts1", "options")), false, false],
  [toCommand(setKey("Logical_Router", "lr1", "options", "future-option", "true")), false, false],
  // These commands were not built from writes.
  [["ovn-nbctl", "lsp-del", "old"], false, false],
  [["ovn-icctl", "apply", "manifest.yaml"], false, false],
])("%j is printed for an error: %s, and for a warning: %s", (command, forError, forWarning) => {
  const fixture = buildFilteredZone();
  expect([isPrinted(fixture, command, "error"), isPrinted(fixture, command, "warning")]).toEqual([
    forError,
    forWarning,
  ]);
});

test("a policy that diverts all traffic to another zone is an error, and keeps its fix", () => {
  const fixture = addHosts(new DeploymentFixture())
    .add("az1.nb", "Logical_Router_Policy", {
      _uuid: "egress",
      priority: 100,
      match: "ip4.src == 10.0.1.0/24",
      action: "reroute",
      nexthops: ["10.0.1.9"],
    })
    .set("az1.nb", "Logical_Router", "lr1", { policies: ["egress"] });
  expect(diagnose(fixture).find(({ code }) => code === "IC0616")).toMatchObject({
    severity: "error",
    fix: [{ argv: ["ovn-nbctl", "lr-policy-add", "lr1", "101", "ip4.dst == 10.0.2.0/24", "allow"] }],
  });
});

test("a misspelled tag rule gets the row, and an explanation of the tenant's own route", () => {
  const fixture = setPortOptions({ "ic-route-tag": "red", "ic-route-learn-tag-rules": "allow:redd" })(
    new DeploymentFixture(),
  )
    .drop("az1.nb", "Logical_Router_Static_Route")
    .set("az1.nb", "Logical_Router", "lr1", { static_routes: [] })
    .set("ic.sb", "Route", "az2", { external_ids: { "ic-route-tag": "blue" } })
    .add("ic.sb", "Route", {
      _uuid: "red",
      transit_switch: "ts1",
      availability_zone: "az2",
      ip_prefix: "10.7.0.0/24",
      nexthop: "169.254.100.2",
      external_ids: { "ic-route-tag": "red" },
    });
  const fix = diagnose(fixture).find(({ code }) => code === "IC0508")?.fix;
  expect(fix?.map(({ argv }) => argv.join(" "))).toEqual([
    "ovn-nbctl list Logical_Router_Port lr1-ts1",
    "ovn-icctl route explain 10.7.0.0/24 --router=az1/lr1",
  ]);
});

test("a learned route with override-connected is a note that names the advertising zone", () => {
  const options = { "override-connected": "true" };
  const route = { ip_prefix: "10.0.1.0/24", nexthop: "169.254.100.2" };
  const fixture = setZoneOptions({ northd_internal_version: "26.09.0-21.13.0-90.0" })(new DeploymentFixture())
    .add("ic.sb", "Route", {
      _uuid: "wall",
      transit_switch: "ts1",
      availability_zone: "az2",
      origin: "static",
      ...route,
      options,
    })
    .add("az1.nb", "Logical_Router_Static_Route", {
      _uuid: "wall",
      ...route,
      options: { origin: "static", ...options },
      external_ids: { "ic-learned-route": labelToUuid("icSb", "Route", "wall") },
    })
    .set("az1.nb", "Logical_Router", "lr1", { static_routes: ["10.0.2.1/24", "wall"] });
  expect(diagnose(fixture).filter(({ code }) => code === "IC0610")).toMatchObject([
    {
      severity: "info",
      text: expect.stringMatching(/zone az2 advertises it with override-connected$/),
      fix: [],
    },
  ]);
  expect(diagnose(fixture).filter(({ code }) => code === "IC0608")).toMatchObject([
    { severity: "info", text: expect.stringMatching(/zone az2 sets override-connected$/) },
  ]);
  fixture.set("ic.sb", "Route", "wall", { origin: "connected" });
  expect(diagnose(fixture).find(({ code }) => code === "IC0608")?.severity).toBe("warning");
  expect(diagnose(fixture).find(({ code }) => code === "IC0610")?.severity).toBe("warning");
});
