/** DOM builders. Strings are never parsed as HTML, so database contents cannot inject markup. */
import { escapeControlChars, toPrintable } from "#core/util/printable";

/**
 * A child of a DOM element. Strings are sanitized with `toPrintable`. To insert text unchanged, pass a `Text`
 * node.
 */
export type Child = Node | string | number | null;

type Attributes = Readonly<Record<string, string | number | boolean | null | undefined>>;

/**
 * Creates an HTML element with the given attributes and children.
 *
 * @example h("a", { href: "#/zone/az1" }, "az1")
 */
export function h<K extends keyof HTMLElementTagNameMap>(
  tag: K,
  attributes: Attributes = {},
  ...children: readonly Child[]
): HTMLElementTagNameMap[K] {
  return populateElement(document.createElement(tag), attributes, children);
}

/** Creates an SVG element. The arguments are the same as for `h`, which creates HTML elements. */
export function s<K extends keyof SVGElementTagNameMap>(
  tag: K,
  attributes: Attributes = {},
  ...children: readonly Child[]
): SVGElementTagNameMap[K] {
  const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
  // Keeps consecutive spaces in a saved file, which has no style sheet.
  if (tag === "text") element.setAttributeNS("http://www.w3.org/XML/1998/namespace", "xml:space", "preserve");
  return populateElement(element, attributes, children);
}

function populateElement<E extends Element>(
  element: E,
  attributes: Attributes,
  children: readonly Child[],
): E {
  for (const [name, value] of Object.entries(attributes)) {
    if (value === null || value === undefined || value === false) continue;
    element.setAttribute(name, value === true ? "" : escapeControlChars(String(value)));
  }
  for (const child of children)
    if (child !== null) element.append(typeof child === "object" ? child : toPrintable(String(child)));
  return element;
}

const ICONS = {
  zones:
    "M8 4.6v3.2M8 7.8l-3.6 3M8 7.8l3.6 3M8 1.2a1.7 1.7 0 1 0 0 3.4a1.7 1.7 0 1 0 0-3.4M3.1 10.6a1.7 1.7 0 1 0 0 3.4a1.7 1.7 0 1 0 0-3.4M12.9 10.6a1.7 1.7 0 1 0 0 3.4a1.7 1.7 0 1 0 0-3.4",
  ok: "M3.5 8.5l3 3 6-7",
  failed: "M4 4l8 8M12 4l-8 8",
  warning: "M8 2.5l6 11H2zM8 7v3M8 11.8v.2",
  affected: "M8 2.5a5.5 5.5 0 1 0 0 11 5.5 5.5 0 0 0 0-11M8 5.2v3.2M8 10.6v.2",
  off: "M4 8h8",
  unknown: "M5.8 6a2.2 2.2 0 1 1 3 2c-.6.3-.8.7-.8 1.3M8 11.8v.2",
  search: "M7 2.5a4.5 4.5 0 1 0 0 9 4.5 4.5 0 0 0 0-9M10.4 10.4l3.4 3.4",
  save: "M8 2.5v7.5M4.8 7L8 10.2 11.2 7M3 13.2h10",
  theme: "M8 2.5a5.5 5.5 0 1 0 0 11zM8 2.5a5.5 5.5 0 0 1 0 11",
  plus: "M8 3.5v9M3.5 8h9",
  minus: "M3.5 8h9",
  fit: "M3 6V3h3M13 6V3h-3M3 10v3h3M13 10v3h-3",
} as const;

export type IconName = keyof typeof ICONS;

/**
 * Renders an SVG icon.
 *
 * @param label the icon's name for screen readers. Omit it if adjacent text already describes the icon.
 */
export function icon(name: IconName, label?: string): SVGElement {
  const attributes = label === undefined ? { "aria-hidden": "true" } : { role: "img", "aria-label": label };
  const path = s("path", { d: ICONS[name] });
  return s("svg", { class: `icon ${name}`, viewBox: "0 0 16 16", ...attributes }, path);
}

/** Creates a button that shows only an icon. */
export function iconButton(name: IconName, title: string, onClick: () => void): HTMLElement {
  const button = h("button", { type: "button", title }, icon(name, title));
  button.addEventListener("click", onClick);
  return button;
}
