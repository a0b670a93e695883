import { RUNS_ALL_COMBINATIONS } from "#test/harness/combinations";
import { defineLayoutTests } from "./suite.ts";

defineLayoutTests("sid", RUNS_ALL_COMBINATIONS);
