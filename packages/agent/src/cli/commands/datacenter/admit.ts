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
  help: 'Gives the name of a datacenter to one of the clusters that claim it, and shuts the others out. The choice spreads to all linked datacenters. "konsul datacenter clusters" lists the ids.',
  flags: changeFlags,
  async run(context) {
    const { client, flags, positionals, say } = context;
    refuseMore(positionals, 2);
    const isJson = wantsJson(flags);
    const [name, cluster] = positionals.map((word) => word.toLowerCase());
    if (!name || !cluster) {
      const text = 'Name a datacenter and a cluster, as "konsul datacenter clusters" lists them';
      throw new AgentError('INVALID_USAGE', text);
    }
    const all = await attempt('Error listing clusters', client.call('GET /v1/operator/clusters'));
    const named = all.filter(({ Datacenter }) => Datacenter === name);
    const chosen = named.find(({ ID }) => ID === cluster);
    if (chosen === undefined) {
      const known = named.map(describe).join('; ') || 'none';
      throw new AgentError('INVALID_USAGE', `${name} has no cluster ${cluster}; known: ${known}`);
    }
    const others = named.filter((one) => one !== chosen);
    const holder = others.find(({ Status }) => Status === 'admitted');
    const plan = [
      ...(holder === undefined
        ? []
        : [
            `Do not admit a test copy: restore it with -isolated instead. The cluster ${describe(holder)} is ${name} at present, and loses its global writes and all calls of other datacenters.`,
          ]),
      `The name ${name} means the cluster ${describe(chosen)}.`,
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
      `Not confirmed by: ${Unconfirmed.join(', ')}. A member of the federation takes it once it is reached and upgraded, unless it admits a cluster that is not listed here. There, and in any other datacenter, run this command, too.`,
    );
    return 0;
  },
};

function describe({ ID, Addresses }: api.DatacenterCluster): string {
  return `${ID} at ${Addresses.join(', ')}`;
}
