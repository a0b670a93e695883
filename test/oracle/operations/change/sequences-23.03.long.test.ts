import { defineSequenceTests } from "./suite.ts";

defineSequenceTests("23.03.1", process.env.OVSDB_TEST_SEQUENCES);
