import { expect, test } from 'vitest';
import type { Call } from '../../../../request/call.js';
import { agentlessRegister } from '../endpoints.js';
import { serversOnlyFilter } from './servers-only.js';

function check(nodeName: string, options: object = {}): void {
  const filter = serversOnlyFilter(() => [{ name: 'server1' }] as never);
  const call = { endpoint: agentlessRegister, options } as unknown as Call;
  filter.checkCall?.(call, { datacenter: 'dc1', nodeName });
}

test("only this datacenter's servers pass on the calls of services without an agent", () => {
  expect(() => check('server1')).not.toThrow();
  expect(() => check('client1')).toThrow('only the servers');
  expect(() => check('server1', { route: ['dc2'] })).toThrow('only the servers');
});
