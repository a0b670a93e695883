import { describe, expect, it } from "vitest";
import { formatPingReport } from "#commands/icctl/subcommands/gateway/ping-format";
import { PLAIN_PALETTE } from "#commands/shared/colors";
import { diagnosePing } from "#ping/diagnose";
import type { TunnelHostState } from "#ping/host-state";
import type { TunnelPort } from "#ping/local-gateway";
import type { PingMeasurement } from "#ping/measure";
import type { EchoExchange } from "#ping/path-mtu";
import { measureAnsweredSizes, measurePathMtus } from "#ping/path-mtu";
import type { EchoPath } from "#ping/pipeline";
import { buildPingReport } from "#ping/report";
import type { ActiveTransitPort, PingTarget } from "#ping/targets";
import { listUntestedZones } from "#ping/targets";

const LOCAL = {
  transitSwitch: "ts1",
  switchKey: 0xff0001,
  publishedGateway: "gw1",
  routerPort: { logical_port: "lr1-ts1" },
  switchPort: { logical_port: "ts1-az1" },
} as ActiveTransitPort;
const ENDPOINT = { mac: "0a:00:00:00:00:01", address: { family: 4, words: [1] } } as const;
const PATH: EchoPath = {
  port: LOCAL,
  remoteKey: 2,
  source: ENDPOINT,
  destination: ENDPOINT,
  tunnels: [],
  isTracked: false,
};
const TUNNEL: TunnelPort = {
  name: "ovn-gw2-0",
  chassis: "gw2",
  type: "geneve",
  localIp: "192.0.2.1",
  remoteIp: "192.0.2.2",
  hasFixedSource: false,
  ipsec: false,
  udpPort: 6081,
  ofport: 1,
  error: null,
  bfd: null,
};
const TARGET: PingTarget = {
  local: LOCAL,
  remotePort: "ts1-az2",
  zone: "az2",
  isInSb: true,
  gateway: "gw2",
  addresses: PATH,
};

function buildReport(...changes: (Partial<PingMeasurement> & { host?: TunnelHostState })[]) {
  return buildPingReport(
    {
      gateway: { name: "gw1", hasFlowBasedTunnels: false, tunnels: [] },
      untestedZones: ["az3"],
      hostAddresses: ["192.0.2.1"],
      hostStates: new Map(changes.flatMap(({ tunnel, host }) => (host ? [[tunnel ?? TUNNEL, host]] : []))),
      measurements: changes.map((change) => ({
        target: TARGET,
        tunnel: TUNNEL,
        sent: 5,
        received: 5,
        ...change,
      })),
    },
    { sessions: 0, up: 0 },
  );
}

/** Simulates a path with an MTU. The packet with the index `lost` is also dropped. */
function simulatePath(mtu: number, lost = -1): EchoExchange {
  let index = 0;
  return async (sizes) =>
    new Map(
      [...sizes].map(([path, list]) => [path, list.filter((size) => index++ !== lost && size <= mtu).length]),
    );
}

describe("measurePathMtus", () => {
  it.each([84, 85, 1342, 1442, 8942, 9215, 9216])("finds an MTU of %i", async (mtu) => {
    expect((await measurePathMtus([PATH], simulatePath(mtu))).get(PATH)).toBe(mtu);
  });

  it("never returns a wrong MTU if one packet is lost", async () => {
    for (let lost = 0; lost < 70; lost++)
      expect([1442, undefined]).toContain(
        (await measurePathMtus([PATH], simulatePath(1442, lost))).get(PATH),
      );
  });
});

describe("measureAnsweredSizes", () => {
  it.each([
    [1300, 1300],
    [1300, 1301],
    [1300, 1442],
    [1300, 9216],
    [9216, 9216],
  ])("with an MTU of %i and ICMP errors up to %i bytes, finds the latter", async (mtu, limit) => {
    expect((await measureAnsweredSizes(new Map([[PATH, mtu]]), simulatePath(limit))).get(PATH)).toBe(limit);
  });

  it("never returns a wrong size if one packet is lost", async () => {
    for (let lost = 0; lost < 70; lost++)
      expect([1442, undefined]).toContain(
        (await measureAnsweredSizes(new Map([[PATH, 1300]]), simulatePath(1442, lost))).get(PATH),
      );
  });
});

describe("listUntestedZones", () => {
  it("lists a zone that is attached only to a transit router, but not the local zone", () => {
    const ports = new Map([
      ["ts1-az1", { transitSwitch: "ts1", zone: "az1", gateway: "gw1" }],
      ["tr1-az3", { transitSwitch: "tr1", zone: "az3", gateway: "gw3" }],
    ]);
    expect(listUntestedZones({ zones: ["az1", "az2", "az3"], ports }, [TARGET])).toEqual(["az3"]);
  });
});

const CONTEXT = {
  gateway: { name: "gw1", hasFlowBasedTunnels: false, tunnels: [] },
  untestedZones: [],
  hostAddresses: ["192.0.2.1"],
  hostStates: new Map(),
  measurements: [{ target: TARGET, tunnel: TUNNEL, sent: 5, received: 5 }],
};

describe("diagnosePing", () => {
  it.each([
    ["no-reply", "192.0.2.1", "192.0.2.1", "present"],
    ["no-route", "192.0.2.1", null, "absent"],
    ["wrong-source-address", "192.0.2.1", "192.0.2.7", "absent"],
    ["encap-ip-not-local", "192.0.2.7", "192.0.2.7", "absent"],
    ["no-ipsec-association", "192.0.2.1", "192.0.2.1", "absent"],
  ] as const)(
    "finds %s with host address %s, source %s and association %s",
    (cause, address, source, state) => {
      const host: TunnelHostState = {
        route: source === null ? { state: "absent" } : { state: "present", source },
        securityAssociation: { state },
      };
      const context = {
        ...CONTEXT,
        hostAddresses: [address],
        hostStates: new Map([[TUNNEL, host]]),
        measurements: [],
      };
      expect(diagnosePing({ target: TARGET, tunnel: TUNNEL, sent: 5, received: 0 }, context).cause).toBe(
        cause,
      );
    },
  );
});

it.each([
  ["remote", { received: 0 }, true],
  ["local", { received: 0 }, false],
  ["local", { received: 5, dropsReplies: true }, true],
] as const)("on a /31 whose lower end is %s, %j names the subnet: %s", (lowerEnd, result, isNamed) => {
  const target = { ...TARGET, addresses: TARGET.addresses && { ...TARGET.addresses, lowerEnd } };
  const { hints } = diagnosePing(
    { target, tunnel: TUNNEL, sent: 5, ...result },
    { ...CONTEXT, measurements: [] },
  );
  expect(["/31", "UDP port"].map((word) => hints.join().includes(word))).toEqual([isNamed, !isNamed]);
});

describe("buildPingReport", () => {
  it.each([
    [0, 2, "failed", /^Gateway gw1 has failed: .*gateway drain gw1.*The path from gw1 is healthy/s],
    [1, 2, "healthy", /^The path from gw1 is healthy/],
  ])("with %i of %i BFD sessions with hypervisors up, is %s", (up, sessions, verdict, text) => {
    const report = buildPingReport(CONTEXT, { sessions, up });
    expect(report.verdict).toBe(verdict);
    expect(formatPingReport(report, PLAIN_PALETTE)).toMatch(text);
  });

  it("lists each unused address of a tested gateway once, and stays healthy", () => {
    const unused = { ...TUNNEL, remoteIp: "192.0.2.102" };
    const tunnels = [
      ...[TUNNEL, unused].flatMap((tunnel) => [tunnel, { ...tunnel, localIp: "192.0.2.101" }]),
      { ...TUNNEL, chassis: "hv1", remoteIp: "192.0.2.11" },
    ];
    const context = { ...CONTEXT, gateway: { ...CONTEXT.gateway, tunnels } };
    const report = buildPingReport(context, { sessions: 0, up: 0 });
    expect(report.verdict).toBe("healthy");
    expect(report.untestedAddresses).toEqual([{ chassis: "gw2", remoteIp: "192.0.2.102" }]);
    expect(formatPingReport(report, PLAIN_PALETTE)).toContain("192.0.2.102");
  });

  const unsent = { sent: 0, received: null };

  it.each<[string, Partial<PingMeasurement>, string, string]>([
    [
      "a port missing from SB",
      { ...unsent, target: { ...TARGET, isInSb: false } },
      "failed",
      "not in this zone's SB",
    ],
    ["an unbound port", { ...unsent, target: { ...TARGET, gateway: null } }, "failed", "not bound"],
    [
      "an interface error",
      { ...unsent, tunnel: { ...TUNNEL, ofport: null, error: "File exists" } },
      "failed",
      "File exists",
    ],
    [
      "no common subnet",
      { ...unsent, target: { ...TARGET, addresses: null } },
      "unknown",
      "no common subnet",
    ],
    ["replies that the gateway drops", { dropsReplies: true }, "failed", "drops the replies"],
    ["a zone without a target", {}, "healthy", "Not tested: zone az3"],
    ["a removed flow", { received: null }, "unknown", "cannot count"],
    [
      "a large key with VXLAN",
      { received: 0, tunnel: { ...TUNNEL, type: "vxlan" } },
      "failed",
      "too large for VXLAN",
    ],
    [
      "an inconclusive MTU",
      { mtu: { path: null, answered: null }, gatewayMtu: 1442 },
      "unknown",
      "cannot measure",
    ],
    [
      "a small MTU without gateway_mtu",
      { mtu: { path: 1441, answered: 1441 }, gatewayMtu: null },
      "degraded",
      "gateway_mtu=1441",
    ],
    [
      "the usual MTU without gateway_mtu",
      { mtu: { path: 1442, answered: 1442 }, gatewayMtu: null },
      "healthy",
      "gateway_mtu=1442",
    ],
    [
      "a small MTU with ICMP errors up to the usual MTU",
      { mtu: { path: 1300, answered: 1442 }, gatewayMtu: null },
      "healthy",
      "path MTU discovery finds 1300 bytes",
    ],
    [
      "ICMP errors that stop below the usual MTU",
      { mtu: { path: 1300, answered: 1342 }, gatewayMtu: null },
      "degraded",
      "packets larger than 1342 bytes are dropped",
    ],
    [
      "a small MTU with inconsistent ICMP errors",
      { mtu: { path: 1300, answered: null }, gatewayMtu: null },
      "unknown",
      "cannot measure",
    ],
    [
      "an MTU equal to gateway_mtu",
      { mtu: { path: 1342, answered: 1342 }, gatewayMtu: 1342 },
      "healthy",
      "1342",
    ],
    [
      "the usual MTU of an IPsec tunnel",
      { tunnel: { ...TUNNEL, ipsec: true }, mtu: { path: 1408, answered: 1408 }, gatewayMtu: null },
      "healthy",
      "192.0.2.2  configured",
    ],
  ])("diagnoses %s", (_, change, verdict, text) => {
    const report = buildReport(change);
    expect(report.verdict).toBe(verdict);
    expect(formatPingReport(report, PLAIN_PALETTE)).toContain(text);
  });

  it("does not blame the route's source address behind NAT", () => {
    const [path] = buildReport({
      received: 0,
      tunnel: { ...TUNNEL, localIp: "203.0.113.1" },
      host: {
        route: { state: "present", source: "192.0.2.1" },
        securityAssociation: { state: "not-configured" },
      },
    }).paths;
    expect(path?.hints.join()).toContain("UDP port 6081");
    expect(path?.hints.join()).not.toContain("ovn-set-local-ip");
  });

  it.each<[TunnelHostState["securityAssociation"], string, string]>([
    [{ state: "absent" }, "association missing", "both zones enable IPsec"],
    [{ state: "present" }, "association established", "ESP and UDP ports"],
    [{ state: "unknown", reason: "timed out" }, "association unknown: timed out", "ESP and UDP ports"],
    [{ state: "unsupported" }, "not supported by the userspace datapath", "6081"],
  ])("explains no reply with the security association %j", (securityAssociation, reason, hint) => {
    const host = { route: { state: "present", source: "192.0.2.1" }, securityAssociation } as const;
    const [path] = buildReport({ received: 0, tunnel: { ...TUNNEL, ipsec: true }, host }).paths;
    expect(path?.reason).toContain(reason);
    expect(path?.hints[0]).toContain(hint);
  });

  it("suggests the smallest MTU of all paths from a port", () => {
    const { paths } = buildReport(
      { mtu: { path: 1400, answered: 1400 }, gatewayMtu: 1442 },
      { mtu: { path: 1300, answered: 1300 }, gatewayMtu: 1442 },
    );
    for (const { hints } of paths) expect(hints[0]).toContain("gateway_mtu=1300");
  });

  const withRemoteMtu = (gatewayMtu: number | null, manifest?: string): PingTarget => ({
    ...TARGET,
    remoteRouterPort: { name: "lr2-ts1", manifest, gatewayMtu },
  });

  it.each<[number | null, number | null | undefined, number, string, string[]]>([
    [null, null, 1342, "degraded", ["lr1-ts1", "lr2-ts1"]],
    [null, undefined, 1342, "degraded", ["lr1-ts1", "<PORT>"]],
    [1342, null, 1342, "degraded", ["lr2-ts1"]],
    [1342, 1442, 1342, "degraded", ["lr2-ts1"]],
    [1442, 1300, 1342, "degraded", ["lr1-ts1"]],
    [1342, 1342, 1342, "healthy", []],
    [1342, undefined, 1342, "healthy", []],
    [1300, null, 1442, "healthy", []],
  ])(
    "with gateway_mtu %s here and %s at the far end, a path of %i bytes is %s, and its fix sets %j",
    (gatewayMtu, remote, limit, verdict, ports) => {
      const target = remote === undefined ? TARGET : withRemoteMtu(remote);
      const [path] = buildReport({ target, gatewayMtu, mtu: { path: limit, answered: limit } }).paths;
      const command = new RegExp(`Logical_Router_Port (\\S+) options:gateway_mtu=${limit}`);
      expect([path?.verdict, path?.hints.flatMap((hint) => command.exec(hint)?.[1] ?? [])]).toEqual([
        verdict,
        ports,
      ]);
      expect(path?.reason?.includes("lr2-ts1") ?? false).toBe(ports.includes("lr2-ts1"));
    },
  );

  it("suggests no value for an unread remote port whose ICMP errors show a smaller one", () => {
    const [path] = buildReport({ gatewayMtu: null, mtu: { path: 1300, answered: 1342 } }).paths;
    const ports = path?.hints.flatMap((hint) => /Logical_Router_Port (\S+)/.exec(hint)?.[1] ?? []);
    expect(ports).toEqual(["lr1-ts1"]);
  });

  it("names the manifest of each end instead of a command that apply would undo", () => {
    const target = { ...withRemoteMtu(null, "blue"), localManifest: "red" };
    const [path] = buildReport({ target, gatewayMtu: 1442, mtu: { path: 1342, answered: 1342 } }).paths;
    expect(path?.hints.join()).toMatch(/lr1-ts1.*"red".*lr2-ts1.*"blue"/);
    expect(path?.hints.join()).not.toContain("ovn-nbctl");
  });

  it("starts the summary with the worst verdict", () => {
    const report = buildReport({}, { received: null }, { received: 4 });
    expect(formatPingReport(report, PLAIN_PALETTE)).toMatch(
      /^1 of 3 paths from gw1 is degraded \(1 unknown\)\./,
    );
  });
});
