import { MARK_ID, type WireFrame } from './transfer-frame.js';

/**
 * Numbers a caller's requests in the order in which they leave. The peer demands rising ids, so a
 * request could otherwise overtake a burst only after each request of that burst was announced.
 */
export class WireIds {
  readonly #wireIds = new Map<number, number>();
  readonly #callIds = new Map<number, number>();
  #lastWireId = 0;

  /** A frame with the id that the peer knows. Undefined if the peer has not heard of its call. */
  toWire(frame: WireFrame): WireFrame | undefined {
    if (!('id' in frame) || frame.id === MARK_ID) return frame;
    let id = this.#wireIds.get(frame.id);
    if (id === undefined) {
      if (frame.type !== 'request' && frame.type !== 'announce') return undefined;
      id = ++this.#lastWireId;
      this.#wireIds.set(frame.id, id);
      this.#callIds.set(id, frame.id);
    }
    return id === frame.id ? frame : { ...frame, id };
  }

  /** The call with this id on the wire; 0 if it has ended, and `Infinity` if it never left. */
  callIdOf(wireId: number): number {
    return wireId > this.#lastWireId ? Infinity : (this.#callIds.get(wireId) ?? 0);
  }

  /** Whether a call had left when the peer read the request with `wireId`. */
  hasLeftBy(callId: number, wireId: number): boolean {
    return (this.#wireIds.get(callId) ?? Infinity) <= wireId;
  }

  forget(callId: number): void {
    this.#callIds.delete(this.#wireIds.get(callId) ?? 0);
    this.#wireIds.delete(callId);
  }
}
