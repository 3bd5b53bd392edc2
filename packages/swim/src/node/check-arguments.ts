import { option } from '@konsul/runtime/internal';
import { META_BYTES_MAX } from '../core/config.js';
import { SwimError } from '../errors.js';

/**
 * Checks that the peers are a list. They may come from a configuration file, where a single address
 * instead of a list is a common mistake.
 */
export function checkPeers(peers: readonly string[]): void {
  const problem = option.texts(peers, 'peers');
  if (problem !== undefined) throw new SwimError('INVALID_ADDRESS', problem);
}

export function checkMeta(meta: Uint8Array | undefined): void {
  if (meta === undefined || meta.length <= META_BYTES_MAX) return;
  throw new SwimError(
    'INVALID_CONFIG',
    `meta must have at most ${META_BYTES_MAX} bytes; it has ${meta.length}`,
  );
}
