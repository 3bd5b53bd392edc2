import { expect, test } from 'vitest';
import { placeBehind, placesToAsk, silentAddresses } from './peer-addresses.js';

const at = (host, port = 7950) => ({ host, port });
const ports = (host, ...numbers) => numbers.map((port) => at(host, port));
const member = (host, port, status = 'alive') => ({ name: `${host}:${port}`, host, port, status });
const view = (fields) => ({
  own: at('a'),
  firstPort: 7950,
  addresses: [at('b')],
  members: [],
  aliases: new Map(),
  ...fields,
});

test.each([
  [7950, member('b', 7950), false],
  [7950, member('b', 8013), false],
  [7950, member('b', 8014), true],
  [7950, member('b', 7949), true],
  [7950, member('c', 7950), true],
  [7950, member('b', 7950, 'failed'), true],
  [7951, member('b', 7950), true],
  [9000, member('b', 9000), false],
  [9000, member('b', 9001), true],
])('b:%d with the member %j is silent: %s', (port, one, isSilent) => {
  const addresses = [at('b', port)];
  expect(silentAddresses(view({ addresses, members: [one] }))).toEqual(isSilent ? addresses : []);
});

test('an address that leads to a living member is not silent, but is asked again after a minute', () => {
  const aliases = new Map([['b:7951', { name: 'c:7950', atMs: 1_000 }]]);
  const known = view({ aliases, members: [member('c', 7950)] });
  expect(silentAddresses(known)).toEqual([]);
  expect(placesToAsk(known, 60_999)).toHaveLength(1);
  expect(placesToAsk(known, 61_000)).toHaveLength(2);
  expect(silentAddresses(view({ aliases }))).toEqual([at('b')]);
});

test('a round asks the free ports of the own machine, and those of each silent address', () => {
  const members = [member('a', 7950), member('a', 7951, 'left')];
  expect(placesToAsk(view({ members, addresses: [at('b'), at('c', 9000)] }), 0)).toEqual([
    ports('a', 7951, 7952, 7953),
    ports('b', 7950, 7951, 7952, 7953),
    ports('c', 9000),
  ]);
});

test('a round asks only ports that exist', () => {
  const asked = (firstPort) => placesToAsk(view({ firstPort }), 0);
  expect(asked(0)).toEqual([[], [at('b')]]);
  expect(asked(65_534)).toEqual([ports('a', 65_534, 65_535), [at('b')]]);
});

test.each([
  [7950, 7950, 7954],
  [8009, 7950, 8013],
  [8010, 7950, undefined],
  [7949, 7950, undefined],
  [65_531, 65_530, 65_535],
  [65_532, 65_530, undefined],
])('behind port %d of a range from %d lies %s', (port, firstPort, next) => {
  expect(placeBehind(at('b', port), firstPort)).toEqual(next && at('b', next));
});
