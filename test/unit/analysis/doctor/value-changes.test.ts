/** Tests how the differences between two versions of a row are described. */
import { expect, test } from "vitest";
import {
  describeValueChanges,
  listValueChanges,
  restoreReferences,
} from "#analysis/doctor/baseline/value-changes";
import { REDACTED } from "#core/util/secrets";
import { DeploymentState, getTable } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { nbUuid } from "./cases/mutations.ts";

const TABLE = "Logical_Router_Port";

function buildVersion(columns: Record<string, unknown>) {
  const { dumps } = new DeploymentFixture().set("az1.nb", TABLE, "lr1-ls1", columns);
  const zone = new DeploymentState(dumps).loadedZones.get("az1");
  if (zone === undefined) throw new Error("zone az1 is not loaded");
  return { zone, row: getTable(zone.rows.nb, TABLE).get(nbUuid(TABLE, "lr1-ls1")) };
}

const withOption = (list: string) => ({ options: { list } });

test.each([
  [{}, { enabled: false }, "enabled unset -> false"],
  [{ enabled: true }, {}, "enabled true -> unset"],
  [{}, withOption("a,b,c,d"), 'options:list unset -> "a,b,c,d"'],
  [withOption("a,b,c,d"), {}, 'options:list "a,b,c,d" -> unset'],
  [withOption("a,b,c"), withOption("a,b,d"), 'options:list "a,b,c" -> "a,b,d"'],
  [withOption("a,b,c,d"), withOption("a,b,c"), 'options:list lost "d"'],
  [withOption(""), withOption("a,b,c,d"), expect.stringMatching(/^options:list gained "a"/)],
  [withOption("a,b,c,d"), withOption("a,b,c,e"), 'options:list lost "d" and gained "e"'],
  [withOption("a,b,c,d"), withOption("d,c,b,a"), 'options:list "a,b,c,d" -> "d,c,b,a"'],
  [
    {},
    { networks: ["10.0.9.1/24"] },
    'removed from networks: "10.0.1.1/24", added to networks: "10.0.9.1/24"',
  ],
  [withOption("secret"), withOption(REDACTED), ""],
  [withOption(REDACTED), withOption("secret"), ""],
  [{}, { options: { password: "a,b,c,d" } }, `options:password unset -> "${REDACTED}"`],
  [{}, { external_ids: { owner: "cms" } }, ""],
])("a change from %j to %j is described as %j", (from, to, text) => {
  const [old, now] = [buildVersion(from), buildVersion(to)];
  expect(describeValueChanges(listValueChanges([old.zone, now.zone], TABLE, old.row, now.row))).toEqual(text);
});

test("an added row is described by its values other than the defaults, and has no undo", () => {
  const { zone, row } = buildVersion({ mac: "" });
  expect(listValueChanges([zone, zone], TABLE, undefined, row)).toMatchObject([
    { label: "networks", text: '"10.0.1.1/24"', undo: undefined },
  ]);
});

function getVersions(...fixtures: [before: DeploymentFixture, after: DeploymentFixture]) {
  const [before, after] = fixtures.map(({ dumps }) => new DeploymentState(dumps).loadedZones.get("az1"));
  if (before === undefined || after === undefined) throw new Error("zone az1 is not loaded");
  return [before, after] as const;
}

const withGroup = () => new DeploymentFixture().add("az1.nb", "HA_Chassis_Group", { name: "group" });
const usingGroup = () => withGroup().set("az1.nb", TABLE, "lr1-ls1", { ha_chassis_group: "group" });

test.each([
  ["a cleared reference to an existing row", usingGroup(), withGroup(), true],
  ["a cleared reference to a deleted row", usingGroup(), new DeploymentFixture(), false],
  ["a new reference", withGroup(), usingGroup(), true],
])("%s can be undone unless the old row is gone", (_, before, after, hasUndo) => {
  const zones = getVersions(before, after);
  const [old, now] = zones.map(({ rows }) => getTable(rows.nb, TABLE).get(nbUuid(TABLE, "lr1-ls1")));
  expect(listValueChanges(zones, TABLE, old, now).map(({ undo }) => undo !== undefined)).toEqual([hasUndo]);
});

test("a load balancer is returned to the remaining routers that lost it, and removed from those that gained it", () => {
  const build = (users: string[], others: string[]) =>
    new DeploymentFixture()
      .add("az1.nb", "Load_Balancer", { name: "web" })
      .add(
        "az1.nb",
        "Logical_Router",
        ...users.map((name) => ({ name, load_balancer: ["web"] })),
        ...others.map((name) => ({ name })),
      );
  const zones = getVersions(
    build(["kept", "lost", "deleted"], ["gained"]),
    build(["kept", "gained"], ["lost"]),
  );
  expect(restoreReferences(zones, "Load_Balancer", nbUuid("Load_Balancer", "web"))).toMatchObject([
    { verb: "add", record: nbUuid("Logical_Router", "lost") },
    { verb: "remove", record: nbUuid("Logical_Router", "gained") },
  ]);
});
