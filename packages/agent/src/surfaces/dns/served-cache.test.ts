import { seededRng } from '@konsul/runtime';
import { expect, test, vi } from 'vitest';
import { Validity } from '../../request/cache/cache-validator.js';
import type { ServeOptions } from '../../request/requester.js';
import { ServedCache } from './served-cache.js';

const endpoint = { name: 'Lookup', reuse: {} } as never;

test('a cached answer goes only to callers with the same token and datacenter', async () => {
  const serve = vi.fn(async (_endpoint, _request, options: ServeOptions) => {
    const check = () => ({ lastContactMs: 0, isLeaderKnown: true });
    options.onValidator?.({ validity: new Validity(), check, admit() {}, release() {} } as never);
    return `${options.token} in ${options.datacenter}`;
  });
  const cache = new ServedCache({ serve } as never, 1e6, seededRng(1));
  const ask = async (token: string, datacenter: string) =>
    (await cache.serve(endpoint, {}, { token, datacenter })).value;
  for (let count = 0; count < 3; count += 1) expect(await ask('ann', 'dc1')).toBe('ann in dc1');
  expect(serve).toHaveBeenCalledTimes(2);
  expect(await ask('bob', 'dc1')).toBe('bob in dc1');
  expect(await ask('ann', 'dc2')).toBe('ann in dc2');
});
