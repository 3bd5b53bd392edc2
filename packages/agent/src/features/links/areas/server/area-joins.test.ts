import type { LogFields } from '@konsul/runtime';
import { silentLogger } from '@konsul/runtime';
import { SerfError, type SerfMember } from '@konsul/serf';
import { expect, test } from 'vitest';
import { serverMember } from '../../../../../test/support/pool-members.js';
import { createAreaJoins } from './area-joins.js';

const OTHER_SIDE = '10.2.0.1:8300';
const REMEMBERED = 's1.dc2/10.2.0.9:8300';
const OWN = 's2.dc1/10.1.0.2:8300';

function server(name: string, host: string, datacenter: string): SerfMember {
  return serverMember(name, { datacenter }, { endpoint: { host, port: 8301 } }) as SerfMember;
}

function rig(lan: readonly SerfMember[], wasJoined = false, remembered: string[] = []) {
  const listed: SerfMember[] = [];
  const refusals = new Map<string, string>();
  const codes: string[] = [];
  const lines: [string, string, LogFields | undefined][] = [];
  const at = (level: string) => (message: string, fields?: LogFields) =>
    void lines.push([level, message, fields]);
  const round = createAreaJoins({
    area: {
      id: 'x',
      peerDatacenter: 'dc2',
      retryJoin: [OTHER_SIDE],
      useTls: false,
      createIndex: 1,
      modifyIndex: 1,
    },
    configuredAddresses: () => [OTHER_SIDE],
    rememberedAddresses: () => remembered,
    wasJoined: () => wasJoined,
    pool: {
      members: () => listed,
      join: async (addresses, options) => {
        expect(options).toEqual({ isNameChecked: !addresses.includes(OTHER_SIDE) });
        const reasons = addresses.flatMap((address) => refusals.get(address) ?? []);
        if (reasons.length === 0) return addresses.length;
        const peer = { host: '10.2.0.1', port: 8300 };
        const detail = reasons.join('; ');
        const failure = { peer, reason: 'rejected', detail, codes } as const;
        const joinFailures = codes.length === 0 ? [] : [failure];
        throw new SerfError('JOIN_FAILED', detail, { joinFailures });
      },
    },
    lanServers: () => lan,
    datacenter: 'dc1',
    logger: { ...silentLogger, debug: at('debug'), warn: at('warn') },
  });
  return { listed, refusals, codes, lines, round };
}

const MESSAGE = 'join of a network area failed, will retry';

test('each failed round logs one warning with the peer datacenter, the addresses and the reasons', async () => {
  const { refusals, lines, round } = rig([server('s2', '10.1.0.2', 'dc1')]);
  refusals.set(OTHER_SIDE, '10.2.0.1:8300: connection refused');
  refusals.set(OWN, '10.1.0.2:8300: no such area');
  await expect(round()).rejects.toThrow();
  await expect(round()).rejects.toThrow();
  const fields = {
    area: 'x',
    peerDatacenter: 'dc2',
    addresses: [OWN, OTHER_SIDE],
    reason: '10.1.0.2:8300: no such area; 10.2.0.1:8300: connection refused',
  };
  expect(lines).toEqual([
    ['warn', MESSAGE, fields],
    ['warn', MESSAGE, fields],
  ]);
});

test('a server of this side that does not know the area yet leads to a warning only if that lasts', async () => {
  const { refusals, lines, round } = rig([server('s2', '10.1.0.2', 'dc1')]);
  refusals.set(OWN, '10.1.0.2:8300: no such area');
  await expect(round()).rejects.toThrow();
  await expect(round()).rejects.toThrow();
  expect(lines.map(([level]) => level)).toEqual(['debug', 'warn']);
  refusals.clear();
  await round();
  refusals.set(OWN, '10.1.0.2:8300: no such area');
  await expect(round()).rejects.toThrow();
  expect(lines.map(([level]) => level)).toEqual(['debug', 'warn', 'debug']);
});

test.each([
  [false, /^dc2 has no area with dc1 yet: create it there too/],
  [true, /^dc2 had this area before, and its server may still be starting; if this goes on, /],
])(
  'an area that the other side does not know is hinted at; joined before: %s',
  async (wasJoined, hint) => {
    const { refusals, codes, lines, round } = rig([], wasJoined);
    codes.push('UNKNOWN_PROTOCOL');
    const reason = 'refused (UNKNOWN_PROTOCOL): nothing here serves protocol "x" of area "dc1|dc2"';
    refusals.set(OTHER_SIDE, reason);
    await expect(round()).rejects.toThrow();
    expect(lines[0]?.[2]).toMatchObject({
      reason: `${OTHER_SIDE}: ${reason}`,
      hint: expect.stringMatching(hint),
    });
  },
);

test('if the other side lacks the gossip key, the warning says so', async () => {
  const { refusals, codes, lines, round } = rig([]);
  codes.push('decrypt-failed');
  refusals.set(OTHER_SIDE, 'unreadable answer');
  await expect(round()).rejects.toThrow();
  expect(lines[0]?.[2]).toMatchObject({
    hint: 'is the gossip key (encrypt or security_file) the same everywhere?',
  });
});

test('a round that joins all servers, or has none to join, logs nothing', async () => {
  const { listed, refusals, lines, round } = rig([]);
  await round();
  listed.push(server('b.dc2', '10.2.0.1', 'dc2'));
  refusals.set(OTHER_SIDE, 'must not be asked');
  await round();
  expect(lines).toEqual([]);
});

test('only remembered addresses are checked by name, and one list that accepts is enough', async () => {
  const { refusals, lines, round } = rig([], true, [REMEMBERED]);
  refusals.set(REMEMBERED, 'another name');
  await round();
  expect(lines).toEqual([]);
  refusals.set(OTHER_SIDE, 'refused');
  await expect(round()).rejects.toThrow();
  expect(lines).toMatchObject([
    ['warn', MESSAGE, { addresses: [OTHER_SIDE, REMEMBERED], reason: 'refused; another name' }],
  ]);
  refusals.delete(REMEMBERED);
  await round();
});
