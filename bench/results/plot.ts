/** Renders line plots with two logarithmic axes as SVG. */

export interface Curve {
  readonly name: string;
  readonly points: readonly (readonly [x: number, y: number])[];
}

const [WIDTH, HEIGHT] = [720, 360];
const LINE_HEIGHT_PX = 16;
const MARGINS_PX = { left: 70, right: 130, top: 20, bottom: 50 };
/**
 * Curve colours that are distinguishable with red-green colour blindness, on both light and dark backgrounds.
 */
const COLOURS = ["#0072b2", "#56b4e9", "#d55e00", "#e69f00"];

/**
 * Renders the curves as an SVG plot.
 * @throws Error if there are no points to plot.
 */
export function renderPlot(
  curves: readonly Curve[],
  labels: { readonly x: string; readonly y: string },
): string {
  const points = curves.flatMap((curve) => curve.points);
  const [xs, ys] = [createLogScale(points.map(([x]) => x)), createLogScale(points.map(([, y]) => y))];
  const right = WIDTH - MARGINS_PX.right;
  const bottom = HEIGHT - MARGINS_PX.bottom;
  const across = (x: number) => round(MARGINS_PX.left + xs.place(x) * (right - MARGINS_PX.left));
  const up = (y: number) => round(bottom - ys.place(y) * (bottom - MARGINS_PX.top));
  const names = spreadLabels(curves.map(({ points: own }) => up(own.at(-1)?.[1] ?? 1)));
  const lines = [
    ...ys.powers.map((y) => [
      `<path class="grid" d="M${MARGINS_PX.left} ${up(y)}H${right}"/>`,
      `<text x="${MARGINS_PX.left - 8}" y="${up(y) + 4}" text-anchor="end">${format(y)}</text>`,
    ]),
    ...xs.powers.map((x) => [
      `<path class="grid" d="M${across(x)} ${MARGINS_PX.top}V${bottom}"/>`,
      `<text x="${across(x)}" y="${bottom + 18}" text-anchor="middle">${format(x)}</text>`,
    ]),
    [
      `<text x="${(MARGINS_PX.left + right) / 2}" y="${HEIGHT - 10}" text-anchor="middle">${labels.x}</text>`,
      `<text transform="translate(16 ${(MARGINS_PX.top + bottom) / 2}) rotate(-90)" text-anchor="middle">${labels.y}</text>`,
    ],
    ...curves.map(({ name, points: own }, i) => {
      const colour = COLOURS[i % COLOURS.length];
      const path = own.map(([x, y]) => `${across(x)} ${up(y)}`).join("L");
      const dots = own.map(([x, y]) => `<circle cx="${across(x)}" cy="${up(y)}" r="3" fill="${colour}"/>`);
      return [
        `<path d="M${path}" fill="none" stroke="${colour}" stroke-width="2"/>`,
        ...dots,
        `<text x="${right + 8}" y="${(names[i] ?? 0) + 4}" style="fill:${colour}">${name}</text>`,
      ];
    }),
  ];
  const style =
    "text{font:13px sans-serif;fill:#333}.grid{stroke:#ccc;fill:none}" +
    "@media(prefers-color-scheme:dark){text{fill:#ccc}.grid{stroke:#555}}";
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img" aria-label="${labels.y} by ${labels.x}">`,
    `<style>${style}</style>`,
    ...lines.flat(),
    "</svg>\n",
  ].join("\n");
}

/** Moves labels down until they do not overlap. */
function spreadLabels(heights: readonly number[]): number[] {
  const moved = [...heights];
  let free = Number.NEGATIVE_INFINITY;
  for (const i of heights.map((_, n) => n).sort((a, b) => (heights[a] ?? 0) - (heights[b] ?? 0))) {
    moved[i] = Math.max(heights[i] ?? 0, free);
    free = (moved[i] ?? 0) + LINE_HEIGHT_PX;
  }
  return moved;
}

/** Returns a logarithmic scale that covers all `values`. The scale starts and ends at a power of ten. */
function createLogScale(values: readonly number[]): { powers: number[]; place: (value: number) => number } {
  if (values.length === 0) throw new Error("cannot plot: no data points");
  const first = Math.floor(Math.log10(Math.min(...values)));
  const last = Math.max(first + 1, Math.ceil(Math.log10(Math.max(...values))));
  return {
    powers: Array.from({ length: last - first + 1 }, (_, i) => 10 ** (first + i)),
    place: (value) => (Math.log10(value) - first) / (last - first),
  };
}

const round = (value: number) => Math.round(value * 10) / 10;
const format = (value: number) => value.toLocaleString("en");
