/**
 * A zone that monitors services on its own ports at the request of other zones. Tests simulate these requests
 * by writing Service_Monitor rows directly to IC-SB.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Row } from "ovsdb-client-ts";
import { RejectionCounter } from "#commands/controller/rejection-counter";
import type { Diagnostic } from "#core/model/diagnostics/diagnostic";
import { icSb } from "#core/schema/ic-sb";
import { sb } from "#core/schema/sb";
import { writeNewestSchemas } from "../schemas/newest.ts";
import { createTestController, settle, startTestSandbox, writeDatabase } from "./zones.ts";

type ServiceMonitorRow = Row<typeof icSb, "Service_Monitor">;

/** Writes the newest schemas, modified so that IC-SB accepts any port and protocol. */
export function writePermissiveSchemas(): string {
  const directory = writeNewestSchemas();
  const file = join(directory, "ovn-ic-sb.ovsschema");
  const schema = JSON.parse(readFileSync(file, "utf8"));
  Object.assign(schema.tables.Service_Monitor.columns, {
    port: { type: "integer" },
    protocol: { type: { key: "string", min: 0, max: 1 } },
  });
  writeFileSync(file, JSON.stringify(schema));
  return directory;
}

/**
 * Starts zone az2 with ports vm2 (10.0.2.5), vm3 (10.0.2.6) and vm4 (unknown address). northd is not started,
 * because the installed version of northd deletes service monitors that it did not create.
 */
export async function startServiceMonitorZone(schemas = writeNewestSchemas()) {
  const sandbox = await startTestSandbox({ azs: ["az2"], northd: false, schemas });
  const warned: Diagnostic[] = [];
  const dropped = new RejectionCounter();
  const callbacks = { warn: (diagnostic: Diagnostic) => warned.push(diagnostic), explain: dropped.explain };
  const az2 = createTestController(sandbox, "az2", { ...callbacks, observers: [dropped] });
  az2.start();
  const writeSb = (fill: Parameters<typeof writeDatabase<typeof sb>>[2]) =>
    writeDatabase(sb, sandbox.azs.get("az2")?.sb ?? "", fill);
  const writeIcSb = (fill: Parameters<typeof writeDatabase<typeof icSb>>[2]) =>
    writeDatabase(icSb, sandbox.icSb, fill);
  await writeSb((transaction, replica) => {
    const options = { svc_monitor_mac: "0a:00:00:00:00:02" };
    const [there] = [...replica.table("SB_Global")];
    if (there === undefined) transaction.insert("SB_Global", { options });
    else transaction.update("SB_Global", there._uuid, { options });
    const datapath = transaction.insert("Datapath_Binding", { tunnel_key: 1 });
    for (const [i, mac] of [
      ["0a:00:00:00:02:05 10.0.2.5 fd00:2::5"],
      ["0a:00:00:00:02:06 10.0.2.6"],
      [],
    ].entries())
      transaction.insert("Port_Binding", {
        logical_port: `vm${i + 2}`,
        datapath,
        tunnel_key: i + 1,
        up: true,
        mac,
      });
  });
  await settle(sandbox, az2);
  /** Writes Service_Monitor rows to IC-SB on behalf of `zone`. The monitored port defaults to vm2. */
  const requestMonitors = (zone: string, ...monitors: Partial<Omit<ServiceMonitorRow, "_uuid">>[]) =>
    writeIcSb((transaction) => {
      for (const monitor of monitors)
        transaction.insert("Service_Monitor", {
          type: "load-balancer",
          ip: "10.0.2.5",
          port: 80,
          protocol: "tcp",
          src_ip: "10.0.1.1",
          logical_port: "vm2",
          source_availability_zone: zone,
          target_availability_zone: "az2",
          ...monitor,
        });
    });
  /** Returns a sorted list with the logical port and port number of each service monitor. */
  const listMonitored = () =>
    [...az2.view.sb.Service_Monitor].map((row) => `${row.logical_port}:${row.port}`).sort();
  const settled = () => settle(sandbox, az2);
  const nbctl = (...args: string[]) => sandbox.run("ovn-nbctl", args, "az2");
  const warnings = (reason: string) =>
    warned.filter((diagnostic) => diagnostic.reason === reason).map(({ text }) => text);
  return {
    sandbox,
    az2,
    southbound: writeSb,
    global: writeIcSb,
    ask: requestMonitors,
    monitored: listMonitored,
    settled,
    nbctl,
    warnings,
    dropped,
  };
}
