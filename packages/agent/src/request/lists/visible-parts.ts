import type { AclPermissions } from '../access-rule.js';
import type { SharedEndpoint } from '../endpoint.js';
import { PASSED_OVER_WEIGHT } from '../long-answer.js';
import { type Mark, markOf } from '../show-answer.js';
import type { CutList } from './cut-list.js';
import type { Pace } from './pace.js';
import { Cutter, Part } from './part.js';

export interface VisibleParts {
  readonly parts: readonly Part[];
  readonly mark?: Mark | undefined;
}

export interface VisiblePartsOptions {
  readonly endpoint: SharedEndpoint;
  readonly may: AclPermissions;
  readonly partWeightMax: number;
  readonly pace: Pace;
}

/**
 * The parts of a list that a caller may see. They are cut as if the hidden items did not exist, so
 * that neither a cut nor a hash tells anything about those.
 */
export async function visibleParts(
  list: CutList,
  { endpoint, may, partWeightMax, pace }: VisiblePartsOptions,
): Promise<VisibleParts> {
  if (list.demands.every((demand) => may(demand))) return { parts: list.parts };
  const { rule, sharing } = endpoint;
  const cutter = new Cutter(partWeightMax);
  const parts: Part[] = [];
  const sources: [Part, number][] = [];
  const close = (): void => void parts.push(Part.from(cutter.cut(), sources.splice(0)));
  const addAll = (part: Part, items: readonly unknown[]): void => {
    let at = -1;
    for (const item of items) {
      at = part.items.indexOf(item, at + 1);
      if (at < 0) throw new TypeError(`the rule of ${endpoint.name} changes shared items`);
      sources.push([part, at]);
      if (cutter.add(item, sharing.nameOf(item), part.weights[at] as number)) close();
    }
  };
  let mark: Mark | undefined;
  for (const part of list.parts) {
    const shown = rule.show(part.items, may);
    if (shown.isTrimmed) mark ??= markOf(rule, part.items, may);
    if (shown.isTrimmed || cutter.length > 0) addAll(part, shown.value as readonly unknown[]);
    else parts.push(part);
    if (pace.isDue((part.items.length * PASSED_OVER_WEIGHT) / 4)) await pace.next();
  }
  if (cutter.length > 0) close();
  return { parts, mark };
}
