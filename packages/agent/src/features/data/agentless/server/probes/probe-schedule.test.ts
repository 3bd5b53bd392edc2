import { silentLogger } from '@konsul/runtime';
import { World } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { instanceAt, SILENT } from '../../../../../../test/support/instance-leader.js';
import { Hooks } from '../../../../../store/hooks.js';
import { emptyState } from '../../../../../store/state.js';
import type { ChangeListener } from '../../../../../store/state-holder.js';
import { StateTransaction } from '../../../../../store/state-transaction.js';
import { AgentConditions } from '../../../../../telemetry/conditions.js';
import { VirtualTime } from '../../../../../testing/virtual-time.js';
import { putInstance, removeInstance } from '../../listing.js';
import type { CheckResult, Instance } from '../../model.js';
import { noOpinion, type Opinion } from './opinions.js';
import { ProbeSchedule } from './probe-schedule.js';

const TCP = { tcp: 'localhost:80', intervalMs: 10_000 };
const ANSWER: Opinion = { kind: 'answer', status: 'passing', output: 'fine' };
const SILENCE: Opinion = { kind: 'silence', status: 'critical', output: 'refused' };

/** A leader whose servers all give the same verdict. */
class Leader {
  verdict: Opinion | Promise<Opinion> = ANSWER;
  checkTargets = ['10.7.0.0/16'];
  probeCount = 0;
  readonly consensus = { isReadyLeader: true };
  readonly reports: CheckResult[] = [];
  readonly world = new World({ seed: 1 });
  readonly conditions = new AgentConditions({ clock: this.world.clock, logger: silentLogger });
  readonly #holder = {
    state: emptyState({ hooks: new Hooks([]) }),
    onChanged: (listener: ChangeListener) => {
      this.#listener = listener;
      return () => undefined;
    },
  };
  #listener: ChangeListener | undefined;
  readonly schedule: ProbeSchedule;

  constructor(...instances: readonly Instance[]) {
    for (const instance of instances) this.put(instance);
    const { conditions, checkTargets, world } = this;
    const config = {
      agentless: { callers: ['10.0.0.0/24'], checkTargets, probesPerSecondMax: 10 },
    };
    const context = { config, conditions, clock: world.clock, rng: world.rng('probes') };
    this.schedule = new ProbeSchedule({
      server: { context, holder: this.#holder, consensus: this.consensus } as never,
      calls: {
        verdictOn: async () => {
          this.probeCount += 1;
          return await this.verdict;
        },
      },
      rule: () => ({ checkTargets: this.checkTargets, servers: [] }),
      report: (_key, _checkId, result) => this.reports.push(result),
    });
  }

  put(instance: Instance, change: typeof putInstance = putInstance): void {
    const transaction = new StateTransaction(this.#holder.state, 1);
    change(transaction, instance, 'dc1');
    const { state, touched } = transaction.commit();
    this.#holder.state = state;
    this.#listener?.(touched);
  }

  run(seconds: number): Promise<void> {
    const time = new VirtualTime(this.world);
    return time.run(() => time.sleep(seconds * 1000), 2 * seconds * 1000);
  }

  get raised(): string[] {
    return this.conditions.list().map(({ name }) => name);
  }
}

function withResult(instance: Instance, result: CheckResult): Instance {
  return { ...instance, checks: instance.checks.map((check) => ({ ...check, ...result })) };
}

test('a new check runs within a second, then at its interval, until it is removed', async () => {
  const leader = new Leader();
  leader.put(instanceAt(1, TCP, { ttlMs: 1000 }));
  await leader.run(21);
  expect(leader.reports).toEqual(
    Array(3).fill({ status: 'passing', output: 'fine', isSilent: false }),
  );
  leader.put(instanceAt(1), removeInstance);
  await leader.run(30);
  expect(leader.probeCount).toBe(3);
});

test('a new instance that listens late is found soon, and then probed at its interval', async () => {
  const leader = new Leader();
  leader.verdict = SILENCE;
  leader.put(instanceAt(1, { ...TCP, intervalMs: 300_000 }));
  await leader.run(4);
  leader.verdict = ANSWER;
  await leader.run(3);
  expect(leader.reports.at(-1)?.status).toBe('passing');
  const count = leader.probeCount;
  await leader.run(200);
  expect(leader.probeCount).toBe(count);
});

test('a check that the settings forbid keeps its status, and its output says why', async () => {
  const leader = new Leader(instanceAt(1, TCP));
  leader.checkTargets = ['10.8.0.0/16'];
  await leader.run(5);
  const output = 'Not run: its target is not in agentless.check_targets';
  expect(leader.reports).toEqual([{ status: 'passing', output, isSilent: false }]);
  expect([leader.probeCount, leader.raised]).toEqual([0, ['check-not-run']]);
  leader.checkTargets = ['10.7.0.0/16'];
  await leader.run(10);
  expect([leader.probeCount, leader.raised]).toEqual([1, []]);
});

test('servers that cannot tell change nothing, and raise a condition until the leadership ends', async () => {
  const leader = new Leader(instanceAt(1, TCP));
  leader.verdict = noOpinion('busy');
  await leader.run(25);
  expect([leader.reports, leader.raised]).toEqual([[], ['check-not-run']]);
  leader.schedule.stop();
  await leader.run(25);
  expect([leader.probeCount, leader.raised]).toEqual([3, []]);
});

test("a new leader's first failure does not pass the threshold", async () => {
  const instance = instanceAt(1, { ...TCP, failuresBeforeCritical: 3 });
  const leader = new Leader(
    withResult(instance, { status: 'passing', output: 'fine', isSilent: false }),
  );
  leader.verdict = SILENCE;
  await leader.run(30);
  expect([leader.probeCount, leader.reports]).toEqual([3, [{ ...SILENT, output: 'refused' }]]);
});

test('the result of a probe for an earlier registration is dropped', async () => {
  const leader = new Leader(instanceAt(1, TCP));
  let finish = (_: Opinion): void => undefined;
  leader.verdict = new Promise((resolve) => {
    finish = resolve;
  });
  await leader.run(2);
  leader.put({ ...instanceAt(1, TCP), registrationIndex: 2 });
  leader.verdict = ANSWER;
  finish(SILENCE);
  await leader.run(2);
  expect(leader.reports.map(({ status }) => status)).toEqual(['passing']);
});

test.each([
  [false, 6],
  [true, 0],
])(
  'a hidden instance (by its setting: %s) gets %d probes in an hour, and no more',
  async (isBySetting, count) => {
    const leader = new Leader();
    const hidden = { atWallMs: leader.world.clock.wallMs(), isBySetting };
    leader.put({ ...withResult(instanceAt(1, { ...TCP, intervalMs: 600_000 }), SILENT), hidden });
    await leader.run(7200);
    expect(leader.probeCount).toBe(count);
  },
);

test('checks beyond the limit of probes run late, which raises a condition', async () => {
  const instances = Array.from({ length: 80 }, (_, at) =>
    instanceAt(at, { ...TCP, intervalMs: 1000 }),
  );
  const leader = new Leader(...instances);
  await leader.run(40);
  expect(leader.probeCount).toBeLessThanOrEqual(402);
  expect(leader.raised).toEqual(['probes-late']);
});

test('a leader in doubt drops its results, and probes again without waiting for the interval', async () => {
  const leader = new Leader(instanceAt(1, { ...TCP, intervalMs: 300_000 }));
  leader.verdict = SILENCE;
  leader.consensus.isReadyLeader = false;
  while (leader.probeCount === 0) await leader.run(1);
  expect(leader.reports).toEqual([]);
  leader.verdict = ANSWER;
  leader.consensus.isReadyLeader = true;
  await leader.run(5);
  expect(leader.reports.map(({ status }) => status)).toEqual(['passing']);
});
