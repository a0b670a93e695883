import { defineSequenceTests } from "./suite.ts";

defineSequenceTests("sid", process.env.OVSDB_TEST_SEQUENCES);
