/** A query from a member of the pool. */
export interface IncomingQuery {
  readonly name: string;
  readonly payload: Uint8Array;
  /** The Lamport time. */
  readonly time: number;
  /** The name of the asking member; empty if it runs an old release of Serf. */
  readonly sourceNode: string;
  /** The deadline for answers, on the member's clock. */
  readonly deadlineMs: number;
  /**
   * Answers the query, once. Failures are also logged, except for a late or second answer.
   *
   * @throws SerfError INVALID_ARGUMENT when the payload is not a Uint8Array;
   * QUERY_CLOSED, TOO_LARGE, NOT_RUNNING.
   */
  respond(payload: Uint8Array): Promise<void>;
}
