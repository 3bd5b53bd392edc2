/** Consecutive messages of one sender, of all topics. */
export interface TopicBatch<Message> {
  /** The number of the first message. A sender counts from 0. */
  readonly first: number;
  /** The age of the newest message that this receiver will never get; 0 if there is none. */
  readonly skippedAgeMs: number;
  /** The sender closes, and has no further messages. */
  readonly isLast: boolean;
  readonly messages: readonly Message[];
}
