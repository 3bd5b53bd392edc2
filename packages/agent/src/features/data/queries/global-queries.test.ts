import { beforeEach, describe, expect, it } from 'vitest';
import { queryWith } from '../../../../test/support/definitions.js';
import { fallbackWrites } from '../../../../test/support/global-requests.js';
import { StateLog } from '../../../../test/support/state-log.js';
import { ignoredWatches } from '../../../store/watch-set.js';
import { GlobalItems, stateReader } from '../../global/federation/global-items.js';
import { isFederated } from '../../global/federation/table.js';
import { globalKinds } from '../../registry.js';
import type { SetQuery } from './commands.js';
import { type QueryCommand, queryApply } from './endpoints.js';
import { findQuery, queryOfId } from './find.js';
import { globalQueries } from './global-queries.js';
import { type QueryDefinition, queryDefinitionCodec } from './table.js';

let log: StateLog;

beforeEach(() => {
  log = new StateLog();
});

/** Executes a command as the request path of the primary does. */
function ask(command: QueryCommand): unknown {
  const isGlobal = isFederated(log.state) && queryApply.global.isGlobal?.(command, log.state);
  if (!isGlobal) return log.apply(command);
  const answer = log.execute(queryApply, command);
  return answer === true ? answer : { type: 'failure', message: answer };
}

const query = (id: string, changes: Partial<QueryDefinition> = {}): QueryDefinition =>
  queryWith({ id, name: 'db', isGlobal: true, ...changes });

const creation = { type: 'query-set', isNew: true, isCalledLocal: false } as const;

function set(
  id: string,
  changes: Partial<QueryDefinition>,
  input: Partial<SetQuery> = {},
): unknown {
  return ask({ ...creation, query: query(id, changes), ...input });
}

function found(idOrName: string): unknown {
  const answer = findQuery(log.state, idOrName, ignoredWatches);
  return typeof answer === 'object' ? answer.id : answer;
}

const keys = (): readonly string[] =>
  Array.from(new GlobalItems(globalKinds, stateReader(log.state)).items(), ({ key }) => key);

describe.each([
  ['in a datacenter of its own', () => undefined],
  ['in a federation', () => log.act({ type: 'found', secret: 'f' })],
])('a global query %s', (_, begin) => {
  beforeEach(begin);

  it('can be created, renamed, found by id and name, and deleted', () => {
    set('1', {});
    expect([found('1'), found('DB')]).toEqual(['1', '1']);
    set('1', { name: 'sql', isGlobal: false }, { isNew: false });
    expect([found('1'), found('db'), found('sql')]).toEqual(['1', undefined, '1']);
    expect(queryOfId(log.state, '1')).toMatchObject({ isGlobal: true });
    ask({ type: 'query-delete', id: '1' });
    expect([found('1'), found('sql')]).toEqual([undefined, undefined]);
  });

  it('is hidden by a query of this datacenter with the same name', () => {
    set('1', {});
    set('2', { isGlobal: false });
    expect(found('db')).toBe('2');
    const template = { type: 'name_prefix_match', pattern: '', removesEmptyTags: false };
    set('3', { name: 'db-', template });
    set('4', { name: 'd', template, isGlobal: false });
    expect([found('db-x'), found('dx')]).toEqual(['3', '4']);
    set('5', { name: 'db-', template, isGlobal: false });
    expect(found('db-x')).toBe('5');
  });

  it.each([
    ['a name that another one has', '2', {}, {}, /aliases an existing query name/],
    ['becoming an ordinary one', '1', {}, { isNew: false, isCalledLocal: true }, /is decided when/],
    ['changing one that is not there', '2', {}, { isNew: false }, /non-existent/],
  ] as const)('refuses %s', (_reason, id, changes, input, message) => {
    set('1', {});
    expect(set(id, changes, input)).toMatchObject({ message: expect.stringMatching(message) });
    expect(found('db')).toBe('1');
  });
});

describe('an ordinary query', () => {
  it('cannot become a global one', () => {
    set('1', { isGlobal: false });
    const failure = { message: expect.stringMatching(/is decided when/) };
    expect(set('1', {}, { isNew: false })).toMatchObject(failure);
  });
});

describe('a global query from another datacenter', () => {
  beforeEach(() => log.act({ type: 'found', secret: 'f' }));

  it('is identical in every datacenter, whenever it arrived there', () => {
    set('1', {});
    expect(keys()).toEqual(['query/db']);
    const item = new GlobalItems(globalKinds, stateReader(log.state)).get('query/db');
    expect(item?.value).toEqual(queryDefinitionCodec.encode(query('1')));
  });

  it.each([
    ['with more than this release reads', 'query/db', [0xfa, 0x07, 0x01, 0x61]],
    ['under another name', 'query/other', []],
  ])('%s is not accepted as a global query', (_, key, more) => {
    const bytes = Buffer.concat([queryDefinitionCodec.encode(query('1')), Buffer.from(more)]);
    expect(globalQueries.problemOf(key, bytes)).toBeDefined();
  });

  it('is refused if its name was taken first', () => {
    const operations = fallbackWrites(queryApply, { ...creation, query: query('1') }, log.state);
    set('2', {});
    const late = log.act({ type: 'write', claim: undefined, id: undefined, operations });
    expect(late).toMatchObject({ value: { refusal: 'conflict' } });
    expect(found('db')).toBe('2');
  });
});
