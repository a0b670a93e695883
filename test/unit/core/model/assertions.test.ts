// The assertions that manifests store on a transit switch.
import type { JsonValue } from "ovsdb-client-ts";
import { expect, test } from "vitest";
import {
  describeAssertion,
  findAssertionError,
  listStoredAssertions,
  parseAssertions,
  splitEnd,
} from "#core/model/transit/assertions";

const VALID = { from: "az1/red", to: "az2/web", expect: "reachable" } as const;
const BAD_END = "from and to must have the form ZONE/ROUTER";
const BAD_PREFIX = "from_prefix and to_prefix must be valid prefixes of one address family";
const BAD_PORT = "port must be from 1 to 65535, and needs protocol tcp or udp";

test.each<[Record<string, JsonValue>, string | null]>([
  [{}, null],
  [{ expect: "unreachable" }, null],
  [{ expect: "up" }, "expect must be reachable or unreachable"],
  [{ via: "ts1" }, "expected only the keys from, to, from_prefix, to_prefix, protocol, port, expect"],
  [{ from: "red" }, BAD_END],
  [{ to: "az2/" }, BAD_END],
  [{ to: ["az2/web"] }, BAD_END],
  [{ to: "az1/red" }, "from and to must be different routers"],
  [{ to_prefix: "fd00::/64" }, null],
  [{ from_prefix: "10.1.0.0/24", to_prefix: "10.2.0.0/24" }, null],
  [{ from_prefix: "10.1.0.0/24", to_prefix: "fd00::/64" }, BAD_PREFIX],
  [{ from_prefix: "10.1.0.0/33" }, BAD_PREFIX],
  [{ to_prefix: 10 }, BAD_PREFIX],
  [{ protocol: "icmp" }, null],
  [{ protocol: "sctp" }, "protocol must be tcp, udp or icmp"],
  [{ protocol: "tcp", port: 1 }, null],
  [{ protocol: "udp", port: 65_535 }, null],
  [{ protocol: "tcp", port: 0 }, BAD_PORT],
  [{ protocol: "tcp", port: 65_536 }, BAD_PORT],
  [{ protocol: "tcp", port: 1.5 }, BAD_PORT],
  [{ protocol: "tcp", port: "80" }, BAD_PORT],
  [{ protocol: "icmp", port: 80 }, BAD_PORT],
  [{ port: 80 }, BAD_PORT],
])("an assertion with %j has the error %j", (fields, error) => {
  expect(findAssertionError({ ...VALID, ...fields })).toBe(error);
});

test.each([
  ["an empty list", "[]", [], null],
  ["a list of 65,536 characters", "[]".padEnd(65_536), [], null],
  ["a longer list", "[]".padEnd(65_537), [], "the value is longer than 65536 characters"],
  ["truncated JSON", "[", [], "the value is not valid JSON"],
  ["an object", "{}", [], "the value is not a list"],
  ["an invalid first entry", JSON.stringify([1, VALID]), [VALID], "assertion 1: expected an object"],
  ["an invalid second entry", JSON.stringify([VALID, null]), [VALID], "assertion 2: expected an object"],
])("parsing %s yields the valid entries and the first error", (_name, text, assertions, error) => {
  expect(parseAssertions(text)).toEqual({ assertions, error });
});

test("only the keys with the assertions' prefix are read", () => {
  const ids = new Map([
    ["ovn-ic-assertions-web", JSON.stringify([VALID])],
    ["owner", "[]"],
  ]);
  expect(listStoredAssertions(ids)).toEqual([{ manifest: "web", assertions: [VALID], error: null }]);
});

test("the router of an end can contain a slash", () => {
  expect(splitEnd("az1/a/b")).toEqual({ zone: "az1", router: "a/b" });
});

test("a description omits the absent fields", () => {
  expect(describeAssertion(VALID)).toBe("az1/red must reach az2/web");
  expect(
    describeAssertion({
      ...VALID,
      to_prefix: "10.2.0.0/24",
      protocol: "tcp",
      port: 443,
      expect: "unreachable",
    }),
  ).toBe("az1/red must not reach az2/web 10.2.0.0/24 on TCP port 443");
});
