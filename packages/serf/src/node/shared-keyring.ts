import { option } from '@konsul/runtime/internal';
import { keyringOf, keyringRule } from '@konsul/swim/internal';
import { refuseOption } from '../errors.js';
import type { SerfOptions } from '../serf.js';

type KeyringOptions = Pick<SerfOptions, 'keyring' | 'onKeyringChange'>;

/**
 * The options for several members of one process that save their keys by one hook. They share one
 * `Keyring`, since a restart gives all of them the saved keys. The calls of the hook do not overlap.
 *
 * @throws SerfError INVALID_CONFIG.
 */
export function sharedKeyring({ keyring, onKeyringChange }: KeyringOptions): KeyringOptions {
  if (keyring === undefined || onKeyringChange === undefined) return {};
  const problem =
    keyringRule(keyring, 'keyring') ?? option.callback(onKeyringChange, 'onKeyringChange');
  if (problem !== undefined) refuseOption(problem);
  let saving: Promise<void> = Promise.resolve();
  return {
    keyring: keyringOf(keyring),
    onKeyringChange: (changed) => {
      const save = (): Promise<void> => onKeyringChange(changed);
      saving = saving.then(save, save);
      return saving;
    },
  };
}
