import { valueFlags } from '@konsul/runtime/command-line/internal';
import type { CliCommand } from '../../command.js';
import { snapshotSave } from '../snapshot/save.js';

/** `backup create`: the same as {@link snapshotSave}, but `-file` may also name the file. */
export const backupCreate: CliCommand = {
  ...snapshotSave,
  usage: '[options] [FILE]',
  flags: [...snapshotSave.flags, ...valueFlags({ file: 'File to write, for example backup.tgz.' })],
  run: (context) => snapshotSave.run({ ...context, positionals: filesOf(context) }),
};

/** The file name, given either as a flag or as an argument. */
export function filesOf({
  flags,
  positionals,
}: Pick<Parameters<CliCommand['run']>[0], 'flags' | 'positionals'>): readonly string[] {
  const file = flags.text('file');
  return file === undefined ? positionals : [file, ...positionals];
}
