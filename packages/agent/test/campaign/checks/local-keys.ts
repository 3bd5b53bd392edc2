import { checkLinearizability, type Operation, type SequentialModel } from '@konsul/simulation';
import { type Call, isRead, outcomeOf, pairsOf } from '../call.js';
import type { Violation } from '../workload.js';

/** A request about one local key, or about a session without a lock delay that locks only this key. */
export type KeyRequest =
  | { readonly type: 'read' | 'delete' }
  | { readonly type: 'set'; readonly value: string }
  /** `over` is the value that came with the index. No value is written twice. */
  | { readonly type: 'cas'; readonly value: string; readonly over: string | undefined }
  | { readonly type: 'acquire' | 'release'; readonly value: string; readonly session: string }
  | { readonly type: 'destroy'; readonly session: string; readonly isDeletingKey: boolean };

export interface KeyOperation {
  /** With the key's datacenter. */
  readonly key: string;
  readonly request: KeyRequest;
  readonly call: Call;
}

interface KeyState {
  readonly value: string | undefined;
  readonly owner: string | undefined;
  readonly ended: readonly string[];
  /** The value that the key had when its owner ended. It then got a second index. */
  readonly orphaned?: string | undefined;
}

/** The state after a request; undefined if the request fails. */
function apply(state: KeyState, request: KeyRequest): KeyState | undefined {
  switch (request.type) {
    case 'read':
      return state;
    case 'set':
      return { ...state, value: request.value };
    case 'delete':
      return { ...state, value: undefined, owner: undefined };
    case 'cas':
      return state.value === request.over ? { ...state, value: request.value } : undefined;
    case 'acquire': {
      const { session, value } = request;
      const isFree = state.owner === undefined || state.owner === session;
      return isFree && !state.ended.includes(session)
        ? { ...state, value, owner: session }
        : undefined;
    }
    case 'release':
      return state.owner === request.session
        ? { ...state, value: request.value, owner: undefined }
        : undefined;
    case 'destroy': {
      const ended = [...new Set([...state.ended, request.session])].sort();
      if (state.owner !== request.session) return { ...state, ended };
      const value = request.isDeletingKey ? undefined : state.value;
      return { value, owner: undefined, ended, orphaned: value };
    }
  }
}

const model: SequentialModel<KeyState, KeyOperation, Call> = {
  initial: { value: undefined, owner: undefined, ended: [] },
  step(state, { request }, answer) {
    if (answer === undefined) return apply(state, request);
    if (request.type === 'read') {
      const [pair] = pairsOf(answer);
      return pair?.value === state.value && pair?.session === state.owner ? state : undefined;
    }
    const after = apply(state, request);
    if (outcomeOf(answer) === 'done') return after;
    const mayHaveOldIndex =
      request.type === 'cas' && state.orphaned !== undefined && state.orphaned === request.over;
    return after === undefined || mayHaveOldIndex ? state : undefined;
  },
};

/** Checks that each key, with its locks and their sessions, behaves like a single copy. */
export function checkLocalKeys(operations: readonly KeyOperation[]): readonly Violation[] {
  const result = checkLinearizability(operations.flatMap(historyOf), model);
  if (result.type === 'linearizable') return [];
  const promise = 'local keys, sessions and locks are linearizable';
  if (result.type === 'unknown') {
    return [{ promise, detail: `the history of ${result.key} is too hard to check`, calls: [] }];
  }
  const { key, longestOrder, stuckOn } = result;
  const shown = [
    ...longestOrder.slice(-3),
    ...stuckOn.filter(({ output }) => output !== undefined),
  ];
  const detail = `no order of the calls on ${key} explains the last answers`;
  return [{ promise, detail, calls: shown.map(({ input }) => input.call) }];
}

function historyOf(input: KeyOperation): Operation<KeyOperation, Call>[] {
  const { key, request, call } = input;
  const operation = { client: call.client, key, input, calledAtMs: call.calledAtMs };
  const isAnswered =
    request.type === 'read'
      ? isRead(call)
      : call.status === 200 || call.status === 409 || /invalid session/.test(call.text);
  if (isAnswered) return [{ ...operation, returnedAtMs: call.returnedAtMs, output: call }];
  return request.type !== 'read' && outcomeOf(call) === 'unknown' ? [operation] : [];
}
