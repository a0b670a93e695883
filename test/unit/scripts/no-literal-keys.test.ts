import { expect, it } from "vitest";
import { listReportedLines } from "#test/harness/lint-plugin";

const REJECTED = [
  'ls.other_config.get("interconn-ts");',
  'port?.options.has("router-port");',
  'routers.first()?.external_ids.get("vendor");',
  "view.options.get(`ic-route-learn`);",
  'options?.get("chassis");',
  'ids.has("lr-id");',
  'toMap(row["external_ids"]).get("vendor");',
];

const ACCEPTED = [
  "TRANSIT_SWITCH_KEY.get(ls);",
  "options.get(TUNNEL_KEY_OPTION.name);",
  "options.has(formatGatewayDrainOption(chassis));",
  'uuids.has("a");',
  'schema.tables.get("Route");',
];

it("rejects a literal key of a map column, and accepts a declared or computed key", () => {
  expect(listReportedLines("no-literal-keys", [...REJECTED, ...ACCEPTED])).toEqual(REJECTED);
});
