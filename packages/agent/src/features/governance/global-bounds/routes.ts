import type * as api from '@konsul/client/api';
import { json } from '../../../kit/http/api-response.js';
import type { TypedRoute } from '../../../kit/http/typed-route.js';
import type { RouteContext } from '../../route-context.js';
import { globalUsage, type UsageReport } from './endpoints.js';

/** The size and the limits of global data. */
export function boundsRoutes({ requester }: RouteContext): readonly TypedRoute[] {
  return [
    {
      path: '/v1/global/usage',
      summary:
        'The size of global data and of its history, the limits of the primary (0: no limit), and whether it executes global writes.',
      methods: {
        GET: async ({ options }) => {
          const near = await requester.serve(globalUsage, {}, options);
          const { datacenter, primary } = near;
          if (primary === datacenter) return json(usageView(near, near));
          const far = await requester.serve(globalUsage, {}, { ...options, datacenter: primary });
          return json(usageView(far, near));
        },
      },
    },
  ];
}

function usageView(report: UsageReport, near: UsageReport): api.GlobalUsage {
  return {
    Primary: report.primary,
    Bytes: report.bytes,
    MaxBytes: report.maxBytes,
    Items: report.items,
    MaxItems: report.maxItems,
    WritesPerSecond: report.writesPerSecond,
    History: {
      Recording: report.isRecording,
      Bytes: report.historyBytes,
      MaxBytes: report.historyBytesMax,
    },
    PrimaryExecutes: report.isExecuting && near.isExecuting,
  };
}
