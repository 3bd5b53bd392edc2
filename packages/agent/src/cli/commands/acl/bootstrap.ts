import type * as api from '@konsul/client/api';
import { AgentError } from '../../../errors.js';
import { attempt, refuseMore } from '../../attempt.js';
import { clientFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { readData, textOf } from '../../given-data.js';
import { checkFormat, outputFlags, show } from './output.js';
import { renderToken } from './render.js';

/** `acl bootstrap`. Source: Consul's command of that name. */
export const aclBootstrap: CliCommand = {
  usage: '[options] [@FILE|-]',
  help: 'Creates the first token, which may do everything. Its secret is generated, or read from a file or from standard input.',
  flags: [...outputFlags, ...clientFlags],
  async run(context) {
    const { client, host, positionals } = context;
    refuseMore(positionals, 1);
    checkFormat(context);
    const [from] = positionals;
    // Refuse a secret as an argument: it would stay in the shell's history.
    if (from !== undefined && !/^(-|@.+)$/.test(from)) {
      throw new AgentError('INVALID_USAGE', 'The secret must come from @FILE or, as -, from stdin');
    }
    const secret = from === undefined ? '' : textOf(await readData(from, host)).trim();
    const body =
      secret === ''
        ? undefined
        : ({ BootstrapSecret: secret } satisfies api.BodyOf<'PUT /v1/acl/bootstrap'>);
    const call = client.call('PUT /v1/acl/bootstrap', { body });
    return show(context, await attempt('Failed ACL bootstrapping', call), renderToken);
  },
};
