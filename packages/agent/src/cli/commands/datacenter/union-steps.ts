import { AgentError } from '../../../errors.js';
import { view } from '../../attempt.js';
import type { CommandContext } from '../../command.js';
import type { JsonView } from '../../json-view.js';
import { warnOfCutOff } from './cut-off.js';
import { itemName } from './item-name.js';
import { isOpen, planOfPromotion, promote } from './promote.js';
import { change, checkChange, membersOf, standingOf } from './standing.js';
import { planOfSwitch, switchPrimary } from './switch.js';
import { commandOf, type UnionStep } from './union-plan.js';

/**
 * Returns the query parameter `dc` for a datacenter, or undefined if it is the agent's own
 * datacenter.
 */
type PlaceOf = (name: string) => string | undefined;

/** Maximum time that a new member has to copy all global data. */
const LEVEL_WAIT_MS = 120_000;
const LOOK_INTERVAL_MS = 500;
const ITEMS = 'keys, queries, tokens, policies and the like';
/** Maximum number of items that the printed plan lists. */
const ITEMS_SHOWN_MAX = 10;

/**
 * Asks the servers whether they would refuse a step. Changes nothing. @throws AgentError with the
 * reason.
 */
export async function checkSteps(
  { client }: CommandContext,
  steps: readonly UnionStep[],
  placeOf: PlaceOf,
): Promise<void> {
  for (const [number, step] of steps.entries()) {
    const dc = placeOf(step.at);
    try {
      // Only the first step can be checked fully, because later steps depend on the results of
      // earlier ones. For later steps, check only the caller's rights.
      const action = number === 0 ? step.type : 'found';
      const epoch = (await standingOf(client, dc)).field('Epoch').text();
      const name = 'name' in step ? step.name : undefined;
      await checkChange(client, action, { dc, name, epoch }, number > 0);
    } catch (error) {
      if (!(error instanceof AgentError) || !error.detail.includes('decided there alone')) {
        throw error;
      }
      const all = steps.map(commandOf).join(', then ');
      const lack = step.type === 'found' ? `${step.at} has not founded a federation yet. ` : '';
      const rule = `Without access control, only an agent of ${step.at} can change ${step.at}`;
      const detail = `${lack}${rule}, so nothing was changed. Step by step: ${all}`;
      throw new AgentError(error.code, detail, { cause: error });
    }
  }
}

/** Describes all steps in words. */
export async function wordsOfSteps(
  context: CommandContext,
  steps: readonly UnionStep[],
  placeOf: PlaceOf,
): Promise<readonly string[]> {
  const words: string[] = [];
  for (const step of steps) words.push(...(await wordsOf(context, { step, steps }, placeOf)));
  return words;
}

async function wordsOf(
  context: CommandContext,
  { step, steps }: { readonly step: UnionStep; readonly steps: readonly UnionStep[] },
  placeOf: PlaceOf,
): Promise<readonly string[]> {
  const { client } = context;
  const standing = await standingOf(client, placeOf(step.at));
  const count = standing.field('OwnGlobalItems').text();
  switch (step.type) {
    case 'found':
      return [
        `${step.at} founds a federation; its global data (${ITEMS}) stays as it is. Items: ${count}.`,
      ];
    case 'promote':
      return await planOfPromotion(context, standing);
    case 'switch': {
      const others = membersOf(standing).filter((name) => name !== step.name);
      const warning = await warnOfCutOff(client, { primary: step.name, others });
      return [...planOfSwitch(step.at, step.name), ...warning];
    }
    case 'join':
      // Skip the comparison of data if an earlier step of this plan creates the primary: that
      // primary does not exist yet.
      return steps.some(({ type, at }) => ['found', 'promote'].includes(type) && at === step.name)
        ? [
            `${step.at} joins it; of its own items (${count}) those that ${step.name} does not have alike are set aside.`,
          ]
        : await wordsOfJoining(context, step, placeOf);
  }
}

async function wordsOfJoining(
  { client }: CommandContext,
  { at, name }: Extract<UnionStep, { readonly type: 'join' }>,
  placeOf: PlaceOf,
): Promise<readonly string[]> {
  const path = 'operator/federation/preview';
  const query = { dc: placeOf(at), name };
  const forecast = await view(`Error comparing with ${name}`, client, { path, query });
  const [added, replaced, removed] = ['Added', 'Replaced', 'Removed'].map((fate) =>
    forecast.field(fate),
  );
  return [
    `${at} joins the federation of ${name} and takes over its global data (${ITEMS}). Items that come here: ${countOf(added)}.`,
    ...namesIn(removed, `Items set aside because ${name} does not have them`),
    ...namesIn(replaced, `Items set aside for another value at ${name}`),
    ...(countOf(replaced) + countOf(removed) === 0
      ? [`Nothing of ${at} is changed.`]
      : ['What is set aside is not lost: "datacenter set-aside" lists it with its values.']),
  ];
}

function countOf(list: JsonView | undefined): number {
  return list?.field('Count').number() ?? 0;
}

function namesIn(list: JsonView | undefined, fate: string): readonly string[] {
  const count = countOf(list);
  if (list === undefined || count === 0) return [];
  const shown = list.field('Keys').items().slice(0, ITEMS_SHOWN_MAX);
  const rest = count > shown.length ? `, and ${count - shown.length} more` : '';
  return [`${fate}: ${count} (${shown.map((key) => itemName(key.text())).join(', ')}${rest}).`];
}

/** Executes all steps in order. @throws AgentError that names the failed step. */
export async function carryOut(
  context: CommandContext,
  steps: readonly UnionStep[],
  placeOf: PlaceOf,
): Promise<void> {
  for (const step of steps) {
    const dc = placeOf(step.at);
    if (step.type === 'found') await change(context.client, 'found', { dc });
    else if (step.type === 'join') await change(context.client, 'join', { dc, name: step.name });
    else {
      const standing = await standingOf(context.client, dc);
      if (step.type === 'promote') {
        requireDone(isOpen(await promote(context, standing, { dc, without: 'silent' })), step);
      } else {
        await untilLevel(context, placeOf(step.name));
        const after = await switchPrimary(context, { dc, standing }, step.name);
        requireDone(after.field('Primary').text() === step.name, step);
      }
    }
  }
}

function requireDone(isDone: boolean, step: UnionStep): void {
  if (isDone) return;
  const detail = `It is not finished: try again, or go on by ${commandOf(step)}`;
  throw new AgentError('UNEXPECTED_RESPONSE', detail);
}

/**
 * Waits until a datacenter has all global data. After the time limit it returns anyway; the next
 * step then fails and reports why.
 */
async function untilLevel({ client, host }: CommandContext, dc: string | undefined): Promise<void> {
  host.progress?.describe(`Waiting until ${dc ?? 'this datacenter'} holds all global data`);
  for (let waitedMs = 0; waitedMs < LEVEL_WAIT_MS; waitedMs += LOOK_INTERVAL_MS) {
    const standing = await standingOf(client, dc);
    const isProven = standing.field('ProofAge').text() !== '';
    if (standing.field('State').text() === 'level' && isProven) return;
    await host.pause(LOOK_INTERVAL_MS);
  }
}
