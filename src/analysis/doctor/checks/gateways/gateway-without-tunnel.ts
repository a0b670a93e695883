import { changeEncapIpFix, insertZoneName } from "#analysis/doctor/facts/gateways/gateways";
import { defineCheck } from "#analysis/doctor/model/check";
import { reportDiagnostics } from "#analysis/doctor/reporting/report-diagnostics";
import { createMissingGatewayId } from "#core/model/diagnostics/faults";
import { icGatewayRef } from "#core/model/index";
import { isUsableTunnelAddress } from "#deployment/gateways/tunnels";
import { findZoneByUuid } from "#deployment/ports/resolved-ports";

const reportRejections = reportDiagnostics({
  reasons: ["no-encap", "encap-type-unknown", "encap-ip-invalid"],
  formatMessage: insertZoneName,
  getKey: ({ reason, subject }) => [subject.name, reason],
  fix: ({ subject }, zone, deployment) => [changeEncapIpFix(deployment, zone, subject)],
});

export const gatewayWithoutTunnel = defineCheck({
  code: "IC0102",
  name: "gateway-without-tunnel",
  subject: "interconnection",
  severity: "error",
  title: "a gateway has no usable tunnel encapsulation",
  requires: ["icSb"],
  *findIn(zone, planned, deployment, check) {
    const { icSb } = zone.view;
    const published = [...icSb.Encap];
    for (const gateway of icSb.Gateway) {
      // Only the zone that publishes an address can change it, even if that zone is a peer.
      const owner = findZoneByUuid(deployment, gateway.availability_zone)?.name ?? zone.name;
      const encap = icSb.Encap.follow(gateway.encaps).find(({ ip }) => !isUsableTunnelAddress(ip, published));
      if (encap === undefined) continue;
      const row = icGatewayRef(gateway);
      yield {
        zone: owner,
        text: `other hosts cannot reach tunnel address ${encap.ip} of gateway ${gateway.name}`,
        rows: [row],
        key: [gateway.name, "encap-ip-invalid"],
        isShared: true,
        faults: [createMissingGatewayId(gateway.name)],
        fix: [changeEncapIpFix(deployment, zone, row)],
      };
    }
    // Of several findings with one key, only the first is kept. An address that the loop above has reported
    // is therefore not repeated, and only those that strict mode rejects are added.
    yield* reportRejections(zone, planned, deployment, check);
  },
});
