import { expect, test } from 'vitest';
import { errorCodeOf, isRefusal } from './errors.js';

const HOP = 'rpc error making call: ';

test.each([
  [400, 'Missing key name', 'INVALID'],
  [403, 'Permission denied', 'DENIED'],
  [403, `${HOP}ACL not found\n`, 'UNKNOWN_TOKEN'],
  [401, 'Supplied token does not exist: ACL not found', 'UNKNOWN_TOKEN'],
  [404, 'Requested policy does not exist: ACL not found', 'NOT_FOUND'],
  [403, 'Permission denied: no server says what the token may do, and so on', 'RIGHTS_UNKNOWN'],
  [401, 'ACL support disabled', 'DISABLED'],
  [403, `${HOP}ACL support disabled`, 'DISABLED'],
  [500, 'Connect must be enabled in order to use this endpoint', 'DISABLED'],
  [403, 'Ask an agent of "dc2": without access control this is decided there alone', 'LOCAL_ONLY'],
  [403, 'Endpoint is blocked by agent configuration', 'BLOCKED'],
  [429, 'rate limit exceeded, try again later or against a different server', 'RATE_LIMITED'],
  [503, 'rate limit for operation that can only be performed by the leader', 'LEADER_RATE_LIMITED'],
  [400, `${HOP}rpc: can't find method Snapshot.Check`, 'UNSUPPORTED'],
  [500, `${HOP}rpc: can't find service Peering.List`, 'UNSUPPORTED'],
  [400, 'the primary datacenter cannot keep such a key or value', 'UNSUPPORTED_VALUE'],
  [500, 'this needs servers that read log format 3; upgrade or remove first', 'UPGRADE_REQUIRED'],
  [400, 'another policy "a" exists already', 'DUPLICATE'],
  [500, `${HOP}No cluster leader`, 'NO_LEADER'],
  [500, 'the leader has yet to set up access control', 'NOT_READY'],
  [500, 'No known Consul servers', 'NO_SERVERS'],
  [500, `${HOP}No path to datacenter`, 'NO_PATH_TO_DATACENTER'],
  [500, 'leadership lost while committing log', 'UNKNOWN_OUTCOME'],
  [502, 'Bad Gateway', 'INTERNAL'],
])('without the header, %i "%s" is %s', (status, text, code) => {
  expect(errorCodeOf({ status, text })).toBe(code);
});

test('a name that the text quotes does not decide the code', () => {
  const text = `Permission denied: token lacks permission 'key:read' on "ACL support disabled"`;
  expect(errorCodeOf({ status: 403, text })).toBe('DENIED');
  expect(errorCodeOf({ status: 400, text: 'invalid name "No cluster leader"' })).toBe('INVALID');
});

test('a write that may have happened never gets a code that says it did not', () => {
  const repeated = 'the write got no answer and may have been applied; No cluster leader';
  expect(errorCodeOf({ status: 500, text: repeated })).toBe('UNKNOWN_OUTCOME');
  const routes = 'No path to datacenter "dc3" through "hub"; the connection was closed';
  expect(errorCodeOf({ status: 500, text: routes })).toBe('INTERNAL');
});

test('the header wins over the text', () => {
  expect(errorCodeOf({ status: 500, text: 'No cluster leader', code: 'INTERNAL' })).toBe(
    'INTERNAL',
  );
});

test('every 403 is a refusal, unless the rights could not be looked up', () => {
  expect(isRefusal({ status: 403, code: 'UNKNOWN_TOKEN' })).toBe(true);
  expect(isRefusal({ status: 403, code: 'RIGHTS_UNKNOWN' })).toBe(false);
  expect(isRefusal({ status: 500, code: 'NO_LEADER' })).toBe(false);
});
