import { valueFlags } from '@konsul/runtime/command-line';
import { AgentError } from '../../../errors.js';
import { apiErrorOf, attempt } from '../../attempt.js';
import { clientFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { confirmFlags, isConfirmed } from '../../confirm.js';
import type { CommandClient } from '../../http-client.js';
import { onlyFile, readImage } from '../snapshot/read-image.js';
import { forceFlag, restoreImage, snapshotRestore } from '../snapshot/restore.js';
import { filesOf } from './create.js';
import { restoreKeys } from './restore-keys.js';

/**
 * `backup restore`: the same as {@link snapshotRestore}, but it first shows what it will replace.
 */
export const backupRestore: CliCommand = {
  ...snapshotRestore,
  usage: '[options] [FILE]',
  help: `${snapshotRestore.help} Unlike \`snapshot restore\`, this command first says what it would replace, and needs a confirmation or -yes. With -prefix, it restores only the keys below that prefix.`,
  flags: [
    ...clientFlags,
    ...confirmFlags,
    ...forceFlag,
    ...valueFlags({
      datacenter: 'Datacenter to restore. Default: that of the agent.',
      file: 'File to read.',
      prefix:
        'Restore only the saved keys with this prefix, for example global/app/. Keys that were created since the backup, and all other data, stay as they are.',
    }),
  ],
  async run(context) {
    const path = onlyFile(filesOf(context));
    const read = await readImage(context.host, path);
    const prefix = context.flags.text('prefix');
    if (prefix !== undefined) return await restoreKeys(context, read.image, prefixOf(prefix));
    const { origin } = read.image;
    await checkRestore(context.client);
    const plan = [
      `Everything that the servers replicate is replaced by the state of ${origin.datacenter} from ${origin.madeAt}.`,
      'What was written since is lost. Services and checks of living agents return by themselves.',
    ];
    if (!(await isConfirmed(context, plan))) return 2;
    return await restoreImage(context, path, read);
  },
};

/**
 * Fails if the servers would refuse the restore. Servers of older releases do not support this
 * check; they only refuse when the restore is attempted.
 */
async function checkRestore(client: CommandClient): Promise<void> {
  const call = client.find('GET /v1/snapshot/check');
  await attempt('Error restoring snapshot', call).catch((error: unknown) => {
    if (apiErrorOf(error)?.code !== 'UNSUPPORTED') throw error;
  });
}

/** The prefix without leading slashes, which keys never have. */
function prefixOf(text: string): string {
  const prefix = text.trim().replace(/^\/+/, '');
  if (prefix !== '') return prefix;
  throw new AgentError('INVALID_USAGE', '-prefix is empty: leave it out to restore everything');
}
