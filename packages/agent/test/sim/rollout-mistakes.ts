import type { GlobalKind } from '../../src/features/federation/global-kind.js';
import { globalRollouts } from '../../src/features/rollouts/global-rollouts.js';
import type { StandingReport } from '../../src/features/rollouts/reports.js';
import { Starter } from '../../src/features/rollouts/server/starter.js';
import { WatchdogCore, type WatchdogInput } from '../../src/features/rollouts/watchdog-core.js';
import { WaveCore, type WaveInput } from '../../src/features/rollouts/wave-core.js';
import { runRollouts } from './rollout-run.js';

/** Number of seeds within which the simulation must detect an injected bug. */
const SEARCHED_SEEDS = 300;

type Undo = () => void;

/** A bug that is injected into the real code, to prove that the simulation would detect it. */
export interface Mistake {
  readonly name: string;
  /** Matches the violation that the bug must cause. */
  readonly violation: RegExp;
  plant(): Undo;
}

function replace<Owner, Name extends keyof Owner>(
  owner: Owner,
  name: Name,
  replacementOf: (original: Owner[Name]) => Owner[Name],
): Undo {
  const original = owner[name];
  owner[name] = replacementOf(original);
  return () => {
    owner[name] = original;
  };
}

function changeWatchdogInput(change: (input: WatchdogInput) => WatchdogInput): Undo {
  return replace(
    WatchdogCore.prototype,
    'step',
    (step) =>
      function (this: WatchdogCore, input, nowMs) {
        return step.call(this, change(input), nowMs);
      },
  );
}

function ignoreDamage(pattern: RegExp): Undo {
  return changeWatchdogInput(({ shown, lagMs }) => ({
    lagMs,
    shown: shown.map(({ damage, ...name }) => ({
      ...name,
      damage: pattern.test(damage.certain ?? '') ? { ...damage, certain: undefined } : damage,
    })),
  }));
}

function changeReports(change: Partial<StandingReport>): Undo {
  const changed = (input: WaveInput): WaveInput => {
    if (input.type !== 'report') return input;
    const standings = input.report.standings.map((one) => ({ ...one, ...change }));
    return { ...input, report: { ...input.report, standings } };
  };
  return replace(
    WaveCore.prototype,
    'step',
    (step) =>
      function (this: WaveCore, input, nowMs) {
        return step.call(this, changed(input), nowMs);
      },
  );
}

const kind = globalRollouts as Required<GlobalKind>;

/**
 * Injects a bug: staged values are not updated after an action of this type, unless the action
 * changed the record of a rollout.
 */
function skipStaging(type: string): Undo {
  return replace(kind, 'afterChange', (afterChange) => (transaction, change) => {
    const isOnRollout = change.keys.some((key) => key.startsWith('rollout/'));
    if (change.action.type !== type || isOnRollout) afterChange(transaction, change);
  });
}

/** All injected bugs. The first one needs the fewest seeds to be detected. */
export const mistakes: readonly Mistake[] = [
  {
    name: 'the log accepts rival writes',
    violation: /^rule 9/,
    plant: () => replace(kind, 'objectionToWrite', () => () => undefined),
  },
  {
    name: 'the primary ignores a datacenter that takes a rollout back',
    violation: /^rule [35]/,
    plant: () => changeReports({ reason: '' }),
  },
  {
    name: 'critical checks are ignored',
    violation: /^rule 3/,
    plant: () => ignoreDamage(/became critical/),
  },
  {
    name: 'vanished services are ignored',
    violation: /^rule 3/,
    plant: () => ignoreDamage(/no healthy instance/),
  },
  {
    name: 'a new critical check does not delay the next wave',
    violation: /^rule 3/,
    plant: () => changeReports({ suspect: '', suspectForMs: 0 }),
  },
  {
    name: 'a new leader continues the hold of its predecessor',
    violation: /^rule [37]/,
    plant: () => changeReports({ watchedForMs: 1e9 }),
  },
  {
    name: 'a datacenter that is cut off keeps the new values',
    violation: /^rule 6/,
    plant: () => changeWatchdogInput((input) => ({ ...input, lagMs: 0 })),
  },
  {
    name: 'a restored backup keeps its staged values',
    violation: /^rule restore/,
    plant: () => skipStaging('restore'),
  },
  {
    name: 'a rival write of one item leaves the others staged',
    violation: /^rule 2/,
    plant: () => skipStaging('apply'),
  },
  {
    name: 'a datacenter sends writes of its staged keys to the primary',
    violation: /^rule 9/,
    plant: () => replace(Starter.prototype, 'beforeSend', () => () => undefined),
  },
];

/**
 * Runs seeds with an injected bug.
 * @returns the first seed that detects it, with the violation; undefined if no seed does.
 */
export async function hunt({ plant, violation }: Mistake): Promise<string | undefined> {
  const undo = plant();
  try {
    for (let seed = 1; seed <= SEARCHED_SEEDS; seed += 1) {
      const found = (await runRollouts(seed)).violations.find((text) => violation.test(text));
      if (found !== undefined) return `seed ${seed}, ${found}`;
    }
    return undefined;
  } finally {
    undo();
  }
}
