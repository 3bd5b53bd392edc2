/**
 * A shallow copy of one of Node's objects, so that a program's changes stay in that program.
 * Accessors still reach the original, since many of them load a module or check their receiver.
 */
export function ownCopy(
  original: object,
  keys: readonly PropertyKey[] = Reflect.ownKeys(original),
): object {
  const copy: object = Object.create(Object.getPrototypeOf(original));
  for (const key of keys) {
    const descriptor = Object.getOwnPropertyDescriptor(original, key);
    if (descriptor === undefined) continue;
    if (descriptor.get) descriptor.get = () => Reflect.get(original, key);
    if (descriptor.set) descriptor.set = (value) => void Reflect.set(original, key, value);
    Object.defineProperty(copy, key, { ...descriptor, configurable: true });
  }
  return copy;
}

/** Like `Object.assign`, but passes over setters and read-only properties, and copies accessors. */
export function replace<Target extends object>(target: Target, properties: object): Target {
  return Object.defineProperties(target, Object.getOwnPropertyDescriptors(properties));
}
