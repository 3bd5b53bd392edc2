import { describe, expect, test } from 'vitest';
import { type Asked, find, instancesXml, isSignedBy, mockCloud } from './mock-cloud.js';

const GRANTED = { access_token: 'granted' };

describe('aws', () => {
  const QUERY = 'provider=aws tag_key=role tag_value=server region=eu-west-1';

  /** The keys of the instance and of a user may only assume a role, which may list instances. */
  function aws(asked: Asked): unknown {
    const { path, given } = asked;
    if (path === '/latest/api/token') return new Error('no token');
    if (path.endsWith('/security-credentials/')) return 'server';
    if (path.endsWith('/server')) return { AccessKeyId: 'INSTANCE', SecretAccessKey: 'plain' };
    if (given['Action'] === 'DescribeInstances') {
      return instancesXml([isSignedBy('assumed', asked) ? '10.0.0.1' : '10.0.0.9']);
    }
    const isRight = given['RoleArn'] === 'arn:joiner' && given['ExternalId'] === 'shared';
    if (!isRight || !isSignedBy('plain', asked)) return new Error('AccessDenied');
    return `<R><AssumeRoleResult><Credentials><AccessKeyId>ROLE</AccessKeyId>
      <SecretAccessKey>assumed</SecretAccessKey><SessionToken>session</SessionToken>`;
  }

  async function findWith(config: string, more: Record<string, string> = {}): Promise<unknown> {
    const url = await mockCloud(aws);
    const env = { HOME: '/h', AWS_ENDPOINT_URL: url, AWS_EC2_METADATA_SERVICE_ENDPOINT: url };
    const credentials = '[user]\naws_access_key_id = USER\naws_secret_access_key = plain\n';
    const files = { '/h/.aws/config': config, '/h/.aws/credentials': credentials };
    return await find(QUERY, { ...env, ...more }, files);
  }

  test('reads the metadata without a token if it gets none, unless that is forbidden', async () => {
    expect(await findWith('')).toEqual(['10.0.0.9']);
    await expect(findWith('', { AWS_EC2_METADATA_V1_DISABLED: 'true' })).rejects.toThrow(
      /no keys are set, and .*api\/token answers 403/,
    );
  });

  const ROLE = 'role_arn = arn:joiner\r\nexternal_id = shared\r\n';

  test.each([
    [`[default]\r\n${ROLE}source_profile = user`, ''],
    [`[profile ops]\n${ROLE}credential_source = Ec2InstanceMetadata`, 'ops'],
    [`[profile user]\n${ROLE}source_profile = user`, 'user'],
    [`[profile user]\n${ROLE}`, 'user'],
  ])('assumes the role of %j', async (config, AWS_PROFILE) => {
    expect(await findWith(config, { AWS_PROFILE })).toEqual(['10.0.0.1']);
  });

  test.each([
    [`[profile a]\n${ROLE}`, 'needs a source_profile or credential_source'],
    [`[profile a]\n${ROLE}source_profile=b\n[profile b]\n${ROLE}source_profile=a`, 'has no keys'],
    ['[profile a]\nsso_session = work', 'single sign-on and credential_process are not supported'],
  ])('says why it cannot use %j', async (config, reason) => {
    await expect(findWith(config, { AWS_PROFILE: 'a' })).rejects.toThrow(reason);
  });
});

test('gce lets the server filter by status and label', async () => {
  const filters: unknown[] = [];
  const url = await mockCloud(({ headers, given }) => {
    if (headers['metadata-flavor'] === 'Google') return GRANTED;
    filters.push(given['filter']);
    return {};
  });
  const query = `provider=gce project_name=shop label_key=role label_value=db endpoint=${url}`;
  await expect(find(query, { GCE_METADATA_HOST: url })).rejects.toThrow('nothing matches');
  expect(filters).toEqual(['(status = "RUNNING") (labels.role = "db")']);
});

test.each([
  ['lists nothing', { value: [] }],
  ['refuses to list', undefined],
])('azure finds the machines of a Flexible scale set that %s', async (_, ownList) => {
  const machine = (id: string, set: string) => ({
    id,
    properties: { virtualMachineScaleSet: { id: `/g/virtualMachineScaleSets/${set}` } },
  });
  const card = (id: string, privateIPAddress: string) => ({
    properties: {
      virtualMachine: { id },
      ipConfigurations: [{ properties: { privateIPAddress } }],
    },
  });
  const url = await mockCloud(({ path, headers }) => {
    if (headers['metadata'] === 'true') return GRANTED;
    if (path.includes('/virtualMachineScaleSets/')) return ownList;
    if (path.endsWith('/g/providers/Microsoft.Compute/virtualMachines')) {
      return { value: [machine('/G/one', 'Servers'), machine('/g/two', 'web'), { id: '/g/lone' }] };
    }
    return { value: [card('/g/one', '10.2.0.1'), card('/g/two', '10.2.0.2'), {}] };
  });
  const set = 'subscription_id=sub resource_group=g vm_scale_set=servers';
  const env = { AZURE_POD_IDENTITY_AUTHORITY_HOST: url };
  expect(await find(`provider=azure ${set} endpoint=${url}`, env)).toEqual(['10.2.0.1']);
});

test('k8s merges the files of KUBECONFIG, and the first definition wins', async () => {
  const url = await mockCloud(({ headers }) =>
    headers.authorization === 'Bearer granted'
      ? { items: [{ status: { phase: 'Running', podIP: '10.3.0.1' } }] }
      : undefined,
  );
  const files = {
    '/a/config': `current-context: main\nclusters: [{ name: c, cluster: { server: "${url}" } }]`,
    '/b/config': `current-context: other
contexts: [{ name: main, context: { cluster: c, user: u } }]
clusters: [{ name: c, cluster: { server: "http://127.0.0.1:1" } }]
users: [{ name: u, user: { tokenFile: token } }]`,
    '/b/token': 'granted',
  };
  const env = { KUBECONFIG: '/a/config:/none:/b/config' };
  expect(await find('provider=k8s', env, files)).toEqual(['10.3.0.1']);
});
