import { expect, test } from 'vitest';
import { SidecarPresence } from './sidecar-presence.js';

const good = (tokenHash: string) => ({
  tokenHash,
  refusal: undefined,
  isProven: true,
  untilMs: Infinity,
});
const refused = (tokenHash: string) => ({ ...good(tokenHash), refusal: 'ended', isProven: false });

test('only the last good token can close a sidecar', () => {
  const presence = new SidecarPresence(0);
  presence.put('stranger', refused('b'));
  expect(presence.at(0).state).toBe('absent');
  presence.put('first', good('a'));
  presence.end('first', 0);
  presence.put('stranger', refused('b'));
  expect(presence.at(0).state).toBe('absent');
  presence.put('second', refused('a'));
  presence.end('second', 0);
  expect(presence.at(299_999)).toEqual({ state: 'closed', reason: 'ended' });
  expect(presence.at(presence.deadlineMs).state).toBe('absent');
});

test('the end of an old token does not close the proxy that has replaced its holder', () => {
  const presence = new SidecarPresence(0);
  presence.put('old', good('a'));
  presence.put('new', good('b'));
  presence.put('old', { ...refused('a'), isProven: true });
  presence.end('old', 0);
  expect(presence.at(0).state).toBe('connected');
  presence.end('new', 0);
  presence.put('old again', refused('a'));
  expect(presence.at(0).state).toBe('absent');
});
