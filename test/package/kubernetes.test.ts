// Installs the Helm chart on a real API server. Each test has its own namespace.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { parse } from "yaml";
import { INSTALL_TIMEOUT_MS } from "../harness/programs/debian.ts";
import { expectEventually } from "../harness/wait.ts";
import { VERSION } from "./built-packages.ts";
import type { ChartValues, PodSpec } from "./helm-chart.ts";
import { CHART, formatValues, OPTIONAL_VALUES, REQUIRED_VALUES } from "./helm-chart.ts";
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
  const labels = ["enforce", "warn"].map((mode) => `pod-security.kubernetes.io/${mode}=restricted`);
  await kubectl("label", "namespace", namespace, ...labels);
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
  await install({ "prometheusRule.runbookUrl": runbook, "prometheusRule.labels": { release: "prometheus" } });
  const rules = readFileSync(join(CONTRIB, "prometheus/ovn-ic.rules.yml"), "utf8");
  const rule = await getObject("prometheusrule/ovn-ic");
  expect(rule.spec).toEqual(parse(rules.replaceAll("docs/runbook.md#", `${runbook}#`)));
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
  const selector = spec.selector.matchExpressions.map(
    ({ key, operator, values }) => `${key} ${operator.toLowerCase()} (${values.join()})`,
  );
  const targets = (await listPods(selector.join())).map(({ metadata: { labels }, spec: { containers } }) => ({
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
