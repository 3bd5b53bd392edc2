import type { Clock, Logger } from '@konsul/runtime';
import { receiverEndpoint } from '../../config/receiver-endpoint.js';
import type { TelemetrySettings } from '../../config/server-settings.js';
import { LineSender } from './line-sender.js';
import { MetricsRelay, type Receiver } from './metrics-relay.js';
import { type OpenLink, openTcpLink, openUdpLink } from './receiver-link.js';
import { createDogstatsdFormat, type LineFormat, statsdLine } from './statsd-lines.js';

/**
 * Creates the relay that sends metrics to the configured programs. Returns undefined if none is
 * configured.
 */
export function createMetricsRelay(
  telemetry: TelemetrySettings,
  host: { readonly clock: Clock; readonly logger: Logger },
): MetricsRelay | undefined {
  const { statsdAddress, statsiteAddress, dogstatsdAddress, dogstatsdTags } = telemetry;
  const receiver = (
    key: string,
    address: string | undefined,
    transport: {
      readonly format: LineFormat;
      readonly openLink: OpenLink;
      readonly knowsHost: boolean;
    },
  ): readonly Receiver[] => {
    const to = address === undefined ? undefined : receiverEndpoint(address);
    if (to === undefined) return [];
    const { format, knowsHost, openLink } = transport;
    return [{ format, knowsHost, sender: new LineSender({ ...host, key, to, openLink }) }];
  };
  const plain = { format: statsdLine, knowsHost: false };
  const tagged = { format: createDogstatsdFormat(dogstatsdTags), knowsHost: true };
  const receivers = [
    ...receiver('statsd_address', statsdAddress, { ...plain, openLink: openUdpLink }),
    ...receiver('statsite_address', statsiteAddress, { ...plain, openLink: openTcpLink }),
    ...receiver('dogstatsd_addr', dogstatsdAddress, { ...tagged, openLink: openUdpLink }),
  ];
  return receivers.length === 0 ? undefined : new MetricsRelay(host.clock, receivers);
}
