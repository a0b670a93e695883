import { expect, test } from "vitest";
import { parseSyslogAddress, SYSLOG_PORT } from "#daemon/syslog-address";

test.each([
  ["192.0.2.1", "192.0.2.1", 514],
  ["192.0.2.1:", "192.0.2.1", 514],
  ["192.0.2.1:1514", "192.0.2.1", 1514],
  ["[2001:db8::1]", "2001:db8::1", 514],
  ["2001:db8::1", "2001:db8::1", 514],
  ["[2001:db8::1]:1514", "2001:db8::1", 1514],
])("udp:%s selects host %s and port %d", (address, host, port) => {
  expect(parseSyslogAddress(address, SYSLOG_PORT)).toEqual({ host, port });
});

test.each(["", ":514", "192.0.2.1:x", "192.0.2.1:65536"])("udp:%s is invalid", (address) => {
  expect(parseSyslogAddress(address, SYSLOG_PORT)).toHaveProperty("error");
});

test("an address without a default port needs a port", () => {
  expect(parseSyslogAddress("192.0.2.1", null)).toHaveProperty("error");
});
