import type * as api from '@konsul/client/api';
import { client } from './api';
import { useOnce } from './once';

export type Permission = api.AclAuthorizationRequest;

/** The agent answers this many questions in one request. */
const QUESTION_COUNT_MAX = 64;

export function toWrite(Resource: string, Segment = ''): Permission {
  return { Resource, Segment, Access: 'write' };
}

/** The permission to write a config entry, which is named `KIND/NAME`. */
export function toWriteEntry(entry: string): Permission {
  const [kind = '', ...rest] = entry.split('/');
  if (kind === 'service-intentions') return toWrite('intention', rest.join('/'));
  if (kind.startsWith('service-')) return toWrite('service', rest.join('/'));
  return toWrite(kind === 'region' ? 'operator' : 'mesh');
}

/** The questions that the next requests ask, with the functions that take their answers. */
const waiting = new Map<string, Question>();

interface Question {
  readonly permission: Permission;
  readonly takers: ((isAllowed: boolean) => void)[];
}

/**
 * Whether the token has a permission. The questions of all rows of a list share their requests. A
 * failed request counts as a permission, since the servers check each write anyway.
 */
function isAllowed(permission: Permission): Promise<boolean> {
  if (waiting.size === 0) setTimeout(askWaiting);
  const key = JSON.stringify(permission);
  const question = waiting.get(key) ?? { permission, takers: [] };
  waiting.set(key, question);
  return new Promise((resolve) => question.takers.push(resolve));
}

async function askWaiting(): Promise<void> {
  const all = [...waiting.values()];
  waiting.clear();
  while (all.length > 0) {
    const asked = all.splice(0, QUESTION_COUNT_MAX);
    const body = asked.map(({ permission }) => permission);
    const answers = await client.call('POST /v1/internal/acl/authorize', { body }).catch(() => []);
    for (const [at, { takers }] of asked.entries()) {
      for (const take of takers) take(answers[at]?.Allow !== false);
    }
  }
}

/** Whether the token has each of these permissions. Until that is known, all count as given. */
export function usePermissions(permissions: readonly Permission[]): readonly boolean[] {
  const version = JSON.stringify(permissions);
  const { value } = useOnce(
    async () => ({ version, answers: await Promise.all(permissions.map(isAllowed)) }),
    version,
  );
  return value?.version === version ? value.answers : permissions.map(() => true);
}
