import { type Clock, type Label, labelEvent } from '@konsul/runtime/internal';
import type { WireFrame } from '../core/transfer/transfer-frame.js';
import { isRpcError } from '../errors.js';
import type { Peer } from './dialer.js';

/** The name of a frame on the simulator's page. The message of an error may hold data, so it is left out. */
export function frameLabel(frame: WireFrame): Label {
  switch (frame.type) {
    case 'request':
      return { text: frame.method, call: { id: frame.id, step: 'request' }, body: frame.body };
    case 'response': {
      const { id, more, error, body } = frame;
      const call = { id, step: more ? 'part' : 'answer' } as const;
      if (error === undefined) return { text: more ? 'partial result' : 'result', call, body };
      const reason = error.reason ? ` (${error.reason})` : '';
      return { text: `error ${error.code}${reason}`, kind: 'failure', call };
    }
    case 'cancel':
      return { text: 'cancellation', call: { id: frame.id, step: 'cancel' } };
    case 'go-away':
      return { text: 'RPC go-away' };
    case 'piece':
      return frame.body.length > 0
        ? { text: `RPC piece of #${frame.id}` }
        : { text: 'RPC mark', kind: 'heartbeat' };
    default:
      return { text: `RPC ${frame.type}`, kind: 'heartbeat' };
  }
}

/** Reports a call that has failed at the caller. A handler's error is on the page with its frame. */
export function labelFailedCall(
  clock: Clock,
  call: { readonly peer: Peer; readonly method: string; readonly body: Uint8Array },
  error: unknown,
): void {
  if (!isRpcError(error) || error.isReceived) return;
  const { peer, method, body } = call;
  const fate = error.mayHaveRun ? 'may have run' : 'has not run';
  const text = `call ${method} fails with ${error.code} and ${fate}`;
  labelEvent(clock, { text, kind: 'failure', body, peer });
}
