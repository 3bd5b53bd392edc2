import { booleanFlags, listFlags, valueFlags } from '@konsul/runtime/command-line/internal';
import { refuseMore } from '../../attempt.js';
import type { CliCommand } from '../../command.js';
import { readDays, readDomain } from './days.js';
import { writeNewFiles } from './new-file.js';

/** `tls ca create`. Source: Consul's command of that name. */
export const tlsCaCreate: CliCommand = {
  usage: '[options]',
  help: 'Makes a certificate authority (CA) for the TLS of agents, in two files of the current directory.',
  flags: [
    ...valueFlags({
      'cluster-id': 'Id of the cluster, if it is known.',
      'common-name': 'Common name of the CA. Default "Consul Agent CA" and a number.',
      days: 'Days for which the certificate is valid. Default 1825.',
      domain: 'DNS domain of the cluster. Default consul.',
    }),
    ...booleanFlags({
      'name-constraint': 'Let it sign certificates for the domain and localhost only.',
    }),
    ...listFlags({
      'additional-name-constraint': 'A further domain that it may sign for, with -name-constraint.',
    }),
  ],
  async run({ host, flags, positionals, say }) {
    refuseMore(positionals, 0);
    const { createAgentAuthority } = await import('../../../certificates/agent-certificates.js');
    const domain = readDomain(flags);
    const further = flags.list('additional-name-constraint').map((name) => name.trim());
    const clusterId = flags.text('cluster-id');
    const days = readDays(flags, 1825);
    const { certificatePem, privateKeyPem } = await createAgentAuthority({
      commonName: flags.text('common-name') ?? `Consul Agent CA ${host.wallMs()}`,
      domain,
      nowMs: host.wallMs(),
      days,
      permittedDomains: flags.isOn('name-constraint') ? [...further, domain, 'localhost'] : [],
      ...(clusterId === undefined ? {} : { clusterId }),
    });
    const files = [
      { path: `${domain}-agent-ca.pem`, content: certificatePem, isSecret: false },
      { path: `${domain}-agent-ca-key.pem`, content: privateKeyPem, isSecret: true },
    ];
    await writeNewFiles(host, files);
    for (const { path } of files) say(`==> Saved ${path}`);
    return 0;
  },
};
