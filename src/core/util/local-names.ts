/** Lists the names that `[ZONE/]NAME` can stand for in a zone. A name can itself contain a slash. */
export function listLocalNames(zone: string, text: string): string[] {
  return text.startsWith(`${zone}/`) ? [text.slice(zone.length + 1), text] : [text];
}
