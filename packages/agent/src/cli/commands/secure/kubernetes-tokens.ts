import { createHash } from 'node:crypto';
import type * as api from '@konsul/client/api';
import { AgentError } from '../../../errors.js';
import type { CommandClient } from '../../http-client.js';
import type { KubernetesSecrets } from './kubernetes-secrets.js';

type Policy = api.AclPolicyDefinition & { readonly ID: string };

/** The rights of a part of the chart, and the file in which its pods expect their token. */
interface Part {
  readonly grants?: api.AclTokenDefinition;
  /**
   * The id is the same in every datacenter. The token therefore keeps its rights when its
   * datacenter joins a federation, and gets the policies of the primary in place of its own.
   */
  readonly policy?: Policy;
  /**
   * Whether the token is global in a federation, because it reads other datacenters. Until then it
   * is local, since a datacenter that joins gives up its global tokens.
   */
  readonly readsAbroad?: boolean;
  readonly file?: { readonly name: string; readonly textOf: (secret: string) => string };
}

/** The parts that need a token, by the name in `-token-for`. */
export const PARTS: Readonly<Record<string, Part>> = {
  dns: {
    grants: { TemplatedPolicies: [{ TemplateName: 'builtin/dns' }] },
    readsAbroad: true,
    file: { name: 'dns.hcl', textOf: (secret) => `acl { tokens { dns = "${secret}" } }\n` },
  },
  gateway: { grants: { ServiceIdentities: [{ ServiceName: 'mesh-gateway' }] } },
  metrics: {
    policy: {
      ID: '6b6f6e73-756c-4b38-8000-000000000001',
      Name: 'kubernetes-metrics',
      Rules: 'agent_prefix "" { policy = "read" }\n',
    },
  },
  sync: {
    policy: {
      ID: '6b6f6e73-756c-4b38-8000-000000000002',
      Name: 'kubernetes-sync',
      Rules: 'node "k8s-sync" { policy = "write" }\nservice_prefix "" { policy = "write" }\n',
    },
  },
};

const TOKEN_FILE = { name: 'token', textOf: (secret: string): string => secret };
const TIMEOUT_MS = 15_000;

/** The two sides of the setup, and the token that may manage access control. */
export interface Setup {
  readonly client: CommandClient;
  readonly secrets: KubernetesSecrets;
  readonly token: string;
}

/**
 * Makes sure that the Secret of a part holds a token that the servers accept. A deleted token is
 * replaced and never restored, because it may have leaked. The Secret is written last, so that pods
 * which wait for it start with a valid token.
 */
export async function ensureToken({ client, secrets, token }: Setup, name: string): Promise<void> {
  const { grants, policy, readsAbroad, file = TOKEN_FILE } = PARTS[name] ?? {};
  const timeoutMs = TIMEOUT_MS;
  const Local = !(readsAbroad === true && (await isFederated(client, token)));
  const text = (await secrets.read(`${name}-token`))?.[file.name] ?? '';
  const stored = (/"([^"]+)"/.exec(text)?.[1] ?? text).trim();
  if (stored !== '') {
    const options = { token: stored, accepts: [403], timeoutMs };
    const self = await client.request('GET /v1/acl/token/self', options);
    const hasRights = (found: api.AclToken): boolean =>
      (Local || !found.Local) &&
      (policy === undefined || [found.Policies, found.Roles].some((links) => links?.length));
    if (self.status === 200 && hasRights(self.json())) return;
  }
  if (policy !== undefined) await ensurePolicy({ client, token }, policy);
  const body = {
    Description: `Secret ${secrets.fullName(`${name}-token`)} in Kubernetes`,
    Local,
    ...(policy === undefined ? grants : { Policies: [{ ID: policy.ID }] }),
  };
  const { SecretID } = await client.call('PUT /v1/acl/token', { body, token, timeoutMs });
  await secrets.put(`${name}-token`, { [file.name]: file.textOf(SecretID) });
}

/**
 * Lets the sync's token write another node than `k8s-sync`. The token keeps its secret, because the
 * sync may already run with it. Each node has its own policy, since clusters can share the servers.
 */
export async function ensureSyncNode(setup: Setup, node: string): Promise<void> {
  const { client, secrets, token } = setup;
  const timeoutMs = TIMEOUT_MS;
  const hash = createHash('sha256').update(node).digest('hex').slice(0, 12);
  const policy = {
    ID: `6b6f6e73-756c-4b38-8001-${hash}`,
    Name: `kubernetes-sync-node-${hash}`,
    Rules: `node ${JSON.stringify(node)} { policy = "write" }\n`,
  };
  const stored = (await secrets.read('sync-token'))?.[TOKEN_FILE.name]?.trim() ?? '';
  const self = await client.call('GET /v1/acl/token/self', { token: stored, timeoutMs });
  if (self.Policies?.some(({ ID }) => ID === policy.ID)) return;
  await ensurePolicy(setup, policy);
  const body = { ...self, Policies: [...(self.Policies ?? []), { ID: policy.ID }] };
  const params = { accessor: self.AccessorID };
  await client.call('PUT /v1/acl/token/*accessor', { params, body, token, timeoutMs });
}

/** Leaves an existing policy alone: an operator may have narrowed it. */
async function ensurePolicy(
  { client, token }: Omit<Setup, 'secrets'>,
  body: Policy,
): Promise<void> {
  const options = { token, timeoutMs: TIMEOUT_MS };
  const policies = await client.call('GET /v1/acl/policies', options);
  if (policies.some(({ ID }) => ID === body.ID)) return;
  await client.call('PUT /v1/acl/import/policy', { body, ...options });
}

/** A refusal counts as no, so that valid tokens need no first token, which may have been deleted. */
async function isFederated(client: CommandClient, token: string): Promise<boolean> {
  const options = { token, accepts: [403], timeoutMs: TIMEOUT_MS };
  const answer = await client.request('GET /v1/operator/federation', options);
  return answer.status === 200 && answer.json().Role !== 'none';
}

/** Creates the auth method `kubernetes`, or gives it the current token of the reviewing account. */
export async function ensureAuthMethod(setup: Setup, host: string): Promise<void> {
  const { client, secrets } = setup;
  const { token: jwt, 'ca.crt': authority } = (await secrets.read('logins')) ?? {};
  if (!jwt || !authority) {
    const detail = `The Secret ${secrets.fullName('logins')} has no token of a service account yet`;
    throw new AgentError('UNEXPECTED_RESPONSE', detail);
  }
  const options = { params: { name: 'kubernetes' }, token: setup.token, timeoutMs: TIMEOUT_MS };
  const found = await client.request('GET /v1/acl/auth-method/*name', {
    ...options,
    accepts: [404],
  });
  const Config = { Host: host, CACert: authority, ServiceAccountJWT: jwt };
  if (found.status === 200) {
    const body = { ...found.json(), Config };
    await client.call('PUT /v1/acl/auth-method/*name', { ...options, body });
  } else {
    const body = { Name: 'kubernetes', Type: 'kubernetes', Config };
    await client.call('PUT /v1/acl/auth-method', { ...options, body });
  }
}
