import type { JoinParameters } from '../config/join-query.js';
import { awsEndpoint, awsKeys, awsRegion, postSigned } from './aws-credentials.js';
import { baseUrl, type CloudClient, jsonOf } from './cloud-client.js';
import { xmlTexts } from './xml-texts.js';

/** Sends a signed POST request to EC2 or ECS, and resolves with the body of the response. */
type Post = (body: string, headers: Record<string, string>) => Promise<string>;

interface Task {
  readonly desiredStatus?: string;
  readonly tags?: readonly { readonly key: string; readonly value: string }[];
  readonly attachments?: readonly {
    readonly details?: readonly { readonly name: string; readonly value: string }[];
  }[];
}

/**
 * The XML path of each kind of address within an instance. The full path is needed, because an
 * instance's network interfaces have elements with the same names.
 */
const ADDRESS_PATHS: Readonly<Record<string, string>> = {
  private_v4: 'privateIpAddress',
  public_v4: 'ipAddress',
  public_v6: 'networkInterfaceSet/item/ipv6AddressesSet/item/ipv6Address',
};
/**
 * The page size: the most tasks that ECS describes in one call. It also keeps a page of EC2
 * instances below a megabyte.
 */
const PAGE_SIZE = 100;

/** Finds the running EC2 instances or ECS tasks that have a given tag. */
export async function findOnAws(
  given: JoinParameters,
  client: CloudClient,
): Promise<readonly string[]> {
  const { service = 'ec2', endpoint } = given;
  const region = await awsRegion(given, client);
  const keys = await awsKeys(given, client, region);
  const url = `${endpoint ? baseUrl(endpoint) : awsEndpoint(client, service, region)}/`;
  const post: Post = (body, headers) =>
    postSigned(client, { ...keys, url, region, service }, { body, headers });
  return await (service === 'ecs' ? findTasks : findInstances)(given, post);
}

async function findInstances(given: JoinParameters, post: Post): Promise<readonly string[]> {
  const { tag_key: key, tag_value: value = '', addr_type: type = 'private_v4' } = given;
  const found: string[] = [];
  let next: string | undefined;
  do {
    const body = new URLSearchParams({
      ...{ Action: 'DescribeInstances', Version: '2016-11-15', MaxResults: String(PAGE_SIZE) },
      ...{ 'Filter.1.Name': `tag:${key}`, 'Filter.1.Value.1': value },
      ...{ 'Filter.2.Name': 'instance-state-name', 'Filter.2.Value.1': 'running' },
      ...(next && { NextToken: next }),
    });
    const xml = await post(String(body), { 'Content-Type': 'application/x-www-form-urlencoded' });
    found.push(...xmlTexts(xml, `reservationSet/item/instancesSet/item/${ADDRESS_PATHS[type]}`));
    [next] = xmlTexts(xml, 'nextToken');
  } while (next);
  return found;
}

async function findTasks(given: JoinParameters, post: Post): Promise<readonly string[]> {
  const { tag_key: key, tag_value: value, ecs_cluster: only, ecs_family: family } = given;
  const isWanted = ({ desiredStatus, tags = [] }: Task): boolean =>
    desiredStatus === 'RUNNING' && tags.some((tag) => tag.key === key && tag.value === value);
  const found: string[] = [];
  for (const cluster of only ? [only] : await listAll(post, 'ListClusters', {})) {
    const all = await listAll(post, 'ListTasks', { cluster, family, desiredStatus: 'RUNNING' });
    for (let at = 0; at < all.length; at += PAGE_SIZE) {
      const request = { cluster, include: ['TAGS'], tasks: all.slice(at, at + PAGE_SIZE) };
      const { tasks = [] } = await callEcs<{ tasks?: Task[] }>(post, 'DescribeTasks', request);
      found.push(...tasks.filter(isWanted).flatMap(addressOfTask));
    }
  }
  return found;
}

function addressOfTask({ attachments = [] }: Task): readonly string[] {
  const details = attachments.flatMap((attachment) => attachment.details ?? []);
  const address = details.find(({ name }) => name === 'privateIPv4Address')?.value;
  return address ? [address] : [];
}

/** The names of all clusters or tasks, from all pages. */
async function listAll(post: Post, action: string, request: object): Promise<readonly string[]> {
  type Page = { clusterArns?: string[]; taskArns?: string[]; nextToken?: string };
  const all: string[] = [];
  let page: Page = {};
  do {
    page = await callEcs<Page>(post, action, { ...request, nextToken: page.nextToken });
    all.push(...(page.clusterArns ?? page.taskArns ?? []));
  } while (page.nextToken);
  return all;
}

async function callEcs<T>(post: Post, action: string, request: object): Promise<T> {
  const text = await post(JSON.stringify(request), {
    'Content-Type': 'application/x-amz-json-1.1',
    'X-Amz-Target': `AmazonEC2ContainerServiceV20141113.${action}`,
  });
  return jsonOf<T>(text, `the answer to ${action}`);
}
