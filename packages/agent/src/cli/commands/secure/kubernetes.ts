import { booleanFlags, listFlags, valueFlags } from '@konsul/runtime/command-line/internal';
import { isForbidden, KubernetesApi } from '../../../clouds/kubernetes-api.js';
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
import { ensureAuthMethod, ensureSyncNode, ensureToken, PARTS } from './kubernetes-tokens.js';
import { usedClaims } from './kubernetes-volumes.js';
import { createClientFile, createServerFile, textOf } from './security-files.js';

const RETRY_MS = 1000;
const ATTEMPT_COUNT_MAX = 600;
const SERVER_KEY = 'konsul-server-security.json';
const CLIENT_KEY = 'konsul-client-security.json';

/** `secure kubernetes`: the setup job of the Helm chart. */
export const secureKubernetes: CliCommand = {
  usage: '[options]',
  help: 'Creates the Secrets that the Helm chart needs, in the namespace of the pod or of the kubeconfig: first the security files, and once the servers have a leader, the tokens. It keeps security files and valid tokens that exist, so it can be repeated. It makes no new security files beside volumes that servers may have used. It waits about ten minutes for Kubernetes and for the servers.',
  flags: [
    ...clientFlags.filter(({ name }) => ['http-addr', 'tls-server-name', 'token'].includes(name)),
    ...valueFlags({
      days: 'Days for which a new CA of the agents is valid. Default 3650.',
      domain: 'DNS domain of the cluster. Default consul.',
      kubeconfig:
        'File with the address and credentials of Kubernetes. Default: KUBECONFIG, ~/.kube/config, or the service account of the pod.',
      'logins-at':
        'Address at which the servers reach Kubernetes. Creates the auth method "kubernetes", with the service account of the Secret NAME-logins.',
      name: 'Name of the installation, with which the names of its Secrets begin. Default konsul.',
      'sync-node': 'Node of the catalog that the token of the sync may write, besides k8s-sync.',
    }),
    ...booleanFlags({
      'external-servers':
        'The servers run elsewhere, so make no security files. Needs the Secret NAME-client-security, and -token or the Secret NAME-first-token.',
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
    const syncNode = flags.text('sync-node')?.trim();
    if (syncNode && !parts.includes('sync')) {
      throw new AgentError('INVALID_USAGE', '-sync-node needs -token-for=sync');
    }
    const { signal } = new AbortController();
    const api = new KubernetesApi(ownMachine(host.env), flags.text('kubeconfig'), signal);
    const namespace = await api.namespace();
    const secrets = new KubernetesSecrets(api, flags.text('name') ?? 'konsul', say);
    const names = ['server-security', 'client-security', 'ca', 'first-token'];
    for (const name of [...names, ...parts.map((part) => `${part}-token`)]) {
      await patiently(context, () => secrets.protect(name));
    }
    const { file, token } = await patiently(context, () =>
      flags.isOn('external-servers')
        ? readExternalAccess(context, secrets)
        : ensureSecurityFiles(context, { api, secrets }),
    );
    const client = new CommandClient(flags, {
      ...host,
      http: (request) => host.http({ ...request, tls: { ...request.tls, caPem: rootsOf(file) } }),
    });
    const setup = { client, secrets, token: flags.text('token') ?? token ?? '' };
    const manage = (step: () => Promise<void>): Promise<void> =>
      patiently(context, () =>
        step().catch((error: unknown) => {
          throw withTokenAdvice(error, context, secrets);
        }),
      );
    for (const part of parts) await manage(() => ensureToken(setup, part));
    if (syncNode) await manage(() => ensureSyncNode(setup, syncNode));
    const kubernetes = flags.text('logins-at');
    if (kubernetes !== undefined) {
      await manage(() => ensureAuthMethod(setup, kubernetes));
      say('==> Wrote the auth method kubernetes');
    }
    say(`The Secrets in the namespace ${namespace} are complete`);
    return 0;
  },
};

/** A security file with the servers' authority, and a token that may manage access control. */
interface Access {
  readonly file: SecurityFile;
  readonly token: string | undefined;
}

/** Creates the security files that are missing. */
async function ensureSecurityFiles(
  context: CommandContext,
  { api, secrets }: { readonly api: KubernetesApi; readonly secrets: KubernetesSecrets },
): Promise<Access> {
  const { flags, host } = context;
  const terms = { domain: readDomain(flags), nowMs: host.wallMs(), days: readDays(flags, 3650) };
  const hasClientFile = (await secrets.read('client-security')) !== undefined;
  let files = await secrets.read('server-security');
  const name = `The Secret ${secrets.fullName('server-security')}`;
  if (files === undefined) {
    if (hasClientFile) {
      const advice = `restore it, or delete ${secrets.fullName('client-security')} for a new cluster`;
      throw new AgentError('INVALID_USAGE', `${name} is missing; ${advice}`);
    }
    await refuseUsedVolumes(context, api, name);
    files = { [SERVER_KEY]: textOf(await createServerFile(terms, host.rng)) };
    await secrets.create('server-security', files);
  }
  const file = securityFileIn(files, SERVER_KEY, name);
  if (file.role !== 'server') {
    throw new AgentError('INVALID_USAGE', `${name} holds the file for client agents`);
  }
  if (!hasClientFile) {
    const client = textOf(await createClientFile(file, terms));
    await secrets.create('client-security', { [CLIENT_KEY]: client });
  }
  await secrets.put('ca', { 'ca.pem': rootsOf(file) });
  if (file.management_token !== undefined) {
    await secrets.put('first-token', { token: file.management_token });
  }
  return { file, token: file.management_token };
}

async function refuseUsedVolumes(
  { flags, host, say }: CommandContext,
  api: KubernetesApi,
  secret: string,
): Promise<void> {
  const installation = flags.text('name') ?? 'konsul';
  const claims = await usedClaims(api, installation, host.wallMs()).catch((error: unknown) => {
    // An operator's own role may lack these rights.
    if (!isForbidden(error)) throw error;
    say(`Warning: the setup cannot look for volumes of earlier servers: ${error.detail}`);
    return [];
  });
  if (claims.length === 0) return;
  const cause = `the volumes of ${claims.join(', ')} may hold data, which a new CA and new keys would not fit`;
  const advice = `Restore the Secret. For a new, empty cluster, delete the StatefulSet ${installation}-server and these claims, and install again`;
  throw new AgentError('INVALID_USAGE', `${secret} is missing, but ${cause}. ${advice}`);
}

async function readExternalAccess(
  { flags }: CommandContext,
  secrets: KubernetesSecrets,
): Promise<Access> {
  const name = `The Secret ${secrets.fullName('client-security')}`;
  const files = await secrets.read('client-security');
  if (files === undefined) {
    const advice = `create it from the ${CLIENT_KEY} of the external servers`;
    throw new AgentError('INVALID_USAGE', `${name} is missing; ${advice}`);
  }
  const file = securityFileIn(files, CLIENT_KEY, name);
  if (file.role !== 'client') {
    throw new AgentError('INVALID_USAGE', `${name} holds the file for servers`);
  }
  await secrets.put('ca', { 'ca.pem': rootsOf(file) });
  const token = flags.text('token') ?? (await secrets.read('first-token'))?.['token']?.trim();
  if (token) return { file, token };
  const advice = 'create it with the key "token", and a token that has acl:write';
  const detail = `The Secret ${secrets.fullName('first-token')} has no token; ${advice}`;
  throw new AgentError('INVALID_USAGE', detail);
}

function securityFileIn(
  files: Readonly<Record<string, string>>,
  key: string,
  secret: string,
): SecurityFile {
  const text = files[key];
  if (text === undefined) throw new AgentError('INVALID_USAGE', `${secret} has no key ${key}`);
  return inspectSecurityFile(key, { readText: () => text }).file;
}

function rootsOf({ roots }: SecurityFile): string {
  return roots.map((pem) => `${pem.trim()}\n`).join('');
}

/**
 * Adds the fix to the error for a token that the servers do not know. The step is still repeated,
 * since servers that restart with a new security file create its token.
 */
function withTokenAdvice(
  error: unknown,
  { flags }: CommandContext,
  secrets: KubernetesSecrets,
): unknown {
  if (!(error instanceof AgentError) || !error.detail.includes('403 (ACL not found)')) return error;
  const place = flags.isOn('external-servers')
    ? `the key "token" of the Secret ${secrets.fullName('first-token')}`
    : `management_token in the Secret ${secrets.fullName('server-security')}`;
  const fix =
    flags.text('token') === undefined
      ? `write a valid management token to ${place}`
      : 'give -token a valid management token';
  const detail = `${error.detail}. If the bootstrap token was deleted, ${fix}, and run the setup again`;
  return new AgentError(error.code, detail, { cause: error });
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
