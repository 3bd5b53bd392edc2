import type * as api from '@konsul/client/api';
import { isDone, jsonOf } from '../call.js';
import { within } from '../operator.js';
import type { Violation, WorkloadContext } from '../workload.js';

const AREAS = '/v1/operator/area';
const REPAIR_MS = 60_000;

/**
 * Reduces the areas of a full mesh for `durationMs`.
 *
 * @param layout - the areas that stay, and the datacenters that relay from then on, as in
 * `dc1-dc2,dc1-dc3,dc1*`.
 */
export async function holdTopology(
  context: WorkloadContext,
  layout: string,
  durationMs: number,
): Promise<boolean | Violation> {
  const { datacenters, timeline, nowMs } = context;
  const words = layout.split(',');
  const disturbance = timeline.begin('topology', [], nowMs());
  const reduce = async (own: string): Promise<readonly api.Area[]> => {
    const client = context.client('operator', own);
    const areas = jsonOf<api.Area[]>(await client.get(AREAS)) ?? [];
    const isKept = ({ PeerDatacenter }: api.Area): boolean =>
      words.includes([own, PeerDatacenter].sort().join('-'));
    for (const area of areas) {
      const path = `${AREAS}/${area.ID}`;
      if (!isKept(area)) await client.call('DELETE', path);
      else if (words.includes(`${own}*`)) await client.put(path, '{"RelayTo":["*"]}');
    }
    return areas.filter((area) => !isKept(area));
  };
  const deleted = await Promise.all(datacenters.map(reduce));
  await context.sleep(durationMs);
  const repairs = datacenters.flatMap((own, at) =>
    (deleted[at] ?? []).map((area) => within(context, REPAIR_MS, () => create(context, own, area))),
  );
  const isRepaired = !(await Promise.all(repairs)).includes(false);
  disturbance.untilMs = nowMs();
  const detail = `not within ${REPAIR_MS / 1000} s`;
  return isRepaired || { promise: 'a deleted area can be created again', detail, calls: [] };
}

async function create(context: WorkloadContext, own: string, area: api.Area): Promise<boolean> {
  const client = context.client('operator', own);
  const { PeerDatacenter, RetryJoin } = area;
  const areas = jsonOf<api.Area[]>(await client.get(AREAS));
  if (areas?.some((one) => one.PeerDatacenter === PeerDatacenter)) return true;
  const body = JSON.stringify({ PeerDatacenter, RetryJoin });
  return isDone(await client.call('POST', AREAS, { body }));
}
