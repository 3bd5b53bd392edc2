import { isSwimError, type Keyring, type SwimErrorCode } from '@konsul/swim';
import type { KeyringAccess, KeyringFailure } from '../core/keyring-access.js';

/** The messages that peers and their tools get. Source: Serf with memberlist up to 0.5.3, word for word. */
const FAILURES: ReadonlyMap<SwimErrorCode, KeyringFailure> = new Map([
  ['INVALID_KEY', 'key size must be 16, 24 or 32 bytes'],
  ['KEY_NOT_INSTALLED', 'Requested key is not in the keyring'],
  ['KEY_IS_PRIMARY', 'Removing the primary key is not allowed'],
]);

const UNSAVED: KeyringFailure =
  'a restart would undo the change; give this member the option onKeyringChange, which saves its keys';

/**
 * Adapts SWIM's keyring for the core: failures are texts, and keys are base64.
 *
 * @param isSaved - whether changes outlast a restart. Otherwise all are refused, since a member that
 * restarts with its old keys would be locked out, or bring back a removed key.
 */
export function adaptKeyring(keyring: Keyring, isSaved: boolean): KeyringAccess {
  const changed = (change: () => void): KeyringFailure | undefined =>
    isSaved ? failureOf(change) : UNSAVED;
  return {
    get size(): number {
      return keyring.size;
    },
    install: (key) => changed(() => keyring.add(key)),
    use: (key) => changed(() => keyring.use(key)),
    remove: (key) => changed(() => keyring.remove(key)),
    list: () => keyring.list().map((key) => Buffer.from(key).toString('base64')),
  };
}

function failureOf(change: () => void): KeyringFailure | undefined {
  try {
    change();
    return undefined;
  } catch (error) {
    if (!isSwimError(error)) throw error;
    return FAILURES.get(error.code) ?? error.message;
  }
}
