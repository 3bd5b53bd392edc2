import { seededRng, silentLogger, TurnQueue } from '@konsul/runtime/internal';
import { beforeEach, describe, expect, test } from 'vitest';
import { LocalRig, localConfig, registrationOf, settle } from '../../test/local/local-rig.js';
import { serviceWith } from '../../test/support/definitions.js';
import type { RegisterCommand } from '../features/data/catalog/commands.js';
import { catalogDeregister, catalogRegister } from '../features/data/catalog/endpoints.js';
import { RequestError } from '../request/request-error.js';

let rig: LocalRig;
beforeEach(() => {
  rig = new LocalRig();
});

const unreachable = (): RequestError => new RequestError('NO_SERVERS', 'No known Consul servers');
const serviceIds = (): string[] => rig.requester.services('n1').map(({ id }) => id);

/**
 * Calls `onTurn` when a long task first yields to the event loop, so that a test can change
 * something in the middle of the task.
 */
class InterruptedTurns extends TurnQueue {
  onTurn: () => void = () => undefined;
  wasTaken = false;

  override async next(): Promise<void> {
    if (!this.wasTaken) this.onTurn();
    this.wasTaken = true;
  }
}

describe('at the start of the agent', () => {
  test('the node itself is registered in the catalogue', async () => {
    await rig.start();
    expect(rig.requester.node('n1')?.node).toMatchObject({
      id: 'id-1',
      address: '10.0.0.1',
      datacenter: 'dc1',
      taggedAddresses: {
        lan: '10.0.0.1',
        lan_ipv4: '10.0.0.1',
        wan: '192.0.2.1',
        wan_ipv4: '192.0.2.1',
      },
      meta: { rack: 'r1', 'consul-network-segment': '' },
    });
  });

  test('the node is registered soon after the leader has become ready', async () => {
    rig.requester.failure = (name) =>
      name === 'Status.Leader' ? undefined : new RequestError('NOT_READY', 'no tokens yet');
    await rig.start();
    await rig.pass(5000);
    rig.requester.failure = () => undefined;
    await rig.pass(5000);
    expect(rig.requester.node('n1')).toBeDefined();
  });

  test('metadata that is reloaded while the node is being registered is sent at once', async () => {
    let open = (): void => undefined;
    rig.requester.gate = new Promise((resolve) => {
      open = resolve;
    });
    const local = await rig.start();
    expect(rig.requester.writes).toHaveLength(1);
    await local.reload({ ...localConfig, nodeMeta: { rack: 'r2' } });
    open();
    await rig.pass(1);
    expect(rig.requester.node('n1')?.node.meta).toMatchObject({ rack: 'r2' });
  });

  test("nothing is written if the catalogue already has the agent's data", async () => {
    const config = { ...localConfig, services: [{ name: 'web', checks: [{ ttlMs: 60_000 }] }] };
    const local = await rig.start({ config });
    await local.stop();
    rig.requester.writes.length = 0;
    await rig.start({ config });
    expect(rig.requester.writes).toEqual([]);
  });

  test('without a server the registration is repeated within 15 to 30 s', async () => {
    rig.requester.failure = unreachable;
    const local = await rig.start();
    await local.registerService(registrationOf({ service: 'web' }));
    await rig.pass(14_999);
    expect(rig.requester.reads).toHaveLength(2);
    rig.requester.failure = () => undefined;
    await rig.pass(15_001);
    expect(serviceIds()).toEqual(['web']);
  });

  test('a new server gets the registration within 3 s', async () => {
    rig.requester.failure = unreachable;
    const local = await rig.start();
    await local.registerService(registrationOf({ service: 'web' }));
    rig.requester.failure = () => undefined;
    local.serverAppeared();
    await rig.pass(3000);
    expect(serviceIds()).toEqual(['web']);
  });
});

test("the agent's own services are registered with its own token, all others with the default token", async () => {
  const tokens = { ...localConfig.acl.tokens, agent: 'agent!', default: 'all' };
  const config = { ...localConfig, acl: { ...localConfig.acl, tokens } };
  const local = await rig.start({ config });
  rig.requester.writes.length = 0;
  for (const service of ['konsul-global-data', 'web']) {
    await local.registerService(registrationOf({ service }));
    await rig.pass(1);
  }
  expect(rig.requester.writes.map(({ token }) => token)).toEqual(['agent!', 'all']);
});

describe('a change', () => {
  test('reaches the catalogue at once, and a service with its checks in one call', async () => {
    const local = await rig.start();
    rig.requester.writes.length = 0;
    await local.registerService(
      registrationOf({ service: 'web' }, [{ ttlMs: 10_000 }, { ttlMs: 20_000 }]),
    );
    await rig.pass(1);
    expect(rig.requester.writes).toHaveLength(1);
    expect(serviceIds()).toEqual(['web']);
    expect(rig.requester.checks('n1').map(({ checkId }) => checkId)).toEqual([
      'service:web:1',
      'service:web:2',
    ]);
    await local.deregisterService('web');
    await rig.pass(1);
    expect(serviceIds()).toEqual([]);
    expect(rig.requester.checks('n1')).toEqual([]);
  });

  test('that changes nothing is not sent', async () => {
    const local = await rig.start();
    await local.registerService(registrationOf({ service: 'web' }));
    await rig.pass(1);
    rig.requester.writes.length = 0;
    await local.registerService(registrationOf({ service: 'web' }));
    await rig.pass(1);
    expect(rig.requester.writes).toEqual([]);
  });

  test('during a call is sent after it', async () => {
    const local = await rig.start();
    let open: () => void = () => undefined;
    rig.requester.gate = new Promise((resolve) => {
      open = resolve;
    });
    await local.registerService(registrationOf({ service: 'web', port: 1 }));
    await rig.pass(1);
    await local.registerService(registrationOf({ service: 'web', port: 2 }));
    await local.registerService(registrationOf({ service: 'db' }));
    await local.deregisterService('db');
    open();
    await settle();
    await rig.pass(1);
    expect(rig.requester.services('n1').map(({ id, port }) => [id, port])).toEqual([['web', 2]]);
  });

  test('that needs no call does not prevent later changes from being sent', async () => {
    const local = await rig.start();
    await local.registerCheck({ name: 'c', ttlMs: 3_600_000 }, '');
    await local.updateTtl('c', { status: 'passing', output: 'one' });
    await rig.pass(1);
    let open: () => void = () => undefined;
    rig.requester.gate = new Promise((resolve) => {
      open = resolve;
    });
    await local.registerService(registrationOf({ service: 'web' }));
    await rig.pass(1);
    // Change only the check's output. Such a change is sent with a delay, so the catalogue needs no
    // update yet.
    await local.updateTtl('c', { status: 'passing', output: 'two' });
    open();
    await rig.pass(1);
    await local.registerService(registrationOf({ service: 'db' }));
    await rig.pass(1);
    expect(serviceIds()).toEqual(['db', 'web']);
  });

  test('that could not be sent is sent within 30 s after that', async () => {
    const local = await rig.start();
    rig.requester.failure = unreachable;
    await local.registerService(registrationOf({ service: 'web' }));
    await rig.pass(1);
    rig.requester.failure = () => undefined;
    await rig.pass(30_000);
    expect(serviceIds()).toEqual(['web']);
  });
});

describe('a comparison with the catalogue', () => {
  test('happens within two minutes and corrects what others have changed', async () => {
    const local = await rig.start();
    await local.registerService(registrationOf({ service: 'web', tags: ['a'] }));
    await local.registerService(registrationOf({ service: 'lost' }));
    await rig.pass(1);
    const node = { ...rig.requester.node('n1')!.node, address: '10.9.9.9' };
    rig.requester.apply(catalogRegister, {
      type: 'register',
      node,
      skipNodeUpdate: false,
      service: serviceWith({ id: 'stranger', service: 'stranger' }),
      checks: [],
    });
    rig.requester.apply(catalogDeregister, {
      type: 'deregister',
      node: 'n1',
      serviceId: 'lost',
      checkId: '',
      datacenter: 'dc1',
    });
    await rig.pass(120_000);
    expect(new Set(serviceIds())).toEqual(new Set(['web', 'lost']));
    expect(rig.requester.node('n1')?.node.address).toBe('10.0.0.1');
  });

  test("accepts an answer that is up to 2 s old, and uses the agent's token", async () => {
    const { acl } = localConfig;
    const config = { ...localConfig, acl: { ...acl, tokens: { ...acl.tokens, agent: 'agent!' } } };
    await rig.start({ config });
    expect(rig.requester.reads.map(({ name, options }) => [name, options])).toEqual([
      ['Catalog.NodeServices', expect.objectContaining({ consistency: 'stale', maxStaleMs: 2000 })],
      ['Health.NodeChecks', expect.objectContaining({ token: 'agent!' })],
    ]);
    expect(rig.requester.writes.map(({ token }) => token)).toEqual(['agent!']);
  });

  test('of very many services takes several turns, and includes changes that are made meanwhile', async () => {
    const services = Array.from({ length: 600 }, (_, at) => ({ name: 'web', id: `web-${at}` }));
    const config = { ...localConfig, services };
    const first = await rig.start({ config });
    await first.synced();
    await first.stop();
    rig.requester.writes.length = 0;
    const turns = new InterruptedTurns();
    const local = rig.create({ config, turns });
    turns.onTurn = () => {
      void local.registerService(registrationOf({ service: 'web', id: 'web-0', port: 81 }));
      void local.registerService(registrationOf({ service: 'new' }));
    };
    await local.start();
    await rig.pass(1);
    expect(turns.wasTaken).toBe(true);
    expect(rig.requester.writes).toHaveLength(2);
    const known = new Map(rig.requester.services('n1').map(({ id, port }) => [id, port]));
    expect([known.size, known.get('web-0'), known.get('new')]).toEqual([601, 81, 80]);
  });

  test('happens less often in a large cluster', async () => {
    const countOf = async (clusterSize: number): Promise<number> => {
      const own = new LocalRig();
      await own.start({ clusterSize: () => clusterSize, rng: seededRng(3) });
      await own.pass(3_600_000);
      return own.requester.reads.length / 2;
    };
    const small = await countOf(128);
    const large = await countOf(8192);
    expect(small).toBeGreaterThanOrEqual(30);
    expect(small).toBeLessThanOrEqual(61);
    expect(large).toBeLessThan(small / 2);
  });

  test("keeps the catalogue's tags if the service allows that", async () => {
    const local = await rig.start();
    await local.registerService(
      registrationOf({ service: 'web', tags: ['own'], enableTagOverride: true }, [
        { ttlMs: 600_000 },
      ]),
    );
    await rig.pass(1);
    const { node, services } = rig.requester.node('n1')!;
    const { node: _, createIndex: _create, modifyIndex: _modify, ...web } = services[0]!;
    rig.requester.apply(catalogRegister, {
      type: 'register',
      node,
      skipNodeUpdate: true,
      service: { ...web, tags: ['theirs'] },
      checks: [],
    });
    // Change the check's status before the next comparison is due.
    await local.updateTtl('service:web', { status: 'passing', output: '' });
    await rig.pass(1);
    expect(rig.requester.checks('n1')[0]?.status).toBe('passing');
    expect(rig.requester.services('n1')[0]?.tags).toEqual(['theirs']);
    expect(local.services().get('web')?.tags).toEqual(['theirs']);
  });
});

describe('an output that changes while the status stays the same', () => {
  test('is sent after 2.5 to 7.5 minutes, but a changed status is sent at once', async () => {
    const local = await rig.start();
    await local.registerCheck({ name: 'c', ttlMs: 3_600_000 }, '');
    await local.updateTtl('c', { status: 'passing', output: 'one' });
    await rig.pass(1);
    expect(rig.requester.checks('n1')[0]?.output).toBe('one');
    await local.updateTtl('c', { status: 'passing', output: 'two' });
    await rig.pass(149_999);
    expect(rig.requester.checks('n1')[0]?.output).toBe('one');
    expect(local.checks().get('c')?.output).toBe('two');
    await rig.pass(300_001);
    expect(rig.requester.checks('n1')[0]?.output).toBe('two');
    await local.updateTtl('c', { status: 'warning', output: 'three' });
    await rig.pass(1);
    expect(rig.requester.checks('n1')[0]).toMatchObject({ status: 'warning', output: 'three' });
  });

  test('is sent at once if its owner marks it as news', async () => {
    const local = await rig.start();
    await local.registerCheck({ name: 'c', ttlMs: 3_600_000 }, '');
    await local.updateTtl('c', { status: 'passing', output: 'secondary' });
    await rig.pass(1);
    await local.updateTtl('c', { status: 'passing', output: 'primary', isNews: true });
    await rig.pass(1);
    expect(rig.requester.checks('n1')[0]?.output).toBe('primary');
  });

  test('is sent at once if no interval is set', async () => {
    const local = await rig.start({ config: { ...localConfig, checkUpdateIntervalMs: 0 } });
    await local.registerCheck({ name: 'c', ttlMs: 3_600_000 }, '');
    await local.updateTtl('c', { status: 'passing', output: 'one' });
    await local.updateTtl('c', { status: 'passing', output: 'two' });
    await rig.pass(1);
    expect(rig.requester.checks('n1')[0]?.output).toBe('two');
  });
});

describe('a refused call to the catalogue', () => {
  const refuse = (code: 'DENIED' | 'INTERNAL'): void => {
    rig.requester.failure = (name, request) =>
      name === 'Catalog.Register' && (request as RegisterCommand).service?.id === 'bad'
        ? new RequestError(code, 'no')
        : undefined;
  };

  test('for one service does not delay other services', async () => {
    const local = await rig.start();
    refuse('INTERNAL');
    await local.registerService(registrationOf({ service: 'bad' }));
    await local.registerService(registrationOf({ service: 'good' }));
    await rig.pass(1);
    expect(serviceIds()).toEqual(['good']);
    rig.requester.failure = () => undefined;
    await rig.pass(30_000);
    expect(new Set(serviceIds())).toEqual(new Set(['bad', 'good']));
  });

  test('because of missing rights is repeated only at the next comparison', async () => {
    const local = await rig.start();
    refuse('DENIED');
    await local.registerService(registrationOf({ service: 'bad' }));
    await rig.pass(1);
    rig.requester.writes.length = 0;
    await rig.pass(50_000);
    expect(rig.requester.writes).toEqual([]);
  });

  test('is forgotten after its service was removed', async () => {
    const reported: unknown[] = [];
    const logger = { ...silentLogger, warn: (message: string) => void reported.push(message) };
    const local = await rig.start({ logger });
    refuse('DENIED');
    for (let round = 0; round < 2; round += 1) {
      await local.registerService(registrationOf({ service: 'bad' }));
      await rig.pass(1);
      await local.deregisterService('bad');
      await rig.pass(600_000);
    }
    expect(reported).toHaveLength(2);
  });

  test('is logged once, and again after the tokens have changed', async () => {
    const reported: unknown[] = [];
    const logger = { ...silentLogger, warn: (message: string) => void reported.push(message) };
    const local = await rig.start({ logger });
    refuse('DENIED');
    await local.registerService(registrationOf({ service: 'bad' }));
    await rig.pass(600_000);
    expect(reported).toEqual(['the catalog refused a registration']);
    local.tokensChanged();
    await rig.pass(1);
    expect(reported).toHaveLength(2);
  });

  test("that removes a service is repeated with the agent's token", async () => {
    const tokens = { ...localConfig.acl.tokens, agent: 'agents' };
    const config = { ...localConfig, acl: { ...localConfig.acl, tokens } };
    const local = await rig.start({ config });
    await local.registerService({ ...registrationOf({ service: 'web' }), token: 'deleted' });
    await rig.pass(1);
    rig.requester.failure = (_name, _request, token) =>
      token === 'agents' ? undefined : new RequestError('DENIED', 'ACL not found');
    await local.deregisterService('web');
    await rig.pass(1);
    expect(serviceIds()).toEqual([]);
  });

  test('that registers the node keeps the services out of the catalogue: another machine has the name', async () => {
    rig.requester.failure = (name, request) =>
      name === 'Catalog.Register' && !(request as RegisterCommand).skipNodeUpdate
        ? new RequestError('INTERNAL', 'Node name n1 is reserved')
        : undefined;
    const local = await rig.start();
    await local.registerService(registrationOf({ service: 'web' }));
    await rig.pass(60_000);
    expect(rig.requester.node('n1')).toBeUndefined();
  });
});

test('after the stop no request is sent', async () => {
  const local = await rig.start();
  await local.stop();
  local.serverAppeared();
  const callCount = rig.requester.reads.length + rig.requester.writes.length;
  await rig.pass(600_000);
  expect(rig.requester.reads.length + rig.requester.writes.length).toBe(callCount);
});

test('a check that changes while its former status is being sent is sent again at once', async () => {
  const checks = [{ id: 'c', ttlMs: 3_600_000 }];
  const local = await rig.start({
    config: { ...localConfig, services: [{ name: 'web', checks }] },
  });
  let open = (): void => undefined;
  rig.requester.gate = new Promise((resolve) => {
    open = resolve;
  });
  const writeCount = rig.requester.writes.length;
  void local.updateTtl('c', { status: 'passing', output: '' });
  await rig.pass(1);
  expect(rig.requester.writes).toHaveLength(writeCount + 1);
  void local.updateTtl('c', { status: 'critical', output: '' });
  await rig.pass(1);
  open();
  await rig.pass(1);
  expect(rig.requester.checks('n1')).toMatchObject([{ status: 'critical' }]);
});
