/**
 * Whether two plain values are equal: primitives, bytes, lists and records, to any depth. The order
 * of a record's fields does not matter.
 */
export function isSame(left: unknown, right: unknown): boolean {
  if (Object.is(left, right)) return true;
  if (typeof left !== 'object' || typeof right !== 'object') return false;
  if (left === null || right === null) return false;
  if (left instanceof Uint8Array || right instanceof Uint8Array) {
    return left instanceof Uint8Array && right instanceof Uint8Array && isSameBytes(left, right);
  }
  if (Array.isArray(left) || Array.isArray(right)) {
    return Array.isArray(left) && Array.isArray(right) && isSameList(left, right);
  }
  return isSameRecord(left, right);
}

/** Whether two byte arrays hold the same bytes. */
export function isSameBytes(left: Uint8Array, right: Uint8Array): boolean {
  if (left.length !== right.length) return false;
  for (let at = 0; at < left.length; at += 1) {
    if (left[at] !== right[at]) return false;
  }
  return true;
}

function isSameList(left: readonly unknown[], right: readonly unknown[]): boolean {
  return left.length === right.length && left.every((item, at) => isSame(item, right[at]));
}

function isSameRecord(left: object, right: object): boolean {
  const names = Object.keys(left);
  const values = left as Readonly<Record<string, unknown>>;
  const others = right as Readonly<Record<string, unknown>>;
  return (
    names.length === Object.keys(right).length &&
    names.every((name) => Object.hasOwn(others, name) && isSame(values[name], others[name]))
  );
}
