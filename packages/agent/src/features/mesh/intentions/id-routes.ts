import { randomUuid } from '@konsul/runtime/internal';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, json, text } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import type { AnswerTo } from '../../../kit/http/typed-route.js';
import { uuidProblem } from '../../../kit/http/uuid.js';
import type { RequestOptions } from '../../../request/requester.js';
import type { RouteContext } from '../../route-context.js';
import { readDefinition } from './body.js';
import { editIntention } from './change-entry.js';
import { settingOf } from './commands.js';
import { intentionList, intentionMatch } from './endpoints.js';
import { type Intention, WILDCARD } from './model.js';
import { intentionView } from './views.js';

/**
 * Creates an intention with a new id. Refused if there is one with the same source and destination.
 */
export async function createIntention(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'POST /v1/connect/intentions'>> {
  const definition = await readDefinition(
    request,
    randomUuid(context.rng),
    ({ source, destination }) => {
      if (source !== '' && destination !== '') return { source, destination };
      throw new HttpError(400, 'SourceName and DestinationName must be set');
    },
  );
  await editIntention(context, request, { command: settingOf(definition), condition: 'new' });
  return json({ ID: definition.id });
}

/** Reads an intention by its id. */
export async function readIntention(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/connect/intentions/:id'>> {
  const found = await findById(context, request);
  return found === undefined ? missing() : json(intentionView(found));
}

/** Changes an intention by its id. The source can change, the destination cannot. */
export async function changeIntention(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'PUT /v1/connect/intentions/:id'>> {
  const found = await findToChange(context, request);
  if (found === undefined) return missing();
  const { id, destination } = found;
  const definition = await readDefinition(request, id, (named) => {
    if (named.destination !== '' && named.destination !== destination) {
      throw new HttpError(
        400,
        `Cannot modify DestinationName for an intention once it exists: it is ${JSON.stringify(destination)}, got ${JSON.stringify(named.destination)}`,
      );
    }
    return { source: named.source === '' ? found.source : named.source, destination };
  });
  const isMoved = definition.source !== found.source;
  const edit = { command: settingOf(definition), condition: 'id', id, isMoved } as const;
  const isThere = await editIntention(context, request, edit);
  return isThere ? json({ ID: id }) : missing();
}

/** Deletes an intention by its id. A missing intention is no error. */
export async function deleteById(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'DELETE /v1/connect/intentions/:id'>> {
  const found = await findToChange(context, request);
  if (found === undefined) return json(true);
  const { id, source, destination } = found;
  const command = { type: 'intention-delete', source, destination } as const;
  await editIntention(context, request, { command, condition: 'id', id });
  return json(true);
}

/** The answer for a missing intention. */
export function missing(): ApiResponse<never> {
  return text(404, 'Intention not found');
}

async function findById(
  { requester }: RouteContext,
  request: ApiRequest,
  options: RequestOptions = request.options,
): Promise<Intention | undefined> {
  const id = request.parameter('id').toLowerCase();
  const problem = uuidProblem(id);
  if (problem !== undefined) {
    throw new HttpError(400, `failed intention lookup: index error: ${problem}`);
  }
  const { value } = await requester.read(intentionList, { by: 'id', names: [id] }, options);
  return value.find((one) => one.id !== '' && one.id.toLowerCase() === id);
}

/**
 * Finds the intention to change. Refuses a caller from whom it may be hidden: to such a caller it
 * looks missing, so a deletion would wrongly report success.
 */
async function findToChange(
  context: RouteContext,
  request: ApiRequest,
): Promise<Intention | undefined> {
  let isAnyHidden = false;
  const onTrimmed = (): void => {
    isAnyHidden = true;
  };
  const found = await findById(context, request, { ...request.options, onTrimmed });
  if (found !== undefined) return found;
  if (isAnyHidden) {
    throw new HttpError(403, 'Permission denied: no intention that the token may read has this id');
  }
  // Callers without a token are not told of hidden items.
  const anyOfThem = { by: 'destination', names: [WILDCARD] };
  await context.requester.read(intentionMatch, anyOfThem, request.options);
  return undefined;
}
