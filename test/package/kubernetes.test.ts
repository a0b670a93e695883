// Applies contrib/kubernetes to a real API server.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parse } from "yaml";
import { INSTALL_TIMEOUT_MS } from "../harness/programs/debian.ts";
import { expectEventually } from "../harness/wait.ts";
import { KubernetesControlPlane } from "./kubernetes-control-plane.ts";

const CONTRIB = join(import.meta.dirname, "../../contrib");
const APPS = ["ovn-ic", "ovn-ic-monitor"];

interface Pod {
  readonly metadata: { readonly name: string; readonly labels: Readonly<Record<string, string>> };
  readonly spec: {
    readonly containers: readonly {
      readonly ports: readonly { readonly name: string; readonly containerPort: number }[];
    }[];
  };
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
const kubectl = (...args: string[]) => controlPlane.kubectl(...args, "--namespace=ovn-ic");
const apply = (path: string, ...args: string[]) =>
  controlPlane.kubectl("apply", "--validate=strict", `--filename=${path}`, ...args);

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
  return kubectl("create", `--raw=/api/v1/namespaces/ovn-ic/pods/${name}/eviction`, `--filename=${file}`);
}

beforeAll(async () => {
  await controlPlane.start();
  await apply(join(import.meta.dirname, "pod-monitor-crd.yaml"));
  await expectEventually(
    () => kubectl("api-resources", "--api-group=monitoring.coreos.com", "--output=name"),
    "podmonitors.monitoring.coreos.com\n",
  );
  await apply(join(CONTRIB, "kubernetes"));
  // The pods exist only if they pass the admission checks.
  for (const app of APPS) await expectEventually(async () => (await listPods(`app=${app}`)).length, 2);
}, INSTALL_TIMEOUT_MS);
afterAll(() => controlPlane.stop());

test.each([
  ["an unknown field", "readinessProbe:", "readyProbe:", "unknown field"],
  ["a pod that may run as root", "runAsNonRoot: true", "runAsNonRoot: false", "PodSecurity"],
])("validation rejects %s", async (_, original, replacement, message) => {
  const text = readFileSync(join(CONTRIB, "kubernetes/ovn-ic.yaml"), "utf8");
  const file = controlPlane.writeFile("invalid.yaml", text.replace(original, replacement));
  await expect(apply(file, "--dry-run=server")).rejects.toThrow(message);
});

test("the PodMonitor yields the jobs, labels and ports of the example Prometheus configuration", async () => {
  const spec: PodMonitorSpec = JSON.parse(await kubectl("get", "podmonitor/ovn-ic", "--output=json")).spec;
  const selector = spec.selector.matchExpressions.map(
    ({ key, operator, values }) => `${key} ${operator.toLowerCase()} (${values.join()})`,
  );
  const targets = (await listPods(selector.join())).map(({ metadata: { labels }, spec: { containers } }) => ({
    job: labels[spec.jobLabel],
    port: containers[0]?.ports.find(({ name }) => name === spec.podMetricsEndpoints[0]?.port)?.containerPort,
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
