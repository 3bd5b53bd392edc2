import { booleanFlags, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { attempt } from '../../attempt.js';
import { clientFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { readDataText } from '../../given-data.js';

const NOT_FORWARDED = 'Has no effect: the token is for the agent that is asked.';

/** Maps the token types of this command to their names in the API. */
const TYPES: Readonly<Record<string, string>> = {
  default: 'default',
  agent: 'agent',
  recovery: 'agent_recovery',
  replication: 'replication',
  config_file_service_registration: 'config_file_service_registration',
  config_file_registration: 'config_file_service_registration',
  dns: 'dns',
};

/** `acl set-agent-token`. Source: Consul's command of that name. */
export const setAgentToken: CliCommand = {
  usage: '[options] TYPE TOKEN',
  help: `Gives the agent a token for its own use: TYPE is one of ${Object.keys(TYPES).join(', ')}. Give the token itself, @FILE to read it from a file, or - to read it from standard input.`,
  flags: [
    ...clientFlags,
    ...valueFlags({ datacenter: NOT_FORWARDED }),
    ...booleanFlags({ stale: NOT_FORWARDED }),
  ],
  dataAt: 1,
  async run({ client, host, positionals, say }) {
    const [type, given, ...more] = positionals;
    if (type === undefined) throw usage('Error! Missing TYPE and TOKEN arguments');
    const name = Object.hasOwn(TYPES, type) ? TYPES[type] : undefined;
    if (name === undefined) throw usage(`Error! Unknown token type: ${type}`);
    if (given === undefined) throw usage('Error! Missing TOKEN argument');
    if (more.length > 0) {
      throw usage(`Error! Too many arguments: expected 2 got ${positionals.length}`);
    }
    const token = (await readDataText(given, host)).trim();
    const call = client.request('PUT /v1/agent/token/*name', {
      params: { name },
      body: { Token: token },
    });
    await attempt(`Failed to set ACL token "${type}"`, call);
    say(`ACL token "${type}" set successfully`);
    return 0;
  },
};

function usage(detail: string): AgentError {
  return new AgentError('INVALID_USAGE', detail);
}
