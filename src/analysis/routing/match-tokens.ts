/** Splits a match expression into tokens, in linear time and without recursion. */

/** A comment cannot span lines. The end of a string is found separately, because a pattern can overflow the stack. */
const TOKEN_PATTERN =
  /\/\/.*|\/\*(?:.*?\*\/)?|&&|\|\||[=!<>]=|\[[^[\]]*\]|[$@][\w.]+|[\w.:]+(?:\/[\w.:]+)?|\S/g;

/**
 * Returns the tokens without the comments. If a string or a comment is not terminated, its opening delimiter is the
 * last token.
 */
export function tokenizeMatch(match: string): string[] {
  const tokens: string[] = [];
  TOKEN_PATTERN.lastIndex = 0;
  for (let found = TOKEN_PATTERN.exec(match); found !== null; found = TOKEN_PATTERN.exec(match)) {
    const token = found[0] === '"' ? readString(match, found.index) : found[0];
    if (token === '"' || token === "/*") return [...tokens, token];
    if (!token.startsWith("//") && !token.startsWith("/*")) tokens.push(token);
    TOKEN_PATTERN.lastIndex = found.index + token.length;
  }
  return tokens;
}

/** Returns the string at `start` with its quotes, or only the opening quote if the string is not terminated. */
function readString(match: string, start: number): string {
  for (let at = start + 1; at < match.length; at += match[at] === "\\" ? 2 : 1)
    if (match[at] === '"') return match.slice(start, at + 1);
  return '"';
}
