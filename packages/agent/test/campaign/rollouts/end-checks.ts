import { isDone, jsonOf, outcomeOf } from '../call.js';
import type { Client } from '../client.js';
import type { Ending, Violation } from '../workload.js';
import type { Course } from './course.js';
import { broken } from './promises.js';
import { idOf } from './start-trial.js';
import { hasIntention, intentionPath, keyOf, NEW, policyPath, type Rival } from './trial.js';
import { actionOf } from './value-checks.js';

/** Compares the global data at the end with the state of a rollout, and with its rivals' writes. */
export async function checkEnd(course: Course, end: Ending, client: Client): Promise<Violation[]> {
  const { trial, timeline, final } = course;
  const state = final?.record.State;
  if (state === 'open' || state === 'paused') return [broken(5, `it stays ${state}`, final?.call)];
  const violations: Violation[] = [];
  const finalValue = async (item: Rival['item']): Promise<string | undefined> =>
    item === 'a'
      ? end.keys.get(keyOf(trial, 'a'))
      : actionOf(await client.get(intentionPath(trial, item)));
  const rival = trial.rivals.find(({ call }) => outcomeOf(call) !== 'refused');
  // Below a prefix a write only starts another rollout, which may fail.
  if (
    rival &&
    isDone(rival.call) &&
    trial.cargo !== 'prefix' &&
    !timeline.mayBeUndone(rival.call)
  ) {
    const value = await finalValue(rival.item);
    const detail = `${rival.item} ends as ${value}, and the rollout as ${state}`;
    if (value !== rival.result) violations.push(broken('effect', detail, trial.start, rival.call));
  }
  const isNew = new Map([['b', end.keys.has(keyOf(trial, 'b'))]]);
  if (rival?.item !== 'a') isNew.set('a', (await finalValue('a')) === NEW);
  if (hasIntention(trial) && rival?.item !== 'web')
    isNew.set('web', (await finalValue('web')) === 'allow');
  const isPrepared = !trial.preparation.some((call) => timeline.mayBeUndone(call));
  if (trial.cargo === 'policy' && isPrepared) {
    isNew.set('the policy', (await client.get(policyPath(trial))).status === 404);
    violations.push(...(await checkLink(course, client)));
  }
  // A transaction is a plain write if its rollout prefix was lost.
  if (trial.cargo === 'prefix' && !isPrepared) return violations;
  if (isDone(trial.start) && idOf(trial) === undefined) {
    violations.push(broken(1, 'a write below a rollout prefix names no rollout', trial.start));
  }
  for (const [item, isItemNew] of isNew) {
    if (isItemNew === (state === 'done')) continue;
    const detail = `it ends as ${state ?? 'absent'}, and ${item} as ${isItemNew ? 'new' : 'old'}`;
    violations.push(broken(5, detail, trial.start, final?.call));
  }
  if (state === undefined && isDone(trial.start) && !timeline.mayBeUndone(trial.start)) {
    violations.push(broken(5, 'its record is lost', trial.start));
  }
  return violations;
}

async function checkLink({ trial, doneAtMs }: Course, client: Client): Promise<Violation[]> {
  if (trial.rename === undefined || Number.isFinite(doneAtMs)) return [];
  const read = await client.get(trial.tokenPath ?? '');
  const links = jsonOf<{ Policies?: { Name: string }[] | null }>(read)?.Policies ?? [];
  if (links.some(({ Name }) => Name === trial.name)) return [];
  return [broken('link', 'the token has lost its policy', trial.rename, read)];
}
