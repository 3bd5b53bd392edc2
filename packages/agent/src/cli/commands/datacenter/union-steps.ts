import type * as api from '@konsul/client/api';
import { AgentError } from '../../../errors.js';
import { apiErrorOf, attempt } from '../../attempt.js';
import type { CommandContext } from '../../command.js';
import { warnOfCutOff } from './cut-off.js';
import { change, checkChange, statusOf } from './federation-status.js';
import { itemName } from './item-name.js';
import { isOpen, planOfPromotion, promote } from './promote.js';
import { planOfSwitch, switchPrimary } from './switch.js';
import { NO_TEST_COPY } from './test-copy.js';
import { commandOf, type UnionStep } from './union-plan.js';

/**
 * Returns the query parameter `dc` for a datacenter, or undefined if it is the agent's own
 * datacenter.
 */
type PlaceOf = (name: string) => string | undefined;

/** Maximum time that a new member has to copy all global data. */
const SYNC_WAIT_MS = 120_000;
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
      const epoch = (await statusOf(client, dc)).Epoch;
      const name = 'name' in step ? step.name : undefined;
      await checkChange(client, action, { dc, name, epoch }, number > 0);
    } catch (error) {
      if (!(error instanceof AgentError) || apiErrorOf(error)?.code !== 'LOCAL_ONLY') {
        throw error;
      }
      const all = steps.map(commandOf).join(', then ');
      const lack =
        step.type === 'found' ? `${step.at} has not bootstrapped a federation yet. ` : '';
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
  const status = await statusOf(client, placeOf(step.at));
  const count = status.OwnGlobalItems;
  switch (step.type) {
    case 'found':
      return [
        `${step.at} bootstraps a federation; its global data (${ITEMS}) stays as it is. Items: ${count}.`,
      ];
    case 'promote':
      return [...(await planOfPromotion(context, status)), NO_TEST_COPY];
    case 'switch': {
      const others = status.Members.filter((name) => name !== step.name);
      const warning = await warnOfCutOff(client, { primary: step.name, others });
      return [...planOfSwitch(step.at, step.name), ...warning];
    }
    case 'join':
      // Skip the comparison of data if an earlier step of this plan creates the primary: that
      // primary does not exist yet.
      return steps.some(({ type, at }) => ['found', 'promote'].includes(type) && at === step.name)
        ? [
            `${step.at} joins it. Its own global items (${count}) are set aside, unless ${step.name} has them with the same value.`,
          ]
        : await wordsOfJoining(context, step, placeOf);
  }
}

async function wordsOfJoining(
  { client }: CommandContext,
  { at, name }: Extract<UnionStep, { readonly type: 'join' }>,
  placeOf: PlaceOf,
): Promise<readonly string[]> {
  const query = { dc: placeOf(at), name };
  const call = client.call('GET /v1/operator/federation/preview', { query });
  const {
    Added: added,
    Replaced: replaced,
    Removed: removed,
  } = await attempt(`Error comparing with ${name}`, call);
  return [
    `${at} joins the federation of ${name} and takes over its global data (${ITEMS}). Items that come here: ${added.Count}.`,
    ...namesIn(removed, `Items set aside because ${name} does not have them`),
    ...namesIn(replaced, `Items set aside for another value at ${name}`),
    ...(replaced.Count + removed.Count === 0
      ? [`Nothing of ${at} is changed.`]
      : [
          'Set-aside items are not lost: "konsul datacenter set-aside" lists them with their values.',
        ]),
  ];
}

function namesIn(
  { Count: count, Keys: keys }: api.FederationKeyList,
  fate: string,
): readonly string[] {
  if (count === 0) return [];
  const shown = keys.slice(0, ITEMS_SHOWN_MAX);
  const rest = count > shown.length ? `, and ${count - shown.length} more` : '';
  return [`${fate}: ${count} (${shown.map(itemName).join(', ')}${rest}).`];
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
      const status = await statusOf(context.client, dc);
      if (step.type === 'promote') {
        requireDone(isOpen(await promote(context, status, { dc, without: 'silent' })), step);
      } else {
        await untilInSync(context, placeOf(step.name));
        const after = await switchPrimary(context, { dc, status }, step.name);
        requireDone(after.Primary === step.name, step);
      }
    }
  }
}

function requireDone(isDone: boolean, step: UnionStep): void {
  if (isDone) return;
  const detail = `A step did not finish. Run this command again, or continue with ${commandOf(step)}`;
  throw new AgentError('UNEXPECTED_RESPONSE', detail);
}

/**
 * Waits until a datacenter has all global data. After the time limit it returns anyway; the next
 * step then fails and reports why.
 */
async function untilInSync(
  { client, host }: CommandContext,
  dc: string | undefined,
): Promise<void> {
  host.progress?.describe(`Waiting until ${dc ?? 'this datacenter'} holds all global data`);
  for (let waitedMs = 0; waitedMs < SYNC_WAIT_MS; waitedMs += LOOK_INTERVAL_MS) {
    const status = await statusOf(client, dc);
    const isProven = status.ProofAge !== null;
    if (status.State === 'level' && isProven) return;
    await host.pause(LOOK_INTERVAL_MS);
  }
}
