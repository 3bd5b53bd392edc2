import { Buffer } from 'node:buffer';
import { type Clock, type Rng, seededRng } from '@konsul/runtime';
import { type Answer, type DecodedPacket, decode, encode, type RecordType } from 'dns-packet';
import { describe, expect, test } from 'vitest';
import { defaultSettings } from '../../config/defaults.js';
import type { DnsBackend, DnsInstance, DnsNode } from './backend.js';
import { decodeQuery } from './query.js';
import type { DnsRecord } from './record.js';
import { DnsResolver, type DnsResolverOptions } from './resolver.js';
import { encodeTrimmed } from './trim.js';
import { serviceTtlMs, ttlSeconds } from './ttl.js';

const clock: Clock = {
  nowMs: () => 0,
  wallMs: () => 1_700_000_000_000,
  schedule: () => () => undefined,
  defer: () => undefined,
};

function node(name: string, address: string, meta: Record<string, string> = {}): DnsNode {
  return { node: name, address, datacenter: 'dc1', meta };
}

function instance(of: DnsNode, rest: Partial<DnsInstance> = {}): DnsInstance {
  return {
    node: of,
    address: '',
    port: 8080,
    weights: { passing: 1, warning: 1 },
    status: 'passing',
    ...rest,
  };
}

const nodes: Record<string, DnsNode> = {
  n1: node('n1', '10.0.0.1', { 'rfc1035-motd': 'hello', rack: '7', 'a=b': 'c' }),
  n6: node('n6', '2001:db8::6'),
  named: node('named', 'n1.node.consul'),
  far: node('far', 'host.example.com'),
};

const n1 = nodes['n1'] as DnsNode;
const services: Record<string, DnsInstance[]> = {
  web: [
    instance(n1),
    instance(node('n2', '10.0.0.2'), { address: '10.0.0.5', weights: { passing: 3, warning: 2 } }),
    instance(node('n3', '10.0.0.3'), {
      status: 'warning',
      port: 81,
      weights: { passing: 3, warning: 2 },
    }),
    instance(node('n4', '10.0.0.4'), { status: 'critical' }),
  ],
  down: [instance(n1, { status: 'critical' })],
  six: [instance(nodes['n6'] as DnsNode)],
  hosted: [
    instance(n1, { address: 'db.example.com' }),
    instance(n1, { address: 'other.example.com' }),
  ],
  outside: [instance(nodes['far'] as DnsNode)],
  twice: [instance(n1, { port: 1 }), instance(n1, { port: 2 })],
  crowd: Array.from({ length: 9000 }, (_, index) =>
    instance(node(`c${index}`, `10.${2 + (index >> 8)}.${index & 255}.1`)),
  ),
  mixed: Array.from({ length: 9000 }, (_, index) =>
    instance(node(`c${index}`, index === 0 ? '10.9.9.9' : `2001:db8::${index.toString(16)}`)),
  ),
  wide: [
    instance(node('w3', '10.0.3.1'), { rank: 2 }),
    instance(node('w2', '10.0.2.1'), { rank: 1 }),
    instance(node('w1', '10.0.1.1'), { rank: 0 }),
    instance(node('w2', '10.0.2.2'), { rank: 1, address: '10.0.2.2' }),
  ],
  many: Array.from({ length: 50 }, (_, index) => instance(node(`m${index}`, `10.1.0.${index}`))),
};

const backend: DnsBackend = {
  node: async (request) => {
    if (request.datacenter === 'unreachable') return { type: 'failed', reason: 'no route' };
    if (request.node === 'example.com') return { type: 'branch' };
    const found = nodes[request.node];
    return found === undefined ? { type: 'missing' } : { type: 'found', value: found };
  },
  serviceInstances: async ({ service, tag }) => {
    if (service === 'broken') throw new Error('backend is broken');
    const all = services[service] ?? [];
    return { type: 'found', value: tag === 'none' ? [] : all };
  },
  preparedQuery: async ({ query }) =>
    query === 'q1'
      ? {
          type: 'found',
          value: { service: 'web', instances: services['web']?.slice(0, 2) ?? [], ttlMs: 7000 },
        }
      : { type: 'missing' },
  pointer: async ({ address }) =>
    address === '10.0.0.1'
      ? { type: 'found', value: { kind: 'node', name: 'n1', datacenter: 'dc1' } }
      : { type: 'missing' },
  servers: async () => ({
    type: 'found',
    value: [n1, node('bad_name', '10.0.0.9'), node('n2', '10.0.0.2')],
  }),
  datacenter: async (name) =>
    name === 'dc1' ? { type: 'found', value: name } : { type: 'missing' },
};

/** A random generator that counts how often it is used. */
function countingRng(): Rng & { readonly draws: number } {
  const rng = seededRng(1);
  const counting = {
    draws: 0,
    uint32: () => {
      counting.draws += 1;
      return rng.uint32();
    },
  };
  return counting;
}

interface Ask {
  readonly type?: RecordType;
  readonly options?: Partial<DnsResolverOptions>;
  readonly settings?: Partial<DnsResolverOptions['settings']>;
  readonly payload?: number;
  readonly subnet?: boolean;
  readonly ednsVersion?: number;
  readonly isRecursionDesired?: boolean;
}

async function ask(
  name: string,
  { type = 'A', options = {}, settings = {}, ...rest }: Ask = {},
): Promise<DecodedPacket & { rcode: string }> {
  const subnet = { code: 8 as const, ip: '10.1.2.0', sourcePrefixLength: 24 };
  const decoded = decodeQuery(
    encode({
      type: 'query',
      id: 1,
      flags: rest.isRecursionDesired === false ? 0 : 0x0100,
      questions: [{ name, type }],
      additionals:
        rest.payload === undefined
          ? []
          : [
              {
                type: 'OPT',
                name: '.',
                udpPayloadSize: rest.payload,
                extendedRcode: 0,
                ednsVersion: rest.ednsVersion ?? 0,
                flags: 0,
                flag_do: false,
                options: rest.subnet === true ? [subnet] : [],
              },
            ],
    }),
  );
  if (decoded.type !== 'query') throw new Error('test query is malformed');
  const resolver = new DnsResolver({
    backend,
    settings: { ...defaultSettings.dns, ...settings },
    domains: ['consul.', 'alt.'],
    clock,
    rng: seededRng(1),
    hasRecursor: false,
    ...options,
  });
  const resolution = await resolver.resolve(decoded.query, '192.0.2.1');
  if (resolution.type === 'recurse') throw new Error('to be passed on');
  const bytes = encodeTrimmed(resolution.response, {
    transport: 'udp',
    udpAnswerLimit: 3,
    isTruncationShown: true,
    isCompressed: true,
  });
  return decode(Buffer.from(bytes)) as DecodedPacket & { rcode: string };
}

/** Formats each DNS record as `name type data`. OPT records are left out. */
function short(records: readonly Answer[] | undefined): string[] {
  return (records ?? [])
    .filter((record) => record.type !== 'OPT')
    .map((record) => {
      const { data } = record as { data: unknown };
      const text =
        record.type === 'SRV'
          ? `${record.data.priority} ${record.data.weight} ${record.data.port} ${record.data.target}`
          : record.type === 'SOA'
            ? `${record.data.mname} ${record.data.rname} ${record.data.serial}`
            : String(data);
      return `${record.name} ${record.type} ${text}`;
    });
}

describe('nodes', () => {
  test("A returns the address, with the node's metadata as additional records", async () => {
    const packet = await ask('N1.node.consul');
    expect(packet.flag_aa).toBe(true);
    expect(short(packet.answers)).toEqual(['N1.node.consul A 10.0.0.1']);
    expect(short(packet.additionals)).toEqual([
      'N1.node.consul TXT a`=b=c',
      'N1.node.consul TXT rack=7',
      'N1.node.consul TXT hello',
    ]);
    expect((await ask('n1.node.consul', { settings: { nodeMetaTxt: false } })).additionals).toEqual(
      [],
    );
  });

  test('TXT and ANY return the metadata', async () => {
    expect((await ask('n1.node.consul', { type: 'TXT', payload: 4096 })).answers).toHaveLength(3);
    const any = await ask('n1.node.consul', { type: 'ANY' as RecordType, payload: 4096 });
    expect(any.answers).toHaveLength(4);
  });

  test('a question for the missing address family returns an empty answer with SOA', async () => {
    const packet = await ask('n1.node.consul', { type: 'AAAA' });
    expect([packet.rcode, packet.answers]).toEqual(['NOERROR', []]);
    expect(short(packet.authorities)).toEqual([
      'consul SOA ns.consul hostmaster.consul 1700000000',
    ]);
    expect(short((await ask('n6.node.consul', { type: 'AAAA' })).answers)).toHaveLength(1);
  });

  test('a host name inside the domain is resolved here, and one outside by a recursor', async () => {
    expect(short((await ask('named.node.consul')).answers)).toEqual([
      'named.node.consul CNAME n1.node.consul',
      'n1.node.consul A 10.0.0.1',
    ]);
    const resolveHost = async (name: string): Promise<readonly DnsRecord[]> => [
      { type: 'A', name, ttlSeconds: 9, address: '192.0.2.7' },
    ];
    expect(short((await ask('far.node.consul', { options: { resolveHost } })).answers)).toEqual([
      'far.node.consul CNAME host.example.com',
      'host.example.com A 192.0.2.7',
    ]);
    const broken = { resolveHost: () => Promise.reject(new Error('down')) };
    expect((await ask('far.node.consul', { options: broken })).answers).toHaveLength(1);
  });

  test('a chain of CNAMEs keeps its address, or sends the client to TCP', async () => {
    const behind = async (count: number, label: string, type: RecordType = 'A') => {
      const names = Array.from({ length: count }, (_, at) => `${label}${at}.example.com.`);
      const resolveHost = async (host: string): Promise<readonly DnsRecord[]> => [
        ...names.map((target, at) => ({
          type: 'CNAME' as const,
          name: names[at - 1] ?? host,
          ttlSeconds: 9,
          target,
        })),
        ...[1, 2, 3, 4].map((last) => ({
          type: 'A' as const,
          name: names.at(-1) ?? host,
          ttlSeconds: 9,
          address: `192.0.2.${last}`,
        })),
      ];
      const far = node('far', 'host.example.com', { a: '1', b: '2', c: '3' });
      const withMeta = { ...backend, node: async () => ({ type: 'found' as const, value: far }) };
      const packet = await ask('far.node.consul', {
        type,
        options: { resolveHost, backend: withMeta },
      });
      return [packet.answers?.map((record) => record.type[0]).join(''), packet.flag_tc];
    };
    expect(await behind(2, 'edge')).toEqual(['CCCAAA', true]);
    expect(await behind(2, 'edge', 'ANY' as RecordType)).toEqual(['CCCAAA', true]);
    // This chain fits only with compressed names.
    expect(await behind(4, 'x'.repeat(60))).toEqual(['CCCCCA', true]);
    expect(await behind(8, 'x'.repeat(60))).toEqual(['', true]);
  });

  test('an unknown name leads to NXDOMAIN with SOA, and a failure to SERVFAIL', async () => {
    const missing = await ask('nope.node.consul');
    expect(missing.rcode).toBe('NXDOMAIN');
    expect(short(missing.authorities)).toEqual([
      'consul SOA ns.consul hostmaster.consul 1700000000',
    ]);
    expect((await ask('n1.node.unreachable.consul')).rcode).toBe('SERVFAIL');
    expect((await ask('broken.service.consul')).rcode).toBe('SERVFAIL');
  });
});

describe('services', () => {
  test('A returns the addresses of instances that are not critical', async () => {
    const packet = await ask('web.service.consul', { payload: 4096 });
    expect(short(packet.answers).sort()).toEqual([
      'web.service.consul A 10.0.0.1',
      'web.service.consul A 10.0.0.3',
      'web.service.consul A 10.0.0.5',
    ]);
    const passing = await ask('web.service.consul', { settings: { onlyPassing: true } });
    expect(passing.answers).toHaveLength(2);
  });

  test("SRV returns the node's name, or the service's own address in hexadecimal", async () => {
    const packet = await ask('web.service.alt', { type: 'SRV', payload: 4096 });
    expect(short(packet.answers).sort()).toEqual([
      'web.service.alt SRV 1 1 8080 n1.node.dc1.alt',
      'web.service.alt SRV 1 2 81 n3.node.dc1.alt',
      'web.service.alt SRV 1 3 8080 0a000005.addr.dc1.alt',
    ]);
    expect(short(packet.additionals)).toEqual(
      expect.arrayContaining([
        '0a000005.addr.dc1.alt A 10.0.0.5',
        'n1.node.dc1.alt A 10.0.0.1',
        'n1.node.dc1.alt TXT rack=7',
      ]),
    );
  });

  test('an address is returned once, and a host with two ports twice', async () => {
    expect((await ask('twice.service.consul')).answers).toHaveLength(1);
    expect((await ask('twice.service.consul', { type: 'SRV' })).answers).toHaveLength(2);
  });

  test('a host name is returned as a single CNAME, or as the target of SRV', async () => {
    expect((await ask('hosted.service.consul')).answers).toHaveLength(1);
    const srv = await ask('hosted.service.consul', { type: 'SRV' });
    expect(short(srv.answers).sort()).toEqual([
      'hosted.service.consul SRV 1 1 8080 db.example.com',
      'hosted.service.consul SRV 1 1 8080 other.example.com',
    ]);
  });

  test('the host name of a node is the target of SRV, since a target must not be an alias', async () => {
    const srv = await ask('outside.service.consul', { type: 'SRV' });
    expect(short(srv.answers)).toEqual(['outside.service.consul SRV 1 1 8080 host.example.com']);
    expect(short(srv.additionals)).toEqual([]);
  });

  test('SRV with a host name includes its addresses if the client asks for recursion', async () => {
    const resolveHost = async (name: string, type: string): Promise<readonly DnsRecord[]> =>
      type === 'A' ? [{ type, name, ttlSeconds: 9, address: '192.0.2.7' }] : [];
    const asked = { type: 'SRV', payload: 4096, options: { resolveHost } } as const;
    const srv = await ask('hosted.service.consul', asked);
    expect(short(srv.additionals).sort()).toEqual([
      'db.example.com A 192.0.2.7',
      'other.example.com A 192.0.2.7',
    ]);
    const alone = await ask('hosted.service.consul', { ...asked, isRecursionDesired: false });
    expect(short(alone.additionals)).toEqual([]);
  });

  test('NXDOMAIN is returned if no healthy instance exists; a missing address family leads to an empty answer with SOA', async () => {
    for (const name of ['down', 'nosuch', 'none.web']) {
      expect((await ask(`${name}.service.consul`)).rcode).toBe('NXDOMAIN');
    }
    const six = await ask('six.service.consul');
    expect([six.rcode, six.answers?.length, six.authorities?.length]).toEqual(['NOERROR', 0, 1]);
  });

  test('the number of answers is limited without EDNS0, unlimited with it, and limited by the setting', async () => {
    const plain = await ask('many.service.consul');
    expect([plain.answers?.length, plain.flag_tc]).toEqual([3, true]);
    const edns = await ask('many.service.consul', { payload: 4096 });
    expect([edns.answers?.length, edns.flag_tc]).toEqual([50, false]);
    const limited = await ask('many.service.consul', {
      payload: 4096,
      settings: { aRecordLimit: 5 },
    });
    expect(limited.answers).toHaveLength(5);
    const srv = await ask('many.service.consul', { type: 'SRV', payload: 1232 });
    const targets = new Set(short(srv.answers).map((line) => line.split(' ').at(-1)));
    expect(targets.size).toBeGreaterThan(5);
    expect(short(srv.additionals).every((line) => targets.has(line.split(' ')[0]))).toBe(true);
  });

  test('of thousands of instances only as many are chosen as fit into a response, which is marked as truncated', async () => {
    for (const [type, drawsMax] of [
      ['A', 4200],
      ['SRV', 1100],
    ] as const) {
      const rng = countingRng();
      const packet = await ask('crowd.service.consul', { type, payload: 4096, options: { rng } });
      expect([packet.answers?.length, packet.flag_tc]).toEqual([expect.any(Number), true]);
      expect(new Set(short(packet.answers)).size).toBeGreaterThan(30);
      expect(rng.draws).toBeLessThan(drawsMax);
    }
  });

  test('a single address of the requested family is found among thousands of the other family', async () => {
    const packet = await ask('mixed.service.consul', { payload: 4096 });
    expect(short(packet.answers)).toEqual(['mixed.service.consul A 10.9.9.9']);
  });

  test('the order of the answers is random for each question', async () => {
    const first = await ask('many.service.consul', {
      payload: 4096,
      options: { rng: seededRng(1) },
    });
    const second = await ask('many.service.consul', {
      payload: 4096,
      options: { rng: seededRng(2) },
    });
    expect(short(first.answers)).not.toEqual(short(second.answers));
    expect(short(first.answers).sort()).toEqual(short(second.answers).sort());
  });
});

test('of several datacenters, the first choice comes first, in SRV records also by priority', async () => {
  const addresses = await ask('wide.service.global.consul', { payload: 4096 });
  expect(short(addresses.answers).map((text) => text.split(' ')[2])).toEqual([
    '10.0.1.1',
    expect.stringContaining('10.0.2.'),
    expect.stringContaining('10.0.2.'),
    '10.0.3.1',
  ]);
  const records = await ask('wide.service.global.consul', { type: 'SRV', payload: 4096 });
  expect(short(records.answers).map((text) => text.split(' ')[2])).toEqual(['1', '2', '2', '3']);
});

describe('names that only have other names below them', () => {
  test.each([
    'service.consul',
    'node.consul',
    'dc1.consul',
    'service.dc1.consul',
    '_tcp.service.consul',
    '_tcp.consul',
    'example.com.node.consul',
    '10.in-addr.arpa',
  ])('exist without records: %s', async (name) => {
    const packet = await ask(name);
    expect([packet.rcode, packet.answers, packet.authorities?.length]).toEqual(['NOERROR', [], 1]);
  });

  test('do not exist for an unknown datacenter', async () => {
    for (const name of ['dc9.consul', 'service.dc9.consul']) {
      expect((await ask(name)).rcode, name).toBe('NXDOMAIN');
    }
  });
});

describe('other questions', () => {
  test('a prepared query keeps its order and TTL, and its answer is marked as specific to the client', async () => {
    const packet = await ask('q1.query.consul', { payload: 4096, subnet: true });
    expect(short(packet.answers)).toEqual([
      'q1.query.consul A 10.0.0.1',
      'q1.query.consul A 10.0.0.5',
    ]);
    expect(packet.answers?.[0]).toMatchObject({ ttl: 7 });
    const scope = (reply: DecodedPacket): unknown =>
      reply.additionals?.flatMap((record) => (record.type === 'OPT' ? record.options : []))[0];
    expect(scope(packet)).toMatchObject({ scopePrefixLength: 24 });
    expect(scope(await ask('web.service.consul', { payload: 4096, subnet: true }))).toMatchObject({
      scopePrefixLength: 0,
    });
    expect((await ask('nope.query.consul')).rcode).toBe('NXDOMAIN');
  });

  test('a prepared query is sorted for the client subnet, also behind a CNAME', async () => {
    const seen: string[] = [];
    const noting: DnsBackend = {
      ...backend,
      node: async () => ({ type: 'found', value: node('alias', 'q1.query.consul') }),
      preparedQuery: (request) => {
        seen.push(request.clientAddress);
        return backend.preparedQuery(request);
      },
    };
    const asked = { payload: 4096, options: { backend: noting } };
    await ask('q1.query.consul', asked);
    await ask('q1.query.consul', { ...asked, subnet: true });
    const { additionals } = await ask('alias.node.consul', { ...asked, subnet: true });
    expect(seen).toEqual(['192.0.2.1', '10.1.2.0', '10.1.2.0']);
    expect(additionals).toMatchObject([{ options: [{ scopePrefixLength: 24 }] }]);
  });

  test('an address in hexadecimal is resolved', async () => {
    expect(short((await ask('0a000005.addr.dc1.consul')).answers)).toEqual([
      '0a000005.addr.dc1.consul A 10.0.0.5',
    ]);
    const odd = await ask('0a00.addr.consul');
    expect([odd.rcode, odd.answers]).toEqual(['NOERROR', []]);
  });

  test('reverse lookups', async () => {
    expect(short((await ask('1.0.0.10.in-addr.arpa', { type: 'PTR' })).answers)).toEqual([
      '1.0.0.10.in-addr.arpa PTR n1.node.dc1.consul',
    ]);
    const unknown = await ask('9.0.0.10.in-addr.arpa', { type: 'PTR' });
    expect([unknown.rcode, short(unknown.authorities)]).toEqual([
      'NXDOMAIN',
      ['0.0.10.in-addr.arpa SOA ns.consul hostmaster.consul 1700000000'],
    ]);
    const options = { hasRecursor: true };
    for (const name of ['9.0.0.10.in-addr.arpa', '0.10.in-addr.arpa']) {
      await expect(ask(name, { type: 'PTR', options })).rejects.toThrow('to be passed on');
    }
  });

  test("the domain itself has SOA and NS records, with the servers' addresses", async () => {
    const soa = await ask('consul', { type: 'SOA' });
    expect(short(soa.answers)).toHaveLength(1);
    expect(short(soa.authorities).sort()).toEqual([
      'consul NS n1.node.dc1.consul',
      'consul NS n2.node.dc1.consul',
    ]);
    const ns = await ask('consul', { type: 'NS' });
    expect(ns.answers).toHaveLength(2);
    expect(short(ns.additionals).sort()).toEqual([
      'n1.node.dc1.consul A 10.0.0.1',
      'n2.node.dc1.consul A 10.0.0.2',
    ]);
    const a = await ask('consul');
    expect([a.rcode, a.answers, a.authorities?.length]).toEqual(['NOERROR', [], 1]);
  });

  test('refused questions', async () => {
    expect((await ask('example.com')).rcode).toBe('REFUSED');
    expect((await ask('consul', { type: 'AXFR' })).rcode).toBe('NOTIMP');
    expect((await ask('a.service.x.y.z.consul')).rcode).toBe('NXDOMAIN');
    const version = await ask('consul', { payload: 4096, ednsVersion: 1 });
    expect(version.additionals?.[0]).toMatchObject({ extendedRcode: 1 });
    const options = { hasRecursor: true };
    await expect(ask('example.com', { options })).rejects.toThrow('to be passed on');
    const asked = await ask('example.com', { options, isRecursionDesired: false });
    expect([asked.rcode, asked.flag_ra]).toEqual(['REFUSED', true]);
  });

  test('a name that cannot be encoded is left out, and the other answers are kept', async () => {
    const long = {
      ...backend,
      serviceInstances: async () => ({
        type: 'found' as const,
        value: [instance(node('x'.repeat(70), '10.0.0.1')), instance(n1)],
      }),
    };
    const packet = await ask('web.service.consul', {
      type: 'SRV',
      payload: 4096,
      options: { backend: long },
    });
    expect(short(packet.answers)).toEqual(['web.service.consul SRV 1 1 8080 n1.node.dc1.consul']);
  });
});

test('the most specific setting decides the TTL of a service', () => {
  const table = { web: 1000, '*': 2000, 'db-*': 3000, 'db-main-*': 4000 };
  expect(serviceTtlMs('web', table)).toBe(1000);
  expect(serviceTtlMs('api', table)).toBe(2000);
  expect(serviceTtlMs('db-1', table)).toBe(3000);
  expect(serviceTtlMs('db-main-1', table)).toBe(4000);
  expect(serviceTtlMs('x', {})).toBe(0);
  // Letter case must not matter: queries arrive in lower case, but configuration files may use
  // capitals.
  expect(serviceTtlMs('web', { Web: 1000 })).toBe(1000);
  expect(serviceTtlMs('db-1', { 'DB-*': 2000 })).toBe(2000);
  expect([ttlSeconds(1999), ttlSeconds(-5), ttlSeconds(1e15)]).toEqual([1, 0, 2 ** 31 - 1]);
});
