// Tests our agent with HashiCorp's Go client and a Python client of Consul's API. Run it after `npm
// run build`:
//   node test/interop/consul-clients.mjs
// Ends with 1 when a check fails, and prints SKIPPED when a language or its client is missing.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { endProgram, eventually } from '../support/processes/agent-process.mjs';

const KONSUL = fileURLToPath(new URL('../../packages/agent/bin/konsul.mjs', import.meta.url));
const PRELOAD = new URL('../../packages/agent/test/cluster/end-with-parent.mjs', import.meta.url)
  .href;
const GO_CLIENT = fileURLToPath(new URL('go-client', import.meta.url));
const PYTHON_CLIENT = fileURLToPath(new URL('python-client', import.meta.url));
const HOST = '127.0.26.9';
const ADDRESS = `${HOST}:8500`;
/** The address of an agent that allows nothing without a token. */
const CLOSED_HOST = '127.0.35.9';
const CLOSED = 'acl { enabled = true default_policy = "deny" }';
const env = {
  ...process.env,
  CONSUL_HTTP_ADDR: ADDRESS,
  KONSUL_CLOSED_ADDR: `${CLOSED_HOST}:8500`,
  PYTHONDONTWRITEBYTECODE: '1',
};

/**
 * Runs a program.
 *
 * @returns the exit code; undefined when the program is missing.
 */
async function run(program, args, options = {}) {
  const child = spawn(program, args, { env, stdio: 'inherit', ...options });
  // `once` rejects at the event `error`, which a missing program causes.
  return await once(child, 'close').then(
    ([code]) => code ?? 1,
    () => undefined,
  );
}

async function isThere(program, args, options) {
  return (await run(program, args, { stdio: 'ignore', ...options })) === 0;
}

async function tryGo() {
  const options = { cwd: GO_CLIENT };
  if (!(await isThere('go', ['version']))) return 'SKIPPED: there is no go';
  if (!(await isThere('go', ['mod', 'download'], options))) {
    return "SKIPPED: HashiCorp's Go client could not be had";
  }
  const code = await run('go', ['test', '-count=1', '-v', './...'], options);
  return code === 0 ? undefined : 'the Go client found something else than Consul';
}

async function tryPython(folder) {
  const python = join(folder, 'bin', 'python');
  if (!(await isThere('python3', ['-c', 'import sys; assert sys.version_info >= (3, 15)'])))
    return 'SKIPPED: there is no Python 3.15';
  if (!(await isThere('python3', ['-m', 'venv', folder])))
    return 'SKIPPED: there is no python3-venv';
  const requirements = join(PYTHON_CLIENT, 'requirements.txt');
  if (!(await isThere(python, ['-m', 'pip', 'install', '-q', '-r', requirements]))) {
    return 'SKIPPED: the Python client could not be had';
  }
  const code = await run(python, ['-m', 'unittest', '-v'], { cwd: PYTHON_CLIENT });
  return code === 0 ? undefined : 'the Python client found something else than Consul';
}

/** Waits until an agent answers a read with a string or a list that is not empty. */
function untilFilled(host, path) {
  return eventually(`${host} has ${path}`, async () => {
    const answer = await fetch(`http://${host}:8500/v1/${path}`);
    assert((await answer.json()).length > 0);
  });
}

function startAgent(host, ...further) {
  const flags = ['-dev', '-node=dev', `-bind=${host}`, `-client=${host}`, ...further];
  return spawn(process.execPath, ['--import', PRELOAD, KONSUL, 'agent', ...flags], {
    stdio: ['pipe', 'ignore', 'inherit'],
  });
}

const agents = [startAgent(HOST), startAgent(CLOSED_HOST, `-hcl=${CLOSED}`)];
const folder = await mkdtemp(join(tmpdir(), 'konsul-python-'));
try {
  // Sessions and queries need the agent's node in the catalogue, where the leader adds it.
  await untilFilled(HOST, 'health/service/consul?passing');
  await untilFilled(CLOSED_HOST, 'status/leader');
  for (const problem of [await tryGo(), await tryPython(folder)]) {
    if (problem === undefined) continue;
    console.log(problem);
    if (!problem.startsWith('SKIPPED')) process.exitCode = 1;
  }
} finally {
  await Promise.all(agents.map((agent) => endProgram(agent)));
  await rm(folder, { recursive: true, force: true });
}
