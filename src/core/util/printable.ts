/** Text from databases as people may see it: names and values are whatever somebody wrote there. */

/** Characters of a long text that are shown. */
const MAX_PRINTED_CHARS = 900;

/**
 * Control characters of ASCII and of ISO 6429, halves of surrogate pairs, and what turns the direction of
 * text (UAX #9).
 */
const UNPRINTABLE = /[\p{Cc}\p{Cs}\u061c\u200e\u200f\u2028\u2029\u202a-\u202e\u2066-\u2069]/gu;

/**
 * A text of one line, without what a terminal would obey, and of reasonable length.
 *
 * Two thirds of what is shown of a long text are its beginning, where it says what it is about, one third its
 * end, where it says why.
 *
 * @param maxChars characters that are shown.
 * @example toPrintable("a\nb\u001b[31m"); // "a\\nb\\x1b[31m"
 */
export function toPrintable(text: string, maxChars = MAX_PRINTED_CHARS): string {
  const omitted = text.length - maxChars;
  if (omitted <= 0) return escapeControlChars(text);
  const tail = Math.floor(maxChars / 3);
  return `${escapeControlChars(text.slice(0, maxChars - tail))}… (${omitted} more characters) …${escapeControlChars(text.slice(-tail))}`;
}

/** The same for texts of any length. */
export function escapeControlChars(text: string): string {
  return text.replace(UNPRINTABLE, escapeCharacter);
}

/** The same for texts of several lines, in which tabs may be, too. */
export function escapeMultiline(text: string): string {
  return text.replace(UNPRINTABLE, (character) =>
    character === "\n" || character === "\t" ? character : escapeCharacter(character),
  );
}

/**
 * One JSON text, that a terminal doesn't obey either: of control characters, JSON itself escapes only those
 * of ASCII.
 */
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
 * Words of a command line, as they can be pasted into a shell. A terminal obeys nothing in it.
 *
 * It is not to go through `toPrintable`, which would cut a long one: a shell would get other words.
 */
export function shellQuote(words: readonly string[]): string {
  return words.map(shellQuoteWord).join(" ");
}

function shellQuoteWord(word: string): string {
  if (/^[\w@%+=:,./-]+$/.test(word)) return word;
  if (escapeControlChars(word) === word) return `'${word.replaceAll("'", "'\\''")}'`;
  const characters = [...word].map((one) =>
    one === "\\" || one === "'" ? `\\${one}` : escapeControlChars(one).replace("\\x", "\\u00"),
  );
  return `$'${characters.join("")}'`;
}
