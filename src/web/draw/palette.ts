/**
 * The page's colors and font. They are needed for canvas and SVG output, where the page's CSS has no effect.
 */

import type { DrawingLabel } from "#analysis/topology/labels";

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
  "warning",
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

/** A shorter name could not be recognized. */
const MIN_NAME_LENGTH = 5;

/** The length of the names in a label whose other words already need more than the intended width. */
export const CRAMPED_NAME_LENGTH = 12;

/** Shortens the names in a label as far as necessary to fit within `width` pixels. It may still not fit. */
export function fitLabel(label: DrawingLabel, font: string, width: number): string {
  const whole = label(Infinity);
  if (measureTextWidth(whole, font) <= width) return whole;
  let [fitting, tooLong] = [MIN_NAME_LENGTH, whole.length];
  while (tooLong - fitting > 1) {
    const length = Math.floor((fitting + tooLong) / 2);
    if (measureTextWidth(label(length), font) <= width) fitting = length;
    else tooLong = length;
  }
  return label(fitting);
}
