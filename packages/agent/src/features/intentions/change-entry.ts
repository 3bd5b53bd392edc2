import type { ApiRequest } from '../../kit/http/api-request.js';
import { HttpError } from '../../kit/http/http-error.js';
import { RequestError } from '../../request/request-error.js';
import {
  configApply,
  configDelete,
  configGet,
  type EntryQuery,
} from '../config-entries/endpoints.js';
import type { ConfigEntry, EntryDefinition } from '../config-entries/table.js';
import type { RouteContext } from '../route-context.js';
import { INTENTIONS_KIND } from './model.js';

/** Maximum number of attempts to change an entry while other callers change it, too. */
const ATTEMPTS = 16;

/**
 * Changes the config entry that contains all intentions for a destination. It does so in one step,
 * so that no other caller's intention is lost. If the entry changes meanwhile, `change` is called
 * again with the new one.
 *
 * @returns whether there was something to change.
 */
export async function changeEntry(
  { gateway }: RouteContext,
  { options }: ApiRequest,
  name: string,
  change: (entry: ConfigEntry | undefined) => EntryDefinition | 'deleted' | 'unchanged',
): Promise<boolean> {
  for (let attempt = 0; attempt < ATTEMPTS; attempt += 1) {
    const key = { kind: INTENTIONS_KIND, name };
    const entry = await readToChange(gateway, key, options);
    const changed = change(entry);
    if (changed === 'unchanged') return false;
    const condition = { isConditional: true, expectedIndex: entry?.modifyIndex ?? 0 };
    const isDone =
      changed === 'deleted'
        ? await gateway.write(configDelete, { ...key, ...condition }, options)
        : await gateway.write(configApply, { entry: changed, ...condition }, options);
    if (isDone) return true;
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
  gateway: RouteContext['gateway'],
  key: EntryQuery,
  options: ApiRequest['options'],
): Promise<ConfigEntry | undefined> {
  try {
    const { value } = await gateway.read(configGet, key, options);
    return value[0];
  } catch (error) {
    if (error instanceof RequestError && error.code === 'DENIED') {
      await gateway.write(configDelete, { ...key, isConditional: true, expectedIndex: 0 }, options);
    }
    throw error;
  }
}
