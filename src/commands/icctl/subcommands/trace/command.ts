import { Command, InvalidArgumentError, Option } from "commander";
import { traceTraffic } from "#analysis/reachability/index";
import type { TraceService } from "#analysis/routing/packet";
import type { TraceResult } from "#analysis/trace/index";
import { findTraceEndpoints, listObservedTunnels } from "#analysis/trace/index";
import type { DeploymentOptions } from "#commands/icctl/databases/read-deployment";
import {
  addDeploymentOptions,
  getSelectedNeed,
  readWithTargets,
} from "#commands/icctl/databases/read-deployment";
import { reportUnreadableDatabases } from "#commands/icctl/databases/unreadable-zones";
import { selectPalette } from "#commands/shared/colors";
import { resolveDeploymentEndpoints } from "#commands/shared/databases/endpoints";
import { CommandError } from "#commands/shared/index";
import type { FailOnSeverity } from "#commands/shared/output";
import {
  EXIT_STATUS,
  failOnOption,
  meetsFailThreshold,
  print,
  printJson,
  printVerdict,
  runSubcommand,
} from "#commands/shared/output";
import { toTimeoutMs } from "#commands/shared/seconds";
import { isOnPortNetwork } from "#core/model/routing/next-hops";
import { parseAddress } from "#core/net/prefix";
import { areAllTested } from "#deployment/gateways/tunnel-observations";
import { createNameAnnotator } from "#deployment/names/neutron-names";
import type { Need } from "#deployment/reader/index";
import { EVERYTHING, needInterconnection } from "#deployment/reader/index";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { formatOvnTraceComparison, formatTrace } from "./format.ts";
import type { OvnTraceComparison } from "./ovn-trace.ts";
import { compareWithOvnTrace } from "./ovn-trace.ts";

interface TraceCommandOptions extends DeploymentOptions {
  readonly tcp?: number;
  readonly udp?: number;
  readonly ipv4?: boolean;
  readonly ipv6?: boolean;
  readonly ovnTrace?: boolean;
  readonly verbose?: boolean;
  readonly json?: boolean;
  readonly failOn: FailOnSeverity;
}

export function traceCommand(): Command {
  const command = new Command("trace")
    .argument("<SOURCE>", "Source port, router, IP address or ADDRESS%ROUTER, optionally prefixed with ZONE/")
    .argument("<TARGET>", "Destination in the same form; an address can also be a VIP or a NAT address")
    .option("--tcp <PORT>", "Trace TCP to this port instead of ICMP echo", parsePort)
    .option("--udp <PORT>", "Trace UDP to this port instead of ICMP echo", parsePort)
    .option("-4, --ipv4", "Trace only IPv4 (default: each family that both ends have)")
    .addOption(new Option("-6, --ipv6", "Trace only IPv6").conflicts("ipv4"))
    .option("--ovn-trace", "Cross-check with ovn-trace(8) in each zone (reads all logical flows)")
    .option("-v, --verbose", "Show all paths, and the hops after a drop")
    .option("--json", "Print JSON")
    .addOption(failOnOption());
  return addDeploymentOptions(command).action((from: string, to: string, options: TraceCommandOptions) =>
    runSubcommand("trace", () => runTrace(from, to, options)),
  );
}

function parsePort(text: string): number {
  const port = Number(text);
  if (!/^[0-9]+$/.test(text) || port < 1 || port > 65535)
    throw new InvalidArgumentError("Expected a port from 1 to 65535.");
  return port;
}

async function runTrace(source: string, target: string, options: TraceCommandOptions): Promise<number> {
  const service = parseServiceOptions(options);
  if (options.ovnTrace === true && options.from !== undefined)
    throw new CommandError("--ovn-trace cannot be used with --from: snapshots contain no logical flows");
  const need = getSelectedNeed(options) ?? needEndpoints(source, target);
  const read = await readWithTargets(options, need);
  const deployment = read.deployment.withOptionalIc();
  const family = options.ipv4 ? 4 : options.ipv6 ? 6 : undefined;
  const found = traceTraffic(deployment, { source, target, service, family });
  const compared = options.ovnTrace === true ? await runOvnTraceComparison(deployment, found, options) : null;
  if (options.json === true) printJson("trace", { ...found, ovnTrace: compared });
  else {
    const palette = await selectPalette(process.stdout, process.env);
    const annotate = createNameAnnotator(deployment, true);
    const areTunnelsTested = areAllTested(listObservedTunnels(deployment));
    printVerdict(
      formatTrace(
        found,
        { source, target, annotate, areTunnelsTested, ctlTargets: read.ctlTargets },
        options.verbose === true,
        palette,
      ),
    );
    if (compared !== null) print(`\n${formatOvnTraceComparison(found, compared, annotate)}`);
  }
  const isUnknown = found.verdict === "unknown" || compared?.some(({ agrees }) => !agrees);
  const leavesZones = found.verdict === "external" || found.verdict === "peer";
  const other = found.otherFamily?.isNotConnected ? null : found.otherFamily;
  const hasFailedComponent = [found, other].some((trace) => trace?.failedComponents.length);
  const hasFindings =
    (found.verdict !== "reachable" && !leavesZones && meetsFailThreshold("error", options.failOn)) ||
    (hasFailedComponent && meetsFailThreshold("warning", options.failOn));
  const status = isUnknown ? EXIT_STATUS.unknown : hasFindings ? EXIT_STATUS.findings : EXIT_STATUS.ok;
  const incompleteStatus = reportUnreadableDatabases("trace", deployment.dumps, status);
  // If the packet leaves the zones that were read, an unread database may have the real target.
  return leavesZones ? incompleteStatus : status;
}

/**
 * Selects the rows to read for a trace. The selection is widened until the endpoints are found:
 * 1. If the source has a name, the routing domains of the named endpoints are read.
 * 2. If that is not enough, or if the source is only an address, all interconnected domains are read.
 * 3. If an address is still not found, domains that are not interconnected are read too.
 */
function needEndpoints(source: string, target: string): Need {
  // An address cannot be looked up on a server, but the router or port after `%` can.
  const toNames = (text: string) =>
    parseAddress(text.replace(/^[^/]+\//, "")) === null ? [text.replace(/[^/%]*%/, "")] : [];
  const [isNamed, endpoints] = [toNames(source).length > 0, [source, target].flatMap(toNames)];
  const isLocated = (deployment: DeploymentState, text: string) =>
    findTraceEndpoints(deployment.withOptionalIc(), text).some(({ at }) => at !== null);
  const others = { endpoints: [...endpoints, target] };
  const network = { address: target.replace(/^[^/]+\//, ""), minLength: 0 };
  const interconnection: Need = {
    ...needInterconnection(others),
    // A tenant that is not interconnected may have either address.
    widen(deployment) {
      if (!isNamed && !isLocated(deployment, source)) return EVERYTHING;
      const isKnown = isLocated(deployment, target) || isOnRouterNetwork(deployment, network.address);
      return isKnown ? null : needInterconnection({ ...others, network });
    },
  };
  const widen = (deployment: DeploymentState) =>
    isLocated(deployment, source) && isLocated(deployment, target) ? null : interconnection;
  return isNamed ? { domains: { endpoints }, fallsBack: true, widen } : interconnection;
}

/**
 * Checks whether an address is in the network of a router port that was read. If no port has such an address,
 * it is a VIP or is unused. A wider search would not help, because any number of other tenants can have the
 * same network.
 */
function isOnRouterNetwork({ loadedZones }: DeploymentState, text: string): boolean {
  const address = parseAddress(text);
  const ports = [...loadedZones.values()].flatMap(({ view }) => [...view.nb.Logical_Router_Port]);
  return address !== null && ports.some((port) => isOnPortNetwork(port, address));
}

function runOvnTraceComparison(
  deployment: DeploymentState,
  found: TraceResult,
  options: TraceCommandOptions,
): Promise<OvnTraceComparison[]> {
  const { zones } = resolveDeploymentEndpoints(options, process.env);
  const findSbEndpoint = (name: string) => zones[deployment.getConfigIndex(name)]?.sb ?? null;
  return compareWithOvnTrace(found, { findSbEndpoint, timeout: toTimeoutMs(options.timeout) });
}

function parseServiceOptions({ tcp, udp }: TraceCommandOptions): TraceService | null {
  if (tcp !== undefined && udp !== undefined)
    throw new CommandError("--tcp and --udp are mutually exclusive");
  if (tcp !== undefined) return { protocol: "tcp", port: tcp };
  return udp === undefined ? null : { protocol: "udp", port: udp };
}
