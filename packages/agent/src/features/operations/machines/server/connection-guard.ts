import type { X509Certificate } from 'node:crypto';
import type { AcceptedConnection } from '@konsul/rpc';
import type { CallerGuard } from '../../../../cluster/caller-guard.js';
import { tableKey } from '../../../../store/byte-string.js';
import { type State, tablesIndex } from '../../../../store/state.js';
import { enrolmentOf, machineTable, machineWithToken } from '../table.js';
import { type CertificateMark, type MarkPlace, markOf } from './certificate-mark.js';

const ENDED = 'the certificate is that of a machine which these servers have removed or forgotten';

/** The key of the connections whose machines this server's state does not have yet. */
const UNKNOWN = '';

type Connections = Map<AcceptedConnection, CertificateMark>;

/** Refuses the certificate of a machine that has no record, and closes its open connections. */
export class ConnectionGuard implements CallerGuard {
  readonly #state: () => State;
  readonly #place: MarkPlace;
  /** The open connections of machines, by the key of their record. */
  readonly #open = new Map<string, Connections>();
  readonly #keys = new WeakMap<AcceptedConnection, string>();

  constructor(state: () => State, place: MarkPlace) {
    this.#state = state;
    this.#place = place;
  }

  objection(certificate: X509Certificate): string | undefined {
    const mark = markOf(certificate, this.#place);
    return mark !== undefined && hasEnded(mark, this.#state()) ? ENDED : undefined;
  }

  accepted(connection: AcceptedConnection): void {
    const { peerCertificate, closed } = connection;
    const mark = peerCertificate && markOf(peerCertificate, this.#place);
    if (mark === undefined) return;
    this.#judge(connection, mark);
    void closed?.then(() => this.#forget(connection));
  }

  /** @param keys - those of the changed records; undefined: any record may have changed. */
  changed(keys: readonly string[] | undefined): void {
    for (const key of keys === undefined ? [...this.#open.keys()] : [UNKNOWN, ...keys]) {
      for (const [connection, mark] of [...(this.#open.get(key) ?? [])])
        this.#judge(connection, mark);
    }
  }

  #judge(connection: AcceptedConnection, mark: CertificateMark): void {
    const state = this.#state();
    this.#forget(connection);
    if (hasEnded(mark, state)) {
      connection.stream.destroy();
      return;
    }
    const machine = machineWithToken(state, mark.accessorId);
    const key = machine === undefined ? UNKNOWN : tableKey(machine.name);
    this.#keys.set(connection, key);
    this.#open.set(key, (this.#open.get(key) ?? new Map()).set(connection, mark));
  }

  #forget(connection: AcceptedConnection): void {
    const key = this.#keys.get(connection) ?? UNKNOWN;
    const connections = this.#open.get(key);
    connections?.delete(connection);
    if (connections?.size === 0) this.#open.delete(key);
  }
}

/** A server whose state is empty, or older than the enrolment, cannot tell, and lets the machine in. */
function hasEnded(mark: CertificateMark, state: State): boolean {
  const generation = enrolmentOf(state)?.generation;
  if (!generation || machineWithToken(state, mark.accessorId) !== undefined) return false;
  return mark.generation !== generation || tablesIndex(state, machineTable) >= mark.index;
}
