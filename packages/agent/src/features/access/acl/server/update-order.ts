import type { ServerModule } from '../../../../cluster/server-module.js';
import type { CallRule } from '../../../../request/call-rule.js';
import { requireWanted, WriteOrder } from '../../../../request/write-order.js';
import type { State } from '../../../../store/state.js';
import { policyCas, roleCas, tokenCas } from '../conditional-updates.js';
import {
  policyImport,
  policyUpdate,
  roleImport,
  roleUpdate,
  tokenImport,
  tokenUpdate,
} from '../write-endpoints.js';

export interface UpdateOrder extends ServerModule {
  readonly callRule: CallRule;
}

/** For each endpoint that replaces an item, whether it has a condition. */
const REPLACERS: ReadonlyMap<string, boolean> = new Map([
  ...[policyCas, roleCas, tokenCas].map(({ name }) => [name, true] as const),
  ...[policyUpdate, roleUpdate, tokenUpdate, policyImport, roleImport, tokenImport].map(
    ({ name }) => [name, false] as const,
  ),
]);

/**
 * Lets a check-and-set of a policy, role or token enter this datacenter's log only while no other
 * write of the item is under way, so that its condition still holds when it is applied.
 */
export function updateOrder(server: { readonly holder: { readonly state: State } }): UpdateOrder {
  const order = new WriteOrder();
  return {
    callRule: {
      interceptWrite(write, next) {
        const { endpoint, call } = write;
        const isConditional = REPLACERS.get(endpoint.name);
        if (isConditional === undefined) return next(write);
        const [subject] = endpoint.global?.subjects(call.request, server.holder.state) ?? [];
        if (subject?.type !== 'change') return next(write);
        return order.run(subject.key, isConditional, async (hasWaited) => {
          if (hasWaited || isConditional) requireWanted(write);
          return await next(write);
        });
      },
    },
  };
}
