import { randomRatio } from '@konsul/runtime/core';
import { randomBelow, seededRng } from '@konsul/runtime/internal';
import { Violation } from './judge.js';
import { type Operation, operate } from './operations.js';
import { NAMES, type Parts, soundParts, World } from './world.js';

type Weights = Readonly<Record<string, number>>;

/** The relative frequency of each operation. */
const weights: Weights = {
  set: 12,
  delete: 5,
  'delete-all': 2,
  read: 4,
  cas: 4,
  calm: 8,
  pass: 15,
  deliver: 30,
  repeat: 3,
  stale: 6,
  lose: 2,
  commit: 8,
  cut: 2,
  heal: 3,
  elect: 2,
  local: 3,
  reap: 3,
  promote: 3,
  remove: 0.4,
  switch: 3,
  found: 1,
  join: 3,
  backup: 2,
  restore: 1,
  rollback: 1,
  restart: 1,
  wipe: 0.3,
};

/** Operations after which data may be set aside. */
const COSTLY: readonly string[] = ['promote', 'rollback'];

function drawType(bag: Weights, at: number): string {
  let left = at;
  for (const [type, weight] of Object.entries(bag)) {
    left -= weight;
    if (left < 0) return type;
  }
  return 'pass';
}

/**
 * Draws the operations of a run.
 *
 * @param focus factors that make some operations more frequent.
 */
export function draw(seed: number, count: number, focus: Weights = {}): readonly Operation[] {
  const rng = seededRng(seed);
  const operations: Operation[] = [];
  const bag = Object.fromEntries(
    Object.entries(weights).map(([type, weight]) => [type, weight * (focus[type] ?? 1)]),
  );
  const sum = Object.values(bag).reduce((total, weight) => total + weight, 0);
  if (seed % 4 !== 0) operations.push(...founding);
  while (operations.length < count) {
    const type = drawType(bag, randomRatio(rng) * sum);
    const operation = {
      type,
      datacenter: randomBelow(rng, NAMES.length),
      key: randomBelow(rng, 3),
      detail: randomBelow(rng, 60),
    };
    // For odd seeds, leave out the `COSTLY` operations, after which data may be set aside.
    if (seed % 2 === 0 || !COSTLY.includes(type)) operations.push(operation);
  }
  return operations;
}

const at = (type: string, datacenter: number, detail = 0): Operation => ({
  type,
  datacenter,
  key: 0,
  detail,
});

/** The initial operations: dc1 creates the federation, and the others join. */
const founding: readonly Operation[] = [
  at('found', 0),
  at('calm', 0, 10),
  at('join', 1),
  at('join', 2),
  at('calm', 0, 40),
];

export interface Outcome {
  readonly violation: string | undefined;
  readonly acceptedCount: number;
  readonly trace: readonly string[];
}

export function play(
  seed: number,
  operations: readonly Operation[],
  { parts = soundParts, isTraced = false }: { parts?: Parts; isTraced?: boolean } = {},
): Outcome {
  const trace: string[] = [];
  const world = new World(seed, parts, isTraced ? trace : undefined);
  const outcome = (violation?: string): Outcome => ({
    violation,
    acceptedCount: world.judge.acceptedCount,
    trace,
  });
  try {
    for (const operation of operations) operate(world, operation);
    world.settle();
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    return outcome(error.message);
  }
  return outcome();
}

/** Shrinks a failing run by removing operations that are not needed to reproduce the violation. */
export function shrink(
  seed: number,
  operations: readonly Operation[],
  parts: Parts = soundParts,
): readonly Operation[] {
  let kept = operations;
  for (let size = kept.length >> 1; size >= 1; size >>= 1) {
    for (let start = 0; start < kept.length;) {
      const less = [...kept.slice(0, start), ...kept.slice(start + size)];
      if (play(seed, less, { parts }).violation === undefined) start += size;
      else kept = less;
    }
  }
  return kept;
}
