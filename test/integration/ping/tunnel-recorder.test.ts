/** The watcher's record on an SB whose listener enforces the RBAC rules that ovn-northd writes. */
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from "vitest";
import { makeCertificates } from "#client/src/testing/certificates";
import { ServerProcess } from "#client/src/testing/server-process";
import { ConnectionPool } from "#core/connection/connection-pool";
import type { DatabaseEndpoint } from "#core/connection/endpoints";
import { parseTunnelRecord, TUNNEL_RECORD_KEY } from "#core/model/gateways/tunnel-record";
import { RecordStore } from "#ping/watch/record-store";
import type { WatchResults } from "#ping/watch/tunnel-recorder";
import { TunnelRecorder } from "#ping/watch/tunnel-recorder";
import type { Sandbox } from "#sandbox/index";
import { startSandbox } from "#sandbox/index";
import { chooseRestrictedPorts, formatTlsArgs } from "#sandbox/rbac";
import { getDatabaseFile } from "#test/harness/databases/database-clients";
import { WAIT_TIMEOUT_MS, waitUntil } from "#test/harness/wait";

/** The common name of the client certificate. */
const CHASSIS = "client";
const TUNNEL = { gateway: "gw2", state: "up", dropsLargePackets: false, cause: null } as const;
const UP: WatchResults = { tunnels: [TUNNEL], bfd: { sessions: 2, up: 2 } };
const DOWN: WatchResults = { ...UP, tunnels: [{ ...TUNNEL, state: "down", cause: "no-route" }] };

let sandbox: Sandbox;
let server: ServerProcess;
let endpoint: DatabaseEndpoint;
let adminRemote: string;

const sbctl = (...args: string[]) => sandbox.run("ovn-sbctl", [`--db=${adminRemote}`, ...args]);

async function readRecord(chassis = CHASSIS) {
  const key = `external_ids:${TUNNEL_RECORD_KEY}`;
  const quoted = (await sbctl("--if-exists", "get", "Chassis_Private", chassis, key)).trim();
  return quoted === "" ? null : parseTunnelRecord(JSON.parse(quoted));
}

function startRecorder(chassis = CHASSIS) {
  const pool = new ConnectionPool({ timeout: WAIT_TIMEOUT_MS });
  onTestFinished(() => pool.close());
  const store = new RecordStore(pool.open("sb", endpoint, { retry: true }), chassis);
  const recorder = new TunnelRecorder(store);
  /** Reports the results at a simulated time, and returns the record in SB. */
  const report = async (seconds: number, results: WatchResults | null) => {
    await recorder.update(results, seconds * 1000);
    return readRecord(chassis);
  };
  return { store, recorder, report };
}

beforeAll(async () => {
  sandbox = await startSandbox({ azs: ["az1"] });
  await sandbox.processes.get("az1/sb")?.stop();
  const { serverKey, serverCert, ca, client } = await makeCertificates(sandbox.dir);
  const { icSb: port } = await chooseRestrictedPorts();
  const base = join(sandbox.dir, "restricted");
  const args = [
    `PATH=${sandbox.env.PATH}`,
    "ovsdb-server",
    `--remote=punix:${base}.sock`,
    "--remote=db:OVN_Southbound,SB_Global,connections",
    `--unixctl=${base}.ctl`,
    ...formatTlsArgs({ privateKey: serverKey, certificate: serverCert, caCert: ca }),
    getDatabaseFile(sandbox.azs.get("az1")?.sb ?? ""),
  ];
  server = new ServerProcess("env", args, `${base}.log`);
  await server.start([{ path: `${base}.sock` }]);
  adminRemote = `unix:${base}.sock`;
  await sbctl("set-connection", "role=ovn-controller", `pssl:${port}:127.0.0.1`);
  await waitUntil(
    async () => (await sbctl("get", "Connection", ".", "status")).trim() !== "{}",
    "the restricted listener is open",
  );
  endpoint = { remotes: `ssl:127.0.0.1:${port}`, tls: client };
});

afterAll(async () => {
  await server?.stop();
  await sandbox?.stop();
});

beforeEach(async () => {
  await sbctl("--all", "destroy", "Chassis_Private");
  for (const name of [CHASSIS, "other"])
    await sbctl("create", "Chassis_Private", `name=${name}`, "external_ids:agent=alive");
});

it("records down after 6 s and its end at once, and ignores a shorter failure", async () => {
  const { report } = startRecorder();
  const first = await report(0, UP);
  expect(first).toMatchObject(UP);
  await report(40, DOWN);
  expect(await report(45.9, DOWN)).toEqual(first);
  expect(await report(46, UP)).toEqual(first);
  await report(50, DOWN);
  expect(await report(56, DOWN)).toMatchObject(DOWN);
  expect(await report(57, UP)).toMatchObject(UP);
});

it("records the loss of all hypervisors after 6 s, and its end at once", async () => {
  const { report } = startRecorder();
  const cutOff = { ...UP, bfd: { sessions: 2, up: 0 } };
  await report(0, UP);
  expect(await report(1, cutOff)).toMatchObject(UP);
  expect(await report(7, cutOff)).toMatchObject(cutOff);
  expect(await report(8, UP)).toMatchObject(UP);
});

it("writes another change after 30 s, and an unchanged record after five minutes", async () => {
  const { report } = startRecorder();
  const changed = { ...UP, tunnels: [{ ...TUNNEL, dropsLargePackets: true }] };
  await report(0, UP);
  expect(await report(29, changed)).toMatchObject(UP);
  const written = await report(30, changed);
  expect(written).toMatchObject(changed);
  expect(await report(329, changed)).toEqual(written);
  const refreshed = await report(330, changed);
  expect(refreshed).not.toEqual(written);
  expect(refreshed?.tunnels).toEqual(written?.tunnels);
});

it("removes only its own key on a standby and on exit", async () => {
  const { report, recorder } = startRecorder();
  await report(0, UP);
  expect(await report(1, null)).toBeNull();
  expect(await report(2, UP)).toMatchObject(UP);
  await recorder.close();
  expect((await sbctl("get", "Chassis_Private", CHASSIS, "external_ids")).trim()).toBe("{agent=alive}");
});

it("retries while the row is missing, and restores the record in the new row", async () => {
  const { report, recorder, store } = startRecorder();
  await report(0, UP);
  await sbctl("destroy", "Chassis_Private", CHASSIS);
  await waitUntil(() => !store.hasRecord, "the deletion is replicated");
  await report(30, UP);
  expect(recorder.failure).toContain("has no Chassis_Private row");
  await sbctl("create", "Chassis_Private", `name=${CHASSIS}`, `external_ids:${TUNNEL_RECORD_KEY}=invalid`);
  await waitUntil(() => store.hasRecord, "the new row is replicated");
  await sbctl("clear", "Chassis_Private", CHASSIS, "external_ids");
  await waitUntil(() => !store.hasRecord, "the empty row is replicated");
  expect(await report(39, UP)).toBeNull();
  expect(await report(40, UP)).toMatchObject(UP);
  expect(recorder.failure).toBeNull();
});

it("reports that RBAC denies a write to the row of another chassis", async () => {
  const { report, recorder } = startRecorder("other");
  expect(await report(0, UP)).toBeNull();
  expect(recorder.failure).toContain("RBAC");
});
