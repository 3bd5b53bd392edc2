import { demandAll } from '../../../kit/access-rules.js';
import type { ServerEndpoint } from '../../../request/endpoint.js';
import { count, flag, messageCodec, text } from '../../../store/message.js';
import type { Quotas, Usage } from './usage.js';

/** The size of global data, and the limits that the answering server has. */
export interface UsageReport extends Usage, Quotas {
  readonly datacenter: string;
  readonly primary: string;
  readonly writesPerSecond: number;
  readonly isRecording: boolean;
  readonly historyBytes: number;
  readonly historyBytesMax: number;
  /** Whether the primary executes this datacenter's global writes. */
  readonly isExecuting: boolean;
}

/** The size of global data in a datacenter. Only the primary's limits have an effect. */
export const globalUsage: ServerEndpoint<object, UsageReport> = {
  name: 'GlobalBounds.Usage',
  kind: 'server',
  rule: demandAll(() => [{ resource: 'operator', name: '', access: 'read' }]),
  request: messageCodec({}),
  response: messageCodec<UsageReport>({
    datacenter: text(1),
    primary: text(2),
    bytes: count(3),
    items: count(4),
    maxBytes: count(5),
    maxItems: count(6),
    writesPerSecond: count(7),
    isRecording: flag(8),
    historyBytes: count(9),
    historyBytesMax: count(10),
    isExecuting: flag(11),
  }),
  isLeaderOnly: true,
  isRepeatable: true,
};
