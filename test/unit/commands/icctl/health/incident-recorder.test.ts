/** Tests which files a monitor's history is read from, and how often they are written. */
import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { MonitorReport } from "#analysis/monitoring/index";
import { DeploymentIdentity } from "#commands/icctl/health/deployment-identity";
import { INCIDENT_FORMAT } from "#commands/icctl/health/incident-file-format";
import { IncidentRecorder } from "#commands/icctl/health/incident-recorder";
import { getStateDirectory } from "#commands/icctl/health/state-directory";
import { StateFile } from "#commands/icctl/health/state-file";
import { DeploymentState } from "#deployment/state/deployment-state";
import { createTempDirectory } from "#test/harness/programs/ic-daemon";
import { waitUntil } from "#test/harness/wait";
import { omitDatabases } from "#test/unit/analysis/monitoring/follower";
import { createFinding, createReport } from "#test/unit/analysis/monitoring/summary-fixtures";

const FAULTY = createReport({ findings: [createFinding("a")] });
const IDENTITY = String(FAULTY.deployment.ic.icNb.IC_NB_Global.first()?._uuid);
const getPath = (extension: string, identity = IDENTITY) =>
  join(getStateDirectory(), `a:1.${identity}.${extension}`);
let log: string[];

beforeEach(() => {
  log = [];
  vi.stubEnv("XDG_STATE_HOME", createTempDirectory());
  mkdirSync(getStateDirectory());
});
afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

/** Runs a monitor until it has saved the reports, and returns its history. */
async function run(...reports: MonitorReport[]) {
  const timing = { launchedAt: Date.now(), settleMs: 0, maxSilenceMs: Number.POSITIVE_INFINITY };
  const [identity, write] = [new DeploymentIdentity(), (line: string) => log.push(line)];
  const recorder = new IncidentRecorder(
    timing,
    identity,
    (format) => new StateFile(format, "a:1", write),
    write,
  );
  const saves = vi.spyOn(StateFile.prototype, "save").mockClear();
  await recorder.load(new AbortController().signal);
  for (const report of reports) {
    identity.update(report.deployment);
    recorder.update(report);
  }
  await waitUntil(() => saves.mock.calls.length > 0, "the history is being saved");
  await recorder.close();
  return recorder.history.list();
}

test("rapid changes are combined in few writes, and the last one is saved", async () => {
  await run(FAULTY);
  const encode = vi.spyOn(INCIDENT_FORMAT, "encode");
  await run(...Array.from({ length: 100 }, (_, i) => (i % 2 === 0 ? createReport({}) : FAULTY)));
  expect(encode.mock.calls.length).toBeLessThanOrEqual(2);
  expect((await run(FAULTY)).incidents).toMatchObject([{ count: 51, end: null }]);
});

test("the history is available without IC-NB, but is not mixed with that of another deployment", async () => {
  await run(FAULTY);
  const withoutIc = createReport({}, { deployment: omitDatabases(FAULTY.deployment, "icNb") });
  expect((await run(withoutIc)).incidents).toHaveLength(1);
  renameSync(getPath("incidents"), getPath("incidents", "other"));
  const other = readFileSync(getPath("incidents", "other"), "utf8");
  expect(await run(createReport({}))).toMatchObject({ incidents: [], gaps: [] });
  expect(readFileSync(getPath("incidents", "other"), "utf8")).toBe(other);
  expect(log).toContainEqual(expect.stringContaining("no memory"));
});

test("an IC-NB without IC_NB_Global has an identity, which an unreadable one lacks", () => {
  const { dumps, rows } = FAULTY.deployment;
  const [identity, unread] = [new DeploymentIdentity(), omitDatabases(FAULTY.deployment, "icNb")];
  identity.update(unread);
  expect(identity.current).toBeUndefined();
  identity.update(new DeploymentState(dumps, { ...rows, icNb: unread.rows.icNb }));
  expect(identity.current).toEqual(expect.any(String));
  identity.update(FAULTY.deployment);
  expect(identity.current).toBe(IDENTITY);
});

test.each([true, false])(
  "a gap starts at the heartbeat only if it matches the incidents: %s",
  async (matches) => {
    await run(FAULTY);
    const stored = {
      ...JSON.parse(readFileSync(getPath("incidents"), "utf8")),
      savedAt: new Date(Date.now() - 9000),
    };
    const aliveAt = new Date(Date.now() - 5000);
    writeFileSync(getPath("incidents"), JSON.stringify(stored));
    writeFileSync(
      getPath("alive"),
      JSON.stringify({ version: 1, savedAt: matches ? stored.savedAt : aliveAt, aliveAt }),
    );
    expect((await run(FAULTY)).gaps).toMatchObject([
      { start: (matches ? aliveAt : stored.savedAt).toISOString() },
    ]);
  },
);

test("a damaged file is reported, and a new history starts", async () => {
  writeFileSync(getPath("incidents"), '{"version":1,"inc');
  await run(FAULTY);
  expect(log).toEqual([expect.stringMatching(/^no memory .*\.incidents: its content is invalid/)]);
  expect((await run(FAULTY)).gaps).toHaveLength(1);
  expect(readdirSync(getStateDirectory())).toHaveLength(2);
});
