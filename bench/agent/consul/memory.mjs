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

/** The options with the agent on Node 24 as a further side, unless the bench itself runs on it. */
function withNode24(options) {
  const { commands, node24 } = options;
  if (node24 === process.execPath) return options;
  const command = commands.ours.replace(process.execPath, node24);
  return { ...options, commands: { ...commands, node24: command } };
}

export function measureMemory(options) {
  return withClusters(withNode24(withExecutable(options)), { clientCount: 1 }, async (clusters) => {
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
      ...(clusters.node24 ? linesOf('Node 24: client agent', 'node24', 'client') : []),
      ...(clusters.node24 ? linesOf('Node 24: server', 'node24', 'server') : []),
      ...(options.executable ? linesOf('executable as client agent', 'executable', 'client') : []),
    ];
  });
}
