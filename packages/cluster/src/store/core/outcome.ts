/** The facts that all operations of a command share. */
export interface Context {
  /** The sender's bound. It travels with the command, so members may have different options. */
  readonly bytesMax: number;
  /** Raft's term of the entry. */
  readonly term: number;
}

/** The answer of an operation that has changed no value. */
export type Refusal =
  | { readonly refusal: 'full' | 'queue-full' | 'no-number' | 'no-lease' | 'locked' | 'early' }
  /** Try again with this ticket, once the reservation at the key `rival` has ended. */
  | { readonly refusal: 'conflict'; readonly ticket: number; readonly rival?: string | undefined };

/** A number, of which 1 and 0 also stand for yes and no, or a refusal. */
export type Outcome = number | Refusal;
