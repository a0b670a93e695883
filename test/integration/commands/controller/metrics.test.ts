import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { METRICS } from "#commands/controller/metrics";
import type { Sandbox } from "#sandbox/index";
import { startSandbox } from "#sandbox/index";
import { joinCtlCommands } from "#test/harness/command-line";
import {
  buildDaemonEnv,
  createTempDirectory,
  DetachedDaemon,
  OVN_IC_COMMAND,
  ROOT,
  runProgram,
} from "#test/harness/programs/ic-daemon";
import { waitUntil } from "#test/harness/wait";

let sandbox: Sandbox;

beforeAll(async () => {
  sandbox = await startSandbox({ azs: ["az1"], routes: true });
});
afterAll(() => sandbox?.stop());

/** Starts a daemon and returns its metrics address. */
async function start(databases: NodeJS.ProcessEnv): Promise<{ daemon: DetachedDaemon; address: string }> {
  const daemon = await DetachedDaemon.start(OVN_IC_COMMAND, {
    args: ["-vconsole:off", "--metrics-listen=0"],
    databases,
  });
  const output = daemon.log.find((line) => line.startsWith("ovn_ic|INFO|metrics at http://127.0.0.1:")) ?? "";
  return { daemon, address: output.replace(/^.*http:\/\/([^/]*)\/metrics$/, "$1") };
}

function getZoneEnv(): NodeJS.ProcessEnv {
  const az1 = sandbox.azs.get("az1");
  return { ...sandbox.env, OVN_NB_DB: az1?.nb, OVN_SB_DB: az1?.sb };
}

async function get(address: string, path: string): Promise<readonly [status: number, body: string]> {
  const response = await fetch(`http://${address}${path}`);
  return [response.status, await response.text()];
}

/** Returns the value of one metric series. */
async function readMetric(address: string, series: string): Promise<number> {
  const [, body] = await get(address, "/metrics");
  const line = body.split("\n").find((candidate) => candidate.startsWith(`${series} `));
  return line === undefined ? Number.NaN : Number(line.slice(series.length));
}

test("an active controller exports its metrics", async () => {
  const { daemon, address } = await start(getZoneEnv());
  await waitUntil(async () => (await get(address, "/readyz"))[0] === 200, "the daemon is ready");
  await waitUntil(async () => (await readMetric(address, "ovn_ic_status")) === 1, "the daemon is active");
  for (const database of ["nb", "sb", "ic_nb", "ic_sb"])
    expect(await readMetric(address, `ovn_ic_${database}_connection_status`)).toBe(1);
  await waitUntil(
    async () => (await readMetric(address, 'ovn_ic_zone_info{az="az1"}')) === 1,
    "the zone has a name",
  );
  const [, body] = await get(address, "/metrics");
  for (const name of Object.keys(METRICS)) expect(body).toContain(`# HELP ${name} `);
  const { version } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
  expect(await readMetric(address, `ovn_ic_build_info{version="${version}"}`)).toBe(1);
  await waitUntil(
    async () => (await readMetric(address, "ovn_ic_txn_success_total")) > 0,
    "a transaction has committed",
  );
  expect(
    await readMetric(address, 'ovn_ic_units_planned_total{planner="availability-zone"}'),
  ).toBeGreaterThan(0);
  expect(
    await readMetric(address, 'ovn_ic_pass_duration_seconds_count{stage="availability-zone"}'),
  ).toBeGreaterThan(0);
  const answers = await readMetric(
    address,
    'ovn_ic_txn_duration_seconds_count{database="OVN_IC_Southbound"}',
  );
  expect(answers).toBeGreaterThan(0);
  expect(await daemon.appctl("pause")).toMatchObject({ status: 0 });
  await waitUntil(async () => (await readMetric(address, "ovn_ic_status")) === 2, "the daemon is paused");
  expect(await get(address, "/readyz")).toEqual([503, "paused\n"]);
  expect(await get(address, "/healthz")).toEqual([200, "ok\n"]);
});

test("metrics count routes and the reasons for dropped routes", async () => {
  const { address } = await start(getZoneEnv());
  const nbctl = (...words: string[]) => sandbox.run("ovn-nbctl", words, "az1");
  await sandbox.run("ovn-ic-nbctl", ["--may-exist", "ts-add", "ts1"]);
  await waitUntil(async () => (await nbctl("ls-list")).includes("ts1"), "there is a switch ts1");
  await nbctl(
    ...joinCtlCommands(
      "lr-add lr1",
      "lrp-add lr1 lr1-ts1 aa:aa:aa:aa:aa:01 169.254.100.1/24",
      "lrp-add lr1 lr1-ls1 aa:aa:aa:aa:aa:02 10.0.1.1/24",
      "lr-route-add lr1 0.0.0.0/0 10.0.1.9",
      "lsp-add ts1 ts1-lr1",
      "lsp-set-addresses ts1-lr1 router",
      "lsp-set-type ts1-lr1 router",
      "lsp-set-options ts1-lr1 router-port=lr1-ts1",
    ),
  );
  const advertised = 'ovn_ic_routes{az="az1",transit_switch="ts1",direction="advertised",origin="connected"}';
  await waitUntil(async () => (await readMetric(address, advertised)) === 1, "one route is advertised");
  const dropped = /^ovn_ic_dropped_candidates\{reason="[a-z-]*default[a-z-]*"\} 1$/m;
  await waitUntil(async () => dropped.test((await get(address, "/metrics"))[1]), "one route is dropped");

  await nbctl("set", "Logical_Router", "lr1", "options:ic-route-aggregate=10.0.0.0/16");
  for (const metric of [
    'ovn_ic_aggregates{transit_switch="ts1"}',
    'ovn_ic_dropped_candidates{reason="aggregated"}',
  ])
    await waitUntil(async () => (await readMetric(address, metric)) === 1, `${metric} is 1`);
});

test("without databases the daemon is alive, and not ready", async () => {
  const { address } = await start({});
  expect(await get(address, "/healthz")).toEqual([200, "ok\n"]);
  expect(await get(address, "/readyz")).toEqual([
    503,
    expect.stringMatching(
      /^cannot connect to NB: unix:.+; cannot connect to SB: .+; cannot connect to IC-NB: .+; cannot connect to IC-SB: .+\n$/,
    ),
  ]);
  expect(await readMetric(address, "ovn_ic_status")).toBe(0);
  for (const path of ["/", "/etc/passwd"]) expect((await get(address, path))[0]).toBe(404);
  expect((await fetch(`http://${address}/metrics`, { method: "POST" })).status).toBe(405);
});

test("the daemon fails to start with an invalid or unavailable metrics address", async () => {
  const { daemon, address } = await start({});
  const env = buildDaemonEnv(createTempDirectory());
  for (const [where, reason] of [
    [address, `${address}: cannot listen (Address already in use)`],
    ["host:port", '"host:port": expected PORT, ADDRESS:PORT or [ADDRESS]:PORT'],
  ]) {
    const ended = await runProgram(
      [...OVN_IC_COMMAND, "--detach", "-vconsole:off", `--metrics-listen=${where}`],
      env,
    );
    expect(ended).toEqual({ stdout: "", stderr: `ovn-ic: ${reason}\n`, status: 1 });
  }
  await daemon.stop();
});
