import { expect, test } from 'vitest';
import { registrationOf } from '../../../../../test/local/local-rig.js';
import type { CheckRegistration } from '../../../../config/definitions.js';
import { RecordMaker } from './record-maker.js';

const maker = new RecordMaker({
  nodeName: 'n1',
  enableScriptChecks: true,
  enableLocalScriptChecks: true,
});

test.each<[Partial<CheckRegistration>, string]>([
  [{ h2ping: 'a:1', tcp: 'a:2' }, 'tcp'],
  [{ grpc: 'a:1', http: 'http://a/', args: ['true'] }, 'http'],
  [{ args: ['true'], udp: 'a:1' }, 'udp'],
])('of several kinds of probe the first one is used: %o', (kinds, type) => {
  const check = { name: 'c', intervalMs: 1000, ...kinds };
  const lone = maker.ofCheck(check, '', 'api');
  const ofService = maker.ofService(registrationOf({ service: 's' }, [check]), 'api');
  if (typeof lone === 'string' || typeof ofService === 'string') throw new Error('refused');
  for (const { registration, check: made } of [lone, ...ofService.checks]) {
    expect(made.type).toBe(type);
    expect(Object.keys(registration).filter((key) => key in kinds)).toHaveLength(1);
  }
});

test('a check cannot have both a TTL and a probe', () => {
  const check = { name: 'c', ttlMs: 1000, http: 'http://a/', intervalMs: 1000 };
  expect(maker.ofCheck(check, '', 'api')).toBe(
    'Invalid check: only one of a TTL, an alias and a probe (such as http, tcp or args) may be given',
  );
});
