/**
 * Converts `--ssl-groups` to the runtime's list of key exchange groups. OpenSSL (Node.js) and BoringSSL (Bun) have
 * different groups, and both reject a whole list that has one unknown name.
 */
import { createSecureContext } from "node:tls";
import { ConnectionError } from "../support/errors.ts";

const RUNTIME = "bun" in process.versions ? "bun" : "node";

const BUILD_NAMES = { bun: "the standalone executable (Bun)", node: "the Node.js build" } as const;

/** The common groups that only one of the runtimes has. Tested with Node.js 20 and Bun 1.4. */
const EXCLUSIVE_GROUPS = {
  bun: ["X25519MLKEM768", "MLKEM1024"],
  node: ["X448", "ffdhe2048", "ffdhe3072", "ffdhe4096", "ffdhe6144", "ffdhe8192"],
} as const;

/** The spelling that both runtimes accept, by lower-case name. BoringSSL lacks the IANA name secp256r1. */
const PORTABLE_NAMES: ReadonlyMap<string, string> = new Map([
  ...[...EXCLUSIVE_GROUPS.bun, ...EXCLUSIVE_GROUPS.node, "X25519", "P-256", "P-384", "P-521"].map(
    (name) => [name.toLowerCase(), name] as const,
  ),
  ["secp256r1", "P-256"],
]);

/**
 * Returns the listed groups that the runtime has, in their order. An empty list keeps the runtime's default.
 *
 * @throws ConnectionError if the runtime has none of the groups.
 * @example tls.connect({ host, port, ...getGroupOptions({ groups: "X25519MLKEM768:X25519" }) });
 */
export function getGroupOptions({ groups = "" }: { readonly groups?: string }): { ecdhCurve?: string } {
  if (groups === "") return {};
  // OpenSSL 3.5 also has tuples ("/"), optional groups ("?") and key shares ("*"), which allow no further group.
  const names = (groups.match(/[^:/,\s?*]+/g) ?? []).map(
    (name) => PORTABLE_NAMES.get(name.toLowerCase()) ?? name,
  );
  // Skipping such an entry would allow the group that it excludes.
  if (names.some((name) => name.startsWith("-")))
    throw createError(groups, 'a group cannot be removed with "-"; list the allowed groups');
  const available: string[] = [];
  // Test each name with its predecessors, because the libraries also reject a second name for the same group.
  for (const name of names) if (isAccepted([...available, name])) available.push(name);
  if (available.length === 0) throw createError(groups, describeMissingGroups(names));
  return { ecdhCurve: available.join(":") };
}

function isAccepted(names: readonly string[]): boolean {
  // Node.js takes "auto" as a request for all of its default groups.
  if (names.includes("auto")) return false;
  try {
    createSecureContext({ ecdhCurve: names.join(":"), ca: [] });
    return true;
  } catch {
    return false;
  }
}

function describeMissingGroups(names: readonly string[]): string {
  const other = RUNTIME === "bun" ? "node" : "bun";
  const current = RUNTIME === "bun" ? BUILD_NAMES.bun : `Node.js ${process.versions.node}`;
  const elsewhere = EXCLUSIVE_GROUPS[other].filter((name) => names.includes(name));
  const advice =
    elsewhere.length > 0
      ? `use ${BUILD_NAMES[other]}, which has ${elsewhere.join(" and ")}`
      : "check the names, or add a group that the server also allows, such as X25519 or P-256";
  return `${current} has none of these groups; ${advice}`;
}

function createError(text: string, problem: string): ConnectionError {
  const reason = `invalid ssl-groups "${text}": ${problem}`;
  return new ConnectionError(reason, { reason });
}
