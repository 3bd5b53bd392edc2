// JSON with the API's 64-bit numbers. The patterns never match the content of a string, because
// JSON escapes the quotes in strings.

const LARGE_FLAGS = /"Flags":\s*(\d{16,})(?![\d.eE])/g;
const WRAPPED = /\{"\$uint64":"(\d+)"\}/g;

/** Reads JSON. Flags that a `number` would round become a `bigint`. @throws SyntaxError */
export function parseJson(text: string): unknown {
  const exact = text.replace(LARGE_FLAGS, (field, digits: string) =>
    Number.isSafeInteger(Number(digits)) ? field : `"Flags":{"$uint64":"${digits}"}`,
  );
  // A reviver makes parsing several times slower, so most answers get none.
  if (exact.length === text.length) return JSON.parse(text);
  return JSON.parse(exact, (name, value) =>
    name === 'Flags' && typeof value?.$uint64 === 'string' ? BigInt(value.$uint64) : value,
  );
}

/** Writes JSON, with all digits of a `bigint`. */
export function stringifyJson(value: unknown): string {
  let hasBigint = false;
  const text = JSON.stringify(value, (_name, inner: unknown) => {
    if (typeof inner !== 'bigint') return inner;
    hasBigint = true;
    return { $uint64: String(inner) };
  });
  return hasBigint ? text.replace(WRAPPED, '$1') : text;
}
