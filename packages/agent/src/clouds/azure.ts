import type { JoinParameters } from '../config/join-query.js';
import { baseUrl, type CloudCall, type CloudClient } from './cloud-client.js';

/** A network interface or a virtual machine. */
interface Resource {
  readonly id?: string;
  readonly tags?: Readonly<Record<string, string>> | null;
  readonly properties?: {
    readonly virtualMachine?: { readonly id?: string };
    readonly virtualMachineScaleSet?: { readonly id?: string };
    readonly ipConfigurations?: readonly {
      readonly properties?: { readonly privateIPAddress?: string };
    }[];
  };
}

interface Page {
  readonly value?: readonly Resource[];
  readonly nextLink?: string | null;
}

/** Lists the wanted resources at a path below the subscription, from all pages. */
type List = (path: string, isWanted: (resource: Resource) => boolean) => Promise<Resource[]>;

const INTERFACES = 'providers/Microsoft.Network/networkInterfaces?api-version=2024-05-01';
const MACHINES = 'providers/Microsoft.Compute/virtualMachines?api-version=2024-07-01';

/** Finds the private addresses of the network interfaces that have a tag, or of a scale set. */
export async function findOnAzure(
  given: JoinParameters,
  client: CloudClient,
): Promise<readonly string[]> {
  const { tag_name: name = '', tag_value: value, resource_group: group, vm_scale_set: set } = given;
  const list = await openSubscription(given, client);
  // Azure ignores letter case in the name of a tag, but not in its value.
  const hasTag = ({ tags }: Resource): boolean =>
    Object.entries(tags ?? {}).some(
      ([key, text]) => key.toLowerCase() === name.toLowerCase() && text === value,
    );
  const interfaces =
    group && set ? await ofScaleSet(list, group, set) : await list(INTERFACES, hasTag);
  return interfaces
    .flatMap(({ properties }) => properties?.ipConfigurations ?? [])
    .flatMap(({ properties }) => properties?.privateIPAddress ?? []);
}

/**
 * The interfaces of a scale set. A set in Uniform mode lists them itself. One in Flexible mode lists
 * none or refuses, since its machines and interfaces are ordinary resources of the group.
 */
async function ofScaleSet(list: List, group: string, set: string): Promise<Resource[]> {
  const base = `resourceGroups/${encodeURIComponent(group)}`;
  const own = `providers/Microsoft.Compute/virtualMachineScaleSets/${encodeURIComponent(set)}`;
  const uniform = list(`${base}/${own}/networkInterfaces?api-version=2018-10-01`, () => true);
  if ((await uniform.catch(() => [])).length > 0) return await uniform;
  // Azure ignores letter case in ids, and spells one id differently in different answers.
  const ending = `/virtualMachineScaleSets/${set}`.toLowerCase();
  const machines = await list(
    `${base}/${MACHINES}`,
    ({ properties }) =>
      properties?.virtualMachineScaleSet?.id?.toLowerCase().endsWith(ending) === true,
  );
  if (machines.length === 0) return await uniform;
  const ids = new Set(machines.map(({ id = '' }) => id.toLowerCase()));
  return await list(`${base}/${INTERFACES}`, ({ properties }) =>
    ids.has(properties?.virtualMachine?.id?.toLowerCase() ?? 'none'),
  );
}

async function openSubscription(given: JoinParameters, client: CloudClient): Promise<List> {
  const api = baseUrl(given['endpoint'] ?? 'management.azure.com');
  const headers = await client.authorization(await tokenCall(given, client, api));
  const subscription =
    given['subscription_id'] ??
    variable(client, 'SUBSCRIPTION_ID') ??
    (await client.text(
      metadataCall(client, 'instance/compute/subscriptionId?api-version=2021-02-01&format=text'),
    ));
  return async (path, isWanted) => {
    const found: Resource[] = [];
    let url: Page['nextLink'] = `${api}/subscriptions/${encodeURIComponent(subscription)}/${path}`;
    while (url) {
      if (new URL(url).origin !== new URL(api).origin) {
        throw new Error(`the next page is at ${new URL(url).origin}, which must not get the token`);
      }
      const page: Page = await client.json<Page>({ url, headers });
      found.push(...(page.value ?? []).filter(isWanted));
      url = page.nextLink;
    }
    return found;
  };
}

/**
 * Builds the request for an access token. It authenticates by the first that is available: a client
 * secret, the workload identity of a pod, or the machine's managed identity.
 */
async function tokenCall(
  given: JoinParameters,
  client: CloudClient,
  api: string,
): Promise<CloudCall> {
  const tenant = given['tenant_id'] ?? variable(client, 'TENANT_ID');
  const id = given['client_id'] ?? variable(client, 'CLIENT_ID');
  const proof = await proofOf(given, client);
  if (proof === undefined) {
    const query = new URLSearchParams({ 'api-version': '2018-02-01', resource: `${api}/` });
    if (id !== undefined) query.set('client_id', id);
    return metadataCall(client, `identity/oauth2/token?${query}`);
  }
  if (tenant === undefined || id === undefined)
    throw new Error('tenant_id and client_id are needed, too');
  const login = baseUrl(client.env['AZURE_AUTHORITY_HOST'] || 'login.microsoftonline.com');
  const form = {
    grant_type: 'client_credentials',
    client_id: id,
    scope: `${api}/.default`,
    ...proof,
  };
  return {
    url: `${login}/${encodeURIComponent(tenant)}/oauth2/v2.0/token`,
    body: new URLSearchParams(form),
  };
}

async function proofOf(
  given: JoinParameters,
  client: CloudClient,
): Promise<Record<string, string> | undefined> {
  const secret = given['secret_access_key'] ?? variable(client, 'CLIENT_SECRET');
  if (secret !== undefined) return { client_secret: client.secret(secret) };
  const path = client.env['AZURE_FEDERATED_TOKEN_FILE'];
  if (!path) return undefined;
  return {
    client_assertion_type: 'urn:ietf:params:oauth:client-assertion-type:jwt-bearer',
    client_assertion: client.secret(await client.file(path)),
  };
}

/**
 * Reads an environment variable with Consul's prefix `ARM_`, or else with the prefix `AZURE_` of
 * Azure's own tools.
 */
function variable({ env }: CloudClient, name: string): string | undefined {
  return env[`ARM_${name}`] || env[`AZURE_${name}`] || undefined;
}

function metadataCall({ env }: CloudClient, path: string): CloudCall {
  const base = baseUrl(env['AZURE_POD_IDENTITY_AUTHORITY_HOST'] || '169.254.169.254', 'http');
  return { url: `${base}/metadata/${path}`, headers: { Metadata: 'true' }, isMetadata: true };
}
