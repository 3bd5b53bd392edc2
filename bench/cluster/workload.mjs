// The parts of the load that both sides share.
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { emit } from '../../test-support/load/commands.mjs';

export const VALUE_BYTES = 100;
export const VALUE = 'v'.repeat(VALUE_BYTES);
const KEY_COUNT = 1000;
let keyCount = 0;

export function keyOf() {
  keyCount += 1;
  return `user:${keyCount % KEY_COUNT}`;
}

/** Counts the messages that a process has received. */
export function messageCounter() {
  let [count, gapCount] = [0, 0];
  let waiting;
  const until = (wanted) =>
    new Promise((resolve) => {
      if (count >= wanted) resolve(undefined);
      else waiting = { wanted, resolve };
    });
  return {
    get count() {
      return count;
    },
    until,
    add(_message) {
      count += 1;
      if (count === waiting?.wanted) waiting.resolve();
    },
    addGap() {
      gapCount += 1;
    },
    async report({ total }) {
      await until(total);
      emit({ ev: 'heard', gapCount });
    },
  };
}

/** Publishes the next burst when this process has received the last one. */
export async function publishInBursts({ count, burst, pauseMs }, publish, counter) {
  const before = counter.count;
  for (let sent = burst; sent <= count; sent += burst) {
    for (let at = 0; at < burst; at += 1) publish(VALUE);
    await counter.until(before + sent);
    await (pauseMs > 0 ? sleep(pauseMs) : nextTurn());
  }
  emit({ ev: 'publish' });
}
