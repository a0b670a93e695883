// What a program did, in a form in which two of them can be compared.

/** What a program did. */
export interface CtlResult {
  readonly stdout: string;
  readonly stderr: string;
  /** The exit status, or 128 + number of the signal that ended it, as a shell has it. */
  readonly status: number;
  /** The contents of the database afterwards, a line per row. */
  readonly contents: readonly string[];
}

/** An answer without what differs from run to run: times, and uuids that are not the fixture's. */
export function normalizeResult({ stdout, stderr, status, contents }: CtlResult): CtlResult {
  const names = new UuidNormalizer();
  return {
    stdout: names.replaceIn(stdout),
    stderr: names.replaceIn(sortConflicts(normalizeLog(stderr))),
    status,
    contents: contents.map((row) => row.replaceAll(UUID_PATTERN, "<uuid>")).sort(),
  };
}

/** Log lines without their time. */
function normalizeLog(text: string): string {
  return text.replace(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ\|/gm, "<time>|");
}

/** The server names two conflicting rows in either order. */
function sortConflicts(text: string): string {
  return text.replace(
    /First row, (with UUID .+?)\. {2}Second row, (with UUID .+?)\.(?=",")/g,
    (_, first, second) =>
      [first, second]
        .sort((a: string, b: string) => (textAfterUuid(a) < textAfterUuid(b) ? -1 : 1))
        .join("; "),
  );
}

function textAfterUuid(text: string): string {
  return text.slice(text.indexOf(","));
}

/** Every uuid that isn't one of the fixture's, or of the generator's: chance makes no such middle. */
const UUID_PATTERN =
  /\b(?![0-9a-f]{8}-0000-4000-8000-|abcdef00-1111-4222-8333-)[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}\b/g;

/** Gives uuids names in the order of their first appearance. */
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
