/** Round-trips random configurations through `exportManifest` and the apply planners. */
import fc from "fast-check";
import type { AnyRow, Datum } from "ovsdb-client-ts";
import { isUuid } from "ovsdb-client-ts";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { scaleRuns } from "#client/test/fixtures/runs";
import { toYaml } from "#commands/icctl/subcommands/export/format";
import type { DatabaseName } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { Manifest } from "#operations/manifest/index";
import {
  exportManifest,
  listDesiredAttachments,
  planIcApply,
  planZoneApply,
} from "#operations/manifest/index";
import { simulateEdit } from "#operations/pipeline/simulate/simulate-edit";
import { toDeploymentState } from "#test/harness/deployment/dumps";
import type { FixtureDatabases, FixtureRows } from "#test/harness/memory/memory-zone";
import { MemoryZone } from "#test/harness/memory/memory-zone";
import { buildDeploymentDumps } from "#test/unit/deployment/state/dump-fixtures";

const ALL_ZONES = { zones: [], isCentral: true, includesAny: () => true };

/** Includes names that YAML or JavaScript treat specially. */
const name = fc.oneof(
  fc.constantFrom(
    "ts1",
    "lr1",
    "a b",
    "1",
    "0x10",
    "true",
    "null",
    "~",
    "a: b",
    "#",
    "constructor",
    "__proto__",
  ),
  fc.string({ minLength: 1, maxLength: 8, unit: "grapheme-ascii" }),
);
const text = fc.oneof(name, fc.constant(""));
/** A manifest cannot give an `ic-` option an empty value or entry, so `export` omits those. */
const icOption = name.filter((value) => !value.split(",").includes(""));
const map = fc.dictionary(name, text, { maxKeys: 3 });
const names = fc.uniqueArray(name, { maxLength: 4 });
const address = fc.integer({ min: 1, max: 0xffff }).map((n) => `169.254.${n >> 8}.${n & 255}/16`);
const networks = fc.uniqueArray(address, { minLength: 1, maxLength: 2 });

const transit = fc.record({ other_config: map, external_ids: map });
const switchPort = fc.record({
  type: fc.constantFrom("", "router"),
  peer: text,
  chassis: text,
  addresses: fc.uniqueArray(name, { maxLength: 2 }),
  other_config: map,
  external_ids: map,
});
const routerPort = fc.record({ mac: text, chassis: text, networks, other_config: map });
const priorities = fc.dictionary(name, fc.integer({ min: 0, max: 32767 }), { maxKeys: 3 });
const attachment = fc.record({
  networks,
  mac: name,
  options: map,
  gateways: priorities,
  /** The index of the HA chassis group. An index that is out of range means no group. */
  group: fc.integer({ min: 0, max: 3 }),
  /** Whether the router has a second port on the switch. */
  isTwice: fc.boolean(),
});

const some = <T>(arbitrary: fc.Arbitrary<T>) => fc.array(arbitrary, { minLength: 5, maxLength: 5 });

const manifestArbitrary = fc.record({
  options: map,
  zoneOptions: fc.dictionary(fc.constantFrom("ic-route-adv", "ic-route-blacklist", "ic-x"), icOption),
  switches: names,
  routers: names,
  own: names,
  transits: some(transit),
  switchPorts: some(switchPort),
  routerPorts: some(routerPort),
  attachments: some(attachment),
  groups: fc.array(priorities, { minLength: 2, maxLength: 2 }),
  /** Whether each router is attached to each switch. */
  isAttached: some(fc.boolean()),
});

type GeneratedManifest = typeof manifestArbitrary extends fc.Arbitrary<infer T> ? T : never;

const at = <T>(values: readonly T[], i: number): T => values[i % values.length] as T;

/** @param isThere false to build only the zone's routers and switches, without the IC configuration */
function buildDeployment(
  given: GeneratedManifest,
  isThere: boolean,
  transform = (rows: FixtureRows) => rows,
): MemoryZone {
  const { switches, routers, own } = given;
  const joints = own.flatMap((router, i) =>
    switches.flatMap((ts, j) => {
      const n = i * 4 + j;
      const settings = { ...at(given.attachments, n), router, ts };
      if (!isThere || !at(given.isAttached, n)) return [];
      return (settings.isTwice ? ["", " b"] : [""]).map((more) => ({
        ...settings,
        port: `lrp ${n}${more}`,
        other: `lsp ${n}${more}`,
      }));
    }),
  );
  const gatewaysOf = ({ port, gateways }: (typeof joints)[number]) =>
    Object.entries(gateways).map(([chassis_name, priority]) => ({
      name: `${port}-${chassis_name}`,
      chassis_name,
      priority,
    }));
  const groupOf = ({ group }: (typeof joints)[number]) =>
    given.groups[group] === undefined ? null : `group ${group}`;
  // Unused groups are not exported.
  const groups = given.groups.flatMap((chassis, i) =>
    joints.some(({ group }) => group === i) ? [{ name: `group ${i}`, chassis: Object.entries(chassis) }] : [],
  );
  return new MemoryZone(
    transform({
      icNb: {
        IC_NB_Global: [{ options: isThere ? given.options : {} }],
        Transit_Switch_Port: (isThere ? switches : []).map((ts, i) => ({
          ...at(given.switchPorts, i),
          name: `tsp ${ts}`,
        })),
        Transit_Switch: (isThere ? switches : []).map((ts, i) => ({
          ...at(given.transits, i),
          name: ts,
          ports: [`tsp ${ts}`],
        })),
        Transit_Router_Port: (isThere ? routers : []).map((tr, i) => ({
          ...at(given.routerPorts, i),
          name: `trp ${tr}`,
          tr_uuid: "00000000-0000-4000-8000-000000000000",
        })),
        Transit_Router: (isThere ? routers : []).map((tr, i) => ({
          ...at(given.transits, i + 7),
          name: tr,
          ports: [`trp ${tr}`],
        })),
      },
      icSb: { Availability_Zone: [{ name: "az1" }] },
      sb: { SB_Global: [{}] },
      nb: {
        NB_Global: [{ name: "az1", options: { other: "x", ...(isThere ? given.zoneOptions : {}) } }],
        Gateway_Chassis: joints.flatMap(gatewaysOf),
        HA_Chassis: groups.flatMap(({ name: group, chassis }) =>
          chassis.map(([chassis_name, priority]) => ({
            _uuid: `${group} ${chassis_name}`,
            chassis_name,
            priority,
          })),
        ),
        HA_Chassis_Group: groups.map(({ name: group, chassis }) => ({
          name: group,
          ha_chassis: chassis.map(([chassis_name]) => `${group} ${chassis_name}`),
        })),
        Logical_Router_Port: joints.map((joint) => ({
          name: joint.port,
          networks: joint.networks,
          mac: joint.mac,
          options: joint.options,
          gateway_chassis: gatewaysOf(joint).map((gateway) => gateway.name),
          ha_chassis_group: groupOf(joint),
        })),
        Logical_Router: own.map((router) => ({
          name: router,
          ports: joints.filter((joint) => joint.router === router).map(({ port }) => port),
        })),
        Logical_Switch_Port: joints.map(({ other, port }) => ({
          name: other,
          type: "router",
          addresses: ["router"],
          options: { "router-port": port },
        })),
        // In a real deployment, the controller creates the logical switches for the transit switches.
        Logical_Switch: switches.map((ts) => ({
          name: ts,
          other_config: { "interconn-ts": ts },
          ports: joints.filter((joint) => joint.ts === ts).map(({ other }) => other),
        })),
      },
    }),
  );
}

const EMPTY_STATE = toDeploymentState(new MemoryZone({}));

/** Exports the rows directly, because a conversion to dumps would take longer than the export. */
function exportYaml({ nb, sb, icNb, icSb }: FixtureDatabases): string {
  return toYaml(exportManifest(EMPTY_STATE.withRows({ icNb, icSb, zones: [{ nb, sb }] })));
}

/** Reverses the rows of each table, and gives all rows other UUIDs. */
function reorderRows(fixture: FixtureRows): FixtureRows {
  const references = ["ports", "gateway_chassis", "ha_chassis", "ha_chassis_group"];
  const relabel = (label: unknown): unknown =>
    Array.isArray(label) ? label.map(relabel) : label && `other ${label}`;
  const mapValues = <T>(record: Record<string, T>, map: (value: T, key: string) => unknown) =>
    Object.fromEntries(Object.entries(record).map(([key, value]) => [key, map(value, key)]));
  const copyRow = (row: Record<string, unknown>) => ({
    ...mapValues(row, (value, column) => (references.includes(column) ? relabel(value) : value)),
    _uuid: relabel(row["_uuid"] ?? row["name"] ?? "row"),
  });
  return mapValues(fixture as Record<string, Record<string, Record<string, unknown>[]>>, (tables) =>
    mapValues(tables, (rows) => rows.toReversed().map(copyRow)),
  );
}

/** The keys that are not configuration: the ownership of a row, and the tunnel key of a port. */
const GENERATED_KEY = /^(ovn-ic-apply|requested-tnl-key$)/;

/** Serializes all rows, with references as names instead of UUIDs. */
function normalizeRows(database: DatabaseName, rowsOf: (table: string) => Iterable<AnyRow>): string[] {
  const tables = Object.keys(SCHEMAS[database].tables);
  const all = tables.flatMap((table) => [...rowsOf(table)].map((row): [string, AnyRow] => [table, row]));
  const called = new Map<string, string>(
    all.map(([, row]) => [row._uuid, `<${String(row["name"] ?? row["chassis_name"])}>`]),
  );
  const cell = (value: Datum): unknown => {
    if (value instanceof Map) return [...value].filter(([key]) => !GENERATED_KEY.test(key)).sort();
    if (Array.isArray(value)) return value.map((element) => cell(element)).sort();
    return typeof value === "string" && isUuid(value) ? (called.get(value) ?? "a uuid") : value;
  };
  return all
    .map(([table, { _uuid, tr_uuid: _, ...row }]) => {
      const cells = Object.entries(row).map(([column, value]) => [column, cell(value)]);
      return `${table} ${JSON.stringify(cells.sort())}`;
    })
    .sort();
}

test("applying an exported manifest recreates the configuration", async () => {
  await fc.assert(
    fc.asyncProperty(manifestArbitrary, async (given) => {
      const [whole, empty] = [
        buildDeployment(given, true).databases,
        buildDeployment(given, false).databases,
      ];
      const file: Manifest = parse(exportYaml(whole));
      const global = await simulateEdit(planIcApply([file], ALL_ZONES), empty.icNb);
      expect(normalizeRows("icNb", (table) => global.rows.table(table))).toEqual(
        normalizeRows("icNb", (table) => whole.icNb.store(table)),
      );
      const specs = new Map([["default", file.zones?.["az1"] ?? {}]]);
      const edit = planZoneApply({
        zone: "az1",
        specs,
        attachments: listDesiredAttachments(specs),
        prune: false,
        defaultGateways: [{ chassis: "unused", priority: 1 }],
      });
      const zone = await simulateEdit(edit, empty.nb);
      expect(normalizeRows("nb", (table) => zone.rows.table(table))).toEqual(
        normalizeRows("nb", (table) => whole.nb.store(table)),
      );
      // Applying the manifest again changes nothing.
      expect((await simulateEdit(planIcApply([file], ALL_ZONES), whole.icNb)).changes).toEqual([]);
      expect((await simulateEdit(edit, whole.nb)).changes).toEqual([]);
    }),
    { numRuns: scaleRuns(25) },
  );
});

test("the YAML has no aliases, and does not depend on the UUIDs and the order of rows", () => {
  fc.assert(
    fc.property(manifestArbitrary, (given) => {
      const text = exportYaml(buildDeployment(given, true).databases);
      expect(() => parse(text, { maxAliasCount: 0 })).not.toThrow();
      expect(exportYaml(buildDeployment(given, true, reorderRows).databases)).toBe(text);
    }),
  );
});

test("omits an unnamed zone from the export", () => {
  const dumps = buildDeploymentDumps({ nb: { NB_Global: [{ name: "" }] } });
  const zones = dumps.zones.map((zone) => ({ ...zone, name: null }));
  expect(exportManifest(new DeploymentState({ ...dumps, zones }))).not.toHaveProperty("zones");
});
