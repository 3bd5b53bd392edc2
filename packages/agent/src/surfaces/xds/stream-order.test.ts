import { expect, test } from 'vitest';
import type { Resource, ResourceType } from './resource.js';
import { type DiscoveryResponse, StreamOrder } from './stream-order.js';

/** `Cluster a@2` is the second form of the cluster `a`. */
function made(text: string, more: Partial<Resource> = {}): Resource {
  const [type, digest = ''] = text.split(' ') as [ResourceType, string];
  return { type, name: digest.split('@')[0] ?? '', digest, bytes: new Uint8Array(), ...more };
}

const LATE = { needsClusters: true };
const rules = (form: number): Resource =>
  made(`Routes in@${form}`, { fallback: made('Routes in@closed', { isFallback: true }) });
const leadingTo = (target: string): Resource[] => [
  ...[made(`Cluster ${target}`), made(`Endpoints ${target}`), made('Listener up')],
  ...[made(`Cluster share@${target}`, LATE), made(`Routes out@${target}`, LATE)],
];

class Peer {
  readonly order: StreamOrder;
  readonly #names = new Map<ResourceType, readonly string[]>();
  readonly #last = new Map<ResourceType, DiscoveryResponse>();

  constructor(isProxy = true) {
    this.order = new StreamOrder(isProxy);
  }

  offer(resources: readonly Resource[], isComplete = true): string[] {
    this.order.offer({ resources, isComplete });
    return this.take();
  }

  ask(type: ResourceType, names: readonly string[] = [], hasVersion = false): string[] {
    this.#names.set(type, names);
    this.order.receive({ type, names, hasVersion, nonce: '', errorDetail: undefined });
    return this.take();
  }

  answer(type: ResourceType, errorDetail?: string): string[] {
    const [names = [], nonce = ''] = [this.#names.get(type), this.#last.get(type)?.nonce];
    this.order.receive({ type, names, hasVersion: true, nonce, errorDetail });
    return this.take();
  }

  take(): string[] {
    return this.order.take().map((delivery) => {
      this.#last.set(delivery.type, delivery);
      return `${delivery.type} ${delivery.resources.map(({ digest }) => digest).sort()}`;
    });
  }
}

function runningProxy(): Peer {
  const peer = new Peer();
  peer.offer([...leadingTo('a'), rules(1)]);
  peer.ask('Cluster');
  peer.ask('Endpoints', ['a', 'b']);
  peer.answer('Endpoints');
  peer.answer('Cluster');
  peer.ask('Listener');
  peer.ask('Routes', ['in', 'out']);
  for (const type of ['Listener', 'Routes', 'Routes'] as const) peer.answer(type);
  return peer;
}

test('a new target is ready before anything leads to it, and the old one goes last', () => {
  const peer = runningProxy();
  expect(peer.offer([...leadingTo('b'), rules(1)])).toEqual([
    'Cluster a,b,share@a',
    'Endpoints a,b',
  ]);
  expect(peer.answer('Endpoints')).toEqual([]);
  expect(peer.answer('Cluster')).toEqual(['Cluster a,b,share@b', 'Endpoints a,b']);
  expect(peer.answer('Cluster')).toEqual(['Routes out@b']);
  expect(peer.answer('Routes')).toEqual(['Cluster b,share@b']);
});

test('access rules wait neither for clusters nor for a complete plan', () => {
  const peer = runningProxy();
  peer.offer([...leadingTo('b'), rules(1)]);
  expect(peer.offer([...leadingTo('b'), rules(2)])).toEqual(['Routes in@2']);
  const restarted = new Peer();
  for (const type of ['Cluster', 'Listener'] as const) restarted.ask(type, [], true);
  restarted.ask('Routes', ['in', 'out'], true);
  expect(restarted.offer([rules(2)], false)).toEqual(['Routes in@2']);
});

test('refused access rules are replaced by closed ones, until the next rules are accepted', () => {
  const peer = runningProxy();
  peer.offer([...leadingTo('a'), rules(2)]);
  expect(peer.answer('Routes', 'bad pattern')).toEqual(['Routes in@closed']);
  expect(peer.answer('Routes')).toEqual([]);
  expect(peer.order.nacks).toEqual([{ type: 'Routes', name: 'in', reason: 'bad pattern' }]);
  expect(peer.offer([...leadingTo('a'), rules(3)])).toEqual(['Routes in@3']);
  peer.answer('Routes');
  expect(peer.order.nacks).toEqual([]);
});

test('refused routes keep their clusters, and hold back no denial', () => {
  const peer = runningProxy();
  peer.offer([...leadingTo('b'), rules(1)]);
  peer.answer('Cluster');
  peer.answer('Cluster');
  expect(peer.answer('Routes', 'bad pattern')).toEqual([]);
  expect(peer.offer([...leadingTo('b'), rules(2)])).toEqual(['Routes in@2']);
});

test('only refused listeners are retried', () => {
  const peer = runningProxy();
  peer.order.retry();
  expect(peer.take()).toEqual([]);
  peer.offer([...leadingTo('a'), rules(1), made('Listener more')]);
  expect(peer.answer('Listener', 'port in use')).toEqual([]);
  peer.order.retry();
  expect(peer.take()).toEqual(['Listener more,up']);
});

test('a list that cannot be read replaces no addresses, but is sent to a peer without any', () => {
  const unread = [made('Endpoints a@empty', { isPlaceholder: true })];
  expect(runningProxy().offer(unread, false)).toEqual([]);
  const answers = [true, false].map((hasVersion) => {
    const peer = new Peer();
    peer.offer(unread);
    return peer.ask('Endpoints', ['a'], hasVersion);
  });
  expect(answers).toEqual([[], ['Endpoints a@empty']]);
});

test('a gRPC client gets only what it names, and keeps a cluster while it names it', () => {
  const peer = new Peer(false);
  expect(peer.offer(leadingTo('a'))).toEqual([]);
  expect(peer.ask('Cluster', ['share', 'a'])).toEqual(['Cluster a,share@a']);
  peer.answer('Cluster');
  expect(peer.offer(leadingTo('b'))).toEqual(['Cluster a,share@b']);
  peer.answer('Cluster');
  expect(peer.ask('Cluster', ['share', 'b'])).toEqual(['Cluster b,share@b']);
});
