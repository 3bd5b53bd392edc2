import type * as api from '@konsul/client/api';
import { listFlags, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../errors.js';
import { attempt, refuseMore } from '../attempt.js';
import { serverFlags } from '../client-flags.js';
import type { CliCommand, CommandContext } from '../command.js';
import { readText } from '../given-data.js';
import { required } from './acl/output.js';

/** `login`. Source: Consul's command of that name. */
export const login: CliCommand = {
  usage: '-method NAME -bearer-token-file FILE -token-sink-file FILE [options]',
  help: 'Logs in by an auth method, and writes the new token to a file. `konsul logout` deletes the token.',
  flags: [
    ...valueFlags({
      method: 'The auth method.',
      type: 'Type of the auth method. Has no effect.',
      'bearer-token-file': 'File with the JWT that proves the identity.',
      'token-sink-file': 'File to write the secret of the token to. Only its owner can read it.',
    }),
    ...listFlags({ meta: 'KEY=VALUE for the description of the token. Repeatable.' }),
    ...serverFlags,
  ],
  async run(context) {
    refuseMore(context.positionals, 0);
    const { client, host, complain } = context;
    const method = required(context, 'method');
    const sink = required(context, 'token-sink-file');
    const body: api.AclLoginParams = {
      AuthMethod: method,
      BearerToken: await bearerToken(context, required(context, 'bearer-token-file')),
      Meta: metaOf(context),
    };
    const call = client.call('POST /v1/acl/login', { body, token: '' });
    const { SecretID: secret } = await attempt('Error logging in', call);
    const folder = await host.writeSecret(sink, secret).catch((cause: unknown) => {
      const reason = cause instanceof Error ? cause.message : String(cause);
      const detail = `Error writing token to file sink: ${reason}`;
      throw new AgentError('UNEXPECTED_RESPONSE', detail, { cause });
    });
    // Warn as Consul does: the new folder may come from a typing error in the path.
    if (folder !== undefined) complain(`Created the directory ${folder} for the token.`);
    return 0;
  },
};

async function bearerToken({ host }: CommandContext, path: string): Promise<string> {
  const token = (await readText(path, host)).trim();
  if (token !== '') return token;
  throw new AgentError('INVALID_USAGE', `No bearer token found in ${path}`);
}

function metaOf({ flags }: CommandContext): Readonly<Record<string, string>> {
  const pairs = flags.list('meta').map((text) => {
    const at = text.indexOf('=');
    if (at > 0) return [text.slice(0, at), text.slice(at + 1)] as const;
    throw new AgentError('INVALID_USAGE', `-meta must be KEY=VALUE, got ${JSON.stringify(text)}`);
  });
  return Object.fromEntries(pairs);
}
