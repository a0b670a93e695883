/** Renders the Helm chart. The types have only the fields that the tests read. */
import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseAllDocuments, stringify } from "yaml";
import { ROOT } from "../harness/programs/built-programs.ts";
import { createTempDirectory } from "../harness/programs/ic-daemon.ts";
import { runOrThrow } from "../harness/programs/process.ts";
import { VERSION } from "./built-packages.ts";

export const CHART = join(ROOT, "contrib/helm/ovn-ic-tools");

/** Values of the chart, by their paths, such as `controller.zone`. */
export type ChartValues = Readonly<Record<string, unknown>>;

/** The values without which the chart's default components cannot be installed. */
export const REQUIRED_VALUES: ChartValues = {
  "image.repository": "registry.example/ovn-ic-tools",
  "ic.nb": "ssl:ic1.example:6645,ssl:ic2.example:6645",
  "ic.sb": "ssl:ic1.example:6646,ssl:ic2.example:6646",
  "controller.zone": "az1",
  "controller.nb": "ssl:az1.example:6641",
  "controller.sb": "ssl:az1.example:6642",
  zones: { az1: { nb: "ssl:az1.example:6641", sb: "ssl:az1.example:6642" } },
};

/** The values that enable the web UI and its Service. */
export const WEB_UI_VALUES: ChartValues = {
  "monitor.webUi.tokenSecretName": "web-ui",
  "monitor.service.enabled": true,
};

/** The values that enable all optional objects. */
export const OPTIONAL_VALUES: ChartValues = {
  ...WEB_UI_VALUES,
  "snapshot.enabled": true,
  "snapshot.claimName": "snapshots",
  "podMonitor.enabled": true,
  "prometheusRule.enabled": true,
  "dashboard.enabled": true,
};

export interface Probe {
  readonly httpGet: { readonly path: string; readonly port: string };
}

export interface PodContainer {
  readonly image: string;
  readonly command?: readonly string[];
  readonly args: readonly string[];
  readonly env?: readonly {
    readonly name: string;
    readonly value?: string;
    readonly valueFrom?: { readonly fieldRef: { readonly fieldPath: string } };
  }[];
  readonly ports?: readonly { readonly name: string; readonly containerPort: number }[];
  readonly readinessProbe?: Probe;
  readonly livenessProbe?: Probe;
  readonly volumeMounts: readonly {
    readonly name: string;
    readonly mountPath: string;
    readonly readOnly?: boolean;
  }[];
}

export interface PodVolume {
  readonly name: string;
  readonly configMap?: { readonly name: string };
  readonly secret?: { readonly secretName: string; readonly defaultMode: number };
}

export interface PodSpec {
  readonly securityContext: {
    readonly runAsUser: number;
    readonly runAsGroup: number;
    readonly fsGroup: number;
  };
  readonly containers: readonly [PodContainer];
  readonly volumes: readonly PodVolume[];
}

interface Workload {
  readonly selector: object;
  readonly template: { readonly spec: PodSpec };
}

interface ObjectsByKind {
  readonly ConfigMap: { readonly data: Readonly<Record<string, string>> };
  readonly CronJob: { readonly spec: { readonly jobTemplate: { readonly spec: Workload } } };
  readonly Deployment: { readonly spec: Workload };
  readonly NetworkPolicy: { readonly spec: object };
  readonly PrometheusRule: { readonly spec: object };
  readonly Service: { readonly spec: object };
}

/** Returns the options that pass values to `helm`. */
export function formatValues(values: ChartValues): string[] {
  return Object.entries(values).map(([path, value]) => `--set-json=${path}=${JSON.stringify(value)}`);
}

/** Moves values under a component or a subchart. */
export function nestValues(parent: string, values: ChartValues): ChartValues {
  return Object.fromEntries(Object.entries(values).map(([path, value]) => [`${parent}.${path}`, value]));
}

/** Creates a chart that depends on this chart once for each alias, and returns its directory. */
export function createParentChart(aliases: readonly string[]): string {
  const directory = createTempDirectory();
  cpSync(CHART, join(directory, "charts/ovn-ic-tools"), { recursive: true });
  const dependencies = aliases.map((alias) => ({
    name: "ovn-ic-tools",
    version: VERSION,
    alias,
    condition: `${alias}.enabled`,
  }));
  writeFileSync(
    join(directory, "Chart.yaml"),
    stringify({ apiVersion: "v2", name: "parent", version: "1.0.0", dependencies }),
  );
  return directory;
}

/** The objects of a release named ovn-ic. */
export class RenderedChart {
  /** The objects as JSON, by KIND/NAME. */
  readonly #objects = new Map<string, string>();

  /** @throws Error with Helm's message if the values are invalid */
  static async render(values: ChartValues, directory = CHART): Promise<RenderedChart> {
    const text = await runOrThrow([
      "helm",
      "template",
      "ovn-ic",
      directory,
      "--namespace=default",
      ...formatValues(values),
    ]);
    const chart = new RenderedChart();
    // Kubernetes reads YAML 1.1, in which a file mode such as 0440 is octal.
    for (const document of parseAllDocuments(text, { version: "1.1" })) {
      const key = `${document.get("kind")}/${document.getIn(["metadata", "name"])}`;
      chart.#objects.set(key, JSON.stringify(document));
    }
    return chart;
  }

  /** The KIND/NAME of each object, in sorted order. */
  get names(): string[] {
    return [...this.#objects.keys()].sort();
  }

  get<Kind extends keyof ObjectsByKind>(kind: Kind, name: string): ObjectsByKind[Kind] {
    const json = this.#objects.get(`${kind}/${name}`);
    if (json === undefined) throw new Error(`the chart has no ${kind}/${name}`);
    return JSON.parse(json);
  }
}
