// Runs the container image against real database servers with TLS, as the Containerfile's example and the chart
// describe. There is no kubelet, so the tests create the volumes and send the probes.

import { chmodSync, chownSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { get } from "node:http";
import { join } from "node:path";
import { parseArgs } from "node:util";
import type { Certificates } from "ovsdb-client-ts/testing";
import { makeCertificates, startStandalone } from "ovsdb-client-ts/testing";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { findInstallation } from "#sandbox/installation";
import { INSTALL_TIMEOUT_MS } from "../harness/programs/debian.ts";
import { createTempDirectory } from "../harness/programs/ic-daemon.ts";
import { runOrThrow } from "../harness/programs/process.ts";
import { expectEventually, waitUntil } from "../harness/wait.ts";
import { TARBALL } from "./built-packages.ts";
import type { Container, ContainerOptions, Mount } from "./container-image.ts";
import { CONTAINERFILE, ContainerImage } from "./container-image.ts";
import type { ChartValues, PodSpec, PodVolume, Probe } from "./helm-chart.ts";
import { nestValues, REQUIRED_VALUES, RenderedChart, WEB_UI_VALUES } from "./helm-chart.ts";

/** Replaces 0.0.0.0, because the containers use the host's network and fixed ports. */
const ADDRESS = `127.${1 + (process.pid % 254)}.${(process.pid >> 8) & 255}.101`;

type Files = Readonly<Record<string, string>>;

interface Databases {
  /** The remotes, by the names of their environment variables. */
  readonly remotes: Readonly<Record<string, string>>;
  readonly certificates: Certificates;
  /** Returns the names of the zones in IC-SB. */
  listZones(): Promise<string>;
  stopNb(): Promise<void>;
}

const image = new ContainerImage();
beforeAll(() => image.buildFromTarball(TARBALL), 2 * INSTALL_TIMEOUT_MS);
afterAll(() => image.remove(), INSTALL_TIMEOUT_MS);

/** Starts the IC databases and those of zone az1. */
async function startDatabases(protocol: "ssl" | "tcp" = "ssl"): Promise<Databases> {
  const certificates = await makeCertificates(createTempDirectory());
  const start = async (database: "nb" | "sb" | "ic-nb" | "ic-sb", ...command: readonly string[]) => {
    const schema = findInstallation().schemas.get(`ovn-${database}.ovsschema`) ?? "";
    const server = await startStandalone({ schema, tcp: true, tls: certificates });
    onTestFinished(() => server.stop());
    const ctl = (...args: string[]) => runOrThrow([`ovn-${database}ctl`, `--db=${server.remote}`, ...args]);
    await ctl(...command);
    return { remote: server.remotes[protocol] ?? "", ctl, server };
  };
  const nb = await start("nb", "set", "NB_Global", ".", "name=az1");
  const sb = await start("sb", "init");
  const icNb = await start("ic-nb", "ts-add", "ts1");
  const icSb = await start("ic-sb", "init");
  return {
    remotes: {
      OVN_NB_DB: nb.remote,
      OVN_SB_DB: sb.remote,
      OVN_IC_NB_DB: icNb.remote,
      OVN_IC_SB_DB: icSb.remote,
    },
    certificates,
    listZones: () => icSb.ctl("--bare", "--columns=name", "list", "Availability_Zone"),
    stopNb: () => nb.server.stop(),
  };
}

function readClientFiles({ certificates }: Databases, names = ["key.pem", "cert.pem", "ca.pem"]): Files {
  const paths = [certificates.clientKey, certificates.clientCert, certificates.ca];
  return Object.fromEntries(paths.map((path, index) => [names[index], readFileSync(path, "utf8")]));
}

/** Creates a directory that belongs to root and a group, as a kubelet does for a volume. */
function createVolume(files: Files, group: number, fileMode: number): string {
  const directory = createTempDirectory();
  chownSync(directory, 0, group);
  chmodSync(directory, 0o2775);
  for (const [name, text] of Object.entries(files))
    writeFileSync(join(directory, name), text, { mode: fileMode });
  return directory;
}

function bindMount(source: string, destination: string, isReadOnly: boolean): Mount {
  return { type: "bind", source, destination, options: ["bind", isReadOnly ? "ro" : "rw"] };
}

function bindToOwnAddress(args: readonly string[]): string[] {
  return args.map((word) => word.replace("=0.0.0.0:", `=${ADDRESS}:`));
}

/** Translates the `podman run` command in the Containerfile's comment. An unknown option is an error. */
function readExample(databases: Databases, group = 1000): ContainerOptions {
  const text = readFileSync(CONTAINERFILE, "utf8").replaceAll(/\\\n#/g, "");
  const [, options = "", args = ""] = /^# +podman run (.*) ovn-ic-tools (.*)$/m.exec(text) ?? [];
  const { values } = parseArgs({
    args: options.trim().split(/ +/),
    options: {
      detach: { type: "boolean" },
      name: { type: "string" },
      publish: { type: "string" },
      "read-only": { type: "boolean" },
      tmpfs: { type: "string", default: "" },
      volume: { type: "string", default: "" },
      env: { type: "string", multiple: true, default: [] },
    },
  });
  const [, pki = "", access] = values.volume.split(":");
  const variables = values.env.map((assignment) => assignment.replace(/=.*/, ""));
  return {
    args: bindToOwnAddress(args.split(" ")),
    env: variables.map((name) => `${name}=${databases.remotes[name]}`),
    mounts: [
      {
        type: "tmpfs",
        source: "tmpfs",
        destination: values.tmpfs,
        options: ["nosuid", "nodev", "tmpcopyup"],
      },
      bindMount(createVolume(readClientFiles(databases), group, 0o440), pki, access === "ro"),
    ],
  };
}

function renderChart({ remotes }: Databases, values: ChartValues = {}): Promise<RenderedChart> {
  return RenderedChart.render({
    ...REQUIRED_VALUES,
    "ic.nb": remotes.OVN_IC_NB_DB,
    "ic.sb": remotes.OVN_IC_SB_DB,
    "controller.nb": remotes.OVN_NB_DB,
    "controller.sb": remotes.OVN_SB_DB,
    zones: { az1: { nb: remotes.OVN_NB_DB, sb: remotes.OVN_SB_DB } },
    ...values,
  });
}

/** Creates a pod's volumes, and returns the settings of its container. Every Secret has the files of `secret`. */
function preparePod(chart: RenderedChart, pod: PodSpec, secret: Files): ContainerOptions {
  const { runAsUser, runAsGroup, fsGroup } = pod.securityContext;
  const [{ command, args, env = [], volumeMounts }] = pod.containers;
  const create = (volume: PodVolume) => {
    if (volume.secret) return createVolume(secret, fsGroup, volume.secret.defaultMode);
    return createVolume(
      volume.configMap ? chart.get("ConfigMap", volume.configMap.name).data : {},
      fsGroup,
      0o644,
    );
  };
  const sources = new Map(pod.volumes.map((volume) => [volume.name, create(volume)]));
  const variables = new Map(
    env.map(({ name, value, valueFrom }) => [
      name,
      valueFrom?.fieldRef.fieldPath === "status.podIP" ? ADDRESS : value,
    ]),
  );
  const expandVariables = (word: string) =>
    word.replace(/\$\((\w+)\)/g, (reference, name: string) => variables.get(name) ?? reference);
  return {
    command,
    args: bindToOwnAddress(args).map(expandVariables),
    env: [...variables].map(([name, value]) => `${name}=${value}`),
    mounts: volumeMounts.map(({ name, mountPath, readOnly = false }) =>
      bindMount(sources.get(name) ?? "", mountPath, readOnly),
    ),
    user: `${runAsUser}:${runAsGroup}`,
  };
}

/** Waits until a request to the container returns status 200. */
function waitForResponse(
  container: Container,
  port: number | undefined,
  path: string | undefined,
): Promise<void> {
  return waitUntil(async () => {
    if (!container.running) throw new Error(`the container has ended: ${container.log}`);
    const response = await fetch(`http://${ADDRESS}:${port}${path}`).catch(() => null);
    return response?.status === 200;
  }, `${path} returns status 200`);
}

/** Requests the web UI and returns the status. `fetch` cannot set the Host header. */
function requestWebUi(host: string, token: string): Promise<number | undefined> {
  const headers = { host, authorization: `Bearer ${token}` };
  return new Promise((resolve, reject) => {
    get(`http://${ADDRESS}:9477/`, { headers }, (response) => resolve(response.resume().statusCode)).on(
      "error",
      reject,
    );
  });
}

function waitForProbe(container: Container, pod: PodSpec, probe: Probe | undefined): Promise<void> {
  const port = pod.containers[0].ports?.find(({ name }) => name === probe?.httpGet.port);
  return waitForResponse(container, port?.containerPort, probe?.httpGet.path);
}

/** Starts a pod of a Deployment, and waits until both of its probes succeed. */
async function startPod(chart: RenderedChart, name: string, secret: Files): Promise<Container> {
  const pod = chart.get("Deployment", name).spec.template.spec;
  const container = image.run(preparePod(chart, pod, secret));
  await waitForProbe(container, pod, pod.containers[0].livenessProbe);
  await waitForProbe(container, pod, pod.containers[0].readinessProbe);
  return container;
}

function waitForStatus(container: Container, status: string): Promise<void> {
  const expected = { stdout: `Status: ${status}\n`, stderr: "", status: 0 };
  return expectEventually(() => container.exec("ovn-appctl", "-t", "ovn-ic", "status"), expected);
}

/** Checks that the controller works, and that the commands in docs/runbook.md work in its container. */
async function expectWorkingController(container: Container, databases: Databases): Promise<void> {
  await waitForStatus(container, "active");
  await expectEventually(databases.listZones, "az1\n");
  await container.exec("ovn-appctl", "-t", "ovn-ic", "pause");
  await waitForStatus(container, "paused");
  expect(await container.exec("ovn-icctl", "nbctl", "ts-add", "ts2")).toMatchObject({
    stderr: "",
    status: 0,
  });
  expect(await container.exec("ovn-icctl", "sync", "--dry-run")).toMatchObject({
    stdout: expect.stringContaining("+ Logical_Switch ts2"),
    status: 2,
  });
  await container.exec("ovn-appctl", "-t", "ovn-ic", "resume");
  await waitForStatus(container, "active");
  await expectEventually(async () => (await container.exec("ovn-icctl", "sync", "--dry-run")).status, 0);
  expect(await container.stop()).toBe(0);
}

test("the Containerfile's example runs a controller as user 1000, and the runbook's commands work", async () => {
  const databases = await startDatabases();
  const container = image.run(readExample(databases));
  await waitForResponse(container, 9476, "/readyz");
  expect((await container.exec("id")).stdout).toMatch(/^uid=1000\S* gid=1000/);
  await expectWorkingController(container, databases);
});

test("the Containerfile's example works with another user and without options", async () => {
  const databases = await startDatabases();
  const container = image.run({ ...readExample(databases, 4321), user: "4321:4321", args: [] });
  await expectWorkingController(container, databases);
});

test("the image has the licenses, and this toolkit's programs precede OVN's", async () => {
  const script =
    "test -s /usr/local/share/doc/ovn-ic-tools/THIRD-PARTY-LICENSES.txt && ovn-ic-nbctl --version";
  const container = image.run({ command: ["sh", "-c"], args: [script], env: [], mounts: [] });
  expect(await container.wait()).toBe(0);
  expect(container.log).toContain("ovn-ic-tools");
});

test.each<[string, "ssl" | "tcp", ChartValues, string[]?]>([
  ["the default TLS files", "ssl", {}],
  [
    "other TLS settings",
    "ssl",
    {
      tls: { "private-key": "/pki/tls.key", certificate: "/pki/tls.crt", "ca-cert": "/pki/ca.crt" },
      "tls.ssl-check-name": false,
    },
    ["tls.key", "tls.crt", "ca.crt"],
  ],
  ["TCP and no Secret", "tcp", { "controller.secretName": "" }],
])(
  "the chart's controller works with %s, as do the runbook's commands",
  async (_, protocol, values, names) => {
    const databases = await startDatabases(protocol);
    const chart = await renderChart(databases, values);
    await expectWorkingController(
      await startPod(chart, "ovn-ic", readClientFiles(databases, names)),
      databases,
    );
  },
);

test("SIGABRT ends the controller's container with status 134, and it restarts despite the stale pidfile", async () => {
  const databases = await startDatabases();
  const chart = await renderChart(databases);
  const pod = chart.get("Deployment", "ovn-ic").spec.template.spec;
  const options = preparePod(chart, pod, readClientFiles(databases));
  const first = image.run(options);
  await waitForStatus(first, "active");
  await first.exec("sh", "-c", "kill -ABRT $(cat /run/ovn/ovn-ic.pid)");
  await waitUntil(() => !first.running, "the container has ended");
  expect(await first.wait()).toBe(134);
  await waitForStatus(image.run(options), "active");
});

test("the chart's monitor reads all databases, and serves the web UI under its names with the token", async () => {
  const databases = await startDatabases();
  const token = crypto.randomUUID();
  const chart = await renderChart(databases, { ...WEB_UI_VALUES, "monitor.webUi.hosts": ["ui.example"] });
  const container = await startPod(chart, "ovn-ic-monitor", { ...readClientFiles(databases), token });
  const countWorkingDatabases = async () => {
    const metrics = await (await fetch(`http://${ADDRESS}:9477/metrics`)).text();
    return metrics.match(/^ovn_ic_database_state\{.*state="working".*\} 1$/gm)?.length;
  };
  await expectEventually(countWorkingDatabases, 4);
  const serviceNames = ["", ".default", ".default.svc", ".default.svc.cluster.local"].map(
    (domain) => `ovn-ic-monitor${domain}`,
  );
  for (const host of [...serviceNames, "ui.example", "localhost:9477"]) {
    expect(await requestWebUi(host, token), host).toBe(200);
    expect(await requestWebUi(host, "wrong"), host).toBe(401);
  }
  expect(await requestWebUi("other.example", token)).toBe(421);
  expect((await container.exec("ovn-icctl", "status")).stdout).toContain("az1");
  expect(await container.stop()).toBe(0);
});

test.each(["ovn-ic", "ovn-ic-monitor"])(
  "the %s pod passes its liveness probe without databases",
  async (name) => {
    const databases = await startDatabases();
    const remotes = Object.fromEntries(Object.keys(databases.remotes).map((key) => [key, "ssl:127.0.0.1:1"]));
    const chart = await renderChart({ ...databases, remotes });
    const pod = chart.get("Deployment", name).spec.template.spec;
    const container = image.run(preparePod(chart, pod, readClientFiles(databases)));
    await waitForProbe(container, pod, pod.containers[0].livenessProbe);
  },
);

test.each([
  ["ovn-ic", "controller"],
  ["ovn-ic-monitor", "monitor"],
])("the %s pod listens on the IPv6 address in %s.extraArgs", async (name, component) => {
  const databases = await startDatabases();
  const extraArgs = [`--metrics-listen=[::ffff:${ADDRESS}]:9479`];
  const chart = await renderChart(databases, { [`${component}.extraArgs`]: extraArgs });
  const pod = chart.get("Deployment", name).spec.template.spec;
  await waitForResponse(image.run(preparePod(chart, pod, readClientFiles(databases))), 9479, "/readyz");
});

test.each([
  ["ovn-ic", "controller"],
  ["ovn-ic-monitor", "monitor"],
])(
  "the %s pod with hostNetwork and another user listens on its own address and %s.port",
  async (name, component) => {
    const databases = await startDatabases();
    const podSecurityContext = { runAsUser: 4321, runAsGroup: 4321, fsGroup: 4321 };
    const chart = await renderChart(
      databases,
      nestValues(component, { hostNetwork: true, port: 9480, podSecurityContext }),
    );
    // preparePod would hide a listener on all addresses.
    expect(chart.get("Deployment", name).spec.template.spec.containers[0].args.join()).not.toContain(
      "0.0.0.0",
    );
    await waitForResponse(await startPod(chart, name, readClientFiles(databases)), 9480, "/metrics");
  },
);

test("the chart's snapshot job replaces the day's file only if it can read all databases", async () => {
  const databases = await startDatabases();
  const chart = await renderChart(databases, { "snapshot.enabled": true, "snapshot.claimName": "snapshots" });
  const pod = chart.get("CronJob", "ovn-ic-snapshot").spec.jobTemplate.spec.template.spec;
  const options = preparePod(chart, pod, readClientFiles(databases));
  for (let run = 0; run < 2; run++) {
    const container = image.run(options);
    expect(await container.wait(), container.log).toBe(0);
    expect(container.log).toContain("4 databases");
  }
  const volume = options.mounts.find(({ destination }) => destination === "/snapshots")?.source ?? "";
  const [name = ""] = readdirSync(volume);
  expect(name).toMatch(/^[A-Z][a-z]{2}\.snap$/);
  const saved = readFileSync(join(volume, name));

  await databases.stopNb();
  const container = image.run(options);
  expect(await container.wait(), container.log).toBe(1);
  expect(readFileSync(join(volume, name))).toEqual(saved);
});
