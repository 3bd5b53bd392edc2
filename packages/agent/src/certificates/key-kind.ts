/** The type and size of a key. For elliptic curves, the number of bits determines the curve. */
export interface KeyKind {
  readonly type: 'ec' | 'rsa';
  readonly bits: number;
}

/** The key type that is used when no other is configured. */
export const DEFAULT_KEY: KeyKind = { type: 'ec', bits: 256 };

/** The curves by their number of bits. */
export const CURVES: Readonly<Record<number, string>> = {
  256: 'P-256',
  384: 'P-384',
  521: 'P-521',
};
const RSA_BITS: readonly number[] = [2048, 4096];

/** Returns the reason why keys of this kind cannot be generated, or undefined if they can. */
export function keyKindProblem({ type, bits }: KeyKind): string | undefined {
  if (type === 'ec') {
    return bits in CURVES ? undefined : `EC key length must be one of (256, 384, 521), got ${bits}`;
  }
  return RSA_BITS.includes(bits)
    ? undefined
    : `RSA key length must be one of (2048, 4096), got ${bits}`;
}
