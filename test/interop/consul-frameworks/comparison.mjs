// Compares what a client has read from Consul and from Konsul.
import { isDeepStrictEqual } from 'node:util';
import { isAdded } from '../consul/difference-traits.mjs';
import { differencesOf } from '../consul/differences.mjs';
import { knownDifferences } from '../consul/known-differences.mjs';
import { CALLER_ADDRESS } from './replay.mjs';

/** Clients parse these. Their values depend on timing, so only their form is compared. */
const HEADERS = ['content-type', 'x-consul-index', 'x-consul-knownleader', 'x-consul-lastcontact'];

const knownHere = [
  {
    reason: 'later releases show the interval and the timeout of a check',
    path: /\.(Interval|Timeout)$/,
    when: isAdded,
  },
  {
    reason: 'Consul lists the tags of a service in random order',
    path: /^body\./,
    when: ({ consul, konsul, operation }) =>
      operation.line.startsWith('GET catalog/services') &&
      isDeepStrictEqual(consul?.toSorted(), konsul),
  },
  {
    reason: "`wan_ipv4` follows the tagged address `wan`; in Consul it is the service's address",
    path: /\.Service\.TaggedAddresses\.wan_ipv4\.(Address|Port)$/,
    when: ({ path, konsul, answers }) =>
      konsul === answers.konsul.body[0].Service.TaggedAddresses.wan?.[path.split('.').at(-1)],
  },
  {
    reason: "without an agent, an instance without an address gets its caller's",
    path: /\.Service\.(Address|TaggedAddresses)$/,
    when: ({ consul, parents, operation }) =>
      operation.isAgentless && !consul && parents.konsul.Address === CALLER_ADDRESS,
  },
  {
    reason: "without an agent, a session with a TTL does not depend on the server's health",
    path: /\.NodeChecks$/,
    when: ({ consul, konsul, parents, operation }) =>
      operation.isAgentless &&
      Number.parseFloat(parents.konsul.TTL) > 0 &&
      isDeepStrictEqual([consul, konsul], [['serfHealth'], []]),
  },
  {
    reason: "the output of a check hides the values in its URL's query, which may be secrets",
    path: /\.Output$/,
    when: ({ consul, konsul }) => konsul === consul?.replace(/(?<=[?&]\w+=)\w+/g, 'hidden'),
  },
  {
    reason: 'the output of a check that servers run has no text of the target',
    path: /\.Output$/,
    when: ({ konsul, operation }) =>
      operation.isAgentless && ['HTTP status 200', 'TCP connection accepted'].includes(konsul),
  },
];

/** Without an agent, Konsul lists an instance on a node for its address, which has no check. */
function withoutNode(key, value) {
  if (key === 'Node') return undefined;
  if (key === 'Checks') return value.filter(({ CheckID }) => CheckID !== 'serfHealth');
  if (value?.NodeMeta === undefined) return value;
  return Object.fromEntries(Object.entries(value).filter(([name]) => name.startsWith('Service')));
}

function factsOf({ headers, ...answer }, isAgentless) {
  const forms = HEADERS.map((name) => [name, headers[name]?.replace(/^\d+$/, '<number>')]);
  const facts = answer.status < 400 ? { ...answer, headers: Object.fromEntries(forms) } : answer;
  const text = JSON.stringify(facts, isAgentless ? withoutNode : undefined);
  return JSON.parse(text.replaceAll(/127\.0\.\d+\./g, '<network>.'), (key, value) =>
    /^(CreateIndex|ModifyIndex|ContentHash)$/.test(key) && value ? `<${key}>` : value,
  );
}

/** @returns a line for each difference between two replays that has no known reason. */
export function unexplainedDifferences(ofConsul, ofKonsul, { isAgentless }) {
  return ofConsul.flatMap(({ line, answer }, at) => {
    const answers = {
      consul: factsOf(answer, isAgentless),
      konsul: factsOf(ofKonsul[at].answer, isAgentless),
    };
    const kind = line.includes(' agent/') ? 'agent read' : 'lookup';
    const operation = { kind, line, isAgentless };
    const isKnown = (found) =>
      [...knownDifferences, ...knownHere].some(
        (known) =>
          (known.kind?.test(kind) ?? true) &&
          known.path.test(found.path) &&
          known.when({ ...found, operation, answers }),
      );
    return differencesOf(answers.consul, answers.konsul, {})
      .filter((found) => !isKnown(found))
      .map(({ path, consul, konsul }) => {
        const [one, other] = [consul, konsul].map((value) => JSON.stringify(value));
        return `${line}: ${path} is ${one} at Consul, and ${other} at Konsul`;
      });
  });
}
