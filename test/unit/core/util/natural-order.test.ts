import fc from "fast-check";
import { expect, test } from "vitest";
import { compareNatural } from "#core/util/natural-order";

test("sorts numbers in names numerically", () => {
  const sorted = [
    "",
    "24.03.9",
    "24.3.10",
    "24.09",
    "24.10",
    "a",
    "ts",
    "ts-5",
    "ts1",
    "ts1a",
    "ts2",
    "ts10",
  ];
  expect(sorted.toReversed().sort(compareNatural)).toEqual(sorted);
});

test("sorts names identically for any input order", () => {
  const name = fc.string({ unit: fc.constantFrom("0", "1", "2", "-", ".", "a", "b"), maxLength: 5 });
  fc.assert(
    fc.property(fc.array(name, { maxLength: 6 }), (names) => {
      const sorted = names.toSorted(compareNatural);
      expect(names.toReversed().sort(compareNatural)).toEqual(sorted);
      for (const [i, earlier] of sorted.entries())
        for (const later of sorted.slice(i)) expect(compareNatural(earlier, later)).toBeLessThanOrEqual(0);
    }),
  );
});
