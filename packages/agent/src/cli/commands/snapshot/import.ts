import { formatGoDuration, parseGoDurationMs } from '@konsul/runtime';
import { booleanFlags, valueFlags } from '@konsul/runtime/command-line';
import { AgentError, isAgentError } from '../../../errors.js';
import { otherPrimary } from '../../../features/global/federation/table.js';
import { isOurs, openArchive, openImage } from '../../../features/operations/snapshots/archive.js';
import { ACCESS_TABLES } from '../../../features/operations/snapshots/consul/access.js';
import type {
  ConvertedRow,
  Finding,
} from '../../../features/operations/snapshots/consul/conversion.js';
import {
  type ImportBatch,
  importBatchCodec,
  importTable,
  type RowRemark,
} from '../../../features/operations/snapshots/import/batch.js';
import { treeOf } from '../../../store/state.js';
import { attempt } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { isConfirmed } from '../../confirm.js';
import {
  batchesOf,
  emptyTarget,
  findingsOf,
  findingText,
  rehearse,
  type Source,
  sortRows,
  sourceOf,
  type Target,
  withPoliciesOf,
} from './import-plan.js';
import { readConsulImage, restorableState } from './read-image.js';

const DEFAULT_WAIT = '15m';

/** The import waits a minute for the primary's policies and roles. */
const POLL_MS = 250;
const POLL_COUNT_MAX = 240;

/** The counts in the three lines of the summary. The first line also shows zeros. */
const SUMMARY: readonly (readonly string[])[] = [
  ['keys', 'nodes', 'services', 'prepared queries'],
  ['policies', 'roles', 'auth methods', 'binding rules', 'tokens'],
  [
    ...['checks', 'sessions', 'locks', 'intentions', 'config entries', 'root certificates'],
    'settings of autopilot',
  ],
];

/** `snapshot import`. */
export const snapshotImport: CliCommand = {
  usage: '[options] FILE',
  help: "Imports a snapshot of Consul with its ids and indexes: keys, locks and sessions, the catalogue with its health, prepared queries, access control, intentions, config entries and the certificate authority. It first tries the import on a copy of the servers' state, names everything that is left out, and asks before it drops a denial. An imported object replaces an existing one with the same name or id; other objects stay. A repeated import continues where it was interrupted, and undoes no later change. Needs acl:write.",
  flags: [
    ...serverFlags,
    ...booleanFlags({
      again:
        'Import a snapshot once more although it was imported before. This undoes later changes to its objects.',
      'dry-run': 'Show what would be imported, and write nothing.',
      'replace-authority':
        "Replace the cluster's certificate authority, if it has made one already.",
      yes: 'Proceed without asking, even if a denial is dropped.',
    }),
    ...valueFlags({
      'keep-nodes': `How long imported nodes stay, with their sessions and locks, unless their agents join. Default ${DEFAULT_WAIT}.`,
    }),
  ],
  async run(context) {
    const { flags, host, positionals, say } = context;
    const [path, ...more] = positionals;
    if (path === undefined || more.length > 0) {
      throw new AgentError('INVALID_USAGE', 'Missing FILE argument, or more than one');
    }
    const waitMs = waitOf(flags.text('keep-nodes') ?? DEFAULT_WAIT);
    const source = sourceOf(path, await readConsulImage(host, path), host.wallMs());
    const plan = await planImport(context, source, waitMs);
    const report = new Report(context);
    report.add([...plan.findings, ...findingsOf(source, plan.remarks)]);
    if (plan.isComplete) {
      say(
        'This snapshot was imported before, so nothing was changed. -again imports it once more.',
      );
    } else if (flags.isOn('dry-run')) {
      summarise(context, 'Would import', stored(plan.rows, plan.remarks));
      if (report.denials.length > 0) say(denialLines(report.denials).join('\n'));
    } else {
      const { denials } = report;
      if (denials.length > 0 && !(await isConfirmed(context, denialLines(denials)))) return 1;
      const words = 'Error importing; run the command again to continue';
      const remarks = await attempt(words, write(context, plan.parts));
      // The state may have changed since it was copied.
      report.add(findingsOf(source, remarks));
      const rows = stored(plan.rows, remarks);
      summarise(context, 'Imported', rows);
      if (rows.some(({ subject }) => subject.name.endsWith('/serfHealth'))) {
        const time = formatGoDuration(waitMs * 1e6);
        say(`Nodes whose agents do not join within ${time} are removed, with their sessions.`);
      }
    }
    return report.hasRefusals ? 1 : 0;
  },
};

function waitOf(text: string): number {
  const waitMs = parseGoDurationMs(text);
  if (waitMs !== undefined && waitMs >= 0) return Math.round(waitMs);
  throw new AgentError('INVALID_USAGE', `-keep-nodes must be a duration such as 30m, got ${text}`);
}

interface Part {
  readonly target: Target;
  readonly batches: readonly ImportBatch[];
  /** The primary datacenter, if rows of this part may link to its policies and roles. */
  readonly linksTo?: string;
}

interface Plan {
  /** In the order of writing. The primary comes first, since local tokens link to its policies. */
  readonly parts: readonly Part[];
  /** The rows that no earlier attempt has written. */
  readonly rows: readonly ConvertedRow[];
  readonly findings: readonly Finding[];
  readonly remarks: readonly RowRemark[];
  readonly isComplete: boolean;
}

/** Finds out what the import would do, and writes nothing. */
async function planImport(context: CommandContext, source: Source, waitMs: number): Promise<Plan> {
  const { client, flags, host, say } = context;
  const found = await findTarget(context);
  const target = found ?? emptyTarget();
  const hasAccessControl =
    found === undefined ||
    (await client.request('GET /v1/acl/roles', { accepts: [401] })).status !== 401;
  const { local, forPrimary, findings } = sortRows(source, target, hasAccessControl);
  const isRestart = flags.isOn('again');
  const terms = {
    ...{ id: source.id, indexFloor: source.indexFloor, datacenter: '', waitMs },
    nowMs: Math.round(host.wallMs()),
    replacesAuthority: flags.isOn('replace-authority'),
  };
  const parts: Part[] = [];
  const remarks: (readonly RowRemark[])[] = [];
  let own: Omit<Part, 'batches'> = { target };
  if (forPrimary.length > 0) {
    const primary = await readTarget(context, otherPrimary(target.state, target.datacenter));
    // The indexes of one datacenter mean nothing in another.
    const batches = batchesOf(forPrimary, { ...terms, indexFloor: 0 }, isRestart);
    const rehearsed = rehearse(primary, batches);
    parts.push({ target: primary, batches });
    remarks.push(rehearsed.remarks);
    if (local.some(({ table }) => ACCESS_TABLES.includes(table))) {
      own = { target: withPoliciesOf(rehearsed.state, target), linksTo: primary.datacenter };
    }
  }
  const batches = batchesOf(local, terms, isRestart);
  parts.push({ ...own, batches });
  remarks.push(rehearse(own.target, batches).remarks);
  const progress = isRestart ? undefined : treeOf(target.state, importTable).get(source.id);
  const { position = 0, isComplete = false } = progress ?? {};
  if (position > 0 && !isComplete) say('An earlier import of this snapshot is continued.');
  const isOpened =
    !hasAccessControl && source.rows.some(({ table }) => ACCESS_TABLES.includes(table));
  return {
    parts,
    rows: [...forPrimary, ...local].filter((row) => row.position > position),
    findings: [...source.findings, ...findings, ...(isOpened ? [OPEN_CLUSTER] : [])],
    remarks: remarks.flat(),
    isComplete,
  };
}

const OPEN_CLUSTER: Finding = {
  ...{ kind: 'setting', name: 'acl.enabled', type: 'changed', denies: true },
  text: 'it is off here, so every caller may do everything',
};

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

async function readTarget({ client }: CommandContext, dc: string | undefined): Promise<Target> {
  const query = dc === undefined ? {} : { dc };
  const words = 'Nothing was imported, since the state of the servers cannot be read';
  const { body: bytes } = await attempt(words, client.request('GET /v1/snapshot', { query }));
  if (!isOurs(await openArchive(bytes))) throw new ConsulAnswers();
  const image = await openImage(bytes);
  const { datacenter, index } = image.origin;
  return { datacenter, index, state: restorableState(image, `The state of ${datacenter}`) };
}

/** Waits until a secondary has its primary's policies and roles, which may hold denials. */
async function awaitPolicies(
  { client, host }: CommandContext,
  primary: string,
  secondary: string,
): Promise<void> {
  const idsIn = async (dc: string): Promise<readonly string[]> => {
    const policies = await client.call('GET /v1/acl/policies', { query: { dc } });
    const roles = await client.call('GET /v1/acl/roles', { query: { dc } });
    return [...policies, ...roles].map(({ ID }) => ID);
  };
  host.progress?.describe(`Waiting for the policies and roles of ${primary}`);
  for (let count = 0; count < POLL_COUNT_MAX; count += 1) {
    const expected = await idsIn(primary);
    const arrived = new Set(await idsIn(secondary));
    if (expected.every((id) => arrived.has(id))) return;
    await host.pause(POLL_MS);
  }
  const detail = `the policies and roles of ${primary} have not reached ${secondary}`;
  throw new AgentError('UNEXPECTED_RESPONSE', detail);
}

async function write(
  context: CommandContext,
  parts: readonly Part[],
): Promise<readonly RowRemark[]> {
  const { client, host } = context;
  const remarks: RowRemark[] = [];
  for (const { target, batches, linksTo } of parts) {
    if (linksTo !== undefined) await awaitPolicies(context, linksTo, target.datacenter);
    for (const [at, batch] of batches.entries()) {
      host.progress?.describe(`Importing part ${at + 1} of ${batches.length}`);
      const body = importBatchCodec.encode({ ...batch, nowMs: Math.round(host.wallMs()) });
      const query = { dc: target.datacenter };
      const answer = await client.find('PUT /v1/snapshot/import', { body, query });
      if (answer === undefined) {
        throw new AgentError('INVALID_USAGE', 'this agent is too old for the import: upgrade it');
      }
      for (const { Position: position, LeftOut: isLeftOut, Text: text } of answer) {
        remarks.push({ position, isLeftOut, text });
      }
    }
  }
  return remarks;
}

/** Prints each finding once. */
class Report {
  readonly denials: Finding[] = [];
  hasRefusals = false;
  readonly #context: CommandContext;
  readonly #printed = new Set<string>();

  constructor(context: CommandContext) {
    this.#context = context;
  }

  add(findings: readonly Finding[]): void {
    for (const finding of findings) {
      const line = findingText(finding);
      if (this.#printed.has(line)) continue;
      this.#printed.add(line);
      if (finding.denies === true) this.denials.push(finding);
      this.hasRefusals ||= finding.type === 'refused';
      (finding.type === 'refused' ? this.#context.complain : this.#context.say)(line);
    }
  }
}

function denialLines(denials: readonly Finding[]): readonly string[] {
  return [
    'The import drops denials, so callers may be allowed more than in Consul:',
    ...denials.map(({ kind, name }) => `  ${kind} ${JSON.stringify(name)}`),
  ];
}

function stored(
  rows: readonly ConvertedRow[],
  remarks: readonly RowRemark[],
): readonly ConvertedRow[] {
  const remarked = new Map(remarks.map((remark) => [remark.position, remark]));
  return rows.flatMap((row) => {
    const remark = remarked.get(row.position);
    if (remark === undefined) return row;
    // A key with a remark has lost its lock.
    return remark.isLeftOut ? [] : { ...row, counts: { ...row.counts, locks: 0 } };
  });
}

function summarise({ say }: CommandContext, verb: string, rows: readonly ConvertedRow[]): void {
  for (const [at, nouns] of SUMMARY.entries()) {
    const counts = nouns.flatMap((noun) => {
      const count = rows.reduce((sum, { counts }) => sum + (counts[noun] ?? 0), 0);
      return count > 0 || at === 0 ? `${noun}: ${count}` : [];
    });
    if (counts.length > 0) say(`${verb} ${counts.join(', ')}`);
  }
}
