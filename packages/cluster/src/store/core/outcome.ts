/** The facts that all operations of a command share. */
export interface Context {
  /** The sender's bound. It travels with the command, so members may have different options. */
  readonly bytesMax: number;
  /** Raft's term of the entry. */
  readonly term: number;
}

/** The answer of an operation that has lost against another write. */
export interface Conflict {
  readonly refusal: 'conflict';
  /** The next attempt gives this ticket. */
  readonly ticket: number;
  /** The key of the reservation that must end first. */
  readonly rival?: string | undefined;
}

/** The answer of an operation that has changed no value. */
export type Refusal =
  | Conflict
  | {
      readonly refusal:
        | 'full'
        | 'map-full'
        | 'queue-full'
        | 'exists'
        | 'no-number'
        | 'no-lease'
        | 'not-held'
        | 'locked'
        | 'early';
      /** From version 2 on, with `queue-full` and `exists`: the space of the queue. */
      readonly queue?: string | undefined;
    };

/** Each operation that is not refused gives one of these fields. */
export interface OutcomeFields {
  /** False if a condition did not hold, or there was nothing to do. */
  readonly isDone: boolean;
  readonly sum: number;
  /** The fencing token of a place in the line of a lock. */
  readonly token: number;
  readonly claimedCount: number;
  readonly removedCount: number;
  /** The present leader has told its wall clock. */
  readonly hasWallClock: boolean;
}

export type Success<Field extends keyof OutcomeFields> = Field extends unknown
  ? Pick<OutcomeFields, Field> & { readonly refusal?: undefined }
  : never;

export type Outcome<Field extends keyof OutcomeFields = keyof OutcomeFields> =
  Success<Field> | Refusal;

export const DONE: Success<'isDone'> = { isDone: true };
export const NOT_DONE: Success<'isDone'> = { isDone: false };
