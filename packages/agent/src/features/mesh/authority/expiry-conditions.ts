import type { Condition } from '../../../telemetry/condition-kinds.js';

/** Each has the conditions `KIND-expiring` and `KIND-expired`. */
export const EXPIRING_KINDS = ['cert-file', 'authority', 'service-root'] as const;

/** The certificates whose end a condition reports; none for a condition of another kind. */
export function certificatesNamedBy({
  name,
  evidence,
}: Condition): readonly { readonly name: string; readonly expires: string }[] {
  if (!EXPIRING_KINDS.some((kind) => name.startsWith(`${kind}-expir`))) return [];
  return Array.from(
    evidence.matchAll(/(?:^|; )(.+?) is valid until (\S+Z)/g),
    ([, name = '', expires = '']) => ({ name, expires }),
  );
}
