import dns from 'node:dns';
import { isIP } from 'node:net';
import { afterAll, afterEach, beforeAll, expect, vi } from 'vitest';

/**
 * Keeps all names of this test file from the system's resolver, and fails a test that asks for one.
 *
 * @returns the names that were asked for. A test that expects some must remove them.
 */
export function forbidLookups(): string[] {
  const names: string[] = [];
  const refuse = (name: string): Error => {
    names.push(name);
    return Object.assign(new Error(`${name} has reached the resolver`), { code: 'ENOTFOUND' });
  };
  beforeAll(() => {
    const { lookup } = dns;
    vi.spyOn(dns, 'lookup').mockImplementation((name, ...rest) => {
      if (isIP(name)) lookup(name, ...rest);
      else process.nextTick(rest.at(-1) as () => void, refuse(name));
    });
    // grpc-js takes these two ways.
    const reject = (name: string): Promise<never> => Promise.reject(refuse(name));
    vi.spyOn(dns.promises, 'lookup').mockImplementation(reject);
    vi.spyOn(dns.promises.Resolver.prototype, 'resolveTxt').mockImplementation(reject);
  });
  afterEach(() => expect(names.splice(0)).toEqual([]));
  afterAll(() => void vi.restoreAllMocks());
  return names;
}
