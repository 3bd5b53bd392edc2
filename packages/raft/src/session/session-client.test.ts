import { VirtualClock } from '@konsul/simulation';
import { expect, it } from 'vitest';
import { RaftError } from '../errors.js';
import { createSessionClient, type SessionClientOptions } from './session-client.js';
import { decodeSessionCommand } from './session-command.js';
import type { SessionResult } from './with-sessions.js';

/** A client whose session opens normally, and whose later commands all get this answer. */
function answeredWith(answer: SessionResult<number>) {
  return createSessionClient<number>({
    clock: new VirtualClock(),
    propose: async (bytes) =>
      decodeSessionCommand(bytes)?.type === 'open' ? { type: 'opened', sessionId: 3 } : answer,
  });
}

it('a command that the state machine had no room for had no effect, and the client says so', async () => {
  const running = answeredWith({ type: 'overloaded' }).run(Uint8Array.of(1));
  await expect(running).rejects.toMatchObject({ code: 'OVERLOADED' });
});

it('a session is closed at the server that is the leader in the end', async () => {
  const clock = new VirtualClock();
  const said: (string | undefined)[] = [];
  const client = createSessionClient<number>({
    clock,
    propose: async (bytes) => {
      const type = decodeSessionCommand(bytes)?.type;
      said.push(type);
      if (type === 'open') return { type: 'opened', sessionId: 3 };
      if (type === 'run') return { type: 'done', result: 1 };
      if (said.length < 5) throw new RaftError('NOT_LEADER', 'nobody leads');
      return { type: 'closed' };
    },
  });
  await client.run(Uint8Array.of(1));
  const closing = client.close();
  let isClosed = false;
  void closing.finally(() => {
    isClosed = true;
  });
  while (!isClosed) {
    for (let turn = 0; turn < 20; turn += 1) await undefined;
    if (!isClosed) expect(clock.runNext()).toBe(true);
  }
  expect(said).toEqual(['open', 'run', 'close', 'close', 'close']);
});

it.each<[keyof SessionClientOptions<number>, unknown]>([
  ['propose', undefined],
  ['timeoutMs', -1],
  ['windowMax', 0.5],
  ['clock', {}],
])('a client with a wrong %s is refused by name', (key, value) => {
  const options = { propose: async () => ({ type: 'kept' }), [key]: value };
  expect(() => createSessionClient(options as SessionClientOptions<number>)).toThrow(
    new RegExp(`^\\[INVALID_CONFIG\\] ${key} must`),
  );
});

/** Runs a command whose first attempts fail as a forwarder over `@konsul/rpc` does. */
async function forwarded(...failures: object[]) {
  const clock = new VirtualClock();
  const client = createSessionClient<number>({
    clock,
    propose: async (bytes) => {
      if (decodeSessionCommand(bytes)?.type === 'open') return { type: 'opened', sessionId: 3 };
      if (failures.length === 0) return { type: 'done', result: 7 };
      throw Object.assign(new Error('failed'), { name: 'RpcError' }, failures.shift());
    },
  });
  const outcome = client.run(Uint8Array.of(1)).catch((error) => error.code);
  do for (let turn = 0; turn < 20; turn += 1) await undefined;
  while (clock.runNext());
  return await outcome;
}

const unreached = { code: 'DIAL_FAILED', mayHaveRun: false };
const broken = { code: 'CONNECTION_CLOSED', mayHaveRun: true };
const remote = (code: string) => ({ code: 'REMOTE', mayHaveRun: true, remote: { code } });

it("a command is sent again after a forwarder's error", async () => {
  expect(await forwarded(unreached, broken, remote('NOT_LEADER'), remote('STOPPED'))).toBe(7);
});

it('a forwarded command ends at an error that every attempt would get', async () => {
  expect(await forwarded({ code: 'FRAME_TOO_LARGE', mayHaveRun: false })).toBe('FRAME_TOO_LARGE');
  expect(await forwarded(remote('NOT_LEADER'), remote('REFUSED'))).toBe('REMOTE');
  expect(await forwarded(broken, { code: 'CLOSED', mayHaveRun: false })).toBe('OUTCOME_UNKNOWN');
});
