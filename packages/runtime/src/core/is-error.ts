/**
 * True for an error of any realm. Jest runs a program in a realm of its own, where the errors of
 * Node's own modules fail `instanceof Error`.
 */
export function isError(value: unknown): value is Error {
  return value instanceof Error || Object.prototype.toString.call(value) === '[object Error]';
}
