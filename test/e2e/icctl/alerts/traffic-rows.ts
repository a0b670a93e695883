/** The rows of the alert table that need tenants, real packets or standbys. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { ASSERTIONS_KEY_PREFIX } from "#core/model/transit/assertions";
import { joinCtlCommands } from "#test/harness/command-line";
import { SLOW_TEST_TIMEOUT_MS } from "#test/harness/wait";
import { HEALTHY_PANELS } from "./healthy-panels.ts";
import type { MonitoredDeployment } from "./monitored-deployment.ts";
import { getTenant, startMonitoredDeployment, TENANTS } from "./monitored-deployment.ts";
import type { AlertRow, DetectionListener } from "./table.ts";
import { checkRow, POSITIVE, waitForPanels, waitForValue } from "./table.ts";

type TrafficRow = AlertRow<MonitoredDeployment>;

/** Returns a fault that consists of `ovn-nbctl` commands in az2. */
function changeNb(change: readonly string[], undo: readonly string[]): TrafficRow["inject"] {
  return async ({ sandbox }) => {
    await sandbox.run("ovn-nbctl", joinCtlCommands(...change), "az2");
    return async () => void (await sandbox.run("ovn-nbctl", joinCtlCommands(...undo), "az2"));
  };
}

function removeGateways(tenants: readonly number[]): TrafficRow["inject"] {
  const ports = tenants.map((tenant) => getTenant(tenant, 2).routerPort);
  return changeNb(
    ports.map((port) => `clear Logical_Router_Port ${port} gateway_chassis`),
    ports.flatMap((port) => [1, 2].map((n) => `lrp-set-gateway-chassis ${port} az2-gw${n} ${3 - n}`)),
  );
}

function freeze(...instances: string[]): TrafficRow["inject"] {
  return async ({ processes }) => {
    for (const name of instances) processes.get(name)?.signal("SIGSTOP");
    return async () => {
      for (const name of instances) processes.get(name)?.signal("SIGCONT");
    };
  };
}

/** Drops the SSH traffic of tenant 3 instead of tenant 5. The assertion of tenant 7 is unknown, and must not page. */
const blockWrongTenant: TrafficRow["inject"] = async (deployment) => {
  const store = (tenant: number, ...assertions: object[]) => {
    const { router, transitSwitch } = getTenant(tenant, 1);
    const ssh = { from: `az1/${router}`, to: `az2/${router}`, protocol: "tcp", port: 22 };
    const value = JSON.stringify(assertions.map((assertion) => ({ ...ssh, ...assertion })));
    const column = `external_ids:${ASSERTIONS_KEY_PREFIX}tenant=${JSON.stringify(value)}`;
    return deployment.sandbox.run("ovn-ic-nbctl", ["set", "Transit_Switch", transitSwitch, column]);
  };
  await store(7, { expect: "unreachable", to_prefix: "10.9.0.0/24" });
  await store(5, { expect: "unreachable" });
  await store(3, { expect: "reachable" });
  const unblock = await changeNb(
    ["lr-policy-add vpc-t3 1 tcp.dst==22 drop"],
    ["lr-policy-del vpc-t3"],
  )(deployment);
  return async () => {
    await unblock();
    for (const tenant of [3, 5, 7]) await store(tenant);
  };
};

const { transitSwitch, switchPort, routerPort } = getTenant(1, 2);

/** The rows that `npm run test:all` checks. */
export const SAMPLE_ROWS: readonly TrafficRow[] = [
  {
    name: "one tenant has no gateway",
    alert: "OvnIcFailed check=port-without-gateway tenant=ts-t1",
    panels: {
      "Broken paths": { broken: 2, unknown: 0 },
      Faults: { "tenant ts-t1 failed: port-without-gateway": 1 },
      // The loss names the changed row, and belongs to the same fault.
      Errors: { "IC0403 port-without-gateway": 1, "IC0655 path-lost": 1 },
      "Ports without failover": { az1: 0, az2: 1 },
    },
    inject: removeGateways([1]),
  },
  {
    name: "a drop policy on the wrong tenant",
    alert: [
      "OvnIcFailed check=required-path-missing tenant=ts-t3",
      "OvnIcFailed check=forbidden-path-open tenant=ts-t5",
    ],
    inject: blockWrongTenant,
  },
  {
    name: "underlay cut between the active gateways",
    alert: "OvnIcFailed az=az1,az2 check=tunnel-down",
    panels: {
      Tunnels: { down: 2, unknown: 0 },
      "Probe loss": expect.objectContaining({
        "az1-gw1 to az2-gw1": POSITIVE,
        "az2-gw1 to az1-gw1": POSITIVE,
      }),
    },
    async inject({ underlay }) {
      const chain = "add chain bridge cut forward { type filter hook forward priority 0; }";
      const rule = "add rule bridge cut forward iifname az1-gw1 oifname az2-gw1 drop";
      await underlay.run("nft", `add table bridge cut; ${chain}; ${rule}`);
      return async () => void (await underlay.run("nft", "delete table bridge cut"));
    },
  },
];

/** All rows. */
export const TRAFFIC_ROWS: readonly TrafficRow[] = [
  ...SAMPLE_ROWS,
  {
    name: "all tenants have no gateway",
    alert: "OvnIcFailed az=az2 check=port-without-gateway",
    panels: { "Broken paths": { broken: 12, unknown: 0 } },
    inject: removeGateways(TENANTS),
  },
  {
    name: "both gateways of a zone lost, ports unbound",
    alert: "OvnIcFailed az=az2 check=port-not-bound",
    panels: { Errors: { "IC0404 port-not-bound": TENANTS.length } },
    async inject(deployment) {
      const repair = await freeze("az2-gw1", "az2-gw2")(deployment);
      const commands = TENANTS.map((tenant) => `lsp-unbind cr-${getTenant(tenant, 2).routerPort}`);
      await deployment.sandbox.run("ovn-sbctl", joinCtlCommands(...commands), "az2");
      return repair;
    },
  },
  {
    name: "one tenant's transit port deleted",
    alert: "OvnIcFailed check=zone-without-port tenant=ts-t1",
    inject: changeNb(
      [`lsp-del ${switchPort}`],
      [
        `lsp-add ${transitSwitch} ${switchPort}`,
        `set Logical_Switch_Port ${switchPort} type=router addresses=router options:router-port=${routerPort}`,
      ],
    ),
  },
  {
    name: "one tenant's transit port disabled",
    alert: "OvnIcFailed check=port-disabled tenant=ts-t1",
    inject: changeNb([`lrp-set-enabled ${routerPort} disabled`], [`lrp-set-enabled ${routerPort} enabled`]),
  },
  {
    name: "standby controller frozen",
    alert: "OvnIcDown instance=az2-b job=ovn-ic zone=az2",
    inject: freeze("az2-b"),
  },
  {
    name: "both monitors frozen",
    alert: "OvnIcMonitorDown",
    panels: { Monitors: { current: 0 }, "Broken paths": {}, Zones: {} },
    inject: freeze("monitor1", "monitor2"),
  },
];

/** Registers one test for each row, and the tests of the healthy deployment and the dashboard. */
export function describeTrafficRows(rows: readonly TrafficRow[], onDetected?: DetectionListener): void {
  describe("a deployment with tenants and standbys", {
    concurrent: false,
    timeout: SLOW_TEST_TIMEOUT_MS,
  }, () => {
    const cleanUps: (() => unknown)[] = [];
    let deployment: MonitoredDeployment;

    beforeAll(async () => {
      deployment = await startMonitoredDeployment((remove) => cleanUps.unshift(remove));
    }, SLOW_TEST_TIMEOUT_MS);

    afterAll(async () => {
      for (const remove of cleanUps) await remove();
    });

    it("has no pending or firing alert while it is healthy", async () => {
      const { prometheus } = deployment;
      const { Zones, Tunnels, State, Monitors } = HEALTHY_PANELS;
      await waitForPanels(prometheus, { Zones, Tunnels, State, Monitors });
      await waitForValue(() => prometheus.listAlerts("ALERTS"), []);
    });

    for (const row of rows)
      it(`${row.name}: ${row.alert} fires, and no other page`, () =>
        checkRow(deployment.prometheus, deployment, row, onDetected));

    it("shows the right value for every query, without counting standbys or the second monitor", async () => {
      const { prometheus, sandbox } = deployment;
      // The panels with rates need recent transactions.
      for (const command of ["ts-add", "ts-del"])
        await sandbox.run("ovn-ic-nbctl", ["--wait=sb", command, "spare"]);
      await waitForValue(() => prometheus.readPanels(), HEALTHY_PANELS);
      await waitForValue(() => prometheus.readPanels(["State", "Routes"], "az1"), {
        State: { "az1 az1-a": 1, "az1 az1-b": 0 },
        Routes: { "az1 advertised": 6, "az1 learned": 6 },
      });
    });

    // By now, every rule group has been evaluated with all targets.
    it("has no pending or firing alert after the repairs", () =>
      waitForValue(() => deployment.prometheus.listAlerts("ALERTS"), []));

    it("shows a dead controller as down", async () => {
      const { prometheus, processes } = deployment;
      await processes.get("az2-a")?.kill();
      const lost = { "NB az2-a": 0, "SB az2-a": 0, "IC-NB az2-a": 0, "IC-SB az2-a": 0 };
      await waitForPanels(prometheus, {
        State: { ...HEALTHY_PANELS.State, "az2 az2-a": -1, "az2 az2-b": 1 },
        Connections: { ...HEALTHY_PANELS.Connections, ...lost },
        Routes: HEALTHY_PANELS.Routes,
      });
    });
  });
}
