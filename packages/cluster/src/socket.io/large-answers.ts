import type { Cluster } from '../cluster.js';
import { ClusterError } from '../errors.js';

/** A character takes at most three bytes in a topic's message, since the text is JSON already. */
const PART_LENGTH = 256 * 1024;
/** Half of the buffer of a member's topics, which an answer must not overrun. */
const ANSWER_BYTES_MAX = 32 * 1024 * 1024;

type Part = readonly [index: number, count: number, text: string];

/**
 * Sends an answer that is too large for one message, as that of `fetchSockets`, in parts.
 *
 * @param requester - the `uid` of the adapter that has asked.
 * @throws ClusterError TOO_LARGE, CLOSED
 */
export function sendInParts(cluster: Cluster, requester: string, text: string): void {
  const bytes = Buffer.byteLength(text);
  if (bytes > ANSWER_BYTES_MAX) {
    const detail = `the answer has ${bytes} bytes of JSON; the limit is ${ANSWER_BYTES_MAX}. Ask for fewer sockets, as by room`;
    throw new ClusterError('TOO_LARGE', detail);
  }
  const topic = cluster.topic<Part>(topicOf(requester));
  const count = Math.ceil(text.length / PART_LENGTH);
  for (let index = 0; index < count; index += 1)
    topic.publish([index, count, text.slice(index * PART_LENGTH, (index + 1) * PART_LENGTH)]);
}

/**
 * Joins the parts for one adapter. A member sends all parts of an answer in a row.
 *
 * @returns a function that ends the subscription.
 */
export function receiveParts(
  cluster: Cluster,
  requester: string,
  onAnswer: (text: string) => void,
): () => void {
  const bySender = new Map<string, string[]>();
  return cluster.topic<Part>(topicOf(requester)).subscribe(
    ([index, count, text], { sender }) => {
      const parts = index === 0 ? [] : bySender.get(sender);
      bySender.delete(sender);
      if (parts?.length !== index) return;
      if (parts.push(text) === count) onAnswer(parts.join(''));
      else bySender.set(sender, parts);
    },
    { onGap: ({ sender }) => bySender.delete(sender) },
  );
}

function topicOf(requester: string): string {
  return `socket.io@${requester}`;
}
