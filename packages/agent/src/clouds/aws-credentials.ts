import { AwsV4Signer } from 'aws4fetch';
import type { JoinParameters } from '../config/join-query.js';
import { type AwsProfile, awsProfiles } from './aws-profiles.js';
import { baseUrl, type CloudClient, jsonOf } from './cloud-client.js';
import { xmlTexts } from './xml-texts.js';

/** The keys that sign requests to AWS. */
export interface AwsKeys {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
}

/** AWS keys in the format that the metadata services return. */
interface RoleKeys {
  readonly AccessKeyId?: string;
  readonly SecretAccessKey?: string;
  readonly Token?: string;
}

type Found = readonly (string | undefined)[];

const INSTANCE_METADATA = 'http://169.254.169.254';
const CONTAINER_METADATA = 'http://169.254.170.2';
/** The partitions of AWS that have a domain of their own, by the beginning of their regions' names. */
const DOMAINS = [
  ['cn-', 'amazonaws.com.cn'],
  ['eusc-', 'amazonaws.eu'],
  ['us-iso-', 'c2s.ic.gov'],
  ['us-isob-', 'sc2s.sgov.gov'],
  ['us-isof-', 'csp.hci.ic.gov'],
  ['eu-isoe-', 'cloud.adc-e.uk'],
] as const;
const UNSUPPORTED_LOGINS = 'single sign-on and credential_process are not supported';

/**
 * The URL of an AWS service in a region. An environment variable can override it. Source: the AWS
 * SDKs.
 */
export function awsEndpoint({ env }: CloudClient, service: string, region: string): string {
  const given = env[`AWS_ENDPOINT_URL_${service.toUpperCase()}`] || env['AWS_ENDPOINT_URL'];
  const [, domain = 'amazonaws.com'] = DOMAINS.find(([start]) => region.startsWith(start)) ?? [];
  return baseUrl(given || `${service}.${region}.${domain}`);
}

/**
 * The AWS region: the one in the parameters, else the one in the environment, else the one in which
 * the task or instance runs.
 */
export async function awsRegion({ region }: JoinParameters, client: CloudClient): Promise<string> {
  const { AWS_REGION, AWS_DEFAULT_REGION, ECS_CONTAINER_METADATA_URI_V4: ofTask } = client.env;
  const given = region || AWS_REGION || AWS_DEFAULT_REGION;
  if (given) return given;
  if (!ofTask)
    return await (await instanceMetadata(client, 'region is not set'))('placement/region');
  const { TaskARN } = await client.json<{ TaskARN: string }>({
    url: `${ofTask}/task`,
    isMetadata: true,
  });
  return TaskARN.split(':')[3] ?? '';
}

/**
 * Looks for keys in the same order as the AWS SDKs: parameters, environment variables, web
 * identity, profile, container, instance.
 */
export async function awsKeys(
  given: JoinParameters,
  client: CloudClient,
  region: string,
): Promise<AwsKeys> {
  const sources: readonly (() => Found | Promise<Found>)[] = [
    () => [given['access_key_id'], given['secret_access_key'], given['session_token']],
    () => ofEnvironment(client),
    () => ofPod(client, region),
    () => ofProfile(client, region),
    () => ofContainer(client),
    () => ofInstance(client),
  ];
  for (const source of sources) {
    const keys = keysOf(await source(), client);
    if (keys !== undefined) return keys;
  }
  throw new Error('the role of this instance has no keys');
}

/** Sends a signed POST request, and resolves with the body of the response. */
export async function postSigned(
  client: CloudClient,
  signer: AwsKeys & { readonly url: string; readonly region: string; readonly service: string },
  { body, headers }: { readonly body: string; readonly headers: Record<string, string> },
): Promise<string> {
  const signed = await new AwsV4Signer({ ...signer, body, headers, method: 'POST' }).sign();
  return await client.text({ url: signer.url, body, headers: Object.fromEntries(signed.headers) });
}

function keysOf(found: Found, client: CloudClient): AwsKeys | undefined {
  const [accessKeyId, secretAccessKey, sessionToken] = found.map((part) =>
    client.secret(part ?? ''),
  );
  if (!accessKeyId || !secretAccessKey) return undefined;
  return { accessKeyId, secretAccessKey, ...(sessionToken && { sessionToken }) };
}

function ofEnvironment({ env }: CloudClient): Found {
  return [env['AWS_ACCESS_KEY_ID'], env['AWS_SECRET_ACCESS_KEY'], env['AWS_SESSION_TOKEN']];
}

/**
 * Gets the keys for the IAM role of a pod on EKS, by its web identity token. Returns an empty list
 * if the environment names no token file or no role.
 */
async function ofPod(client: CloudClient, region: string): Promise<Found> {
  const { AWS_WEB_IDENTITY_TOKEN_FILE: path, AWS_ROLE_ARN: role } = client.env;
  if (!path || !role) return [];
  const profile = { role_arn: role, role_session_name: client.env['AWS_ROLE_SESSION_NAME'] };
  return await assumeRole(profile, path, { client, region });
}

/** The keys of the profile `AWS_PROFILE`, or else of the default one if it has any. */
async function ofProfile(client: CloudClient, region: string): Promise<Found> {
  const profiles = await awsProfiles(client);
  const named = client.env['AWS_PROFILE'];
  const resolve = async (name: string, chain: readonly string[]): Promise<Found> => {
    const profile = profiles.get(name) ?? {};
    // A profile may be its own source, and then uses its stored keys.
    if (profile['role_arn'] === undefined || chain.includes(name)) {
      const stored = storedKeys(profile);
      if (stored[0] || (!named && chain.length === 0)) return stored;
      throw new Error(`the profile "${name}" has no keys; ${UNSUPPORTED_LOGINS}`);
    }
    const { source_profile: source, web_identity_token_file: path } = profile;
    if (path !== undefined) return await assumeRole(profile, path, { client, region });
    const found = await (source ? resolve(source, [...chain, name]) : ofSource(profile, client));
    const keys = keysOf(found, client);
    if (keys !== undefined) return await assumeRole(profile, keys, { client, region });
    const needed = 'a source_profile or credential_source that gives keys';
    throw new Error(`the role_arn of the profile "${name}" needs ${needed}`);
  };
  return await resolve(named || 'default', []);
}

async function ofSource(profile: AwsProfile, client: CloudClient): Promise<Found> {
  switch (profile['credential_source']) {
    case 'Environment':
      return ofEnvironment(client);
    case 'EcsContainer':
      return await ofContainer(client);
    case 'Ec2InstanceMetadata':
      return await ofInstance(client);
    default:
      return storedKeys(profile);
  }
}

function storedKeys(profile: AwsProfile): Found {
  return ['aws_access_key_id', 'aws_secret_access_key', 'aws_session_token'].map(
    (name) => profile[name],
  );
}

/**
 * Asks STS for the keys of a profile's role.
 * @param proof - the caller's own keys, or the path of its web identity token.
 */
async function assumeRole(
  profile: AwsProfile,
  proof: AwsKeys | string,
  { client, region }: { readonly client: CloudClient; readonly region: string },
): Promise<Found> {
  const action = typeof proof === 'string' ? 'AssumeRoleWithWebIdentity' : 'AssumeRole';
  const url = `${awsEndpoint(client, 'sts', region)}/`;
  const body = new URLSearchParams({
    ...{ Action: action, Version: '2011-06-15', RoleArn: profile['role_arn'] ?? '' },
    RoleSessionName: profile['role_session_name'] || 'konsul',
  });
  let xml: string;
  if (typeof proof === 'string') {
    body.set('WebIdentityToken', client.secret(await client.file(proof)));
    xml = await client.text({ url, body });
  } else {
    if (profile['external_id']) body.set('ExternalId', profile['external_id']);
    const headers = { 'Content-Type': 'application/x-www-form-urlencoded' };
    const signer = { ...proof, url, region, service: 'sts' };
    xml = await postSigned(client, signer, { body: String(body), headers });
  }
  const found = ['AccessKeyId', 'SecretAccessKey', 'SessionToken'].map(
    (name) => xmlTexts(xml, `${action}Result/Credentials/${name}`)[0],
  );
  if (found[0]) return found;
  throw new Error(`${url} gives no keys for ${profile['role_arn']}`);
}

/**
 * Gets the keys for the IAM role of an ECS task, or for an EKS pod identity. Returns an empty list
 * if the environment names no URL for them.
 */
async function ofContainer(client: CloudClient): Promise<Found> {
  const { env } = client;
  const relative = env['AWS_CONTAINER_CREDENTIALS_RELATIVE_URI'];
  const url = relative ? CONTAINER_METADATA + relative : env['AWS_CONTAINER_CREDENTIALS_FULL_URI'];
  if (!url) return [];
  const path = env['AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE'];
  const token = path ? await client.file(path) : env['AWS_CONTAINER_AUTHORIZATION_TOKEN'];
  const headers = token ? { Authorization: client.secret(token) } : {};
  return partsOf(await client.json<RoleKeys>({ url, headers, isMetadata: true }));
}

async function ofInstance(client: CloudClient): Promise<Found> {
  const read = await instanceMetadata(client, 'no keys are set');
  const [role = ''] = (await read('iam/security-credentials/')).split('\n');
  return partsOf(jsonOf<RoleKeys>(await read(`iam/security-credentials/${role}`), 'the role'));
}

function partsOf({ AccessKeyId, SecretAccessKey, Token }: RoleKeys): Found {
  return [AccessKeyId, SecretAccessKey, Token];
}

/**
 * Opens a session at the metadata service of an instance (IMDSv2). Without one, reads are tried
 * without a token (IMDSv1): a container is often one hop too far away for the token's answer.
 * @param lack - the missing setting that made the call necessary; it begins the error message if the
 * service cannot be used.
 * @returns a function that reads a value.
 */
async function instanceMetadata(
  client: CloudClient,
  lack: string,
): Promise<(path: string) => Promise<string>> {
  const { AWS_EC2_METADATA_DISABLED: disabled, AWS_EC2_METADATA_SERVICE_ENDPOINT: given } =
    client.env;
  if (disabled?.toLowerCase() === 'true')
    throw new Error(`${lack}, and AWS_EC2_METADATA_DISABLED is true`);
  const base = `${baseUrl(given || INSTANCE_METADATA, 'http')}/latest`;
  const opening = client.text({
    ...{ url: `${base}/api/token`, method: 'PUT', isMetadata: true },
    headers: { 'X-aws-ec2-metadata-token-ttl-seconds': '60' },
  });
  const read = async (path: string, headers: Record<string, string>): Promise<string> =>
    (await client.text({ url: `${base}/meta-data/${path}`, headers, isMetadata: true })).trim();
  try {
    const headers = { 'X-aws-ec2-metadata-token': client.secret(await opening) };
    return (path) => read(path, headers);
  } catch (error) {
    const reason = `${lack}, and ${(error as Error).message}`;
    if (client.env['AWS_EC2_METADATA_V1_DISABLED']?.toLowerCase() === 'true')
      throw new Error(reason);
    return (path) =>
      read(path, {}).catch(({ message }: Error) => {
        throw new Error(`${reason}; without a token, ${message}`);
      });
  }
}
