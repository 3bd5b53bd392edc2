import { encodedKey } from './field-keys.js';
import { sameBytes } from './recurring-bytes.js';

/**
 * The fields of one message. Names are those on the wire, in the order in which the structure
 * declares them, because a peer may send a structure as an array in that order. Create it once per
 * message type, as a constant.
 */
export class MsgpackFields<Name extends string> {
  readonly declared: readonly Name[];
  /** The names in ascending order, in which peers write them. */
  readonly sorted: readonly Name[];
  /** The names in ascending order, each encoded with its header byte. */
  readonly sortedKeys: readonly Uint8Array[];

  /** @param declared - names of at most 31 ASCII characters. */
  constructor(declared: readonly Name[]) {
    this.declared = declared;
    this.sorted = [...declared].sort();
    this.sortedKeys = this.sorted.map(encodedKey);
  }

  /** The field whose name is at `start`, or undefined when it is unknown. */
  find(bytes: Uint8Array, start: number, length: number): Name | undefined {
    const index = this.sortedKeys.findIndex(
      (key) =>
        key.length === 1 + length && sameBytes({ bytes, start }, { bytes: key, start: 1 }, length),
    );
    return this.sorted[index];
  }
}

/** Largest incarnation and sequence number. */
export const UINT32_MAX = 0xffff_ffff;

/** Largest port. */
export const PORT_MAX = 0xffff;
