import type { RequestOptions } from '../../../../request/requester.js';
import { dnsObstacles } from '../../explain/agent/dns-obstacle.js';
import type { ExplainContext } from '../../explain/agent/inquiry.js';
import { refusingCounts } from '../../explain/agent/refusing-counts.js';
import { type JudgedService, judgeCounted } from '../counted-services.js';
import type { CountedService } from '../messages.js';

export type ServiceJudge = (counted: CountedService) => JudgedService;

/** Gathers what the verdicts of a list need beside the catalogue. Never rejects. */
export async function serviceJudge(
  context: ExplainContext,
  options: RequestOptions,
): Promise<ServiceJudge> {
  const [refusingCount, dnsObstacle] = await Promise.all([
    refusingCounts(context, options),
    dnsObstacles(context, options.datacenter || context.config.datacenter),
  ]);
  return (counted) => judgeCounted(counted, refusingCount, dnsObstacle(counted.service));
}
