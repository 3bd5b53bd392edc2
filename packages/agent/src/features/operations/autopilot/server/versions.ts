/** Numbers with dots, then a prerelease and build metadata as in Semantic Versioning. */
const VERSION = /^v?(\d+(?:\.\d+)*)(?:-([\w.-]+))?(?:\+[\w.-]+)?$/i;

/** Whether a text is a version that {@link compareVersions} can order, such as `2` or `v1.4.0-rc.1`. */
export function isVersion(text: string): boolean {
  return VERSION.test(text);
}

/**
 * Orders versions from old to new. Missing numbers are 0, so `1.2` equals `1.2.0`. All texts that
 * are no versions are equal, and older than every version.
 */
export function compareVersions(one: string, other: string): number {
  const [, numbers, prerelease] = VERSION.exec(one) ?? [];
  const [, otherNumbers, otherPrerelease] = VERSION.exec(other) ?? [];
  if (numbers === undefined || otherNumbers === undefined) {
    return Number(numbers !== undefined) - Number(otherNumbers !== undefined);
  }
  const order = compareParts(numbers.split('.'), otherNumbers.split('.'), '0');
  if (order !== 0) return order;
  if (prerelease === undefined || otherPrerelease === undefined) {
    return Number(prerelease === undefined) - Number(otherPrerelease === undefined);
  }
  return compareParts(partsOf(prerelease), partsOf(otherPrerelease), '');
}

/** Splits into words and numbers, so that `rc10` comes after `rc9`. */
function partsOf(prerelease: string): readonly string[] {
  return prerelease.match(/\d+|[a-z]+/gi) ?? [];
}

function compareParts(one: readonly string[], other: readonly string[], missing: string): number {
  for (let at = 0; at < Math.max(one.length, other.length); at += 1) {
    const [part, otherPart] = [one[at] ?? missing, other[at] ?? missing];
    const isNumeric = /^\d/.test(part) && /^\d/.test(otherPart);
    const [a, b] = isNumeric ? [BigInt(part), BigInt(otherPart)] : [part, otherPart];
    if (a !== b) return a < b ? -1 : 1;
  }
  return 0;
}
