import type { Clock, Logger, Rng } from '@konsul/runtime';
import type { AgentConfig } from '../../../../config/agent-config.js';
import type { Offload } from '../../../../host.js';
import { RequestError } from '../../../../request/request-error.js';
import type { Requester } from '../../../../request/requester.js';
import type { CommandResult } from '../../../../store/command-failure.js';
import type { State } from '../../../../store/state.js';
import type { Conditions } from '../../../../telemetry/conditions.js';
import type { GlobalLog } from '../../../global/federation/server/write-everywhere.js';

export interface AuthorityOptions {
  readonly config: Pick<
    AgentConfig,
    'datacenter' | 'primaryDatacenter' | 'connect' | 'acl' | 'autoEncrypt' | 'domain'
  >;
  readonly state: () => State;
  readonly isLeading: () => boolean;
  /** Proposes an entry to the datacenter's own log. */
  readonly propose: (entry: Uint8Array) => Promise<CommandResult>;
  /** Writes data that all datacenters of a federation share. */
  readonly writeGlobally: GlobalLog['writeGlobally'];
  /** The request path, which reaches other datacenters. @throws while the agent starts. */
  readonly requester: () => Pick<Requester, 'read' | 'serve'>;
  /** Keys and signatures are made in Node's thread pool. */
  readonly offload: Offload;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
  readonly conditions: Conditions;
}

/** Writes an entry to the datacenter's own log. Rejects if its command fails. */
export async function commit({ propose }: AuthorityOptions, entry: Uint8Array): Promise<void> {
  const result = await propose(entry);
  if (result.type === 'failure') throw new RequestError('INTERNAL', result.message);
}
