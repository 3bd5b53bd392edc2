import assert from 'node:assert/strict';
import { applyFaultPlan, generateFaultPlan } from '@konsul/simulation';

const FAULTS_MS = 20_000;

/**
 * Runs the world through a generated plan for all its nodes.
 *
 * @param options - `keepsPower` turns power failures into kills, for a program that does not sync its files.
 * @returns the number of faults.
 */
export async function runFaults(world, { keepsPower = false } = {}) {
  const options = { nodes: world.nodeNames(), durationMs: FAULTS_MS, faultCountMax: 8 };
  const plan = generateFaultPlan(world.rng('plan'), options).map((planned) =>
    keepsPower && planned.fault.type === 'crash'
      ? { ...planned, fault: { ...planned.fault, how: 'process' } }
      : planned,
  );
  const untilMs = world.clock.nowMs() + FAULTS_MS;
  applyFaultPlan(world, plan);
  await world.runAsync(untilMs);
  return plan.length;
}

export function killAndRestart(world, name) {
  world.crash(name, { type: 'process' });
  world.restart(name);
}

/** Runs until a program's further output matches, and returns the match. */
export async function nextOutput(world, program, pattern) {
  const { length } = program.stdout;
  const match = () => pattern.exec(program.stdout.slice(length));
  const isPrinted = await world.runUntilAsync(() => match() !== null, 120_000);
  assert.ok(
    isPrinted,
    `nothing matches ${pattern}:\n${program.stdout.slice(-2000)}${program.stderr}`,
  );
  return match();
}

/** The source of a client that prints the answers to a URL. */
export function poller(url) {
  return `setInterval(() => {
    fetch('${url}', { signal: AbortSignal.timeout(2000) })
      .then(async (response) => console.log(response.status, await response.text()))
      .catch((error) => console.log(error.name));
  }, 500);`;
}
