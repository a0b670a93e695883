// Checks the Helm chart without a cluster.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { readMutes } from "#commands/icctl/files/mute-file";
import { createTempDirectory } from "../harness/programs/ic-daemon.ts";
import { runOrThrow } from "../harness/programs/process.ts";
import { VERSION } from "./built-packages.ts";
import type { ChartValues } from "./helm-chart.ts";
import {
  CHART,
  createParentChart,
  formatValues,
  nestValues,
  OPTIONAL_VALUES,
  REQUIRED_VALUES,
  RenderedChart,
  WEB_UI_VALUES,
} from "./helm-chart.ts";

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
  [{ "monitor.service.enabled": true }, "monitor.webUi.tokenSecretName is not set: set it to a Secret"],
])("the incomplete values %j fail with a message that names the missing value", async (values, message) => {
  await expect(render(values)).rejects.toThrow(message);
});

test.each<[string, ChartValues, RegExp]>([
  ["an unknown key", { "controller.replicaCount": 3 }, /schema.*replicaCount/s],
  ["a remote without a method", { "ic.nb": "192.0.2.1:6645" }, /schema.*ic.nb/s],
  ["a zone name that is not a valid label", { "controller.zone": "az 1" }, /schema.*controller.zone/s],
  ["a digest without an algorithm", { "image.digest": "0".repeat(64) }, /schema.*image.digest/s],
  ["a privileged port", { "monitor.port": 80 }, /schema.*monitor.port/s],
  ["a host name with a port", { "monitor.webUi.hosts": ["ui.example:443"] }, /schema.*webUi.hosts/s],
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

test.each<[ChartValues, string]>([
  [{ "monitor.podLabels": { app: "web" } }, 'podLabels cannot set "app" on the ovn-ic-monitor pods'],
  [{ "controller.podLabels": { zone: "east" } }, 'podLabels cannot set "zone" on the ovn-ic pods'],
  [{ "monitor.podAnnotations": { "checksum/config": "0" } }, 'podAnnotations cannot set "checksum/config"'],
  [{ fullnameOverride: "a".repeat(44) }, "at most 52 characters: set fullnameOverride"],
  [{ fullnameOverride: "a".repeat(56), "snapshot.enabled": false }, "63 characters: set fullnameOverride"],
  [{ fullnameOverride: "1a" }, 'the Service name "1a-monitor" must start with a letter'],
  [{ enabled: false }, 'add "condition: ovn-ic-tools.enabled"'],
])("the unusable values %j fail with the reason", async (values, message) => {
  await expect(render({ ...OPTIONAL_VALUES, ...values })).rejects.toThrow(message);
});

test("image.digest takes precedence over the tag", async () => {
  const digest = `sha256:${"0".repeat(64)}`;
  const chart = await render({ "image.digest": digest, "image.tag": "next" });
  const [{ image }] = chart.get("Deployment", "ovn-ic").spec.template.spec.containers;
  expect(image).toBe(`registry.example/ovn-ic-tools@${digest}`);
});

test.each<[ChartValues, string, unknown]>([
  [{}, "dnsPolicy", "ClusterFirst"],
  [{ hostNetwork: true, dnsPolicy: "Default" }, "dnsPolicy", "Default"],
  [{ affinity: { nodeAffinity: {} } }, "affinity", { nodeAffinity: {}, podAntiAffinity: expect.any(Object) }],
  [{ affinity: { podAntiAffinity: {} } }, "affinity", { podAntiAffinity: {} }],
  [
    { podSecurityContext: { runAsUser: null, runAsGroup: null, fsGroup: 0 } },
    "securityContext",
    { runAsNonRoot: true, fsGroup: 0, seccompProfile: { type: "RuntimeDefault" } },
  ],
])("the controller's values %j set the pod's %s to %j", async (values, field, expected) => {
  const chart = await render(nestValues("controller", values));
  expect(chart.get("Deployment", "ovn-ic").spec.template.spec).toHaveProperty(field, expected);
});

test("by default, the Service is internal and keeps a client on one monitor", async () => {
  const { spec } = (await render(WEB_UI_VALUES)).get("Service", "ovn-ic-monitor");
  expect(spec).toMatchObject({ type: "ClusterIP", sessionAffinity: "ClientIP" });
});

test.each([
  ["an emptyDir", "", { emptyDir: {} }],
  ["the given claim", "losses", { persistentVolumeClaim: { claimName: "losses" } }],
])("the monitor's state directory is in %s", async (_, claim, source) => {
  const chart = await render({ "monitor.stateClaimName": claim });
  const { volumes, containers } = chart.get("Deployment", "ovn-ic-monitor").spec.template.spec;
  const [{ env, volumeMounts }] = containers;
  const directory = env?.find(({ name }) => name === "XDG_STATE_HOME")?.value;
  const mount = volumeMounts.find(({ mountPath, readOnly }) => mountPath === directory && !readOnly);
  expect(volumes).toContainEqual({ name: mount?.name, ...source });
});

test("monitor.mutes becomes the monitor's mute file, and does not replace the pods", async () => {
  const id = 'IC0655:az2/lr2/policy=100/inport=="a:b"&&tcp.dst<80/drop';
  const [plain, chart] = [await render({}), await render({ "monitor.mutes": [id] })];
  const file = join(createTempDirectory(), "mutes.json");
  writeFileSync(file, chart.get("ConfigMap", "ovn-ic-monitor").data["mutes.json"] ?? "");
  expect(readMutes(file)).toEqual([{ code: "IC0655", row: id, until: null, ids: [id] }]);
  expect(chart.get("Deployment", "ovn-ic-monitor")).toEqual(plain.get("Deployment", "ovn-ic-monitor"));
});

test("the web UI's peers are admitted to the monitors, but not to the controllers", async () => {
  const peer = { ipBlock: { cidr: "192.0.2.0/24" } };
  const prometheus = { namespaceSelector: expect.any(Object) };
  const chart = await render({ ...WEB_UI_VALUES, "networkPolicy.webUiPeers": [peer] });
  expect(chart.get("NetworkPolicy", "ovn-ic-monitor").spec).toHaveProperty("ingress.0.from", [
    prometheus,
    peer,
  ]);
  expect(chart.get("NetworkPolicy", "ovn-ic").spec).toHaveProperty("ingress.0.from", [prometheus]);
});

test("a subchart's objects are named after its alias, and a disabled subchart needs no values", async () => {
  const values = {
    "global.region": "east",
    ...nestValues("Zone_1", { ...REQUIRED_VALUES, enabled: true, "monitor.enabled": false }),
    "unused.enabled": false,
  };
  const chart = await RenderedChart.render(values, createParentChart(["Zone_1", "unused"]));
  expect(chart.names).toEqual(listObjects("ovn-ic-zone-1"));
});

/** Series in the notation of promtool, with one sample every 10 s. */
const WORKING_MONITOR = { series: 'ovn_ic_analysis_timestamp_seconds{instance="m1"}', values: "1+10x60" };
const FAILED_MONITOR = { series: 'up{job="ovn-ic-monitor", instance="m1"}', values: "0x60" };
const FAILED_PROBE = { series: 'up{job="ovn-ic-gateway-ping", instance="g1"}', values: "0x60" };

test.each<[string, string[], ChartValues, object[]]>([
  ["no probes", [], {}, [WORKING_MONITOR]],
  ["a failed probe", ["OvnIcTunnelsNotProbed"], {}, [WORKING_MONITOR, FAILED_PROBE]],
  [
    "missing probes in externalJobs",
    ["OvnIcTunnelsNotProbed"],
    { "prometheusRule.externalJobs": ["ovn-ic-gateway-ping"] },
    [WORKING_MONITOR],
  ],
  ["a missing monitor of the chart", ["OvnIcMonitorDown"], {}, []],
  ["a disabled monitor", [], { "monitor.enabled": false }, []],
  [
    "a failed monitor outside the chart",
    ["OvnIcMonitorDown", "OvnIcMonitorImpaired"],
    { "monitor.enabled": false },
    [FAILED_MONITOR],
  ],
  [
    "a missing monitor in externalJobs",
    ["OvnIcMonitorDown"],
    { "monitor.enabled": false, "prometheusRule.externalJobs": ["ovn-ic-monitor"] },
    [],
  ],
])("with %s, the rules raise the alerts %j", async (_, alerts, values, series) => {
  const chart = await render({ "prometheusRule.enabled": true, ...values });
  const query = {
    expr: "group by (alertname) (ALERTS)",
    eval_time: "5m",
    exp_samples: alerts.map((alert) => ({ labels: `{alertname="${alert}"}`, value: 1 })),
  };
  const tests = [{ interval: "10s", input_series: series, promql_expr_test: [query] }];
  const directory = createTempDirectory();
  const file = join(directory, "test.json");
  writeFileSync(join(directory, "rules.json"), JSON.stringify(chart.get("PrometheusRule", "ovn-ic").spec));
  writeFileSync(file, JSON.stringify({ rule_files: ["rules.json"], evaluation_interval: "10s", tests }));
  expect(await runOrThrow(["promtool", "test", "rules", file])).toContain("SUCCESS");
});
