import { describe, expect, it } from "vitest";
import { formatPrefix, parsePrefix, prefixContains } from "#core/net/prefix";
import { parsePrefixList, prefixListMatches } from "#core/net/prefix-list";

describe("parsePrefixList", () => {
  it("skips leading white space and empty entries, and collects invalid entries", () => {
    const list = parsePrefixList(" 10.0.0.0/8,,\tfd00::/8, bad ,10.1.0.0/16 ");
    expect(list.prefixes.map(formatPrefix)).toEqual(["10.0.0.0/8", "fd00::/8"]);
    expect(list.invalid).toEqual(["bad ", "10.1.0.0/16 "]);
    expect(list.exists).toBe(true);
  });

  it("reports that a list exists even if its only entry is invalid", () => {
    const exists = (text: string | undefined) => parsePrefixList(text).exists;
    expect([undefined, "", ",", ",,"].map(exists)).toEqual([false, false, false, false]);
    expect([" ", " ,", ", ,", "x"].map(exists)).toEqual([true, true, true, true]);
  });

  it("matches equal and more specific prefixes of the same family", () => {
    const list = parsePrefixList("10.0.0.0/16,fd00::/32");
    const verdict = (text: string) => {
      const prefix = parsePrefix(text);
      return prefix !== null && prefixListMatches(list, prefix);
    };
    expect(
      ["10.0.0.0/16", "10.0.3.1/24", "10.0.0.0/8", "10.1.0.0/16", "fd00::1", "fe00::/32"].map(verdict),
    ).toEqual([true, true, false, false, true, false]);
  });

  it("matches nested entries in any order", () => {
    const texts = [
      "0.0.0.0/0",
      "10.0.0.0/8",
      "10.0.0.0/16",
      "10.0.0.9/24",
      "10.0.0.1",
      "10.1.0.0/16",
      "10.1.0.1/15",
      "10.255.255.255",
      "11.0.0.0/8",
      "200.0.0.0/7",
      "::/0",
      "a00::/8",
      "fd00::/64",
      "fd00::1",
      "fd00:0:0:1::/64",
    ];
    const { prefixes: all } = parsePrefixList(texts.join());
    for (const text of texts.flatMap((a) => texts.flatMap((b) => texts.map((c) => `${a},${b},${c}`)))) {
      const list = parsePrefixList(text);
      const contained = all.map((candidate) =>
        list.prefixes.some((entry) => prefixContains(entry, candidate)),
      );
      expect(
        all.map((candidate) => prefixListMatches(list, candidate)),
        text,
      ).toEqual(contained);
    }
  });
});
