import { AgentError } from '../../../errors.js';
import type { DemoModel } from './demo-model.js';
import { areas } from './models/areas.js';
import { hub } from './models/hub.js';
import { lan } from './models/lan.js';
import { segments } from './models/segments.js';
import { tour } from './models/tour.js';
import { wan } from './models/wan.js';

/** All demos by name. */
export const models: ReadonlyMap<string, DemoModel> = new Map([
  ['tour', tour],
  ['lan', lan],
  ['segments', segments],
  ['wan', wan],
  ['areas', areas],
  ['hub', hub],
]);

/**
 * The demo that the option `-model` names. Default: the tour.
 *
 * @throws AgentError INVALID_USAGE that lists the models.
 */
export function chooseModel(name = 'tour'): DemoModel {
  const model = models.get(name.trim().toLowerCase());
  if (model !== undefined) return model;
  const known = [...models.keys()].join(', ');
  throw new AgentError('INVALID_USAGE', `-model must be one of ${known}, not "${name}"`);
}
