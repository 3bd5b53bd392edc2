/**
 * Members that are recorded per update, for each of the two lists. Beyond that, a member
 * may get an update it knows.
 */
const RECORDED_COUNT_MAX = 64;

/**
 * The members that need no more copies of an update: those that told it to us, and those that we
 * sent it to. Our packets may have been lost, so only the first are certain to know it. Receivers
 * are compared by identity.
 */
export class Audience {
  #heard: object[] | undefined;
  #told: object[] | undefined;

  /** @param heardFrom - the member that told us the update. */
  constructor(heardFrom?: object) {
    this.#heard = heardFrom === undefined ? undefined : [heardFrom];
  }

  has(receiver: object): boolean {
    return this.#told?.includes(receiver) === true || this.#heard?.includes(receiver) === true;
  }

  /** Records that this receiver told us the update. */
  hear(receiver: object): void {
    if (this.#heard === undefined) this.#heard = [receiver];
    else if (this.#heard.length < RECORDED_COUNT_MAX && !this.#heard.includes(receiver)) {
      this.#heard.push(receiver);
    }
  }

  /** Records that we sent the update to this receiver. */
  tell(receiver: object): void {
    // Create the array with its first element: that takes less memory than an empty array that
    // grows.
    if (this.#told === undefined) this.#told = [receiver];
    else if (this.#told.length < RECORDED_COUNT_MAX) this.#told.push(receiver);
  }

  /** Forgets the members that we sent the update to. @returns false when there were none. */
  startOver(): boolean {
    if (this.#told === undefined) return false;
    this.#told = undefined;
    return true;
  }
}
