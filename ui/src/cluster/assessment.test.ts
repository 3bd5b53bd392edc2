import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { judge } from './assessment';

const nothing = { Error: '', Denied: false };

function server(name: string, changes: Partial<api.UiServer> = {}): api.UiServer {
  return {
    Name: name,
    Address: `${name}:8300`,
    Version: '1.0.0',
    Status: 'alive',
    Leader: false,
    Voter: true,
    Healthy: true,
    LastContactMs: 10,
    LastIndex: 100,
    StableSince: '2026-01-01T00:00:00Z',
    ...changes,
  };
}

const dead = { Status: 'failed', Healthy: false } as const;

function assessmentOf(leader: string | null, ...servers: api.UiServer[]): ReturnType<typeof judge> {
  const raft = leader === null ? null : { Warnings: [], Servers: servers };
  return judge({ Leader: { ...nothing, Value: leader }, Raft: { ...nothing, Value: raft } });
}

test('three healthy servers can lose one', () => {
  expect(assessmentOf('a', server('a'), server('b'), server('c'))).toMatchObject({
    tone: 'good',
    detail: 'The datacenter survives the loss of 1 server.',
    steps: [],
  });
});

test('after the loss of one of three, none may fail, and the page names the lost one', () => {
  expect(assessmentOf('a', server('a'), server('b'), server('c', dead))).toMatchObject({
    tone: 'warning',
    title: 'The next server failure stops all writes',
    steps: [{ text: 'Start c again.' }],
  });
});

test('without a majority nothing can be written, and the page says what to do', () => {
  const { tone, title, steps } = assessmentOf(
    '',
    server('a'),
    server('c', dead),
    server('b', dead),
  );
  expect([tone, title]).toEqual(['bad', 'Nothing can be written']);
  expect(steps).toMatchObject([
    { text: 'Start these servers again: b, c.' },
    { command: 'konsul cluster recover' },
  ]);
});

test('a majority without a leader is about to choose one', () => {
  expect(assessmentOf('', server('a'), server('b'), server('c', dead)).detail).toContain(
    'choosing a leader',
  );
});

test('callers who may not see the servers still learn whether writes work', () => {
  expect(assessmentOf('10.0.0.1:8300')).toMatchObject({ tone: 'good', title: 'Writes work' });
  expect(assessmentOf(null)).toMatchObject({ tone: 'bad', title: 'No server answers' });
});
