/** One-line HTML labels whose names are shortened in the middle. CSS can cut off only the end of a text. */
import type { DrawingLabel } from "#analysis/topology/labels";
import { escapeControlChars } from "#core/util/printable";
import { CRAMPED_NAME_LENGTH, fitLabel, measureTextWidth } from "../draw/palette.ts";
import { h } from "../util/dom.ts";

const labels = new WeakMap<Element, DrawingLabel>();

/** Renders the whole text of a label. The style sheet limits its width, and `fitLabels` shortens it. */
export function renderFittedLabel(label: DrawingLabel, className = ""): HTMLElement {
  const element = h("span", { class: `fitted ${className}`.trim() }, label(Infinity));
  labels.set(element, (maxLength) => escapeControlChars(label(maxLength)));
  return element;
}

/**
 * Shortens the labels that overflow, and gives them a tooltip. If that is not enough, a label wraps, so that its state
 * stays visible. `root` must be in the document.
 */
export function fitLabels(root: Element): void {
  const all = [...root.querySelectorAll<HTMLElement>(".fitted")].flatMap((element) => {
    const label = labels.get(element);
    return label === undefined ? [] : { element, label };
  });
  // Reads and writes are separate passes, because each read after a write lays out the page again.
  for (const { element, label } of all) setText(element, label, { text: label(Infinity) });
  const fitted = all.map(({ element, label }) => ({ element, label, fit: computeFit(element, label) }));
  for (const { element, label, fit } of fitted) setText(element, label, fit);
}

interface LabelFit {
  readonly text: string;
  readonly wraps?: boolean;
}

function computeFit(element: HTMLElement, label: DrawingLabel): LabelFit {
  if (element.scrollWidth <= element.clientWidth) return { text: label(Infinity) };
  const { fontWeight, fontSize, fontFamily } = getComputedStyle(element);
  // clientWidth is rounded.
  const [font, width] = [`${fontWeight} ${fontSize} ${fontFamily}`, element.clientWidth - 1];
  const text = fitLabel(label, font, width);
  return measureTextWidth(text, font) <= width ? { text } : { text: label(CRAMPED_NAME_LENGTH), wraps: true };
}

function setText(element: HTMLElement, label: DrawingLabel, { text, wraps = false }: LabelFit): void {
  const whole = label(Infinity);
  element.textContent = text;
  element.title = text === whole ? "" : whole;
  element.classList.toggle("wrapped", wraps);
}
