import type { ChildProcess } from "node:child_process";
import { spawn } from "node:child_process";
import { cpSync, existsSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { validate } from "dockerfile-utils";
import { makeCertificates } from "ovsdb-client-ts/testing";
import { expect, onTestFinished, test } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import { DAEMON_OPTIONS } from "#commands/daemon/options";
import { BIN_DIRECTORY, installProgram } from "#test/harness/programs/built-programs";
import { receiveDatagrams } from "#test/harness/programs/datagrams";
import {
  buildDaemonEnv,
  createTempDirectory,
  OVN_IC_COMMAND,
  ROOT,
  runProgram,
} from "#test/harness/programs/ic-daemon";
import { ChildDaemon } from "#test/harness/programs/process";
import { testIf } from "#test/harness/test-if";
import { waitUntil } from "#test/harness/wait";
import { IS_CORE_ONLY } from "#test/layers";

const contrib = join(ROOT, "contrib");

/** Receives notifications as systemd does. */
async function listenForNotifications(
  directory: string,
): Promise<{ socket: string; messages: () => string[] }> {
  const socket = join(directory, "notify");
  return { socket, messages: await receiveDatagrams(socket) };
}

async function waitForExit(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const ended = new Promise((resolve) => child.once("exit", resolve));
  child.kill("SIGKILL");
  await ended;
}

/** Starts the daemon in the foreground, as a systemd unit does. */
function start(command: readonly string[], directory: string, env: NodeJS.ProcessEnv): ChildProcess {
  const [file = "", ...args] = [...command, "-vconsole:off", "--pidfile"];
  const child = spawn(file, args, { env: { ...buildDaemonEnv(directory), ...env }, stdio: "inherit" });
  onTestFinished(() => waitForExit(child));
  return child;
}

test("the daemon sends ready, watchdog and stopping notifications to systemd", async () => {
  const directory = createTempDirectory();
  const { socket, messages } = await listenForNotifications(directory);
  const child = start(OVN_IC_COMMAND, directory, { NOTIFY_SOCKET: socket, WATCHDOG_USEC: "100000" });
  await waitUntil(
    () => messages().filter((one) => one === "WATCHDOG=1").length > 2,
    "watchdog notifications arrive",
  );
  expect(messages()).toContain("READY=1 STATUS=standby");
  expect(existsSync(join(directory, "ovn-ic.pid"))).toBe(true);

  child.kill("SIGTERM");
  await waitUntil(() => messages().includes("STOPPING=1"), "STOPPING=1 has arrived");
});

test("the daemon falls back to systemd-notify without koffi", async () => {
  const directory = createTempDirectory();
  const { socket, messages } = await listenForNotifications(directory);
  start(installProgram("ovn-ic", directory), directory, { NOTIFY_SOCKET: socket });
  await waitUntil(
    () => messages().some((one) => one.includes("READY=1 STATUS=standby")),
    "the daemon is ready",
  );
});

test("the systemd unit is valid and restricts the service", async () => {
  const directory = createTempDirectory();
  const unit = readFileSync(join(contrib, "systemd/ovn-ic.service"), "utf8");
  const file = join(directory, "ovn-ic.service");
  writeFileSync(file, unit.replace("/usr/local/bin/ovn-ic", join(ROOT, "bin/ovn-ic")));
  const analyze = (...words: string[]) => runProgram(["systemd-analyze", "--no-pager", ...words, file]);
  expect(await analyze("verify", "--man=no")).toEqual({ stdout: "", stderr: "", status: 0 });
  expect(await analyze("security", "--offline=yes", "--threshold=18")).toMatchObject({ status: 0 });
  for (const line of [
    "NotifyAccess=main",
    "PrivateMounts=yes",
    "SystemCallFilter=@system-service",
    "SystemCallFilter=~@privileged @resources",
  ])
    expect(unit.split("\n")).toContain(line);
  expect(unit).toMatch(/^MemoryMax=\d+G$/m);
  expect(unit).toMatch(/^TasksMax=\d+$/m);
  const words = /^ExecStart=\S+ (.*) \$OVN_IC_OPTS$/m.exec(unit)?.[1]?.split(" ") ?? [];
  expect(words).toContain("--pidfile");
  checkOptions(words.filter((word) => word.startsWith("--")));
});

/** Returns the settings of a unit's sandbox, which end its `[Service]` section. */
function readRestrictions(name: string): string[] {
  const [service = ""] = readFileSync(join(contrib, "systemd", name), "utf8").split("[Install]");
  return service.slice(service.indexOf("CapabilityBoundingSet=")).match(/^\w+=.*$/gm) ?? [];
}

test.each([
  ["ovn-ic-sync.service", null],
  ["ovn-ic-monitor.service", null],
  ["ovn-ic-gateway-ping.service", "RestrictAddressFamilies=AF_NETLINK"],
])("%s is valid and has the restrictions of the daemon's unit", async (name, exception) => {
  const analyze = (...words: string[]) =>
    runProgram(["systemd-analyze", "--no-pager", ...words, join(contrib, "systemd", name)]);
  expect(await analyze("verify", "--man=no")).toEqual({ stdout: "", stderr: "", status: 0 });
  expect(await analyze("security", "--offline=yes", "--threshold=18")).toMatchObject({ status: 0 });
  expect(readRestrictions(name).filter((line) => line !== exception)).toEqual(
    readRestrictions("ovn-ic.service"),
  );
});

function checkOptions(words: readonly string[]): void {
  const known = DAEMON_OPTIONS.map(({ name }) => `--${name}`);
  expect(
    words.map((word) => word.split("=")[0]).filter((name) => name !== undefined && !known.includes(name)),
  ).toEqual([]);
}

test("the container build file is valid and uses a non-root user", () => {
  const recipe = readFileSync(join(contrib, "Containerfile"), "utf8");
  expect(validate(recipe).map(({ message }) => message)).toEqual([]);
  expect(
    recipe
      .trimEnd()
      .split("\n")
      .findLast((line) => line.startsWith("USER ")),
  ).toBe("USER node");
  checkOptions(
    recipe.match(/--[a-z-]+-(?:db|listen)=|"--unixctl=/g)?.map((word) => word.replace('"', "")) ?? [],
  );
});

test("the image pins its base by digest and installs locked packages without scripts", () => {
  const recipe = readFileSync(join(contrib, "Containerfile"), "utf8");
  const commands = recipe.replaceAll(/^#.*$/gm, "").replaceAll("\\\n", " ");
  expect(commands).toMatch(/^ARG NODE_IMAGE=\S+@sha256:[0-9a-f]{64}$/m);
  for (const [, base] of commands.matchAll(/^FROM (\S+)/gm)) expect(base).toMatch(/^\$\{NODE_IMAGE\}$/);
  const npm = [...commands.matchAll(/\bnpm (\S+)([^&\n]*)/g)];
  expect(npm.length).toBeGreaterThan(0);
  for (const [, command, options] of npm) {
    expect(command).toBe("ci");
    expect(options).toContain(" --ignore-scripts");
  }
});

test("the image builds from only the files that .dockerignore allows", async () => {
  const lines = readFileSync(join(ROOT, ".dockerignore"), "utf8")
    .split("\n")
    .filter((line) => line !== "" && !line.startsWith("#"));
  expect(lines[0]).toBe("*");
  const directory = createTempDirectory();
  const left = lines.filter((line) => line.startsWith("**/")).map((line) => line.slice(3));
  expect(left).toContain("node_modules");
  for (const line of lines.filter((one) => one.startsWith("!"))) {
    const pattern = new RegExp(`^${line.slice(1).replaceAll(".", "\\.").replaceAll("*", ".*")}$`);
    const names = readdirSync(ROOT).filter((name) => pattern.test(name));
    expect(names.length, line).toBeGreaterThan(0);
    const filter = (path: string) => !left.includes(basename(path));
    for (const name of names) cpSync(join(ROOT, name), join(directory, name), { recursive: true, filter });
  }
  symlinkSync(join(ROOT, "node_modules"), join(directory, "node_modules"));
  const build = [process.execPath, join(directory, "scripts/build.mjs"), "--programs"];
  expect(await runProgram(build)).toMatchObject({ status: 0, stderr: "" });
  const version = await runProgram([process.execPath, join(directory, "bin/ovn-ic"), "--version"]);
  expect(version.stdout).toMatch(/^ovn-ic \d/);
});

test("GitHub workflows verify package signatures and pin their actions", () => {
  const workflow: Workflow = parse(readFileSync(join(ROOT, ".github/workflows/supply-chain.yml"), "utf8"));
  const steps = Object.values(workflow.jobs).flatMap((job) => job.steps);
  expect(steps.map(({ run }) => run)).toContain("npm audit signatures");
  for (const { uses } of steps) if (uses !== undefined) expect(uses).toMatch(/^[^@]+@[0-9a-f]{40}$/);
  expect(workflow.permissions).toEqual({ contents: "read" });
});

interface Workflow {
  readonly permissions: object;
  readonly jobs: Readonly<
    Record<string, { readonly steps: readonly { readonly run?: string; readonly uses?: string }[] }>
  >;
}

/** Returns the only object of a kind in `contrib/kubernetes/NAME.yaml`. */
function readKubernetesObject<Kind extends keyof KubernetesObjects>(
  name: string,
  kind: Kind,
): KubernetesObjects[Kind] {
  const text = readFileSync(join(contrib, `kubernetes/${name}.yaml`), "utf8");
  const documents = parseAllDocuments(text).filter((document) => document.get("kind") === kind);
  expect(documents).toHaveLength(1);
  return documents[0]?.toJS();
}

interface KubernetesObjects {
  readonly ConfigMap: { readonly data: Readonly<Record<string, string>> };
  readonly Deployment: Deployment;
  readonly NetworkPolicy: NetworkPolicy;
}
interface NetworkPolicy {
  readonly metadata: { readonly namespace: string };
  readonly spec: {
    readonly podSelector: object;
    readonly policyTypes: readonly string[];
    readonly ingress: readonly { readonly from: readonly object[]; readonly ports: readonly object[] }[];
  };
}
interface Deployment {
  readonly metadata: { readonly namespace: string };
  readonly spec: {
    readonly replicas: number;
    readonly selector: object;
    readonly template: { readonly spec: { readonly containers: readonly Container[] } };
  };
}
interface Container {
  readonly command?: readonly string[];
  readonly args: readonly string[];
  readonly ports: readonly { readonly name: string; readonly containerPort: number }[];
  readonly readinessProbe: { readonly httpGet: object };
  readonly livenessProbe: { readonly httpGet: { readonly path: string } };
}

test("the Kubernetes example runs two replicas with valid options and paths", () => {
  const { spec } = readKubernetesObject("ovn-ic", "Deployment");
  expect(spec.replicas).toBe(2);
  const [container] = spec.template.spec.containers;
  if (container === undefined) throw new Error("there is no container");
  checkOptions(container.args);
  const { port } = {
    port: container.args.find((word) => word.startsWith("--metrics-listen="))?.split(":")[1],
  };
  expect(container.ports).toEqual([{ name: "metrics", containerPort: Number(port) }]);
  expect(container.readinessProbe.httpGet).toEqual({ path: "/readyz", port: "metrics" });
  expect(container.livenessProbe.httpGet).toEqual({ path: "/healthz", port: "metrics" });
});

testIf(!IS_CORE_ONLY)(
  "the monitor's Kubernetes command and config file pass the liveness probe without databases",
  async () => {
    const directory = createTempDirectory();
    const { clientKey, clientCert, ca } = await makeCertificates(createTempDirectory());
    for (const [name, file] of Object.entries({ key: clientKey, cert: clientCert, ca }))
      cpSync(file, join(directory, `${name}.pem`));
    for (const [name, text] of Object.entries(readKubernetesObject("ovn-ic-monitor", "ConfigMap").data))
      writeFileSync(
        join(directory, name),
        text.replaceAll("/pki", directory).replaceAll(/\w+\.example:\d+/g, "127.0.0.1:1"),
      );
    const [container] = readKubernetesObject("ovn-ic-monitor", "Deployment").spec.template.spec.containers;
    if (container?.command === undefined) throw new Error("there is no container with a command");
    expect(container.args).toContain(`--metrics-listen=0.0.0.0:${container.ports[0]?.containerPort}`);
    const args = container.args.map((word) =>
      word.replace("/etc/ovn", directory).replace(/0\.0\.0\.0:\d+/, "0"),
    );
    const log = join(directory, "log");
    const env = { PATH: `${BIN_DIRECTORY}:${process.env.PATH}` };
    const monitor = new ChildDaemon([...container.command, ...args], log, { env });
    onTestFinished(() => monitor.kill());
    const findUrl = () => /metrics at (\S+)\/metrics/.exec(readFileSync(log, "utf8"))?.[1];
    await waitUntil(() => findUrl() !== undefined || !monitor.running, "the monitor is listening");
    expect(monitor.running, readFileSync(log, "utf8")).toBe(true);
    expect((await fetch(`${findUrl()}${container.livenessProbe.httpGet.path}`)).status).toBe(200);
  },
);

test.each(["ovn-ic", "ovn-ic-monitor"])("the %s pods admit only Prometheus, on the metrics port", (name) => {
  const deployment = readKubernetesObject(name, "Deployment");
  const { metadata, spec } = readKubernetesObject(name, "NetworkPolicy");
  expect(metadata.namespace).toBe(deployment.metadata.namespace);
  expect(spec.podSelector).toEqual(deployment.spec.selector);
  expect(spec.policyTypes).toEqual(["Ingress"]);
  expect(spec.ingress.map(({ from, ports }) => [from.length, ports])).toEqual([
    [1, [{ protocol: "TCP", port: "metrics" }]],
  ]);
});
