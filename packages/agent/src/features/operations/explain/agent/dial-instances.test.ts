import { expect, test, vi } from 'vitest';
import { dialInstances } from './dial-instances.js';

test.each([
  ['127.0.0.2', 1],
  ['192.0.2.1', 0],
])(
  "with the WAN address %s, another datacenter's loopback address gets %i dials",
  async (advertiseAddressWan, count) => {
    const touch = vi.fn(async () => undefined);
    const config = { datacenter: 'dc1', advertiseAddress: '127.0.0.2', advertiseAddressWan };
    const inquiry = { name: 'web', context: { config, local: { prober: { touch } } } };
    const instance = { node: 'far', datacenter: 'dc2', host: '127.0.1.1', port: 80 };
    await dialInstances(inquiry, [instance], 'trial', undefined);
    expect(touch).toHaveBeenCalledTimes(count);
  },
);
