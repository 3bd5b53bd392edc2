import { createPrivateKey, type KeyObject } from 'node:crypto';
import { compileWholePattern } from '@konsul/runtime/core/internal';
import type { JoinParameters } from '../config/join-query.js';
import { baseUrl, type CloudCall, type CloudClient, jsonOf } from './cloud-client.js';

/** The key file of a service account, or the file that `gcloud auth application-default login` writes. */
interface Credentials {
  readonly type?: string;
  readonly project_id?: string;
  readonly token_uri?: string;
  readonly client_email?: string;
  readonly private_key?: string;
  readonly client_id?: string;
  readonly client_secret?: string;
  readonly refresh_token?: string;
}

interface Instance {
  readonly status?: string;
  readonly tags?: { readonly items?: readonly string[] };
  readonly labels?: Readonly<Record<string, string>>;
  readonly networkInterfaces?: readonly { readonly networkIP?: string }[];
}

interface Page {
  /** The instances, grouped by scope, such as `zones/europe-west1-b`. */
  readonly items?: Readonly<Record<string, { readonly instances?: readonly Instance[] }>>;
  readonly nextPageToken?: string;
}

const SCOPE = 'https://www.googleapis.com/auth/compute.readonly';
/**
 * Only these fields are requested, because the full record of an instance, with its startup script,
 * takes kilobytes.
 */
const FIELDS =
  'nextPageToken,items/*/instances(status,tags/items,labels,networkInterfaces/networkIP)';

/** Finds the running instances of Compute Engine that have a network tag or a label. */
export async function findOnGce(
  given: JoinParameters,
  client: CloudClient,
): Promise<readonly string[]> {
  const {
    tag_value: tag,
    label_key: key,
    label_value: value,
    zone_pattern: pattern = '.*',
  } = given;
  const path = given['credentials_file'] ?? client.env['GOOGLE_APPLICATION_CREDENTIALS'];
  const file = path ? jsonOf<Credentials>(await client.file(path), path) : undefined;
  const headers = await client.authorization(
    file
      ? await tokenCall(file, client)
      : metadataCall(client, 'instance/service-accounts/default/token'),
  );
  const project =
    given['project_name'] ??
    file?.project_id ??
    (await client.text(metadataCall(client, 'project/project-id')));
  const api = baseUrl(given['endpoint'] ?? 'compute.googleapis.com');
  const list = `${api}/compute/v1/projects/${encodeURIComponent(project)}/aggregated/instances`;
  const zones = compileWholePattern(pattern);
  if (zones.type === 'failure') throw new Error(`zone_pattern: ${zones.message}`);
  const isWanted = ({ status, tags, labels }: Instance): boolean =>
    status === 'RUNNING' &&
    (!tag || tags?.items?.includes(tag) === true) &&
    (!key || labels?.[key] === value);
  // The API cannot filter by network tags, so the answer is filtered again.
  const filter = `(status = "RUNNING")${key ? ` (labels.${key} = ${JSON.stringify(value)})` : ''}`;
  const found: string[] = [];
  let page: Page = {};
  do {
    const query = new URLSearchParams({ fields: FIELDS, filter, returnPartialSuccess: 'true' });
    if (page.nextPageToken) query.set('pageToken', page.nextPageToken);
    page = await client.json<Page>({ url: `${list}?${query}`, headers });
    for (const [scope, { instances = [] }] of Object.entries(page.items ?? {})) {
      const wanted = zones.test(scope.replace(/^zones\//, '')) ? instances.filter(isWanted) : [];
      found.push(
        ...wanted.flatMap(({ networkInterfaces }) => networkInterfaces?.[0]?.networkIP ?? []),
      );
    }
  } while (page.nextPageToken);
  return found;
}

function metadataCall({ env }: CloudClient, path: string): CloudCall {
  const base = baseUrl(env['GCE_METADATA_HOST'] || '169.254.169.254', 'http');
  const headers = { 'Metadata-Flavor': 'Google' };
  return { url: `${base}/computeMetadata/v1/${path}`, headers, isMetadata: true };
}

/** The request that exchanges a credentials file for an access token. Source: RFC 7523 and RFC 6749, 6. */
async function tokenCall(file: Credentials, client: CloudClient): Promise<CloudCall> {
  const { type, token_uri: url = 'https://oauth2.googleapis.com/token' } = file;
  if (type === 'authorized_user') {
    const body = new URLSearchParams({
      ...{ grant_type: 'refresh_token', client_id: file.client_id ?? '' },
      client_secret: client.secret(file.client_secret ?? ''),
      refresh_token: client.secret(file.refresh_token ?? ''),
    });
    return { url, body };
  }
  if (type !== 'service_account') {
    throw new Error('the credentials file must have the type service_account or authorized_user');
  }
  const { SignJWT } = await import('jose');
  const assertion = await new SignJWT({ scope: SCOPE, iss: file.client_email ?? '', aud: url })
    .setProtectedHeader({ alg: 'RS256', typ: 'JWT' })
    .setIssuedAt()
    .setExpirationTime('10m')
    .sign(keyOf(file));
  const grant = 'urn:ietf:params:oauth:grant-type:jwt-bearer';
  return {
    url,
    body: new URLSearchParams({ grant_type: grant, assertion: client.secret(assertion) }),
  };
}

function keyOf({ private_key: pem = '' }: Credentials): KeyObject {
  try {
    return createPrivateKey(pem);
  } catch {
    throw new Error('the private_key of the credentials file cannot be read');
  }
}
