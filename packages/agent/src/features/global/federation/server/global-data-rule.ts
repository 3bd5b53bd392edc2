import type {
  CallRule,
  CommitWrite,
  PendingWrite,
  WriteResult,
} from '../../../../request/call-rule.js';
import { RequestError } from '../../../../request/request-error.js';
import { isFailure } from '../../../../store/apply-entry.js';
import type { State } from '../../../../store/state.js';
import { hasGlobalRule } from '../../../global-rule.js';
import { globalPermissions } from '../global-rights.js';
import { isFederated } from '../table.js';
import { type DataLossGuard, requireGlobalData } from './data-loss-guard.js';
import type { Committed, GlobalRequests } from './global-requests.js';
import { globalReadOf, mayDenyItem, missingDataError } from './missing-data.js';

export interface GlobalDataRuleOptions {
  readonly holder: { readonly state: State };
  readonly requests: GlobalRequests;
  readonly dataLossGuard: DataLossGuard;
}

/**
 * Judges requests about global data by the caller's rights in the federation's home, and leaves
 * them to the primary. A datacenter that may have lost this data refuses them.
 */
export function globalDataRule(options: GlobalDataRuleOptions): CallRule {
  const { holder, requests, dataLossGuard } = options;
  return {
    onTokenRefused(call) {
      // The caller's datacenter knows the token, and would take a denial for final.
      if (call.options.route?.length) dataLossGuard.requireTokens();
      // Tools take "ACL not found" to mean that the token which they read is gone.
      const because = globalReadOf(call) && dataLossGuard.tokensBlocker();
      if (because) throw missingDataError(because);
    },
    restrict(call, may) {
      const missing = globalReadOf(call) && dataLossGuard.missingData();
      if (missing === undefined || !mayDenyItem(call, holder.state, missing)) return may;
      // A caller without the permission must not learn from the refusal which items are here.
      if (call.endpoint.rule.authorise(call.request, holder.state, may) !== undefined) return may;
      throw missingDataError(missing.because);
    },
    rightsForRequest({ endpoint, request }, may) {
      if (endpoint.kind !== 'write' || may.globally === undefined) return may;
      if (!hasGlobalRule(endpoint)) return may;
      const isGlobal = requests.takes(endpoint, request) || endpoint.global.isAboutLock?.(request);
      return isGlobal ? may.globally() : may;
    },
    beforeConsistentRead({ endpoint, request }) {
      if (endpoint.kind !== 'read' || !endpoint.readsGlobal?.(request)) return undefined;
      const confirmation = requests.confirmRead(endpoint.isOfKeys);
      return confirmation.then(() => requireGlobalData(dataLossGuard));
    },
    interceptWrite: (write, next) => routeWrite(options, write, next),
  };
}

function routeWrite(
  parts: GlobalDataRuleOptions,
  write: PendingWrite,
  next: CommitWrite,
): Promise<WriteResult> {
  const { holder, requests, dataLossGuard } = parts;
  const { endpoint, call, command, may, checkAgain } = write;
  const { request, options, signal } = call;
  const { token, isDurable } = options;
  const isGlobal =
    hasGlobalRule(endpoint) && endpoint.global.isGlobal?.(request, holder.state) !== false;
  const isLock = endpoint.global?.isAboutLock?.(request) === true;
  const takesLock = isLock && endpoint.global?.takesLock?.(request) === true;
  if (isGlobal || isLock) dataLossGuard.requireOwnData(command, isDurable === true, takesLock);
  if (hasGlobalRule(endpoint) && requests.takes(endpoint, request)) {
    const caller = { token, isDurable, may: globalPermissions(may), signal, checkAgain };
    return requests.write(endpoint, request, caller).then(resultOf);
  }
  if (endpoint.mayWriteGlobal ?? isLock) {
    const commit = async (): Promise<Committed> => ({ ...(await next(write)), isHeld: true });
    return requests.writeLocked(commit, options).then(resultOf);
  }
  if (isGlobal) return writeOutsideFederation(parts, write, next);
  if (isDurable !== true) return next(write);
  const text = 'only writes of global data can be durable; this data stays in its datacenter';
  throw new RequestError('INVALID', text);
}

/**
 * The log refuses this write if the entry that bootstraps or joins a federation comes before it.
 * A refused write has changed nothing, so the federation can execute it.
 */
async function writeOutsideFederation(
  parts: GlobalDataRuleOptions,
  write: PendingWrite,
  next: CommitWrite,
): Promise<WriteResult> {
  const result = await next(write);
  const { answer } = result;
  const isRefused = isFailure(answer) || write.endpoint.global?.isMet?.(answer) === false;
  if (isRefused && isFederated(parts.holder.state)) {
    write.checkAgain();
    return await routeWrite(parts, write, next);
  }
  // Outside a federation, this datacenter is the majority.
  return write.call.options.isDurable === true ? { answer, metadata: { isDurable: true } } : result;
}

function resultOf({ answer, isHeld, isDurable, rolloutId }: Committed): WriteResult {
  const metadata = {
    ...(isHeld ? {} : { isPending: true }),
    ...(isDurable === true ? { isDurable } : {}),
    ...(rolloutId === undefined ? {} : { rolloutId }),
  };
  return { answer, metadata };
}
