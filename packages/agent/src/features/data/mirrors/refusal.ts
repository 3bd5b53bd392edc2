import { quoted } from './definition.js';
import type { Copy } from './table.js';

/** The answer to a write in a copy. Invariant: {@link copyInRefusal} of every release can read it. */
export function refusalOf({ key, mirrorId, prefix, datacenter }: Copy): string {
  return `the keys below ${quoted(key)} are read-only: mirror ${mirrorId} copies them from ${quoted(prefix)} in "${datacenter}". Change them there, or delete the mirror`;
}

/** The folder of the copy for whose sake a write was refused; undefined for any other error. */
export function copyInRefusal(error: string): string | undefined {
  const [, folder] =
    /the keys below "((?:[^"\\]|\\["\\])*)" are read-only: mirror /.exec(error) ?? [];
  return folder?.replace(/\\(.)/g, '$1');
}
