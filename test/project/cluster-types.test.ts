// The type checker runs these tests of the types of @konsul/cluster; their functions are never called.
import type { FastifySessionOptions } from '@fastify/session';
import {
  type Cluster,
  type Group,
  type MemoryMachine,
  type Queue,
  type ReplicateOptions,
  type Store,
  type StoreMap,
  sqliteMachine,
  type Topic,
  type UncheckedGroup,
} from '@konsul/cluster';
import { keyvStore } from '@konsul/cluster/keyv';
import { rateLimitStore } from '@konsul/cluster/rate-limit';
import { sessionStore } from '@konsul/cluster/session';
import { clusterAdapter } from '@konsul/cluster/socket.io';
import type { ReceivedBody, SentBody } from '@konsul/rpc';
import type { StandardSchema } from '@konsul/runtime';
import type { Options as RateLimitOptions } from 'express-rate-limit';
import type session from 'express-session';
import type { KeyvOptions as Keyv6Options } from 'keyv';
import type { KeyvOptions as Keyv5Options } from 'keyv-5';
import type { ServerOptions } from 'socket.io';
import { expectTypeOf, test } from 'vitest';
import { z } from 'zod';

const place = { directory: 'data', expect: 3 };
const state = { snapshot: () => 0, restore: (_: number) => undefined };

test('without a schema, commands have the type that apply takes', () => {
  const start = async (cluster: Cluster) => {
    const machine = { ...state, apply: (command: { add: number }) => command.add };
    const group = await cluster.replicate({ ...place, machine });
    // @ts-expect-error: apply takes no such command
    await group.submit({ wrong: true });
    return group;
  };
  expectTypeOf(start).returns.resolves.toEqualTypeOf<UncheckedGroup<{ add: number }, number>>();

  const onDisk = (cluster: Cluster) => {
    const machine = sqliteMachine({ open: () => null as never, apply: (_, name: string) => name });
    return cluster.replicate({ ...place, machine });
  };
  expectTypeOf(onDisk).returns.resolves.toEqualTypeOf<UncheckedGroup<string, string>>();
});

test('without a schema, submit takes any value that may be a command, as in release 0.4', () => {
  interface Move {
    type: 'move';
    steps: readonly { side: 'left' | 'right'; at: [number, number] }[];
    note?: string;
    next?: Move;
  }
  type Command = { type: 'add'; n: number; unit?: 'kg' } | Move;
  type Json = string | number | boolean | null | Json[] | { [key: string]: Json };
  type Bodies = [unknown, object, Record<string, unknown>, Json, Command | undefined];
  const start = async (cluster: Cluster, bodies: Bodies) => {
    const machine = { ...state, apply: (command: Command) => command.type.length };
    const group = await cluster.replicate({ ...place, machine });
    const add = { type: 'add', n: 1 };
    const weigh = { type: 'add', n: 1, unit: 'kg', more: true };
    const move = { type: 'move', steps: [{ side: 'left', at: [1, 2] }] };
    expectTypeOf(await group.submit(add, { id: 'first' })).toEqualTypeOf<number>();
    await group.submit(weigh);
    await group.submit(move);
    for (const one of [add, move]) await group.submit(one);
    await group.submit(bodies[0]);
    await group.submit(bodies[1]);
    await group.submit(bodies[2]);
    await group.submit(bodies[3]);
    await group.submit(bodies[4]);
    // @ts-expect-error: no command has this field
    await group.submit({ wrong: true });
    // @ts-expect-error: the type is misspelt
    await group.submit({ type: 'ad', n: 1 });
    // @ts-expect-error: the optional field is misspelt
    await group.submit({ type: 'add', n: 1, uint: 'kg' });
    // @ts-expect-error: n is missing
    await group.submit({ type: add.type });
    // @ts-expect-error: n is no text
    await group.submit({ ...add, n: 'one' });
    // @ts-expect-error: a side is no number
    await group.submit({ ...move, steps: [{ side: 1, at: [1, 2] }] });
    // @ts-expect-error: a command is no text
    await group.submit('add');
    const plain: Group<Command, number> = group;
    const held: Group<unknown, number> = group;
    const given: typeof group = plain;
    return [held, given];
  };
  expectTypeOf(start).toBeFunction();
});

test('a schema types both ends, and restore takes the result of snapshot', () => {
  const start = (cluster: Cluster) =>
    cluster.replicate({
      ...place,
      commands: z.object({ by: z.number().default(1) }),
      machine: {
        apply: ({ by }) => (by > 0 ? by : undefined),
        snapshot: () => new Map<string, Date>(),
        restore: (saved) => void expectTypeOf(saved).toEqualTypeOf<Map<string, Date>>(),
      },
    });
  type Expected = Group<{ by?: number | undefined }, number | undefined>;
  expectTypeOf(start).returns.resolves.toEqualTypeOf<Expected>();
});

test('an async apply gives no group', () => {
  const start = (cluster: Cluster) =>
    cluster.replicate({ ...place, machine: { ...state, apply: async () => 1 } });
  expectTypeOf(start).returns.resolves.toBeNever();
});

test('a topic takes a type in place of a schema', () => {
  const schema = z.string();
  const topics = (cluster: Cluster) =>
    [cluster.topic<Date>('a'), cluster.topic('b'), cluster.topic<typeof schema>('c')] as const;
  expectTypeOf(topics).returns.toEqualTypeOf<
    readonly [Topic<Date>, Topic<unknown>, Topic<string>]
  >();
});

test('programs of release 0.4 compile, also generic and untyped ones', () => {
  const ofMachine = <Command, Answer, Saved>(
    cluster: Cluster,
    machine: MemoryMachine<Command, Answer, Saved>,
  ): Promise<Group<Command, Answer>> => cluster.replicate({ ...place, machine });
  expectTypeOf(ofMachine).toBeFunction();

  const ofSchema = async <Schema extends StandardSchema<unknown>, Answer>(
    cluster: Cluster,
    commands: Schema,
    machine: MemoryMachine<ReceivedBody<Schema>, Answer, number>,
    command: SentBody<Schema>,
  ): Promise<Answer> => (await cluster.replicate({ ...place, commands, machine })).submit(command);
  expectTypeOf(ofSchema).toBeFunction();

  const untyped = (cluster: Cluster) =>
    cluster.replicate({ ...place, machine: { ...state, apply: () => JSON.parse('1') } });
  expectTypeOf(untyped).returns.resolves.toHaveProperty('submit');
  const explicit = (cluster: Cluster) =>
    cluster.replicate<number, undefined, number>({
      ...place,
      machine: { ...state, apply: () => 1 },
    });
  expectTypeOf(explicit).returns.resolves.toEqualTypeOf<UncheckedGroup<unknown, number>>();
});

const user = z.object({ name: z.string(), plan: z.string().default('free') });
type Written = z.input<typeof user>;
type Read = z.output<typeof user>;

test('a schema or a type gives a map its values', () => {
  const maps = (store: Store) =>
    [store.map('a', user), store.map<Date>('b'), store.map('c')] as const;
  expectTypeOf(maps).returns.toEqualTypeOf<
    readonly [StoreMap<Written, Read>, StoreMap<Date>, StoreMap<unknown>]
  >();

  const use = async (store: Store) => {
    const users = store.map('users', user);
    await users.set('ann', { name: 'Ann' });
    // @ts-expect-error: the name is missing
    await users.set('ann', { plan: 'paid' });
    // @ts-expect-error: the name is no number
    await users.update('ann', () => ({ name: 1 }));
    users.watch((_, value) => expectTypeOf(value).toEqualTypeOf<Read | undefined>());
    return [await users.get('ann'), users.peek('ann'), await users.list()] as const;
  };
  expectTypeOf(use).returns.resolves.toEqualTypeOf<
    readonly [Read | undefined, Read | undefined, [key: string, value: Read][]]
  >();
});

test('a schema or a type gives a queue its jobs', () => {
  const use = async (store: Store) => {
    const queue = store.queue('mails', user);
    await queue.add({ name: 'Ann' });
    // @ts-expect-error: the name is missing
    await queue.add({});
    queue.work((data) => expectTypeOf(data).toEqualTypeOf<Read>());
    return [queue, store.queue<Date>('dates')] as const;
  };
  expectTypeOf(use).returns.resolves.toEqualTypeOf<readonly [Queue<Written, Read>, Queue<Date>]>();
});

test('a transaction has the types of its maps, and gives its result as a lock does', () => {
  const transfer = (store: Store) => {
    const [users, balances] = [store.map('users', user), store.map<number>('balances')];
    return store.transaction(async (tx) => {
      expectTypeOf(tx.get(users, 'ann')).toEqualTypeOf<Written | undefined>();
      tx.set(users, 'ann', { name: 'Ann' });
      // @ts-expect-error: a balance is no text
      tx.set(balances, 'ann', 'ten');
      return tx.get(balances, 'ann') ?? 0;
    });
  };
  expectTypeOf(transfer).returns.toEqualTypeOf<Promise<number>>();
  const locked = (store: Store) => store.lock('a', async (_, fencingToken) => fencingToken);
  expectTypeOf(locked).returns.toEqualTypeOf<Promise<number>>();
});

test("each adapter fits its framework's option without a cast", () => {
  const options = (cluster: Cluster, store: Store, Base: typeof session.Store) => [
    { secret: '', store: sessionStore(store, { Store: Base }) } satisfies session.SessionOptions,
    { secret: '', store: sessionStore(store) } satisfies FastifySessionOptions,
    { store: keyvStore(store, { name: 'keyv', bytesMax: Infinity }) } satisfies Keyv5Options,
    { store: keyvStore(store, { name: 'keyv', bytesMax: Infinity }) } satisfies Keyv6Options,
    { store: rateLimitStore(store, { name: 'api' }) } satisfies Partial<RateLimitOptions>,
    { adapter: clusterAdapter(cluster) } satisfies Partial<ServerOptions>,
  ];
  expectTypeOf(options).toBeFunction();
});

test('the options of replicate give their directory as a text, as in release 0.5', () => {
  expectTypeOf<ReplicateOptions<undefined, number, null>['directory']>().toEqualTypeOf<string>();
});

test('a directory may come from the environment', () => {
  const start = async (cluster: Cluster, directory: string | undefined) => {
    await cluster.replicate({ directory, expect: 3, machine: { ...state, apply: () => 1 } });
    return cluster.openStore({ directory, expect: 3 });
  };
  expectTypeOf(start).returns.resolves.toEqualTypeOf<Store>();
});
