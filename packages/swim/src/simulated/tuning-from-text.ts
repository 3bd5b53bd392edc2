import { unknownOption } from '@konsul/runtime';
import type { SwimConfigInput } from '../config.js';
import { lanConfig } from '../core/config.js';
import { refuseOption } from '../errors.js';

/**
 * Parses tuning options that are given as text, keyed by the configuration's field names. Numbers,
 * `true` and `false` are converted. Any other text is passed on, so that `resolveConfig` can refuse
 * it and name the allowed values.
 *
 * @throws SwimError INVALID_CONFIG for an unknown name.
 */
export function tuningFromText(
  options: Readonly<Record<string, string>>,
): Omit<SwimConfigInput, 'name'> {
  const kinds: Record<string, unknown> = { ...lanConfig('any'), profile: 'lan' };
  const settable = Object.keys(kinds).filter(
    (key) => key === 'profile' || ['number', 'boolean'].includes(typeof kinds[key]),
  );
  const read = Object.entries(options).map(([key, text]): [string, unknown] => {
    if (!settable.includes(key)) refuseOption(unknownOption(key, settable));
    return [key, typeof kinds[key] === 'number' ? number(text) : (FLAGS.get(text) ?? text)];
  });
  return Object.fromEntries(read);
}

const FLAGS: ReadonlyMap<string, boolean> = new Map([
  ['true', true],
  ['false', false],
]);

function number(text: string): number | string {
  const value = Number(text);
  return text.trim() === '' || Number.isNaN(value) ? text : value;
}
