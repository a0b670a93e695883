/**
 * The evidence that a peer's controller can respond to a probe. Since OVN 24.03, an acknowledged `nb_ic_cfg` is that
 * evidence. With older schemas, a response leaves no trace, so the probe records it in IC-NB.
 */
import { createCommentOperation } from "#core/connection/transaction-comment";
import { requestsGracePeriod } from "#core/model/index";
import type { LeaderClient } from "./leader-client.ts";

interface PeerContext {
  readonly zone: string | null;
  readonly icNb: LeaderClient<"icNb">;
  readonly icSb: LeaderClient<"icSb">;
}

interface PeerHistory {
  readonly runsFromCron: boolean;
  readonly hasResponded: boolean;
  /** The key of the record in `IC_NB_Global.external_ids`. It has the zone's UUID, because a name can be reused. */
  readonly key: string;
}

/** Returns null if the zone is not registered. @throws LeaderError if an IC database cannot be read */
export async function readPeerHistory({ zone, icNb, icSb }: PeerContext): Promise<PeerHistory | null> {
  const [[row], [global]] = await Promise.all([
    icSb.run((client) =>
      client.select("Availability_Zone", { where: [["name", "==", zone ?? ""]], ...icSb.limits }),
    ),
    icNb.run((client) => client.select("IC_NB_Global", icNb.limits)),
  ]);
  if (row === undefined) return null;
  const gateways = await icSb.run((client) =>
    client.select("Gateway", { where: [["availability_zone", "==", row._uuid]], ...icSb.limits }),
  );
  const key = `interconn-responder-${row._uuid}`;
  return {
    runsFromCron: requestsGracePeriod(gateways),
    hasResponded: row.nb_ic_cfg > 0 || global?.external_ids.has(key) === true,
    key,
  };
}

/**
 * Records that a peer's controller has responded. A rejected write is ignored, because a client without write access
 * can still probe.
 *
 * @throws LeaderError if an IC database cannot be reached
 */
export async function recordPeerResponse(context: PeerContext): Promise<void> {
  const { zone, icNb } = context;
  const history = await readPeerHistory(context);
  if (history === null || history.hasResponded || history.runsFromCron) return;
  const mutations = [["external_ids", "insert", ["map", [[history.key, zone]]]]];
  const mutate = { op: "mutate", table: "IC_NB_Global", where: [], mutations };
  await icNb.run(({ session, database }) =>
    session.request("transact", [database, mutate, createCommentOperation()], icNb.limits),
  );
}
