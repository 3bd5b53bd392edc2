import type { Cancellation } from '@konsul/runtime/internal';
import type { Attempt } from './routed-call-options.js';

/** All attempts share one getter: V8 makes an object with a getter of its own slow, and collects it late. */
const SIGNAL_PROPERTY: PropertyDescriptor = {
  enumerable: true,
  configurable: true,
  get(this: { readonly cancellation: Cancellation }): AbortSignal {
    return this.cancellation.abortSignal;
  },
};

/** Gives an attempt its `signal`, which is made only when the sender reads it. */
export function withSignal(
  attempt: Omit<Attempt, 'signal'> & { cancellation: Cancellation },
): Attempt {
  return Object.defineProperty<unknown>(attempt, 'signal', SIGNAL_PROPERTY) as Attempt;
}
