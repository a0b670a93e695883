// Seeds property tests so that runs are repeatable. OVSDB_TEST_SEED overrides the seed, and failures print
// it.
import fc from "fast-check";

fc.configureGlobal({ ...fc.readConfigureGlobal(), seed: Number(process.env.OVSDB_TEST_SEED) });
