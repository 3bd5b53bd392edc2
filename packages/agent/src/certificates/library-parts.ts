import { createRequire } from 'node:module';

const LIBRARY = '@peculiar/x509';

/**
 * The dependencies of the X.509 library, each after those that it needs. Only direct ones may be
 * listed, since a strict package manager resolves no others.
 */
const PARTS = [
  'tsyringe',
  '@peculiar/asn1-schema',
  '@peculiar/asn1-x509',
  '@peculiar/asn1-cms',
  '@peculiar/asn1-rsa',
  '@peculiar/asn1-pkcs9',
  '@peculiar/asn1-ecc',
  '@peculiar/asn1-csr',
  '@peculiar/asn1-x509-post-quantum',
];

/**
 * Returns one function for each part of the X.509 library; the function loads that part, and may
 * return a promise. The list is empty if the library is loaded already.
 *
 * The program `konsul` has the library in its bundle. When it is built, `tools/bundle-chunks.mjs`
 * replaces this module, and reads `PARTS` to do so.
 */
export function unloadedParts(): readonly (() => unknown)[] {
  const own = createRequire(import.meta.url);
  const path = own.resolve(LIBRARY);
  if (own.cache[path] !== undefined) return [];
  const library = createRequire(path);
  const parts = PARTS.map((part) => () => library(part));
  // tsyringe needs the polyfill. The library is an ES module, which only `require` puts into `cache`.
  return [() => own('reflect-metadata'), ...parts, () => own(LIBRARY)];
}
