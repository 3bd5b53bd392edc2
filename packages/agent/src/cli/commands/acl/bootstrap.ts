import type * as api from '@konsul/client/api';
import { AgentError } from '../../../errors.js';
import { attempt, refuseMore } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand, CliHost } from '../../command.js';
import { readData, textOf } from '../../given-data.js';
import { checkFormat, outputFlags, show } from './output.js';
import { renderToken } from './render.js';

/** `acl bootstrap`. Source: Consul's command of that name. */
export const aclBootstrap: CliCommand = {
  usage: '[options] [FILE|-]',
  help: 'Creates the bootstrap token, which has all permissions. Its secret is generated, or read from a file or from standard input.',
  flags: [...outputFlags, ...serverFlags],
  async run(context) {
    const { client, host, positionals } = context;
    refuseMore(positionals, 1);
    checkFormat(context);
    const [from] = positionals;
    const secret = from === undefined ? '' : textOf(await readSecret(from, host), from).trim();
    const body =
      secret === ''
        ? undefined
        : ({ BootstrapSecret: secret } satisfies api.BodyOf<'PUT /v1/acl/bootstrap'>);
    const call = client.call('PUT /v1/acl/bootstrap', { body });
    return show(context, await attempt('Failed ACL bootstrapping', call), renderToken);
  },
};

/** The argument is never the secret itself, which would stay in the shell's history. */
async function readSecret(from: string, host: CliHost): Promise<Uint8Array> {
  if (/^(-|@.+)$/.test(from)) return await readData(from, host);
  // Do not show the system's error: it contains the argument, which may be a secret.
  return await host.readFile(from).catch(() => {
    const detail =
      'The secret must come from @FILE or, as -, from stdin, and the argument is not a readable file';
    throw new AgentError('INVALID_USAGE', detail);
  });
}
