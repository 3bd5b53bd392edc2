import { FlagValues } from '@konsul/runtime/command-line';
import { expect, test } from 'vitest';
import type { CliHost } from '../../command.js';
import { CommandClient } from '../../http-client.js';
import { FakeHost } from '../../testing/fake-host.js';
import { LockKeys } from './lock-keys.js';
import { watchKeys } from './watch-keys.js';

/** A host whose timers fire as soon as nothing else is left to do. */
class HurriedHost extends FakeHost {
  readonly firedMs: number[] = [];
  override schedule: CliHost['schedule'] = (atMs, callback) => {
    const timer = setImmediate(() => {
      this.firedMs.push(atMs - this.nowMs());
      callback();
    });
    return () => clearImmediate(timer);
  };
}

test('a lock counts as lost after too many failed reads, a second apart', async () => {
  const host = new HurriedHost({ 'GET /v1/kv/a?consistent=true': { status: 500, text: 'down' } });
  const client = new CommandClient(new FlagValues(new Map()), host);
  const world = { host, client, signal: new AbortController().signal };
  const options = { keys: new LockKeys(world), world, retryCountMax: 2 };
  await watchKeys(options, { key: 'a', isTree: false }, () => true);
  expect([host.sent.length, host.firedMs]).toEqual([3, [1000, 1000]]);
});
