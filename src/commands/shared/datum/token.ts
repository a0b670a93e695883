/** Tokenizer for `COLUMN[:KEY]=VALUE`, sets and maps (ovs-vsctl(8), "Database Values"). */
import { CommandError } from "../index.ts";

const DELIMITERS = new Set(":=, []{}!<>");

/** Returns whether a character ends an unquoted token. */
export function isDelimiter(character: string): boolean {
  return DELIMITERS.has(character);
}

/** A token and its end offset. */
export interface DatumToken {
  readonly text: string;
  readonly end: number;
}

/**
 * Reads a token that ends at the next unquoted delimiter. Quotes are kept in the token, and so are
 * backslashes inside quotes. Outside quotes, a backslash escapes the next character.
 * @example readToken("a:b", 0); // { text: "a", end: 1 }
 */
export function readToken(source: string, start: number): DatumToken {
  let text = "";
  let quoted = false;
  let at = start;
  for (; at < source.length; at++) {
    const character = source.charAt(at);
    if (character === "\\") {
      at += 1;
      if (at >= source.length) throw new CommandError(`${source.slice(start)}: backslash at end of argument`);
      text += quoted ? `\\${source.charAt(at)}` : source.charAt(at);
    } else if (!quoted && isDelimiter(character)) {
      break;
    } else {
      text += character;
      if (character === '"') quoted = !quoted;
    }
  }
  if (quoted) throw new CommandError(`${source.slice(start)}: quoted string extends past end of argument`);
  return { text, end: at };
}
