/** Escaping and quoting of untrusted text, such as names and values from databases. */

const MAX_PRINTED_CHARS = 900;

/** C0 and C1 control characters, lone surrogates, and bidirectional formatting characters (UAX #9). */
const UNPRINTABLE = /[\p{Cc}\p{Cs}\u061c\u200e\u200f\u2028\u2029\u202a-\u202e\u2066-\u2069]/gu;

/**
 * Escapes control characters and truncates the text, so that the text is safe to print on one line.
 *
 * Truncation removes the middle of the text, because a message usually starts with its subject and ends with
 * the reason.
 *
 * @param maxChars the number of characters to keep
 * @example toPrintable("a
 * b\u001b[31m"); // "a\
 * b\\x1b[31m"
 */
export function toPrintable(text: string, maxChars = MAX_PRINTED_CHARS): string {
  const omitted = text.length - maxChars;
  if (omitted <= 0) return escapeControlChars(text);
  const tail = Math.floor(maxChars / 3);
  return `${escapeControlChars(text.slice(0, maxChars - tail))}… (${omitted} more characters) …${escapeControlChars(text.slice(-tail))}`;
}

/** Escapes control characters without truncating. */
export function escapeControlChars(text: string): string {
  return text.replace(UNPRINTABLE, escapeCharacter);
}

/** Escapes control characters except newlines and tabs. */
export function escapeMultiline(text: string): string {
  return text.replace(UNPRINTABLE, (character) =>
    character === "\n" || character === "\t" ? character : escapeCharacter(character),
  );
}

/** Serializes to JSON that is safe to print. `JSON.stringify` only escapes ASCII control characters. */
export function toPrintableJson(value: unknown): string {
  return JSON.stringify(value).replace(
    /[\u007f-\u009f\u061c\u200e\u200f\u2028\u2029\u202a-\u202e\u2066-\u2069]/g,
    toUnicodeEscape,
  );
}

function escapeCharacter(character: string): string {
  if (character === "\n") return "\\n";
  const code = character.charCodeAt(0);
  return code < 256 ? `\\x${code.toString(16).padStart(2, "0")}` : toUnicodeEscape(character);
}

function toUnicodeEscape(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}

/**
 * Formats a command line for pasting into bash, dash, zsh or fish (3.4 or later). The result contains no
 * control characters, except for newlines at the end of an argument.
 *
 * Do not pass the result to `toPrintable`, because truncation would change the command.
 */
export function shellQuote(words: readonly string[]): string {
  return words.map(shellQuoteWord).join(" ");
}

/**
 * Like `shellQuote`, but writes each placeholder as an unquoted `<NAME>`. A shell reads that as a redirection from a
 * missing file, or as a syntax error, and does not run the command.
 */
export function formatCommandLine(command: {
  readonly argv: readonly string[];
  readonly placeholders?: readonly string[];
}): string {
  const { argv, placeholders = [] } = command;
  if (placeholders.length === 0) return shellQuote(argv);
  const pattern = new RegExp(`(?<![\\w-])(${placeholders.join("|")})(?![\\w-])`);
  const formatPart = (part: string, i: number) => (i % 2 === 1 ? `<${part}>` : part && shellQuoteWord(part));
  const line = argv.map((word) => word.split(pattern).map(formatPart).join("") || "''").join(" ");
  // fish truncates the file that follows ">" even though it does not run the command. Insert an empty word,
  // so that a path after a placeholder is not taken as that file.
  return line.replaceAll("> /", ">'' /");
}

function shellQuoteWord(word: string): string {
  // A word that starts with "=" or "%" must be quoted, because zsh expands a leading "=" and fish expands a
  // leading "%".
  if (/^[\w@+:,./-][\w@%+=:,./-]*$/.test(word)) return word;
  if (word === "") return "''";
  // Write trailing newlines literally inside quotes, because the shell would strip them from the output of
  // `$(printf ...)`.
  if (word.endsWith("\n")) {
    let end = word.length;
    while (word[end - 1] === "\n") end--;
    return `${end === 0 ? "" : shellQuoteWord(word.slice(0, end))}'${word.slice(end)}'`;
  }
  // Produce control characters with `printf`, because dash and fish do not support the $'...' syntax.
  if (escapeControlChars(word) !== word)
    return `"$(printf '${word.replace(/^-|[\\'%!]/g, toOctalEscapes).replace(UNPRINTABLE, toOctalEscapes)}')"`;
  // Escape backslashes outside the single quotes, because fish treats a backslash as an escape character even
  // inside single quotes.
  return word.replace(/(['\\])|[^'\\]+/g, (text, special) =>
    special === undefined ? `'${text}'` : `\\${text}`,
  );
}

function toOctalEscapes(character: string): string {
  const bytes = [...new TextEncoder().encode(character)];
  return bytes.map((byte) => `\\${byte.toString(8).padStart(3, "0")}`).join("");
}
