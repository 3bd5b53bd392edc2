import { inspectSecurityFile } from '../../../config/security-file.js';
import { AgentError } from '../../../errors.js';
import { attempt } from '../../attempt.js';
import { clientFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';

/** `secure update`: updates a security file. Not a command of Consul, which has no such files. */
export const secureUpdate: CliCommand = {
  usage: '[options] FILE...',
  help: 'Asks the cluster which gossip key its members encrypt with, and writes that key into the given security files. Run it after you have changed the key with "konsul keyring", because new agents cannot join with the former key.',
  flags: clientFlags,
  async run({ client, host, positionals, say }) {
    if (positionals.length === 0) {
      throw new AgentError('INVALID_USAGE', 'Name the security files, of servers and of clients');
    }
    const files = positionals.map((path) => {
      const { file } = inspectSecurityFile(path, host.configHost);
      // Keep unknown fields, which a later version may have written.
      const document = JSON.parse(host.configHost.readText(path)) as Readonly<
        Record<string, unknown>
      >;
      return { path, document, key: file.gossip_key };
    });
    const key = await keyInUse(client);
    for (const { path, document, key: former } of files) {
      if (former === key) {
        say(`==> ${path} has the gossip key in use`);
        continue;
      }
      const content = `${JSON.stringify({ ...document, gossip_key: key }, undefined, 2)}\n`;
      await host.writeSecret(path, content, { hasFolder: true });
      say(`==> Saved ${path} with the gossip key in use`);
    }
    return 0;
  },
};

/**
 * The gossip key that all members of the datacenter use. @throws AgentError if they use different
 * ones.
 */
async function keyInUse(client: CommandContext['client']): Promise<string> {
  const call = client.call('GET /v1/operator/keyring', { query: { 'local-only': true } });
  const pools = await attempt('Error asking for the gossip key', call);
  const keys = new Set(
    pools.filter((pool) => !pool.WAN).flatMap((pool) => Object.keys(pool.PrimaryKeys ?? {})),
  );
  const [key] = keys;
  if (key !== undefined && keys.size === 1) return key;
  const detail =
    keys.size === 0
      ? 'No member says which gossip key it uses; nothing was written'
      : 'The members use different gossip keys; end the change with "konsul keyring -use" first';
  throw new AgentError('UNEXPECTED_RESPONSE', detail);
}
