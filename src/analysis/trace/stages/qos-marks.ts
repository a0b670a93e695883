import { evaluateMatch } from "#analysis/routing/match-expression";
import { buildPortContext } from "#analysis/routing/packet";
import type { ZoneView } from "#core/model/index";
import { memoizePerPass } from "#core/model/index";
import type { LogicalSwitch, QoS } from "#core/schema/nb";
import type { TraceState } from "../state/trace-state.ts";
import { updateTrace } from "../state/trace-state.ts";

/** Lists the QoS rules of a switch that set `pkt.mark`. */
export const listQosMarks = memoizePerPass(({ nb }: ZoneView, ls: LogicalSwitch) =>
  nb.QoS.follow(ls.qos_rules).filter(({ action }) => Number(action.get("mark")) > 0),
);

/** Marks the packet if a QoS rule may mark any packet of a port. An empty `port` stands for any host. */
export function applyQosMarks(trace: TraceState, ls: LogicalSwitch, side: QoS["direction"], port: string) {
  const { view } = trace.zone;
  const rule = listQosMarks(view, ls).find(({ direction, match }) => {
    const ports = port === "" ? {} : { [side === "to-lport" ? "outport" : "inport"]: port };
    return direction === side && evaluateMatch(match, buildPortContext(view, ports)) !== false;
  });
  if (rule === undefined) return trace;
  const row = { database: "nb", table: "QoS", uuid: rule._uuid, name: rule.match } as const;
  return updateTrace(trace, { mark: { rule: row, kind: "own" } });
}
