import { describe, expect, it } from "vitest";
import {
  getLinkLocalMac,
  hostKey,
  hostKeys,
  isAddressSetElement,
  isMacKey,
  parsePortAddresses,
  parsePortAddressesStrict,
} from "#core/net/port-addresses";
import { formatPrefix, parseAddress } from "#core/net/prefix";

describe("port addresses", () => {
  it.each([
    ["aa:aa:aa:aa:aa:01", true],
    ["aa:aa:aa:aa:aa:01 169.254.100.1/24 fd00::1/64", true],
    ["aa:aa:aa:aa:aa:01  10.0.0.1", true],
    ["aa:aa:aa:aa:aa:01 10.0.0.1 and more", false],
    ["aa:aa:aa:aa:aa:01 dynamic", false],
    ["aa:aa:aa:aa:aa", false],
    ["unknown", false],
    ["", false],
  ])("strict parsing accepts %j: %s", (text, whole) => {
    expect(parsePortAddressesStrict(text) !== null).toBe(whole);
  });

  it.each([
    ["A:aa:aa:aa:aa:01", "0a:aa:aa:aa:aa:01"],
    ["10.0.0.1/24", "10.0.0.1"],
    ["FD00:0::1/64", "fd00::1"],
    ["ten", null],
    ["10.0.0.255", "10.0.0.255"],
    ["010.0.0.1", "10.0.0.1"],
    ["10.0.0.256", null],
    ["10.0.0.1.", null],
    ["10.0.1", null],
  ])("the host key of %s is %s", (text, key) => {
    expect(hostKey(text)).toBe(key);
  });

  it("hostKeys stops at the first invalid word", () => {
    expect(hostKeys(["aa:aa:aa:aa:aa:01 10.0.0.1/24 x 10.0.0.2", "router", "10.0.0.1"])).toEqual([
      "aa:aa:aa:aa:aa:01",
      "10.0.0.1",
    ]);
    expect(["aa:aa:aa:aa:aa:01", "fd00:1:222::33:44"].map(isMacKey)).toEqual([true, false]);
  });

  it.each([
    ["10.0.0.1", true],
    ["10.0.0.1/24", true],
    ["10.0.0.0/255.0.0.255", true],
    ["fd00::1", true],
    ["fd00::/64", true],
    ["fd00::1/ffff::1", true],
    ["aa:aa:aa:aa:aa:01", true],
    ["aa:aa:aa:00:00:00/ff:ff:ff:00:00:00", true],
    ["10.0.0.1/33", false],
    ["10.0.0.0/fd00::", false],
    ["aa:aa:aa:aa:aa:01/24", false],
    ["10.0.0", false],
    ["10.0.0.1 10.0.0.2", false],
    ["$other", false],
    ["", false],
  ])("%j is a valid address set element: %s", (text, is) => {
    expect(isAddressSetElement(text)).toBe(is);
  });
});

describe("parsePortAddresses", () => {
  it("reads addresses in order, by family", () => {
    const addresses = parsePortAddresses("aa:bb:cc:00:00:01 fd00::1/64 169.254.100.1/24 10.0.0.1");
    expect(addresses?.mac).toBe("aa:bb:cc:00:00:01");
    expect(addresses?.ipv4.map(formatPrefix)).toEqual(["169.254.100.1/24", "10.0.0.1/32"]);
    expect(addresses?.ipv6.map(formatPrefix)).toEqual(["fd00::1/64"]);
  });

  it("stops at the first invalid address", () => {
    expect(parsePortAddresses("aa:bb:cc:00:00:01 10.0.0.1 junk 10.0.0.2")?.ipv4).toHaveLength(1);
  });

  it.each(["", "unknown", "router", "dynamic", "10.0.0.1", "aa:bb:cc:00:00 10.0.0.1"])(
    "returns null for %j",
    (text) => {
      expect(parsePortAddresses(text)).toBeNull();
    },
  );
});

it.each([
  ["fe80::800:ff:fe00:6402", "0a:00:00:00:64:02"],
  ["fe80::800:ff:fd00:6402", null],
  ["fe80::800:fe:fe00:6402", null],
  ["fd00::800:ff:fe00:6402", null],
])("%s is derived from the MAC %s", (text, mac) => {
  const address = parseAddress(text);
  expect(address && getLinkLocalMac(address)).toBe(mac);
});
