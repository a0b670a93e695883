/**
 * Splits batch lines using POSIX shell quoting (Shell Command Language, 2.2 "Quoting" and 2.3 "Token
 * Recognition"), so that commands can be pasted from scripts. There are no expansions or operators: `$`, `*`,
 * `{` and `|` are literal.
 */
import { CommandError } from "#commands/shared/index";

const BLANK = /[ \t\r\n\v\f]/;
/** A sequence of characters other than whitespace, quotes and backslashes. */
const UNQUOTED_TEXT = /[^ \t\r\n\v\f'"\\]+/y;

/**
 * Splits a line into words. A `#` at the start of a word begins a comment.
 *
 * @throws CommandError for an unterminated quote or a trailing backslash.
 * @example splitShellWords(`set Transit_Switch ts1 'external_ids:a="b c"' # note`).at(-1); // external_ids:a="b c"
 */
export function splitShellWords(text: string): string[] {
  const words: string[] = [];
  let word: string | null = null;
  for (let at = 0; at < text.length; ) {
    const character = text.charAt(at);
    if (BLANK.test(character)) {
      if (word !== null) words.push(word);
      word = null;
      at += 1;
      continue;
    }
    if (word === null && character === "#") break;
    const piece = readSegment(text, at);
    word = (word ?? "") + piece.value;
    at = piece.end;
  }
  if (word !== null) words.push(word);
  return words;
}

/** A segment of a word. The object holds the segment's unquoted text and its end offset. */
interface WordSegment {
  readonly value: string;
  readonly end: number;
}

function readSegment(text: string, at: number): WordSegment {
  switch (text.charAt(at)) {
    case "'": {
      const end = text.indexOf("'", at + 1);
      if (end === -1) throw unterminatedQuoteError("'", at);
      return { value: text.slice(at + 1, end), end: end + 1 };
    }
    case '"':
      return readDoubleQuoted(text, at);
    case "\\":
      if (at + 1 === text.length) throw new CommandError(`trailing backslash at character ${at + 1}`);
      return { value: text.charAt(at + 1), end: at + 2 };
    default: {
      UNQUOTED_TEXT.lastIndex = at;
      const [value = ""] = UNQUOTED_TEXT.exec(text) ?? [];
      return { value, end: at + value.length };
    }
  }
}

/** Reads a double-quoted segment. A backslash is literal unless it precedes a shell special character. */
function readDoubleQuoted(text: string, at: number): WordSegment {
  for (let end = at + 1; end < text.length; end++) {
    const character = text.charAt(end);
    if (character === "\\") end += 1;
    else if (character === '"') {
      return { value: text.slice(at + 1, end).replace(/\\([$`"\\])/g, "$1"), end: end + 1 };
    }
  }
  throw unterminatedQuoteError('"', at);
}

function unterminatedQuoteError(quote: string, at: number): CommandError {
  return new CommandError(`unterminated ${quote} quote at character ${at + 1}`);
}
