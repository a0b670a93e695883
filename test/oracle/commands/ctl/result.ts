/** The observable result of a ctl command. */
export interface CtlResult {
  readonly stdout: string;
  readonly stderr: string;
  /** The exit status, or 128 plus the signal number. */
  readonly status: number;
  /** The resulting database contents, one line per row. */
  readonly contents: readonly string[];
}

/** Normalizes timestamps and random UUIDs. */
export function normalizeResult({ stdout, stderr, status, contents }: CtlResult): CtlResult {
  const names = new UuidNormalizer();
  return {
    stdout: names.replaceIn(stdout),
    stderr: names.replaceIn(sortConflicts(normalizeLog(stderr))),
    status,
    contents: contents.map((row) => row.replaceAll(UUID_PATTERN, "<uuid>")).sort(),
  };
}

/** Removes the timestamps from log lines. */
function normalizeLog(text: string): string {
  return text.replace(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ\|/gm, "<time>|");
}

/** The server may report two conflicting rows in either order. */
function sortConflicts(text: string): string {
  return text.replace(
    /First row, (with UUID .+?)\. {2}Second row, (with UUID .+?)\.(?=",")/g,
    (_, first, second) =>
      [first, second]
        .sort((left: string, right: string) => (textAfterUuid(left) < textAfterUuid(right) ? -1 : 1))
        .join("; "),
  );
}

function textAfterUuid(text: string): string {
  return text.slice(text.indexOf(","));
}

/**
 * Matches random UUIDs. The fixed UUIDs from the fixture and the generator contain well-known groups of
 * digits, and do not match.
 */
const UUID_PATTERN =
  /\b(?![0-9a-f]{8}-0000-4000-8000-|abcdef00-1111-4222-8333-)[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}\b/g;

/** Replaces UUIDs with placeholders that are numbered in order of first appearance. */
class UuidNormalizer {
  readonly #names = new Map<string, string>();

  replaceIn(text: string): string {
    return text.replace(UUID_PATTERN, (uuid) => {
      const name = this.#names.get(uuid) ?? `<uuid ${this.#names.size + 1}>`;
      this.#names.set(uuid, name);
      return name;
    });
  }
}
