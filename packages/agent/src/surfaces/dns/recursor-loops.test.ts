import { type DatagramHandler, type Endpoint, seededRng } from '@konsul/runtime';
import { World } from '@konsul/simulation';
import { decode, encode } from 'dns-packet';
import { expect, test } from 'vitest';
import { DnsRecursor } from './recursor.js';

const queryOf = (id: number, name = 'example.test', type: 'A' | 'AAAA' = 'A') =>
  encode({ type: 'query', id, questions: [{ name, type }] });

const CHECKING_DISABLED = 0x10;
const SERVER_FAILURE = 2;
const unchecked = encode({ ...decode(queryOf(2)), flags: CHECKING_DISABLED });
const withRecord = (id: number) =>
  encode({ ...decode(queryOf(id)), additionals: [{ type: 'TXT', name: 'x', data: `${id}` }] });

/**
 * `self` is the agent, `relay` asks the agent with another id and letter case, and `good` answers.
 * `varying` asks the agent with ever new records and fails, `validating` fails unless checking is
 * disabled, and `plain` fails if it is. `lossy` drops its first datagram, and `silent` drops all.
 */
function recursorOver(...hosts: string[]) {
  const world = new World({ seed: 1 });
  const { clock } = world;
  const sent: string[] = [];
  const raised: unknown[] = [];
  const recursor = new DnsRecursor({
    servers: hosts.map((host) => ({ host, port: 53 })),
    strategy: 'sequential',
    streams: { connect: () => expect.unreachable() },
    timeoutMs: 2000,
    clock,
    rng: seededRng(1),
    condition: { raise: (text) => raised.push(text), clear: () => undefined },
    openDatagrams() {
      let receive: DatagramHandler;
      const arrive = (server: Endpoint, bytes: Uint8Array, count: number) => {
        const query = decode(Buffer.from(bytes));
        if (server.host === 'silent' || (server.host === 'lossy' && count === 1)) return;
        const works = {
          good: true,
          lossy: true,
          varying: false,
          validating: query.flags === CHECKING_DISABLED,
          plain: query.flags !== CHECKING_DISABLED,
        }[server.host];
        if (server.host === 'varying') void recursor.forward(withRecord(sent.length), 'udp');
        if (works !== undefined)
          receive(
            server,
            encode({ ...query, type: 'response', flags: works ? 0 : SERVER_FAILURE }),
          );
        else
          void recursor.forward(server.host === 'self' ? bytes : queryOf(9, 'Example.Test'), 'udp');
      };
      return {
        listen: async (handler) => {
          receive = handler;
          return { host: 'self', port: 1 };
        },
        send(server, bytes) {
          const count = sent.push(server.host);
          clock.schedule(clock.nowMs() + 100, () => arrive(server, bytes, count));
        },
        close: async () => undefined,
      };
    },
  });
  const answerIds = async (...queries: Uint8Array[]) => {
    const answers = Promise.all(queries.map((query) => recursor.forward(query, 'udp')));
    await world.runAsync(20_000);
    return (await answers).map((answer) => answer && decode(Buffer.from(answer)).id);
  };
  return { answerIds, sent, raised, recursor, world };
}

test.each([
  ['self', 'self', undefined, ['self:53 leads back to this agent']],
  ['relay', 'relay relay relay', undefined, ['no answer from relay:53']],
  ['self good', 'self good', 7, ['self:53 leads back to this agent']],
  ['silent', 'silent silent silent', undefined, ['no answer from silent:53']],
  ['relay good', 'relay relay relay good', 7, []],
  ['varying', 'varying varying varying', undefined, []],
  ['varying good', 'varying good good', 7, []],
])('a query to the recursors "%s" does not circle', async (hosts, asked, id, conditions) => {
  const { answerIds, sent, raised } = recursorOver(...hosts.split(' '));
  expect(await answerIds(queryOf(7))).toEqual([id]);
  expect([sent.join(' '), raised]).toEqual([asked, conditions]);
});

test('equal queries share an answer, each with its own id', async () => {
  const { answerIds, sent } = recursorOver('good');
  expect(await answerIds(queryOf(1), queryOf(2), queryOf(3, 'example.test', 'AAAA'))).toEqual([
    1, 2, 3,
  ]);
  expect(sent).toHaveLength(2);
});

test.each([
  ['validating', [undefined, 2]],
  ['plain good', [1, 2]],
])('a concurrent query with other flags gets its own answer from "%s"', async (hosts, ids) => {
  const { answerIds } = recursorOver(...hosts.split(' '));
  expect(await answerIds(queryOf(1), unchecked)).toEqual(ids);
});

test.each([
  ['equal', queryOf],
  ['different', withRecord],
])('one lost datagram fails none of the %s queries for a name', async (_, make) => {
  const { recursor, world, raised } = recursorOver('lossy');
  const answers: Promise<Uint8Array | undefined>[] = [];
  for (let id = 0; id < 8; id += 1) {
    answers.push(recursor.forward(make(id), 'udp'));
    await world.runAsync(200);
  }
  await world.runAsync(20_000);
  const ids = (await Promise.all(answers)).map((one) => one && decode(Buffer.from(one)).id);
  expect([ids, raised]).toEqual([[0, 1, 2, 3, 4, 5, 6, 7], []]);
});
