import type { Area } from '../table.js';

/** The pools to start and stop so that they match the areas in the state. */
export interface AreaPlan {
  readonly start: readonly Area[];
  /** Ids of pools to leave: their area was deleted, or they must restart with other settings. */
  readonly stop: readonly string[];
}

/** The settings of a running pool that cannot change while it runs. */
export interface RunningArea {
  readonly id: string;
  readonly peerDatacenter: string;
  readonly isTenant?: boolean | undefined;
}

/**
 * Compares the areas in the state with the running pools. After the plan was applied, the next one
 * is empty.
 */
export function planAreas(wanted: readonly Area[], running: readonly RunningArea[]): AreaPlan {
  const wantedById = new Map(wanted.map((area) => [area.id, area]));
  const runningById = new Map(running.map((area) => [area.id, area]));
  const isKept = (area: RunningArea): boolean => {
    const target = wantedById.get(area.id);
    return (
      target?.peerDatacenter === area.peerDatacenter &&
      (target.isTenant === true) === (area.isTenant === true)
    );
  };
  const kept = new Set(running.filter(isKept).map(({ id }) => id));
  return {
    start: wanted.filter(({ id }) => !kept.has(id)),
    stop: [...runningById.keys()].filter((id) => !kept.has(id)),
  };
}
