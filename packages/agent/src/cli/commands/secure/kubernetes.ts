import { listFlags, valueFlags } from '@konsul/runtime/command-line';
import { KubernetesApi } from '../../../clouds/kubernetes-api.js';
import { ownMachine } from '../../../clouds/own-machine.js';
import { inspectSecurityFile } from '../../../config/security-file.js';
import type { SecurityFile } from '../../../config/security-file-fields.js';
import { AgentError } from '../../../errors.js';
import { refuseMore } from '../../attempt.js';
import { clientFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { CommandClient } from '../../http-client.js';
import { readDays, readDomain } from '../tls/days.js';
import { KubernetesSecrets } from './kubernetes-secrets.js';
import { ensureAuthMethod, ensureToken, PARTS } from './kubernetes-tokens.js';
import { createClientFile, createServerFile, textOf } from './security-files.js';

const RETRY_MS = 1000;
const ATTEMPT_COUNT_MAX = 600;

/** `secure kubernetes`: the setup job of the Helm chart. */
export const secureKubernetes: CliCommand = {
  usage: '[options]',
  help: 'Creates the Secrets that the Helm chart needs, in the namespace of the pod or of the kubeconfig: first the security files, and once the servers have a leader, the tokens. It keeps security files and valid tokens that exist, so it can be repeated. It waits about ten minutes for Kubernetes and for the servers.',
  flags: [
    ...clientFlags.filter(({ name }) => ['http-addr', 'tls-server-name', 'token'].includes(name)),
    ...valueFlags({
      days: 'Days for which a new certificate authority of the agents is valid. Default 3650.',
      domain: 'DNS domain of the cluster. Default consul.',
      kubeconfig:
        'File with the address and credentials of Kubernetes. Default: KUBECONFIG, ~/.kube/config, or the service account of the pod.',
      'logins-at':
        'Address at which the servers reach Kubernetes. Creates the auth method "kubernetes", with the service account of the Secret NAME-logins.',
      name: 'Name of the installation, with which the names of its Secrets begin. Default konsul.',
    }),
    ...listFlags({
      'token-for': `Part that gets a token in the Secret NAME-PART-token: ${Object.keys(PARTS).join(', ')}.`,
    }),
  ],
  async run(context) {
    const { flags, host, say } = context;
    refuseMore(context.positionals, 0);
    const parts = flags.list('token-for');
    const unknown = parts.find((part) => !Object.hasOwn(PARTS, part));
    if (unknown !== undefined) {
      const detail = `-token-for must be one of ${Object.keys(PARTS).join(', ')}, got "${unknown}"`;
      throw new AgentError('INVALID_USAGE', detail);
    }
    const { signal } = new AbortController();
    const api = new KubernetesApi(ownMachine(host.env), flags.text('kubeconfig'), signal);
    const namespace = await api.namespace();
    const secrets = new KubernetesSecrets(api, flags.text('name') ?? 'konsul', say);
    const file = await patiently(context, () => ensureSecurityFiles(context, secrets));
    const client = new CommandClient(flags, {
      ...host,
      http: (request) => host.http({ ...request, tls: { ...request.tls, caPem: rootsOf(file) } }),
    });
    const setup = { client, secrets, token: flags.text('token') ?? file.management_token ?? '' };
    for (const part of parts) await patiently(context, () => ensureToken(setup, part));
    const kubernetes = flags.text('logins-at');
    if (kubernetes !== undefined) {
      await patiently(context, () => ensureAuthMethod(setup, kubernetes));
      say('==> Wrote the auth method kubernetes');
    }
    say(`The Secrets in the namespace ${namespace} are complete`);
    return 0;
  },
};

/** Creates the security files that are missing. @returns that of the servers. */
async function ensureSecurityFiles(
  { flags, host }: CommandContext,
  secrets: KubernetesSecrets,
): Promise<SecurityFile> {
  const terms = { domain: readDomain(flags), nowMs: host.wallMs(), days: readDays(flags, 3650) };
  const [serverKey, clientKey] = ['konsul-server-security.json', 'konsul-client-security.json'];
  const hasClientFile = (await secrets.read('client-security')) !== undefined;
  let files = await secrets.read('server-security');
  const name = `The Secret ${secrets.fullName('server-security')}`;
  if (files === undefined) {
    if (hasClientFile) {
      const advice = `restore it, or delete ${secrets.fullName('client-security')} for a new cluster`;
      throw new AgentError('INVALID_USAGE', `${name} is missing; ${advice}`);
    }
    files = { [serverKey]: textOf(await createServerFile(terms, host.rng)) };
    await secrets.create('server-security', files);
  }
  const text = files[serverKey];
  if (text === undefined) throw new AgentError('INVALID_USAGE', `${name} has no key ${serverKey}`);
  const { file } = inspectSecurityFile(serverKey, { readText: () => text });
  if (file.role !== 'server') {
    throw new AgentError('INVALID_USAGE', `${name} holds the file for client agents`);
  }
  if (!hasClientFile) {
    const client = textOf(await createClientFile(file, terms));
    await secrets.create('client-security', { [clientKey]: client });
  }
  await secrets.put('ca', { 'ca.pem': rootsOf(file) });
  if (file.management_token !== undefined) {
    await secrets.put('first-token', { token: file.management_token });
  }
  return file;
}

function rootsOf({ roots }: SecurityFile): string {
  return roots.map((pem) => `${pem.trim()}\n`).join('');
}

/** Repeats a step while Kubernetes or the servers fail: both start together with this command. */
async function patiently<Result>(
  { host, say }: CommandContext,
  step: () => Promise<Result>,
): Promise<Result> {
  let reported = '';
  for (let count = 1; ; count += 1) {
    try {
      return await step();
    } catch (error) {
      if (!(error instanceof AgentError) || count === ATTEMPT_COUNT_MAX) throw error;
      if (error.code !== 'UNREACHABLE' && error.code !== 'UNEXPECTED_RESPONSE') throw error;
      if (error.detail !== reported) say(`Waiting: ${error.detail}`);
      reported = error.detail;
    }
    await host.pause(RETRY_MS);
  }
}
