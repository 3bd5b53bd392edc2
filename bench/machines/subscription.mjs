import { randomUUID } from 'node:crypto';
import { decode, encode, NO_BYTES } from '../../test/support/load/protobuf-fields.mjs';
import { CHANGES, CHANGES_REQUEST } from '../../test/support/load/stand-in.mjs';

const ID_BYTES = 8;

/** A stand-in's side of the answers that a server tracks for it, in one consistency mode. */
export class Subscription {
  name = randomUUID();
  session = NO_BYTES;
  isEnded = false;
  #isStale;
  #lastId = 0;
  #seenCount = 0;
  /** By the id of each answer, the function to call when it is no longer current. */
  #answers = new Map();

  constructor({ isStale }) {
    this.#isStale = isStale;
  }

  get hasSession() {
    return this.session.length > 0;
  }

  /** Call it before the read, since a report may overtake its answer. @returns the answer's id. */
  add(onDropped) {
    this.#lastId += 1;
    this.#answers.set(this.#lastId, onDropped);
    return this.#lastId;
  }

  drop(answerId) {
    const onDropped = this.#answers.get(answerId);
    this.#answers.delete(answerId);
    onDropped?.();
  }

  /** How far this subscription has followed its reports, for a request of the other one. */
  encodePosition() {
    if (!this.hasSession) return NO_BYTES;
    const { name: subscriber, session } = this;
    return encode(CHANGES_REQUEST, { subscriber, session, seenCount: this.#seenCount });
  }

  /** The body of a request for changes. `more` has further fields. */
  encodeRequest(more = {}) {
    return encode(CHANGES_REQUEST, {
      subscriber: this.name,
      session: this.session,
      isStale: Number(this.#isStale),
      seenCount: this.#seenCount,
      ...more,
    });
  }

  /** Applies the reply to a request for changes. @returns whether the server knew the session. */
  applyReply(body) {
    const { isTracked, reportCount = 0, changed = NO_BYTES } = decode(CHANGES, body);
    if (!isTracked) return false;
    this.#seenCount = Math.max(this.#seenCount, reportCount);
    const ids = new DataView(changed.buffer, changed.byteOffset, changed.length);
    for (let at = 0; at < changed.length; at += ID_BYTES) this.drop(ids.getFloat64(at, true));
    return true;
  }

  end() {
    this.isEnded = true;
    for (const answerId of [...this.#answers.keys()]) this.drop(answerId);
  }
}
