// Tests the losses that start while the monitor is stopped.

import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { isUndoFix } from "#analysis/fixes/undo";
import { LOSS_FORMAT } from "#commands/icctl/health/loss-file-format";
import { MemoryFiles } from "#commands/icctl/health/memory-files";
import { decodePaths, encodePaths, PATH_FORMAT } from "#commands/icctl/health/path-file-format";
import { getStateDirectory } from "#commands/icctl/health/state-directory";
import { StateFile } from "#commands/icctl/health/state-file";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { createTempDirectory } from "#test/harness/programs/ic-daemon";
import { buildTenantFixture } from "../doctor/tenant-fixture.ts";
import { DAY_MS, Follower, omitDatabases, omitNb, TIMEOUT_MS } from "./follower.ts";
import {
  buildTenants,
  detach,
  drain,
  dropTraffic,
  forbid,
  listFaults,
  renameNb,
  renameRow,
} from "./two-tenants.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance", "Date"] }));
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
});

const FAULT = ["ts2 failed IC0655"];
const restartWith = (state: DeploymentState) => new Follower(buildTenants()).restart(state);

test("a loss is confirmed before the start ends, has no undo, survives a restart, and ends with its repair", async () => {
  const lost = buildTenants(dropTraffic(2));
  const second = await restartWith(lost);
  expect([second.losses, second.report.isStarting]).toEqual([[], true]);
  // This stop precedes the confirmation.
  const third = (await second.restart(lost)).advance(TIMEOUT_MS);
  expect([listFaults(third), third.report.isStarting]).toEqual([FAULT, false]);
  expect(third.report.health.findings.flatMap(({ fix }) => fix).filter(isUndoFix)).toEqual([]);
  const fourth = await third.restart(lost, 2 * DAY_MS);
  const listIds = ({ report }: Follower) => report.health.findings.map(({ id }) => id);
  expect(listIds(fourth)).toEqual(listIds(third));
  expect(fourth.report.health.lostPaths[0]?.since).toBe(third.report.health.lostPaths[0]?.since);
  expect(fourth.change(buildTenants(dropTraffic(2, "tcp.dst == 23"))).losses).toEqual([]);
});

test.each<[string, FixtureMutation[], FixtureMutation[], string[]]>([
  ["nothing changes", [], [], []],
  ["a path was already closed", [dropTraffic(2)], [dropTraffic(2)], []],
  ["a protocol was already closed", [dropTraffic(2, "udp")], [dropTraffic(2, "udp")], []],
  ["one port is closed", [], [dropTraffic(2, "tcp.dst == 23")], []],
  ["TCP is closed", [], [dropTraffic(2, "tcp")], FAULT],
  ["another protocol is closed", [dropTraffic(2, "udp")], [dropTraffic(2, "tcp")], FAULT],
  ["a path no longer exists", [], [detach(2)], []],
  ["an assertion forbids the traffic", [], [dropTraffic(2), forbid()], []],
  ["an assertion forbids the protocol", [], [dropTraffic(2, "tcp"), forbid({ protocol: "tcp" })], []],
  ["an assertion forbids another protocol", [], [dropTraffic(2), forbid({ protocol: "tcp" })], FAULT],
  ["the zone is renamed too", [], [dropTraffic(2), renameNb, renameRow], FAULT],
])("after a stop in which %s", async (_, before, after, faults) => {
  const follower = await new Follower(buildTenants(...before)).restart(buildTenants(...after));
  expect(listFaults(follower.advance(TIMEOUT_MS)).filter((own) => own.endsWith("IC0655"))).toEqual(faults);
});

test.each<[string, (state: DeploymentState) => DeploymentState]>([
  ["an unreadable zone", (state) => omitNb(state, "az1")],
  ["an unreadable IC-SB", (state) => omitDatabases(state, "icSb")],
  ["unreadable IC databases", (state) => omitDatabases(state, "icNb", "icSb")],
  ["a drain", () => buildTenants(dropTraffic(2), drain)],
])("the paths wait for the end of %s, for days and across a restart", async (_, hide) => {
  const lost = buildTenants(dropTraffic(2));
  const hidden = hide(buildTenants());
  const second = (await restartWith(hidden)).advance(TIMEOUT_MS).advance(2 * DAY_MS);
  expect(second.losses).toEqual([]);
  for (const follower of [await second.restart(hidden), second])
    expect(listFaults(follower.change(lost).advance(TIMEOUT_MS))).toEqual(FAULT);
});

test("the paths that worked before a zone became unreadable stay listed", async () => {
  const before = new Follower(buildTenants()).change(omitNb(buildTenants(), "az1")).advance(2 * DAY_MS);
  const after = await before.restart(buildTenants(dropTraffic(2)));
  expect(listFaults(after.advance(TIMEOUT_MS))).toEqual(FAULT);
});

test("the paths of a tenant that was deleted leave the list", async () => {
  const after = await restartWith(new DeploymentState(buildTenantFixture(1).dumps));
  expect(after.advance(TIMEOUT_MS).losses).toEqual([]);
  expect(after.snapshot.paths.paths.flatMap(({ transits }) => transits)).toEqual(["ts1", "ts1"]);
  expect(after.report.retiredPaths).toBe(2);
});

test("a round without a change keeps the snapshot, also during a loss", () => {
  const follower = new Follower(buildTenants()).change(buildTenants(dropTraffic(2))).advance(TIMEOUT_MS);
  const { snapshot, report } = follower;
  expect(follower.advance(TIMEOUT_MS).snapshot).toBe(snapshot);
  expect(follower.report.health).toBe(report.health);
});

test("the file stores each end of a hub once, and stays within its limit", () => {
  const network = (i: number) => [{ zone: "az1", router: `r${i}`, prefix: `10.${i >> 8}.${i & 255}.0/24` }];
  const paths = Array.from({ length: 1000 }, (_, i) => [
    { sources: network(i + 1), destinations: network(0), transits: ["hub"] },
    { sources: network(0), destinations: network(i + 1), transits: ["hub"] },
  ]).flat();
  const text = encodePaths({ zones: [], paths }).text ?? "";
  expect(text.length).toBeLessThan(110_000);
  expect(encodePaths({ zones: [], paths: paths.toReversed() }).text).toBe(text);
  expect(decodePaths(text).paths).toHaveLength(paths.length);
  const limited = encodePaths({ zones: [], paths }, 100_000);
  expect([(limited.text ?? "").length <= 100_000, limited.omitted]).toEqual([true, expect.any(String)]);
  expect(() => decodePaths(text.replace('"from":0', '"from":-1'))).toThrow();
});

test("the list is written at most once a minute and at the stop, and only if it has changed", async () => {
  vi.stubEnv("XDG_STATE_HOME", createTempDirectory());
  const directory = join(process.env.XDG_STATE_HOME ?? "", "ovn-ic-monitor");
  const file = join(directory, "host:1.uuid.paths");
  const paths = new StateFile(PATH_FORMAT, "host:1", () => {});
  const files = new MemoryFiles(new StateFile(LOSS_FORMAT, "host:1", () => {}), paths);
  const [one, two] = [() => new Follower(buildTenants(dropTraffic(2))), () => new Follower(buildTenants())];
  const save = async (follower: Follower, pause: number) => {
    vi.advanceTimersByTime(pause);
    files.save("uuid", follower.snapshot, true);
    await paths.flush();
  };
  const count = () => decodePaths(readFileSync(file, "utf8")).paths.length;
  expect(await files.load("uuid")).toEqual([null, null]);
  await save(one(), 0);
  await save(two(), 59_000);
  expect(count()).toBe(2);
  await save(two(), 1000);
  expect(count()).toBe(4);
  rmSync(file);
  await save(two(), 60_000);
  expect(readdirSync(directory)).toEqual([]);
  await save(one(), 0);
  await files.flush();
  expect(count()).toBe(2);

  // A process that is killed during a write leaves its temporary file.
  writeFileSync(`${file}.0123456789abcdef.tmp`, "{");
  expect((await files.load("uuid"))[1]?.paths).toHaveLength(2);
  expect(readdirSync(directory)).toHaveLength(1);
  expect(await files.load("another")).toEqual([null, null]);
});

test("a file of a later release is not removed by a monitor that has nothing to store", async () => {
  vi.stubEnv("XDG_STATE_HOME", createTempDirectory());
  mkdirSync(getStateDirectory());
  writeFileSync(join(getStateDirectory(), "host:1.uuid.losses"), '{"version":2}');
  const losses = new StateFile(LOSS_FORMAT, "host:1", () => {});
  expect(await losses.load("uuid")).toBeNull();
  losses.save("uuid", { baselines: [], losses: [] });
  await losses.flush();
  expect(readdirSync(getStateDirectory())).toEqual(["host:1.uuid.losses"]);
});
