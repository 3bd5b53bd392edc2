import { booleanFlags, valueFlags } from '@konsul/runtime/command-line/internal';
import { formatGoDuration, parseGoDurationMs } from '@konsul/runtime/internal';
import { AgentError } from '../../../errors.js';
import type {
  ConvertedRow,
  Finding,
} from '../../../features/operations/snapshots/consul/conversion.js';
import {
  importBatchCodec,
  type RowRemark,
} from '../../../features/operations/snapshots/import/batch.js';
import { attempt } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { isConfirmed } from '../../confirm.js';
import { oneLine } from '../../printable.js';
import { findingsOf, findingText, sourceOf } from './import-plan.js';
import { endWait, type Part, planImport } from './import-target.js';
import { onlyFile, readConsulImage } from './read-image.js';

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
  help: "Imports a snapshot of Consul with its ids and indexes: keys, locks and sessions, the catalog with its health, prepared queries, access control, intentions, config entries and the certificate authority. It first tries the import on a copy of the servers' state, names everything that is left out, and asks before it drops a denial. An imported object replaces an existing one with the same name or id; other objects stay. A repeated import continues where it was interrupted, and undoes no later change. Needs acl:write.",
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
      'global-data':
        "import or skip: the snapshot's policies, roles, global tokens, intentions and config entries. Default: skip for a secondary of Consul whose primary was imported, since its copies would undo later changes.",
      'global-keys':
        'keep or replace: the keys below global/ that the federation has with another value. Default: the import stops before its first write.',
      'rename-global':
        "Import the snapshot's keys below global/ below this prefix instead, so that they stay in their datacenter.",
      'keep-nodes': `How long imported nodes stay, with their sessions and locks, unless their agents join. Default ${DEFAULT_WAIT}.`,
    }),
  ],
  async run(context) {
    const { flags, host, positionals, say } = context;
    const path = onlyFile(positionals);
    const waitMs = waitOf(flags.text('keep-nodes') ?? DEFAULT_WAIT);
    const source = sourceOf(path, await readConsulImage(host, path), host.wallMs());
    const plan = await planImport(context, source, waitMs);
    const report = new Report(context);
    report.add([...plan.findings, ...findingsOf(plan.source, plan.remarks)]);
    if (plan.isComplete) {
      say(
        'This snapshot was imported before, so nothing was changed. -again imports it once more.',
      );
    } else if (flags.isOn('dry-run')) {
      summarise(context, 'Would import', stored(plan.rows, plan.remarks));
      if (report.denials.length > 0) say(denialLines(report.denials).map(oneLine).join('\n'));
    } else {
      const { denials } = report;
      if (denials.length > 0 && !(await isConfirmed(context, denialLines(denials)))) return 1;
      const words = 'Error importing; run the command again to continue';
      const remarks = await attempt(words, write(context, plan.parts));
      // The state may have changed since it was copied.
      report.add(findingsOf(plan.source, remarks));
      const rows = stored(plan.rows, remarks);
      summarise(context, 'Imported', rows);
      if (rows.some(({ subject }) => subject.name.endsWith('/serfHealth'))) {
        const time = formatGoDuration(waitMs * 1e6);
        say(`Nodes whose agents do not join within ${time} are removed, with their sessions.`);
      }
    }
    if (plan.waiting !== undefined && !flags.isOn('dry-run')) {
      await endWait(context, plan.waiting);
      say(`${plan.waiting} answers calls about its data.`);
    }
    return report.hasRefusals ? 1 : 0;
  },
};

function waitOf(text: string): number {
  const waitMs = parseGoDurationMs(text);
  if (waitMs !== undefined && waitMs >= 0) return Math.round(waitMs);
  throw new AgentError('INVALID_USAGE', `-keep-nodes must be a duration such as 30m, got ${text}`);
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
        throw new AgentError(
          'INVALID_USAGE',
          'this agent has no import: send it to an agent of Konsul',
        );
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
      const line = oneLine(findingText(finding));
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
