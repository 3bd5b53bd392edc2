import { valueFlags } from '@konsul/runtime/command-line';
import { AgentError } from '../../../../errors.js';
import { attempt } from '../../attempt.js';
import type { CliCommand } from '../../command.js';
import { isConfirmed } from '../../confirm.js';
import type { ApiClient } from '../../http-client.js';
import { readImage } from '../snapshot/read-image.js';
import { snapshotRestore } from '../snapshot/restore.js';
import { filesOf } from './create.js';
import { restoreKeys } from './restore-keys.js';

/**
 * `backup restore`: the same as {@link snapshotRestore}, but it first shows what it will replace.
 */
export const backupRestore: CliCommand = {
  ...snapshotRestore,
  usage: '[options] [FILE]',
  flags: [
    ...snapshotRestore.flags,
    ...valueFlags({
      datacenter: 'Datacenter to restore. Default: that of the agent.',
      file: 'File to read.',
      format: 'pretty, or json for tools.',
      prefix:
        'Restore only keys with this prefix, for example global/app/. All other data stays as it is.',
    }),
  ],
  async run(context) {
    const positionals = filesOf(context);
    const [path] = positionals;
    if (path !== undefined && positionals.length === 1) {
      const { image } = await readImage(context.host, path);
      const prefix = context.flags.text('prefix');
      if (prefix !== undefined) return await restoreKeys(context, image, prefixOf(prefix));
      const { origin } = image;
      await checkRestore(context.client);
      const plan = [
        `Everything that the servers replicate is replaced by the state of ${origin.datacenter} from ${origin.madeAt}.`,
        'What was written since is lost. Services and checks of living agents return by themselves.',
      ];
      if (!(await isConfirmed(context, plan))) return 2;
    }
    return await snapshotRestore.run({ ...context, positionals });
  },
};

/**
 * Fails if the servers would refuse the restore. Servers of older releases do not support this
 * check; they only refuse when the restore is attempted.
 */
async function checkRestore(client: ApiClient): Promise<void> {
  const call = client.send({ path: 'snapshot/check', accepts: [404] });
  await attempt('Error restoring snapshot', call).catch((error: unknown) => {
    if (!(error instanceof AgentError) || !error.detail.includes("can't find method")) throw error;
  });
}

/** The prefix without leading slashes, which keys never have. */
function prefixOf(text: string): string {
  const prefix = text.trim().replace(/^\/+/, '');
  if (prefix !== '') return prefix;
  throw new AgentError('INVALID_USAGE', '-prefix is empty: leave it out to restore everything');
}
