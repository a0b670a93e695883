// The token that a monitor on loopback generates, and its use by `--from URL`.
import { once } from "node:events";
import { chmodSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { startMonitor } from "#test/harness/icctl/monitor";
import { shareTenants } from "#test/harness/icctl/tenants";
import { createTempDirectory, OVN_ICCTL_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import { runOnTerminal } from "#test/harness/programs/terminal";

const getSandbox = shareTenants({ tenants: 1 });

/** Returns the commands and files of a user with a new state directory. */
async function createUser(state = createTempDirectory()) {
  const env = { ...process.env, ...(await getSandbox()).env, XDG_STATE_HOME: state };
  const run = (...words: string[]) => runProgram([...OVN_ICCTL_COMMAND, ...words], env);
  const directory = join(state, "ovn-ic-monitor");
  return {
    env,
    directory,
    file: join(directory, "token"),
    run,
    start: (...args: string[]) => startMonitor(env, ...args),
    ask: (address: string, ...words: string[]) => run("status", `--from=http://${address}`, ...words),
  };
}

const getStatus = async (address: string, path: string) => (await fetch(`http://${address}${path}`)).status;

/** Starts a server that rejects all requests, and collects their Authorization headers. */
async function startRecorder(port = 0) {
  const received: (string | undefined)[] = [];
  const server = createServer(({ headers }, response) => {
    received.push(headers.authorization);
    response.writeHead(401).end();
  }).listen(port, "127.0.0.1");
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, "listening");
  const address = server.address();
  return { address: `127.0.0.1:${typeof address === "object" && address?.port}`, received };
}

test("the web UI and the API require a private token, which survives a restart and is not logged", async () => {
  const { start, file, directory } = await createUser();
  const monitor = await start();
  for (const path of [
    "/",
    "/api/v1/topology",
    "/api/v1/events",
    "/api/v1/status",
    "/api/v1/doctor",
    "/api/v1/vms?name=vm",
  ])
    expect(await getStatus(monitor.address, path), path).toBe(401);
  for (const path of ["/metrics", "/healthz", "/readyz"])
    expect(await getStatus(monitor.address, path), path).toBe(200);
  expect((await monitor.request("/")).status).toBe(200);
  expect([directory, file].map((path) => statSync(path).mode & 0o777)).toEqual([0o700, 0o600]);
  const token = monitor.readToken();
  await monitor.stop();
  expect(monitor.readLog()).toContain(file);
  expect(monitor.readLog()).not.toContain(token);
  expect(readdirSync(directory)).toEqual(["token"]);
  expect((await start()).readToken()).toBe(token);
});

test("--from finds the token of each of the user's monitors, and another user needs the file", async () => {
  const [user, other] = [await createUser(), await createUser()];
  for (const { address } of await Promise.all([user.start(), user.start()])) {
    expect(await user.ask(address)).toMatchObject({ status: 0, stderr: "" });
    expect(await other.ask(address)).toMatchObject({
      status: 1,
      stdout: "",
      stderr: expect.stringContaining("--http-token-file"),
    });
    expect(await other.ask(address, `--http-token-file=${user.file}`)).toMatchObject({ status: 0 });
  }
});

test("--from sends the token neither to another address nor to the port of a killed monitor", async () => {
  const user = await createUser();
  const monitor = await user.start();
  const elsewhere = await startRecorder();
  await user.ask(elsewhere.address);
  expect(elsewhere.received).toEqual([undefined]);

  await monitor.stop("SIGKILL");
  const successor = await startRecorder(Number(monitor.address.split(":")[1]));
  await user.ask(monitor.address);
  // The pid now belongs to another process.
  const record = join(user.directory, `${monitor.address}.pid`);
  writeFileSync(record, readFileSync(record, "utf8").replace(/^\d+/, String(process.pid)));
  await user.ask(monitor.address);
  expect(successor.received).toEqual([undefined, undefined]);
});

test("on a terminal, the monitor prints a link with the token", async () => {
  const { env, file, directory } = await createUser();
  const command = `${OVN_ICCTL_COMMAND.join(" ")} monitor --metrics-listen=0`;
  // The monitor records its address after it has printed the link.
  const wait = `until ls ${directory}/*.pid >/dev/null 2>&1; do sleep 0.1; done`;
  const output = await runOnTerminal(`${command} & ${wait}; kill $!; wait`, env);
  const [, address] = /metrics at http:\/\/(\S+)\/metrics/.exec(output) ?? [];
  expect(output).toContain(`http://monitor:${readFileSync(file, "utf8").trim()}@${address}/\n`);
});

test("without a writable directory, the monitor serves only its metrics", async () => {
  const monitor = await (await createUser("/dev/null")).start();
  expect(await getStatus(monitor.address, "/metrics")).toBe(200);
  expect(await getStatus(monitor.address, "/")).toBe(403);
  expect(monitor.readLog()).toContain("XDG_STATE_HOME");
});

test.each<[string, (file: string) => void]>([
  ["that others can read", (file) => chmodSync(file, 0o644)],
  ["that is empty", (file) => writeFileSync(file, "")],
])("a token file %s disables the web UI", async (_, damage) => {
  const { start, file } = await createUser();
  await (await start()).stop();
  damage(file);
  const monitor = await start();
  expect(await getStatus(monitor.address, "/")).toBe(403);
  expect(monitor.readLog()).toContain(file);
});

test("--no-http-token opens the web UI, but only on loopback and without a token file", async () => {
  const { start, run, env } = await createUser();
  expect(await getStatus((await start("--no-http-token")).address, "/")).toBe(200);
  expect(readdirSync(env.XDG_STATE_HOME)).toEqual([]);
  for (const option of ["--metrics-listen=0.0.0.0:0", "--http-token-file=token"])
    expect(await run("monitor", "--no-http-token", option)).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("--no-http-token"),
    });
});
