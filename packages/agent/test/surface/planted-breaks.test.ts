import { describe, expect, test } from 'vitest';
import { rootDirectory } from '../../../../test/support/checkout.js';
import type { CliCommand } from '../../src/cli/command.js';
import { type Key, KeyList } from '../../src/config/schema/key-list.js';
import { oneOf, whole } from '../../src/config/schema/values.js';
import type { MetricDescription } from '../../src/telemetry/metric-description.js';
import type { Declarations } from './declarations.js';
import { exportBreaks } from './export-breaks.js';
import { type ProgramTables, programBreaks, programSurface } from './program-surface.js';
import * as tables from './program-tables.js';

describe('exports', () => {
  const RELEASED = `
    export interface Options { name?: string; port?: number; mode: 'a' | 'b'; clock: Clock }
    export interface Clock { now(): number }
    export interface Status { size: number; state: 'up' | 'down' }
    export type Event = { type: 'join'; node: string } | { type: 'leave' };
    export type Unused = string;
    export declare class Pool {
      #private;
      add(key: string | number): Promise<Status[]>;
      on(listener: (event: Event) => void): void;
      stop(reason?: string): void;
    }
    export declare function open(options: Options, parent?: Pool): Pool;
    export declare const limit: number;
    export interface ApiRoutes {
      'PUT /a': { query: { cas?: number }; body: { Name?: string }; response: { ID: string } };
      'GET /b': { response: boolean };
    }`;
  const packageOf = (code: string, entry = 'lib'): Declarations => ({
    entries: { [entry]: 'lib/index.ts' },
    files: { 'lib/index.ts': code },
  });
  const ALL = 'Options Clock Status Event Unused Pool open limit ApiRoutes'.split(' ');
  const breaksAfter = (edits: readonly (readonly [string, string, ...string[]])[]): string[] => {
    for (const [old] of edits) expect(RELEASED).toContain(old);
    const code = edits.reduce((text, [old, next]) => text.replace(old, next), RELEASED);
    return exportBreaks(packageOf(RELEASED), packageOf(code), { lib: ALL }, rootDirectory);
  };

  test('each kind of break is named', () => {
    const planted = [
      ['const limit', 'const bound', 'lib.limit is removed'],
      ['type Unused', 'type Other', 'lib.Unused is removed'],
      ['name?: string;', '', 'Options.name is removed'],
      ['port?:', 'port:', 'Options.port is made required'],
      ["'a' | 'b'", "'a'", 'Options.mode was "a" | "b", and is "a"'],
      ['now(): number', 'now(): number; wall(): number', 'Clock.wall is new and required'],
      ['size:', 'size?:', 'Status.size was number, and is number | undefined'],
      ['; node: string', '', 'Event.node is removed'],
      ['string | number', 'string', 'Pool.add(key) was string | number, and is string'],
      ['reason?:', 'reason:', 'Pool.stop() needs more arguments'],
      [', parent?: Pool', '', 'lib.open(parent) is removed'],
      ['cas?:', 'cas:', 'PUT /a query.cas is made required'],
      ['Name?: string', 'Title?: string', 'PUT /a body.Name is removed'],
      ['ID: string', 'ID: number', 'PUT /a response.ID was string, and is number'],
      ['{ response: b', '{ query: { id: string }; response: b', 'GET /b query is new and required'],
    ] as const;
    const found = breaksAfter(planted);
    for (const [, , message] of planted) expect(found).toContain(message);
  });

  test('a removed entry point is named', () => {
    const next = packageOf(RELEASED, 'other');
    const found = exportBreaks(packageOf(RELEASED), next, { lib: ALL }, rootDirectory);
    expect(found).toEqual(['lib is removed']);
  });

  test('a name that was not promised may go', () => {
    const next = packageOf(RELEASED.replace('type Unused', 'type Other'));
    const promised = { lib: ALL.filter((name) => name !== 'Unused') };
    expect(exportBreaks(packageOf(RELEASED), next, promised, rootDirectory)).toEqual([]);
  });

  test("a parameter may take the base of one of Konsul's objects, and a result may not give it", () => {
    const codeWith = (parameter: string, result: string) =>
      packageOf(`
        export interface Calls { get(): number }
        export interface Store extends Calls { watch(): void }
        export declare function use(store: ${parameter}): ${result};`);
    const breaksOf = (next: Declarations) =>
      exportBreaks(codeWith('Store', 'Store'), next, { lib: ['Store', 'use'] }, rootDirectory);
    expect(breaksOf(codeWith('Calls', 'Store'))).toEqual([]);
    expect(breaksOf(codeWith('Store', 'Calls'))).toEqual(['Store.watch is removed']);
  });

  test('additions pass', () => {
    const found = breaksAfter([
      ['export type Unused', 'export declare const more: 1; export type Unused'],
      ['name?: string', 'name?: string | URL; tags?: string[]'],
      ["mode: 'a'", "mode?: 'c' | 'a'"],
      ["state: 'up'", "age: number; state: 'slow' | 'up'"],
      ["{ type: 'join';", "{ type: 'fail' } | { type: 'join'; at: number;"],
      ['#private;', '#private; clear(): void; add(key: URL, ttl: number): void;'],
      ['reason?: string): void', 'reason?: string, force?: boolean): boolean'],
      ['ID: string', 'ID: string; Index: number'],
      ['{ response: b', '{ query: { id?: string }; response: b'],
    ]);
    expect(found).toEqual([]);
  });
});

describe('programs', () => {
  interface Change {
    readonly command?: Partial<CliCommand>;
    readonly key?: Partial<Key>;
    readonly metric?: Partial<MetricDescription>;
    readonly tables?: Partial<ProgramTables>;
  }
  const flag = { name: 'cas', kind: 'value', help: '' } as const;
  const command = { usage: '[options] KEY [VALUE]', help: '', flags: [flag], run: async () => 0 };
  const key = { name: 'size', meaning: '', kind: whole(0, 255), isReloaded: true };
  const metric = { name: 'puts', kind: 'counter', unit: '', labels: ['dc'], meaning: '' } as const;
  const programWith = (change: Change): ProgramTables => ({
    ...tables,
    allCommands: async () => [
      { name: 'put', synopsis: '', command: { ...command, ...change.command } },
    ],
    agentKeys: new KeyList([{ ...key, ...change.key }]),
    metricList: [{ ...metric, ...change.metric }],
    ...change.tables,
  });
  const breaksAfter = async (change: Change, before: Change = {}): Promise<string[]> =>
    await programBreaks(await programSurface(programWith(before)), programWith(change));

  test.each<[string, Change]>([
    ['route /v1/txn is removed', { tables: { allRoutes: () => [] } }],
    ['command put is removed', { tables: { allCommands: async () => [] } }],
    ['command put lost -cas=VALUE', { command: { flags: [{ ...flag, kind: 'boolean' }] } }],
    ['command put requires -cas', { command: { usage: '-cas=INDEX KEY' } }],
    ['command put requires argument 2', { command: { usage: '[options] KEY VALUE' } }],
    ['setting size is removed', { key: { name: 'length' } }],
    ['setting size refuses 255', { key: { kind: whole(0, 254) } }],
    ['setting size refuses 255', { key: { kind: whole(0, 254), nearest: () => 254 } }],
    ['setting size lost effect', { key: { idle: 'it is unused' } }],
    ['setting size lost reload', { key: { isReloaded: false } }],
    ['metric puts is removed', { metric: { name: 'writes' } }],
    ['metric puts lost label dc', { metric: { labels: [] } }],
    ['metric puts lost kind counter', { metric: { kind: 'gauge' } }],
  ])('%s', async (message, change) => {
    expect(await breaksAfter(change)).toContain(message);
  });

  test('a removed word of a setting is named', async () => {
    const found = await breaksAfter(
      { key: { kind: oneOf('on') } },
      { key: { kind: oneOf('on', 'auto') } },
    );
    expect(found).toEqual(['setting size refuses "auto"']);
  });

  test('additions pass', async () => {
    const flags = [
      { ...flag, kind: 'list' },
      { ...flag, name: 'ttl' },
    ] as const;
    const found = await breaksAfter({
      command: { flags, usage: '[options] NAME [VALUE [MORE]]' },
      key: { kind: whole(-1, 1000) },
      metric: { labels: ['dc', 'node'] },
    });
    expect(found).toEqual([]);
  });
});
