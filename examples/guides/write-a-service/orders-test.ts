import assert from 'node:assert/strict';
import { fork } from 'node:child_process';
import { test } from 'node:test';
import { startTestAgent } from '@konsul/agent/testing';
import { discover } from '@konsul/discovery';

test('orders greets as the key says', { timeout: 60_000 }, async () => {
  await using agent = await startTestAgent();
  await agent.client.kv.put('orders/greeting', 'ahoy');
  using _orders = fork('orders.js', { env: agent.env });
  for await (const lock of agent.client.kv.watch('orders/leader')) if (lock?.session) break;
  const { port } = (await discover('orders', { agent: agent.address })).choose();
  assert.equal(await (await fetch(`http://127.0.0.1:${port}`)).text(), 'ahoy\n');
});
