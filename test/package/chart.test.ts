// Checks the Helm chart without a cluster.

import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { createTempDirectory } from "../harness/programs/ic-daemon.ts";
import { runOrThrow } from "../harness/programs/process.ts";
import { VERSION } from "./built-packages.ts";
import type { ChartValues } from "./helm-chart.ts";
import { CHART, formatValues, OPTIONAL_VALUES, REQUIRED_VALUES, RenderedChart } from "./helm-chart.ts";

const ALL_VALUES = { ...REQUIRED_VALUES, ...OPTIONAL_VALUES };

const render = (values: ChartValues) => RenderedChart.render({ ...REQUIRED_VALUES, ...values });
const listObjects = (name: string) =>
  ["ConfigMap", "Deployment", "NetworkPolicy", "PodDisruptionBudget"].map((kind) => `${kind}/${name}`);

test.each([
  ["the default values", {}],
  ["all components", ALL_VALUES],
])("helm lint accepts the chart with %s", async (_, values) => {
  const output = await runOrThrow(["helm", "lint", "--strict", CHART, ...formatValues(values)]);
  expect(output).toContain("0 chart(s) failed");
});

test("the packaged chart has the package's version, and renders the same objects as its directory", async () => {
  const directory = createTempDirectory();
  await runOrThrow(["helm", "package", CHART, `--destination=${directory}`]);
  const archive = join(directory, `ovn-ic-tools-${VERSION}.tgz`);
  expect(parse(await runOrThrow(["helm", "show", "chart", archive]))).toMatchObject({ appVersion: VERSION });
  const template = (chart: string) => runOrThrow(["helm", "template", chart, ...formatValues(ALL_VALUES)]);
  expect(await template(archive)).toBe(await template(CHART));
});

test.each<[ChartValues, string]>([
  [{ "image.repository": "" }, "image.repository is not set: set it to an image that was built from"],
  [{ "ic.nb": "", "monitor.enabled": false }, "ic.nb is not set: set it to the remote of IC-NB"],
  [{ "ic.sb": "", "controller.enabled": false }, "ic.sb is not set: set it to the remote of IC-SB"],
  [{ "controller.zone": "" }, "controller.zone is not set: set it to the zone's name in NB_Global"],
  [{ "controller.nb": "" }, "controller.nb is not set: set it to the remote of the zone's NB"],
  [{ "controller.sb": "" }, "controller.sb is not set: set it to the remote of the zone's SB"],
  [{ zones: {} }, "zones is empty: set zones.NAME.nb and zones.NAME.sb for each zone"],
  [
    { "zones.az2.nb": "ssl:az2.example:6641" },
    "zones.az2.sb is not set: set it to the remote of the zone's SB",
  ],
  [{ "snapshot.enabled": true }, "snapshot.claimName is not set: set it to a PersistentVolumeClaim"],
])("the incomplete values %j fail with a message that names the missing value", async (values, message) => {
  await expect(render(values)).rejects.toThrow(message);
});

test.each<[string, ChartValues, RegExp]>([
  ["an unknown key", { "controller.replicaCount": 3 }, /schema.*replicaCount/s],
  ["a remote without a method", { "ic.nb": "192.0.2.1:6645" }, /schema.*ic.nb/s],
  ["a zone name that is not a valid label", { "controller.zone": "az 1" }, /schema.*controller.zone/s],
])("the schema rejects %s", async (_, values, message) => {
  await expect(render(values)).rejects.toThrow(message);
});

test.each<[string, ChartValues, string[]]>([
  ["the default components", {}, [...listObjects("ovn-ic"), ...listObjects("ovn-ic-monitor")]],
  ["no monitor and no zones", { "monitor.enabled": false, zones: {} }, listObjects("ovn-ic")],
  [
    "no controller and none of its values",
    { "controller.enabled": false, "controller.zone": "", "controller.nb": "", "controller.sb": "" },
    listObjects("ovn-ic-monitor"),
  ],
  [
    "no NetworkPolicy",
    { "monitor.enabled": false, "networkPolicy.enabled": false },
    ["ConfigMap/ovn-ic", "Deployment/ovn-ic", "PodDisruptionBudget/ovn-ic"],
  ],
  [
    "only the optional components",
    { ...OPTIONAL_VALUES, "controller.enabled": false, "monitor.enabled": false },
    [
      "ConfigMap/ovn-ic-dashboard",
      "ConfigMap/ovn-ic-snapshot",
      "CronJob/ovn-ic-snapshot",
      "PodMonitor/ovn-ic",
      "PrometheusRule/ovn-ic",
    ],
  ],
])("values with %s yield only the enabled objects", async (_, values, names) => {
  expect((await render(values)).names).toEqual(names.toSorted());
});

test.each(["ovn-ic", "ovn-ic-monitor"])(
  "the %s pods admit only Prometheus, on the metrics port",
  async (name) => {
    const chart = await render({ "networkPolicy.prometheusNamespace": "metrics" });
    expect(chart.get("NetworkPolicy", name).spec).toEqual({
      podSelector: chart.get("Deployment", name).spec.selector,
      policyTypes: ["Ingress"],
      ingress: [
        {
          from: [{ namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": "metrics" } } }],
          ports: [{ protocol: "TCP", port: "metrics" }],
        },
      ],
    });
  },
);

test("the controller's pod gets the optional settings", async () => {
  const scheduling = { nodeSelector: { role: "central" }, tolerations: [{ operator: "Exists" }] };
  const chart = await render({
    "image.pullSecrets": ["registry"],
    "tls.ssl-check-name": true,
    "controller.extraArgs": ["--ic-sb-read=ssl:relay.example:6648"],
    "controller.nodeSelector": scheduling.nodeSelector,
    "controller.tolerations": scheduling.tolerations,
  });
  expect(chart.get("Deployment", "ovn-ic").spec.template.spec).toMatchObject({
    ...scheduling,
    imagePullSecrets: [{ name: "registry" }],
    containers: [
      { args: expect.arrayContaining(["--ssl-check-name", "--ic-sb-read=ssl:relay.example:6648"]) },
    ],
  });
});
