import { evaluateMatch } from "#analysis/routing/match-expression";
import { buildPortContext } from "#analysis/routing/packet";
import type { ZoneView } from "#core/model/index";
import { memoizePerPass } from "#core/model/index";
import type { RuleDirection } from "#core/model/tables/enumerations";
import { getRuleDirection, setsQosMark } from "#core/model/tables/enumerations";
import type { LogicalSwitch } from "#core/schema/nb";
import type { TraceState } from "../state/trace-state.ts";
import { updateTrace } from "../state/trace-state.ts";

/** Lists the QoS rules of a switch that set `pkt.mark`. */
export const listQosMarks = memoizePerPass(({ nb }: ZoneView, ls: LogicalSwitch) =>
  nb.QoS.follow(ls.qos_rules).filter(setsQosMark),
);

/** Marks the packet if a QoS rule may mark any packet of a port. An empty `port` stands for any host. */
export function applyQosMarks(trace: TraceState, ls: LogicalSwitch, side: RuleDirection, port: string) {
  const { view } = trace.zone;
  const rule = listQosMarks(view, ls).find((qos) => {
    const ports = port === "" ? {} : { [side === "to-lport" ? "outport" : "inport"]: port };
    return (
      getRuleDirection(qos) === side && evaluateMatch(qos.match, buildPortContext(view, ports)) !== false
    );
  });
  if (rule === undefined) return trace;
  const row = { database: "nb", table: "QoS", uuid: rule._uuid, name: rule.match } as const;
  return updateTrace(trace, { mark: { rule: row, kind: "own" } });
}
