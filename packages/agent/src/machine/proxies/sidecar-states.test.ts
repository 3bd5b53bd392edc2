import { silentLogger } from '@konsul/runtime';
import { expect, test, vi } from 'vitest';
import { CONNECT_PROXY } from '../../features/data/catalog/mesh.js';
import { SidecarStates } from './sidecar-states.js';

test('the deregistration of a connected Envoy raises no alarm', async () => {
  const services = new Map([['side', { kind: CONNECT_PROXY }]]);
  const [warn, registerCheck] = [vi.fn(), vi.fn()];
  const local = {
    services: () => services,
    checks: () => new Map(),
    onChange: () => () => undefined,
    tokenOf: () => '',
    updateTtl: vi.fn(),
    registerCheck,
  };
  const states = new SidecarStates({
    local: local as never,
    clock: { nowMs: () => 0, wallMs: () => 0, schedule: () => () => undefined } as never,
    logger: { ...silentLogger, warn },
    dataDirectory: undefined,
  });
  await states.start();
  const link = states.link('side', 'token');
  link.set({ refusal: undefined, isProven: true });
  expect(states.list()).toMatchObject([{ state: 'connected' }]);
  services.clear();
  link.set({ refusal: 'no proxy "side" is registered with this agent', isProven: true });
  link.end();
  expect([warn.mock.calls, registerCheck.mock.calls]).toEqual([[], []]);
});
