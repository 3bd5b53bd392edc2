import { isName } from './envelope.js';

/**
 * Asks a hub to which datacenters it would relay the caller's calls, also those that are down and so have
 * no advert. The request names the datacenters that have been asked already, so that no question circles.
 */
export const TARGETS_METHOD = 'konsul.targets';
const NAME_COUNT_MAX = 4_096;

export function encodeNames(names: readonly string[]): Uint8Array {
  return Buffer.from(names.join(','));
}

export function decodeNames(bytes: Uint8Array): readonly string[] {
  return Buffer.from(bytes).toString().split(',', NAME_COUNT_MAX).filter(isName);
}
