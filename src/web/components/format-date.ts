/** @param time ISO 8601 @returns `18 December 2026, 06:12 UTC`: whoever gets a link may be elsewhere. */
export function formatUtcDate(time: string): string {
  const date = new Date(time);
  if (Number.isNaN(date.getTime())) return time;
  const text = date.toLocaleString("en-GB", { dateStyle: "long", timeStyle: "short", timeZone: "UTC" });
  return `${text.replace(" at ", ", ")} UTC`;
}
