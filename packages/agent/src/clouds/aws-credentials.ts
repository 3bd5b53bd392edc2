import { join } from 'node:path';
import type { JoinParameters } from '../config/join-query.js';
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

/**
 * The URL of an AWS service in a region. An environment variable can override it. Source: the AWS
 * SDKs.
 */
export function awsEndpoint({ env }: CloudClient, service: string, region: string): string {
  const given = env[`AWS_ENDPOINT_URL_${service.toUpperCase()}`] || env['AWS_ENDPOINT_URL'];
  return baseUrl(
    given || `${service}.${region}.amazonaws.com${region.startsWith('cn-') ? '.cn' : ''}`,
  );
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
  const { env } = client;
  const sources: readonly (() => Found | Promise<Found>)[] = [
    () => [given['access_key_id'], given['secret_access_key'], given['session_token']],
    () => [env['AWS_ACCESS_KEY_ID'], env['AWS_SECRET_ACCESS_KEY'], env['AWS_SESSION_TOKEN']],
    () => ofWebIdentity(client, region),
    () => ofProfile(client),
    () => ofContainer(client),
    () => ofInstance(client),
  ];
  for (const source of sources) {
    const [accessKeyId, secretAccessKey, sessionToken] = (await source()).map((part) =>
      client.secret(part ?? ''),
    );
    if (accessKeyId && secretAccessKey) {
      return { accessKeyId, secretAccessKey, ...(sessionToken && { sessionToken }) };
    }
  }
  throw new Error('the role of this instance has no keys');
}

/**
 * Gets the keys for the IAM role of a pod on EKS, by its web identity token. Returns an empty list
 * if the environment names no token file or no role.
 */
async function ofWebIdentity(client: CloudClient, region: string): Promise<Found> {
  const {
    AWS_WEB_IDENTITY_TOKEN_FILE: path,
    AWS_ROLE_ARN: role,
    AWS_ROLE_SESSION_NAME,
  } = client.env;
  if (!path || !role) return [];
  const body = new URLSearchParams({
    ...{ Action: 'AssumeRoleWithWebIdentity', Version: '2011-06-15', RoleArn: role },
    RoleSessionName: AWS_ROLE_SESSION_NAME || 'konsul',
    WebIdentityToken: client.secret(await client.file(path)),
  });
  const xml = await client.text({ url: `${awsEndpoint(client, 'sts', region)}/`, body });
  return ['AccessKeyId', 'SecretAccessKey', 'SessionToken'].map(
    (name) => xmlTexts(xml, `AssumeRoleWithWebIdentityResult/Credentials/${name}`)[0],
  );
}

/** The keys of a profile in `~/.aws/credentials`. */
async function ofProfile(client: CloudClient): Promise<Found> {
  const { AWS_SHARED_CREDENTIALS_FILE: given, AWS_PROFILE: profile, HOME } = client.env;
  const path = given || (HOME && join(HOME, '.aws/credentials'));
  // Ignore an unreadable file: a service often cannot read its home directory, and gets its keys
  // from the instance instead.
  const text = path ? await client.file(path).catch(() => '') : '';
  const section = text
    .split(/^\s*\[/m)
    .find((part) => part.split(']')[0]?.trim() === (profile || 'default'));
  const keys = ['aws_access_key_id', 'aws_secret_access_key', 'aws_session_token'].map(
    (name) => new RegExp(`^\\s*${name}[ \\t]*=[ \\t]*(\\S+)`, 'im').exec(section ?? '')?.[1],
  );
  if (profile && !keys[0]) throw new Error(`the profile "${profile}" has no keys in ${path}`);
  return keys;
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
 * Opens a session at the metadata service of an instance (IMDSv2).
 * @param lack - the missing setting that made the call necessary; it begins the error message if no
 * session can be opened.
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
  const token = await opening.catch((error: Error) => {
    throw new Error(`${lack}, and ${error.message}`);
  });
  const headers = { 'X-aws-ec2-metadata-token': client.secret(token) };
  return async (path) =>
    (await client.text({ url: `${base}/meta-data/${path}`, headers, isMetadata: true })).trim();
}
