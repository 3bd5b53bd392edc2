import { seededRng, silentLogger } from '@konsul/runtime';
import { expect, test, vi } from 'vitest';
import { LocalRig } from '../../../../../test/local/local-rig.js';
import { defaultSettings } from '../../../../config/defaults.js';
import { ConditionReporter, type ReporterParts } from './condition-reporter.js';

test('a report is repeated by the size of the datacenter', async () => {
  const rig = new LocalRig();
  const serve = vi.fn(async () => ({ memberCount: 100_000 }));
  rig.conditions.raise('restart-needed', { evidence: '' });
  const reporter = new ConditionReporter({
    clock: rig.clock,
    conditions: rig.conditions,
    rng: seededRng(1),
    logger: silentLogger,
    config: { ...defaultSettings, nodeName: 'n1' },
    requester: { serve },
    lan: { memberCount: 10_000, localMember: () => ({ tags: {} }) },
    datacenterSize: () => 100_000,
  } as unknown as ReporterParts);
  await rig.pass(2_001_000);
  serve.mockClear();
  await rig.pass(4_000_000);
  expect(serve).toHaveBeenCalledTimes(2);
  reporter.stop();
});

test('the gossip tag comes and goes at the pace of the own pool', async () => {
  const rig = new LocalRig();
  const serve = vi.fn(async () => ({ memberCount: 100_000 }));
  const member = { tags: {} };
  const reporter = new ConditionReporter({
    clock: rig.clock,
    conditions: rig.conditions,
    rng: seededRng(1),
    logger: silentLogger,
    config: { ...defaultSettings, nodeName: 'n1' },
    requester: { serve },
    lan: {
      memberCount: 2000,
      members: () => [],
      localMember: () => member,
      setTags: async (tags: object) => Object.assign(member, { tags }),
    },
    datacenterSize: () => 100_000,
    linkCauseOf: () => 'refused',
  } as unknown as ReporterParts);
  await rig.pass(2_001_000);
  serve.mockRejectedValue(new Error('refused'));
  rig.conditions.raise('health-out-of-date', { evidence: '' });
  // The condition becomes active after 10 s.
  await rig.pass(51_000);
  expect(member.tags).toEqual({ failing: 'refused,health-out-of-date' });
  serve.mockResolvedValue({ memberCount: 100_000 });
  await rig.pass(41_000);
  expect(member.tags).toEqual({});
  rig.conditions.clear('health-out-of-date');
  await rig.pass(41_000);
  expect(serve.mock.lastCall).toContainEqual({ node: 'n1', conditions: [] });
  reporter.stop();
});
