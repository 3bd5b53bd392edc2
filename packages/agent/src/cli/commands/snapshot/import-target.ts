import { AgentError, isAgentError } from '../../../errors.js';
import { isFederated, otherPrimary } from '../../../features/global/federation/table.js';
import { imageOf, isOurs, openArchive } from '../../../features/operations/snapshots/archive.js';
import { ACCESS_TABLES } from '../../../features/operations/snapshots/consul/access.js';
import type {
  ConvertedRow,
  Finding,
} from '../../../features/operations/snapshots/consul/conversion.js';
import {
  awaitedBatch,
  isAwaitingImport,
} from '../../../features/operations/snapshots/import/awaited.js';
import {
  type ImportBatch,
  importBatchCodec,
  importTable,
  type RowRemark,
} from '../../../features/operations/snapshots/import/batch.js';
import { treeOf } from '../../../store/state.js';
import { attempt } from '../../attempt.js';
import type { CommandContext } from '../../command.js';
import { hasSkippedCopies, holdsOldCopies, localPartOf, undoingCopies } from './import-copies.js';
import { keyChoiceOf, withGlobalKeys } from './import-global-keys.js';
import {
  batchesOf,
  emptyTarget,
  rehearse,
  type Source,
  sortRows,
  type Target,
  withPoliciesOf,
} from './import-plan.js';
import { restorableState } from './read-image.js';

/** The batches for one datacenter. */
export interface Part {
  readonly target: Target;
  readonly batches: readonly ImportBatch[];
  /** The primary datacenter, if rows of this part may link to its policies and roles. */
  readonly linksTo?: string;
}

export interface Plan {
  /** The part of the snapshot that is imported. */
  readonly source: Source;
  /** In the order of writing. The primary comes first, since local tokens link to its policies. */
  readonly parts: readonly Part[];
  /** The rows that no earlier attempt has written. */
  readonly rows: readonly ConvertedRow[];
  readonly findings: readonly Finding[];
  readonly remarks: readonly RowRemark[];
  readonly isComplete: boolean;
  /** The name of the target, if it answers no calls until the import has ended. */
  readonly waiting: string | undefined;
}

/** Finds out what the import would do, and writes nothing. */
export async function planImport(
  context: CommandContext,
  whole: Source,
  waitMs: number,
): Promise<Plan> {
  const { client, flags, host, say } = context;
  const keyChoice = keyChoiceOf(flags);
  const isSkipping = skipChoiceOf(flags.text('global-data'));
  const found = await findTarget(context);
  const target = found ?? emptyTarget();
  const primaryName = otherPrimary(target.state, target.datacenter);
  const primary = primaryName === undefined ? target : await readTarget(context, primaryName);
  const isRestart = flags.isOn('again');
  // An import that is continued keeps its choice.
  const skipsCopies =
    (isRestart ? undefined : hasSkippedCopies(whole, target)) ??
    isSkipping ??
    holdsOldCopies(whole, target, primary);
  const part = skipsCopies ? localPartOf(whole, primary) : { source: whole, lines: [] };
  const source = withGlobalKeys(part.source, keyChoice, { target, primary, isRestart });
  const isWholeUnasked = found !== undefined && !skipsCopies && isSkipping === undefined;
  const isEarly = isWholeUnasked && (await isBeforeJoin(context, whole, found));
  const hasAccessControl =
    found === undefined ||
    (await client.request('GET /v1/acl/roles', { accepts: [401] })).status !== 401;
  const { local, forPrimary, findings } = sortRows(source, target, hasAccessControl);
  const terms = {
    ...{ id: source.id, indexFloor: source.indexFloor, datacenter: '', waitMs },
    nowMs: Math.round(host.wallMs()),
    replacesAuthority: flags.isOn('replace-authority'),
  };
  const parts: Part[] = [];
  const remarks: (readonly RowRemark[])[] = [];
  let atPrimary = primary.state;
  if (forPrimary.length > 0) {
    // The indexes of one datacenter mean nothing in another.
    const batches = batchesOf(forPrimary, { ...terms, indexFloor: 0 }, isRestart);
    const rehearsed = rehearse(primary, batches);
    parts.push({ target: primary, batches });
    remarks.push(rehearsed.remarks);
    atPrimary = rehearsed.state;
  }
  const hasLinks = primary !== target && local.some(({ table }) => ACCESS_TABLES.includes(table));
  const own = hasLinks
    ? { target: withPoliciesOf(atPrimary, target), linksTo: primary.datacenter }
    : { target };
  const batches = batchesOf(local, terms, isRestart);
  parts.push({ ...own, batches });
  remarks.push(rehearse(own.target, batches).remarks);
  const progress = isRestart ? undefined : treeOf(target.state, importTable).get(source.id);
  const { position = 0, isComplete = false } = progress ?? {};
  if (!isComplete) for (const line of part.lines) say(line);
  if (position > 0 && !isComplete) say('An earlier import of this snapshot is continued.');
  const isOpened =
    !hasAccessControl && source.rows.some(({ table }) => ACCESS_TABLES.includes(table));
  return {
    source,
    parts,
    rows: [...forPrimary, ...local].filter((row) => row.position > position),
    findings: [
      ...source.findings,
      ...findings,
      ...(isOpened ? [OPEN_CLUSTER] : []),
      ...(isEarly ? [BEFORE_JOIN] : []),
      ...(isWholeUnasked ? undoingCopies(whole, target, primary) : []),
    ],
    remarks: remarks.flat(),
    isComplete,
    waiting: isAwaitingImport(target.state) ? target.datacenter : undefined,
  };
}

const OPEN_CLUSTER: Finding = {
  ...{ kind: 'setting', name: 'acl.enabled', type: 'changed', denies: true },
  text: 'it is off here, so every caller may do everything',
};

const BEFORE_JOIN: Finding = {
  ...{ kind: 'setting', name: 'primary_datacenter', type: 'changed', denies: true },
  text: 'this datacenter has not joined its primary yet, and its copies of global data may undo later changes there; wait until "konsul datacenter list" shows it',
};

/** Whether a secondary's snapshot would go to servers that have not yet joined their federation. */
async function isBeforeJoin(
  { client }: CommandContext,
  { role }: Source,
  target: Target,
): Promise<boolean> {
  if (role !== 'secondary' || isFederated(target.state)) return false;
  const answer = await client.request('GET /v1/agent/self', { accepts: [403] });
  const primary = answer.status === 200 ? answer.json().Config.PrimaryDatacenter : '';
  return Boolean(primary) && primary !== target.datacenter;
}

/** Whether the operator wants the copies of global data skipped; undefined: the import decides. */
function skipChoiceOf(text: string | undefined): boolean | undefined {
  const word = text?.trim().toLowerCase();
  if (word === undefined) return undefined;
  if (word === 'skip' || word === 'import') return word === 'skip';
  throw new AgentError('INVALID_USAGE', `-global-data takes import or skip, not "${text}"`);
}

/** Copies the state of the target. A dry run also works while there is none. */
async function findTarget(context: CommandContext): Promise<Target | undefined> {
  try {
    return await readTarget(context, undefined);
  } catch (error) {
    const isAbsent = isAgentError(error, 'UNREACHABLE') || error instanceof ConsulAnswers;
    if (!isAbsent || !context.flags.isOn('dry-run')) throw error;
    context.complain('Warning: no agent of Konsul answers, so this assumes an empty cluster.');
    return undefined;
  }
}

class ConsulAnswers extends AgentError {
  constructor() {
    super('INVALID_USAGE', 'this is Consul: name an agent of Konsul with -http-addr');
  }
}

/** Ends a datacenter's wait for its import. */
export async function endWait({ client }: CommandContext, dc: string): Promise<void> {
  const body = importBatchCodec.encode(awaitedBatch(true));
  const call = client.call('PUT /v1/snapshot/import', { body, query: { dc } });
  await attempt(`${dc} still waits; run the command again`, call);
}

/** Copies the state of a datacenter. @param dc - undefined for that of the command. */
export async function readTarget(
  { client }: CommandContext,
  dc: string | undefined,
): Promise<Target> {
  const query = dc === undefined ? {} : { dc };
  const words = 'Nothing was imported, since the state of the servers cannot be read';
  const { body: bytes } = await attempt(words, client.request('GET /v1/snapshot', { query }));
  const archive = await openArchive(bytes);
  if (!isOurs(archive)) throw new ConsulAnswers();
  const image = imageOf(archive);
  const { datacenter, index } = image.origin;
  return { datacenter, index, state: restorableState(image, `The state of ${datacenter}`) };
}
