/** The expressions that OVN rejects (ovn-sb(5), Logical_Flow.match), each next to a valid one. */
import { expect, test } from "vitest";
import { isPortableField, measureConstant } from "#analysis/routing/match-fields";
import { parseMatch } from "#analysis/routing/match-parser";

const RANGE_ERROR = "a range must have the form x < field < y or x > field > y";

test.each([
  ["0", null],
  ["2", "expected a comparison at the end"],
  ["ip4 tcp", 'expected && or || at "tcp"'],
  ["ip4.src == ^address", null],
  ['is_chassis_resident("vm1"', "expected ) at the end"],
  ["80 == tcp.dst", null],
  ["80 == 80", 'expected a field name at "80"'],
  ["9 > tcp.dst >= 1", null],
  ["1 < tcp.dst > 9", RANGE_ERROR],
  ["1 == tcp.dst == 9", RANGE_ERROR],
  ["!ip4.mcast", null],
  ["!tcp.dst == 80", "a comparison after ! needs parentheses"],
  ["tcp.dst", "tcp.dst needs a comparison"],
  ["tcp.dst[0]", null],
  ["reg0", null],
  ['reg0 == "any"', null],
  ["register == 1", "register is not a field"],
  ["tcp.dst == 65535", null],
  ["tcp.dst == 65536", "tcp.dst cannot be compared with 65536"],
  ['tcp.dst == "80"', 'tcp.dst cannot be compared with "80"'],
  ["ip4.src == @group", "ip4.src cannot be compared with @group"],
  ["ip4.src == fd00::1", "ip4.src cannot be compared with fd00::1"],
  ["inport == 1", "inport cannot be compared with 1"],
  ["tcp.dst == {1, 2}", null],
  ["tcp.dst < {1, 2}", "< needs one constant without a mask"],
  ["tcp.dst >= 1/1", ">= needs one constant without a mask"],
  ["ip.ttl == 0", null],
  ["ip.ttl != 1", "ip.ttl can be tested only for equality"],
  ["ip.ttl < 2", "ip.ttl can be tested only for equality"],
  ["tcp != 0", null],
  ["tcp == 0", "tcp cannot be negated"],
  ["!(ip4.mcast) && tcp", null],
])("%s has the error %j", (match, error) => {
  expect(parseMatch(match).error).toBe(error);
});

test("lists each named set with the field that is compared with it", () => {
  expect(parseMatch("ip4.src == {$web, 10.0.0.1} && inport == @group").sets).toEqual([
    { name: "$web", field: "ip4.src" },
    { name: "@group", field: "inport" },
  ]);
});

test.each([
  ["255", 8],
  ["0x100", 9],
  ["010", null],
  ["80:00:00:00:00:01", 48],
  ["10.0.0.1", 32],
  ["10.0.0.01", null],
  ["10.0.0.0/32", 32],
  ["10.0.0.0/33", null],
  ["10.0.0.0/255.0.0.255", 32],
  ["fd00::/8", 128],
  ["::/0", 0],
])("the constant %s needs %j bits", (text, bits) => {
  expect(measureConstant(text)).toBe(bits);
});

test("a field is portable unless it is recent or unchecked", () => {
  expect(["nd_ns", "nd_ns_mcast", "reg0"].filter(isPortableField)).toEqual(["nd_ns"]);
});
