// An adapter that joins socket.io servers through topics.

import { createHash } from 'node:crypto';
import { types } from 'node:util';
import { type Logger, type OptionRules, option } from '@konsul/runtime/internal';
import type { Adapter, ClusterMessage, ClusterResponse } from 'socket.io-adapter';
// An import by name would fail with an older version, before its check.
import * as adapters from 'socket.io-adapter';
import type { Cluster, MessageSource, Topic } from '../cluster.js';
import { isClusterError, reasonOf, refuseOption } from '../errors.js';
import { standardErrorLogger } from '../node/host.js';
import { checkArgument, checked } from '../options.js';
import { DEPTH_MAX } from '../wire/json.js';
import { plainDataOf } from '../wire/state-json.js';
import { Marker, revive, VALUE_MARK } from '../wire/typed-json.js';
import { receiveParts, sendInParts } from './large-answers.js';

const TOPIC_LENGTH_MAX = 256;

/** The options of {@link clusterAdapter}. */
export interface ClusterAdapterOptions {
  /**
   * Is called when broadcasts of another server may have been lost, so that clients can load their
   * state again. Default: a warning.
   */
  readonly onGap?:
    | ((source: MessageSource & { readonly namespace: string }) => unknown)
    | undefined;
  /** Default: warnings go to the standard error. */
  readonly logger?: Logger | undefined;
}

interface Namespace {
  readonly name: string;
  readonly server?: { readonly opts?: { readonly connectionStateRecovery?: unknown } };
}

const RULES: OptionRules<ClusterAdapterOptions> = {
  required: {},
  optional: { onGap: option.callback, logger: option.logger },
};

/**
 * Makes the `adapter` option of socket.io. It needs no store: a broadcast arrives at most once.
 *
 * @example
 * ```ts
 * const io = new Server(server, { adapter: clusterAdapter(cluster) });
 * ```
 */
export function clusterAdapter(cluster: Cluster, options?: ClusterAdapterOptions): typeof Adapter {
  checkArgument('cluster', cluster, option.methods<Cluster>('topic'));
  const { logger = standardErrorLogger, onGap } = checked(options, RULES);
  const reportGap =
    onGap ?? ((source: object) => logger.warn('broadcasts may have been lost', { ...source }));
  const { ClusterAdapterWithHeartbeat } = adapters;
  if (typeof ClusterAdapterWithHeartbeat !== 'function')
    refuseOption(
      'clusterAdapter needs socket.io-adapter 2.5.4 or newer; an older one is installed',
    );
  let hasWarnedOfRecovery = false;
  // socket.io would hide the error, as that of a message that is too large.
  const logFailure = (send: () => void): void => {
    try {
      send();
    } catch (error) {
      logger.warn('a message has not reached the other servers', { reason: reasonOf(error) });
    }
  };

  return class extends ClusterAdapterWithHeartbeat {
    readonly #topic: Topic<string>;
    readonly #subscriptions: readonly (() => void)[];

    constructor(namespace: Namespace) {
      super(namespace, {});
      this.#topic = cluster.topic<string>(topicOf(namespace.name));
      const receive = (text: string): void =>
        this.onMessage(revive(JSON.parse(text), VALUE_MARK) as ClusterMessage);
      this.#subscriptions = [
        this.#topic.subscribe(receive, {
          onGap: ({ sender }) => reportGap({ sender, namespace: namespace.name }),
        }),
        receiveParts(cluster, this.uid, receive),
      ];
      if (!namespace.server?.opts?.connectionStateRecovery || hasWarnedOfRecovery) return;
      hasWarnedOfRecovery = true;
      logger.warn(
        'connectionStateRecovery has no effect with clusterAdapter: a client that reconnects gets a new session, and no missed broadcasts',
      );
    }

    override close(): void {
      super.close();
      for (const unsubscribe of this.#subscriptions) unsubscribe();
    }

    protected override async doPublish(message: ClusterMessage): Promise<string> {
      logFailure(() => this.#topic.publish(encode(message)));
      // The offset for the recovery of connections, which needs stored messages.
      return '';
    }

    protected override async doPublishResponse(
      requester: string,
      response: ClusterResponse,
    ): Promise<void> {
      logFailure(() => {
        const text = encode(response);
        try {
          this.#topic.publish(text);
        } catch (error) {
          if (!isClusterError(error, 'TOO_LARGE')) throw error;
          sendInParts(cluster, requester, text);
        }
      });
    }
  };
}

function topicOf(namespace: string): string {
  const name = `socket.io:${namespace}`;
  if (name.length <= TOPIC_LENGTH_MAX) return name;
  return `socket.io#${createHash('sha256').update(name).digest('hex')}`;
}

/** socket.io sends binary data of every kind, and all else as JSON does. */
function encode(message: unknown): string {
  const convert = (value: unknown, key: string): unknown => {
    if (ArrayBuffer.isView(value))
      return Buffer.from(value.buffer, value.byteOffset, value.byteLength);
    return types.isAnyArrayBuffer(value) ? Buffer.from(value) : plainDataOf(value, key);
  };
  const marker = new Marker({ mark: VALUE_MARK, depthMax: DEPTH_MAX, convert });
  return JSON.stringify(marker.encode(message));
}
