// Installs the Helm chart on a real API server. Each test has its own namespace.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { parse } from "yaml";
import { INSTALL_TIMEOUT_MS } from "../harness/programs/debian.ts";
import { expectEventually } from "../harness/wait.ts";
import { VERSION } from "./built-packages.ts";
import type { ChartValues, PodSpec } from "./helm-chart.ts";
import {
  CHART,
  createParentChart,
  formatValues,
  nestValues,
  OPTIONAL_VALUES,
  REQUIRED_VALUES,
} from "./helm-chart.ts";
import { KubernetesControlPlane } from "./kubernetes-control-plane.ts";

const CONTRIB = join(import.meta.dirname, "../../contrib");
const APPS = ["ovn-ic", "ovn-ic-monitor"];

interface Pod {
  readonly metadata: { readonly name: string; readonly labels: Readonly<Record<string, string>> };
  readonly spec: PodSpec;
}

interface PodMonitorSpec {
  readonly selector: {
    readonly matchExpressions: readonly {
      readonly key: string;
      readonly operator: string;
      readonly values: readonly string[];
    }[];
  };
  readonly jobLabel: string;
  readonly podTargetLabels: readonly string[];
  readonly podMetricsEndpoints: readonly { readonly port: string }[];
}

interface ScrapeConfig {
  readonly job_name: string;
  readonly static_configs: readonly { readonly targets: readonly string[]; readonly labels?: object }[];
}

const controlPlane = new KubernetesControlPlane();
let namespace = "";
const kubectl = (...args: string[]) => controlPlane.kubectl(...args, `--namespace=${namespace}`);
const helm = (...args: string[]) => controlPlane.helm(...args, `--namespace=${namespace}`);
const getObject = async (name: string) => JSON.parse(await kubectl("get", name, "--output=json"));

const formatAllValues = (values: ChartValues) =>
  formatValues({ ...REQUIRED_VALUES, ...OPTIONAL_VALUES, ...values });

/** Installs a release with all components, and waits until its pods have passed the admission checks. */
async function install(values: ChartValues = {}, release = "ovn-ic"): Promise<void> {
  await helm("install", release, CHART, ...formatAllValues(values));
  for (const app of APPS) {
    const selector = `app=${app},app.kubernetes.io/instance=${release}`;
    await expectEventually(async () => (await listPods(selector)).length, 2);
  }
}

/** Returns a Deployment's pod template and config file. */
async function readComponent(name: string): Promise<{ readonly template: object; readonly config: string }> {
  return {
    template: (await getObject(`deployment/${name}`)).spec.template,
    config: (await getObject(`configmap/${name}`)).data["ovn-ic.toml"],
  };
}

async function listPods(selector: string): Promise<readonly Pod[]> {
  return JSON.parse(await kubectl("get", "pods", `--selector=${selector}`, "--output=json")).items;
}

function listScrapedPods({ selector }: PodMonitorSpec): Promise<readonly Pod[]> {
  const terms = selector.matchExpressions.map(
    ({ key, operator, values }) => `${key} ${operator.toLowerCase()} (${values.join()})`,
  );
  return listPods(terms.join());
}

async function setPodSecurityLevel(level: "restricted" | "privileged"): Promise<void> {
  const labels = ["enforce", "warn"].map((mode) => `pod-security.kubernetes.io/${mode}=${level}`);
  await kubectl("label", "--overwrite", "namespace", namespace, ...labels);
}

/** Reports a pod's status, as a kubelet would. */
async function setPodReady(name: string, ready: "True" | "False"): Promise<void> {
  const status = { phase: "Running", conditions: [{ type: "Ready", status: ready }] };
  await kubectl("patch", "pod", name, "--subresource=status", `--patch=${JSON.stringify({ status })}`);
}

/** Requests a pod's eviction, as `kubectl drain` does. */
function evictPod(name: string): Promise<string> {
  const eviction = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name } };
  const file = controlPlane.writeFile("eviction.json", JSON.stringify(eviction));
  return kubectl(
    "create",
    `--raw=/api/v1/namespaces/${namespace}/pods/${name}/eviction`,
    `--filename=${file}`,
  );
}

beforeAll(async () => {
  await controlPlane.start();
  const definitions = `--filename=${join(import.meta.dirname, "prometheus-operator-crds.yaml")}`;
  await controlPlane.kubectl("apply", definitions);
  await expectEventually(
    () => controlPlane.kubectl("api-resources", "--api-group=monitoring.coreos.com", "--output=name"),
    "podmonitors.monitoring.coreos.com\nprometheusrules.monitoring.coreos.com\n",
  );
}, INSTALL_TIMEOUT_MS);
afterAll(() => controlPlane.stop());

beforeEach(async () => {
  namespace = `test-${crypto.randomUUID()}`;
  await kubectl("create", "namespace", namespace);
  await setPodSecurityLevel("restricted");
});

/** Validates the rendered chart on the server, after an optional change to its text. */
async function validateChart(original = "", replacement = ""): Promise<string> {
  const text = await helm("template", "ovn-ic", CHART, ...formatAllValues({}));
  const file = controlPlane.writeFile("chart.yaml", text.replace(original, replacement));
  return kubectl("apply", "--validate=strict", "--dry-run=server", `--filename=${file}`);
}

test("all objects pass strict validation and the restricted Pod Security level", async () => {
  expect(await validateChart()).toContain("cronjob.batch/ovn-ic-snapshot created");
});

test.each([
  ["an unknown field", "readinessProbe:", "readyProbe:", "unknown field"],
  ["a pod that may run as root", "runAsNonRoot: true", "runAsNonRoot: false", "PodSecurity"],
])("validation rejects %s", async (_, original, replacement, message) => {
  await expect(validateChart(original, replacement)).rejects.toThrow(message);
});

test("an upgrade of the image starts new pods, and a rollback restores the previous pod templates", async () => {
  await install();
  for (const { metadata } of await listPods("app")) await setPodReady(metadata.name, "True");
  const readComponents = () => Promise.all(APPS.map(readComponent));
  const installed = await readComponents();
  const listImages = async (app: string) =>
    new Set((await listPods(`app=${app}`)).map(({ spec }) => spec.containers[0].image.split(":")[1]));

  await helm("upgrade", "ovn-ic", CHART, ...formatAllValues({ "image.tag": "next" }));
  // The new pods never become ready, so an old pod must remain.
  for (const app of APPS) await expectEventually(() => listImages(app), new Set([VERSION, "next"]));

  await helm("rollback", "ovn-ic");
  expect(await readComponents()).toEqual(installed);
  for (const app of APPS) await expectEventually(() => listImages(app), new Set([VERSION]));
});

test.each(APPS)("an upgrade keeps the only %s pod while its replacement is not ready", async (app) => {
  const values = { "controller.replicas": 1, "monitor.replicas": 1 };
  const readStatus = async () => (await getObject(`deployment/${app}`)).status;
  await helm("install", "ovn-ic", CHART, ...formatAllValues(values));
  await expectEventually(async () => (await listPods(`app=${app}`)).length, 1);
  for (const { metadata } of await listPods(`app=${app}`)) await setPodReady(metadata.name, "True");
  await expectEventually(async () => (await readStatus()).availableReplicas, 1);

  await helm("upgrade", "ovn-ic", CHART, ...formatAllValues({ ...values, "image.tag": "missing" }));
  await expectEventually(
    async () => {
      const { observedGeneration, updatedReplicas } = await readStatus();
      return { observedGeneration, updatedReplicas };
    },
    { observedGeneration: 2, updatedReplicas: 1 },
  );
  const sizes = "--output=jsonpath={.items[*].spec.replicas}";
  expect(await kubectl("get", "replicasets", `--selector=app=${app}`, sizes)).toBe("1 1");
});

test("an upgrade that adds a zone changes the monitor's pod template, but not the controller's", async () => {
  await install();
  const [controller, monitor] = await Promise.all(APPS.map(readComponent));
  const az2 = { nb: "ssl:az2.example:6641", sb: "ssl:az2.example:6642" };
  await helm("upgrade", "ovn-ic", CHART, ...formatAllValues({ "zones.az2": az2 }));
  expect(await readComponent("ovn-ic")).toEqual(controller);
  const upgraded = await readComponent("ovn-ic-monitor");
  expect(upgraded.config).toContain(az2.nb);
  expect(upgraded.template).not.toEqual(monitor?.template);
});

test("an upgrade that disables the controller removes it, and a rollback recreates it", async () => {
  await install();
  const listDeployments = () => kubectl("get", "deployments", "--output=jsonpath={.items[*].metadata.name}");
  await helm("upgrade", "ovn-ic", CHART, ...formatAllValues({ "controller.enabled": false }));
  expect(await listDeployments()).toBe("ovn-ic-monitor");
  await helm("rollback", "ovn-ic");
  expect(await listDeployments()).toBe("ovn-ic ovn-ic-monitor");
});

test("the PrometheusRule and the dashboard have the contents of the files in contrib", async () => {
  const runbook = "https://docs.example.com/runbook";
  const checks = "https://docs.example.com/checks";
  await install({
    "prometheusRule.runbookUrl": runbook,
    "prometheusRule.checksUrl": checks,
    "prometheusRule.labels": { release: "prometheus" },
    "prometheusRule.externalJobs": ["ovn-ic-gateway-ping"],
  });
  const rules = readFileSync(join(CONTRIB, "prometheus/ovn-ic.rules.yml"), "utf8");
  const rule = await getObject("prometheusrule/ovn-ic");
  expect(rule.spec).toEqual(
    parse(
      rules.replaceAll("docs/runbook.md#", `${runbook}#`).replaceAll("src/analysis/doctor/checks", checks),
    ),
  );
  expect(rule.metadata.labels).toMatchObject({ release: "prometheus" });
  expect(await getObject("configmap/ovn-ic-dashboard")).toMatchObject({
    metadata: { labels: { grafana_dashboard: "1" } },
    data: { "ovn-ic.json": readFileSync(join(CONTRIB, "grafana/ovn-ic.json"), "utf8") },
  });
});

test("the PodMonitor yields the jobs, labels and ports of the example Prometheus configuration", async () => {
  await install();
  // The PodMonitor must not select the pods of another release.
  await install({ "controller.zone": "az2" }, "other");
  const spec: PodMonitorSpec = (await getObject("podmonitor/ovn-ic")).spec;
  const targets = (await listScrapedPods(spec)).map(({ metadata: { labels }, spec: { containers } }) => ({
    job: labels[spec.jobLabel],
    port: containers[0].ports?.find(({ name }) => name === spec.podMetricsEndpoints[0]?.port)?.containerPort,
    ...Object.fromEntries(spec.podTargetLabels.map((name) => [name, labels[name]])),
  }));
  const configs: readonly ScrapeConfig[] = parse(
    readFileSync(join(CONTRIB, "prometheus/prometheus.yml"), "utf8"),
  ).scrape_configs;
  for (const job of APPS) {
    const example = configs.find(({ job_name }) => job_name === job)?.static_configs[0];
    const expected = { job, port: Number(example?.targets[0]?.split(":")[1]), ...example?.labels };
    expect(targets.filter((target) => target.job === job)).toEqual([expected, expected]);
  }
});

test.each(APPS)("a node drain evicts the last %s pod only if the pod is not ready", async (app) => {
  await install();
  const [first = "", second = ""] = (await listPods(`app=${app}`)).map(({ metadata }) => metadata.name);
  for (const name of [first, second]) await setPodReady(name, "True");
  const readBudget = () => kubectl("get", `pdb/${app}`, "--output=jsonpath={.status.currentHealthy}");
  await expectEventually(readBudget, "2");
  await evictPod(first);
  await expect(evictPod(second)).rejects.toThrow("disruption budget");
  await setPodReady(second, "False");
  await expectEventually(readBudget, "0");
  await evictPod(second);
});

test("the pod settings apply to all components, and the other security defaults remain", async () => {
  const preference = { matchExpressions: [{ key: "central", operator: "Exists" }] };
  const podFields = {
    hostNetwork: true,
    priorityClassName: "system-cluster-critical",
    affinity: {
      nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, preference }] },
    },
  };
  const settings = {
    ...podFields,
    podLabels: { team: "1" },
    podAnnotations: { "example.com/inject": "false" },
    podSecurityContext: { runAsUser: 1000680000 },
    extraVolumes: [{ name: "scratch", emptyDir: {} }],
    extraVolumeMounts: [{ name: "scratch", mountPath: "/scratch" }],
  };
  await setPodSecurityLevel("privileged");
  await install({
    ...nestValues("controller", settings),
    ...nestValues("monitor", settings),
    ...nestValues("snapshot", settings),
  });
  const { jobTemplate } = (await getObject("cronjob/ovn-ic-snapshot")).spec;
  for (const pod of [...(await listPods("app")), jobTemplate.spec.template])
    expect(pod).toMatchObject({
      metadata: { labels: settings.podLabels, annotations: settings.podAnnotations },
      spec: {
        ...podFields,
        dnsPolicy: "ClusterFirstWithHostNet",
        securityContext: { ...settings.podSecurityContext, runAsNonRoot: true, fsGroup: 1000 },
        volumes: expect.arrayContaining(settings.extraVolumes),
        containers: [{ volumeMounts: expect.arrayContaining(settings.extraVolumeMounts) }],
      },
    });
});

test("an upgrade with hostNetwork frees one node's port for the new pod, and keeps the other pod", async () => {
  const values = { "controller.hostNetwork": true, "controller.port": 19476 };
  await setPodSecurityLevel("privileged");
  await install(values);
  for (const { metadata, spec } of await listPods("app=ovn-ic")) {
    // The scheduler places pods with the same host port on different nodes.
    expect(spec.containers[0].ports).toMatchObject([{ hostPort: 19476 }]);
    await setPodReady(metadata.name, "True");
  }
  await expectEventually(async () => (await getObject("deployment/ovn-ic")).status.availableReplicas, 2);

  await helm("upgrade", "ovn-ic", CHART, ...formatAllValues({ ...values, "image.tag": "next" }));
  const listTags = async () =>
    (await listPods("app=ovn-ic")).map(({ spec }) => spec.containers[0].image.split(":")[1]).sort();
  await expectEventually(listTags, [VERSION, "next"]);
});

test("two aliases in one parent chart select only their own pods", async () => {
  const aliases = ["az1", "az2"];
  const values = aliases.flatMap((alias) =>
    formatValues(nestValues(alias, { ...REQUIRED_VALUES, ...OPTIONAL_VALUES })),
  );
  await helm("install", "site", createParentChart(aliases), ...values);
  await expectEventually(async () => (await listPods("app")).length, 8);
  const listOwners = (pods: readonly Pod[]) =>
    pods.map(({ metadata }) => metadata.name.replace(/-\w+-\w+$/, "")).sort();
  for (const alias of aliases) {
    const [controller, monitor] = [`site-${alias}`, `site-${alias}-monitor`];
    const scraped = await listScrapedPods((await getObject(`podmonitor/${controller}`)).spec);
    expect(listOwners(scraped)).toEqual([controller, controller, monitor, monitor]);
    const { selector, ports } = (await getObject(`service/${monitor}`)).spec;
    const terms = Object.entries(selector).map(([key, value]) => `${key}=${value}`);
    const backends = await listPods(terms.join());
    expect(listOwners(backends)).toEqual([monitor, monitor]);
    expect(backends[0]?.spec.containers[0].ports).toMatchObject([{ name: ports[0].targetPort }]);
  }
});

test("the longest fullnameOverride prefixes all objects, and the notes name existing objects", async () => {
  const fullnameOverride = "a".repeat(43);
  await install({ fullnameOverride });
  const manifest = controlPlane.writeFile("manifest.yaml", await helm("get", "manifest", "ovn-ic"));
  const names = (await kubectl("get", `--filename=${manifest}`, "--output=name")).trim().split("\n");
  expect(names.filter((name) => !name.includes(`/${fullnameOverride}`))).toEqual([]);
  const notes = await helm("get", "notes", "ovn-ic");
  const mentioned = new Set(notes.match(/(deployment|cronjob)\/\S+/g));
  expect(mentioned.size).toBe(3);
  await kubectl("get", ...mentioned);
  expect(notes).toContain("This chart does not probe the tunnels");
  expect(notes).toContain("Add other clients to networkPolicy.webUiPeers");
  expect(notes).not.toContain("Warning");
});

test("the README's values can be installed, and the notes warn about the port on the node", async () => {
  const examples = readFileSync(join(CHART, "README.md"), "utf8").match(/(?<=```yaml\n)[^`]+/g) ?? [];
  const files = examples.map((text, index) => `--values=${controlPlane.writeFile(`${index}.yaml`, text)}`);
  await setPodSecurityLevel("privileged");
  const notes = await helm("install", "ovn-ic", CHART, "--set=image.repository=example", ...files);
  await expectEventually(async () => (await listPods("app")).length, 4);
  expect(notes).toContain("Warning: the controller serves metrics on port 9476 of its node");
  expect(notes).toContain(`http://ovn-ic-monitor.${namespace}.svc:80/`);
  expect(notes).not.toMatch(/externalJobs|webUiPeers/);
});
