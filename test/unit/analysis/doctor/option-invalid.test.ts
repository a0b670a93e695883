import { describe, expect, test } from "vitest";
import { optionInvalid } from "#analysis/doctor/checks/filters/option-invalid";
import { runChecks } from "#analysis/doctor/index";
import { IC_OPTIONS } from "#core/schema/keys/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { setRouter, setZoneOptions } from "#test/harness/analysis/fixture-mutations";
import { setPortOptions } from "./cases/mutations.ts";

type Options = Record<string, string>;

const setRouterOptions = (options: Options) => setRouter(1, { options });

const OPTIONS = [...IC_OPTIONS].map(([name, declaration]) => ({ name, ...declaration }));

describe.each([
  ["NB_Global", (options: Options) => setZoneOptions(1, options)],
  ["Logical_Router", setRouterOptions],
  ["Logical_Router_Port", setPortOptions],
])("options of %s", (table, setOptions) => {
  const applicable = OPTIONS.filter(({ tables }) => tables.includes(table));
  const selectType = (selected: string) => applicable.filter(({ type }) => type === selected);

  /** Sets all options to one value, and returns the texts of the findings. */
  function diagnose(options: readonly { name: string }[], value: string): string {
    const fixture = new DeploymentFixture();
    setOptions(Object.fromEntries(options.map(({ name }) => [name, value])))(fixture);
    const { findings } = runChecks(new DeploymentState(fixture.dumps), [optionInvalid]);
    return findings.map(({ text }) => text).join("\n");
  }

  test("reports each Boolean option that yes does not enable, or that no does not disable", () => {
    for (const [type, value, effect] of [
      ["boolean", "yes", "false"],
      ["opt-out", "no", "true"],
    ] as const) {
      const report = diagnose(selectType(type), value);
      for (const { name } of selectType(type))
        expect(report).toMatch(new RegExp(`${name}="${value}" on .* is treated as ${effect}`));
    }
  });

  test.each(["True", "False"])("accepts %s for each Boolean option", (value) => {
    expect(diagnose([...selectType("boolean"), ...selectType("opt-out")], value)).toBe("");
  });

  test("reports each option of another table", () => {
    const misplaced = OPTIONS.filter((option) => !applicable.includes(option));
    const report = diagnose(misplaced, "1");
    for (const { name } of misplaced) expect(report).toContain(`${name}=1, which applies only to`);
  });

  test("suggests each option whose name lacks a hyphen", () => {
    const misspelled = applicable.map(({ name }) => ({ name: name.replace("-", "") }));
    const report = diagnose(misspelled, "1");
    for (const { name } of applicable) expect(report).toContain(`(did you mean ${name}?)`);
  });
});
