import { expect, test, vi } from 'vitest';
import { dialInstances } from './dial-instances.js';
import type { Inquiry } from './inquiry.js';

test.each([
  ['dc1', 1],
  ['dc2', 0],
])(
  'an agent on loopback in dc1 gives a loopback address in %s %i dials',
  async (datacenter, count) => {
    const touch = vi.fn(async () => undefined);
    const config = { datacenter: 'dc1', advertiseAddress: '127.0.0.2' };
    const inquiry = { name: 'web', context: { config, local: { prober: { touch } } } };
    const instance = { node: 'other', datacenter, host: '127.0.1.1', port: 80 };
    await dialInstances(inquiry as unknown as Inquiry, [instance], 'trial', undefined);
    expect(touch).toHaveBeenCalledTimes(count);
  },
);
