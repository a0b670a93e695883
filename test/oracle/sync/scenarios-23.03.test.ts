import { defineScenarioTests } from "./scenarios.ts";

defineScenarioTests("23.03.1");
