// Tests which zones are blamed for a failed tunnel, and that neither names nor times change the result.

import { expect, test } from "vitest";
import { listFindingZones } from "#analysis/doctor/model/doctor-finding";
import { diagnoseDeployment } from "#analysis/status/diagnose-deployment";
import { getShownState } from "#analysis/status/health";
import { computeStatus } from "#analysis/status/status";
import type { TunnelCause } from "#core/model/gateways/tunnel-record";
import { formatTunnelRecord, TUNNEL_RECORD_KEY } from "#core/model/gateways/tunnel-record";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { down, dropReplies, NOW, up } from "./cases/tunnels.ts";
import { buildTenantFixture } from "./tenant-fixture.ts";

const MINUTE_MS = 60_000;

interface Layout {
  build(): DeploymentFixture;
  /** The zone of each active gateway. */
  readonly zones: Readonly<Record<string, `az${number}`>>;
}

const TWO_ZONES: Layout = { build: () => buildTenantFixture(1), zones: { gw1: "az1", gw2: "az2" } };
const THREE_ZONES: Layout = {
  build: () => new DeploymentFixture(3),
  zones: { gw1: "az1", gw2: "az2", gw3: "az3" },
};
const TWO_AGAINST_ONE: Layout = {
  build: () => buildTenantFixture(2, [2]),
  zones: { gw1: "az1", gw2: "az2", gw3: "az1" },
};

/** A fault. The records follow from it. */
interface FaultRow {
  readonly name: string;
  readonly layout: Layout;
  /** The gateways that run a watcher. Default: all. */
  readonly watchers?: readonly string[];
  /** The gateways that reply to no probe, and whose last records show their tunnels as up. */
  readonly dead?: readonly string[];
  /** A zone whose gateways are dead, and whose databases cannot be read. */
  readonly withoutPower?: string;
  /** The other probes that get no reply, such as `gw1>gw2`. */
  readonly unanswered?: readonly string[];
  /** The cause that a gateway records. Default: `no-reply`. */
  readonly causes?: Readonly<Record<string, TunnelCause>>;
  /** The gateways whose BFD sessions with hypervisors are down. */
  readonly isolated?: readonly string[];
  /** Changes the configuration. */
  readonly mutate?: FixtureMutation;
  /** The zone that has the fault; null if the fault is between the zones, in several zones, or absent. */
  readonly faultAt: string | null;
  /** The zones that each IC0112 finding names. */
  readonly blamed: readonly string[];
}

const cut = (...pairs: string[]) => pairs.flatMap((pair) => [pair, pair.split(">").reverse().join(">")]);

const ROWS: readonly FaultRow[] = [
  { name: "two zones, no fault", layout: TWO_ZONES, faultAt: null, blamed: [] },
  {
    name: "two zones, a cut",
    layout: TWO_ZONES,
    unanswered: cut("gw1>gw2"),
    faultAt: null,
    blamed: ["az1 az2"],
  },
  {
    name: "two zones, a cut, one watcher",
    layout: TWO_ZONES,
    watchers: ["gw1"],
    unanswered: cut("gw1>gw2"),
    faultAt: null,
    blamed: ["az1 az2"],
  },
  { name: "two zones, a dead gateway", layout: TWO_ZONES, dead: ["gw2"], faultAt: "az2", blamed: ["az2"] },
  {
    name: "two zones, a dead gateway without a watcher",
    layout: TWO_ZONES,
    watchers: ["gw1"],
    dead: ["gw2"],
    faultAt: "az2",
    blamed: ["az1 az2"],
  },
  {
    name: "two zones, a dead gateway that makes the other record a cause",
    layout: TWO_ZONES,
    dead: ["gw2"],
    causes: { gw1: "no-ipsec-association" },
    faultAt: "az2",
    blamed: ["az2"],
  },
  {
    name: "two zones, one without power",
    layout: TWO_ZONES,
    withoutPower: "az2",
    causes: { gw1: "no-route" },
    faultAt: "az2",
    blamed: ["az2"],
  },
  {
    name: "two zones, a cause at one end",
    layout: TWO_ZONES,
    unanswered: cut("gw1>gw2"),
    causes: { gw2: "encap-ip-not-local" },
    faultAt: "az2",
    blamed: ["az2"],
  },
  {
    name: "two zones, a cause at both ends",
    layout: TWO_ZONES,
    unanswered: cut("gw1>gw2"),
    causes: { gw1: "no-route", gw2: "no-route" },
    faultAt: null,
    blamed: ["az1 az2"],
  },
  {
    name: "two zones, a gateway without its underlay",
    layout: TWO_ZONES,
    unanswered: cut("gw1>gw2"),
    isolated: ["gw2"],
    causes: { gw1: "no-ipsec-association" },
    faultAt: "az2",
    blamed: ["az2"],
  },
  {
    name: "two zones, both without their underlay",
    layout: TWO_ZONES,
    unanswered: cut("gw1>gw2"),
    isolated: ["gw1", "gw2"],
    faultAt: null,
    blamed: ["az1 az2"],
  },
  {
    name: "two zones, a dropped probe",
    layout: TWO_ZONES,
    mutate: dropReplies(),
    unanswered: ["gw1>gw2"],
    faultAt: null,
    blamed: [],
  },
  {
    name: "two zones, a dropped probe, one watcher",
    layout: TWO_ZONES,
    mutate: dropReplies(),
    watchers: ["gw1"],
    unanswered: ["gw1>gw2"],
    faultAt: null,
    blamed: [],
  },
  {
    name: "two zones, a dropped probe and a cut",
    layout: TWO_ZONES,
    mutate: dropReplies(),
    unanswered: cut("gw1>gw2"),
    faultAt: null,
    blamed: ["az1 az2"],
  },
  {
    name: "two zones, a dropped probe whose sender is dead",
    layout: TWO_ZONES,
    mutate: dropReplies(),
    dead: ["gw1"],
    faultAt: "az1",
    blamed: ["az1"],
  },
  {
    name: "two zones, a dropped probe whose receiver is dead, which no probe can show",
    layout: TWO_ZONES,
    mutate: dropReplies(),
    dead: ["gw2"],
    faultAt: "az2",
    blamed: [],
  },
  {
    name: "two zones, a dropped probe whose receiver is without power",
    layout: TWO_ZONES,
    mutate: dropReplies(),
    withoutPower: "az2",
    faultAt: "az2",
    blamed: ["az2"],
  },
  {
    name: "two against one, a firewall in front of the two",
    layout: TWO_AGAINST_ONE,
    unanswered: cut("gw1>gw2", "gw3>gw2"),
    faultAt: "az1",
    blamed: ["az1 az2"],
  },
  {
    name: "two against one, the one is dead",
    layout: TWO_AGAINST_ONE,
    dead: ["gw2"],
    faultAt: "az2",
    blamed: ["az2"],
  },
  {
    name: "two against one, one of the two is dead",
    layout: TWO_AGAINST_ONE,
    dead: ["gw3"],
    faultAt: "az1",
    blamed: ["az1"],
  },
  {
    name: "two against one, the two are without power",
    layout: TWO_AGAINST_ONE,
    withoutPower: "az1",
    faultAt: "az1",
    blamed: ["az1", "az1"],
  },
  {
    name: "three zones, a cut",
    layout: THREE_ZONES,
    unanswered: cut("gw2>gw3"),
    faultAt: null,
    blamed: ["az2 az3"],
  },
  {
    name: "three zones, a firewall in front of one",
    layout: THREE_ZONES,
    unanswered: cut("gw1>gw3", "gw2>gw3"),
    faultAt: "az3",
    blamed: ["az3"],
  },
  {
    name: "three zones, all tunnels cut",
    layout: THREE_ZONES,
    unanswered: cut("gw1>gw2", "gw1>gw3", "gw2>gw3"),
    faultAt: null,
    blamed: ["az1 az2 az3"],
  },
  {
    name: "three zones, a dead gateway",
    layout: THREE_ZONES,
    dead: ["gw3"],
    faultAt: "az3",
    blamed: ["az3"],
  },
  {
    name: "three zones, a dead gateway without a watcher",
    layout: THREE_ZONES,
    watchers: ["gw1", "gw2"],
    dead: ["gw3"],
    faultAt: "az3",
    blamed: ["az3"],
  },
  {
    name: "three zones, a dead gateway, one other watcher",
    layout: THREE_ZONES,
    watchers: ["gw1", "gw3"],
    dead: ["gw3"],
    faultAt: "az3",
    blamed: ["az3"],
  },
  {
    name: "three zones, two dead gateways",
    layout: THREE_ZONES,
    dead: ["gw2", "gw3"],
    faultAt: null,
    blamed: ["az2", "az3"],
  },
  {
    name: "three zones, one without power",
    layout: THREE_ZONES,
    withoutPower: "az3",
    faultAt: "az3",
    blamed: ["az3"],
  },
];

interface Variation {
  readonly isReversed?: true;
  /** The gateway whose clock is five minutes behind. */
  readonly slowClock?: string;
  /** The time since the fault began. The live watchers have just renewed their records. */
  readonly elapsedMs?: number;
}

function buildDumps(row: FaultRow, { slowClock, elapsedMs = 0 }: Variation): DeploymentDumps {
  const { zones } = row.layout;
  const fixture = row.layout.build();
  row.mutate?.(fixture);
  const isDead = (gateway: string) => row.dead?.includes(gateway) || zones[gateway] === row.withoutPower;
  for (const [name, zone] of Object.entries(zones)) {
    if (row.watchers?.includes(name) === false) continue;
    const now = NOW - (name === slowClock ? 5 * MINUTE_MS : 0);
    const failedAt = now - elapsedMs;
    const tunnels = Object.keys(zones)
      .filter((other) => zones[other] !== zone)
      .map((other) =>
        !isDead(name) && (isDead(other) || row.unanswered?.includes(`${name}>${other}`))
          ? { ...down(other, row.causes?.[name]), since: failedAt }
          : up(other, failedAt - 2 * MINUTE_MS),
      );
    const bfd = { sessions: 1, up: row.isolated?.includes(name) ? 0 : 1 };
    const text = formatTunnelRecord({ time: isDead(name) ? failedAt - MINUTE_MS : now, tunnels, bfd });
    fixture.add(`${zone}.sb`, "Chassis_Private", { name, external_ids: { [TUNNEL_RECORD_KEY]: text } });
  }
  if (row.withoutPower) fixture.liveness.delete(row.withoutPower);
  const { dumps } = fixture;
  const fail = (database: "nb" | "sb") => ({
    database,
    remote: "tcp:192.0.2.1:6641",
    kind: "unreachable" as const,
    reason: "timeout",
  });
  return {
    ...dumps,
    zones: dumps.zones.map((zone) =>
      zone.name === row.withoutPower ? { ...zone, nb: fail("nb"), sb: fail("sb") } : zone,
    ),
  };
}

/** Reverses the order of the names of zones and gateways. A second call restores them. */
function reverseNames<T>(value: T): T {
  const reverse = (_: string, prefix: string, n: string) => `${prefix}${10 - Number(n)}`;
  return JSON.parse(JSON.stringify(value).replace(/\b(az|gw)(\d)\b/g, reverse));
}

/** Returns the results with the original names, in an order that does not depend on them. */
function evaluate(row: FaultRow, variation: Variation) {
  const rename = <T>(value: T) => (variation.isReversed ? reverseNames(value) : value);
  const sort = (texts: readonly string[]) => rename(texts).toSorted();
  const deployment = new DeploymentState(rename(buildDumps(row, variation)));
  const { state, zones, paths } = computeStatus(deployment);
  const findings = diagnoseDeployment(deployment).findings.filter(({ code }) => code === "IC0112");
  return {
    state,
    paths,
    zones: sort(zones.map((zone) => `${zone.zone} ${getShownState(zone)}`)),
    blamed: findings.map((finding) => sort(listFindingZones(finding)).join(" ")).sort(),
    fixes: sort(findings.flatMap(({ fix }) => fix.map(({ zone, argv }) => `${zone}: ${argv.join(" ")}`))),
  };
}

test.each(ROWS)("$name: blames $blamed, whatever the names and times", (row) => {
  const result = evaluate(row, {});
  expect(result).toMatchObject({ blamed: row.blamed, state: row.blamed.length > 0 ? "failed" : "healthy" });
  const failed = result.zones.filter((zone) => zone.endsWith(" failed")).map((zone) => zone.split(" ")[0]);
  expect(failed).toEqual([...new Set(row.blamed.flatMap((zones) => zones.split(" ")))]);
  if (failed.length === 1) expect(failed).toEqual([row.faultAt]);

  const variations: Variation[] = [
    { isReversed: true },
    { elapsedMs: 15 * MINUTE_MS },
    ...Object.keys(row.layout.zones).map((slowClock) => ({ slowClock })),
  ];
  for (const variation of variations)
    expect(evaluate(row, variation), JSON.stringify(variation)).toEqual(result);
});
