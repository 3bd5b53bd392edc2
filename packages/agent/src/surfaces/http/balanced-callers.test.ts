import { expect, test } from 'vitest';
import { ERROR_HEADER } from '../../kit/http/http-error.js';
import { shouldMoveCaller } from './balanced-callers.js';

test.each([
  ['NO_LEADER', '::ffff:10.0.0.1', true],
  ['NOT_READY', '10.0.0.1', true],
  ['UNKNOWN_OUTCOME', '10.0.0.1', true],
  ['INTERNAL', '10.0.0.1', false],
  ['NO_LEADER', '10.9.0.1', false],
])('after %s, the connection from %s is closed: %s', (code, remoteAddress, isClosed) => {
  const config = { agentless: { callers: ['10.0.0.0/24'] } };
  const exchange = { message: { socket: { remoteAddress } } };
  const response = { status: 500, head: [ERROR_HEADER, code] };
  expect(shouldMoveCaller(config as never, exchange as never, response as never)).toBe(isClosed);
});
