/**
 * Compares the `trace` subcommand with ovn-trace(8) for random rules, routes, NAT and load balancers in two
 * zones. The random walks are divided evenly among the OVN releases.
 * `OVSDB_TEST_SEED` selects the walks, and `OVSDB_TEST_TRACE_WALKS` sets the number of walks.
 */
import { expect, test } from "vitest";
import type { OvnTraceComparison } from "#commands/icctl/subcommands/trace/ovn-trace";
import { joinCtlCommands, splitCommandLine } from "#test/harness/command-line";
import { parseJsonOutput } from "#test/harness/json-output";
import { OVN_IC_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import type { OvnRelease } from "#test/harness/programs/ovn-releases";
import { ensureOvnRoot } from "#test/harness/programs/ovn-releases";
import { createRandom, pickRandom, SEED } from "#test/harness/random";
import { selectReleases } from "#test/harness/select-releases";
import { SLOW_TEST_TIMEOUT_MS } from "#test/harness/wait";
import { startTwoZones } from "#test/harness/zones/zones";

const WALK_COUNT = Number(process.env.OVSDB_TEST_TRACE_WALKS ?? 5);

const MATCHES = [
  "ip4",
  "tcp",
  "icmp4",
  "1",
  "ip4.src == 10.0.1.0/24",
  "ip4.dst == 10.0.1.0/24 && icmp4",
  "ip4.dst == {10.0.2.10, 192.0.2.1}",
  "inport == VM",
  "outport == VM && tcp.dst == 80",
  "ip4.src != $friends",
  "ip4 && (tcp || udp)",
  "inport == @group",
  "udp",
  "ip6 || arp",
  "!icmp4",
  "icmp4.type == 8",
  "ip.proto == 6",
  "tcp.dst >= 80 && tcp.dst < 90",
  "udp.dst == {53, 80}",
  "!(ip4.src == 10.0.1.10)",
  "ip4.dst == 10.0.2.8/29 && !tcp",
  "eth.src == aa:aa:aa:aa:01:10",
  "ip.ttl > 10",
  "tcp && tcp.dst != 80",
];
const ACL_DIRECTIONS = ["from-lport", "to-lport"];
const ACTIONS = ["allow", "allow-related", "allow-related", "allow-stateless", "drop", "reject"];

/** Returns ovn-nbctl commands that change how packets are forwarded. */
function generateChange(random: () => number, n: number, release: OvnRelease): string {
  const of = (...values: readonly string[]) => pickRandom(random, values);
  const other = 3 - n;
  const match = of(...MATCHES).replace("VM", `"vm${n}"`);
  const acl = () => {
    const side = of(...ACL_DIRECTIONS);
    const fit =
      side === "from-lport" ? match.replace("outport", "inport") : match.replace("inport", "outport");
    const late = side === "from-lport" ? of("", "", "--apply-after-lb ") : "";
    const where = of("ls1", "ls1", "group");
    return `--may-exist ${late}acl-add ${where} ${side} ${of("1", "2", "3", "4")} '${fit}' ${of(...ACTIONS)}`;
  };
  const tiered = () =>
    `--id=@acl create ACL tier=${of("0", "1", "2")} priority=${of("1", "2")} direction=${of(...ACL_DIRECTIONS)} match='"ip4"' ` +
    `action=${of(...ACTIONS, "pass", "pass")} -- add Logical_Switch ls1 acls @acl`;
  const network = of(`10.0.${other}.0/24`, `10.0.${other}.10/32`, "10.0.0.0/16", "0.0.0.0/0");
  const nexthop = of(`169.254.100.${other}`, "169.254.100.77", "discard");
  return of(
    acl(),
    acl(),
    release === "23.03.1" ? acl() : tiered(),
    `--may-exist --route-table=blue lr-route-add lr1 ${network} ${nexthop}`,
    `set Logical_Router_Port lr1-ls1 options:route_table=${of("blue", "green")}`,
    `--may-exist lr-route-add lr1 ${network} ${nexthop}`,
    `--may-exist --policy=src-ip lr-route-add lr1 10.0.${n}.0/24 ${nexthop}`,
    `--may-exist lr-policy-add lr1 ${of("1", "2", "3")} '${match.replace(/(in|out)port == \S+/, "ip4")}' ${of("allow", "drop", `reroute 169.254.100.${other}`)}`,
    `--may-exist lr-nat-add lr1 snat ${of(`169.254.100.${n}`, "172.16.0.1")} 10.0.${n}.0/24`,
    `--may-exist lr-nat-add lr1 dnat_and_snat 169.254.100.2${n} 10.0.${n}.10`,
    `--may-exist lb-add lb${n} 192.0.2.1 10.0.2.10 -- --may-exist ls-lb-add ls1 lb${n}`,
    `--may-exist lb-add lr-lb${n} 169.254.100.3${n} 10.0.${n}.10 -- --may-exist lr-lb-add lr1 lr-lb${n}`,
    `--may-exist lr-nat-add lr1 dnat 169.254.100.4${n} 10.0.${n}.10`,
    `--may-exist lb-add lb${n} 192.0.2.1:${of("80", "53")} 10.0.2.10:${of("80", "53", "8080")} ${of("tcp", "udp")} -- --may-exist ls-lb-add ls1 lb${n}`,
    `set Logical_Router_Port lr1-ls1 enabled=${of("true", "false")}`,
    `set Logical_Switch_Port ${of("ls1-lr1", `ts1-az${n}`)} enabled=${of("true", "false")}`,
    `lsp-set-port-security vm${n} 'aa:aa:aa:aa:0${n}:10 10.0.${n}.${of("10", "11")}'`,
    `lsp-set-enabled vm${n} ${of("enabled", "disabled")}`,
    "set NB_Global . options:default_acl_drop=true",
  );
}

const RESET_COMMANDS = [
  "acl-del ls1",
  "acl-del group",
  "remove Logical_Router_Port lr1-ls1 options route_table",
  "remove NB_Global . options default_acl_drop",
  "lr-policy-del lr1",
  "lr-nat-del lr1",
  "--if-exists lb-del LB",
  "--if-exists lb-del lr-LB",
  "clear Logical_Router_Port lr1-ls1 enabled",
  "clear Logical_Switch_Port ls1-lr1 enabled",
  "clear Logical_Switch_Port ts1-ZONE enabled",
  "lsp-set-port-security VM",
  "lsp-set-enabled VM enabled",
];

const RELEASES = selectReleases("23.03.1", "sid");

test.each(RELEASES)(
  "trace agrees with ovn-trace for random rules: %s",
  { timeout: SLOW_TEST_TIMEOUT_MS },
  async (release) => {
    const options = { ovnRoot: ensureOvnRoot(release) };
    const { sandbox, nbctl, settled } = await startTwoZones({}, options);
    for (const n of [1, 2]) {
      const zone = `az${n}`;
      const vm = `vm${n}`;
      await nbctl(
        zone,
        "lsp-add",
        "ls1",
        vm,
        "--",
        "lsp-set-addresses",
        vm,
        `aa:aa:aa:aa:0${n}:10 10.0.${n}.10`,
      );
      await nbctl(zone, "create", "Address_Set", "name=friends", 'addresses="10.0.2.0/24"');
      await nbctl(zone, "pg-add", "group", vm);
      await nbctl(zone, "lrp-set-gateway-chassis", "lr1-ts1", `gw${n}`);
    }
    await settled();
    for (const n of [1, 2]) await sandbox.run("ovn-sbctl", ["lsp-bind", "cr-lr1-ts1", `gw${n}`], `az${n}`);
    const env = { ...process.env, ...sandbox.env };
    const undo = async (n: number) => {
      const table = "Logical_Router_Static_Route";
      const own = await nbctl(`az${n}`, "--bare", "--columns=_uuid", "find", table, "external_ids={}");
      const routes = own.split("\n").filter((line) => line !== "");
      const lines = [
        ...RESET_COMMANDS.map((line) =>
          line.replace("VM", `vm${n}`).replace("LB", `lb${n}`).replace("ZONE", `az${n}`),
        ),
        ...routes.map((uuid) => `remove Logical_Router lr1 static_routes ${uuid}`),
      ];
      await nbctl(`az${n}`, ...joinCtlCommands(...lines));
    };
    let compared = 0;
    const wrong: unknown[] = [];
    for (let i = RELEASES.indexOf(release); i < WALK_COUNT; i += RELEASES.length) {
      const random = createRandom(SEED * 1000 + i);
      const history: string[] = [];
      for (let changes = 1 + Math.floor(random() * 6); changes > 0; changes--) {
        const n = pickRandom(random, [1, 2]);
        const command = generateChange(random, n, release);
        // ovn-nbctl rejects changes that conflict with existing rows.
        const done = await nbctl(`az${n}`, ...splitCommandLine(command)).catch(() => null);
        if (done !== null) history.push(`az${n}: ${command}`);
      }
      await settled();
      const target = pickRandom(random, [
        "vm2",
        "vm2",
        "192.0.2.1",
        "169.254.100.22",
        "169.254.100.32",
        "169.254.100.42",
      ]);
      for (const more of [[], ["--tcp=80"], ["--udp=53"]]) {
        const asked = ["trace", "vm1", target, "--ovn-trace", "--json", ...more];
        const { stdout, stderr } = await runProgram([...OVN_IC_COMMAND, ...asked], env);
        expect(stderr, history.join("\n")).toBe("");
        const { ovnTrace } = parseJsonOutput(stdout) as { readonly ovnTrace: readonly OvnTraceComparison[] };
        compared += ovnTrace.length;
        const disagreeing = ovnTrace.filter(({ agrees }) => !agrees);
        wrong.push(
          ...disagreeing.map(({ zone, argv, expected, found }) => ({
            seed: SEED * 1000 + i,
            asked: asked.join(" "),
            history,
            packet: `${zone} ${argv.at(-1)}`,
            expected,
            found,
          })),
        );
      }
      await Promise.all([1, 2].map(undo));
    }
    expect(wrong).toEqual([]);
    expect(compared).toBeGreaterThan(WALK_COUNT / RELEASES.length);
  },
);
