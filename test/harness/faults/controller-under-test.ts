/**
 * Selects the controller for the fault tests. With OVSDB_TEST_CONTROLLER=c, the tests run OVN's ovn-ic from
 * Debian sid with that release's schemas. Failures of ovn-ic are counted but do not fail the tests.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { findInstallation, linkPrograms } from "#sandbox/installation";
import type { DatabaseId } from "../databases/names.ts";
import { SCHEMA_FILES, toDatabaseName } from "../databases/names.ts";
import { programCommand } from "../programs/built-programs.ts";
import { detectVersion, ensureOvnRoot } from "../programs/ovn-releases.ts";

export const IS_UPSTREAM = process.env.OVSDB_TEST_CONTROLLER === "c";

const sidRoot = IS_UPSTREAM ? ensureOvnRoot("sid") : undefined;

/** The name of the controller under test, for reports. */
export const CONTROLLER_LABEL = sidRoot === undefined ? "ovn-ic-tools" : `OVN ovn-ic ${detectVersion("sid")}`;

/** The directory of the schemas. */
export const SCHEMA_DIRECTORY = sidRoot === undefined ? OVN_DATA_DIR : join(sidRoot, "usr/share/ovn");

/** Returns the command that runs the controller under test as a daemon in a sandbox. */
export function getControllerCommand(sandbox: string): readonly string[] {
  if (sidRoot === undefined) return programCommand("ovn-ic");
  const path = join(sandbox, "c-bin/ovn-ic");
  if (!existsSync(path)) linkPrograms(findInstallation(sidRoot), sandbox);
  return [path];
}

/** The schema of a database. */
export function getSchemaPath(database: DatabaseId): string {
  return join(SCHEMA_DIRECTORY, `${SCHEMA_FILES[toDatabaseName(database)]}.ovsschema`);
}
