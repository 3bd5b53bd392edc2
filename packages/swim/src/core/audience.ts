/**
 * Maximum length of each of the two lists in an {@link Audience}. A member that does not fit into
 * them may be sent an update that it already has.
 */
const RECORDED_COUNT_MAX = 64;

/**
 * The members that need no more copies of an update: those that we received it from, and those that
 * we sent it to. Only the first group is certain to have it, since our packets may have been lost.
 * Members are compared by object identity.
 */
export class Audience {
  #heard: object[] | undefined;
  #receivers: object[] | undefined;

  /** @param heardFrom - the member that we received the update from. */
  constructor(heardFrom?: object) {
    this.#heard = heardFrom === undefined ? undefined : [heardFrom];
  }

  has(receiver: object): boolean {
    return this.#receivers?.includes(receiver) === true || this.#heard?.includes(receiver) === true;
  }

  /** Records that we received the update from this member. */
  hear(receiver: object): void {
    if (this.#heard === undefined) this.#heard = [receiver];
    else if (this.#heard.length < RECORDED_COUNT_MAX && !this.#heard.includes(receiver)) {
      this.#heard.push(receiver);
    }
  }

  /** Records that we sent the update to this receiver. */
  add(receiver: object): void {
    // Create the array with its first element: that takes less memory than an empty array that
    // grows.
    if (this.#receivers === undefined) this.#receivers = [receiver];
    else if (this.#receivers.length < RECORDED_COUNT_MAX) this.#receivers.push(receiver);
  }

  /**
   * Forgets the members that we sent the update to, so that it can be sent to them again.
   * @returns false when there were none.
   */
  startOver(): boolean {
    if (this.#receivers === undefined) return false;
    this.#receivers = undefined;
    return true;
  }
}
