import { describe, expect, test } from 'vitest';
import { serviceWith } from '../../test/support/definitions.js';
import { readPersistedCheck, readPersistedService } from './persisted-files.js';

const bytesOf = (content: unknown): Uint8Array => new TextEncoder().encode(JSON.stringify(content));

describe('files of other releases', () => {
  test('with unknown keys are read without these keys', () => {
    const service = {
      id: 'web',
      service: 'web',
      port: 80,
      zone: 'a',
      weights: { passing: 2, x: 1 },
    };
    expect(
      readPersistedService(bytesOf({ formatVersion: 1, service, token: 't', more: [] })),
    ).toEqual({
      formatVersion: 1,
      service: serviceWith({ id: 'web', service: 'web', weights: { passing: 2, warning: 1 } }),
      token: 't',
    });
    const registration = { id: 'up', ttlMs: 1000, color: 'red' };
    const ttlState = { status: 'passing', expiresAtWallMs: 5, mood: 'good' };
    expect(readPersistedCheck(bytesOf({ registration, ttlState }))).toEqual({
      formatVersion: 1,
      registration: { id: 'up', ttlMs: 1000 },
      origin: 'api',
      token: '',
      ttlState: { status: 'passing', output: '', expiresAtWallMs: 5 },
    });
  });

  test('that name no service or check are refused', () => {
    expect(() => readPersistedService(bytesOf({ service: { port: 80 } }))).toThrow('service.id');
    expect(() => readPersistedCheck(bytesOf({ registration: {} }))).toThrow('registration.id');
  });
});
