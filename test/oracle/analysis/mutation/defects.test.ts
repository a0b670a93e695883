import { expect, test } from "vitest";
import { DEFECTS, plantDefect } from "./defects.ts";

test.for(DEFECTS)("$title can be planted in the current sources", (defect) => {
  expect(plantDefect(defect)).toContain(defect.replacement);
});

test.for(DEFECTS.slice(0, 1))("a defect whose text is not in the sources is rejected", (defect) => {
  expect(() => plantDefect({ ...defect, original: "no such text" })).toThrow("has 0 occurrences");
});
