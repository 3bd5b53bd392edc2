import {
  createMemoryLogStore,
  createMemoryRaftNetwork,
  createMemorySnapshotStore,
  createRaft,
} from '@konsul/raft';
import { silentLogger, systemClock } from '@konsul/runtime';
import { eventually } from '@konsul/runtime/testing';
import { VirtualClock } from '@konsul/simulation';
import { afterEach, expect, test } from 'vitest';
import { Consensus } from './consensus.js';

const SERVER_PORT = 8300;
const closers: (() => Promise<void>)[] = [];

afterEach(async () => {
  for (const close of closers.splice(0)) await close();
});

test("a server that hears from its leader before it knows the members learns the leader's address", async () => {
  const network = createMemoryRaftNetwork();
  const voters = [1, 2, 3].map((n) => ({ id: `s${n}`, address: `10.0.0.${n}:${SERVER_PORT}` }));
  const servers = voters.map(({ id, address }) => {
    const raft = createRaft({
      id,
      address,
      stateMachine: {
        apply: (entries) => entries.map(() => ({ type: 'done' as const })),
        snapshot: () => ({ data: [] }),
        restore: () => Promise.resolve(),
      },
      logStore: createMemoryLogStore(),
      snapshotStore: createMemorySnapshotStore(),
      transport: network.transport(id),
    });
    closers.push(() => raft.stop());
    const handlers = { established: () => undefined, lost: () => undefined };
    const consensus = new Consensus({
      raft,
      serverPort: SERVER_PORT,
      logger: silentLogger,
      clock: systemClock,
      handlers,
    });
    return { id, raft, consensus };
  });
  const [first] = servers;
  // Give the configuration to the first server alone. The other servers receive it through the log.
  await first?.raft.bootstrap({ voters, votersOutgoing: [], learners: [] });
  for (const { raft } of servers) await raft.start();

  await eventually(() => servers.every(({ raft }) => raft.status().configurationIndex > 0));
  await eventually(() => servers.every(({ consensus }) => consensus.isLeaderKnown));

  const leader = servers.find(({ consensus }) => consensus.leaderEndpoint === undefined);
  const host = `10.0.0.${leader?.id.slice(1)}`;
  const known = servers.filter((server) => server !== leader);
  expect(known.map(({ consensus }) => consensus.leaderEndpoint)).toEqual([
    { host, port: SERVER_PORT },
    { host, port: SERVER_PORT },
  ]);
});

test('a leader that cannot begin its duties logs the reason, and repeats the attempt until it works', async () => {
  const clock = new VirtualClock();
  const errors: unknown[] = [];
  const events: string[] = [];
  const listeners = new Map<string, (event: unknown) => void>();
  const raft = {
    on: (name: string, listener: (event: unknown) => void) => void listeners.set(name, listener),
    status: () => ({ term: 3, leader: undefined }),
    isInDoubt: () => false,
    barrier: () => Promise.resolve(),
    transferLeadership: () => Promise.reject(new Error('nobody else is there')),
  };
  const consensus = new Consensus({
    raft: raft as unknown as ConstructorParameters<typeof Consensus>[0]['raft'],
    serverPort: SERVER_PORT,
    logger: { ...silentLogger, error: (_message, fields) => void errors.push(fields?.['error']) },
    clock,
    handlers: {
      established() {
        events.push('established');
        if (events.length === 1) throw new Error('no such directory');
      },
      lost: () => void events.push('lost'),
    },
  });
  const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
  listeners.get('role-changed')?.({ role: 'leader', term: 3 });
  await settled();
  expect(consensus.isReadyLeader).toBe(false);
  expect(errors).toEqual([new Error('no such directory')]);
  clock.advanceBy(1000);
  await settled();
  expect(consensus.isReadyLeader).toBe(true);
  expect(events).toEqual(['established', 'lost', 'established']);
});

test('a leader in doubt takes no calls, and its duties go on', async () => {
  const events: string[] = [];
  const listeners = new Map<string, (event: unknown) => void>();
  let isInDoubt = false;
  const raft = {
    on: (name: string, listener: (event: unknown) => void) => void listeners.set(name, listener),
    status: () => ({ term: 3, leader: undefined }),
    isInDoubt: () => isInDoubt,
    isQuorumLate: () => true,
    barrier: async () => void events.push('barrier'),
    propose: async () => void events.push('proposal'),
  };
  const consensus = new Consensus({
    raft: raft as unknown as ConstructorParameters<typeof Consensus>[0]['raft'],
    serverPort: SERVER_PORT,
    logger: silentLogger,
    clock: new VirtualClock(),
    handlers: { established: () => events.push('established'), lost: () => events.push('lost') },
  });
  consensus.onLeaderChanged(() => events.push('callers woken'));
  const after = async (name: string, event: object) => {
    listeners.get(name)?.({ term: 3, ...event });
    await new Promise((resolve) => setImmediate(resolve));
    return events.splice(0);
  };
  const beginning = ['barrier', 'established', 'callers woken'];
  expect(await after('role-changed', { role: 'leader' })).toEqual(beginning);

  // After a pause, requests and timers come before Raft's event.
  isInDoubt = true;
  expect([consensus.isReadyLeader, consensus.isLeaderKnown]).toEqual([false, false]);
  expect(await after('doubt-changed', { isInDoubt })).toEqual([]);
  expect([consensus.isLeading, consensus.isQuorumLate]).toEqual([true, false]);
  await consensus.propose(Uint8Array.of(1));
  expect(events.splice(0)).toEqual(['proposal']);

  isInDoubt = false;
  expect(await after('doubt-changed', { isInDoubt })).toEqual(['callers woken']);
  expect([consensus.isReadyLeader, consensus.isQuorumLate]).toEqual([true, true]);

  expect(await after('role-changed', { role: 'follower' })).toEqual(['lost']);
  expect(consensus.isLeading).toBe(false);
  await expect(consensus.propose(Uint8Array.of(1))).rejects.toMatchObject({ code: 'NO_LEADER' });
});

test('a write that was open when Raft stopped may have run, and a later one has not', async () => {
  const server = { id: 's1', address: `10.0.0.1:${SERVER_PORT}` };
  const raft = createRaft({
    ...server,
    stateMachine: {
      apply: (entries) => entries.map(() => ({ type: 'done' as const })),
      snapshot: () => ({ data: [] }),
      restore: () => Promise.resolve(),
    },
    logStore: createMemoryLogStore(),
    snapshotStore: createMemorySnapshotStore(),
    transport: createMemoryRaftNetwork().transport(server.id),
  });
  closers.push(() => raft.stop());
  const consensus = new Consensus({
    raft,
    serverPort: SERVER_PORT,
    logger: silentLogger,
    clock: systemClock,
    handlers: { established: () => undefined, lost: () => undefined },
  });
  await raft.bootstrap({ voters: [server], votersOutgoing: [], learners: [] });
  await raft.start();
  await eventually(() => consensus.isReadyLeader);
  const codeOf = (call: Promise<unknown>) => call.catch((error: { code: string }) => error.code);

  const open = [consensus.propose(Uint8Array.of(1)), consensus.verifyLeadership()].map(codeOf);
  await raft.stop();
  expect(await Promise.all(open)).toEqual(['UNKNOWN_OUTCOME', 'NO_LEADER']);
  expect(await codeOf(consensus.propose(Uint8Array.of(1)))).toBe('NO_LEADER');
});
