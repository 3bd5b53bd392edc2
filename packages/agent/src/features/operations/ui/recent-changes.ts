import { type ByteString, foldCase, fromByteString, tableKey } from '../../../store/byte-string.js';
import { type State, tablesIndex, treeOf } from '../../../store/state.js';
import type { Table } from '../../../store/table.js';
import type { TouchedKeys } from '../../../store/watch-set.js';
import { unlessDeleted } from '../../access/acl/deleted-bootstrap.js';
import { GLOBAL_TOKENS, policyTable, roleTable, tokenTable } from '../../access/acl/table.js';
import { checkTable, serviceTable } from '../../data/catalog/table.js';
import { GLOBAL_PREFIX } from '../../data/kv/global-keys.js';
import { kvTable } from '../../data/kv/table.js';
import { rolloutTable } from '../../governance/rollouts/table.js';
import { configTable } from '../../mesh/config-entries/table.js';
import { withRevision } from './change-revision.js';
import type { Change } from './messages.js';
import { outputOf } from './short-instances.js';

/** A change without its time. */
export type Untimed = Omit<Change, 'atMs'>;

/**
 * The number of changes that a server remembers for each kind. The limit is per kind, so that a
 * flapping check cannot push an election out of the list.
 */
const KIND_COUNT_MAX = 200;
/** One log entry adds at most this many changes of a table, since it may change thousands of checks. */
const PER_TABLE_MAX = 50;
const OUTPUT_LENGTH_MAX = 200;
const SUSPECT_MS = 60_000;

/** The last changes that matter to operators, in the memory of one server. */
export class RecentChanges {
  readonly #byKind = new Map<string, { readonly number: number; readonly change: Change }[]>();
  #count = 0;

  add(changes: readonly Untimed[], atMs: number): void {
    for (const change of changes) {
      const isArrival = change.kind === 'instance';
      const kind = isArrival ? 'service' : change.kind;
      const ring = this.#byKind.get(kind) ?? [];
      // An arrival matters only as the end of a remembered loss.
      if (isArrival && !isLost(ring, change.service)) continue;
      this.#byKind.set(kind, ring);
      this.#count += 1;
      ring.push({ number: this.#count, change: { atMs: Math.round(atMs), ...change } });
      if (ring.length > KIND_COUNT_MAX) ring.shift();
    }
  }

  /** The changes, the newest first. */
  get newestFirst(): readonly Change[] {
    const all = [...this.#byKind.values()].flat();
    return all.sort((left, right) => right.number - left.number).map(({ change }) => change);
  }
}

function isLost(ring: readonly { readonly change: Change }[], service: string): boolean {
  const name = foldCase(service);
  const own = ring.filter(({ change }) => foldCase(change.service) === name);
  return own.at(-1)?.change.after === 'gone';
}

/** Creates a change whose other fields are empty. */
export function changeOf(kind: string, subject: string, after: string): Untimed {
  return { kind, subject, node: '', service: '', before: '', after, detail: '' };
}

/**
 * Describes the change of one row. Returns undefined if the change does not matter to operators.
 */
type Describe = (
  before: State,
  after: State,
  key: ByteString,
) => Untimed | readonly Untimed[] | undefined;

const describers: ReadonlyMap<string, Describe> = new Map<string, Describe>([
  [checkTable.name, checkChange],
  [serviceTable.name, serviceChange],
  [kvTable.name, keyChange],
  [configTable.name, entryChange],
  [policyTable.name, namedChange('policy', policyTable)],
  [roleTable.name, namedChange('role', roleTable)],
  [tokenTable.name, tokenChange],
  [rolloutTable.name, rolloutChange],
]);

/** The changes of a log entry: checks, services that are gone or back, global data and rollouts. */
export function changesOfEntry(
  before: State,
  after: State,
  touched: readonly TouchedKeys[],
): readonly Untimed[] {
  const found: Untimed[] = [];
  for (const { table, keys } of touched) {
    const describe = describers.get(table);
    if (describe === undefined) continue;
    const countMax = found.length + PER_TABLE_MAX;
    for (const key of keys) {
      if (found.length >= countMax) break;
      const change = describe(before, after, key);
      for (const one of [change ?? []].flat()) found.push(withRevision(one, before, after));
    }
  }
  return found;
}

/** Describes a change of a check's status. A new check is reported only if it is not passing. */
function checkChange(before: State, after: State, key: ByteString): Untimed | undefined {
  const was = treeOf(before, checkTable).get(key);
  const is = treeOf(after, checkTable).get(key);
  if (is === undefined) {
    // Report a removed check only if it was not passing. This happens, for example, when
    // maintenance ends.
    if (was === undefined || was.status === 'passing') return undefined;
    const { name, node, serviceName: service, status } = was;
    return { ...changeOf('check', name, 'removed'), node, service, before: status };
  }
  if (is.status === (was?.status ?? 'passing')) return undefined;
  return {
    ...changeOf('check', is.name, is.status),
    node: is.node,
    service: is.serviceName,
    before: was?.status ?? '',
    detail: outputOf(is).slice(0, OUTPUT_LENGTH_MAX),
    index: is.createIndex,
  };
}

/**
 * Describes the removal of a service's last instance, and the arrival of its first. No check needs
 * to change in these cases. The arrival has a kind of its own, because the pages show every change
 * of the kind `service` as a loss.
 */
function serviceChange(before: State, after: State, key: ByteString): readonly Untimed[] {
  const onlyIn = (state: State, other: State, kind: string, word: string): readonly Untimed[] => {
    const instance = treeOf(state, serviceTable).get(key);
    if (instance === undefined) return [];
    const { node, service } = instance;
    if (treeOf(other, serviceTable, 'service').count(tableKey(service)) > 0) return [];
    return [{ ...changeOf(kind, service, word), node, service }];
  };
  return [
    ...onlyIn(before, after, 'service', 'gone'),
    ...onlyIn(after, before, 'instance', 'back'),
  ];
}

function keyChange(before: State, after: State, key: ByteString): Untimed | undefined {
  if (!key.startsWith(GLOBAL_PREFIX)) return undefined;
  const [was, is] = [before, after].map((state) => treeOf(state, kvTable).get(key));
  if (was === is) return undefined;
  const index = tablesIndex(after, checkTable);
  return { ...changeOf('key', fromByteString(key), verbOf(was, is)), index };
}

function entryChange(before: State, after: State, key: ByteString): Untimed | undefined {
  const [was, is] = [before, after].map((state) => treeOf(state, configTable).get(key));
  const entry = is ?? was;
  if (entry === undefined || was === is) return undefined;
  const index = tablesIndex(after, checkTable);
  return { ...changeOf('entry', entry.kind, verbOf(was, is)), service: entry.name, index };
}

/** Describes the changes of policies or of roles. */
function namedChange<Row extends { readonly id: string; readonly name: string }>(
  kind: string,
  table: Table<Row, 'name'>,
): Describe {
  return (before, after, key) => {
    const [was, is] = [before, after].map((state) => treeOf(state, table).get(key));
    const row = is ?? was;
    if (row === undefined || was === is) return undefined;
    return { ...changeOf(kind, row.name, verbOf(was, is)), detail: row.id };
  };
}

/** Describes the change of a global token. Local ones come and go with every login. */
function tokenChange(before: State, after: State, key: ByteString): Untimed | undefined {
  if (!key.startsWith(GLOBAL_TOKENS)) return undefined;
  const [was, is] = [before, after].map((state) =>
    unlessDeleted(treeOf(state, tokenTable).get(key)),
  );
  const token = is ?? was;
  if (token === undefined || was === is) return undefined;
  const name = token.description.slice(0, OUTPUT_LENGTH_MAX) || token.accessorId;
  return { ...changeOf('token', name, verbOf(was, is)), detail: token.accessorId };
}

/** Describes a rollout that has changed its state or opened another wave. */
function rolloutChange(before: State, after: State, key: ByteString): Untimed | undefined {
  const [was, is] = [before, after].map((state) => treeOf(state, rolloutTable).get(key));
  if (is === undefined) return undefined;
  if (is.state === was?.state && is.openWaveCount === was.openWaveCount) return undefined;
  const detail = is.reason || `${is.openWaveCount} of ${is.waves.length} waves opened`;
  return { ...changeOf('rollout', is.id, is.state), detail: detail.slice(0, OUTPUT_LENGTH_MAX) };
}

function verbOf(was: object | undefined, is: object | undefined): string {
  if (is === undefined) return 'deleted';
  return was === undefined ? 'created' : 'changed';
}

/**
 * The best route to another datacenter: the datacenters that calls pass through, ending with the
 * target.
 */
interface BestRoute {
  readonly datacenter: string;
  readonly path: readonly string[];
}

/**
 * Describes the datacenters that have become unreachable, have become reachable again, or are
 * reached by a different route.
 */
export function changesOfRoutes(
  before: readonly BestRoute[],
  after: readonly BestRoute[],
  reasonOf: (lost: string) => string,
): readonly Untimed[] {
  const pathIn = (routes: readonly BestRoute[], name: string): string | undefined =>
    routes.find(({ datacenter }) => datacenter === name)?.path.join(' ');
  const lost = before.filter(({ datacenter }) => pathIn(after, datacenter) === undefined);
  const found = after.filter(
    ({ datacenter, path }) => pathIn(before, datacenter) !== path.join(' '),
  );
  return [
    ...lost.map(({ datacenter }) => ({
      ...changeOf('link', datacenter, 'lost'),
      detail: reasonOf(datacenter),
    })),
    ...found.map(({ datacenter, path }) => ({
      ...changeOf('link', datacenter, 'reached'),
      detail: path.length > 1 ? `through ${path.slice(0, -1).join(', ')}` : '',
    })),
  ];
}

/**
 * Returns the earliest change by which one of a cause's checks got its current status. Returns
 * undefined if that was before the oldest remembered change.
 */
export function firstFailureOf(
  changes: readonly Change[],
  cause: {
    readonly status: string;
    readonly service: string;
    readonly checkName: string;
    readonly nodes: readonly string[];
  },
): Change | undefined {
  const ofCheck = changes.filter(
    ({ kind, subject, service }) =>
      kind === 'check' && subject === cause.checkName && service === cause.service,
  );
  return cause.nodes
    .flatMap((name) => ofCheck.find(({ node }) => node === name) ?? [])
    .filter(({ after }) => after === cause.status)
    .sort((left, right) => left.atMs - right.atMs)[0];
}

/**
 * Finds a likely cause of a check's failure: the last change of a related global key or config entry in
 * the minute before it. Only a change that was made while the check passed can be the cause.
 *
 * @param changes the newest first, with `failure` among them.
 */
export function suspectOf(changes: readonly Change[], failure: Change): Change | undefined {
  let status = failure.after;
  for (const change of changes.slice(changes.indexOf(failure))) {
    if (failure.atMs - change.atMs > SUSPECT_MS) break;
    if (isOfSameCheck(change, failure)) status = change.before;
    if (change.kind !== 'key' && change.kind !== 'entry') continue;
    const didExist = (failure.index ?? 0) <= (change.index ?? 0);
    if (didExist && status === 'passing' && isRelated(change, failure)) return change;
  }
  return undefined;
}

/** Whether a key or an entry names the failed service, applies to all, or is named by the check's output. */
function isRelated({ kind, subject, service }: Change, failure: Change): boolean {
  const failed = failure.service.replace(/-sidecar-proxy$/, '');
  if (kind === 'key')
    return mentions(subject, failed) || mentions(failure.detail, subject.replace(/^global\//, ''));
  const isForAll = service === '*' || subject === 'proxy-defaults' || subject === 'mesh';
  return isForAll || foldCase(service) === foldCase(failed) || mentions(failure.detail, service);
}

/** Compares whole words, in any letter case and with any punctuation between them. */
function mentions(text: string, name: string): boolean {
  const wordsOf = (one: string): string =>
    ` ${one} `.toLowerCase().replace(/[^\p{L}\p{N}]+/gu, ' ');
  return wordsOf(name) !== ' ' && wordsOf(text).includes(wordsOf(name));
}

function isOfSameCheck(left: Change, right: Change): boolean {
  const fields = ['kind', 'subject', 'node', 'service', 'index'] as const;
  return fields.every((field) => left[field] === right[field]);
}

/** The changes of a service, with the changes of global data that came just before its failures. */
export function historyOfService(changes: readonly Change[], name: string): readonly Change[] {
  const own = changes.filter(({ service }) => foldCase(service) === foldCase(name));
  const suspects = own
    .filter(({ after }) => after === 'critical')
    .map((failure) => suspectOf(changes, failure));
  const wanted = new Set([...own, ...suspects]);
  return changes.filter((change) => wanted.has(change));
}

/** The changes that concern a node: those of its gossip membership and those of its checks. */
export function historyOfNode(changes: readonly Change[], name: string): readonly Change[] {
  return changes.filter(
    ({ kind, subject, node }) => foldCase(kind === 'member' ? subject : node) === foldCase(name),
  );
}
