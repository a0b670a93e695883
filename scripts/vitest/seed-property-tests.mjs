// Sets the random seed for property tests, so that runs are repeatable. OVSDB_TEST_SEED overrides the seed. A
// failing test prints the seed.
import fc from "fast-check";

fc.configureGlobal({ ...fc.readConfigureGlobal(), seed: Number(process.env.OVSDB_TEST_SEED) });
