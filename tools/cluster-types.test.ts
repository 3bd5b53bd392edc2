// The type checker runs these tests of the types of @konsul/cluster; their functions are never called.
import {
  type Cluster,
  type Group,
  type MemoryMachine,
  sqliteMachine,
  type Topic,
} from '@konsul/cluster';
import type { ReceivedBody, SentBody } from '@konsul/rpc';
import type { StandardSchema } from '@konsul/runtime';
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
  expectTypeOf(start).returns.resolves.toEqualTypeOf<Group<{ add: number }, number>>();

  const onDisk = (cluster: Cluster) => {
    const machine = sqliteMachine({ open: () => null as never, apply: (_, name: string) => name });
    return cluster.replicate({ ...place, machine });
  };
  expectTypeOf(onDisk).returns.resolves.toEqualTypeOf<Group<string, string>>();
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
  expectTypeOf(explicit).returns.resolves.toEqualTypeOf<Group<unknown, number>>();
});
