import { valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { attempt } from '../../attempt.js';
import { clientFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { confirmFlags, isConfirmed, printDryRun } from '../../confirm.js';
import type { CommandClient } from '../../http-client.js';
import { restoreGlobal } from '../snapshot/global/restore-global.js';
import { onlyFile, readImage } from '../snapshot/read-image.js';
import {
  askPlan,
  choosesGlobal,
  isRefused,
  printPlan,
  RESTORED,
  restoreFlags,
  restoreImage,
  snapshotRestore,
  warnOfOtherDatacenter,
} from '../snapshot/restore.js';
import { successNote } from '../snapshot/restore-plan.js';
import { filesOf } from './create.js';
import { restoreKeys } from './restore-keys.js';

/**
 * `backup restore`: the same as {@link snapshotRestore}, but it needs a confirmation of its plan.
 */
export const backupRestore: CliCommand = {
  ...snapshotRestore,
  usage: '[options] [FILE]',
  help: `${snapshotRestore.help} Unlike \`snapshot restore\`, this command needs a confirmation or -yes. With -prefix, it restores only the keys below that prefix.`,
  flags: [
    ...clientFlags,
    ...confirmFlags,
    ...restoreFlags,
    ...valueFlags({
      datacenter: 'Datacenter to restore. Default: that of the agent.',
      file: 'File to read.',
      prefix:
        'Restore only the saved keys with this prefix, for example global/app/. Keys that were created since the backup, and all other data, stay as they are.',
    }),
  ],
  async run(context) {
    const { flags, say } = context;
    const prefix = flags.text('prefix');
    const isGlobal = choosesGlobal(context);
    const path = onlyFile(filesOf(context));
    if (isGlobal && prefix !== undefined) {
      throw new AgentError('INVALID_USAGE', '-prefix and -global exclude each other');
    }
    const whole = ['isolated', 'recover'].find((name) => flags.isOn(name));
    if (whole !== undefined && prefix !== undefined) {
      throw new AgentError(
        'INVALID_USAGE',
        `-${whole} is for a whole restore, and excludes -prefix`,
      );
    }
    const read = await readImage(context.host, path);
    await context.client.keepToken();
    if (prefix !== undefined) return await restoreKeys(context, read.image, prefixOf(prefix));
    if (isGlobal) return await restoreGlobal(context, read.image);
    await checkRestore(context.client);
    if (flags.isOn('dry-run')) return await printPlan(context, path, read);
    const { plan, lines } = await askPlan(context, read);
    await warnOfOtherDatacenter(context, path, read);
    if (!flags.isOn('yes') && plan !== undefined && isRefused(context, plan)) {
      // A confirmation would not help, so the command does not ask for one.
      printDryRun(context, lines);
      return 1;
    }
    if (!(await isConfirmed(context, lines))) return 2;
    const saved = await restoreImage(context, read);
    const isJson = flags.text('format') === 'json';
    if (saved !== undefined) (isJson ? context.complain : say)(saved);
    const note = successNote(plan);
    if (note !== undefined && !isJson) say(note);
    say(RESTORED);
    return 0;
  },
};

/** Fails if the servers would refuse the restore. */
async function checkRestore(client: CommandClient): Promise<void> {
  const call = client.find('GET /v1/snapshot/check');
  await attempt('Error restoring snapshot', call);
}

/** The prefix without leading slashes, which keys never have. */
function prefixOf(text: string): string {
  const prefix = text.trim().replace(/^\/+/, '');
  if (prefix !== '') return prefix;
  throw new AgentError('INVALID_USAGE', '-prefix is empty: leave it out to restore everything');
}
