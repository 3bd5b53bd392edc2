import { isIP } from 'node:net';
import {
  booleanFlags,
  type FlagValues,
  listFlags,
  valueFlags,
} from '@konsul/runtime/command-line/internal';
import type { AgentIdentity, AgentRole } from '../../../certificates/agent-certificates.js';
import { readCertificate } from '../../../certificates/read-certificate.js';
import { DATACENTER_NAME, DATACENTER_NAME_WORDS } from '../../../config/datacenter-name.js';
import { type PemBlocks, readPem } from '../../../config/pem-text.js';
import { AgentError } from '../../../errors.js';
import { refuseMore } from '../../attempt.js';
import type { CliCommand, CliHost } from '../../command.js';
import { isDnsName, readDays, readDomain } from './days.js';
import { isFile, writeNewFiles } from './new-file.js';

const ROLES: readonly AgentRole[] = ['server', 'client', 'cli'];
const NUMBER_MAX = 10_000;
// glossary-ignore: Consul prints the same warning.
const WARNING = `==> WARNING: Server Certificates grants authority to become a
    server and access all state in the cluster including root keys
    and all ACL tokens. Do not distribute them to production hosts
    that are not server nodes. Store them as securely as CA keys.`;

/** `tls cert create`. Source: Consul's command of that name. */
export const tlsCertCreate: CliCommand = {
  usage: '-server|-client|-cli [options]',
  help: 'Makes a certificate for an agent or for a caller of agents, signed by the CA of `tls ca create`.',
  flags: [
    ...booleanFlags({
      server: 'For a server.',
      client: 'For a client agent.',
      cli: 'For the command line.',
    }),
    ...valueFlags({
      ca: 'Certificate of the CA. Default consul-agent-ca.pem.',
      key: 'Key of the CA. Default consul-agent-ca-key.pem.',
      days: 'Days for which the certificate is valid. Default 365.',
      dc: 'Datacenter. Default dc1.',
      domain: 'DNS domain of the cluster. Default consul.',
      node: 'Node name of the server, for callers that address this particular server.',
    }),
    ...listFlags({
      'additional-dnsname': 'An additional DNS name that the certificate is valid for.',
      'additional-ipaddress': 'An additional IP address that the certificate is valid for.',
    }),
  ],
  async run({ host, flags, positionals, say }) {
    refuseMore(positionals, 0);
    const identity = readIdentity(flags);
    const days = readDays(flags, 365);
    const { domain, role, datacenter } = identity;
    const ca = flags.text('ca') ?? `${domain}-agent-ca.pem`;
    const key = flags.text('key') ?? `${domain}-agent-ca-key.pem`;
    const signer = {
      certificatePem: await readFirst(host, 'certificates', ca),
      privateKeyPem: await readFirst(host, 'keys', key),
    };
    const { createAgentCertificate } = await import('../../../certificates/agent-certificates.js');
    const life = { nowMs: host.wallMs(), days };
    const made = await createAgentCertificate(identity, signer, life).catch((error: unknown) => {
      const reason = error instanceof Error ? error.message : String(error);
      throw new AgentError('INVALID_USAGE', `${ca} and ${key} cannot sign: ${reason}`);
    });
    const name = await freeName(host, `${datacenter}-${role}-${domain}`);
    if (role === 'server') say(WARNING);
    say(`==> Using ${ca} and ${key}`);
    const { notAfterMs } = readCertificate(signer.certificatePem);
    if (readCertificate(made.certificatePem).notAfterMs === notAfterMs) {
      say(`==> The certificate expires with its CA, on ${new Date(notAfterMs).toISOString()}`);
    }
    const files = [
      { path: `${name}.pem`, content: made.certificatePem, isSecret: false },
      { path: `${name}-key.pem`, content: made.privateKeyPem, isSecret: true },
    ];
    await writeNewFiles(host, files);
    for (const { path } of files) say(`==> Saved ${path}`);
    return 0;
  },
};

function readIdentity(flags: FlagValues): AgentIdentity {
  const [role, ...more] = ROLES.filter((one) => flags.isOn(one));
  if (role === undefined || more.length > 0) {
    throw new AgentError('INVALID_USAGE', 'Please provide either -server, -client, or -cli');
  }
  const nodeName = flags.text('node');
  if (nodeName !== undefined && role !== 'server') {
    throw new AgentError('INVALID_USAGE', '-node requires -server');
  }
  const datacenter = (flags.text('dc') ?? 'dc1').trim();
  if (!DATACENTER_NAME.test(datacenter)) {
    const detail = `-dc must be ${DATACENTER_NAME_WORDS}, got ${JSON.stringify(datacenter)}`;
    throw new AgentError('INVALID_USAGE', detail);
  }
  const dnsNames = readList(flags, 'additional-dnsname', isDnsName);
  const ips = readList(flags, 'additional-ipaddress', (text) => isIP(text) !== 0);
  const identity = { role, datacenter, domain: readDomain(flags), dnsNames, ips };
  return nodeName === undefined ? identity : { ...identity, nodeName };
}

function readList(
  flags: FlagValues,
  name: string,
  isUsable: (text: string) => boolean,
): readonly string[] {
  const texts = flags
    .list(name)
    .map((text) => text.trim())
    .filter((text) => text !== '');
  const unusable = texts.find((text) => !isUsable(text));
  if (unusable === undefined) return texts;
  const what = name === 'additional-dnsname' ? 'a DNS name' : 'an IP address';
  throw new AgentError(
    'INVALID_USAGE',
    `-${name} must be ${what}, got ${JSON.stringify(unusable)}`,
  );
}

/** The first certificate or key of a file. */
async function readFirst(host: CliHost, kind: keyof PemBlocks, path: string): Promise<string> {
  const what = kind === 'keys' ? 'CA key' : 'CA';
  try {
    const [first] = readPem(await host.readFile(path))[kind];
    if (first !== undefined) return first;
    throw new Error(`${path} holds no ${kind === 'keys' ? 'private key' : 'certificate'}`);
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    const place = reason.includes(path) ? '' : `${path}: `;
    throw new AgentError('INVALID_USAGE', `Error reading ${what}: ${place}${reason}`);
  }
}

/**
 * Returns the first file name `<prefix>-<number>` for which neither a certificate file nor a key
 * file exists.
 */
async function freeName(host: CliHost, prefix: string): Promise<string> {
  for (let number = 0; number <= NUMBER_MAX; number += 1) {
    const name = `${prefix}-${number}`;
    const isTaken = (await isFile(host, `${name}.pem`)) || (await isFile(host, `${name}-key.pem`));
    if (!isTaken) return name;
  }
  throw new AgentError(
    'INVALID_USAGE',
    `all names up to ${prefix}-${NUMBER_MAX}.pem are taken; move some files away, or run the command in another directory`,
  );
}
