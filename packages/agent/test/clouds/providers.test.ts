import { createPublicKey, generateKeyPairSync } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { type Answer, decode, encode } from 'dns-packet';
import { jwtVerify } from 'jose';
import { describe, expect, onTestFinished, test } from 'vitest';
import { createAuthority } from '../../../../test/support/certificate-authority.js';
import { findAddresses, ownMachine } from '../../src/clouds/find-addresses.js';
import { type Asked, find, instancesXml, isSignedBy, mockCloud } from './mock-cloud.js';

const hasToken = ({ headers }: Asked): boolean => headers.authorization === 'Bearer granted';
const GRANTED = { access_token: 'granted' };

describe('aws', () => {
  const TAG = 'provider=aws tag_key=role tag_value="konsul server"';
  const KEYS = 'region=eu-west-1 access_key_id=AKIAGIVEN secret_access_key=se/cret+';
  const ROLE = { AccessKeyId: 'ASIAROLE', SecretAccessKey: 'se/cret+', Token: 'session' };

  function ec2(asked: Asked): unknown {
    const { given, headers } = asked;
    const isRight =
      isSignedBy('se/cret+', asked) &&
      headers.authorization?.includes('/eu-west-1/ec2/') &&
      headers.authorization.includes('ASIA') === (headers['x-amz-security-token'] === 'session') &&
      `${given['Filter.1.Name']}=${given['Filter.1.Value.1']}` === 'tag:role=konsul server';
    if (!isRight) return new Error('<Message>AuthFailure</Message>');
    return given['NextToken'] === 'a&b'
      ? instancesXml(['10.0.0.2'])
      : instancesXml(['10.0.0.1'], 'a&amp;b');
  }

  test('finds the instances of all pages, by each kind of address', async () => {
    const query = `${TAG} ${KEYS} endpoint=${await mockCloud(ec2)}`;
    expect(await find(query)).toEqual(['10.0.0.1', '10.0.0.2']);
    expect(await find(`${query} addr_type=public_v4`)).toEqual(['203.0.113.0']);
    expect(await find(`${query} addr_type=public_v6 port=8302`)).toEqual(['[2001:db8::0]:8302']);
  });

  test('takes keys and region from variables, a profile, a web identity, a container or an instance', async () => {
    const url = await mockCloud((asked) => {
      const { path, headers, given, method } = asked;
      if (path === '/latest/api/token') return method === 'PUT' ? 'opened' : undefined;
      if (path === '/container') return headers.authorization === 'pod' ? ROLE : undefined;
      if (path === '/v4/task') return { TaskARN: 'arn:aws:ecs:eu-west-1:1:task/a' };
      if (given['WebIdentityToken'] === 'pod' && given['RoleArn'] === 'arn:role') {
        return `<R><AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>ASIAROLE</AccessKeyId>
          <SecretAccessKey>se/cret+</SecretAccessKey><SessionToken>session</SessionToken>`;
      }
      if (headers['x-aws-ec2-metadata-token'] !== 'opened') return ec2(asked);
      return path.endsWith('/region') ? 'eu-west-1' : path.endsWith('/') ? 'server\n' : ROLE;
    });
    const files = {
      '/token': 'pod\n',
      '/home/.aws/credentials':
        '[default]\r\naws_access_key_id=A\r\n[ops]\r\naws_access_key_id = AKIAOPS\r\naws_secret_access_key = se/cret+\r\n',
    };
    const AWS_REGION = 'eu-west-1';
    for (const env of [
      { AWS_REGION, AWS_ACCESS_KEY_ID: 'AKIAENV', AWS_SECRET_ACCESS_KEY: 'se/cret+\n' },
      { AWS_REGION, HOME: '/home', AWS_PROFILE: 'ops' },
      { AWS_REGION, AWS_WEB_IDENTITY_TOKEN_FILE: '/token', AWS_ROLE_ARN: 'arn:role' },
      {
        ECS_CONTAINER_METADATA_URI_V4: `${url}/v4`,
        AWS_CONTAINER_CREDENTIALS_FULL_URI: `${url}/container`,
        AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: '/token',
      },
      { AWS_EC2_METADATA_SERVICE_ENDPOINT: url },
    ]) {
      expect(await find(TAG, { ...env, AWS_ENDPOINT_URL: url }, files)).toHaveLength(2);
    }
    const closed = { AWS_REGION, AWS_ENDPOINT_URL: url, AWS_EC2_METADATA_DISABLED: 'true' };
    await expect(find(TAG, closed)).rejects.toThrow('provider=aws: no keys are set');
  });

  test('finds the tasks of ECS', async () => {
    const task = (value: string, address: string) => ({
      ...{ desiredStatus: 'RUNNING', tags: [{ key: 'role', value }] },
      attachments: [{ details: [{ name: 'privateIPv4Address', value: address }] }],
    });
    const url = await mockCloud((asked) => {
      if (!isSignedBy('se/cret+', asked)) return undefined;
      const { cluster, nextToken, tasks } = JSON.parse(asked.body);
      if (cluster === undefined) return { clusterArns: ['main'] };
      if (tasks === undefined)
        return nextToken ? { taskArns: ['b'] } : { taskArns: ['a'], nextToken: 'n' };
      return (
        tasks.length === 2 && {
          tasks: [task('konsul server', '10.0.0.1'), task('web', '10.0.0.2')],
        }
      );
    });
    expect(await find(`${TAG} ${KEYS} service=ecs endpoint=${url}`)).toEqual(['10.0.0.1']);
  });

  test('a refusal is quoted without the keys in it', async () => {
    const url = await mockCloud(
      ({ headers }) =>
        new Error(`<Message>AKIAGIVEN may not use ${headers['x-amz-security-token']}</Message>`),
    );
    await expect(find(`${TAG} ${KEYS} session_token=tok3n endpoint=${url}`)).rejects.toThrow(
      `provider=aws: ${url}/ answers 403: hidden may not use hidden`,
    );
  });

  test('a tag without an end does not block the agent', async () => {
    const url = await mockCloud(() => `<${'a'.repeat(300_000)}`);
    await expect(find(`${TAG} ${KEYS} endpoint=${url}`)).rejects.toThrow('nothing matches');
  });

  test('a search that is offered pages for ever ends at a limit of bytes', async () => {
    const text = JSON.stringify({ nextToken: 'more' }).padEnd(15 * 2 ** 20);
    let pageCount = 0;
    const send = async () => ({ status: ++pageCount > 30 ? 500 : 200, text });
    const search = findAddresses(`${TAG} ${KEYS} service=ecs endpoint=127.0.0.1`, {
      ...ownMachine({}),
      send,
    });
    await expect(search).rejects.toThrow('above 256 MiB');
  });

  test('a search ends when it is stopped, although the cloud is silent', async () => {
    const stopping = new AbortController();
    const url = await mockCloud(() => new Promise(() => stopping.abort()));
    const search = findAddresses(`${TAG} ${KEYS} endpoint=${url}`, ownMachine({}), stopping.signal);
    await expect(search).rejects.toThrow('the search was stopped');
  });
});

describe('gce', () => {
  const instance = (networkIP: string, more: object = {}) => ({
    ...{
      status: 'RUNNING',
      tags: { items: ['konsul'] },
      networkInterfaces: [{ networkIP }],
      ...more,
    },
  });

  function compute(asked: Asked): unknown {
    if (!hasToken(asked) || asked.path !== '/compute/v1/projects/shop/aggregated/instances')
      return undefined;
    if (asked.given['pageToken']) {
      return {
        items: {
          'zones/us-east1-b': { instances: [instance('10.1.0.2', { labels: { a: 'b' } })] },
        },
      };
    }
    const others = [
      instance('10.1.0.8', { status: 'TERMINATED' }),
      instance('10.1.0.9', { tags: {} }),
    ];
    const items = {
      'zones/us-west1-a': { instances: [instance('10.1.0.1'), ...others] },
      'zones/x': {},
    };
    return { items, nextPageToken: 'more' };
  }

  test('finds running instances by tag, label and zone, with the key of a service account', async () => {
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    const url: string = await mockCloud(async (asked) => {
      if (asked.path !== '/token') return compute(asked);
      const claims = { issuer: 'joiner@shop', audience: `${url}/token` };
      const verified = jwtVerify(
        asked.given['assertion'] ?? '',
        createPublicKey(privateKey),
        claims,
      );
      return await verified.then(
        () => GRANTED,
        (error) => error,
      );
    });
    const key = JSON.stringify({
      ...{
        type: 'service_account',
        project_id: 'shop',
        client_email: 'joiner@shop',
        token_uri: `${url}/token`,
      },
      private_key: privateKey.export({ type: 'pkcs8', format: 'pem' }),
    });
    const findBy = (words: string, text = key) =>
      find(`provider=gce credentials_file=/key endpoint=${url} ${words}`, {}, { '/key': text });
    expect(await findBy('tag_value=konsul')).toEqual(['10.1.0.1', '10.1.0.2']);
    expect(await findBy('tag_value=konsul zone_pattern=us-west1-.*')).toEqual(['10.1.0.1']);
    expect(await findBy('tag_value=konsul zone_pattern=^us-east1-b$')).toEqual(['10.1.0.2']);
    // A backtracking engine needs hours for this pattern.
    expect(await findBy('tag_value=konsul zone_pattern=(((((((.*)*)*)*)*)*)*)*!|.*-a')).toEqual([
      '10.1.0.1',
    ]);
    expect(await findBy('label_key=a label_value=b')).toEqual(['10.1.0.2']);
    await expect(findBy('tag_value=other')).rejects.toThrow('provider=gce: nothing matches');
    await expect(findBy('tag_value=konsul', key.slice(1))).rejects.toThrow(/\/key is not JSON$/);
  });

  test('takes project and token from the metadata service', async () => {
    const url = await mockCloud((asked) => {
      if (asked.headers['metadata-flavor'] !== 'Google') return compute(asked);
      return asked.path.endsWith('/project/project-id') ? 'shop' : GRANTED;
    });
    const env = { GCE_METADATA_HOST: new URL(url).host };
    expect(await find(`provider=gce tag_value=konsul endpoint=${url}`, env)).toHaveLength(2);
  });
});

describe('azure', () => {
  const card = (privateIPAddress: string, tags: object | null) => ({
    ...{ tags, properties: { ipConfigurations: [{ properties: { privateIPAddress } }] } },
  });

  async function start(
    nextOrigin?: string,
  ): Promise<{ env: Record<string, string>; query: string }> {
    const url: string = await mockCloud((asked) => {
      const { path, given, headers } = asked;
      if (headers['metadata'] === 'true') return path.endsWith('subscriptionId') ? 'sub' : GRANTED;
      if (path === '/tenant/oauth2/v2.0/token') {
        const proof = given['client_secret'] ?? given['client_assertion'];
        return proof === 's3cret='
          ? GRANTED
          : new Error(`{"error_description":"${proof} is wrong"}`);
      }
      if (!hasToken(asked) || !path.startsWith('/subscriptions/sub/')) return undefined;
      if (
        path.includes('/resourceGroups/g/providers/Microsoft.Compute/virtualMachineScaleSets/s/')
      ) {
        return { value: [card('10.2.1.1', null)] };
      }
      if (given['page']) return { value: [card('10.2.0.2', { Role: 'konsul' })], nextLink: null };
      const value = [card('10.2.0.1', { role: 'konsul' }), card('10.2.0.9', null)];
      return { value, nextLink: `${nextOrigin ?? url}${path}?page=2` };
    });
    const env = { AZURE_AUTHORITY_HOST: url, AZURE_POD_IDENTITY_AUTHORITY_HOST: url };
    return { env, query: `provider=azure endpoint=${url}` };
  }

  const TAG = 'tag_name=role tag_value=konsul';
  const IDS = 'tenant_id=tenant client_id=app subscription_id=sub';

  test('finds interfaces by tag or scale set, with a secret, a workload identity or a managed one', async () => {
    const { env, query } = await start();
    const both = ['10.2.0.1', '10.2.0.2'];
    expect(await find(`${query} ${TAG} ${IDS} secret_access_key="s3cret="`, env)).toEqual(both);
    const ofPod = {
      ...env,
      AZURE_FEDERATED_TOKEN_FILE: '/token',
      AZURE_CLIENT_ID: 'app',
      ARM_TENANT_ID: 'tenant',
    };
    expect(await find(`${query} ${TAG}`, ofPod, { '/token': 's3cret=' })).toEqual(both);
    expect(await find(`${query} resource_group=g vm_scale_set=s`, env)).toEqual(['10.2.1.1']);
    const wrong = find(`${query} ${TAG} ${IDS}`, { ...env, ARM_CLIENT_SECRET: 'other' });
    await expect(wrong).rejects.toThrow('answers 403: hidden is wrong');
  });

  test('a refusal that quotes the request is shown without the secret', async () => {
    const url = await mockCloud(({ body }) => new Error(body));
    const login = `tenant_id=t client_id=c secret_access_key=8Q~secret endpoint=${url}`;
    await expect(
      find(`provider=azure tag_name=a tag_value=b ${login}`, { AZURE_AUTHORITY_HOST: url }),
    ).rejects.toThrow(/client_secret=hidden$/);
  });

  test('sends its token to no other server that a page names', async () => {
    const { env, query } = await start(await mockCloud(() => ({ value: [] })));
    await expect(find(`${query} ${TAG}`, env)).rejects.toThrow('must not get the token');
  });
});

describe('k8s', () => {
  const pod = (podIP: string, port?: string, phase = 'Running') => ({
    metadata: { annotations: port && { 'consul.hashicorp.com/auto-join-port': port } },
    spec: { containers: [{}, { ports: [{ name: 'serf', containerPort: 8301, hostPort: 9301 }] }] },
    status: { phase, podIP, hostIP: '192.0.2.1', conditions: [{ type: 'Ready', status: 'False' }] },
  });

  function pods({ path, given }: Asked): unknown {
    if (path !== '/api/v1/namespaces/prod/pods' || given['labelSelector'] !== 'app=konsul')
      return undefined;
    if (given['continue']) return { items: [pod('10.3.0.2', 'serf'), pod('10.3.0.3', '7301')] };
    const items = [pod('10.3.0.1'), pod('10.3.0.8', 'typo'), pod('10.3.0.9', undefined, 'Pending')];
    return { items, metadata: { continue: 'more' } };
  }

  const QUERY = 'provider=k8s label_selector="app=konsul"';
  const ALL = ['10.3.0.1', '10.3.0.2:8301', '10.3.0.3:7301'];

  test('a pod finds running pods that are not ready, by the token and authority of its account', async () => {
    const [authority, other] = await Promise.all([
      createAuthority('cluster'),
      createAuthority('other'),
    ]);
    const { certificatePem: cert, privateKeyPem: key } = await authority.issue({
      dnsName: 'api',
      ip: '127.0.0.1',
    });
    const url = await mockCloud((asked) => hasToken(asked) && pods(asked), { cert, key });
    const env = {
      KUBERNETES_SERVICE_HOST: '127.0.0.1',
      KUBERNETES_SERVICE_PORT: new URL(url).port,
    };
    const account = '/var/run/secrets/kubernetes.io/serviceaccount';
    const trusting = (pem: string) => ({
      ...{
        [`${account}/token`]: 'granted\n',
        [`${account}/namespace`]: 'prod',
        [`${account}/ca.crt`]: pem,
      },
    });
    expect(await find(QUERY, env, trusting(authority.pem))).toEqual(ALL);
    const ofHosts = await find(`${QUERY} host_network=true`, env, trusting(authority.pem));
    expect(ofHosts).toEqual(['192.0.2.1', '192.0.2.1:9301', '192.0.2.1:7301']);
    await expect(find(QUERY, env, trusting(other.pem))).rejects.toThrow('certificate');
  });

  test('a kubeconfig names server, namespace and client certificate', async () => {
    const authority = await createAuthority('cluster');
    const { certificatePem: cert, privateKeyPem: key } = await authority.issue({ dnsName: 'api' });
    const url = await mockCloud(pods, { cert, key, ca: authority.pem, requestCert: true });
    const config = `
current-context: 1
contexts: [{ name: 0, context: {} }, { name: 1, context: { cluster: c, user: u, namespace: prod } }]
clusters: [{ name: c, cluster: { server: "${url}/", tls-server-name: api, certificate-authority: ca.pem } }]
users: [{ name: u, user: { client-certificate-data: ${btoa(cert)}, client-key-data: ${btoa(key)}, exec: null } }]`;
    const findBy = (text: string) =>
      find(
        QUERY,
        { KUBECONFIG: '/none:/k/config' },
        { '/k/config': text, '/k/ca.pem': authority.pem },
      );
    expect(await findBy(config)).toEqual(ALL);
    await expect(findBy(config.replace('null', '{ command: aws }'))).rejects.toThrow(
      'logs in by a program',
    );
    await expect(findBy(`${config} ]`)).rejects.toThrow(/config is not YAML$/);
  });
});

test('dns finds the addresses of a name, and the targets and ports of SRV records', async () => {
  const records: readonly Answer[] = [
    { type: 'A', name: 'servers.test', data: '10.4.0.1' },
    { type: 'AAAA', name: 'servers.test', data: '2001:db8::1' },
    { type: 'SRV', name: '_serf._tcp.test', data: { target: 'servers.test', port: 7301 } },
    { type: 'SRV', name: '_serf._tcp.test', data: { target: 'gone.test', port: 7301 } },
  ];
  const socket = createSocket('udp4', (bytes, { port, address }) => {
    const { id, questions = [] } = decode(bytes);
    const answers = records.filter(
      ({ name, type }) => name === questions[0]?.name && type === questions[0].type,
    );
    socket.send(encode({ type: 'response', id, questions, answers }), port, address);
  });
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void socket.close());
  const findBy = (name: string) =>
    find(`provider=dns server=127.0.0.1:${socket.address().port} name=${name}`);
  expect(await findBy('servers.test')).toEqual(['10.4.0.1', '2001:db8::1']);
  expect(await findBy('_serf._tcp.test')).toEqual(['10.4.0.1:7301', '[2001:db8::1]:7301']);
  const srv = `provider=srv service=serf domain=test server=127.0.0.1:${socket.address().port}`;
  expect(await find(srv)).toEqual(await findBy('_serf._tcp.test'));
  await expect(findBy('gone.test')).rejects.toThrow('gone.test');
});

test('file reads lines, lists and JSON, and quotes nothing of a wrong file', async () => {
  const findIn = (text: string) => find('provider=file path=/list', {}, { '/list': text });
  for (const text of [
    '[::1]:1 # first\r\n\r\nb.test\r\n',
    '[::1]:1, b.test;b.test',
    '\n[ "[::1]:1", "b.test" ]',
  ]) {
    expect(await findIn(text)).toEqual(['[::1]:1', 'b.test']);
  }
  await expect(findIn('a\npassword=x')).rejects.toThrow(
    /entry 2 of \/list is not an address such as \S+$/,
  );
  await expect(findIn('# nobody yet')).rejects.toThrow('nothing matches');
});
