/**
 * The rows of a fleet's steady load. `tokens` is a kind of token of `FleetModel`. The instances call
 * the server itself, unless a row has `via`.
 */
export const LOADS = {
  load: { tokens: 'each', about: 'a token for each instance, with the identity of its service' },
  'load-identities': { tokens: 'identities', about: 'each token has another identity' },
  'load-trimmed': {
    tokens: 'trimmed',
    about: 'a third of the tokens see only half of the nodes, and a part of each folder',
  },
  'load-one-token': { tokens: 'one', about: 'all instances share one token' },
  'load-client': { tokens: 'each', via: 'one', about: 'instances behind one client agent' },
  'load-client-one-token': { tokens: 'one', via: 'one', about: 'the same with one token' },
  'load-clients': { tokens: 'each', via: 'many', about: 'instances behind many client agents' },
  'load-clients-one-token': { tokens: 'one', via: 'many', about: 'the same with one token' },
};

/** The numbers of instances and of client agents in a row. */
export function sizeOf({ via }, options) {
  if (via === 'one') return { instanceCount: options.behind, clientCount: 1 };
  const clientCount = via === 'many' ? options['client-agents'] : 0;
  return { instanceCount: options.instances, clientCount };
}
