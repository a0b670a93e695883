// The names and commands that messages suggest.
import { afterEach, expect, test } from "vitest";
import {
  buildCreationHint,
  createUnknownNameError,
  findIntendedName,
  requireKnownNames,
} from "#core/util/known-names";
import { listLocalNames } from "#core/util/local-names";
import { setSuggestedConfig, setSuggestedSources, suggestCommand } from "#core/util/suggested-commands";

afterEach(() => {
  setSuggestedSources([]);
  setSuggestedConfig(null);
});

test.each([
  ["a.snap", "route list", " --from=a.snap"],
  ["a.snap", "status --zone=az1 --probe", ""],
  ["a.snap", "doctor unmute", ""],
  ["a.snap", "az drain az1", ""],
  ["http://m", "status --zone=az1", " --from=http://m --http-token-file=token"],
  ["http://m", "doctor -v --fix", ""],
  ["http://m", "topology", ""],
])("with --from=%s, the suggestion %j gains %j", (source, command, added) => {
  setSuggestedSources([source], "token");
  expect(suggestCommand(...command.split(" "))).toBe(`ovn-icctl ${command}${added}`);
});

test("a suggestion names the config file", () => {
  setSuggestedConfig("a b.json");
  expect(suggestCommand("status")).toBe("ovn-icctl status --config 'a b.json'");
});

test.each([
  [["londn", "paris"], 'did you mean "londn"?'],
  [[], "no zone was found"],
  [["a"], "expected one of a"],
  [[..."abcdefghij"], "expected one of a, b, c, d, e, f, g, h, i, j"],
  [[..."abcdefghijk"], "expected one of a, b, c, d, e, f, g, h, i, j, ..."],
])("among %j, an unknown zone london has the hint %j", (known, hint) => {
  expect(createUnknownNameError("zone", "london", known)).toMatchObject({
    code: "unknown-zone",
    hints: [hint],
  });
});

test("only an unknown name is rejected", () => {
  expect(() => requireKnownNames("zone", ["az1", "az9"], ["az1"])).toThrow('unknown zone "az9"');
  expect(() => requireKnownNames("zone", ["az1"], ["az1"])).not.toThrow();
});

test("a part between slashes can be the intended name", () => {
  expect(findIntendedName("production/ts1", ["ts1"])).toBe("ts1");
});

test.each([
  [["tenant"], 'did you mean "tenant"?'],
  [[], "check the name."],
])("among %j, the hint to create tenannt starts with %j", (known, start) => {
  expect(buildCreationHint("tenannt", known, { zone: null, argv: [] })).toMatchObject({
    text: `${start} To create tenannt instead, run`,
  });
});

test.each([
  ["az1/lr1", ["lr1", "az1/lr1"]],
  ["az10/lr1", ["az10/lr1"]],
])("in az1, %s can stand for %j", (text, names) => {
  expect(listLocalNames("az1", text)).toEqual(names);
});
