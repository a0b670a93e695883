/** The remotes that a session has yet to try in the current pass. A backoff delay separates the passes. */
export class RemoteQueue {
  /** All remotes in the order of the next pass. The most recently selected remote is first. */
  #order: readonly string[] = [];
  #untried: string[] = [];
  #current: string | null = null;

  get isEmpty(): boolean {
    return this.#untried.length === 0;
  }

  /** Starts a pass through a new list of remotes. */
  reset(remotes: readonly string[]): void {
    this.#order = remotes;
    this.#current = remotes.find((remote) => remote === this.#current) ?? null;
    this.#untried = [...remotes];
  }

  /** Starts a new pass after the end of a useful connection. */
  restart({ includeCurrent }: { readonly includeCurrent: boolean }): void {
    this.#untried = this.#order.filter((remote) => remote !== this.#current);
    if (includeCurrent && this.#current !== null) this.#untried.push(this.#current);
  }

  /** Removes and returns the next eligible remote. Starts a new pass if the previous one has ended. */
  take(isEligible: (remote: string) => boolean): string | undefined {
    this.#untried = (this.isEmpty ? this.#order : this.#untried).filter(isEligible);
    return this.#untried.shift();
  }

  /** Records the remote that the session uses. The remotes of cancelled attempts count as untried again. */
  select(remote: string, cancelled: readonly string[]): void {
    this.#current = remote;
    const index = this.#order.indexOf(remote);
    const untried = new Set([...cancelled, ...this.#untried]);
    this.#order = [...this.#order.slice(index), ...this.#order.slice(0, index)];
    this.#untried = this.#order.filter((other) => other !== remote && untried.has(other));
  }
}
