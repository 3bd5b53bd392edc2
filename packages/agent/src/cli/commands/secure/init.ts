import { randomUUID } from 'node:crypto';
import { randomKey, valueFlags } from '@konsul/runtime/command-line';
import type { SecurityFile } from '../../../config/security-file-fields.js';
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
    const { createAgentAuthority, createAgentCertificate } = await import(
      '../../../certificates/agent-certificates.js'
    );
    const domain = readDomain(flags);
    const life = { nowMs: host.wallMs(), days: readDays(flags, 3650) };
    const authority = await createAgentAuthority({
      ...life,
      domain,
      commonName: `Konsul Agent CA ${host.wallMs()}`,
      permittedDomains: [],
    });
    // This certificate names a placeholder datacenter. Client agents only use it to reach the
    // servers, which then issue a certificate for each client.
    const client = await createAgentCertificate(
      { role: 'client', datacenter: 'joining', domain },
      authority,
      life,
    );
    const shared: Pick<SecurityFile, 'format' | 'gossip_key' | 'roots' | 'bridges' | 'join_token'> =
      {
        format: 1,
        gossip_key: randomKey(host.rng),
        roots: [authority.certificatePem],
        bridges: [],
        join_token: randomUUID(),
      };
    const managementToken = randomUUID();
    const server: SecurityFile = {
      ...shared,
      role: 'server',
      certificate: authority.certificatePem,
      key: authority.privateKeyPem,
      management_token: managementToken,
    };
    const { certificatePem: certificate, privateKeyPem: key } = client;
    await writeNewFiles(host, [
      { path: SERVER_FILE, content: textOf(server), isSecret: true },
      {
        path: CLIENT_FILE,
        content: textOf({ ...shared, role: 'client', certificate, key }),
        isSecret: true,
      },
    ]);
    say(`==> Saved ${SERVER_FILE}: for servers only; it holds the key of the cluster's authority`);
    say(`==> Saved ${CLIENT_FILE}: for client agents`);
    say(
      `Name the file of each agent in its configuration, for example: security_file = "/etc/konsul/${SERVER_FILE}"`,
    );
    say('The first token, which may do everything, and which the file of the servers holds:');
    say(`    export CONSUL_HTTP_TOKEN=${managementToken}`);
    return 0;
  },
};

function textOf(file: SecurityFile): string {
  return `${JSON.stringify(file, undefined, 2)}\n`;
}
