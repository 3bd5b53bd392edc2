import { type Clock, type Endpoint, FaultLog, type Logger } from '@konsul/runtime/internal';
import type { RaftMessage } from '../core/message.js';
import { reasonOf } from '../errors.js';
import type { Hello } from '../wire/hello-codec.js';
import type { Refusal } from '../wire/refusal-codec.js';
import { createErrorLog } from './error-log.js';
import type { InboundRejection } from './inbound-connection.js';

/** The reason why messages do not reach a peer. */
export interface LinkFault {
  readonly reason: Refusal | 'no-address' | 'dial-failed' | 'closed' | 'not-raft' | 'unanswered';
  /** The address that was tried. */
  readonly address: string | undefined;
  readonly error?: unknown;
}

type DialReason = 'connection-refused' | 'timeout' | 'name-not-found';

const DIAL_REASONS: Readonly<Record<string, DialReason>> = {
  ECONNREFUSED: 'connection-refused',
  ETIMEDOUT: 'timeout',
  EHOSTUNREACH: 'timeout',
  ENETUNREACH: 'timeout',
  ENOTFOUND: 'name-not-found',
  EAI_AGAIN: 'name-not-found',
};

const SAME_CLUSTER =
  'if both servers belong together, give them the same clusterId; otherwise correct the address, which has passed to another cluster';
const SAME_VERSION = 'the two releases have no message format in common; upgrade the older server';

/** The likely cure when two groups with one `clusterId` meet. */
export const TWO_GROUPS_CURE: string =
  'a server has bootstrapped a second group, perhaps after it lost its disk; stop it, save its data, and add it again with an empty directory and a new id';

const LINK_CURES: Readonly<Record<LinkFault['reason'] | DialReason, string>> = {
  'connection-refused': 'nothing listens there; start the server, or correct the port',
  timeout:
    'check the machine and the firewall; if the server has moved, give it a DNS name or set addressOf',
  'name-not-found': 'correct the name, or publish it in DNS before the server is ready',
  'dial-failed':
    'read the error; with TLS, both servers need valid certificates from one CA, for the names that it states',
  'no-address':
    'the address must be host:port; if addressOf is set, it must know where the peer is',
  closed:
    'the other end closed the connection without an answer; check the port, that both ends use TLS or neither, and the log of that server',
  'not-raft': 'another program answers there; correct the port',
  unanswered:
    'the connection is open but silent; check that the process runs, and that the port is that of Raft',
  'other-cluster': SAME_CLUSTER,
  'other-id':
    'a server with another id has this address; correct the id or the address, or replace the member if it has lost its disk',
  'no-member': 'the server runs no member of this group; start it, or correct the option group',
  'other-version': SAME_VERSION,
  'other-group': TWO_GROUPS_CURE,
};

const INBOUND_CURES: Readonly<Partial<Record<InboundRejection, string>>> = {
  'hello-other-cluster': SAME_CLUSTER,
  'hello-not-for-us':
    'the peer expects another id or group at this address; correct its list of members, or replace the old id there',
  'hello-other-version': SAME_VERSION,
  'unknown-kind': 'the peer runs a newer release; upgrade this server',
  'other-group': 'the peer sends to a group that has no member here; start it, or remove it there',
};
const NOT_RAFT_CURE =
  'the caller does not speak Raft; check its port, and that both ends use TLS or neither';

export interface TransportLogOptions {
  readonly logger: Logger;
  readonly faultGraceMs?: (address: string | undefined) => number;
  readonly clock: Clock;
  readonly clusterId: string;
  readonly nodeId: string;
}

/** Logs the faults of a stream transport's connections, and their ends. */
export class TransportLog {
  readonly #options: TransportLogOptions;
  readonly #links: FaultLog;
  readonly #callers: FaultLog;
  readonly #otherGroups: FaultLog;

  constructor(options: TransportLogOptions) {
    this.#options = options;
    this.#links = new FaultLog(options);
    this.#callers = new FaultLog(options);
    this.#otherGroups = createErrorLog(options);
  }

  linkFailed(peer: string, fault: LinkFault): void {
    const { address, error } = fault;
    const reason = DIAL_REASONS[String(Reflect.get(Object(error), 'code'))] ?? fault.reason;
    const fields = {
      peer,
      address,
      reason,
      ...(error !== undefined && { error: reasonOf(error) }),
      cure: LINK_CURES[reason],
    };
    if (reason === 'other-group') {
      this.#otherGroups.raise(peer, reason, 'a peer belongs to another Raft group', fields);
    } else if (this.#links.hasLasted(peer, () => this.#options.faultGraceMs?.(address))) {
      this.#links.raise(peer, reason, 'a Raft peer cannot be reached', fields);
    }
  }

  linkWorks(peer: string, address: string | undefined): void {
    this.#links.clear(peer, 'a Raft peer is reached again', { peer, address, reason: 'reached' });
  }

  /** Only an accepted append ends a refusal: a server with a diverged log answers heartbeats. */
  heard(message: RaftMessage): void {
    if (message.type !== 'append-response' || !message.isAccepted) return;
    const peer = message.from;
    this.#otherGroups.clear(peer, 'a peer takes part in this Raft group again', { peer });
  }

  /** Drops the faults of a peer that is no member any more. */
  forget(peer: string): void {
    this.#links.forget(peer);
    this.#otherGroups.forget(peer);
  }

  callerRefused(remote: Endpoint, reason: InboundRejection, hello: Hello | undefined): void {
    const { clusterId, nodeId } = this.#options;
    this.#callers.raise(callerKey(remote, hello), reason, 'a peer was refused', {
      reason,
      remote,
      ...(hello !== undefined && {
        peer: hello.from,
        peerClusterId: hello.clusterId,
        ownClusterId: clusterId,
        wantedId: hello.to,
        ownId: nodeId,
      }),
      cure: INBOUND_CURES[reason] ?? NOT_RAFT_CURE,
    });
  }

  callerAccepted(remote: Endpoint, hello: Hello): void {
    const message = 'a peer that was refused is accepted';
    const fields = { peer: hello.from, remote };
    this.#callers.clear(callerKey(remote, undefined), message, fields);
    this.#callers.clear(callerKey(remote, hello), message, fields);
  }
}

/** Leaves the port out, since each connection comes from another one. */
function callerKey({ host }: Endpoint, hello: Hello | undefined): string {
  return hello === undefined ? host : `${host} ${hello.from}`;
}
