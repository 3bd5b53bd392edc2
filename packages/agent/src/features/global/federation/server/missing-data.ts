import type { Call } from '../../../../request/call.js';
import { RequestError } from '../../../../request/request-error.js';
import type { State } from '../../../../store/state.js';
import { ignoredWatches } from '../../../../store/watch-set.js';
import type { GlobalRead } from '../../../global-rule.js';

/** Why a datacenter may lack global items that exist. */
export interface MissingData {
  readonly because: string;
  /** Whether its lists are worth showing all the same, as those of an old but whole copy are. */
  readonly showsLists: boolean;
}

/** Returns the part of the global data that a call reads, or undefined if it reads none. */
export function globalReadOf({ endpoint, request }: Call): GlobalRead | undefined {
  if (endpoint.kind !== 'read') return undefined;
  if (endpoint.globalRead !== undefined) return endpoint.globalRead(request);
  return endpoint.readsGlobal?.(request) === true ? 'list' : undefined;
}

/** Whether the answer to a read of global data could deny an item that exists. */
export function mayDenyItem(call: Call, state: State, { showsLists }: MissingData): boolean {
  const { endpoint, request } = call;
  if (endpoint.kind !== 'read' || globalReadOf(call) === 'list') return !showsLists;
  const { value } = endpoint.read(state, request, ignoredWatches);
  return value === undefined || (Array.isArray(value) && value.length === 0);
}

export function missingDataError(because: string): RequestError {
  const text = `this datacenter cannot tell which global data exists: ${because}`;
  return new RequestError('NOT_READY', text, { reason: 'GLOBAL_DATA_MISSING' });
}
