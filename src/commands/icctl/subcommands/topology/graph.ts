// The graph from which the DOT and Mermaid output is rendered. Nodes are identified by generated IDs instead
// of by name, because the names are untrusted.

import type { Topology, TopologyPort, TransitDatapath } from "#analysis/topology/index";
import { describeActiveGateway, describeStandbyGateways, isPortBound } from "#analysis/topology/index";
import { describePortRouter } from "#analysis/topology/model";
import { toPrintable } from "#core/util/printable";

/** A router, or a port whose router is unknown. */
export interface GraphRouterNode {
  readonly id: string;
  readonly label: string;
}

export interface GraphZoneNode {
  readonly id: string;
  readonly label: string;
  readonly routers: readonly GraphRouterNode[];
}

export interface GraphTransitNode {
  readonly id: string;
  readonly label: string;
  readonly kind: TransitDatapath["kind"];
}

export interface GraphEdge {
  readonly from: string;
  readonly to: string;
  /** The lines of the label: the port's addresses and gateways. */
  readonly lines: readonly string[];
  /** Whether the port is bound to a gateway and can forward traffic. */
  readonly bound: boolean;
}

export interface RenderGraph {
  readonly zones: readonly GraphZoneNode[];
  readonly transits: readonly GraphTransitNode[];
  readonly edges: readonly GraphEdge[];
}

/** Maximum length of a label. Longer labels would distort the graph layout. */
const MAX_LABEL_LENGTH = 60;
/** Maximum length of a line in a port's label. It fits two standby gateways that are named by UUID. */
const MAX_PORT_LINE_LENGTH = 120;

export function buildRenderGraph({ zones, transits }: Topology): RenderGraph {
  const routers = new Map<string, GraphRouterNode & { readonly zone: string }>();
  const edges: GraphEdge[] = [];
  const nodes = transits.map(({ kind, name, ports }, i): GraphTransitNode => {
    const to = `t${i}`;
    for (const port of ports) {
      const key = JSON.stringify([port.zone, port.router ?? port.name]);
      const label = toPrintable(describePortRouter(port), MAX_LABEL_LENGTH);
      const node = routers.get(key) ?? { id: `r${routers.size}`, label, zone: port.zone };
      routers.set(key, node);
      edges.push({ from: node.id, to, lines: formatPortLabel(port), bound: isPortBound(port) });
    }
    return { id: to, label: toPrintable(name, MAX_LABEL_LENGTH), kind };
  });
  const all = [...routers.values()];
  return {
    zones: zones.map(({ name }, i) => ({
      id: `z${i}`,
      label: toPrintable(name, MAX_LABEL_LENGTH),
      routers: all.filter(({ zone }) => zone === name),
    })),
    transits: nodes,
    edges,
  };
}

function formatPortLabel(port: TopologyPort): string[] {
  const lines = [...port.addresses, describeActiveGateway(port), describeStandbyGateways(port)];
  return lines.map((line) => toPrintable(line, MAX_PORT_LINE_LENGTH));
}
