import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { formatEndpoint, parseEndpoint } from './endpoint.js';

describe('endpoints', () => {
  it('are parsed as they were printed, for every address', async () => {
    const host = fc.oneof(fc.ipV4(), fc.ipV6(), fc.domain());
    await fc.assert(
      fc.property(host, fc.integer({ min: 0, max: 65_535 }), (host, port) => {
        expect(parseEndpoint(formatEndpoint({ host, port }), 1)).toEqual({ host, port });
      }),
    );
  });

  it('are never parsed to a value out of range', async () => {
    await fc.assert(
      fc.property(fc.string(), (text) => {
        const endpoint = parseEndpoint(text, 1);
        if (endpoint === undefined) return;
        expect(endpoint.host).not.toBe('');
        expect(endpoint.port).toBeLessThanOrEqual(65_535);
      }),
    );
  });
});
