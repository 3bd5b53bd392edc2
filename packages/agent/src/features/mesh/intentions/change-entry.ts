import { randomRatio } from '@konsul/runtime/core';
import { sleep } from '@konsul/runtime/internal';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { HttpError } from '../../../kit/http/http-error.js';
import { hasReason, RequestError } from '../../../request/request-error.js';
import type { RouteContext } from '../../route-context.js';
import {
  configApply,
  configDelete,
  configGet,
  type EntryQuery,
} from '../config-entries/endpoints.js';
import type { ConfigEntry } from '../config-entries/table.js';
import { type EditOutcome, editedEntry, type IntentionEdit } from './edit.js';
import { intentionEdit } from './endpoints.js';
import { INTENTIONS_KIND } from './model.js';

/** Maximum number of attempts to change an entry while other callers change it, too. */
const ATTEMPTS = 16;
/** The random pause between attempts doubles up to this, so that parallel callers stop colliding. */
const PAUSE_MS_MAX = 2000;

/**
 * Changes one intention if a condition holds, in one step, so that no other caller's intention is
 * lost. @returns whether the condition held.
 */
export async function editIntention(
  context: RouteContext,
  request: ApiRequest,
  wanted: Pick<IntentionEdit, 'command' | 'condition'> & Partial<IntentionEdit>,
): Promise<boolean> {
  const edit = { expectedIndex: 0, id: '', isMoved: false, ...wanted };
  const outcome = await context.requester
    .write(intentionEdit, edit, request.options)
    .catch((error: unknown) => {
      // A leader of release 0.10 takes edits only in a federation.
      if (!hasReason(error, 'UNSUPPORTED')) throw error;
      return changeEntry(context, request, edit);
    });
  if (outcome !== 'duplicate') return outcome === 'done';
  const { source, destination } = edit.command;
  throw new HttpError(500, `duplicate intention found: ${source} => ${destination}`);
}

/**
 * Makes an edit by a check-and-set of the config entry that contains all intentions of the
 * destination. If the entry changes meanwhile, the edit is made again on the new one.
 */
async function changeEntry(
  { requester, clock, rng }: RouteContext,
  { options }: ApiRequest,
  edit: IntentionEdit,
): Promise<EditOutcome> {
  const name = edit.command.destination;
  for (let attempt = 0; attempt < ATTEMPTS; attempt += 1) {
    const key = { kind: INTENTIONS_KIND, name };
    const entry = await readToChange(requester, key, options);
    const changed = editedEntry(entry, edit);
    if (changed === 'unchanged' || changed === 'duplicate') return changed;
    const condition = { isConditional: true, expectedIndex: entry?.modifyIndex ?? 0 };
    const isDone =
      changed === 'deleted'
        ? await requester.write(configDelete, { ...key, ...condition }, options)
        : await requester.write(configApply, { entry: changed, ...condition }, options);
    if (isDone) return 'done';
    await sleep(clock, randomRatio(rng) * Math.min(20 * 2 ** attempt, PAUSE_MS_MAX));
  }
  const subject = `the intentions of ${JSON.stringify(name)}`;
  throw new HttpError(500, `${subject} keep changing, or are in a rollout; try again`);
}

/**
 * Reads a config entry that the caller is about to change. If the read is denied, the error should
 * name the missing write permission instead. To provoke that error, this function sends a
 * conditional delete. The delete cannot remove anything, because its condition is that the entry
 * does not exist.
 */
async function readToChange(
  requester: RouteContext['requester'],
  key: EntryQuery,
  options: ApiRequest['options'],
): Promise<ConfigEntry | undefined> {
  try {
    const { value } = await requester.read(configGet, key, options);
    return value[0];
  } catch (error) {
    if (error instanceof RequestError && error.code === 'DENIED') {
      await requester.write(
        configDelete,
        { ...key, isConditional: true, expectedIndex: 0 },
        options,
      );
    }
    throw error;
  }
}
