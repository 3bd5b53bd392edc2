/**
 * Makes the key of a global item readable: some keys contain NUL characters, which separate their
 * parts.
 */
export function itemName(key: string): string {
  return key.replace(/\0$/, '').replaceAll('\0', '/');
}
