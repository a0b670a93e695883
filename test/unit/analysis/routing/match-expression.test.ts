/** Three-valued evaluation of match expressions: true, false, or null for unknown. */
import { expect, test } from "vitest";
import type { FieldValue } from "#analysis/routing/match-expression";
import { evaluateMatch } from "#analysis/routing/match-expression";
import { parseAddress } from "#core/net/prefix";

const address = (text: string) => {
  const found = parseAddress(text);
  if (found === null) throw new Error(text);
  return found;
};

const CONTEXT = {
  fields: new Map<string, FieldValue>([
    ["ip4", true],
    ["ip6", false],
    ["tcp", true],
    ["udp", false],
    ["tcp.dst", 80],
    ["ip4.src", address("10.0.1.10")],
    ["inport", "vm1"],
    ["ip6.mcast", false],
    ["tcp.flags", { min: 10, max: 20 }],
  ]),
  resolveSet: (name: string) =>
    new Map([
      ["$as", ["10.0.1.0/24", "10.9.9.9"]],
      ["@pg", ["vm1", "vm2"]],
    ]).get(name),
};

test.each<[match: string, truth: boolean | null]>([
  ["1", true],
  ["ip6 // || ip4", false],
  ['ip4.src == 10.0.1.0/24// the "web" tier', true],
  ["ip4 /* && udp */ && tcp", true],
  ["ip4 // first line\n&& udp", false],
  ['inport == "vm1//a" || ip4', true],
  ["ip4 /* not closed", null],
  ["ip4 && tcp", true],
  ["ip4 && !tcp", false],
  ["!udp", null],
  ["tcp || !udp", null],
  ["!(!tcp)", true],
  ["!(ip6 && tcp.dst == 22)", null],
  ["udp == 0", null],
  ["udp != 1", null],
  ['inport != "vm2"', null],
  ['!(inport != "vm1")', true],
  ['!(inport == "vm2")', null],
  ["!(tcp.dst == 22)", true],
  ["ip.ttl > 10", null],
  ["ip4 && tcp || udp", null],
  ["!ip4.src == 10.9.9.9", null],
  ["ip4 || ip4.scr == 10.0.1.10", null],
  ['ip4 || is_chassis_resident("vm1")', true],
  ["udp.dst == 80", false],
  ["ip6.src == fd00::/8", false],
  ["tcp.src == 80", null],
  ["tcp.src == 80 && ip6", false],
  ["tcp.src == 80 || ip4", true],
  ["tcp.dst == {22, 80}", true],
  ["tcp.dst != {22, 80}", false],
  ["tcp.dst != {22, 443}", true],
  ["tcp.dst >= 80 && tcp.dst < 100", true],
  ["ip4.src == 10.0.0.0/8", true],
  ["ip4.src == 10.0.0.0/255.0.0.0", true],
  ["ip4.src != 10.0.1.10", false],
  ["ip4.src == $as", true],
  ["ip4.src == {$as, 1.2.3.4}", true],
  ["ip4.src == $gone", null],
  ["inport == @pg", true],
  ['inport == "vm1" && (ip6 || (tcp && tcp.dst == 80))', true],
  ['inport == "vm"', false],
  ["1 < tcp.dst < 100", true],
  ["80 < tcp.dst < 100", false],
  ["0", false],
  ["!ip6.mcast", true],
  ["!(udp.dst == 80)", false],
  ["!(tcp.dst == 22 || tcp.dst == 80)", false],
  ["!(tcp.dst == 22 && tcp.dst == 80)", true],
  ["100 > tcp.dst", true],
  ["79 >= tcp.dst", false],
  ["tcp.dst == 80/0xff", null],
  ["ip4.src == 10.0.1.10/255.0.255.255", null],
  ["ip4.src > 10.0.1.10", null],
  ["tcp.flags == 9", false],
  ["tcp.flags == 10", null],
  ["tcp.flags == 20", null],
  ["tcp.flags == 21", false],
  ["tcp.flags < 21", true],
  ["tcp.flags < 9", false],
  ["ip4 &&", null],
  ["(ip4", null],
  ["ip4) || ip4", null],
  ["ip4 # tcp", null],
  ["", null],
])("%s: %s", (match, truth) => {
  expect(evaluateMatch(match, CONTEXT)).toBe(truth);
});
