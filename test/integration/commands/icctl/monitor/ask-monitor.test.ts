// Runs `status --from URL` and `doctor --from URL`, without access to the databases.
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import type { RequestListener } from "node:http";
import { createServer } from "node:http";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { HealthMonitor } from "#commands/icctl/health/health-monitor";
import { IncidentRecorder } from "#commands/icctl/health/incident-recorder";
import { ResultsApi } from "#commands/icctl/subcommands/monitor/results-api";
import { WebUi } from "#commands/icctl/subcommands/monitor/web-ui";
import { resolveDeploymentEndpoints } from "#commands/shared/databases/endpoints";
import { listenHttp } from "#daemon/http-server";
import type { RunningMonitor } from "#test/harness/icctl/monitor";
import { startMonitor } from "#test/harness/icctl/monitor";
import { shareTenants } from "#test/harness/icctl/tenants";
import { expectJsonDefinition, parseJsonOutput } from "#test/harness/json-output";
import {
  createTempDirectory,
  OVN_ICCTL_COMMAND,
  runOvnIc,
  runProgram,
} from "#test/harness/programs/ic-daemon";
import { expectEventually, WAIT_TIMEOUT_MS, waitUntil } from "#test/harness/wait";

const TOKEN = "token-of-the-test-monitor";
const getSandbox = shareTenants({ tenants: 2 });

function ask(address: string, ...words: string[]) {
  return runProgram([...OVN_ICCTL_COMMAND, ...words, `--from=http://${address}`]);
}

function failure(reason: string) {
  return { status: 1, stdout: "", stderr: expect.stringContaining(reason) };
}

function createTokenOption(): string {
  const file = join(createTempDirectory(), "token");
  writeFileSync(file, TOKEN);
  return `--http-token-file=${file}`;
}

/** Starts an HTTP server in the place of a proxy, and returns its address. */
async function startServer(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, "127.0.0.1");
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, "listening");
  const address = server.address();
  return `127.0.0.1:${typeof address === "object" && address?.port}`;
}

test("with the token, the JSON equals that of a direct read; without it, the command fails", async () => {
  const sandbox = await getSandbox();
  const token = createTokenOption();
  const { address } = await startMonitor(sandbox.env, token);
  for (const words of [
    ["status"],
    ["status", "--zone=az2", "--switch=ts-t1"],
    ["doctor"],
    ["doctor", "--zone=az2"],
  ]) {
    const direct = JSON.parse((await runOvnIc(sandbox, ...words, "--json")).stdout);
    const served = await ask(address, ...words, "--json", token);
    expect(served).toMatchObject({ status: 0, stderr: "" });
    expect(parseJsonOutput(served.stdout)).toMatchObject({ ...direct, monitor: {} });
  }
  const noToken = await ask(address, "status");
  expect(noToken).toEqual(failure("the token is missing or wrong"));
  for (const name of ["status", "doctor"]) {
    const unknownZone = await ask(address, name, "--zone=az9", token);
    expect(unknownZone).toEqual(failure('unknown zone "az9"'));
    expect(noToken.stderr + unknownZone.stderr).not.toContain("omit --from");
  }
  const wrongPath = await ask(`${address}/metrics`, "status", token);
  expect(wrongPath).toEqual(failure("HTTP 404 for /metrics/api/v1/status"));
  expect(wrongPath.stderr).toContain("omit --from and --http-token-file");
  expect(await ask(address, "doctor", "--switch=ts-t9", token)).toEqual(failure("unknown transit switch"));
});

test("status prints the monitor's error for an unreadable NB, unless --zone excludes its zone", async () => {
  const { env } = await getSandbox();
  const config = join(createTempDirectory(), "config.toml");
  writeFileSync(config, readFileSync(env.OVN_IC_CONFIG ?? "", "utf8").replace("az1/ovnnb_db", "az1/missing"));
  const { address } = await startMonitor({ ...env, OVN_IC_CONFIG: config });
  expect((await ask(address, "status")).stderr).toMatch(/monitor: cannot read the NB of zone az1: .*missing/);
  expect(await ask(address, "status", "--zone=az2")).toMatchObject({ stderr: "" });
});

test("a path that a new policy closes fails its tenant, with the time, until the monitor's mute hides it", async () => {
  const sandbox = await getSandbox();
  const monitor = await startMonitor(sandbox.env, "--interval=0.5", "--timeout=5");
  const { address } = monitor;
  await sandbox.run("ovn-nbctl", ["--wait=sb", "lr-policy-add", "vpc-t1", "10", "ip4", "drop"], "az1");
  onTestFinished(async () => void (await sandbox.run("ovn-nbctl", ["lr-policy-del", "vpc-t1"], "az1")));
  const direct = await runOvnIc(sandbox, "status");
  expect(direct).toMatchObject({
    status: 0,
    stdout: expect.stringContaining("if blocked paths worked before"),
  });
  await expectEventually(() => monitor.read("ovn_ic_transits"), { failed: 1, healthy: 1 });

  const { status, stdout } = await ask(address, "status");
  expect(status).toBe(2);
  expect(stdout).toMatch(/^ts-t1 +FAILED .*\[since \d{4}-\S+Z\]$/m);
  expect(stdout).toContain("2 closed");
  expect(stdout).toContain("# on the host of the monitor, if the loss is intended (omit --for");
  expect(stdout).toMatch(/^Monitor: results are \d+ s old; running since \S+Z\.$/m);
  expect(stdout).toContain(`ovn-icctl doctor --from=http://${address}\n`);
  expect(await ask(address, "status", "--switch=ts-t1")).toMatchObject({ status: 2 });
  expect(await ask(address, "status", "--switch=ts-t2")).toMatchObject({ status: 0 });
  const doctor = await ask(address, "doctor", "-v", "--fail-on=never");
  expect(doctor).toMatchObject({ status: 0, stdout: expect.stringMatching(/^ {2}since \d{4}-/m) });
  await expectEscapedOutput(monitor);

  for (const [, id = ""] of doctor.stdout.matchAll(/identity: (IC0655\S+)/g))
    expect(await runOvnIc(sandbox, "doctor", "mute", id)).toMatchObject({ status: 0 });
  await expectEventually(() => monitor.read("ovn_ic_transits"), { healthy: 2 });
  expect(await ask(address, "status")).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/findings? muted/),
  });
  const history = JSON.parse((await ask(address, "status", "--history", "--json")).stdout);
  expectJsonDefinition("monitor.json", history);
  expect(history.incidents).toMatchObject([
    { finding: { code: "IC0655" }, tenants: ["ts-t1"], reason: "muted" },
  ]);
  await monitor.stop();
  expect(await ask(address, "status")).toEqual(failure("ECONNREFUSED"));
});

/** Serves a monitor's responses under a path prefix, with a bell character in their free texts. */
async function expectEscapedOutput(monitor: RunningMonitor): Promise<void> {
  const freeText = /^(condition|controller|example|hint|id|name|northd|remembersSince|since|text|zone)$/;
  for (const command of ["status", "doctor", "incidents"]) {
    const results = await (await monitor.request(`/api/v1/${command}`)).json();
    expectJsonDefinition("monitor.json", results);
    const body = JSON.stringify(results, (key, value) =>
      typeof value === "string" && freeText.test(key) ? `${value}\u0007` : value,
    );
    const proxy = await startServer(({ url }, response) =>
      response.end(url?.startsWith("/ic/api/") ? body : ""),
    );
    const { stdout } = await ask(
      `${proxy}/ic/`,
      ...(command === "incidents" ? ["status", "--history"] : [command, "-v"]),
    );
    expect(stdout).toContain("\\x07");
    expect(stdout).not.toContain("\u0007");
  }
}

test("a monitor serves no results before its first analysis, or after its analysis has stalled", async () => {
  const interval = 10_000;
  const endpoints = resolveDeploymentEndpoints({}, (await getSandbox()).env);
  const monitor = new HealthMonitor(endpoints, { timeout: WAIT_TIMEOUT_MS, interval, readMutes: () => [] });
  const recorder = new IncidentRecorder(monitor.historyTiming, monitor.identity);
  const webUi = new WebUi(monitor, new ResultsApi(monitor, recorder));
  const server = await listenHttp("0", {}, { fallback: (...args) => webUi.handleRequest(...args) });
  onTestFinished(async () => {
    vi.restoreAllMocks();
    webUi.close();
    server.close();
    await monitor.close();
  });
  expect(await ask(server.address, "status")).toEqual(failure("the monitor is starting"));
  const stop = new AbortController();
  const running = monitor.run(stop.signal, (report) => {
    recorder.update(report);
    webUi.update(report);
  });
  await waitUntil(async () => !monitor.report.isStarting, "the first analysis is complete");
  stop.abort();
  await running;
  const now = performance.now.bind(performance);
  vi.spyOn(performance, "now").mockImplementation(() => now() + interval + 60_000);
  expect(await ask(server.address, "doctor", "--fail-on=never")).toEqual(failure("outdated"));
});

test.each<[string, string, RequestListener]>([
  ["a redirect", "redirects are not followed", (_, reply) => reply.writeHead(302, { location: "/" }).end()],
  ["an unknown path", "compatible version", (_, reply) => reply.writeHead(404).end()],
  ["another format", "compatible version", (_, reply) => reply.end('{"version":2}')],
  ["a login page", "not JSON", (_, reply) => reply.end("<html>")],
  ["a large response", "exceeds 64 MiB", (_, reply) => reply.end(Buffer.alloc(65 * 2 ** 20))],
  [
    "an error that quotes the token",
    "Bearer TOKEN\\x07 (HTTP 502)",
    ({ headers }, reply) =>
      reply.writeHead(502, { "content-type": "text/plain" }).end(`${headers.authorization}\u0007`),
  ],
])("%s fails with: %s", async (_, reason, listener) => {
  expect(await ask(await startServer(listener), "status", createTokenOption())).toEqual(failure(reason));
});

test("--history fails for a file, and for a monitor without incidents", async () => {
  const result = await runProgram([...OVN_ICCTL_COMMAND, "status", "--history", "--from=a.snap"]);
  expect(result).toEqual(failure("--history requires --from URL"));
  const older = await startServer((_, reply) => reply.writeHead(404).end("/\n/api/v1/status\n"));
  expect(await ask(older, "status", "--history")).toEqual(failure("upgrade the monitor"));
});

test("a URL with a password is rejected, and is not printed", async () => {
  const result = await ask(`user:${TOKEN}@127.0.0.1:9477`, "status");
  expect(result).toEqual(failure("invalid --from"));
  expect(result.stderr).not.toContain(TOKEN);
});

test.each([
  ["status --probe", "--probe cannot be used with --from URL"],
  ["status --router=lr1", "--router cannot be used with --from URL"],
  ["status --from=a.snap", "cannot be combined with another --from"],
  ["doctor --fix", "--fix cannot be used with --from URL"],
  ["doctor mute IC0412", "cannot read rows from a URL"],
  ["reachability", "cannot read rows from a URL"],
])("%s rejects a URL", async (line, reason) => {
  expect(await ask("127.0.0.1:9477", ...line.split(" "))).toEqual(failure(reason));
});

test.each(["localhost:9477", "[::1]:9477"])("--from=%s suggests the URL of a monitor", async (address) => {
  const result = await runProgram([...OVN_ICCTL_COMMAND, "status", `--from=${address}`]);
  expect(result).toEqual(failure(`use --from http://${address}`));
});
