import { RouterError } from '@konsul/federation-router';
import { RpcError } from '@konsul/rpc';
import { expect, test } from 'vitest';
import { adviceFor } from './advice.js';

const silent = new RouterError('DATACENTER_UNREACHABLE', 'no server');

test('the error of a request names the cause and the cure, as konsul explain does', () => {
  const refused = new RpcError(
    'DIAL_FAILED',
    'dial tcp 10.2.0.1:8300: connect: connection refused',
    { cause: Object.assign(new Error('connect'), { code: 'ECONNREFUSED' }) },
  );
  const advice = /^refused: Check whether its agent runs,.* "konsul explain dc2" tells more$/;
  expect(adviceFor('dc2', refused, [])).toMatch(advice);
  const { detail: reason } = refused;
  expect(
    adviceFor('dc2', silent, [
      { type: 'not-connected', datacenter: 'dc2', reason, linkCause: 'refused' },
    ]),
  ).toMatch(advice);
  expect(adviceFor('dc2', silent, [])).toBe('"konsul explain dc2" tells more');
});
