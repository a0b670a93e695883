/** The rows of the alert table in which a process or a database fails, while packets are still forwarded. */
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import type { ComponentFault } from "#test/harness/icctl/liveness/component-faults";
import {
  getComponentFault,
  listComponentFaults,
  useCertificate,
} from "#test/harness/icctl/liveness/component-faults";
import type { LivenessSetup } from "#test/harness/icctl/liveness/liveness-testbed";
import { LivenessTestbed, ZONES } from "#test/harness/icctl/liveness/liveness-testbed";
import { SLOW_TEST_TIMEOUT_MS } from "#test/harness/wait";
import { startExporter } from "./exporters.ts";
import { Prometheus, readListenAddress } from "./prometheus.ts";
import type { AlertRow, DetectionListener } from "./table.ts";
import { checkRow } from "./table.ts";

type ComponentRow = AlertRow<LivenessTestbed>;

function toAlertRow({ name, component, inject }: ComponentFault): ComponentRow {
  const [kind, zone] = component.split(" ");
  if (component === "IC-SB") {
    const panels = { Databases: expect.objectContaining({ OVN_IC_Southbound: 2 }) };
    const check = name.includes("split") ? "cluster-id-mismatch" : "server-without-quorum";
    return { name, alert: `OvnIcFailed check=${check}`, panels, inject };
  }
  const panels = {
    Components: expect.objectContaining({ [`${zone} ${kind}`]: 2 }),
    Zones: expect.objectContaining({ [`${zone}`]: 4 }),
  };
  const ofController = /killed|paused/.test(name) ? "controller-not-running" : "controller-not-responding";
  const check = kind === "northd" ? "northd-behind" : ofController;
  return { name, alert: `OvnIcFailed az=${zone} check=${check}`, panels, inject };
}

async function killIcSbServer({ icSbServers: [server] }: LivenessTestbed) {
  if (server === undefined) throw new Error("IC-SB has no server");
  await server.kill();
  return () => server.start();
}

const LOST_MEMBER: ComponentRow = {
  name: "one of three IC-SB servers killed",
  alert: "OvnIcDegraded check=server-unreachable",
  panels: { "Server failures tolerated": { OVN_IC_Southbound: 0 } },
  inject: killIcSbServer,
};

const LOST_SERVER: ComponentRow = {
  name: "the only IC-SB server killed",
  alert: "OvnIcDatabaseUnreadable",
  panels: { "Broken paths": { broken: 0, unknown: 0 }, Zones: { az1: 3, az2: 3 } },
  inject: killIcSbServer,
};

const EXPIRING_CERTIFICATE: ComponentRow = {
  name: "controller's certificate expires in a week",
  alert: "OvnIcDegraded az=az2 check=certificate-invalid",
  panels: { "Next certificate expiry": { controller: 6 } },
  async inject(testbed) {
    await useCertificate(testbed, "az2", 7);
    return () => testbed.restartController("az2");
  },
};

/** OVN's controller responds to no challenge, so only a change reveals this fault. */
const OVERDUE_CHANGE: ComponentRow = {
  name: "controller frozen, then a route is added",
  alert: "OvnIcFailed az=az2 check=zone-out-of-date",
  async inject(testbed) {
    const repair = await getComponentFault("controller frozen").inject(testbed);
    await testbed.oracle.lab.run(["az1 lr-route-add lr1 10.1.1.0/25 10.1.1.10"]);
    return () => testbed.oracle.lab.run(["az1 lr-route-del lr1 10.1.1.0/25"]).then(repair);
  },
};

/** Lists the faults that plain `status` detects in the liveness table, and the other rows for this setup. */
function listRows(setup: LivenessSetup): ComponentRow[] {
  const faults = listComponentFaults(setup).filter(
    (fault) => fault.icSb === setup.icSb && fault.getEvidence(setup) === "read",
  );
  const rows = faults.map(toAlertRow);
  if (setup.icSb === "clustered") return [...rows, LOST_MEMBER];
  return [...rows, LOST_SERVER, setup.controller === "upstream" ? OVERDUE_CHANGE : EXPIRING_CERTIFICATE];
}

/** Registers one test for each row of a setup. */
export function describeComponentRows(setup: LivenessSetup, onDetected: DetectionListener): void {
  const title = `${setup.controller} on ${setup.release} with a ${setup.icSb} IC-SB`;
  describe(title, { concurrent: false, timeout: SLOW_TEST_TIMEOUT_MS }, () => {
    const cleanUps: (() => unknown)[] = [];
    let testbed: LivenessTestbed;
    let prometheus: Prometheus;

    /** Updates the targets, because each new controller process listens on another port. */
    async function scrapeControllers(): Promise<void> {
      if (setup.controller === "upstream") return;
      const targets = ZONES.map(async (zone) => ({
        address: await readListenAddress(testbed.getController(zone).logFile),
        labels: { zone, instance: zone },
      }));
      prometheus.setTargets("ovn-ic", await Promise.all(targets));
    }

    beforeAll(async () => {
      testbed = await LivenessTestbed.start(setup);
      cleanUps.unshift(() => testbed.stop());
      prometheus = await Prometheus.start(testbed.sandbox.dir);
      cleanUps.unshift(() => prometheus.kill());
      const monitor = await startExporter("monitor", ["monitor"], testbed.sandbox.dir, testbed.env);
      cleanUps.unshift(() => monitor.process.kill());
      prometheus.setTargets("ovn-ic-monitor", [monitor]);
      await scrapeControllers();
    }, SLOW_TEST_TIMEOUT_MS);

    // This also forwards BFD packets, without which the sessions expire after a few rows.
    beforeEach(() => testbed.waitUntilHealthy(), SLOW_TEST_TIMEOUT_MS);

    afterAll(async () => {
      for (const remove of cleanUps) await remove();
    });

    for (const row of listRows(setup))
      it(`${row.name}: ${row.alert} fires, and no other page`, () => {
        const inject = async () => {
          const repair = await row.inject(testbed);
          await scrapeControllers();
          return () => repair().then(scrapeControllers);
        };
        return checkRow(prometheus, testbed, { ...row, inject }, onDetected);
      });
  });
}
