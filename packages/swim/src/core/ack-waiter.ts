import type { AckMessage } from './messages.js';

/** Waits for the answer to a ping; found by the ping's sequence number. */
export interface AckWaiter {
  /** An ack came. Called at most once. */
  onAck(ack: AckMessage, receivedAtMs: number): void;
  /** A relay reports that it got no ack. An ack may still come. */
  onNack?(): void;
  /**
   * Called when our ping arrives at this member itself, which shows that the pinged address is one
   * of our own. The ack still follows.
   */
  onOwnPing?(): void;
}
