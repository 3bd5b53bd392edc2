import { seededRng } from '@konsul/runtime';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkProperty } from '../../../../test/support/check-property.js';
import { planEndMs } from '../fault-plan.js';
import {
  applyFaultPlan,
  deploymentPlans,
  formatFaultPlan,
  generateDeploymentPlan,
  parseDeploymentPlan,
  type ResolvingHost,
  rollOut,
  World,
} from '../index.js';

const nodes = ['a', 'b', 'c'];
const options = { nodes, strangers: ['x'], dnsNames: ['pool'], durationMs: 10_000 };

/** Each node notes the datagrams that it gets, and accepts streams. */
function deploy() {
  const world = new World({ seed: 1 });
  const hosts = new Map<string, ResolvingHost>();
  const senders = new Map<string, (host: string) => void>();
  const heard: string[] = [];
  world.dns.set('pool', nodes);
  for (const name of [...nodes, 'x']) {
    world.addNode(name, async (node) => {
      hosts.set(name, node);
      const send = node.openDatagrams(1, () => heard.push(name));
      senders.set(name, (host) => send({ host, port: 1 }, Uint8Array.of(1)));
      await node.stream(2).listen(() => undefined);
    });
  }
  const host = (name: string) => hosts.get(name) as ResolvingHost;
  return {
    world,
    host,
    apply: (text: string) => applyFaultPlan(world, parseDeploymentPlan(text)),
    lookup: (asker: string) => world.complete(host(asker).lookup('pool')),
    receivers(from: string, address: string) {
      senders.get(from)?.(address);
      world.run(world.clock.nowMs() + 10);
      return heard.splice(0);
    },
  };
}

describe('addresses', () => {
  it('leaves the old address silent when a node moves, and keeps its disk', async () => {
    const { world, host, apply, receivers } = deploy();
    await world.complete(host('a').disk.makeDirectory('/kept'));
    world.run(apply('at 0ms for 1s move a'));
    expect(host('a').address).toBe('10.128.0.1');
    expect(receivers('b', '10.128.0.1')).toEqual(['a']);
    const dial = host('b').stream(0).connect({ host: '10.0.0.1', port: 2 }, { timeoutMs: 100 });
    await expect(world.complete(dial)).rejects.toMatchObject({ code: 'ETIMEDOUT' });
    expect(await world.complete(host('a').disk.list('/'))).toEqual(['kept']);
  });

  it('passes an address to a stranger', () => {
    const { world, apply, receivers } = deploy();
    world.run(apply('at 0ms for 1s reuse-address a by x'));
    expect(receivers('b', '10.0.0.1')).toEqual(['x']);
    expect(receivers('b', world.addressOf('a'))).toEqual(['a']);
    expect(() => world.move('b', '10.0.0.1')).toThrow('x has 10.0.0.1');
  });

  it.each(['partition a | b', 'block b > a', 'links b > a lossRatio=1'])(
    'lets %s follow a node to its new address',
    (fault) => {
      const { world, apply, receivers } = deploy();
      const endMs = apply(`at 0ms for 5s ${fault}\nat 1s for 1s reuse-address a by x`);
      world.run(3000);
      expect(receivers('b', world.addressOf('a'))).toEqual([]);
      expect(receivers('b', world.addressOf('x'))).toEqual(['x']);
      world.run(endMs);
      expect(receivers('b', world.addressOf('a'))).toEqual(['a']);
    },
  );
});

describe('names', () => {
  it('resolves to the present addresses of running nodes, for lookups and transports', async () => {
    const { world, host, lookup, receivers } = deploy();
    world.move('a');
    expect(await lookup('b')).toEqual(['10.0.0.2', '10.0.0.3']);
    world.restart('a');
    expect(receivers('b', 'pool')).toEqual(['a']);
    const dial = () => host('b').stream(0).connect({ host: 'pool', port: 2 }, { timeoutMs: 100 });
    expect((await world.complete(dial())).remote.host).toBe('10.128.0.1');
    world.dns.set('pool', []);
    await expect(lookup('b')).rejects.toMatchObject({ code: 'ENOTFOUND' });
    await expect(world.complete(dial())).rejects.toMatchObject({ code: 'ENOTFOUND' });
  });

  it.each([
    ['dns-omit pool b', ['10.128.0.1', '10.0.0.3']],
    ['dns-split pool a b | c', ['10.128.0.1', '10.0.0.2']],
    ['dns-stale pool', ['10.0.0.1', '10.0.0.2', '10.0.0.3']],
  ])('gives a wrong answer during %s', async (fault, answer) => {
    const { world, apply, lookup } = deploy();
    const endMs = apply(`at 0ms for 5s ${fault}\nat 1s for 1s move a`);
    world.run(3000);
    expect(await lookup('b')).toEqual(answer);
    world.run(endMs);
    expect(await lookup('b')).toEqual(['10.128.0.1', '10.0.0.2', '10.0.0.3']);
  });

  it('refuses a plan with an unknown name before it runs', () => {
    expect(() => deploy().apply('at 1s for 1s dns-stale poll')).toThrow('no DNS name poll');
  });
});

it('starts a node with an empty disk after lose-disk', async () => {
  const { world, host, apply } = deploy();
  await world.complete(host('a').disk.makeDirectory('/kept'));
  world.run(apply('at 0ms for 1s lose-disk a'));
  expect(await world.complete(host('a').disk.list('/'))).toEqual([]);
});

it('runs four minutes of a partition of an hour', () => {
  const { world, host, apply, receivers } = deploy();
  const { clock } = host('a');
  let tickCount = 0;
  const tick = () => {
    tickCount += 1;
    clock.schedule(clock.nowMs() + 1000, tick);
  };
  tick();
  const endMs = apply('at 0ms for 1h long-partition a | b c');
  world.run(endMs - 1000);
  expect(receivers('b', world.addressOf('a'))).toEqual([]);
  expect(tickCount).toBeGreaterThanOrEqual(240);
  expect(tickCount).toBeLessThan(250);
  world.run(endMs);
  expect(receivers('b', world.addressOf('a'))).toEqual(['a']);
});

it('replaces the next node of a rolling deployment only when the last one is ready', async () => {
  const { world, host } = deploy();
  const stopped: string[] = [];
  let readyAtMs = 0;
  const stop = async (node: string) => {
    stopped.push(`${node} at ${world.clock.nowMs()}`);
    readyAtMs = world.clock.nowMs() + 500;
    world.clock.schedule(readyAtMs, () => undefined);
  };
  await rollOut(world, { nodes, stop, isReady: () => world.clock.nowMs() >= readyAtMs });
  expect(stopped).toEqual(['a at 0', 'b at 500', 'c at 1000']);
  expect(host('c').address).toBe('10.128.0.3');
  await expect(rollOut(world, { nodes, isReady: () => false })).rejects.toThrow('a is not ready');
});

describe('generated plans', () => {
  const plans = Array.from({ length: 100 }, (_, seed) =>
    generateDeploymentPlan(seededRng(seed), options),
  );

  it('have every kind of fault, survive their text, and end with all nodes running', () => {
    expect(new Set(plans.flat().map(({ fault }) => fault.type)).size).toBe(10);
    for (const plan of plans) {
      expect(parseDeploymentPlan(formatFaultPlan(plan))).toEqual(plan);
      const short = plan.filter(({ fault }) => fault.type !== 'long-partition');
      expect(planEndMs(short)).toBeLessThanOrEqual(options.durationMs);
      const { world, receivers } = deploy();
      world.run(applyFaultPlan(world, plan));
      for (const name of nodes) expect(receivers('x', world.addressOf(name))).toEqual([name]);
    }
  });

  it('keep a majority of the disks', () => {
    const lostCounts = plans.map(
      (plan) =>
        new Set(plan.flatMap(({ fault }) => (fault.type === 'lose-disk' ? [fault.node] : []))).size,
    );
    expect(Math.max(...lostCounts)).toBe(1);
  });

  it('shrink to the fault that matters, which fast-check prints as text', async () => {
    const keepsAddress = fc.property(deploymentPlans(fc, options), (plan) => {
      const { world } = deploy();
      world.run(applyFaultPlan(world, plan));
      return !['10.0.0.1', '10.0.0.2', '10.0.0.3'].includes(world.addressOf('x'));
    });
    const { counterexample } = await checkProperty(keepsAddress, { seed: 1 });
    expect(fc.stringify(counterexample?.[0])).toMatch(
      /^`\nat \d+ms for \d{1,3}ms reuse-address [abc] by x\n`$/,
    );
  });

  it('are refused when a kind of fault could not occur', () => {
    const wrong = { nodes, durationMs: 1000, types: ['dns-stale' as const] };
    expect(() => deploymentPlans(fc, wrong)).toThrow('dns-stale needs dnsNames');
    expect(() => parseDeploymentPlan('at 0ms for 1s reuse-address a b')).toThrow(
      '<node> by <node>',
    );
  });
});
