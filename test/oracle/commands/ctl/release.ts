import { execFile } from "node:child_process";
import { promisify } from "node:util";
import type { OvnInstallation, OvnProgram, OvnSchemaFile } from "#sandbox/installation";
import { findInstallation, linkPrograms, requirePrograms } from "#sandbox/installation";
import type { OvnRelease } from "#test/harness/programs/ovn-releases";
import { detectVersion, ensureOvnRoot } from "#test/harness/programs/ovn-releases";

/** The programs and schemas of a release. */
export interface ReleaseFiles {
  program(name: OvnProgram): string;
  schema(name: OvnSchemaFile): string;
}

/**
 * Locates the programs for an OVN release. Installs the release if necessary.
 *
 * @param directory a directory for wrapper scripts.
 */
export async function findRelease(release: OvnRelease, directory: string): Promise<ReleaseFiles> {
  const installation = findInstallation(ensureOvnRoot(release));
  requirePrograms(installation, ["ovsdb-server", "ovsdb-tool", "ovn-ic-nbctl", "ovn-ic-sbctl"]);
  const programs = linkPrograms(installation, directory);
  await checkVersion(installation, programs.get("ovn-ic-nbctl") ?? "", release);
  return {
    program: (name) => requirePath(programs.get(name), name),
    schema: (name) => requirePath(installation.schemas.get(name), name),
  };
}

function requirePath(path: string | undefined, name: string): string {
  if (path === undefined) throw new Error(`${name} is not installed`);
  return path;
}

/** Checks the major and minor version, because messages differ between releases. */
async function checkVersion(
  { location: place }: OvnInstallation,
  program: string,
  release: OvnRelease,
): Promise<void> {
  const { stdout } = await promisify(execFile)(program, ["--version"]);
  const [, version = "none"] = /^\S+ (\S+)/.exec(stdout) ?? [];
  const series = detectVersion(release).slice(0, "YY.MM".length);
  if (version.startsWith(`${series}.`)) return;
  throw new Error(`the OVN ${place} is ${version}, but these cases require ${release}`);
}
