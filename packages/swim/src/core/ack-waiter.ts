import type { AckMessage } from './messages.js';

/** The callbacks for the answer to one ping. They are looked up by the ping's sequence number. */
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
