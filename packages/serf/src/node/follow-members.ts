import {
  checkOptions,
  createEventHub,
  disposable,
  HubSource,
  hostOutputs,
  option,
} from '@konsul/runtime/internal';
import type { MemberEvent } from '../core/event.js';
import type { RingKey } from '../core/key-hash.js';
import type { SerfMember } from '../core/member.js';
import { Placement } from '../core/placement.js';
import { movedKeys } from '../core/placement-change.js';
import { ringWeight } from '../core/ring-weight.js';
import { checkArgument, refuseOption } from '../errors.js';
import type { HashRing, HashRingEvents, HashRingOptions } from '../hash-ring.js';
import { HASH_RING_OPTION_RULES, SERF_ARGUMENT_RULES } from '../option-rules.js';
import type { Serf } from '../serf.js';

/** The part of a member that a hash ring follows; any `Serf` has it. */
export type RingPool = Pick<Serf, 'on' | 'off' | 'members' | 'member'> & {
  readonly config: { readonly swim: { readonly name: string } };
};

const POOL_RULE = option.methods<RingPool>('on', 'off', 'members', 'member');

/**
 * Shards keys over the living members of a pool by consistent hashing. The member may be started before
 * or after; with `tuning.memberCoalesceMs`, create the ring first.
 *
 * @example
 * ```ts
 * const ring = createHashRing(serf, { tags: { role: 'cache' } });
 * ring.on('owners-changed', ({ lost }) => lost(cache.keys()).forEach((key) => cache.delete(key)));
 * console.log(ring.owner('user:42')?.name);
 * ```
 * @throws SerfError INVALID_ARGUMENT; INVALID_CONFIG with the option, its value and its bound.
 */
export function createHashRing(pool: RingPool, options: HashRingOptions = {}): HashRing {
  checkArgument('the first argument, a Serf,', pool, POOL_RULE);
  checkOptions(options, HASH_RING_OPTION_RULES, refuseOption);
  const { tags = {}, weightTag = 'weight', replicas = 1 } = options;
  const selection = { tags: { ...tags }, weightTag };
  const { name } = pool.config.swim;
  const { logger } = hostOutputs(options);
  const hub = createEventHub<HashRingEvents>(logger, { 'owners-changed': true });

  const weigh = (member: SerfMember): { member: SerfMember; weight: number } => {
    const weight = ringWeight(member, selection);
    if (weight === undefined) {
      const fields = { member: member.name, tag: weightTag, value: member.tags[weightTag] };
      logger.warn('a weight is not a decimal number, and counts as 1', fields);
    }
    return { member, weight: weight ?? 1 };
  };
  let placement = new Placement<SerfMember>().with(pool.members().map(weigh));

  const onChanged = (events: readonly MemberEvent[]): void => {
    const named = new Map(events.flatMap(({ members }) => members).map((one) => [one.name, one]));
    // Read the present state, since coalescing reorders the events.
    const changes = [...named.values()].map((reported) => {
      const member = pool.member(reported.name);
      return member === undefined ? { member: reported, weight: 0 } : weigh(member);
    });
    const before = placement;
    placement = before.with(changes);
    const changed = changes
      .filter(({ member, weight }) => weight !== before.weightOf(member.name))
      .map(({ member }) => member);
    if (changed.length === 0) return;
    const change = { before, after: placement, changed };
    const moved =
      (way: 'lost' | 'gained') =>
      <Key extends RingKey>(keys: Iterable<Key>): Key[] => {
        checkArgument('keys', keys, SERF_ARGUMENT_RULES.ringKeys);
        return movedKeys({ replicas, ...change }, { name, keys: [...keys].map(checked), way });
      };
    hub.emit('owners-changed', { lost: moved('lost'), gained: moved('gained'), ...change });
  };
  pool.on('members-changed', onChanged);

  return disposable<Omit<HashRing, keyof AsyncDisposable>>({
    ...new HubSource<HashRingEvents>(hub),
    owner: (key) => placement.owner(checked(key)),
    owners(key, count = replicas) {
      checkArgument('count', count, SERF_ARGUMENT_RULES.ownerCount);
      return placement.owners(checked(key), count);
    },
    isOwner: (key) => placement.owners(checked(key), replicas).some((one) => one.name === name),
    members: () => placement.members(),
    close: () => pool.off('members-changed', onChanged),
  });
}

function checked<Key extends RingKey>(key: Key): Key {
  if (typeof key !== 'string') checkArgument('key', key, SERF_ARGUMENT_RULES.ringKey);
  return key;
}
