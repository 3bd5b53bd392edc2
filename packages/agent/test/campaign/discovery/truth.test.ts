import { expect, test } from 'vitest';
import { INSTANCES, type Instance } from './layout.js';
import { expectationOf, type Fact } from './truth.js';

const INSTANCE = INSTANCES[0] as Instance;

/** Times are in seconds. */
function fact(kind: Fact['kind'], from: number, until: number, more: Partial<Fact> = {}): Fact {
  const span = { fromMs: from * 1000, untilMs: until * 1000 };
  return { kind, reason: kind, place: INSTANCE.id, ...span, certain: span, ...more };
}

const restore = fact('late', 40, 42, { asOfMs: 10_000, erases: true });

test.each<[string, string, Fact[]]>([
  ['has always worked', 'listed', []],
  ['died before the bound', 'dropped', [fact('dead', 45, 99)]],
  ['died within the bound', 'excused', [fact('dead', 47, 99)]],
  ['had two outages without a gap', 'dropped', [fact('dead', 48, 99), fact('dead', 40, 49)]],
  ['works during a delay', 'listed', [fact('late', 20, 99)]],
  ['died before a delay', 'dropped', [fact('dead', 10, 99), fact('late', 20, 99)]],
  ['died during a delay', 'excused', [fact('dead', 30, 99), fact('late', 20, 99)]],
  ['died during a delay that is over', 'dropped', [fact('dead', 30, 99), fact('late', 20, 45)]],
  [
    "died during another node's delay",
    'dropped',
    [fact('dead', 30, 99), fact('late', 20, 99, { place: 'dc1-client2' })],
  ],
  ['died while it may be missing', 'dropped', [fact('dead', 30, 99), fact('missing', 20, 99)]],
  ['died after its token', 'dropped', [fact('capped', 20, 99), fact('dead', 30, 99)]],
  ['died and recovered after its token', 'listed', [fact('capped', 20, 99), fact('dead', 30, 40)]],
  ['was dead when its token ended', 'dropped', [fact('capped', 20, 99), fact('dead', 10, 40)]],
  [
    'has no token and is dead in the backup',
    'excused',
    [fact('capped', 20, 99), fact('dead', 1, 12), restore],
  ],
])('an instance that %s is %s', (_, outcome, facts) => {
  const lookup = { fromMs: 50_000, untilMs: 50_000, agent: '', datacenter: 'dc1' };
  expect(expectationOf(facts, INSTANCE, { ...lookup, source: 'catalogue' })).toMatchObject(
    outcome === 'excused' ? { excuse: expect.any(String) } : { isListed: outcome === 'listed' },
  );
});
