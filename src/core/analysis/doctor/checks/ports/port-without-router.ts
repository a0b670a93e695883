import { defineDiagnosticCheck } from "#core/analysis/doctor/framework/diagnostic-check";
import { nbctlFix, quoteCtlValue } from "#core/analysis/fixes/fixes";
import type { LoadedZone } from "#core/deployment/state/fleet-state";
import type { Diagnostic } from "#core/model/index";
import type { Fix } from "#core/util/problem";

export const portWithoutRouter = defineDiagnosticCheck({
  code: "IC0401",
  name: "port-without-router",
  severity: "error",
  title: "a transit switch port is not connected to a router",
  reasons: ["no-router-port", "router-port-missing"],
  fix: setRouterPortFixes,
});

/**
 * Suggests a command that connects the switch port to a router port. If exactly one router port is
 * unconnected, the command names that port. Otherwise it contains a placeholder.
 */
function setRouterPortFixes({ subject }: Diagnostic, { name, view }: LoadedZone): Fix[] {
  const isFree = (port: string) => !view.nbIndexes.switchPortByRouterPort.has(port);
  const [free, ...others] = [...view.nb.Logical_Router_Port].filter(
    (port) => port.peer === null && isFree(port.name),
  );
  const sure = free !== undefined && others.length === 0 ? free.name : undefined;
  const argv = [
    "set",
    "Logical_Switch_Port",
    subject.name,
    `options:router-port=${quoteCtlValue(sure ?? "ROUTER_PORT")}`,
  ];
  return [nbctlFix(name, argv, sure === undefined ? { placeholders: ["ROUTER_PORT"] } : {})];
}
