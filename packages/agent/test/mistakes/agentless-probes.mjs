const FOLDER = 'features/data/agentless/server/probes';
const PROBER_TEST = 'test/agentless/prober.test.ts';

function inFile(name, mistake, text, replacement, test = `src/${FOLDER}/${name}.test.ts`) {
  return { name: mistake, file: `${FOLDER}/${name}.ts`, text, replacement, test };
}

export const mistakes = [
  inFile(
    'target-rule',
    'a wide range opens loopback and link-local addresses',
    'hostBitsOf(network) <= guarded.bits',
    'true',
  ),
  inFile('target-rule', 'a probe dials the unspecified address', ' || isNoHost(ip)', ''),
  inFile('target-rule', "a probe dials a server's own port", 'ports.includes(port)', 'false'),
  inFile('target-rule', 'servers send a request with a body', '|| body ', ''),
  inFile(
    'prober',
    'a redirect or a name leads outside check_targets',
    'addresses[problems.indexOf(undefined)]',
    'addresses[0]',
    PROBER_TEST,
  ),
  inFile(
    'prober',
    "a probe's output quotes the answer",
    'hidesAnswer: true',
    'hidesAnswer: false',
    PROBER_TEST,
  ),
  inFile(
    'prober',
    "a server's pause counts towards a probe's timeout",
    'else stepCount += 1;',
    'else stepCount = STEP_COUNT;',
    PROBER_TEST,
  ),
  inFile('opinions', 'one server alone declares a target silent', 'Math.min(2, serverCount)', '1'),
  {
    name: 'a client agent passes for a server',
    file: 'features/data/agentless/server/servers-only.ts',
    text: 'connection?.peerCertificate?.checkHost(serverName) === undefined',
    replacement: 'false',
    test: `src/${FOLDER}/probe-calls.test.ts`,
  },
  inFile(
    'probe-calls',
    "one follower's silence is the verdict",
    "if (opinion?.kind === 'answer') return",
    "if (opinion && opinion.kind !== 'none') return",
  ),
  inFile(
    'probe-calls',
    'a follower probes another registration',
    'check?.index === index',
    'check !== undefined',
  ),
  inFile(
    'probed-check',
    "servers run the checks of an agent's node",
    ' || hasAgent(state, node)',
    '',
  ),
  {
    name: 'explain shows a hidden instance to any token',
    file: 'features/operations/explain/explain-agentless.ts',
    text: ' || !isVisible',
    replacement: '',
    test: 'src/features/operations/explain/explain-agentless.test.ts',
  },
  inFile('probe-queue', 'probes exceed their limit', 'this.#bucket.take(nowMs);', ''),
];
