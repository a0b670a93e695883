import { describe } from "vitest";
import { selectReleases } from "#test/harness/select-releases";
import { defineScenarioTests } from "./scenarios.ts";

describe.each(selectReleases("23.03.1", "sid"))("OVN %s", (release) => defineScenarioTests(release));
