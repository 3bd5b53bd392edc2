import { fc, test } from '@fast-check/vitest';
import { describe, expect } from 'vitest';
import { anyCommand } from '../../test/command-arbitraries.js';
import { encodeCommand } from '../../test/support/commands.js';
import type { ReadEndpoint } from '../request/endpoint.js';
import { isList } from '../request/long-answer.js';
import { isMalformed } from '../store/codec.js';
import { allOf } from '../store/filtered.js';
import { writtenFormat } from '../store/log-format.js';
import { StateHolder } from '../store/state-holder.js';
import { stateEndpoints } from './registry.js';
import { stateSchema } from './state-machine.js';

const everywhere = { nodeMeta: {}, near: '' };
const inProduction = { nodeMeta: { env: 'a' }, near: '' };
const service = { tags: [], passingOnly: false };

const query = {
  service: 'web',
  failover: { nearestCount: 0, datacenters: [], targets: [] },
  onlyPassing: false,
  ignoredCheckIds: [],
  near: '',
  tags: ['!v1'],
  nodeMeta: {},
  serviceMeta: {},
  isOfMesh: false,
};

/** The reads whose answers and watches are checked while commands are applied. */
const questions: readonly (readonly [name: string, request: unknown])[] = [
  ['KVS.Get', { key: 'config/web' }],
  ['KVS.Get', { key: 'a' }],
  ['KVS.Get', { key: '' }],
  ['KVS.List', { prefix: '', separator: '' }],
  ['KVS.List', { prefix: 'a', separator: '' }],
  ['KVS.List', { prefix: 'config/', separator: '' }],
  ['KVS.ListKeys', { prefix: '', separator: '/' }],
  ['KVS.ListKeys', { prefix: 'config/w', separator: '/' }],
  ['Catalog.ListNodes', everywhere],
  ['Catalog.ListNodes', inProduction],
  ['Catalog.ListServices', everywhere],
  ['Catalog.ListServices', inProduction],
  ['Catalog.ServiceNodes', { ...everywhere, ...service, service: 'web' }],
  ['Catalog.ServiceNodes', { ...inProduction, ...service, service: 'WEB', tags: ['V1'] }],
  ['Catalog.NodeServices', { name: 'alpha' }],
  ['Catalog.NodeServices', { name: 'gämma' }],
  ['Health.ServiceNodes', { ...everywhere, ...service, service: 'web' }],
  ['Health.ServiceNodes', { ...everywhere, ...service, service: 'db', passingOnly: true }],
  ['Health.NodeChecks', { name: 'ALPHA' }],
  ['Health.ServiceChecks', { ...everywhere, name: 'web' }],
  ['Health.ServiceChecks', { ...inProduction, name: 'db' }],
  ['Health.ServiceChecks', { ...everywhere, name: '' }],
  ['Health.ChecksInState', { ...everywhere, name: 'any' }],
  ['Health.ChecksInState', { ...everywhere, name: 'critical' }],
  ['Health.ChecksInState', { ...inProduction, name: 'passing' }],
  ['Health.ChecksInState', { ...everywhere, name: 'bogus' }],
  ['Internal.NodeDump', everywhere],
  ['Ui.SummedServices', {}],
  ['Catalog.AddressOwner', { name: '10.0.0.1' }],
  ['Catalog.AddressOwner', { name: 'no address' }],
  ['PreparedQuery.List', everywhere],
  ['PreparedQuery.Get', { name: 'QUERY-1' }],
  ['PreparedQuery.Explain', { idOrName: 'WEB-2', segment: '' }],
  [
    'PreparedQuery.Instances',
    { service: query, near: 'alpha', nearAddress: '', ownNode: '', seed: 7 },
  ],
  ['Area.List', {}],
  ['Area.Get', { name: 'area-1' }],
  ['Session.List', { name: '' }],
  ['Session.List', { name: 'Alpha' }],
  ['Session.Get', { name: 'session-2' }],
  ['Coordinate.ListNodes', {}],
  ['Coordinate.ListNodes', { segment: '' }],
  ['Coordinate.Node', { name: 'beta' }],
];

function readEndpoint(name: string): ReadEndpoint<unknown, unknown> {
  const endpoint = stateEndpoints.get(name);
  if (endpoint?.kind !== 'read') throw new Error(`${name} is no read`);
  return endpoint;
}

/** Converts lists to arrays, since a list may be an iterable that can be read only once. */
function found(value: unknown): unknown {
  return isList(value) ? allOf(value) : value;
}

interface Answer {
  readonly index: number;
  readonly text: string;
  /** Gets one entry each time the read's watch fires. */
  readonly fired: readonly number[];
}

function askAll(holder: StateHolder): Answer[] {
  return questions.map(([name, request]) => {
    const watch = holder.createWatchSet();
    const { index, value } = readEndpoint(name).read(holder.state, request, watch);
    const fired: number[] = [];
    watch.onFire(() => fired.push(index));
    return { index, text: stringify(found(value)), fired };
  });
}

/** Facts about the log entry that was applied between two answers to the same read. */
interface Change {
  readonly raftIndex: number;
  readonly isStateSame: boolean;
  readonly isReaping: boolean;
}

/**
 * Lists what is wrong with the answer after a change, or with how a blocking query was woken by
 * that change.
 */
function faultsOf(name: string, [old, now]: readonly [Answer, Answer], change: Change): string[] {
  const { raftIndex, isStateSame, isReaping } = change;
  const isSame = old.text === now.text;
  const wakings = old.fired.length;
  // A read of a single key or prefix of the KV store may only be woken by changes to that key or
  // prefix.
  const isExact = name.startsWith('KVS.') && name !== 'KVS.ListKeys';
  const faults: readonly (readonly [isFault: boolean, what: string])[] = [
    [!isSame && wakings !== 1, 'changed, and did not wake its waiter once'],
    [!isSame && now.index !== raftIndex, 'changed without the index of the change'],
    [isStateSame && wakings !== 0, 'woke its waiter for nothing'],
    [isStateSame && now.index !== old.index, 'has a new index for nothing'],
    [!isReaping && now.index < old.index, 'has an index that went backwards'],
    [isExact && isSame && wakings !== 0, 'woke its waiter for the change of another key'],
  ];
  return faults.flatMap(([isFault, what]) =>
    isFault ? [`${name} ${what}: ${old.index} to ${now.index}, woken ${wakings} times`] : [],
  );
}

describe('reads of the replicated state', () => {
  test.prop([fc.array(anyCommand, { maxLength: 25 })], { numRuns: 150 })(
    'an answer that changes wakes its waiting reader with a higher index; an index starts at 1 and falls only when tombstones are removed',
    (commands) => {
      const holder = new StateHolder(stateSchema);
      let before = askAll(holder);
      for (const { index } of before) expect(index).toBe(1);
      commands.forEach((command, at) => {
        const raftIndex = at + 2;
        const state = holder.state;
        const result = holder.apply(encodeCommand(command), raftIndex);
        const isRefused =
          result.type === 'failure' || (result.type === 'value' && result.value === false);
        // A refused entry must not change the state, with one exception: the first entry in a newer
        // log format still records that format.
        const isFormatNoted = writtenFormat(holder.state) > writtenFormat(state);
        if (isRefused && !isFormatNoted) expect(holder.state).toBe(state);
        const after = askAll(holder);
        const change = {
          raftIndex,
          isStateSame: holder.state === state,
          isReaping: command.type === 'reap-tombstones',
        };
        // Use one assertion for all reads, since one for each would take longer than the reads.
        const faults = questions.flatMap(([name], question) =>
          faultsOf(name, [before[question]!, after[question]!], change),
        );
        expect(faults).toEqual([]);
        before = after;
      });
    },
  );

  test.prop([fc.array(anyCommand, { maxLength: 25 })])(
    'requests and answers are decoded as they were encoded',
    (commands) => {
      const holder = new StateHolder(stateSchema);
      commands.forEach((command, at) => {
        holder.apply(encodeCommand(command), at + 1);
      });
      for (const [name, request] of questions) {
        const endpoint = readEndpoint(name);
        expect(endpoint.request.decode(endpoint.request.encode(request))).toEqual(request);
        const value = found(endpoint.read(holder.state, request, holder.createWatchSet()).value);
        const bytes = endpoint.response.encode(value);
        expect(endpoint.response.decode(bytes)).toEqual(value);
        // The concatenated parts of a long list must equal the encoding of the whole list, so that
        // agents that only know whole lists can read them.
        if (Array.isArray(value)) {
          const parts = value.map((item) => endpoint.response.encode([item]));
          expect(Buffer.concat(parts).equals(bytes), name).toBe(true);
        }
      }
    },
  );

  test.prop([fc.uint8Array({ maxLength: 60 })])('no bytes make a decoder throw', (bytes) => {
    for (const endpoint of stateEndpoints.values()) {
      endpoint.request.decode(bytes);
      endpoint.response.decode(bytes);
    }
    const cutOff = new Uint8Array([0x0a, 0xff]);
    const refusals = [...stateEndpoints.values()].map(({ request }) => request.decode(cutOff));
    expect(refusals.every(isMalformed)).toBe(true);
  });
});

function stringify(value: unknown): string {
  return (
    JSON.stringify(value, (_name, held: unknown) =>
      typeof held === 'bigint' ? `${held}n` : held instanceof Uint8Array ? [...held] : held,
    ) ?? 'undefined'
  );
}
