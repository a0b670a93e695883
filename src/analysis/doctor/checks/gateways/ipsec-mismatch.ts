import { defineCheck } from "#analysis/doctor/model/check";
import { nbctlFix } from "#analysis/fixes/fixes";
import { setColumn } from "#analysis/fixes/nb-writes";
import { nbGlobalRef } from "#core/model/index";
import { formatNameList } from "#core/util/summarize-names";
import { listIpsecMismatches } from "#deployment/gateways/ipsec";
import { usesIpsec } from "#deployment/gateways/tunnels";
import { listConnectedZones } from "#deployment/ports/resolved-ports";
import { isLoaded } from "#deployment/state/deployment-state";

/** Reports each pair of zones separately, so that a change that connects another such pair has a new finding. */
export const ipsecMismatch = defineCheck({
  code: "IC0109",
  name: "ipsec-mismatch",
  subject: "interconnection",
  severity: "error",
  title: "only one of two connected zones uses IPsec",
  requires: ["icSb"],
  *findIn(zone, _planned, deployment) {
    const { name, view } = zone;
    const ipsec = usesIpsec(view);
    const peers = listConnectedZones(deployment, name);
    const condition = ipsec
      ? `the tunnels of ${name} need no encryption`
      : `every chassis of ${name} runs ovs-monitor-ipsec and has a certificate`;
    for (const { peer, text } of listIpsecMismatches(deployment, zone, peers))
      yield {
        zone: name,
        text: `${text}: traffic between them is lost or unencrypted`,
        rows: [view, peer.view].map(nbGlobalRef),
        key: [peer.name],
        fix: [{ ...nbctlFix(name, [setColumn("NB_Global", ".", "ipsec", String(!ipsec))]), condition }],
      };
    const unread = peers.filter((peer) => !isLoaded(peer)).map(({ name }) => name);
    if (ipsec && unread.length > 0)
      yield {
        zone: name,
        severity: "note",
        text: `zone ${name} uses IPsec, and the setting is unknown in ${formatNameList(unread)}: NB or SB was not read`,
        rows: [nbGlobalRef(view)],
        fix: [],
      };
  },
});
