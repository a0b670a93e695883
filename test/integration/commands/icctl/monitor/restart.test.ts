// Tests what `ovn-icctl monitor` reports after its own restart, a zone's rename, and a restart of a zone's SB.
import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, watch, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { createServer } from "node:net";
import { basename, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { IncidentList } from "#analysis/topology/incidents";
import { joinCtlCommands } from "#sandbox/command-line";
import { describeTenant } from "#sandbox/layouts/tenants";
import type { RunningMonitor } from "#test/harness/icctl/monitor";
import { startMonitor } from "#test/harness/icctl/monitor";
import { shareTenants } from "#test/harness/icctl/tenants";
import { createTempDirectory, OVN_ICCTL_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import { expectEventually, waitUntil } from "#test/harness/wait";

const getSandbox = shareTenants({ tenants: 3 });
const getFault = (tenant: number) => ({ [`tenant ts-t${tenant} failed IC0655 path-lost routes`]: 1 });

async function nbctl(...commands: readonly string[]): Promise<void> {
  await (await getSandbox()).run("ovn-nbctl", ["--wait=sb", ...joinCtlCommands(...commands)], "az1");
}

async function dropTraffic(tenant: number): Promise<void> {
  await nbctl(`lr-policy-add vpc-t${tenant} 10 ip4 drop`);
  onTestFinished(() => nbctl(`lr-policy-del vpc-t${tenant}`));
}

/** Prepares monitors with their own state directory, and with an address that a restart keeps. */
async function createService() {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  const env = { ...process.env, ...(await getSandbox()).env, XDG_STATE_HOME: createTempDirectory() };
  const directory = join(env.XDG_STATE_HOME, "ovn-ic-monitor");
  const identity = await (await getSandbox()).run("ovn-ic-nbctl", ["get", "IC_NB_Global", ".", "_uuid"]);
  return {
    env,
    directory,
    file: join(directory, `127.0.0.1:${port}.${identity.trim()}.losses`),
    start: (...args: string[]) =>
      startMonitor(env, `--metrics-listen=${port}`, "--interval=0.5", "--timeout=5", ...args),
  };
}

function expectFaults(monitor: RunningMonitor, samples: Record<string, number>): Promise<void> {
  return expectEventually(() => monitor.read("ovn_ic_fault"), samples);
}

test("a restart keeps the current losses, ends a repaired one, and finds one that started meanwhile", async () => {
  const { start, file, directory } = await createService();
  const first = await start();
  await dropTraffic(1);
  await dropTraffic(2);
  await expectFaults(first, { ...getFault(1), ...getFault(2) });
  expect(await first.stop()).toBe(0);
  expect(statSync(file).mode & 0o777).toBe(0o600);

  await nbctl("lr-policy-del vpc-t2");
  // The files outlast the identity of IC-NB, which a restore into an empty database changes.
  const icNbctl = async (...args: string[]) => (await getSandbox()).run("ovn-ic-nbctl", args);
  await icNbctl("--all", "destroy", "IC_NB_Global");
  await icNbctl("init");
  const second = await start();
  // The first complete result must have the loss, or the alert would end.
  expect(await second.read("ovn_ic_fault")).toEqual(getFault(1));
  await second.stop("SIGKILL");

  await dropTraffic(3);
  const third = await start();
  expect(await third.read("ovn_ic_fault")).toMatchObject(getFault(1));
  await expectFaults(third, { ...getFault(1), ...getFault(3) });
  await nbctl("lr-policy-del vpc-t1", "lr-policy-del vpc-t3");
  await expectFaults(third, {});
  expect(await (await third.request("/api/v1/incidents")).text()).toContain('"ts-t2"');
  await third.stop();
  expect(readdirSync(directory).filter((name) => name.startsWith(basename(file, "losses")))).toEqual([]);
  expect(readdirSync(directory).filter((name) => name.endsWith(".losses"))).toEqual([]);
});

test("a monitor that is killed while it writes its history loses no earlier incident", async () => {
  const { start, env, directory, file: lossFile } = await createService();
  const file = lossFile.replace(/losses$/, "incidents");
  const { routerPort } = describeTenant(1, { name: "az1", n: 1 });
  const setPort = (state: string) => nbctl(`lrp-set-enabled ${routerPort} ${state}`);
  onTestFinished(() => setPort("enabled"));
  const askHistory = (monitor: RunningMonitor, ...args: string[]) =>
    runProgram(
      [...OVN_ICCTL_COMMAND, "status", `--from=http://${monitor.address}`, "--history", ...args],
      env,
    );
  const readHistory = async (monitor: RunningMonitor): Promise<IncidentList> => {
    await waitUntil(async () => (await monitor.request("/api/v1/incidents")).ok, "the monitor has started");
    return (await (await monitor.request("/api/v1/incidents")).json()) as IncidentList;
  };
  const first = await start();
  await readHistory(first);
  await dropTraffic(2);
  await expectFaults(first, getFault(2));
  await first.stop();
  // A long history takes long enough to write.
  const stored = JSON.parse(readFileSync(file, "utf8"));
  const [{ occurrence: _, ...loss }] = stored.incidents;
  for (let i = 0; i < 2000; i++) {
    const finding = { ...loss.finding, id: `old${i}`, text: "x".repeat(1000) };
    stored.incidents.push({ ...loss, finding, tenants: ["deleted"], end: loss.start, reason: "retired" });
  }
  writeFileSync(file, JSON.stringify(stored));

  const second = await start();
  const { incidents: earlier, completeSince } = await readHistory(second);
  expect(earlier).toHaveLength(2001);
  const isWriting = () => readdirSync(directory).some((name) => /\.incidents\..*tmp$/.test(name));
  let killedAt: string | undefined;
  const watcher = watch(directory, () => {
    if (killedAt !== undefined) return;
    process.kill(Number(second.pid), "SIGSTOP");
    if (isWriting()) killedAt = new Date().toISOString();
    process.kill(Number(second.pid), killedAt === undefined ? "SIGCONT" : "SIGKILL");
  });
  onTestFinished(() => watcher.close());
  for (let isEnabled = false; killedAt === undefined; isEnabled = !isEnabled) {
    const isApplied = async () => {
      const faults = await second.read("ovn_ic_fault").catch(() => ({}));
      return Object.keys(faults).some((labels) => labels.includes("IC0412")) !== isEnabled;
    };
    await setPort(isEnabled ? "enabled" : "disabled");
    await waitUntil(
      async () => killedAt !== undefined || (await isApplied()),
      "the monitor has seen the change",
    );
  }
  await second.stop("SIGKILL");

  const third = await start();
  const history = await readHistory(third);
  expect(history.incidents.slice(0, earlier.length)).toEqual(earlier);
  expect(history.completeSince).toBe(completeSince);
  expect(
    history.gaps.filter(({ start, end }) => start <= String(killedAt) && String(killedAt) <= end),
  ).toHaveLength(1);
  expect(isWriting()).toBe(false);
  expect((await fetch(`http://${third.address}/api/v1/incidents`)).status).toBe(401);
  const { stdout } = await askHistory(third, "--json", "--switch=ts-t2");
  expect(JSON.parse(stdout).incidents).toEqual(earlier.slice(0, 1));
  const text = await askHistory(third, "--switch=deleted");
  expect([text.status, text.stdout.match(/ retired /g)?.length]).toEqual([0, 2000]);
});

test.each(["az1/nb", "ic-nb"])(
  "with %s frozen at the start, the rest is shown, and a stored loss continues",
  async (name) => {
    const { start } = await createService();
    const first = await start();
    await dropTraffic(1);
    await expectFaults(first, getFault(1));
    await first.stop();

    const pid = (await getSandbox()).processes.get(name)?.pid;
    if (pid == null) throw new Error(`${name} is not running`);
    process.kill(pid, "SIGSTOP");
    onTestFinished(() => void process.kill(pid, "SIGCONT"));
    // With this timeout, a monitor that waits for the database does not become ready during the test.
    const second = await start("--timeout=1800");
    const states = Object.keys(await second.read("ovn_ic_database_state"));
    expect(states.filter((state) => !state.endsWith(" working"))).toEqual([
      name === "ic-nb" ? "OVN_IC_Northbound unknown" : "az1 OVN_Northbound unknown",
    ]);
    expect(await second.read("ovn_ic_zone_state")).toEqual({
      "az1 unknown": 1,
      [`az2 ${name === "ic-nb" ? "unknown" : "healthy"}`]: 1,
    });
    expect(await second.read("ovn_ic_monitor_loading")).toEqual({ "": 1 });
    expect((await second.request("/api/v1/status")).status).toBe(200);
    await second.stop();

    const third = await start("--timeout=1800");
    process.kill(pid, "SIGCONT");
    await expectEventually(() => third.read("ovn_ic_monitor_loading"), {});
    await expectEventually(() => third.read("ovn_ic_transits"), { failed: 1, healthy: 2 });
    await expectFaults(third, getFault(1));
  },
);

test("the loss of a detached router survives a restart and a rename, which loses no other path", async () => {
  const { start, env, file } = await createService();
  const readTimes = () => readFileSync(file, "utf8").match(/"since":"[^"]+"/g);
  const expectOnlyLoss = async (monitor: RunningMonitor, zone: string) => {
    await expectEventually(() => monitor.read("ovn_ic_zone_state"), {
      [`${zone} healthy`]: 1,
      "az2 healthy": 1,
    });
    await expectEventually(() => monitor.read("ovn_ic_lost_paths"), { removed: 2 });
    await expectEventually(() => monitor.read("ovn_ic_transits"), { healthy: 2, degraded: 1 });
    await waitUntil(
      () => existsSync(file) && readFileSync(file, "utf8").includes(`"zone":"${zone}"`),
      "it is saved",
    );
  };
  const first = await start();
  const { routerPort, switchPort } = describeTenant(3, { name: "az1", n: 1 });
  await nbctl(`lsp-del ${switchPort}`, `lrp-del ${routerPort}`);
  await expectOnlyLoss(first, "az1");
  const times = readTimes();
  const rename = [...OVN_ICCTL_COMMAND, "az", "rename", "az1", "paris", "--yes"];
  expect(await runProgram(rename, env)).toMatchObject({ status: 0 });
  await expectOnlyLoss(first, "paris");
  await first.stop();
  await nbctl("set NB_Global . name=az1");
  await (await getSandbox()).run("ovn-ic-sbctl", ["wait-until", "Availability_Zone", "az1"]);
  await expectOnlyLoss(await start(), "az1");
  expect(readTimes()).toEqual(times);
});

test.each(["a damaged file", "a file in place of the directory"])(
  "with %s, the monitor logs that it has no memory, and reports new losses",
  async (fault) => {
    const { start, file, directory } = await createService();
    if (fault === "a damaged file") mkdirSync(directory);
    writeFileSync(fault === "a damaged file" ? file : directory, '{"version":1,"bas');
    const monitor = await start();
    expect(monitor.readLog()).toContain("no memory");
    await dropTraffic(1);
    await expectFaults(monitor, getFault(1));
    expect(await monitor.stop()).toBe(0);
  },
);

test("the controller and ovn-northd are not reported as stopped while they reconnect to SB", async () => {
  const { env, processes } = await getSandbox();
  const monitor = await startMonitor(env, "--interval=0.2", "--timeout=60");
  const readStates = async () => Object.keys(await monitor.read("ovn_ic_component_state"));
  const healthy = await readStates();
  const clients = [...processes].filter(([name]) => /^az1\/.*(northd|ic)$/.test(name)).map(([, own]) => own);
  expect(clients).toHaveLength(2);
  // A paused process stands for one whose reconnection backoff has not expired. A probe during the outage would
  // rightly report the controller as frozen, because it does not respond through IC-SB, so the monitor pauses too.
  process.kill(Number(monitor.pid), "SIGSTOP");
  for (const client of clients) client.kill("SIGSTOP");
  onTestFinished(() => clients.forEach((client) => void client.kill("SIGCONT")));
  await processes.get("az1/sb")?.stop();
  await processes.get("az1/sb")?.start();
  process.kill(Number(monitor.pid), "SIGCONT");
  const readTime = async () => (await monitor.read("ovn_ic_analysis_timestamp_seconds"))[""] ?? 0;
  const [returnedAt, seen] = [Date.now() / 1000, new Set<string>()];
  await waitUntil(async () => {
    const time = await readTime();
    for (const state of await readStates()) seen.add(state);
    return time > returnedAt + 3;
  }, "the monitor has probed the zone several times");
  expect([...seen].filter((state) => state.endsWith("not-working"))).toEqual([]);
  for (const client of clients) client.kill("SIGCONT");
  await expectEventually(readStates, healthy);
});
