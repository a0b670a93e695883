import { defineScenarioTests } from "./scenarios.ts";

defineScenarioTests("sid");
