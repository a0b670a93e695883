/**
 * The page's colors and font. They are needed for canvas and SVG output, where the page's CSS has no effect.
 */

const COLORS = [
  "foreground",
  "muted",
  "faint",
  "line",
  "background",
  "surface",
  "shade",
  "accent",
  "on-accent",
  "tint",
  "danger",
] as const;
type Color = (typeof COLORS)[number];

export interface Palette extends Readonly<Record<Color, string>> {
  readonly font: string;
}

/** Reads the palette of the current theme. */
export function readPalette(): Palette {
  const probe = document.createElement("i");
  document.body.append(probe);
  const resolveColor = (name: Color) => {
    probe.style.color = `var(--${name})`;
    return getComputedStyle(probe).color;
  };
  const colors = Object.fromEntries(COLORS.map((name) => [name, resolveColor(name)]));
  const font = getComputedStyle(probe).fontFamily;
  probe.remove();
  return { ...(colors as Record<Color, string>), font };
}

const context = document.createElement("canvas").getContext("2d");

/** Returns the width of a string in pixels. */
export function measureTextWidth(text: string, font: string): number {
  if (context === null) return 0;
  context.font = font;
  return context.measureText(text).width;
}

/** Truncates a string to fit within `width`, and marks the truncation with an ellipsis. */
export function truncateToWidth(text: string, font: string, width: number): string {
  if (measureTextWidth(text, font) <= width) return text;
  let end = text.length - 1;
  while (end > 1 && measureTextWidth(`${text.slice(0, end)}…`, font) > width) end--;
  return `${text.slice(0, end)}…`;
}
