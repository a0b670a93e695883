import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { ConnectionError } from "../../src/support/errors.ts";
import type { Remote } from "../../src/transport/remote.ts";
import { formatRemote, isPassive, parseRemote, parseRemotes } from "../../src/transport/remote.ts";

describe("parseRemote", () => {
  test.each<[string, Remote]>([
    ["unix:/run/ovn/nb.sock", { method: "unix", path: "/run/ovn/nb.sock" }],
    ["unix:a:b", { method: "unix", path: "a:b" }],
    ["tcp:10.0.0.1:6641", { method: "tcp", host: "10.0.0.1", port: 6641 }],
    ["tcp:10.0.0.1", { method: "tcp", host: "10.0.0.1", port: 6640 }],
    ["ssl:db-1.example.org:6641", { method: "ssl", host: "db-1.example.org", port: 6641 }],
    ["ssl:localhost", { method: "ssl", host: "localhost", port: 6640 }],
    ["tcp:[::1]:6641", { method: "tcp", host: "::1", port: 6641 }],
    ["tcp:[fe80::1%eth0]:6641", { method: "tcp", host: "fe80::1%eth0", port: 6641 }],
    ["tcp:[::1]", { method: "tcp", host: "::1", port: 6640 }],
    ["tcp:fe80::1:2", { method: "tcp", host: "fe80::1:2", port: 6640 }],
    ["punix:/tmp/s", { method: "punix", path: "/tmp/s" }],
    ["ptcp:", { method: "ptcp", port: 6640, host: null }],
    ["ptcp:0:127.0.0.1", { method: "ptcp", port: 0, host: "127.0.0.1" }],
    ["ptcp::127.0.0.1", { method: "ptcp", port: 6640, host: "127.0.0.1" }],
    ["pssl:6641:[::1]", { method: "pssl", port: 6641, host: "::1" }],
    ["pssl:6641:[fe80::1%eth0]", { method: "pssl", port: 6641, host: "fe80::1%eth0" }],
  ])("%s", (text, remote) => {
    expect(parseRemote(text)).toEqual(remote);
    expect(parseRemote(formatRemote(remote))).toEqual(remote);
  });

  test.each([
    ["", "missing connection method"],
    ["/run/nb.sock", "missing connection method"],
    ["udp:10.0.0.1", 'unknown method "udp"'],
    ["unix:", "the path is missing"],
    ["tcp:", "the host is missing"],
    ["tcp::6640", "the host is missing"],
    ["tcp:[]:1", "the host is missing"],
    ["tcp:a b:1", '"a b" is not a valid address'],
    ["tcp:[::1", '"[::1" is not a valid address'],
    ["tcp:a:", '"" is not a valid port'],
    ["tcp:a:0", '"0" is not a valid port'],
    ["tcp:a:65536", '"65536" is not a valid port'],
    ["tcp:a:1x", '"1x" is not a valid port'],
    ["ptcp:x", '"x" is not a valid port'],
    ["ptcp:1:", "the host is missing"],
  ])("rejects %j", (text, problem) => {
    expect(() => parseRemote(text)).toThrow(ConnectionError);
    expect(() => parseRemote(text)).toThrow(problem);
  });

  test("throws only ConnectionError, and round-trips with formatRemote", () => {
    const method = fc.constantFrom("unix:", "tcp:", "ssl:", "punix:", "ptcp:", "pssl:", "");
    const rest = fc.string({ unit: fc.constantFrom(..."[]:%.0169afé /-") });
    fc.assert(
      fc.property(method, rest, (a, b) => {
        let remote: Remote;
        try {
          remote = parseRemote(a + b);
        } catch (error) {
          expect(error).toBeInstanceOf(ConnectionError);
          return;
        }
        expect(parseRemote(formatRemote(remote))).toEqual(remote);
      }),
      { numRuns: 5000 },
    );
  });
});

describe("parseRemotes", () => {
  test("arbitrary text gives a ConnectionError, or remotes that round-trip", () => {
    const method = fc.constantFrom("unix:", "tcp:", "ssl:", "punix:", "ptcp:", "pssl:", "command:", "");
    const unit = fc.oneof(fc.constantFrom(..."[]:,% \n\0.01a"), fc.string({ unit: "binary", maxLength: 2 }));
    const entry = fc.tuple(method, fc.string({ unit })).map((parts) => parts.join(""));
    fc.assert(
      fc.property(fc.array(entry, { maxLength: 3 }), (entries) => {
        let remotes: Remote[];
        try {
          remotes = parseRemotes(entries.join());
        } catch (error) {
          expect(error).toBeInstanceOf(ConnectionError);
          return;
        }
        expect(parseRemotes(remotes.map(formatRemote))).toEqual(remotes);
      }),
      { numRuns: 1000 },
    );
  });

  test.each(["unixx", "tcp1", "ssl1", "punixx", "ptcp1"])("rejects %j, which has no colon", (text) => {
    expect(() => parseRemotes(text)).toThrow(ConnectionError);
  });

  test("parses comma-separated lists and arrays of them", () => {
    const remotes = parseRemotes(["tcp:a:1, tcp:[::1]:2", "unix:/s,"]);
    expect(remotes.map(formatRemote)).toEqual(["tcp:a:1", "tcp:[::1]:2", "unix:/s"]);
  });

  test("rejects a list with an invalid remote and names it", () => {
    expect(() => parseRemotes("tcp:a:1,foo:b")).toThrow('remote "foo:b": unknown method "foo"');
  });

  test("an empty list is an error", () => {
    expect(() => parseRemotes(" , ")).toThrow("the list is empty");
  });
});

test("isPassive", () => {
  expect(parseRemotes("unix:a,tcp:a,ssl:a").map(isPassive)).toEqual([false, false, false]);
  expect(parseRemotes("punix:a,ptcp:1,pssl:1").map(isPassive)).toEqual([true, true, true]);
});
