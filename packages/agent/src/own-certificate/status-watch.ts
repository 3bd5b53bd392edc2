import type { Clock, Rng } from '@konsul/runtime';
import { createRepeater, type Repeater } from '../cluster/repeater.js';
import { machineStatus } from '../features/operations/machines/endpoints.js';
import { RequestError } from '../request/request-error.js';
import type { Requester } from '../request/requester.js';

const RETRY_MS_MAX = 5000;

export interface StatusWatchOptions {
  readonly clock: Clock;
  readonly rng: Rng;
  readonly requester: Requester;
  /** The machine's token; empty while there is nothing to watch. */
  readonly token: () => string;
  readonly signal: AbortSignal;
  /** Called when the servers ask for a sign of life, or do not know the token. */
  readonly onRenewalDue: () => void;
  readonly onListingChanged: () => void;
}

/** Watches the machine's own record with a blocking query, so that an idle machine writes nothing. */
export function watchStatus(options: StatusWatchOptions): Repeater {
  const { clock, rng, requester, signal, onRenewalDue } = options;
  let minIndex = 0;
  let mustRenew = false;
  let listingIndex: number | undefined;
  const repeater = createRepeater({
    clock,
    rng,
    intervalMs: RETRY_MS_MAX,
    async task() {
      const token = options.token();
      if (token === '') return;
      // A server without a leader may grant a renewal and leave the question open. No change tells.
      const wanted = { token, minIndex, signal, ...(mustRenew && { waitMs: RETRY_MS_MAX }) };
      const { value, index } = await requester.read(machineStatus, token, wanted);
      minIndex = index;
      if (value.listingIndex !== (listingIndex ?? value.listingIndex)) options.onListingChanged();
      listingIndex = value.listingIndex;
      mustRenew = value.mustRenew;
      if (mustRenew) onRenewalDue();
      repeater.trigger();
    },
    onError(error) {
      // The servers may have lost their data, and with it their indexes.
      minIndex = 0;
      if (error instanceof RequestError && error.code === 'DENIED') onRenewalDue();
    },
  });
  repeater.trigger();
  return repeater;
}
