import type { Operation, SequentialModel } from '@konsul/simulation';

/** The properties of a session that its locked keys depend on. */
export interface Owner {
  readonly session: string;
  readonly lockDelayMs: number;
  readonly isDeletingKeys: boolean;
}

/** The value of a key, and the owner of its lock. */
export interface Held {
  readonly value: string | undefined;
  readonly owner: Owner | undefined;
}

/**
 * Operations on one key. `cause` is an id that links the end of a lock to the lock delay that
 * follows it.
 */
export type KeyInput =
  | { readonly type: 'acquire'; readonly owner: Owner; readonly value: string }
  | { readonly type: 'release'; readonly owner: Owner; readonly value: string }
  | { readonly type: 'end'; readonly owner: Owner; readonly cause: string }
  /** From this time on, the lock delay may be over. This operation has no answer. */
  | { readonly type: 'free'; readonly cause: string }
  | { readonly type: 'set'; readonly value: string }
  | { readonly type: 'delete' }
  | { readonly type: 'read' }
  /** A restore replaces the key by its state in the backup. */
  | { readonly type: 'restore'; readonly held: Held; readonly cause: string };

/** Whether the operation succeeded, or the result of a read. */
export type KeyOutput = { readonly isDone: boolean } | Held;

export type KeyHistory = Operation<KeyInput, KeyOutput>[];

interface KeyState extends Held {
  /** The cause of the present lock delay, during which nobody may get the lock. */
  readonly delay: string | undefined;
  /**
   * Whether a backup was restored. A lock delay from the backup may then refuse even the lock's
   * owner.
   */
  readonly isRestored: boolean;
}

/** The cause of the lock delay that follows when a restore takes a session's lock away. */
export function lostIn(cause: string, { session }: Owner): string {
  return `${cause}/${session}`;
}

/**
 * The model of a key that one session at a time can lock. When the session ends, the key is
 * atomically either deleted or kept, and nobody gets the lock before the lock delay is over.
 * Clients that do not use locks can still write and delete the key.
 */
export const lockedKeyModel: SequentialModel<KeyState, KeyInput, KeyOutput> = {
  initial: { value: undefined, owner: undefined, delay: undefined, isRestored: false },
  step(state, input, output) {
    const after = stepKey(state, input, output);
    // An operation without an answer may never have happened, so the search only needs to apply it
    // where it would change the key.
    const isIdle = output === undefined && after !== undefined && keyOf(after) === keyOf(state);
    return isIdle ? undefined : after;
  },
  stateKey: keyOf,
};

function stepKey(
  state: KeyState,
  input: KeyInput,
  output: KeyOutput | undefined,
): KeyState | undefined {
  const isRefused = output !== undefined && 'isDone' in output && !output.isDone;
  switch (input.type) {
    case 'acquire': {
      const isOwner = isSame(state.owner, input.owner);
      if (isRefused) return isOwner && !state.isRestored ? undefined : state;
      const isFree = state.owner === undefined && state.delay === undefined;
      if (!isOwner && !isFree) return undefined;
      return { ...state, owner: input.owner, value: input.value };
    }
    case 'release': {
      const isOwner = isSame(state.owner, input.owner);
      if (isRefused) return isOwner ? undefined : state;
      return isOwner ? { ...state, owner: undefined, value: input.value } : undefined;
    }
    case 'end': {
      if (!isSame(state.owner, input.owner)) return state;
      const { isDeletingKeys, lockDelayMs } = input.owner;
      const value = isDeletingKeys ? undefined : state.value;
      const delay = lockDelayMs > 0 ? input.cause : state.delay;
      return { ...state, owner: undefined, value, delay };
    }
    case 'free':
      return state.delay === input.cause ? { ...state, delay: undefined } : undefined;
    case 'set':
      return { ...state, value: input.value };
    case 'delete':
      return { ...state, owner: undefined, value: undefined };
    case 'read': {
      if (output === undefined || !('value' in output)) return state;
      const isRight = output.value === state.value && isSame(output.owner, state.owner);
      return isRight ? state : undefined;
    }
    case 'restore': {
      const { held, cause } = input;
      const { owner } = state;
      const isLost = owner !== undefined && owner.lockDelayMs > 0 && !isSame(owner, held.owner);
      const delay = isLost ? lostIn(cause, owner) : state.delay;
      return { ...held, delay, isRestored: true };
    }
  }
}

function keyOf({ value, owner, delay, isRestored }: KeyState): string {
  return `${value}|${owner?.session}|${delay}|${isRestored}`;
}

function isSame(left: Owner | undefined, right: Owner | undefined): boolean {
  return left?.session === right?.session;
}
