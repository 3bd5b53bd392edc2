import { describe, expect, test } from 'vitest';
import { rulesOfTexts } from './caller-rules.js';
import { judge, type KnownToken, type LookupSettings, planLookup } from './known-tokens.js';

const rights = { accessorId: 'a-1', expirationTimeMs: 0, rules: rulesOfTexts([]) };
const now = { nowMs: 100_000, wallMs: 5_000_000 };
const fresh: KnownToken = { rights, freshUntilMs: 100_001 };
const old: KnownToken = { rights, freshUntilMs: 100_000 };
const settings: LookupSettings = {
  downPolicy: 'extend-cache',
  defaultPolicy: 'deny',
  ttlMs: 30_000,
};
const failed = { type: 'failed', reason: 'no servers', isBusy: false } as const;

describe('whether an agent asks the servers about a token', () => {
  test.each<[string, KnownToken | undefined, LookupSettings['downPolicy'], string]>([
    ['nothing is known', undefined, 'async-cache', 'ask'],
    ['it is fresh', fresh, 'deny', 'use'],
    ['it is old', old, 'extend-cache', 'ask'],
    ['it is old and may be used meanwhile', old, 'async-cache', 'use-and-ask'],
  ])('if %s', (_, known, downPolicy, plan) => {
    expect(planLookup(known, { downPolicy }, now)).toBe(plan);
  });

  test('a token that has expired is refused, however fresh the answer about it is', () => {
    const over = { ...fresh, rights: { ...rights, expirationTimeMs: now.wallMs } };
    expect(planLookup(over, settings, now)).toBe('ask');
    expect(judge(failed, over, { settings, now })).toEqual({
      judgement: { type: 'refused', reason: 'ACL not found' },
      known: undefined,
    });
  });
});

describe('the rights of a token when no server answers, by down_policy', () => {
  const judgedBy = (
    downPolicy: LookupSettings['downPolicy'],
    known?: KnownToken,
    defaultPolicy: 'allow' | 'deny' = 'deny',
  ): unknown =>
    judge(failed, known, { settings: { ...settings, downPolicy, defaultPolicy }, now }).judgement;

  test.each(['extend-cache', 'async-cache'] as const)(
    '%s: the rights that were known before',
    (downPolicy) => {
      expect(judgedBy(downPolicy, old)).toEqual({ type: 'rights', rights });
    },
  );

  test.each(['extend-cache', 'async-cache'] as const)(
    '%s: the default policy, for an unknown token',
    (downPolicy) => {
      expect(judgedBy(downPolicy)).toMatchObject({ type: 'unknown', policy: 'deny' });
      expect(judgedBy(downPolicy, undefined, 'allow')).toMatchObject({ policy: 'allow' });
    },
  );

  test.each(['allow', 'deny'] as const)(
    '%s: always this policy, whatever was known before',
    (downPolicy) => {
      expect(judgedBy(downPolicy, old, 'allow')).toMatchObject({ policy: downPolicy });
      const after = judge(failed, old, { settings: { ...settings, downPolicy }, now });
      expect(after.known).toBeUndefined();
    },
  );

  test('servers that are only busy lead to no refusal', () => {
    const busy = { ...failed, isBusy: true };
    for (const downPolicy of ['extend-cache', 'deny'] as const) {
      const result = judge(busy, undefined, { settings: { ...settings, downPolicy }, now });
      expect(result.judgement.type).toBe('busy');
    }
  });
});

test('an answer always replaces the known rights, also the answer "not found"', () => {
  const refused = { type: 'refused', reason: 'ACL not found' } as const;
  for (const downPolicy of ['extend-cache', 'async-cache', 'allow', 'deny'] as const) {
    const result = judge(refused, old, { settings: { ...settings, downPolicy }, now });
    expect(result).toEqual({ judgement: refused, known: undefined });
  }
  const news = { ...rights, rules: rulesOfTexts(['acl = "read"']) };
  expect(judge({ type: 'found', rights: news }, old, { settings, now })).toEqual({
    judgement: { type: 'rights', rights: news },
    known: { rights: news, freshUntilMs: 130_000 },
  });
});
