/** `--dry-run --from`, and the drift check, on real zones. */
import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parseJsonOutput } from "#test/harness/json-output";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { setGateway, startTwoZones } from "#test/harness/zones/zones";

async function startDeployment() {
  const zones = await startTwoZones();
  const { sandbox, settled } = zones;
  for (const n of [1, 2]) await setGateway(sandbox, `az${n}`, `gw${n}`);
  await settled();
  const directory = createTempDirectory();
  const run = (line: string) => runOvnIc(sandbox, ...line.replaceAll("DIR", directory).split(" "));
  /** Saves the state as `state.snap`, and as database files in `files`. */
  const save = async () => {
    expect(await run("snapshot save DIR/state.snap --overwrite")).toMatchObject({ status: 0 });
    const isCopied = (path: string) => !/\.\w+~?$/.test(path) || path.endsWith(".db");
    cpSync(sandbox.dir, join(directory, "files"), { recursive: true, filter: isCopied });
  };
  /** Returns the exit status and the parts of a plan that do not depend on its source. */
  const plan = async (line: string) => {
    const { status, stdout } = await run(`${line} --dry-run --json`);
    const { digest, impact, paths, errors, storedState } = parseJsonOutput(stdout) as Record<string, unknown>;
    return [{ status, digest, impact, paths, errors }, storedState] as const;
  };
  return { ...zones, directory, run, save, plan };
}

const SOURCES = { snapshot: "DIR/state.snap", "database-files": "DIR/files" };
const FILTER = "attach az1/lr1 ts1 --learn 10.9.0.0/16 --allow closed-paths=az1/lr1";

test("a dry run on files equals the live one, needs no server, and saves a plan that applies", async () => {
  const { sandbox, run, save, plan } = await startDeployment();
  await save();
  const lines = [FILTER, "detach az1/lr1 ts1", "az drain az1", "gateway drain gw1"];
  const expected = [];
  for (const line of lines) expected.push((await plan(line))[0]);
  expect(expected.map(({ status }) => status)).toEqual([2, 2, 2, 1]);
  expect(await run(`${FILTER} --dry-run --from DIR/state.snap --out DIR/plan.json`)).toMatchObject({
    status: 2,
    stdout: expect.stringMatching(/^Planned against a snapshot taken at \S+Z\. Liveness was not tested/),
  });
  expect(await run(`${FILTER} --yes --from DIR/state.snap`)).toMatchObject({ status: 1, stdout: "" });
  expect(await run(`${FILTER} --plan DIR/plan.json`)).toMatchObject({ status: 0 });

  await sandbox.stop();
  for (const [kind, source] of Object.entries(SOURCES))
    for (const [i, live] of expected.entries())
      expect(await plan(`${lines[i]} --from ${source}`)).toEqual([live, { kind, time: expect.any(String) }]);
  expect(await run("doctor --fix --dry-run --from DIR/state.snap")).toMatchObject({ status: 0 });
  expect(await run("doctor --fix --yes --from DIR/state.snap")).toMatchObject({ status: 1 });
  // Both refuse, because az1 still uses az2. Only the snapshot also shows that its controller was running.
  const listErrors = async (source: string) => (await plan(`az decommission az2 --from ${source}`))[0].errors;
  expect(await listErrors("DIR/files")).toHaveLength(1);
  expect(await listErrors("DIR/state.snap")).toHaveLength(2);
});

test("files show a cron zone, and a snapshot shows a stopped controller too", async () => {
  const { az2, nbctl, save, plan } = await startDeployment();
  const listStatuses = async (line: string) => {
    await save();
    const sources = ["", ...Object.values(SOURCES).map((source) => ` --from ${source}`)];
    const results = [];
    for (const source of sources) results.push((await plan(line + source))[0].status);
    return results;
  };
  const renumber = "attach az1/lr1 ts1 --address 169.254.100.9/24";
  await az2.close();
  expect(await listStatuses(renumber)).toEqual([1, 1, 2]);
  await nbctl("az2", "set", "NB_Global", ".", "external_ids:interconn-mode=cron");
  expect(await listStatuses(renumber)).toEqual([1, 1, 1]);
  expect(await listStatuses(`${renumber} --allow cron-zone=az2`)).toEqual([2, 2, 2]);
});

test("the drain of a lost zone is planned on a snapshot in which another zone's controller responds", async () => {
  const { sandbox, az2, run, plan } = await startDeployment();
  await az2.close();
  await sandbox.processes.get("az2/nb")?.stop();
  // The snapshot is saved without the stopped database.
  expect(await run("snapshot save DIR/state.snap")).toMatchObject({ status: 1 });
  const line = "az drain az2 --allow unreachable-zone=az2";
  const [live] = await plan(line);
  expect(live).toMatchObject({ status: 2, errors: [] });
  expect((await plan(`${line} --from DIR/state.snap`))[0]).toEqual(live);
});

test("drift fails only a dry run with --prune, and its printed repair ends it", async () => {
  const { directory, run, nbctl, settled } = await startDeployment();
  mkdirSync(join(directory, "git"));
  writeFileSync(join(directory, "git/red.yaml"), (await run("export --switch ts1")).stdout);
  expect(await run("apply DIR/git --adopt --yes")).toMatchObject({ status: 0 });
  const check = "apply DIR/git --prune --dry-run";
  expect(await run(check)).toMatchObject({ status: 0, stderr: "" });
  await nbctl("az1", "lr-add", "blue");
  await run("attach az1/blue ts1 --yes --allow join-domains");
  await settled();
  expect(await run("apply DIR/git --dry-run")).toMatchObject({ status: 0 });
  expect(await run("apply DIR/git --prune --yes")).toMatchObject({ status: 0 });
  const { status, stdout, stderr } = await run(`${check} --json`);
  expect(status).toBe(2);
  expect(parseJsonOutput(stdout)).toMatchObject({
    status: "unchanged",
    drift: [{ kind: "unlisted-port", manifest: "ts1", zone: "az1", port: "lsp-ts1-az1-blue" }],
  });
  expect(await run(`${/ovn-icctl (detach .*)/.exec(stderr)?.[1]} --yes`)).toMatchObject({ status: 0 });
  expect(await run(check)).toMatchObject({ status: 0, stderr: "" });
});
