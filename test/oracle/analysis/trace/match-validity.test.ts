/** Compares the match parser with that of OVN, which ovn-trace(8) runs on every logical flow. */
import { expect, test } from "vitest";
import { parseMatch } from "#analysis/routing/match-parser";
import { findInstallation } from "#sandbox/installation";
import { runProgram } from "#test/harness/programs/ic-daemon";
import { ensureOvnRoot, INSTALL_TIMEOUT_MS, locateProgram } from "#test/harness/programs/ovn-releases";
import { selectReleases } from "#test/harness/select-releases";
import { startTestSandbox } from "#test/harness/zones/zones";

const nest = (depth: number, opening = "(") => `${opening.repeat(depth)}udp.dst == 1${")".repeat(depth)}`;

const MATCHES = [
  nest(100),
  nest(101),
  nest(100, "!("),
  nest(101, "!("),
  `${nest(100)} && ${nest(100)}`,
  "ip4 && tcp || udp",
  "!ip4.src == 10.0.0.1",
  "!!tcp",
  "!(!tcp)",
  "!1",
  "ip4.src == 10.0.0.1/24",
  "ip4.src == 10.0.0.1/255.0.0.0",
  "ip6.src == fd00::1/64",
  "ip4.src == 10.0.0.256",
  "ip4.src == 10.0.0",
  "ip4.src == 10.0.0.01",
  "ip4.src == 10.0.0.0/33",
  "ip4.src == fd00::1",
  "ip4.src == ::1",
  "ip4.src == ::/0",
  "ip6.src == 10.0.0.1",
  "ip4.src == 5",
  "ip4.src > 10.0.0.1",
  "ip4.src > 10.0.0.0/8",
  "ip4.src == {}",
  "ip4.src == {10.0.0.1,}",
  "ip4.src == {10.0.0.1 10.0.0.2}",
  "ip4.src == {10.0.0.1,,10.0.0.2}",
  'ip4.src == "a"',
  "ip4.src = 10.0.0.1",
  "ip4.src == ip4.dst",
  "inport == vm1",
  "inport == 1",
  "inport == 'a'",
  "tcp.dst",
  "tcp.dst == 70000",
  "tcp.dst == 080",
  "tcp.dst == 0x50/0xf0",
  "tcp.dst == 80-90",
  "tcp.dst > {1,2}",
  "tcp.dst[0]",
  "tcp.dst[0..3] == 1",
  "tcp.dst [0..3] == 1",
  "1 <= tcp.dst <= 5",
  "1 < tcp.dst > 5",
  "1 == tcp.dst == 5",
  "80 == tcp.dst",
  "{1,2} == tcp.dst",
  '"a" == inport',
  '"a" != inport',
  "2",
  "1 == 1",
  "ip.proto == 6/1",
  "ip.proto == 256",
  "ip.proto != 6",
  "ip.ttl > 1",
  "ip.dscp != 1",
  "ip.ecn != 1",
  "arp.op != 1",
  "icmp4.type != 1",
  "icmp4.type >= 1",
  "icmp6.code != 1",
  "eth.type != 0x800",
  "eth.src == 00:00:00:00:00:01",
  "eth.src == 00:00:00:00:01",
  "!eth.mcast",
  "!ip4.mcast",
  "!ip6.mcast",
  "!ip.is_frag",
  "!ct.est",
  "!nd",
  "!nd_ns_mcast",
  "!igmp",
  "!rarp",
  "tcp == 1",
  "tcp == 2",
  "tcp != 0",
  "tcp == {0,1}",
  "tcp > 0",
  "ip4 & tcp",
  "ip4 tcp",
  'is_chassis_resident("a")',
  '!is_chassis_resident("a")',
  "ip4;",
  "IP4",
  "ip4 /* x",
  "ip.src == 10.0.0.1",
  "reg0[1] == 1",
  "ct_mark.blocked == 0",
  "tcp.flags == 0x2/0x2",
  "ip4 && ()",
  "ip4.src==10.0.0.0/8&&tcp",
  "ip4.src == 10.0.0.0 /8",
  "ip4 && (tcp || udp)",
  "ip4 // comment",
  "ip4 /* comment */ && tcp",
  "(ip4",
  "ip4.scr == 10.0.0.1",
  "ip6.src == ::ffff:10.0.0.1",
  "eth.dst == 01:00:00:00:00:00/01:00:00:00:00:00",
  "nd || nd_ra || nd_rs || mldv1 || mldv2 || igmp",
  "ip.later_frag || ip.first_frag || ip.frag == 1",
  "ip6.label == 1 && nd.target == ::1",
  "arp.spa == 10.0.0.1 && arp.sha == 00:00:00:00:00:01",
  "vlan.present && pkt.mark == 1 && flags.loopback",
];

test.each(selectReleases("23.03.1", "sid"))(
  "a match has an error if and only if OVN %s rejects it",
  { timeout: INSTALL_TIMEOUT_MS },
  async (release) => {
    const ovnRoot = ensureOvnRoot(release);
    const sandbox = await startTestSandbox({ ovnRoot });
    await sandbox.run("ovn-nbctl", ["lr-add", "lr"], "az1");
    const command = locateProgram(findInstallation(ovnRoot), "usr/bin", "ovn-trace");
    const argv = [...command, `--db=${sandbox.azs.get("az1")?.sb}`, "lr", 'inport == "none"'];
    const rejected: string[] = [];
    // Newer releases limit the rate of the warning, so each match needs its own run.
    for (const match of MATCHES) {
      const replace = ["lr-policy-del", "lr", "--", "lr-policy-add", "lr", "1", match, "drop"];
      await sandbox.run("ovn-nbctl", ["--wait=sb", ...replace], "az1");
      const { stderr } = await runProgram(argv, process.env);
      if (stderr.includes("parsing expression failed")) rejected.push(match);
    }
    expect(MATCHES.filter((match) => parseMatch(match).error !== null)).toEqual(rejected);

    await sandbox.run("ovn-nbctl", ["lr-policy-del", "lr", "--", "ls-add", "ls"], "az1");
    for (const match of [nest(99), nest(100)]) {
      const replace = ["acl-del", "ls", "--", "acl-add", "ls", "to-lport", "1", match, "allow-related"];
      await sandbox.run("ovn-nbctl", ["--wait=sb", ...replace], "az1");
      const { stderr } = await runProgram(argv, process.env);
      expect(parseMatch(match, true).error !== null).toBe(stderr.includes("parsing expression failed"));
    }
  },
);
