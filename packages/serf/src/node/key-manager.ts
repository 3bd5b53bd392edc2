import { type GossipKey, isSwimError, readGossipKey } from '@konsul/swim/internal';
import type { KeyOperation } from '../core/input.js';
import { SerfError } from '../errors.js';
import { KEY_OPTION_RULES, readCallOptions } from '../option-rules.js';
import type { KeyManager, KeyOptions, KeyResult } from '../serf.js';

const NO_KEY: Uint8Array = new Uint8Array(0);

/** The content of a keyring request. */
export interface KeyRequestOptions {
  readonly operation: KeyOperation;
  readonly key: Uint8Array;
  readonly relayFactor: number;
}

/** Creates a key manager that sends its requests with `send`. */
export function createKeyManager(
  send: (request: KeyRequestOptions) => Promise<KeyResult>,
): KeyManager {
  const change =
    (operation: KeyOperation) =>
    async (given: GossipKey, options: KeyOptions = {}): Promise<KeyResult> => {
      const key = readKey(given);
      const { relayFactor = 0 } = readCallOptions(`keys.${operation}`, options, KEY_OPTION_RULES);
      return await send({ operation, key, relayFactor });
    };
  return {
    install: change('install'),
    use: change('use'),
    remove: change('remove'),
    list: async (options = {}) => {
      const { relayFactor = 0 } = readCallOptions('keys.list', options, KEY_OPTION_RULES);
      return await send({ operation: 'list', key: NO_KEY, relayFactor });
    },
  };
}

function readKey(key: GossipKey): Uint8Array {
  try {
    return readGossipKey(key);
  } catch (error) {
    throw isSwimError(error) ? new SerfError('INVALID_KEY', error.detail) : error;
  }
}
