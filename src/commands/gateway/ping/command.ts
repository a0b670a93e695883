import { networkInterfaces } from "node:os";
import { Command } from "commander";
import { OvsdbError } from "ovsdb-client-ts";
import { selectPalette } from "#commands/shared/colours";
import { extractTlsOptions } from "#commands/shared/connection-options";
import { withClients } from "#commands/shared/databases/endpoints";
import type { FleetOptions } from "#commands/shared/databases/read-fleet";
import { addFleetOptions } from "#commands/shared/databases/read-fleet";
import { CommandError, writeEscaped } from "#commands/shared/index";
import { EXIT_STATUS, print, printJson, runSubcommand } from "#commands/shared/output";
import { toTimeoutMs } from "#commands/shared/seconds";
import { TerminationSignals } from "#commands/shared/termination-signals";
import { hostKey } from "#core/net/port-addresses";
import { IntegrationBridge } from "./integration-bridge.ts";
import type { LocalGateway } from "./local-gateway.ts";
import { readLocalGateway } from "./local-gateway.ts";
import { pingTargets } from "./ping.ts";
import { buildPingReport, formatPingReport } from "./report.ts";
import type { PingTarget } from "./targets.ts";
import { listUntestedZones, readPingTargets, readZoneDirectory } from "./targets.ts";

interface PingOptions extends FleetOptions {
  readonly mtu?: boolean;
  readonly json?: boolean;
}

/** Creates `gateway ping`. */
export function pingCommand(): Command {
  const command = new Command("ping")
    .description("Test the tunnels from this gateway to other zones with real packets")
    .argument("[ZONE...]", "Remote zones to test (default: all)")
    .option("--mtu", "Measure the path MTU and compare it with gateway_mtu")
    .option("--json", "Print JSON");
  return addFleetOptions(command, true).action((zones: string[], options: PingOptions) =>
    runSubcommand("gateway ping", () => runPing(zones, options)),
  );
}

async function runPing(zones: readonly string[], options: PingOptions): Promise<number> {
  const timeout = toTimeoutMs(options.timeout);
  const gateway = await readLocalGateway(timeout);
  const { targets, untestedZones } = await selectTargets(gateway, zones, options);
  const signals = new TerminationSignals();
  const measurements = await pingTargets(gateway, new IntegrationBridge(gateway.bridge, timeout), targets, {
    testsMtu: options.mtu === true,
    signal: signals.abortSignal,
  })
    .catch((error: unknown) => {
      if (signals.firstSignal === undefined) throw error;
      return null;
    })
    .finally(() => signals.release());
  if (measurements === null) return signals.exitStatus;
  const hostAddresses = Object.values(networkInterfaces()).flatMap((addresses = []) =>
    addresses.flatMap(({ address }) => hostKey(address) ?? []),
  );
  const report = buildPingReport({ gateway, hostAddresses, measurements, untestedZones });
  if (options.json === true) printJson("gateway ping", report);
  else print(formatPingReport(report, await selectPalette(process.stdout, process.env)));
  if (report.verdict === "healthy") return EXIT_STATUS.ok;
  return report.verdict === "unknown" ? EXIT_STATUS.unknown : EXIT_STATUS.findings;
}

/**
 * Returns the targets in `zones`, or all targets if the list is empty. IC-SB is required only to select zones.
 *
 * @throws CommandError if a required database is unreadable, or there is nothing to test
 */
function selectTargets(
  gateway: LocalGateway,
  zones: readonly string[],
  options: PingOptions,
): Promise<{ targets: PingTarget[]; untestedZones: string[] | null }> {
  const timeout = toTimeoutMs(options.timeout);
  return withClients(options, async (clients, { icSb }) => {
    let directory = null;
    try {
      directory = await readZoneDirectory(clients.open("icSb", icSb, false), timeout);
    } catch (error) {
      if (!(error instanceof OvsdbError)) throw error;
      if (zones.length > 0)
        throw new CommandError(`cannot select zones without IC-SB: ${error.message}`, {
          hints: ["pass --ic-sb-db, or omit the zones to test all of them"],
        });
      writeEscaped(
        2,
        `ovn-icctl gateway ping: zone names are not shown, because IC-SB is unreadable: ${error.message}\n`,
      );
    }
    let targets: PingTarget[];
    try {
      const sb = { ...gateway.sb, tls: { ...gateway.sb.tls, ...extractTlsOptions(options) } };
      targets = await readPingTargets(clients.open("sb", sb, false), gateway.name, directory, timeout);
    } catch (error) {
      if (!(error instanceof OvsdbError)) throw error;
      throw new CommandError(`cannot read the zone's SB: ${error.message}`, {
        hints: [
          "check external_ids:ovn-remote in Open vSwitch; for TLS, pass ovn-controller's --private-key, --certificate and --ca-cert",
        ],
      });
    }
    for (const zone of zones) {
      if (!directory?.zones.includes(zone))
        throw new CommandError(`unknown zone "${zone}"`, { hints: ["run `ovn-icctl az list`"] });
      if (!targets.some((target) => target.zone === zone))
        throw new CommandError(
          `nothing to test: zone ${zone} has no remote port on the transit switches of ${gateway.name}, and transit routers are not tested`,
        );
    }
    if (targets.length === 0)
      throw new CommandError(
        `nothing to test: the transit switches on ${gateway.name} have no remote ports`,
        { hints: ["run `ovn-icctl status`"] },
      );
    if (zones.length === 0)
      return { targets, untestedZones: directory && listUntestedZones(directory, targets) };
    return {
      targets: targets.filter(({ zone }) => zone !== null && zones.includes(zone)),
      untestedZones: [],
    };
  });
}
