import type { FlagValues } from '@konsul/runtime/command-line';

/** Converts `-node-meta key=value` to the `key:value` of the API. */
export function nodeMetaQuery(flags: FlagValues): readonly string[] {
  return flags.list('node-meta').map((text) => text.replace('=', ':'));
}
