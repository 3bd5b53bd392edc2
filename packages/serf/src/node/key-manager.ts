import { type GossipKey, isSwimError, readGossipKey } from '@konsul/swim/internal';
import type { KeyOperation } from '../core/input.js';
import { isSerfError, SerfError } from '../errors.js';
import { KEY_OPTION_RULES, readCallOptions } from '../option-rules.js';
import type { KeyManager, KeyOptions, KeyResult } from '../serf.js';

const NO_KEY: Uint8Array = new Uint8Array(0);
/** The most members that an error's message names. */
const NAMED_COUNT_MAX = 5;

/** The content of a keyring request. */
export interface KeyRequestOptions {
  readonly operation: KeyOperation;
  readonly key: Uint8Array;
  readonly relayFactor: number;
}

/**
 * Creates a key manager that sends its requests with `send`.
 *
 * @param failedMembers - the names of the failed members. No request reaches them, but they may return.
 */
export function createKeyManager(
  send: (request: KeyRequestOptions) => Promise<KeyResult>,
  failedMembers: () => readonly string[],
): KeyManager {
  const change =
    (operation: KeyOperation) =>
    async (given: GossipKey, options: KeyOptions = {}): Promise<KeyResult> => {
      const key = readKey(given);
      const { relayFactor = 0 } = readCallOptions(`keys.${operation}`, options, KEY_OPTION_RULES);
      const failed = failedMembers();
      const tally = await send({ operation, key, relayFactor });
      if (tally.errorCount === 0 && tally.silentMembers.size === 0 && failed.length === 0)
        return tally;
      const detail = describeFailures(operation, tally, failed);
      throw new SerfError('KEY_CHANGE_INCOMPLETE', detail, { tally });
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

/** The answers of all members to a change of keys, whether or not all have made it. */
export async function tallyOf(change: Promise<KeyResult>): Promise<KeyResult> {
  try {
    return await change;
  } catch (error) {
    if (isSerfError(error) && error.tally !== undefined) return error.tally;
    throw error;
  }
}

function describeFailures(
  operation: KeyOperation,
  tally: KeyResult,
  failed: readonly string[],
): string {
  const { memberCount, responseCount, errorCount, messages, silentMembers } = tally;
  const failures = [
    ...Array.from(messages, ([name, message]) => `${name}: ${message}`),
    ...Array.from(silentMembers, (name) => `${name}: no answer`),
    ...failed.map((name) => `${name}: failed`),
  ];
  const unnamedCount = failures.length - NAMED_COUNT_MAX;
  return [
    `keys.${operation} was confirmed by ${responseCount - errorCount} of ${memberCount + failed.length} members`,
    ...failures.slice(0, NAMED_COUNT_MAX),
    ...(unnamedCount > 0 ? [`and ${unnamedCount} more`] : []),
    ...(failed.length > 0 ? ['call forceLeave for a member that will not return'] : []),
  ].join('; ');
}

function readKey(key: GossipKey): Uint8Array {
  try {
    return readGossipKey(key);
  } catch (error) {
    throw isSwimError(error) ? new SerfError('INVALID_KEY', error.detail) : error;
  }
}
