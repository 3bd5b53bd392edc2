import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { client } from '../data/api';
import { useAction } from '../data/once';
import { toWrite } from '../data/permissions';
import { Field, Problem } from '../parts/controls';
import { IfAllowed } from '../parts/if-allowed';

interface SwitchProps {
  /** The instance, or the node itself if `ID` is empty. */
  readonly target: api.UiMaintenance;
  /** The node of the agent that serves the page; empty if it is in another datacenter. */
  readonly agentNode: string;
  /** The address of an instance without an agent; undefined for all other targets. */
  readonly address?: string | undefined;
  /** The service of the instance. */
  readonly service?: string | undefined;
}

/** The names that servers give the nodes of instances without an agent. */
const AGENTLESS_NODE = /^agentless-(?:(?:\d+-){3}\d+|(?:[\da-f]+-){7}[\da-f]+|.*-[\da-f]{16})$/;

/** Begins and ends the maintenance of one of a service's instances. */
export function InstanceMaintenance({
  detail,
  instances,
}: {
  readonly detail: api.UiServiceDetail;
  readonly instances: readonly api.UiInstance[];
}): JSX.Element | null {
  const { Maintenance: all, AgentNode, InstanceCount } = detail;
  const [chosen, setChosen] = useState('');
  const target = all.find((one) => nameOf(one) === chosen) ?? all[0];
  if (target === undefined) return null;
  const address = AGENTLESS_NODE.test(target.Node)
    ? (instances.find(({ Node }) => Node === target.Node)?.Address ?? 'ADDRESS')
    : undefined;
  return (
    <section>
      <h2>Maintenance</h2>
      {all.length > 1 && (
        <select
          aria-label="Instance for maintenance"
          value={nameOf(target)}
          onChange={(event) => setChosen(event.currentTarget.value)}
        >
          {all.map((one) => (
            <option key={nameOf(one)} value={nameOf(one)}>
              {nameOf(one)}
              {one.Enabled && ' (in maintenance)'}
            </option>
          ))}
        </select>
      )}
      <MaintenanceSwitch
        key={nameOf(target)}
        target={target}
        agentNode={AgentNode}
        address={address}
        service={instances[0]?.Service}
      />
      {InstanceCount > all.length && (
        <p class="small">
          The list has the first {all.length} instances. The command works for all.
        </p>
      )}
    </section>
  );
}

/**
 * Maintenance is a state of the agent on the node: that agent would remove a check that somebody
 * else writes to the catalogue. So there is a button only for the node of the agent that serves the
 * page, and a command for all others.
 */
export function MaintenanceSwitch({
  target,
  agentNode,
  address,
  service,
}: SwitchProps): JSX.Element {
  const { Node, ID, Enabled, Reason } = target;
  const isOwn = Node.toLowerCase() === agentNode.toLowerCase();
  const subject = ID === '' ? Node : nameOf(target);
  return (
    <>
      <p>
        {Enabled
          ? `${subject} is in maintenance, so callers are not sent to it.`
          : `${subject} is not in maintenance. Maintenance keeps callers away from it.`}
      </p>
      {Enabled && Reason !== '' && <p class="small">Reason: {Reason}</p>}
      {address !== undefined && (
        <p>
          It has no agent. To {Enabled ? 'end' : 'begin'} its maintenance, send this request to the
          address at which it registers:
          <code>{requestOf(target, address)}</code>
        </p>
      )}
      {address === undefined && isOwn && (
        <IfAllowed
          needs={[ID === '' ? toWrite('node', Node) : toWrite('service', service)]}
          to="change its maintenance"
        >
          <OwnSwitch target={target} />
        </IfAllowed>
      )}
      {address === undefined && !isOwn && (
        <p>
          Only the agent on {Node} can {Enabled ? 'end' : 'begin'} it. Open this page there, or run
          there:
          <code>{commandOf(target)}</code>
        </p>
      )}
    </>
  );
}

function OwnSwitch({ target }: { readonly target: api.UiMaintenance }): JSX.Element {
  const { ID, Enabled } = target;
  const [reason, setReason] = useState('');
  const action = useAction();
  const turn = (): Promise<unknown> => {
    const query = Enabled ? ({ enable: 'false' } as const) : ({ enable: 'true', reason } as const);
    return ID === ''
      ? client.request('PUT /v1/agent/maintenance', { query })
      : client.request('PUT /v1/agent/service/maintenance/*id', { params: { id: ID }, query });
  };
  return (
    <>
      <form
        class="inline"
        onSubmit={(event) => {
          event.preventDefault();
          void action.run(turn);
        }}
      >
        {!Enabled && <Field label="Reason" isOptional value={reason} onChange={setReason} />}
        <button type="submit" disabled={action.isBusy}>
          {Enabled ? 'End maintenance' : 'Begin maintenance'}
        </button>
      </form>
      <Problem action={action} />
    </>
  );
}

function nameOf({ ID, Node }: api.UiMaintenance): string {
  return `${ID} on ${Node}`;
}

function requestOf({ ID, Enabled }: api.UiMaintenance, address: string): string {
  const query = new URLSearchParams({ enable: String(!Enabled), address });
  return `PUT /v1/agent/service/maintenance/${encodeURIComponent(ID)}?${query}`;
}

/** The command that turns the maintenance on if it is off, and the reverse. */
export function commandOf({ ID, Enabled }: Pick<api.UiMaintenance, 'ID' | 'Enabled'>): string {
  const command = `konsul maint ${Enabled ? '-disable' : '-enable'}`;
  if (ID === '') return command;
  const quoted = /^[\w./:-]+$/.test(ID) ? ID : `'${ID.replaceAll("'", "'\\''")}'`;
  return `${command} -service=${quoted}`;
}
