import type * as api from '@konsul/client/api';
import { AgentError } from '../../../errors.js';
import { attempt, refuseMore } from '../../attempt.js';
import type { CliCommand } from '../../command.js';
import { isConfirmed } from '../../confirm.js';
import { sayJson, wantsJson } from '../../json-output.js';
import { changeFlags } from './federation-status.js';

/** `datacenter admit`. */
export const datacenterAdmit: CliCommand = {
  usage: '[options] DATACENTER CLUSTER',
  help: 'Chooses the real cluster when several clusters use one datacenter name, for example after a restore on new servers. The others are shut out of the federation, but keep their local data. The choice is sent to the linked datacenters. Run "konsul datacenter clusters" first, and find the id of the real cluster by its addresses.',
  flags: changeFlags,
  async run(context) {
    const { client, flags, positionals, say } = context;
    refuseMore(positionals, 2);
    const isJson = wantsJson(flags);
    const [name, cluster] = positionals.map((word) => word.toLowerCase());
    if (!name || !cluster) {
      const text =
        'Give a datacenter and a cluster id. Run "konsul datacenter clusters" to list them';
      throw new AgentError('INVALID_USAGE', text);
    }
    const all = await attempt('Error listing clusters', client.call('GET /v1/operator/clusters'));
    const named = all.filter(({ Datacenter }) => Datacenter === name);
    const chosen = named.find(({ ID }) => ID === cluster);
    if (chosen === undefined) {
      const known = named.map(describe).join('; ') || 'none';
      throw new AgentError(
        'INVALID_USAGE',
        `${name} has no cluster ${cluster}; known: ${known}. "konsul datacenter clusters" lists all`,
      );
    }
    const others = named.filter((one) => one !== chosen);
    const holder = others.find(({ Status }) => Status === 'admitted');
    const plan = [
      ...(holder === undefined
        ? []
        : [
            `Do not admit a test copy: restore it with -isolated instead. The cluster ${describe(holder)} is the active ${name} now. It will stop accepting global writes and requests from other datacenters.`,
          ]),
      `The cluster ${describe(chosen)} is admitted as ${name}.`,
      ...others.map(
        (one) => `The cluster ${describe(one)} is shut out. Its local data stays there.`,
      ),
    ];
    if (!(await isConfirmed(context, plan))) return 2;
    const admitting = client.call('PUT /v1/operator/clusters/admit', { query: { name, cluster } });
    const answer = await attempt('Error admitting the cluster', admitting);
    if (isJson) return sayJson(say, answer);
    const { Confirmed, Unconfirmed } = answer;
    say(`The choice is stored. Confirmed by: ${Confirmed.join(', ') || 'no other datacenter'}.`);
    if (Unconfirmed.length === 0) return 0;
    say(
      `Not confirmed by: ${Unconfirmed.join(', ')}. Run this command in those datacenters, too. A member of the federation also gets the choice by itself once it is reachable, unless it has admitted a cluster that is not listed here.`,
    );
    return 0;
  },
};

function describe({ ID, Addresses }: api.DatacenterCluster): string {
  return `${ID} at ${Addresses.join(', ')}`;
}
