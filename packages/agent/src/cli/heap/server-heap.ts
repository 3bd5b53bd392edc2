import type { Logger } from '@konsul/runtime';
import type { HostHeap } from '../../host.js';
import { createProcessHeap } from '../../telemetry/process-heap.js';
import { MIB } from './heap-decisions.js';
import { FORMER_OPTIONS, presentPlan } from './larger-heap.js';
import { startCollection } from './v8-heap.js';

/** The heap of the server in this process. Logs its limit. */
export function openServerHeap(logger: Logger): HostHeap {
  const { limitBytes, isGiven, wantedMebibytes } = presentPlan();
  const { env } = process;
  const former = env[FORMER_OPTIONS];
  if (former !== undefined) {
    // The scripts of checks and watches must not inherit the server's limit.
    delete env[FORMER_OPTIONS];
    if (former === '') delete env['NODE_OPTIONS'];
    else env['NODE_OPTIONS'] = former;
  }
  logger.info('the heap is limited', {
    limit: `${Math.round(limitBytes / MIB)} MiB`,
    by: isGiven && former === undefined ? 'flag' : wantedMebibytes ? 'Node' : 'memory',
    ...(wantedMebibytes && {
      advice: `NODE_OPTIONS=--max-old-space-size=${wantedMebibytes} gives it half of the memory`,
    }),
  });
  return createProcessHeap({ limitBytes, startCollection });
}
