/** The result of decoding invalid bytes. */
export interface Malformed {
  readonly type: 'malformed';
  readonly reason: string;
}

/** Converts values to bytes and back. */
export interface Codec<T> {
  encode(value: T): Uint8Array;
  /**
   * Decodes a value. Never throws: for invalid bytes from the network it returns {@link Malformed}.
   */
  decode(bytes: Uint8Array): T | Malformed;
}

/**
 * Distinguishes {@link Malformed} from a decoded value by its `type` field. This is safe because no
 * real message has that value in a `type` field.
 */
export function isMalformed(value: unknown): value is Malformed {
  return (
    typeof value === 'object' && value !== null && 'type' in value && value.type === 'malformed'
  );
}

/** Builds a codec from an encoding and a decoding function, which may throw. */
export function codecOf<T>(pair: {
  encode(value: T): Uint8Array;
  decode(bytes: Uint8Array): T;
}): Codec<T> {
  return {
    encode: pair.encode,
    decode(bytes) {
      try {
        return pair.decode(bytes);
      } catch (error) {
        return { type: 'malformed', reason: error instanceof Error ? error.message : 'unreadable' };
      }
    },
  };
}
