import { valueFlags } from '@konsul/runtime/command-line';
import { refuseMore } from '../../attempt.js';
import type { CliCommand } from '../../command.js';
import { readDays, readDomain } from '../tls/days.js';
import { writeNewFiles } from '../tls/new-file.js';

const SERVER_FILE = 'konsul-server-security.json';
const CLIENT_FILE = 'konsul-client-security.json';

/**
 * `secure init`: makes all certificates and keys for a secure cluster. Not a command of Consul,
 * which needs a dozen commands for this.
 */
export const secureInit: CliCommand = {
  usage: '[options]',
  help: 'Writes two security files for a new cluster into the current folder: one for its servers and one for its clients. An agent that names its file in security_file runs with gossip encryption, TLS between agents and access control from its first start.',
  flags: valueFlags({
    days: 'Days for which the certificate authority of the agents is valid. Default 3650.',
    domain: 'DNS domain of the cluster. Default consul.',
  }),
  async run({ host, flags, positionals, say }) {
    refuseMore(positionals, 0);
    const { createClientFile, createServerFile, textOf } = await import('./security-files.js');
    const terms = { domain: readDomain(flags), nowMs: host.wallMs(), days: readDays(flags, 3650) };
    const server = await createServerFile(terms, host.rng);
    const client = await createClientFile(server, terms);
    await writeNewFiles(host, [
      { path: SERVER_FILE, content: textOf(server), isSecret: true },
      { path: CLIENT_FILE, content: textOf(client), isSecret: true },
    ]);
    say(`==> Saved ${SERVER_FILE}: for servers only; it holds the key of the cluster's authority`);
    say(`==> Saved ${CLIENT_FILE}: for client agents`);
    say(
      `Name the file of each agent in its configuration, for example: security_file = "/etc/konsul/${SERVER_FILE}"`,
    );
    say('The first token, which may do everything, and which the file of the servers holds:');
    say(`    export CONSUL_HTTP_TOKEN=${server.management_token}`);
    return 0;
  },
};
