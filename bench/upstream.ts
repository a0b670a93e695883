/** Locates OVN's own programs, including those unpacked from another Debian release. */
import { existsSync } from "node:fs";
import { dirname, join, resolve } from "node:path";

export interface Program {
  /** The argv prefix that starts the program. */
  readonly words: readonly string[];
  /** The directory that contains the schemas for the program's OVN release. */
  readonly schemas: string;
}

/**
 * Returns the program at `path`. A program in `TREE/usr/bin` has the schemas in `TREE/usr/share/ovn`. One from
 * another Debian release is started through that release's dynamic loader.
 */
export function programAt(path: string): Program {
  const tree = dirname(dirname(dirname(resolve(path))));
  const library = join(tree, "usr/lib/x86_64-linux-gnu");
  const loader = join(library, "ld-linux-x86-64.so.2");
  const schemas = join(tree, "usr/share/ovn");
  const hasLoader = tree !== "/" && existsSync(loader);
  return {
    words: hasLoader ? [loader, "--inhibit-cache", "--library-path", library, path] : [path],
    schemas: existsSync(schemas) ? schemas : "/usr/share/ovn",
  };
}

/**
 * Returns the directories that contain OVN's programs: one for the system's installation, and one for Debian
 * sid if it is installed.
 */
export function findUpstreamDirectories(): string[] {
  // The path is relative to dist/run, because the benchmark is bundled into that directory before it runs.
  const sid = join(process.env.OVN_SID_ROOT ?? join(import.meta.dirname, "../../.cache/ovn-sid"), "usr/bin");
  if (existsSync(join(sid, "ovn-ic"))) return ["/usr/bin", sid];
  process.stderr.write(`bench: ${sid} not found; comparing with the system's OVN only\n`);
  return ["/usr/bin"];
}

/**
 * Returns the ovn-ic of OVN main, which is installed under the directory in OVN_MAIN_ROOT, or null without that variable.
 *
 * @throws Error if the directory lacks the program or its schemas.
 */
export function findMainController(): string | null {
  const root = process.env.OVN_MAIN_ROOT;
  if (!root) return null;
  const program = join(root, "usr/bin/ovn-ic");
  for (const path of [program, join(root, "usr/share/ovn/ovn-nb.ovsschema")])
    if (!existsSync(path)) throw new Error(`OVN_MAIN_ROOT: ${path} not found`);
  return program;
}
