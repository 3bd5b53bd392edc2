import type { ApiRequest } from '../../../kit/http/api-request.js';
import { HttpError } from '../../../kit/http/http-error.js';
import type { RouteContext } from '../../route-context.js';
import type { IntentionEdit } from './edit.js';
import { intentionEdit } from './endpoints.js';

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
  const outcome = await context.requester.write(intentionEdit, edit, request.options);
  if (outcome !== 'duplicate') return outcome === 'done';
  const { source, destination } = edit.command;
  throw new HttpError(500, `duplicate intention found: ${source} => ${destination}`);
}
