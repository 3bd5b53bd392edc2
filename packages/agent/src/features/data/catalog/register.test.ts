import { describe, expect, it } from 'vitest';
import type { Command } from '../../../../test/support/commands.js';
import { checkWith, serviceWith } from '../../../../test/support/definitions.js';
import { StateLog } from '../../../../test/support/state-log.js';
import type { CommandResult } from '../../../store/command-failure.js';
import { allOf } from '../../../store/filtered.js';
import { type State, treeOf } from '../../../store/state.js';
import { ignoredWatches } from '../../../store/watch-set.js';
import { healthServiceNodes } from '../health/endpoints.js';
import type { RegisterCommand } from './commands.js';
import type { CheckDefinition, CheckStatus, NodeDefinition, ServiceDefinition } from './model.js';
import { getNode } from './nodes.js';
import type { ServiceHealth } from './service-health.js';
import { servicesOfNode } from './services.js';
import { checkTable, nodeTable, serviceIndexTable, serviceTable } from './table.js';

function node(name: string, more: Partial<NodeDefinition> = {}): NodeDefinition {
  return {
    node: name,
    id: '',
    address: '10.0.0.1',
    datacenter: 'dc1',
    taggedAddresses: {},
    meta: {},
    ...more,
  };
}

function service(name: string, more: Partial<ServiceDefinition> = {}): ServiceDefinition {
  return serviceWith({ id: name, service: name, ...more });
}

function check(id: string, more: Partial<CheckDefinition> = {}): CheckDefinition {
  return checkWith({ checkId: id, ...more });
}

function register(definition: NodeDefinition, more: Partial<RegisterCommand> = {}): Command {
  return { type: 'register', node: definition, skipNodeUpdate: false, checks: [], ...more };
}

/** A catalogue that applies one command after the other. */
function catalogue(): { apply(command: Command): CommandResult; state(): State } {
  const log = new StateLog();
  return { apply: (command) => log.apply(command), state: () => log.state };
}

function healthOf(state: State, name: string): ReturnType<typeof healthServiceNodes.read> {
  const query = { service: name, tags: [], passingOnly: false, nodeMeta: {}, near: '' };
  return healthServiceNodes.read(state, query, ignoredWatches);
}

const serf = (status: CheckStatus): CheckDefinition => check('serfHealth', { status });

describe('a registration is refused', () => {
  it.each<[string, Command, string]>([
    ['without a node', register(node('')), 'Must provide node'],
    [
      'without an address',
      register(node('a', { address: '' })),
      'Must provide address if SkipNodeUpdate is not set',
    ],
    [
      'without a service name',
      register(node('a'), { service: service('') }),
      'Must provide service name (Service.Service)',
    ],
    [
      'with a wildcard address',
      register(node('a'), { service: service('web', { address: '0.0.0.0' }) }),
      'Invalid service address',
    ],
    [
      'with a check of a service that is not there',
      register(node('a'), { checks: [check('c', { serviceId: 'web' })] }),
      "Unknown service ID 'web' for check ID 'c'",
    ],
    [
      'with a check of another node',
      register(node('a'), { checks: [check('c', { node: 'b' })] }),
      'check node "b" does not match node "a"',
    ],
    ['with a NUL in a name', register(node('a\0b')), 'contains a NUL'],
  ])('%s, and nothing of it is kept', (_case, command, text) => {
    const { apply, state } = catalogue();
    const before = state();
    expect(apply(command)).toMatchObject({
      type: 'failure',
      message: expect.stringContaining(text),
    });
    expect(state()).toBe(before);
  });
});

describe('the name of a node', () => {
  const first = node('alpha', { id: 'id-1' });
  const second = node('Alpha', { id: 'id-2', address: '10.0.0.2' });

  it('belongs to a living node', () => {
    const { apply } = catalogue();
    apply(register(first, { checks: [serf('passing')] }));
    expect(apply(register(second))).toMatchObject({
      code: 'NODE_CONFLICT',
      message: 'Node name Alpha is reserved by node id-1 with name alpha (10.0.0.1)',
    });
  });

  it.each<[string, readonly CheckDefinition[]]>([
    ['is dead', [serf('critical')]],
    ['never was in the gossip pool', []],
  ])('may be taken from a node that %s', (_case, checks) => {
    const { apply, state } = catalogue();
    apply(register(first, { checks }));
    expect(apply(register(second))).toEqual({ type: 'done' });
    const { value } = getNode(state(), 'alpha', ignoredWatches);
    expect(value).toMatchObject({ id: 'id-2', createIndex: 1, modifyIndex: 2 });
    expect([...treeOf(state(), nodeTable, 'id').entries()].map(({ key }) => key)).toEqual([
      'id-2\0',
    ]);
  });

  it('may get an id later', () => {
    const { apply, state } = catalogue();
    apply(register(node('alpha'), { checks: [serf('passing')] }));
    expect(apply(register(first))).toEqual({ type: 'done' });
    expect(getNode(state(), 'alpha', ignoredWatches).value?.id).toBe('id-1');
  });

  it('can change with the same id, which removes the data under the old name', () => {
    const { apply, state } = catalogue();
    apply(register(first, { service: service('web'), checks: [serf('passing')] }));
    apply(register(node('beta', { id: 'id-1' })));
    expect(getNode(state(), 'alpha', ignoredWatches).value).toBeUndefined();
    expect(getNode(state(), 'beta', ignoredWatches).value).toMatchObject({
      createIndex: 1,
      modifyIndex: 2,
    });
    expect(treeOf(state(), serviceTable).size + treeOf(state(), checkTable).size).toBe(0);
    expect(treeOf(state(), serviceIndexTable).size).toBe(0);
  });

  it('cannot be taken from a living node by renaming, even if that node has no id', () => {
    const { apply } = catalogue();
    apply(register(first));
    apply(register(node('beta'), { checks: [serf('passing')] }));
    expect(apply(register(node('beta', { id: 'id-1' })))).toMatchObject({ code: 'NODE_CONFLICT' });
  });
});

describe('a registration', () => {
  it('that changes nothing changes no index', () => {
    const { apply, state } = catalogue();
    const command = register(node('a', { meta: { x: '1', y: '2' } }), {
      service: service('web', { tags: ['v1'] }),
      checks: [serf('passing'), check('c', { serviceId: 'web' })],
    });
    apply(command);
    const before = state();
    expect(apply(command)).toEqual({ type: 'done' });
    expect(state()).toBe(before);
  });

  it('with skipNodeUpdate does not change a known node, but creates an unknown one', () => {
    const { apply, state } = catalogue();
    const address = (): string | undefined => getNode(state(), 'a', ignoredWatches).value?.address;
    apply(register(node('a', { address: '' }), { skipNodeUpdate: true }));
    expect(address()).toBe('');
    apply(register(node('a', { address: '10.9.9.9' }), { skipNodeUpdate: true }));
    expect(address()).toBe('');
    apply(register(node('a', { address: '10.9.9.9' })));
    expect(address()).toBe('10.9.9.9');
  });

  it('changes the index of its own service and no other', () => {
    const { apply, state } = catalogue();
    apply(register(node('a'), { service: service('web') }));
    apply(register(node('b'), { service: service('db') }));
    const indexOf = (name: string): number => healthOf(state(), name).index;
    expect([indexOf('web'), indexOf('db'), indexOf('none')]).toEqual([1, 2, 2]);
    apply(register(node('b'), { checks: [serf('critical')] }));
    expect([indexOf('web'), indexOf('db')]).toEqual([1, 3]);
  });

  it('that moves a check from one service to another changes the indexes of both', () => {
    const { apply, state } = catalogue();
    apply(register(node('a'), { service: service('web') }));
    apply(register(node('a'), { service: service('db') }));
    apply(register(node('a'), { checks: [check('c', { serviceId: 'web' })] }));
    apply(register(node('a'), { checks: [check('c', { serviceId: 'db' })] }));
    const answers = ['web', 'db'].map((name) => {
      const { index, value } = healthOf(state(), name);
      return [index, allOf(value)[0]?.checks.length];
    });
    expect(answers).toEqual([
      [4, 0],
      [4, 1],
    ]);
  });

  it('that renames a service keeps its checks', () => {
    const { apply, state } = catalogue();
    const checks = [check('c', { serviceId: 'web' })];
    apply(register(node('a'), { service: service('web'), checks }));
    apply(register(node('a'), { service: service('shop', { id: 'web', tags: ['new'] }) }));
    const instancesOf = (name: string): readonly ServiceHealth[] =>
      allOf(healthOf(state(), name).value);
    const [instance] = instancesOf('shop');
    expect(instance?.checks).toMatchObject([{ serviceName: 'shop', serviceTags: ['new'] }]);
    expect(instancesOf('web')).toEqual([]);
    expect(treeOf(state(), serviceIndexTable).get('web\0')).toBeUndefined();
  });
});

describe('a deregistration', () => {
  const everything = register(node('a', { id: 'id-1' }), {
    service: service('web'),
    checks: [serf('passing'), check('c', { serviceId: 'web' })],
  });
  const deregister = (serviceId: string, checkId: string): Command => ({
    type: 'deregister',
    node: 'A',
    serviceId,
    checkId,
    datacenter: '',
  });

  it('of a service removes its checks too', () => {
    const { apply, state } = catalogue();
    apply(everything);
    apply(deregister('web', ''));
    expect(allOf(servicesOfNode(state(), 'a', ignoredWatches).value)).toEqual([]);
    expect(Array.from(treeOf(state(), checkTable).entries(), ({ value }) => value.checkId)).toEqual(
      ['serfHealth'],
    );
  });

  it('of a node removes everything on it', () => {
    const { apply, state } = catalogue();
    apply(everything);
    apply(deregister('', ''));
    const { trees } = state();
    expect(Object.values(trees).map(({ size }) => size)).toEqual(Object.values(trees).map(() => 0));
  });

  it('of something that does not exist changes nothing', () => {
    const { apply, state } = catalogue();
    apply(everything);
    const before = state();
    expect(apply(deregister('none', ''))).toEqual({ type: 'done' });
    expect(apply(deregister('', 'none'))).toEqual({ type: 'done' });
    expect(state()).toBe(before);
    expect(apply({ ...deregister('', ''), node: '' } as Command)).toMatchObject({
      message: 'Must provide node',
    });
  });
});
