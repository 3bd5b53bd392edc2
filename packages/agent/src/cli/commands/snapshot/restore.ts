import { booleanFlags } from '@konsul/runtime/command-line';
import { isAgentError } from '../../../errors.js';
import { attempt } from '../../attempt.js';
import { clientFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';
import type { CommandClient } from '../../http-client.js';
import { onlyFile, type ReadImage, readImage, sourceName } from './read-image.js';

export const forceFlag: CliCommand['flags'] = booleanFlags({
  force: "Restore even if the loss of this datacenter's vote stops global writes.",
});

/** `snapshot restore`. Source: Consul's command of that name. */
export const snapshotRestore: CliCommand = {
  usage: '[options] FILE',
  help: 'Replaces the replicated state of one datacenter by the state saved in a file. Writes since the file was saved are lost, except that in a federation the global data is merged with that of the other datacenters. A restore never changes which datacenter is the primary. The file - is standard input.',
  flags: [
    ...clientFlags,
    ...forceFlag,
    ...booleanFlags({
      yes: 'Has no effect: this command never asks for confirmation. Accepted for scripts that always pass it.',
    }),
  ],
  async run(context) {
    const path = onlyFile(context.positionals);
    return await restoreImage(context, path, await readImage(context.host, path));
  },
};

/** Replaces the state of the datacenter. @returns the exit code. */
export async function restoreImage(
  { client, flags, say, complain }: CommandContext,
  path: string,
  { bytes, image }: ReadImage,
): Promise<number> {
  const own = flags.text('datacenter') ?? (await datacenterOf(client));
  const { datacenter } = image.origin;
  if (own.toLowerCase() !== datacenter && own !== '') {
    complain(
      `Warning: ${sourceName(path)} is of datacenter "${datacenter}", and this one is "${own}".`,
    );
  }
  const query = flags.isOn('force') ? { force: true } : {};
  const call = client.call('PUT /v1/snapshot', { body: bytes, query });
  await attempt('Error restoring snapshot', call);
  say('Restored snapshot');
  return 0;
}

/**
 * Returns the agent's datacenter. Returns an empty text if the request fails, because that must not
 * prevent a restore.
 */
async function datacenterOf(client: CommandClient): Promise<string> {
  try {
    return (await client.call('GET /v1/agent/self')).Config.Datacenter;
  } catch (error) {
    if (isAgentError(error)) return '';
    throw error;
  }
}
