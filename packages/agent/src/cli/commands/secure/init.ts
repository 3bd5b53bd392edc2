import { booleanFlags, listFlags, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { refuseMore } from '../../attempt.js';
import type { CliCommand } from '../../command.js';
import { readDays, readDomain } from '../tls/days.js';
import { writeNewFiles } from '../tls/new-file.js';

const SERVER_FILE = 'konsul-server-security.json';
const CLIENT_FILE = 'konsul-client-security.json';
const DATACENTER_FLAGS = ['datacenter', 'services', 'primary', 'no-dns'];

/**
 * `secure init`: makes all certificates and keys for a secure cluster. Not a command of Consul,
 * which needs a dozen commands for this.
 */
export const secureInit: CliCommand = {
  usage: '[options]',
  help: "Writes security files into the current directory. An agent that names its file in security_file runs with gossip encryption, TLS between agents and access control from its first start. Each datacenter gets a file for its servers and one for its clients, with keys of its own and a CA that can sign only its names. The root's key is in konsul-root.json, which is made if it is missing, and which no agent needs. With -shared, two files serve any number of datacenters, which then share all keys. No file is ever overwritten.",
  flags: [
    ...listFlags({
      datacenter:
        'Datacenters to write files for, separated by commas. May be repeated. Default dc1.',
      services:
        'Services that every machine may register on its own node, separated by commas. May be repeated; empty for none. Default: those in the server file of -primary, or none.',
    }),
    ...valueFlags({
      primary:
        'Makes the datacenters members of the federation of this one, whose tokens they share. Name it in -datacenter, too, or keep its server file in the current directory. Without this flag, the datacenters share no secret.',
      days: 'Days for which the CA of the agents is valid. Default 1095, and 3650 with -shared.',
      domain: 'DNS domain of the cluster. Default: that of konsul-root.json, or consul.',
    }),
    ...booleanFlags({
      'no-dns': 'Makes no token for DNS, which then finds no name.',
      shared:
        "Writes two files for any number of datacenters. They protect less: the token of every client agent can change any node. Use them to secure a running datacenter, or for the Helm chart's external servers.",
    }),
  ],
  async run(context) {
    const { host, flags, positionals, say } = context;
    refuseMore(positionals, 0);
    if (!flags.isOn('shared')) {
      return await (await import('./init-datacenters.js')).initDatacenters(context);
    }
    const stray = DATACENTER_FLAGS.find((name) => flags.all().has(name));
    if (stray !== undefined) throw new AgentError('INVALID_USAGE', `-shared excludes -${stray}`);
    const { createClientFile, createServerFile, textOf } = await import('./security-files.js');
    const terms = { domain: readDomain(flags), nowMs: host.wallMs(), days: readDays(flags, 3650) };
    const server = await createServerFile(terms, host.rng);
    const client = await createClientFile(server, terms);
    await writeNewFiles(host, [
      { path: SERVER_FILE, content: textOf(server), isSecret: true },
      { path: CLIENT_FILE, content: textOf(client), isSecret: true },
    ]);
    say(`==> Saved ${SERVER_FILE}: for servers only; it holds the key of the cluster's CA`);
    say(`==> Saved ${CLIENT_FILE}: for client agents`);
    say(
      `Name the file of each agent in its configuration, for example: security_file = "/etc/konsul/${SERVER_FILE}"`,
    );
    say('The bootstrap token, which has all permissions, and is stored in the server file:');
    say(`    export CONSUL_HTTP_TOKEN=${server.management_token}`);
    return 0;
  },
};
