import { tableKey } from '../../../store/byte-string.js';
import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { serviceMaintenanceCheckId } from '../catalog/local/records.js';
import { nodeTable } from '../catalog/table.js';
import { isSameAddress } from './addresses.js';
import { checkOfInstance, firstOf, holdersAgainst, isSameId, registeredAs } from './holders.js';
import { sizeFailure, totalsFailure } from './limits.js';
import { putInstance, removeInstance } from './listing.js';
import type { Edit, Instance, InstanceCheck, Limits, RegistrationKey } from './model.js';
import { instanceTable } from './table.js';

/** The facts that the leader adds to a caller's request. */
export interface LeaderFacts extends Limits {
  readonly datacenter: string;
}

export interface InstanceRegistration extends LeaderFacts {
  /** The instance as it would be if it were new. */
  readonly instance: Instance;
  /** Whether to remove the checks of an earlier registration that this one lacks. */
  readonly replacesChecks: boolean;
  /**
   * The instances to remove first: those that have left its address and port, and hidden ones that make
   * room. One that has registered again stays.
   */
  readonly formerOwners: readonly RegistrationKey[];
}

export interface InstanceEdit extends LeaderFacts {
  readonly node: string;
  readonly id: string;
  /** The service on which the caller's permission was checked. Another one may have the id by now. */
  readonly service: string;
  readonly edit: Edit;
}

/** Adds an instance or updates it. It replaces the instances of its service that hold its ids. */
export function registerInstance(
  transaction: StateTransaction,
  registration: InstanceRegistration,
): CommandFailure | undefined {
  const { node, id } = registration.instance;
  const ofNode = nodeFailure(transaction, registration.instance);
  if (ofNode !== undefined) return ofNode;
  const rows = transaction.table(instanceTable);
  for (const key of registration.formerOwners) {
    const former = registeredAs(transaction, key);
    if (former !== undefined) removeInstance(transaction, former);
  }
  const known = rows.get(tableKey(node, id));
  if (known !== undefined && !mayReplace(registration.instance, known)) {
    return takenFailure(`service ID ${JSON.stringify(id)}`);
  }
  return admit(transaction, registered(registration, known), registration);
}

/** The instance after a registration. As on an agent, known checks keep their results. */
export function registered(
  { instance, replacesChecks }: Pick<InstanceRegistration, 'instance' | 'replacesChecks'>,
  known: Instance | undefined,
): Instance {
  if (known?.service.service !== instance.service.service || known.hidden?.isBySetting) {
    return instance;
  }
  // An agent would still have a silent instance, and would keep it in maintenance when it starts again.
  if (known.hidden !== undefined) return { ...instance, maintenance: known.maintenance };
  const given = instance.checks.map((check) => withKnownResult(check, known));
  const others = known.checks.filter(({ id }) => checkOfInstance(instance, id) === undefined);
  const checks = replacesChecks ? given : [...given, ...others];
  const { maintenance, registrationIndex } = known;
  return { ...instance, checks: checks.sort(byId), maintenance, registrationIndex };
}

/** Carries out a caller's change of an instance. */
export function editInstance(
  transaction: StateTransaction,
  input: InstanceEdit,
): CommandFailure | undefined {
  const { node, id, edit, datacenter } = input;
  const known = transaction.table(instanceTable).get(tableKey(node, id));
  if (known?.service.service !== input.service) {
    return commandFailure('MISSING', `Unknown service ID ${JSON.stringify(id)}`);
  }
  switch (edit.type) {
    case 'deregister':
      removeInstance(transaction, known);
      return undefined;
    case 'maintenance': {
      const instance = { ...known, maintenance: edit.notes };
      putInstance(transaction, instance, datacenter);
      return edit.notes === '' ? undefined : sizeFailure(instance);
    }
    case 'add-check': {
      const { checks } = withoutCheck(known, edit.check.id);
      const all = [...checks, withKnownResult(edit.check, known)].sort(byId);
      return admit(transaction, { ...known, checks: all, hidden: undefined }, input);
    }
    case 'remove-check':
      putInstance(transaction, withoutCheck(known, edit.checkId), datacenter);
      return undefined;
  }
}

/** The instance without a check, which may be that of its maintenance. */
export function withoutCheck(instance: Instance, checkId: string): Instance {
  const isMaintenance = isSameId(checkId, serviceMaintenanceCheckId(instance.id));
  if (isMaintenance) return { ...instance, maintenance: '' };
  return { ...instance, checks: instance.checks.filter(({ id }) => !isSameId(id, checkId)) };
}

/** Why an instance cannot be on the node for its address; undefined if it can. */
export function nodeFailure(
  transaction: StateTransaction,
  { node, service }: Instance,
): CommandFailure | undefined {
  const neighbour = firstOf(transaction.table(instanceTable).scan(tableKey(node)));
  const isFree =
    neighbour === undefined
      ? transaction.table(nodeTable).get(tableKey(node)) === undefined
      : isSameAddress(neighbour.service.address, service.address);
  if (isFree) return undefined;
  const text = `Instances at ${service.address} need the node name "${node}", which another node has. Rename or deregister that node.`;
  return commandFailure('CONFLICT', text);
}

function admit(
  transaction: StateTransaction,
  instance: Instance,
  facts: LeaderFacts,
): CommandFailure | undefined {
  const ofSize = sizeFailure(instance);
  if (ofSize !== undefined) return ofSize;
  for (const holder of holdersAgainst(transaction, instance)) {
    if (!mayReplace(instance, holder.instance)) return takenFailure(holder.shownId);
    removeInstance(transaction, holder.instance);
  }
  putInstance(transaction, { ...instance, registrationIndex: transaction.index }, facts.datacenter);
  return totalsFailure(transaction, facts);
}

/**
 * The caller's permission covers only the instances of its own service. But ids are often made of address
 * and port, and a hidden instance would keep the next owner of its address out for a day.
 */
function mayReplace(newcomer: Instance, holder: Instance): boolean {
  if (holder.service.service === newcomer.service.service) return true;
  return holder.hidden !== undefined && holder.node === newcomer.node;
}

/** Does not name the other service, which the caller may have no permission to read. */
function takenFailure(shownId: string): CommandFailure {
  const text = `An instance of another service has the ${shownId}. Give each instance and check an ID of its own.`;
  return commandFailure('CONFLICT', text);
}

/** A registration is a sign of life, so a silent check starts anew. */
function withKnownResult(check: InstanceCheck, known: Instance): InstanceCheck {
  const before = checkOfInstance(known, check.id);
  if (before === undefined || before.isSilent) return check;
  return { ...check, status: before.status, output: before.output };
}

/** One order for the checks, so that a repeated registration gives an equal instance. */
export function byId(one: InstanceCheck, other: InstanceCheck): number {
  return one.id < other.id ? -1 : 1;
}
