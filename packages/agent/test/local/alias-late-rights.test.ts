import { setImmediate } from 'node:timers/promises';
import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import type { CheckDefinition } from '../../src/features/data/catalog/model.js';
import { LocalAliasCheck } from '../../src/machine/checks/alias-check.js';
import type { AclPermissions } from '../../src/request/access-rule.js';
import { RequestError } from '../../src/request/request-error.js';

const FAILING = { checkId: 'c', name: 'c', serviceId: 'pay', status: 'critical', output: 'full' };
const WAITING = expect.stringContaining('hidden until a server confirms');
const SHOWN = 'Aliased check "c" failing: full';
const all = () => true;

/** Runs an alias of a failing check for 30 s. */
async function run(rights: (clock: VirtualClock) => Promise<AclPermissions>) {
  const clock = new VirtualClock();
  const outputs: string[] = [];
  let lastAskedAtMs = 0;
  let onChange = () => {};
  const alias = new LocalAliasCheck({
    checkId: 'alias',
    serviceId: 'pay',
    node: 'n1',
    clock,
    token: () => '',
    authorizer: {
      permissionsOf() {
        lastAskedAtMs = clock.nowMs();
        return rights(clock);
      },
    },
    source: {
      serviceNameOf: (id) => id,
      checks: () => [FAILING as CheckDefinition],
      isStatusUnknown: () => false,
      onChange(listener) {
        onChange = listener;
        return () => undefined;
      },
    },
    report({ output }) {
      if (output === outputs.at(-1)) return;
      outputs.push(output);
      onChange();
    },
  });
  alias.start();
  while (clock.nowMs() < 30_000) {
    clock.advanceBy(100);
    await setImmediate();
  }
  alias.stop();
  return { outputs, lastAskedAtMs };
}

test('an alias applies rights that always come late, and keeps the output', async () => {
  const { outputs } = await run(
    (clock) => new Promise((resolve) => clock.schedule(clock.nowMs() + 1000, () => resolve(all))),
  );
  expect(outputs).toEqual([WAITING, SHOWN]);
});

const bearer = { accessorId: '', isAnonymous: false, unknownBecause: 'no leader' };

test.each([
  ['an error', () => Promise.reject(new RequestError('NO_LEADER', 'no leader'))],
  ['unknown rights', () => Promise.resolve(Object.assign(() => false, { bearer }))],
])('an alias asks again after %s', async (_, fail) => {
  const { outputs } = await run((clock) => (clock.nowMs() < 5000 ? fail() : Promise.resolve(all)));
  expect(outputs).toEqual([WAITING, SHOWN]);
});

test('an alias does not ask again for a token that is refused', async () => {
  const result = await run(() => Promise.reject(new RequestError('DENIED', 'ACL not found')));
  expect(result.outputs).toEqual([expect.stringContaining('needs service:read')]);
  expect(result.lastAskedAtMs).toBeLessThan(1000);
});
