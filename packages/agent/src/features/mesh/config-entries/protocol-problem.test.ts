import { expect, test } from 'vitest';
import { StateLog } from '../../../../test/support/state-log.js';
import { protocolProblem } from './protocol-problem.js';

const audit = { Name: 'audit', Permissions: [{ Action: 'allow' }] };
const tcp = { kind: 'service-defaults', name: 'db', content: { Protocol: 'tcp' } };
const intentions = (...Sources: object[]) => ({
  kind: 'service-intentions',
  name: 'db',
  content: { Sources },
});

test('stored Permissions of a TCP service block no other change of it', () => {
  const log = new StateLog();
  for (const entry of [tcp, intentions(audit)])
    log.apply({ type: 'config-set', entry, isConditional: false, expectedIndex: 0 });
  const problemOf = (entry: Parameters<typeof protocolProblem>[0]) =>
    protocolProblem(entry, log.state);
  expect(problemOf(intentions(audit, { Name: 'web', Action: 'deny' }))).toBeUndefined();
  expect(
    problemOf({ ...tcp, content: { Protocol: 'tcp', MaxInboundConnections: 9 } }),
  ).toBeUndefined();
  expect(problemOf(intentions(audit, { ...audit, Name: 'web' }))).toContain('for "web"');
});
