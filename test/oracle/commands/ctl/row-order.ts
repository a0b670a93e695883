// OVN prints rows in hash order, whereas this project prints them in UUID order, so comparisons ignore the
// order.

/** Sorts the rows in a command's output. */
export function normalizeRowOrder(text: string): unknown {
  if (text.startsWith('{"data":')) return text.split("\n").map(normalizeJsonRowOrder);
  if (text.startsWith("<table"))
    return text
      .replace(/<\/table>\n$/, "")
      .split("  <tr>\n")
      .sort();
  if (/^\w+ +: /.test(text)) return text.replace(/\n$/, "").split("\n\n").sort();
  return text.split("\n").sort();
}

function normalizeJsonRowOrder(line: string): unknown {
  if (line === "") return line;
  const { data, headings }: { data: unknown[]; headings: unknown } = JSON.parse(line);
  return { data: data.map((row) => JSON.stringify(row)).sort(), headings };
}

/** Returns an order-independent form of any output or database dump. */
export function anyOrder(value: string | number | readonly string[]): unknown {
  if (typeof value !== "string") return value;
  return (
    value
      .replace(/(begin with \S+: at least) \S+ and \S+/g, "$1 two")
      // If several names are undefined, OVN reports one of them arbitrarily.
      .replace(/row id "@[^"]*" (is referenced but never created) .*/g, "a row id $1")
      // OVN prints only the first byte of an unexpected character.
      .replace(/(syntax error at )"\P{ASCII}+"/gu, "$1 a character")
      .split("\n")
      .flatMap((line): unknown[] =>
        // --oneline joins the output lines of each command.
        line.startsWith('{"data":') ? [normalizeJsonRowOrder(line)] : line.replace(/,$/, "").split("\\n"),
      )
      .map((line) => JSON.stringify(line))
      .sort()
  );
}
