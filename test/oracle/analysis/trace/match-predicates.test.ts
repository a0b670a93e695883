/** Compares the value of each predicate of ovn-sb(5), and of the fields that require one, with ovn-trace(8). */
import { expect, test } from "vitest";
import { evaluateMatch } from "#analysis/routing/match-expression";
import { PACKET_TYPE_PREDICATES } from "#analysis/routing/match-fields";
import { parseMatch } from "#analysis/routing/match-parser";
import type { TracePacket } from "#analysis/routing/packet";
import { buildMatchContext } from "#analysis/routing/packet";
import { parseAddress } from "#core/net/prefix";
import { findInstallation } from "#sandbox/installation";
import { MemoryZone } from "#test/harness/memory/memory-zone";
import { runProgram } from "#test/harness/programs/ic-daemon";
import { ensureOvnRoot, INSTALL_TIMEOUT_MS, locateProgram } from "#test/harness/programs/ovn-releases";
import { selectReleases } from "#test/harness/select-releases";
import { startTestSandbox } from "#test/harness/zones/zones";

const PREDICATES = [
  ...PACKET_TYPE_PREDICATES.map(([name]) => name),
  ...["ip.is_frag", "ip.first_frag", "ip.later_frag", "vlan.present"],
];

const COMPARISONS = [
  ...["eth.type == 0x800", "eth.type == 0x806", "eth.type == 0x86dd", "ip.proto == 17"],
  ...["ip4.src == 10.0.0.1", "ip6.src == fd00::1", "arp.op == 1", "rarp.spa == 10.0.0.1"],
  ...["icmp4.type == 8", "icmp6.type == 128", "nd.target == fd00::1", "nd.sll == 0a:00:00:00:00:01"],
  ...["tcp.dst == 22", "udp.dst == 22", "udp.dst == 9", "udp.dst != 9", "sctp.dst == 9", "sctp.dst[0]"],
  ...["9 == tcp.dst", "8 < udp.dst", "1 <= tcp.dst <= 9", "20 > udp.dst > 9"],
  ...["tcp.dst == 22 && udp.dst == 9", "tcp.dst == 22 || udp.dst == 22"],
];

const MATCHES = [...PREDICATES.flatMap((name) => [name, `${name} == 0`, `${name} == 1`]), ...COMPARISONS]
  .flatMap((match) => [match, `!(${match})`])
  .filter((match) => parseMatch(match).error === null);

/** The fields in which the packets of one protocol can differ. */
const UNKNOWN_FIELDS = { ip: /_frag|vlan/, arp: /\barp\.|eth\.[bm]cast\b|vlan/ };

/** Returns the traced packets between two addresses, keyed by their descriptions for ovn-trace. */
function createPackets(from: string, to: string): Record<string, TracePacket> {
  const [source, destination] = [parseAddress(from), parseAddress(to)];
  if (source === null || destination === null) throw new Error("invalid address");
  const { family } = source;
  const ip = `ip${family}.src == ${from} && ip${family}.dst == ${to} && ip.ttl == 64`;
  const echo = { source, destination, service: null, isReply: false };
  return {
    [`${ip} && icmp${family}.type == ${family === 4 ? 8 : 128}`]: echo,
    [`${ip} && tcp.dst == 9`]: { ...echo, service: { protocol: "tcp", port: 9 } },
    [`${ip} && udp.dst == 9`]: { ...echo, service: { protocol: "udp", port: 9 } },
    ...(family === 4 && { "arp.op == 1": { ...echo, isArp: true } }),
  };
}

const PACKETS = { ...createPackets("10.0.0.1", "10.0.0.2"), ...createPackets("fd00::1", "fd00::2") };

test.each(selectReleases("23.03.1", "sid"))(
  "a predicate, a field with a prerequisite and their negations match the same packets as in OVN %s",
  { timeout: INSTALL_TIMEOUT_MS },
  async (release) => {
    const ovnRoot = ensureOvnRoot(release);
    const sandbox = await startTestSandbox({ ovnRoot, azs: ["az1"] });
    // The switch floods an unknown destination to one port for each match, so one trace evaluates all matches.
    const ports = MATCHES.flatMap((match, i) => [
      ...["--", "lsp-add", "ls", `p${i}`, "--", "lsp-set-addresses", `p${i}`, "unknown"],
      ...["--", "acl-add", "ls", "to-lport", "7", `outport == "p${i}" && (${match})`, "drop"],
    ]);
    await sandbox.run(
      "ovn-nbctl",
      ["--wait=sb", "ls-add", "ls", "--", "lsp-add", "ls", "vm", ...ports],
      "az1",
    );
    const command = locateProgram(findInstallation(ovnRoot), "usr/bin", "ovn-trace");
    const argv = [...command, `--db=${sandbox.azs.get("az1")?.sb}`, "--minimal", "ls"];
    const { view } = new MemoryZone({});
    for (const [flow, packet] of Object.entries(PACKETS)) {
      const frame = `inport == "vm" && eth.dst == 0a:00:00:00:00:02 && ${flow}`;
      const { stdout } = await runProgram([...argv, frame], process.env);
      const context = buildMatchContext(view, packet, {});
      const wrong = MATCHES.filter((match, i) => {
        const isDropped = !stdout.includes(`output("p${i}")`);
        const isUnknown = UNKNOWN_FIELDS[packet.isArp ? "arp" : "ip"].test(match);
        return evaluateMatch(match, context) !== (isUnknown ? null : isDropped);
      });
      expect.soft(wrong, flow).toEqual([]);
    }
  },
);
