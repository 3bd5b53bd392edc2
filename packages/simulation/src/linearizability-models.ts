import type { SequentialModel } from './linearizability.js';

/** Operations on one register. `undefined` stands for a register without a value. */
export type RegisterInput =
  | { readonly type: 'read' }
  | { readonly type: 'write'; readonly value: string }
  /** Writes `value` if the register holds `expected`. */
  | { readonly type: 'cas'; readonly expected: string | undefined; readonly value: string };

/** Answers of a register. The answer to a write only confirms it. */
export type RegisterOutput =
  | { readonly type: 'read'; readonly value: string | undefined }
  | { readonly type: 'written' }
  | { readonly type: 'cas'; readonly isSwapped: boolean };

/**
 * The state of a register. The value is wrapped in an object, because a state of `undefined` tells
 * the checker that an operation is impossible.
 */
export interface RegisterState {
  readonly value: string | undefined;
}

/**
 * A register with read, write and compare-and-set. It begins without a value. An answer of another
 * operation's type counts as impossible.
 */
export const registerModel: SequentialModel<RegisterState, RegisterInput, RegisterOutput> = {
  initial: { value: undefined },
  step(state, input, output) {
    switch (input.type) {
      case 'read':
        if (output === undefined) return state;
        return output?.type === 'read' && output.value === state.value ? state : undefined;
      case 'write':
        return output === undefined || output?.type === 'written'
          ? { value: input.value }
          : undefined;
      case 'cas': {
        const isSwapped = state.value === input.expected;
        const isAnswer = output?.type === 'cas' && output.isSwapped === isSwapped;
        if (output !== undefined && !isAnswer) return undefined;
        return isSwapped ? { value: input.value } : state;
      }
    }
  },
  stateKey: ({ value }) => (value === undefined ? '' : `=${value}`),
};

/** Operations on a list that only grows. */
export type AppendInput =
  { readonly type: 'append'; readonly value: string } | { readonly type: 'read' };

/** The whole list for a read; undefined for an append. */
export type AppendOutput = readonly string[] | undefined;

/**
 * A list that is only appended to, and read as a whole. Append unique values: then each read shows the order
 * of all appends before it, which finds more violations per operation than other models.
 */
export const appendModel: SequentialModel<readonly string[], AppendInput, AppendOutput> = {
  initial: [],
  step(state, input, output) {
    if (input.type === 'append') return [...state, input.value];
    if (output === undefined) return state;
    const isSame =
      output.length === state.length && output.every((value, index) => value === state[index]);
    return isSame ? state : undefined;
  },
};

/** Operations on one lock. */
export type LockInput =
  | { readonly type: 'acquire'; readonly owner: string }
  | { readonly type: 'release'; readonly owner: string }
  /**
   * From this call on, the service may take the lock from its owner at any time, for example
   * because a session expires. This operation has no output.
   */
  | { readonly type: 'lose'; readonly owner: string };

/** Whether the operation succeeded. */
export interface LockOutput {
  readonly isDone: boolean;
}

/**
 * The state of a lock. The owner is wrapped in an object, because a state of `undefined` tells the
 * checker that an operation is impossible.
 */
export interface LockState {
  readonly owner: string | undefined;
}

/**
 * The model of a lock with one owner at a time. The owner may acquire it again, and must not be
 * refused. Any other client may be refused even if the lock is free, for example during a delay
 * after the lock was lost.
 */
export const lockModel: SequentialModel<LockState, LockInput, LockOutput> = {
  initial: { owner: undefined },
  step(state, { type, owner }, output) {
    const isOwner = state.owner === owner;
    if (output === undefined) {
      // The outcome is unknown, so the operation may never have happened. Accept it only if it
      // changes the lock. Otherwise it is the same as leaving the operation out, which the checker
      // tries anyway.
      const isPossible = type === 'acquire' ? state.owner === undefined : isOwner;
      return isPossible ? { owner: type === 'acquire' ? owner : undefined } : undefined;
    }
    if (type === 'acquire') {
      if (!output.isDone) return isOwner ? undefined : state;
      return isOwner || state.owner === undefined ? { owner } : undefined;
    }
    if (output.isDone !== isOwner) return undefined;
    return isOwner ? { owner: undefined } : state;
  },
  stateKey: ({ owner }) => (owner === undefined ? '' : `=${owner}`),
};
