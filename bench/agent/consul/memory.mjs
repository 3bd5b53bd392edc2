// The row that measures the memory of a server and a client agent: idle, and some time after a load.
import { setTimeout as sleep } from 'node:timers/promises';
import { memoryOf } from '../../../test/support/load/machine.mjs';
import { writeData } from '../speed/data.mjs';
import { bySide, withClusters, withExecutable } from './clusters.mjs';
import { entrance, NEW_READ, PUT, REPEATED_READ } from './requests.mjs';
import { wrkLoad } from './wrk-load.mjs';

const LOADS = [NEW_READ, REPEATED_READ, PUT];
/** The duration of each load, as a multiple of `secs`. */
const LOAD_LENGTH = 2;
/** The time from the start until the first reading, as a share of `pause`. */
const IDLE_SHARE = 1 / 3;

const read = (cluster) => ({ server: memoryOf(cluster.pid(0)), client: memoryOf(cluster.pid(1)) });

/** Loads one side after the other, and reads each side `pause` seconds after its own load. */
async function readAfterLoad(clusters, { secs, pause }) {
  const readings = {};
  for (const [side, cluster] of Object.entries(clusters)) {
    await writeData(cluster.http(0));
    for (const request of LOADS) await wrkLoad(entrance(cluster), request)(secs * LOAD_LENGTH);
    readings[side] = sleep(pause * 1000).then(() => read(cluster));
    // A failure is reported where the reading is awaited.
    readings[side].catch(() => undefined);
  }
  return await bySide(readings, (reading) => reading);
}

export function measureMemory(options) {
  return withClusters(withExecutable(options), { clientCount: 1 }, async (clusters) => {
    await sleep(options.pause * IDLE_SHARE * 1000);
    const moments = {
      idle: await bySide(clusters, read),
      ...(!options.idle && { 'after a load': await readAfterLoad(clusters, options) }),
    };
    const linesOf = (title, side, role) =>
      Object.entries(moments).flatMap(([moment, readings]) =>
        ['resident', 'private'].map((kind) => ({
          measure: `${title} ${moment}, ${kind}`,
          unit: 'MB',
          ours: readings[side][role][kind],
          peer: readings.peer[role][kind],
        })),
      );
    return [
      ...linesOf('client agent', 'ours', 'client'),
      ...linesOf('server', 'ours', 'server'),
      ...(options.executable ? linesOf('executable as client agent', 'executable', 'client') : []),
    ];
  });
}
