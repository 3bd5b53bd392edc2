import { drawId, drawSecret } from '../../src/core/core-parts.js';
import type { RoleAction } from '../../src/core/index.js';
import { bytesOf, type Datacenter, emptyData } from './datacenter.js';
import { KEYS } from './judge.js';
import { NAMES, type World } from './world.js';

/**
 * One operation of a simulation run: its type, its datacenter, and two numbers whose meaning
 * depends on the type.
 */
export interface Operation {
  readonly type: string;
  readonly datacenter: number;
  readonly key: number;
  readonly detail: number;
}

interface Scene {
  readonly world: World;
  readonly at: Datacenter;
  readonly other: Datacenter;
  readonly key: string;
  readonly detail: number;
  readonly epoch: number;
}

/** The operations of clients, links, servers and operators. */
const operations: Readonly<Record<string, (scene: Scene) => void>> = {
  set: ({ world, at, key }) =>
    world.write(at, (number) => [{ type: 'set', key, kind: 0, value: bytesOf(number) }]),
  delete: ({ world, at, key }) => world.write(at, () => [{ type: 'delete', key }]),
  'delete-all': ({ world, at }) => world.write(at, () => [{ type: 'delete-prefix', prefix: '' }]),
  read: ({ world, at, key }) => world.read(at, key),
  cas: ({ world, at }) => world.compareAndSet(at),
  calm: ({ world, detail }) => world.calm(detail),
  pass: ({ world, detail }) => world.pass(detail * 20),
  deliver: ({ world, detail }) => world.deliverOne(detail, true),
  repeat: ({ world, detail }) => world.deliverOne(detail, false),
  stale: ({ world, detail }) => world.deliverToFormer(detail),
  lose: ({ world, detail }) => void world.network.take(detail),
  commit: ({ world, at }) => world.commit(at),
  cut: ({ world, at, other }) => world.network.cut(at.name, other.name),
  heal: ({ world, at, other }) => world.network.heal(at.name, other.name),
  elect: ({ at, detail }) => {
    at.queue.length = detail % (at.queue.length + 1);
    at.elect(NAMES);
  },
  found: ({ world, at }) => world.propose(at, { type: 'found', secret: drawSecret(world.rng) }),
  join: ({ world, at, other }) => {
    const { record } = at.data.role;
    const primary = other.data.role.record?.primary;
    const isFree = record === undefined || record.members.length === 1;
    if (isFree && primary !== undefined) world.send(at.name, primary, { type: 'join' });
  },
  remove: ({ world, at, other, epoch }) =>
    world.propose(at, {
      type: 'remove',
      datacenter: other.name,
      epoch,
      secret: drawSecret(world.rng),
    }),
  promote: ({ world, at, detail, epoch }) => {
    world.judge.isForced = true;
    const later = detail % 2 === 0 ? 'unmerged' : 'silent';
    const without = at.data.role.closed === undefined ? 'nobody' : later;
    world.propose(at, { type: 'promote', epoch, without });
  },
  switch: ({ world, at, other, epoch }) =>
    world.propose(at, { type: 'freeze', to: other.name, token: drawId(world.rng), epoch }),
  reap: ({ world, at }) => {
    const buried = [...at.data.items.values()].filter(({ value }) => value === undefined);
    world.propose(at, { type: 'reap', keys: buried.map(({ key }) => key) });
  },
  // Advances the log of this datacenter, as entries without global data do.
  local: ({ at, detail }) => {
    at.data = { ...at.data, index: at.data.index + 1 + (detail % 4) };
  },
  backup: ({ at }) => {
    at.backup = at.data;
  },
  restart: ({ world, at }) => {
    at.elect(NAMES);
    world.propose(at, { type: 'cold-start' });
  },
  restore: ({ world, at }) => setBack(world, at, 'restore'),
  rollback: ({ world, at }) => {
    if (at.backup !== undefined) world.judge.isForced = true;
    setBack(world, at, 'rollback');
  },
  wipe: ({ world, at }) => setBack(world, at, 'wipe'),
};

function setBack(world: World, at: Datacenter, how: 'restore' | 'rollback' | 'wipe'): void {
  const older = how === 'wipe' ? emptyData : at.backup;
  if (older === undefined) return;
  world.judge.onSetBack(at.data);
  const { record, revision } = at.data.role;
  const { index } = at.data;
  at.queue.length = 0;
  // Forget the client's last read, since the index went backwards.
  at.lastRead = undefined;
  at.data = how === 'restore' ? { ...older, index } : older;
  at.elect(NAMES);
  const action: RoleAction =
    how === 'restore' ? { type: 'restore', record, revision } : { type: 'cold-start' };
  // Commit the action at once. A real restore is a single log entry, and a real cold start is
  // committed before any other command.
  world.propose(at, action);
  world.commit(at);
}

export function operate(world: World, { type, datacenter, key, detail }: Operation): void {
  const at = world.datacenters[datacenter];
  const other = world.datacenters[detail % NAMES.length];
  if (at === undefined || other === undefined) return;
  world.log?.push(`${type} ${at.name} ${key} ${detail}`);
  const epoch = at.data.role.record?.epoch ?? 0;
  operations[type]?.({ world, at, other, key: KEYS[key] ?? 'a', detail, epoch });
  world.endTurn();
}
