import { countByState } from "#commands/shared/metrics/bounded-metrics";
import type { Exporter } from "#commands/shared/metrics/exporter";
import { TUNNEL_STATES } from "#core/model/gateways/tunnel-record";
import type { WatchedTunnel } from "#ping/watch/tunnel-state";
import type { TunnelWatcher } from "#ping/watch/tunnel-watcher";
import { WATCHER_STATES } from "#ping/watch/tunnel-watcher";

/** The name and help text of each metric of `gateway ping --watch`. */
export const PING_METRICS = {
  ovn_ic_tunnel_probes_sent_total: "Number of echo requests sent to a remote gateway, including retries.",
  ovn_ic_tunnel_probes_received_total: "Number of echo replies received from a remote gateway.",
  ovn_ic_tunnel_state: "1 for the state of the tunnel to an active remote gateway: up, down or unknown.",
  ovn_ic_tunnel_drops_large_packets:
    "1 if a tunnel is up, but is known to drop packets of the size of gateway_mtu.",
  ovn_ic_gateway_ping_state:
    "1 for the state of this gateway: probing, standby, or unknown if it cannot probe.",
} as const;

const TUNNEL_LABELS = ["gateway", "remote_az", "remote_gateway"] as const;

/** Creates the exporter of a watcher. A standby is ready, and so is a gateway whose tunnels are down. */
export function createPingExporter(watcher: TunnelWatcher): Exporter<keyof typeof PING_METRICS> {
  const sample = <T>(read: (tunnel: WatchedTunnel) => T) =>
    [...watcher.tunnels.values()].map((tunnel) => {
      const labels = {
        gateway: watcher.gateway.name,
        remote_az: tunnel.zone ?? "",
        remote_gateway: tunnel.remoteGateway,
      };
      return [labels, read(tunnel)] as const;
    });
  return {
    help: PING_METRICS,
    checkReadiness: () => (watcher.status.state === "unknown" ? watcher.status.reason : null),
    register(series) {
      series.counter("ovn_ic_tunnel_probes_sent_total", TUNNEL_LABELS, () => sample(({ sent }) => sent));
      series.counter("ovn_ic_tunnel_probes_received_total", TUNNEL_LABELS, () =>
        sample(({ received }) => received),
      );
      series.gauge("ovn_ic_tunnel_state", [...TUNNEL_LABELS, "state"], () =>
        sample(({ status }) => status.state).flatMap(([labels, current]) =>
          countByState(labels, TUNNEL_STATES, [{ state: current }]),
        ),
      );
      series.gauge("ovn_ic_tunnel_drops_large_packets", TUNNEL_LABELS, () =>
        sample(({ dropsLargePackets }) => Number(dropsLargePackets)),
      );
      series.gauge("ovn_ic_gateway_ping_state", ["gateway", "state"], () =>
        countByState({ gateway: watcher.gateway.name }, WATCHER_STATES, [watcher.status]),
      );
    },
  };
}
