import { lstat } from 'node:fs/promises';
import { booleanFlags, type Command, valueFlags } from '@konsul/runtime/command-line/internal';
import {
  Cancellation,
  type Endpoint,
  escapeControls,
  nodeDisk,
  parseEndpoint,
} from '@konsul/runtime/internal';
import { COPY_EXPECT } from '../core/member.js';
import { isClusterError } from '../errors.js';
import type { BackupInfo } from '../group.js';
import { saveBackup } from '../node/backup/backup-file.js';
import { BACKUP_METHOD } from '../node/backup/backups.js';
import type { ListedMember, ServerSummary } from '../node/status-service.js';
import { Client } from './client.js';
import { CommandError, type Context, EXIT_FAILED, jsonText } from './context.js';
import { type FoundMember, findMembers } from './find-members.js';
import { listMembers } from './list-members.js';
import { CONNECTION_FLAGS, CREDENTIALS_HELP, durationMsOf, readSettings } from './settings.js';
import { reportOf } from './status-report.js';

/** A member sends its first byte only after it has taken a snapshot. */
const IDLE_SECONDS = 300;
const ATTEMPT_COUNT_MAX = 3;

export const backupCommand: Command<Context> = {
  usage: '[options] FILE',
  help:
    'Saves the store and the replicated state to FILE. An existing file is replaced only by a complete backup ' +
    `with the right checksum. The exit code is 0 if it was saved, and 2 if not. ${CREDENTIALS_HELP}`,
  flags: [
    ...CONNECTION_FLAGS,
    ...booleanFlags({ json: 'Print the facts of the backup as JSON.' }),
    ...valueFlags({
      'idle-timeout': `The seconds to wait for the snapshot, and for each piece of it. Default: ${IDLE_SECONDS}.`,
    }),
  ],
  errorCode: EXIT_FAILED,
  async run(context) {
    const file = await fileOf(context);
    const idleMs = durationMsOf(context, 'idle-timeout', IDLE_SECONDS);
    const client = new Client(context, await readSettings(context));
    const stopListening = context.onSignal(() => void client.close());
    try {
      const saved = { file, ...(await save(client, file, idleMs)) };
      const { cluster, sections, index, member, bytes } = saved;
      const extra = sections.length > 1 ? ' with its store' : '';
      const text = `Saved "${cluster}" at index ${index}${extra} from ${member} to ${file}: ${bytes} bytes. The checksum of the received bytes is right.`;
      context.say(context.flags.isOn('json') ? jsonText(saved) : escapeControls(text));
      return 0;
    } catch (error) {
      throw client.signal.aborted ? new CommandError('interrupted; no backup was saved') : error;
    } finally {
      stopListening();
      await client.close();
    }
  },
};

/** The backup is renamed into place, which would replace a link or a device such as /dev/stdout. */
async function fileOf({ positionals, disk }: Context): Promise<string> {
  const [file = '', ...others] = positionals;
  if (file.trim() === '' || others.length > 0)
    throw new CommandError('it takes one argument, the path of the file to write');
  if (file === '-') throw new CommandError('it cannot write to the standard output; give a path');
  // A simulated disk has no links or devices.
  if (disk !== nodeDisk) return file;
  const existing = await lstat(file).catch(() => undefined);
  if (existing === undefined || existing.isFile()) return file;
  throw new CommandError(`${file} is a directory, a link or a device; give the path of a file`);
}

/** @throws CommandError, or ClusterError BACKUP_FAILED, which another member would not cure. */
async function save(
  client: Client,
  file: string,
  idleMs: number,
): Promise<BackupInfo & { readonly member: string }> {
  const { context, settings } = client;
  const found = await findMembers(client);
  const members = await listMembers(client, found);
  const sources = sourcesOf(members, found).slice(0, ATTEMPT_COUNT_MAX);
  if (sources.length === 0) {
    const { problems } = reportOf({ ...settings, members, wantedCount: undefined });
    throw new CommandError(
      'found no member that has called replicate or openStore, has a directory, and can answer',
      ...problems,
    );
  }
  const failures: string[] = [];
  for (const { name, at } of sources) {
    try {
      const info = await saveBackup(context.disk, file, chunksFrom(client, at, idleMs));
      return { member: name, ...info };
    } catch (error) {
      if (isClusterError(error) || client.signal.aborted) throw error;
      failures.push(client.explain(at, error));
    }
  }
  throw new CommandError('no backup was saved', ...failures);
}

/**
 * The members with a directory for every group, the best first: without a problem, then known to be reachable from here,
 * then not the leader, since a snapshot takes time from the commands.
 */
function sourcesOf(
  members: readonly ListedMember[],
  found: readonly FoundMember[],
): readonly FoundMember[] {
  const groupCount = Math.max(...members.map((member) => serversOf(member).length));
  const ranked = members.flatMap((member) => {
    if (member.state !== 'answered') return [];
    const { name, status } = member;
    const reached = found.find((one) => one.name === name)?.at;
    const at = reached ?? parseEndpoint(name, 0);
    const servers = serversOf(member);
    if (servers.length === 0 || servers.length < groupCount || at === undefined) return [];
    if (status.store?.expect === COPY_EXPECT) return [];
    const isLeader = servers.some((server) => server.isLeader);
    const drawbacks = [status.problem !== undefined, reached === undefined, isLeader];
    return [{ name, at, rank: drawbacks.reduce((rank, has) => 2 * rank + Number(has), 0) }];
  });
  return ranked.sort((a, b) => a.rank - b.rank);
}

function serversOf(member: ListedMember): readonly ServerSummary[] {
  if (member.state !== 'answered') return [];
  return [member.status.server ?? [], member.status.store ?? []].flat();
}

/** A large state takes any time, so only the wait for each piece has a limit. */
async function* chunksFrom(
  client: Client,
  at: Endpoint,
  idleMs: number,
): AsyncGenerator<Uint8Array> {
  const { clock } = client.context;
  const idle = new Cancellation();
  const watch = (): (() => void) => clock.schedule(clock.nowMs() + idleMs, () => idle.abort());
  const options = { timeoutMs: 0, cancellation: idle };
  const chunks = client.pool.callStreaming(
    client.peerAt(at),
    BACKUP_METHOD,
    new Uint8Array(0),
    options,
  );
  let stopWatching = watch();
  try {
    for await (const chunk of chunks) {
      stopWatching();
      yield chunk;
      stopWatching = watch();
    }
  } catch (error) {
    if (!idle.aborted) throw error;
    throw new Error(`it has sent nothing for ${idleMs / 1000} s; see -idle-timeout`);
  } finally {
    stopWatching();
  }
}
