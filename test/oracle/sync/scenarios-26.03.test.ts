import { defineScenarioTests } from "./scenarios.ts";

defineScenarioTests("26.03.1");
