import type { ServerHttp2Stream } from 'node:http2';
import type { PlanFollower } from '@konsul/mesh/internal';
import type { Cancel, Metrics } from '@konsul/runtime';
import type { SidecarLink } from '../../features/operations/sidecars/agent/own-sidecars.js';
import { ClientFeed } from './client-feed.js';
import { type Feed, type FeedOptions, STATUS, type Status } from './feed.js';
import { KEEPALIVE_MARK, takesKeepalive } from './keepalive.js';
import { SidecarFeed } from './sidecar-feed.js';
import { StreamOrder } from './stream-order.js';
import { type DiscoveryRequest, RequestReader, responseFrame } from './xds-wire.js';

const FIRST_REQUEST_MS_MAX = 10_000;
/** The time in which a proxy can ask for its access rules, and take those that admit nobody. */
const LAST_OFFER_MS = 1000;
const RETRY_MS = 10_000;

export interface XdsStreamOptions extends Omit<FeedOptions, 'follower' | 'onOffer' | 'onEnd'> {
  /** Gives a follower that reads with the token of the stream. */
  readonly followerFor: (isProxy: boolean) => PlanFollower;
  readonly linkFor: (proxyId: string) => SidecarLink;
  readonly metrics: Metrics;
  /** Set if this port hands out no keys. */
  readonly sidecarRefusal: string | undefined;
}

export function trailersOf(status: Status, reason: string): Record<string, string | number> {
  const escaped = reason
    .slice(0, 500)
    .replace(/[^ -$&-~]+/g, (text) => Buffer.from(text).toString('hex').replace(/../g, '%$&'));
  return { 'grpc-status': STATUS[status], 'grpc-message': escaped };
}

/** Drives one call of `StreamAggregatedResources`: it connects a feed, the order and the wire. */
export class XdsStream {
  readonly #stream: ServerHttp2Stream;
  readonly #options: XdsStreamOptions;
  readonly #reader = new RequestReader();
  #peer: { readonly order: StreamOrder; readonly feed: Feed } | undefined;
  /** The next timed step: the end of the stream, or a retry. */
  #cancel: Cancel;
  /** Undefined until the first request for listeners. */
  #hasKeepalive: boolean | undefined;
  #state: 'open' | 'ending' | 'ended' = 'open';

  constructor(stream: ServerHttp2Stream, options: XdsStreamOptions) {
    this.#stream = stream;
    this.#options = options;
    this.#cancel = this.#after(FIRST_REQUEST_MS_MAX, () =>
      this.end('timedOut', 'no request has come'),
    );
    stream.respond(
      { ':status': 200, 'content-type': 'application/grpc' },
      { waitForTrailers: true },
    );
    stream.on('data', (chunk: Buffer) => this.#onData(chunk));
    stream.on('drain', () => this.#send());
    stream.once('end', () => this.end('ok', ''));
    stream.once('close', () => this.#release());
  }

  /** Ends the call. The peer keeps its configuration, and calls again. */
  end(status: Status, reason: string): void {
    const stream = this.#stream;
    if (this.#state === 'ended') return;
    this.#release();
    stream.once('wantTrailers', () => {
      if (!stream.destroyed && !stream.closed) stream.sendTrailers(trailersOf(status, reason));
    });
    stream.end();
    // A peer that never ends its half must not keep the stream.
    stream.once(
      'close',
      this.#after(LAST_OFFER_MS, () => stream.destroy()),
    );
  }

  #release(): void {
    if (this.#state === 'ended') return;
    this.#state = 'ended';
    this.#cancel();
    this.#peer?.feed.stop();
  }

  #onData(chunk: Buffer): void {
    if (this.#state === 'ended') return;
    try {
      for (const request of this.#reader.read(chunk)) this.#onRequest(request);
    } catch (error) {
      this.end('invalid', `a request cannot be read: ${(error as Error).message}`);
    }
    this.#send();
  }

  #onRequest(request: DiscoveryRequest): void {
    if (this.#peer === undefined) this.#begin(request);
    const { type } = request;
    if (this.#peer === undefined || this.#state === 'ended' || type === undefined) return;
    const { order, feed } = this.#peer;
    const hadNacks = order.nacks.length > 0;
    order.receive({ ...request, type });
    if (type === 'Listener') {
      this.#hasKeepalive ??= takesKeepalive(request.version);
      feed.ask(request.names);
    }
    if (request.errorDetail !== undefined)
      this.#options.metrics.increment('xds.refusals', 1, { type });
    if (hadNacks || request.errorDetail !== undefined) feed.report(order.nacks);
  }

  #begin({ nodeId, userAgent }: DiscoveryRequest): void {
    const { sidecarRefusal } = this.#options;
    const isProxy = userAgent === 'envoy';
    if (this.#state === 'ended') return;
    if (isProxy && (sidecarRefusal !== undefined || nodeId === '')) {
      this.end('unfit', sidecarRefusal ?? "node.id must be the id of the proxy's registration");
      return;
    }
    const order = new StreamOrder(isProxy);
    const options: FeedOptions = {
      ...this.#options,
      follower: this.#options.followerFor(isProxy),
      onOffer: (offer) => {
        order.offer(offer);
        this.#send();
      },
      onEnd: (status, reason) => this.#endSoon(status, reason, nodeId),
    };
    this.#peer = {
      order,
      feed: isProxy
        ? new SidecarFeed(nodeId, {
            ...options,
            link: this.#options.linkFor(nodeId),
            hasKeepalive: () => this.#hasKeepalive ?? takesKeepalive(''),
          })
        : new ClientFeed(options),
    };
    this.#cancel();
    this.#retryLater(order);
  }

  #retryLater(order: StreamOrder): void {
    this.#cancel = this.#after(RETRY_MS, () => {
      order.retry();
      this.#retryLater(order);
      this.#send();
    });
  }

  #endSoon(status: Status, reason: string, peer: string): void {
    if (this.#state !== 'open') return;
    this.#state = 'ending';
    const fields = { peer: peer.slice(0, 200), reason };
    this.#options.log.warn(`end ${fields.peer}`, 'an xDS stream is refused', fields);
    this.#cancel();
    this.#cancel = this.#after(LAST_OFFER_MS, () => this.end(status, reason));
  }

  #send(): void {
    const stream = this.#stream;
    if (this.#state === 'ended' || stream.destroyed || stream.writableNeedDrain) return;
    const mark = this.#hasKeepalive === true ? KEEPALIVE_MARK : '';
    for (const response of this.#peer?.order.take() ?? [])
      stream.write(responseFrame(response, mark));
  }

  #after(delayMs: number, action: () => void): Cancel {
    const { clock } = this.#options;
    return clock.schedule(clock.nowMs() + delayMs, action);
  }
}
