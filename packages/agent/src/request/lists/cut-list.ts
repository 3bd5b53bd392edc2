import { filteredOut } from '../../store/filtered.js';
import { isSame } from '../../store/structural-equality.js';
import type { AclDemand } from '../access-rule.js';
import type { SharedEndpoint } from '../endpoint.js';
import { PASSED_OVER_WEIGHT } from '../long-answer.js';
import { weightOf } from '../weight.js';
import type { Pace } from './pace.js';
import { Cutter, Part, type Run } from './part.js';
import { SufficientRights } from './sufficient-rights.js';
import { LIST_WEIGHT_MAX } from './wire.js';

/** The most work for one item. Cutting does not look into long texts and values. */
const ITEM_WORK_MAX = 2048;

interface KnownPart {
  readonly part: Part;
  readonly rights: SufficientRights;
}

/** One version of a list, with all its items, whoever may see them. */
export interface CutList {
  readonly parts: readonly Part[];
  readonly weight: number;
  /** A caller with these rights may see every item. */
  readonly demands: readonly AclDemand[];
  /** The parts by the name of their first item, for cutting the next version. */
  readonly byName: ReadonlyMap<string, KnownPart>;
}

export interface CutOptions {
  readonly endpoint: SharedEndpoint;
  /** An earlier version of the list, whose unchanged parts are reused. */
  readonly former: CutList | undefined;
  readonly partWeightMax: number;
  readonly pace: Pace;
}

/** Cuts a list into parts. @returns undefined if it is too long to be shared. */
export async function cutList(
  items: Iterable<unknown>,
  { endpoint, former, partWeightMax, pace }: CutOptions,
): Promise<CutList | undefined> {
  const cutter = new Cutter(partWeightMax);
  const parts: Part[] = [];
  const byName = new Map<string, KnownPart>();
  const rights = new SufficientRights();
  let listWeight = 0;
  /** The former part that has the same items as the present run so far. */
  let same: KnownPart | undefined;
  const close = (): void => {
    const run = cutter.cut();
    const known = same?.part.items.length === run.items.length ? same : newPart(run, endpoint);
    parts.push(known.part);
    byName.set(endpoint.sharing.nameOf(run.items[0]), known);
    for (const demand of known.rights.demands) rights.add(demand);
  };
  /** @returns the work that it took. */
  const add = (item: unknown): number => {
    const name = endpoint.sharing.nameOf(item);
    const at = cutter.length;
    if (at === 0) same = former?.byName.get(name);
    if (!isSame(item, same?.part.items[at])) same = undefined;
    const weight = same?.part.weights[at] ?? weightOf(item);
    listWeight += weight;
    if (cutter.add(item, name, weight)) close();
    return Math.min(weight / 4, ITEM_WORK_MAX);
  };
  for (const item of items) {
    const work = PASSED_OVER_WEIGHT + (item === filteredOut ? 0 : add(item));
    if (listWeight > LIST_WEIGHT_MAX) return undefined;
    if (pace.isDue(work)) await pace.next();
  }
  if (cutter.length > 0) close();
  return { parts, weight: listWeight, demands: rights.demands, byName };
}

function newPart(run: Run, { response, rule }: SharedEndpoint): KnownPart {
  return { part: new Part(run, response), rights: SufficientRights.of(rule, run.items) };
}
