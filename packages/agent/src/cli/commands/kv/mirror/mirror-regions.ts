import type * as api from '@konsul/client/api';

type Region = Pick<api.EnforcedRegion, 'Name' | 'Datacenters' | 'KeyPrefixes'>;

/**
 * Returns the reason why keys must not be copied under another prefix, or undefined if they may be.
 * A region protects keys by their names, so each copy needs a name that stays in the same datacenters.
 *
 * @param keys - without their prefix.
 */
export function doubtOfRenaming(
  keys: readonly string[],
  { fromPrefix, toPrefix }: { readonly fromPrefix: string; readonly toPrefix: string },
  regions: readonly Region[],
): string | undefined {
  for (const region of regions) {
    const inner = regions.filter(({ Datacenters }) =>
      Datacenters.every((name) => region.Datacenters.includes(name)),
    );
    const leaving = keys.find(
      (key) =>
        hasKey(region, fromPrefix + key) && !inner.some((one) => hasKey(one, toPrefix + key)),
    );
    if (leaving === undefined) continue;
    return `"${fromPrefix + leaving}" belongs to the region "${region.Name}", and its copy "${toPrefix + leaving}" could be read outside: choose a destination below the region's KeyPrefixes`;
  }
  return undefined;
}

function hasKey({ KeyPrefixes }: Region, key: string): boolean {
  return KeyPrefixes.some((prefix) => key.startsWith(prefix));
}
