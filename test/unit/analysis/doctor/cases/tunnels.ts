/** The test cases of the checks that read the gateways' records. */

import type { RecordedTunnel, TunnelCause, TunnelRecord } from "#core/model/gateways/tunnel-record";
import { formatTunnelRecord, TUNNEL_RECORD_KEY } from "#core/model/gateways/tunnel-record";
import { DUMP_TIME } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { combine } from "#test/harness/analysis/fixture-mutations";
import { getTenantNames } from "../tenant-fixture.ts";
import type { CheckCase } from "./mutations.ts";

export const NOW = Date.parse(DUMP_TIME);

export function up(gateway: string, since = NOW - 60_000): RecordedTunnel {
  return { gateway, state: "up", since, dropsLargePackets: false, cause: null };
}

export function down(gateway: string, cause: TunnelCause = "no-reply"): RecordedTunnel {
  return { ...up(gateway, NOW - 10_000), state: "down", cause };
}

/** Writes the record of a gateway. gw2 is in az2, and any other gateway is in az1. */
export function record(
  name: string,
  tunnels: readonly RecordedTunnel[],
  changes: Partial<TunnelRecord> = {},
): FixtureMutation {
  const text = formatTunnelRecord({ time: NOW, tunnels, bfd: { sessions: 0, up: 0 }, ...changes });
  const row = { name, external_ids: { [TUNNEL_RECORD_KEY]: text } };
  return (fixture) => fixture.add(name === "gw2" ? "az2.sb" : "az1.sb", "Chassis_Private", row);
}

/** Adds a policy to a tenant's router in az2. */
export function dropByPolicy(match: string, tenant = 1): FixtureMutation {
  const _uuid = `policy${tenant}`;
  return (fixture) =>
    fixture
      .add("az2.nb", "Logical_Router_Policy", { _uuid, priority: 1, action: "drop", match })
      .set("az2.nb", "Logical_Router", getTenantNames(tenant, 2).router, { policies: [_uuid] });
}

/** Drops the ICMP packets from a tenant's transit address in az2: its replies, but not the probes that gw2 injects. */
export function dropReplies(tenant = 1): FixtureMutation {
  return dropByPolicy("icmp4 && ip4.src == 169.254.100.2", tenant);
}

export const TUNNEL_CASES: readonly CheckCase[] = [
  {
    code: "IC0112",
    mutate: record("gw2", [down("gw1", "no-route")]),
    findings: ["IC0112 error"],
    fix: ["az2: ip route show table all"],
    nearMiss: record("gw2", [up("gw1")]),
  },
  {
    code: "IC0113",
    mutate: record("gw1", [{ ...up("gw2"), dropsLargePackets: true }]),
    findings: ["IC0113 warning"],
    fix: ["az1: ovn-icctl gateway ping", "az2: ovn-icctl gateway ping"],
    nearMiss: record("gw1", [up("gw2")]),
  },
  {
    code: "IC0114",
    mutate: record("gw1", [up("gw2")], { bfd: { sessions: 2, up: 0 } }),
    findings: ["IC0114 error"],
    fix: ["az1: ovn-icctl gateway ping"],
    nearMiss: record("gw1", [up("gw2")], { bfd: { sessions: 2, up: 1 } }),
  },
  {
    code: "IC0115",
    mutate: combine(record("gw1", [down("gw2")]), record("gw2", [up("gw1")]), dropReplies()),
    findings: ["IC0115 warning"],
    fix: ["az2: ovn-icctl gateway ping"],
    nearMiss: combine(record("gw1", [up("gw2")]), record("gw2", [up("gw1")])),
  },
];
