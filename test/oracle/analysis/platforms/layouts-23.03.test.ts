import { RUNS_ALL_COMBINATIONS } from "#test/harness/combinations";
import { defineLayoutTests } from "./suite.ts";

defineLayoutTests("23.03.1", RUNS_ALL_COMBINATIONS);
