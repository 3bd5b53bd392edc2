import { type Endpoint, isLoopbackHost } from '@konsul/runtime/internal';
import { refuseOption } from '../errors.js';
import { keyringOf } from '../keyring.js';
import type { SwimTransport } from '../transport.js';
import type { MemberlistCodecOptions } from '../wire/memberlist-codec.js';

/**
 * Demands a label or a key from a member that other machines can reach by the default transport.
 * Without them, two clusters merge when one gets an address of the other.
 *
 * @throws SwimError INVALID_CONFIG.
 */
export function checkLabelChosen(
  { bind, transport }: { readonly bind?: Endpoint; readonly transport?: SwimTransport },
  { label, keyring = [] }: MemberlistCodecOptions = {},
): void {
  if (transport !== undefined || isLoopbackHost(bind?.host ?? '')) return;
  if (label !== undefined || keyringOf(keyring).cipherKeys().length > 0) return;
  refuseOption(
    'a member that other machines can reach needs a label or a key, or two clusters merge when one ' +
      "gets an address of the other. In a new cluster, give all members wire: { label: 'my-service' }. " +
      "In a running cluster without a label, set wire: { label: '' }: members with and without " +
      'a label never meet, so a rolling restart cannot add one',
  );
}
