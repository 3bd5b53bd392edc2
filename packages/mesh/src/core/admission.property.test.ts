import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { callerGroupsOf } from './caller-groups.js';
import { mayRequest, type RequestHead } from './http-permissions.js';
import { identityUri } from './index.js';
import type { AccessPlan } from './mesh-plan.js';
import { decideAccess } from './plan-access.js';
import {
  type RequestCondition,
  type RequestConditions,
  requestConditionsOf,
} from './request-condition.js';
import { matchesPattern } from './rule-pattern.js';

const few = <Item>(item: fc.Arbitrary<Item>, maxLength = 3) => fc.array(item, { maxLength });
const made = (parts: readonly string[], minLength = 1) =>
  fc.array(fc.constantFrom(...parts), { minLength, maxLength: 3 }).map((all) => all.join(''));

function accessOf(names: fc.Arbitrary<string>): fc.Arbitrary<AccessPlan> {
  const limited = { permissions: [], isAllowedByDefault: true };
  const rule = fc
    .tuple(fc.oneof(names, names, fc.constant('*')), fc.constantFrom(true, false, limited))
    .map(([source, decision]) => ({ source, decision, ignoresCase: decision === false }));
  const pattern = fc.oneof(
    made(['a', 'b']),
    fc.tuple(made(['a', 'b'], 0), made(['a', 'b'], 0)).map((ends) => ends.join('*')),
  );
  return fc.record({
    ...{ regions: few(few(pattern), 2), rules: few(rule, 5), isAllowedByDefault: fc.boolean() },
    ...{ isExact: fc.constant(true), refusal: fc.constant(undefined) },
  });
}

/** These patterns are too long for `matchesPattern`, and JavaScript lacks `(?i:`. */
function regExpOf(pattern: string): RegExp {
  const folds = [false];
  const source = pattern.replace(/\\.|\[[^\]]*\]|\(\?i?:|\)|[a-z]/gi, (token) => {
    if (token.startsWith('(')) {
      folds.push(token === '(?i:' || folds.at(-1) === true);
      return '(?:';
    }
    if (token === ')') folds.pop();
    if (!folds.at(-1) || !/^[[a-z]/i.test(token)) return token;
    const letters = token.replace(/^\[|\]$/g, '');
    return `[${letters.toLowerCase()}${letters.toUpperCase()}]`;
  });
  return new RegExp(`^(?:${source})$`);
}

function decisionsIn(plan: AccessPlan, uri: string): unknown[] {
  const groups = callerGroupsOf(plan, 'x.consul');
  return groups.filter(({ pattern }) => regExpOf(pattern).test(uri)).map((one) => one.decision);
}

test('the group of a caller has the decision of the plan', async () => {
  const names = made(['a', 'b', '-', '.']);
  await fc.assert(
    fc.property(accessOf(names), names, made(['a', 'b', 'A']), (plan, service, datacenter) => {
      const uri = identityUri({ type: 'service', trustDomain: 'x.consul', datacenter, service });
      const decision = decideAccess(plan, uri);
      // A further group adds nothing to a caller that may do everything.
      if (decision === true) expect(decisionsIn(plan, uri)).toContain(true);
      else expect(decisionsIn(plan, uri)).toEqual(decision === false ? [] : [decision]);
    }),
    { numRuns: 1500 },
  );
});

test('an allowed name keeps all rights beside a limited wildcard, and gives them to no other name', () => {
  const limited = { permissions: [], isAllowedByDefault: true };
  const rules = [
    { source: 'web', decision: true, ignoresCase: false },
    { source: '*', decision: limited, ignoresCase: false },
  ];
  const plan = { regions: [], rules, isAllowedByDefault: false, isExact: true, refusal: undefined };
  const decisionsOf = (name: string) =>
    decisionsIn(plan, `spiffe://x.consul/ns/default/dc/a/svc/${name}`);
  expect(decisionsOf('web')).toContain(true);
  expect([decisionsOf('WEB'), decisionsOf('db')]).toEqual([[limited], [limited]]);
});

test('no letter case or spelling of a name gets a caller into a wrong group', async () => {
  const spelled = made(['a', 'A', '%61', '%C3%A9', '%c3%a9', '%20', '/svc/a']);
  await fc.assert(
    fc.property(accessOf(made(['a', 'A', 'é', ' '])), spelled, (plan, name) => {
      const uri = `spiffe://x.consul/ns/default/dc/a/svc/${name}`;
      const found = decisionsIn(plan, uri);
      if (found.length > 0)
        expect(
          decideAccess(plan, uri) === true || found.every((one) => one === decideAccess(plan, uri)),
        ).toBe(true);
    }),
    { numRuns: 1500 },
  );
});

/** Evaluates a condition as a proxy does that tests each line of a header, or the joined lines. */
function holds(condition: RequestCondition, request: RequestHead, isByLine: boolean): boolean {
  const inner = (one: RequestCondition): boolean => holds(one, request, isByLine);
  if (typeof condition === 'boolean') return condition;
  if ('not' in condition) return !inner(condition.not);
  if ('all' in condition) return condition.all.every(inner);
  if ('any' in condition) return condition.any.some(inner);
  if ('path' in condition)
    return matchesPattern(condition.path, request.target.split('?')[0] ?? '');
  const lines =
    { ...request.headers, ':path': [request.target], ':method': [request.method] }[
      condition.header
    ] ?? [];
  const fold = (text: string): string => (condition.ignoresCase ? text.toLowerCase() : text);
  const text = fold(condition.text);
  return (isByLine || lines.length === 0 ? lines : [lines.join(',')]).map(fold).some((value) => {
    if (condition.type === 'regex') return matchesPattern(text, value);
    const [prefix, suffix, contains] = [
      value.startsWith(text),
      value.endsWith(text),
      value.includes(text),
    ];
    return { present: true, exact: value === text, prefix, suffix, contains }[condition.type];
  });
}

function isAdmitted(
  { headers, ifSimple, otherwise }: RequestConditions,
  request: RequestHead,
  isByLine = true,
): boolean {
  const isSimple = headers.every((name) =>
    /^[ -+\--~]*$/.test(request.headers[name]?.join() ?? ''),
  );
  return holds(otherwise, request, isByLine) || (isSimple && holds(ifSimple, request, isByLine));
}

function casesOf(pathParts: readonly string[], lines: fc.Arbitrary<string[]>) {
  const path = made(pathParts, 0).map((rest) => `/${rest}`);
  const one = (fields: readonly string[], value: fc.Arbitrary<string>) =>
    fc.tuple(fc.constantFrom(...fields), value).map(([field, text]) => ({ [field]: text }));
  const patterns = fc.constantFrom('/a.*', '/[^/]*', '/é+', '.*%2F.*', '/a/.+', '/%61');
  const texts = ['Exact', 'Prefix', 'Suffix', 'Contains'];
  const header = fc
    .tuple(
      fc.oneof(
        one([...texts, 'Regex', 'Present'], made(['a', 'B', ','])).map((rule) => ({
          Name: 'X',
          ...rule,
        })),
        one(texts, path).map((rule) => ({ Name: ':path', ...rule })),
      ),
      fc.record({ Invert: fc.boolean(), IgnoreCase: fc.boolean() }),
    )
    .map(([rule, flags]) => ({ ...rule, ...flags }) as never);
  const permission = fc.record({
    Action: fc.constantFrom('allow', 'deny'),
    HTTP: fc.oneof(
      one(['PathExact', 'PathPrefix'], path),
      one(['PathPrefix'], path),
      one(['PathRegex'], patterns),
      fc.record({ Header: few(header, 2), Methods: few(fc.constantFrom('get', 'PUT'), 1) }),
    ),
  });
  const request = fc.record({
    method: fc.constantFrom('GET', 'PUT'),
    target: path.map((text) => text.replaceAll('é', '%C3%A9')),
    headers: lines.map((x) => (x.length === 0 ? {} : { x })),
  });
  return fc.tuple(few(permission), fc.boolean(), fc.array(request, { minLength: 10 }));
}

test('a condition holds for no request that the rules deny', async () => {
  const parts = 'a a / / . %2e %2F %61 %25 % 61 ; %3b \\ é %c3%a9 %0A ? #'.split(' ');
  await fc.assert(
    fc.property(
      casesOf(parts, few(made(['a', 'b', 'B', ',']), 2)),
      fc.boolean(),
      ([permissions, isAllowedByDefault, requests], isByLine) => {
        const conditions = requestConditionsOf({ permissions, isAllowedByDefault });
        const admitted = requests.filter((one) => isAdmitted(conditions, one, isByLine));
        expect(
          admitted.filter((one) => !mayRequest({ permissions, isAllowedByDefault }, one)),
        ).toEqual([]);
      },
    ),
    { numRuns: 1500 },
  );
});

test('conditions are exact for ordinary requests', async () => {
  await fc.assert(
    fc.property(
      casesOf(['a', 'b/', 'é'], few(made(['a', 'b', 'B']), 1)),
      ([all, isAllowedByDefault, requests]) => {
        // The readings of this pattern differ, so neither proxy lets it allow anything.
        const permissions = all.filter(({ HTTP }) => !JSON.stringify(HTTP).includes('%61'));
        const conditions = requestConditionsOf({ permissions, isAllowedByDefault });
        for (const request of requests) {
          expect(isAdmitted(conditions, request)).toBe(
            mayRequest({ permissions, isAllowedByDefault }, request),
          );
        }
      },
    ),
    { numRuns: 300 },
  );
});

test.each([
  ['/api/my%20file', true],
  ['/api/a%40b.c?next=%2Fadmin', true],
  ['/api/%61dmin', false],
  ['/api/x/../ok', false],
])('with a denial of /api/admin and an allowance of /api/, %s passes: %s', (target, passes) => {
  const permissions = [
    { Action: 'deny', HTTP: { PathPrefix: '/api/admin' } },
    { Action: 'allow', HTTP: { PathPrefix: '/api/' } },
  ];
  const conditions = requestConditionsOf({ permissions, isAllowedByDefault: false });
  expect(isAdmitted(conditions, { method: 'GET', target, headers: {} })).toBe(passes);
});
