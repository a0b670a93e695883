import type { PacketSet, PacketSpace } from "./packet-space.ts";
import { NO_PACKETS } from "./packet-space.ts";

/** A binary tree of unions. It finds the few sets that contain a request without testing all the others. */
export class SetTree<T extends { readonly packets: PacketSet }> {
  readonly union: PacketSet;
  readonly #items: readonly T[];
  readonly #children: readonly SetTree<T>[];

  constructor(space: PacketSpace, items: readonly T[]) {
    const middle = items.length >> 1;
    const halves = middle === 0 ? [] : [items.slice(0, middle), items.slice(middle)];
    this.#items = items;
    this.#children = halves.map((half) => new SetTree(space, half));
    const [low, high] = this.#children;
    this.union = low && high ? space.unite(low.union, high.union) : (items[0]?.packets ?? NO_PACKETS);
  }

  /** Lists the items whose sets pass a test, in their original order. A superset of such a set must pass too. */
  filter(test: (set: PacketSet) => boolean): readonly T[] {
    if (!test(this.union)) return [];
    return this.#children.length === 0 ? this.#items : this.#children.flatMap((child) => child.filter(test));
  }
}
