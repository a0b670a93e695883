/** Recognizes secrets by their names. ovn-icctl-gather(8) documents the rules. For map keys, use `redactMapValue`. */

/** The text that replaces a secret. */
export const REDACTED = "<redacted>";

/** A value is a secret if its key contains any of these substrings. */
const SECRET_SUBSTRINGS = /passw|passphrase|secret|token|credential|psk|(?:api|access|auth|priv|private)key/;

/**
 * These words indicate a secret only when they appear as whole words. OVN's tunnel keys are identifiers, not
 * secrets.
 */
const SECRET_WORDS = /\b(?:pass|pwd|auth|authorization|community|(?<!\b(?:tnl|tunnel) )keys?)\b/;

/** Checks whether the name of a key, a column or a table suggests that its values are secrets. */
export function isSecretKey(key: string): boolean {
  const words = key.replace(/([a-z])([A-Z])/g, "$1 $2").replace(/[^a-z]+/gi, " ");
  return SECRET_SUBSTRINGS.test(key.toLowerCase()) || SECRET_WORDS.test(words.toLowerCase());
}

/**
 * The user and the password of a URL (RFC 3986 §3.2.1). A password can contain unescaped delimiters, so it extends to the
 * last `@` before the next URL. Digits that are followed by a path are a port.
 */
const URL_PASSWORD = /(:\/\/[^:/?#[]*:)(?!\d+[/?#])(?:(?!:\/\/).)+@/g;

/** Replaces the password, and the query parameters whose names suggest a secret, in each URL of a text. */
export function redactUrls(text: string): string {
  return text.replace(/:\/\/[^\s"]+/g, (url) =>
    url
      .replace(URL_PASSWORD, `$1${REDACTED}@`)
      .replace(/([?&][\w.-]+=)[^?&#]+/g, (parameter, start: string) =>
        isSecretKey(start) ? start + REDACTED : parameter,
      ),
  );
}
