// Tests the losses that a monitor reads from its file, and those of a renamed zone.

import { readFileSync } from "node:fs";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { isLocalPath } from "#analysis/paths/paths";
import { decodeLosses, encodeLosses } from "#commands/icctl/health/loss-file-format";
import { readSnapshot } from "#deployment/state/snapshot";
import type { Row } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { buildHubFixture, convergeFixture } from "../reachability/hub-fixture.ts";
import { DAY_MS, Follower, omitDatabases, TIMEOUT_MS } from "./follower.ts";
import {
  buildTenants,
  drain,
  dropTraffic,
  followLoss,
  listFaults,
  renameNb,
  renameRow,
} from "./two-tenants.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance", "Date"] }));
afterEach(() => void vi.useRealTimers());

test("the first result after a restart has the same finding and start time", async () => {
  const before = followLoss(dropTraffic(2));
  const after = await before.restart(buildTenants(dropTraffic(2)), TIMEOUT_MS);
  const describe = ({ report: { health } }: Follower) => ({
    findings: health.findings.map(({ id, severity, text, fix }) => ({ id, severity, text, fix })),
    times: health.lostPaths.map(({ since }) => since),
  });
  expect(listFaults(after)).toEqual(["ts2 failed IC0655"]);
  expect(describe(after)).toEqual(describe(before));
});

test("a restored loss is reported at once if the system clock has been set back", async () => {
  const before = followLoss(dropTraffic(2));
  vi.setSystemTime(Date.now() - DAY_MS);
  const after = await before.restart(buildTenants(dropTraffic(2)));
  expect(after.losses).toEqual(["IC0655 az1"]);
});

test("a restart does not confirm a loss that has not lasted for the timeout", async () => {
  const lost = buildTenants(dropTraffic(2));
  const before = new Follower(buildTenants()).change(lost).advance(TIMEOUT_MS / 2);
  expect((await before.restart(lost)).losses).toEqual([]);
  expect((await before.advance(TIMEOUT_MS / 2).restart(lost)).losses).toEqual(["IC0655 az1"]);
});

test("a local loss is restored only if it was recorded, as it is not by a release without local paths", async () => {
  const build = async (policies: Row[]) => {
    const routers = {
      1: [{ networks: ["10.1.1.1/24"], policies }, { networks: ["10.2.1.1/24"] }],
      2: [{ networks: ["10.9.0.1/24"] }],
    };
    return (await convergeFixture(buildHubFixture(routers))).getState();
  };
  const [working, lost] = [await build([]), await build([{ priority: 1, match: "ip4", action: "drop" }])];
  const records = new Follower(working).change(lost).advance(TIMEOUT_MS).snapshot.records;
  const countLocal = (losses: typeof records.losses) =>
    new Follower(lost, [], { ...records, losses })
      .advance(TIMEOUT_MS)
      .report.health.lostPaths.filter(isLocalPath).length;
  expect([records.losses, records.losses.filter((loss) => !isLocalPath(loss))].map(countLocal)).toEqual([
    2, 0,
  ]);
});

test("a mute applies to a restored loss", async () => {
  const before = followLoss(dropTraffic(2));
  const id = before.report.health.findings.find(({ code }) => code === "IC0655")?.id ?? "";
  before.mutes = [{ code: "IC0655", row: null, until: null, ids: [id] }];
  const after = await before.restart(buildTenants(dropTraffic(2)));
  expect(after.losses).toEqual([]);
  expect(after.report.health.mutedFindings).toMatchObject([{ id }]);
});

test("a policy that gets its narrow match back while the monitor is stopped ends the loss", async () => {
  const narrow = buildTenants(dropTraffic(2, "tcp.dst == 23"));
  const before = new Follower(narrow).change(buildTenants(dropTraffic(2))).advance(TIMEOUT_MS);
  expect(before.losses).toEqual(["IC0655 az1"]);
  const after = (await before.restart(narrow)).advance(TIMEOUT_MS);
  expect(after.report.health.lostPaths).toEqual([]);
  expect(after.snapshot.records).toMatchObject({ baselines: [], losses: [] });
});

test("a loss is kept if the monitor starts while IC-SB cannot be read", async () => {
  const [before, lost] = [followLoss(dropTraffic(2)), buildTenants(dropTraffic(2))];
  const after = await before.restart(omitDatabases(lost, "icSb"));
  expect(after.advance(TIMEOUT_MS).change(lost).losses).toEqual(["IC0655 az1"]);
});

test("a path that does not return from a drain is reported after a restart", async () => {
  const after = await followLoss(drain).restart(buildTenants(drain), 2 * DAY_MS);
  expect(after.change(buildTenants(dropTraffic(2))).advance(TIMEOUT_MS).losses).toEqual(["IC0655 az1"]);
});

test("the file stays within its limit, and keeps every loss and the rows of the most severe one", async () => {
  const narrow = dropTraffic(1, "tcp.dst == 23");
  const follower = new Follower(buildTenants(dropTraffic(2))).change(buildTenants(narrow, dropTraffic(2)));
  follower.change(buildTenants(narrow)).change(buildTenants(narrow, dropTraffic(2)));
  const { records } = follower.advance(TIMEOUT_MS).snapshot;
  const limit = (await encodeLosses(records)).text.length - 1;
  const { text, omitted } = await encodeLosses(records, limit);
  expect(text.length).toBeLessThan(limit);
  expect(omitted).toBe(0);
  const [closed, narrowed] = [
    { grade: "closed", baseline: 0 },
    { grade: "narrowed", baseline: null },
  ];
  expect((await decodeLosses(text)).losses).toMatchObject([closed, closed, narrowed, narrowed]);
});

test("a file of the first release opens, and its secrets are redacted when it is written again", async () => {
  const sample = readFileSync(new URL("first-release.losses", import.meta.url), "utf8");
  const readRows = async (text: string) => {
    const { dumps } = await readSnapshot(Buffer.from(JSON.parse(text).baselines[0].snapshot, "base64"));
    return JSON.stringify(dumps);
  };
  const setSecret =
    (password: string): FixtureMutation =>
    (fixture) =>
      fixture.set("az1.nb", "Logical_Router_Policy", "drop2", { options: { password } });
  const lost = buildTenants(dropTraffic(2), setSecret("hunter3"));
  const first = new Follower(lost, [], await decodeLosses(sample));
  expect(listFaults(first)).toEqual(["ts2 failed IC0655"]);
  expect(first.report.health.lostPaths[0]?.since).toBe(JSON.parse(sample).losses[0].since);
  expect(await readRows(sample)).toContain("hunter2");
  expect(await readRows((await encodeLosses(first.snapshot.records)).text)).not.toContain("hunter");

  const { findings } = (await first.restart(lost)).report.health;
  const finding = JSON.stringify(findings.filter(({ code }) => code === "IC0655"));
  expect(finding).toContain("match=");
  expect(finding).not.toMatch(/hunter|redacted|password/);
});

test.each([
  ["a later version", '"version":1', '"version":2'],
  ["an unknown grade", '"closed"', '"open"'],
  ["an invalid time", '"since":"', '"since":"x1y2z'],
  ["a missing baseline", '"baseline":0', '"baseline":9'],
  ["a damaged snapshot", '"snapshot":"', '"snapshot":"AAAA'],
])("a file with %s is rejected", async (_, valid, invalid) => {
  const { text } = await encodeLosses(followLoss(dropTraffic(2)).snapshot.records);
  await expect(decodeLosses(text.replace(valid, invalid))).rejects.toThrow();
});

test.each([
  ["at once", []],
  ["first in NB", [renameNb]],
  ["first in IC-SB", [renameRow]],
])("a zone that is renamed %s loses no path, and keeps its loss", (_, firstStep) => {
  const follower = followLoss(dropTraffic(2));
  const lost = follower.report.health.lostPaths.map(({ grade, since, transits }) => ({
    grade,
    since,
    transits,
  }));
  follower.change(buildTenants(dropTraffic(2), ...firstStep)).advance(1);
  follower
    .change(buildTenants(dropTraffic(2), renameNb, renameRow))
    .advance(TIMEOUT_MS)
    .advance(TIMEOUT_MS);
  expect(follower.report.health.lostPaths).toMatchObject(lost);
  expect(listFaults(follower)).toEqual(["ts2 failed IC0655"]);
  expect(follower.report.retiredPaths).toBe(0);
  expect(
    follower.change(buildTenants(renameNb, renameRow)).advance(TIMEOUT_MS).report.health.lostPaths,
  ).toEqual([]);
});
