// Generates a Go and a Python client from docs/openapi.json, with the default settings of
// openapi-generator, and tests them with an agent:
//   npm run e2e -- generated-clients
// Ends with 1 when a check fails, and prints SKIPPED when Java, Go or Python 3.15 is missing.
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { copyFile, mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AgentProcess, eventually, ownCheckout } from '../support/processes/agent-process.mjs';

const GENERATOR = 'openapi-generator-cli==7.26.0';
const TESTS = join(ownCheckout, 'test/interop/generated-clients');
/** A `float32` would round it, and an `int32` refuse it. */
const LARGE_INDEX = 2 ** 40 + 1;
const NEEDED = [
  ['java', '-version'],
  ['go', 'version'],
  ['python3', '-c', 'import ensurepip, sys; assert sys.version_info >= (3, 15)'],
];

async function run([program, ...words], options) {
  const child = spawn(program, words, { stdio: ['ignore', 'inherit', 'inherit'], ...options });
  const [code] = await once(child, 'close');
  assert.equal(code, 0, `${program} ${words.join(' ')} failed`);
}

/** Stands for an agent that has seen very many writes. It refuses any other index than its own. */
function answerWithLargeIndex(request, response) {
  const { searchParams } = new URL(request.url, 'http://agent');
  const sent = searchParams.get('index') ?? searchParams.get('cas') ?? `${LARGE_INDEX}`;
  const indexes = { CreateIndex: LARGE_INDEX, ModifyIndex: LARGE_INDEX, LockIndex: 0 };
  const pairs = [{ Key: 'a', Flags: 0, Value: null, ...indexes }];
  response.writeHead(sent === `${LARGE_INDEX}` ? 200 : 400, { 'Content-Type': 'application/json' });
  response.end(JSON.stringify(request.method === 'GET' ? pairs : true));
}

async function testClients(directory, env) {
  const bin = join(directory, 'venv/bin');
  const pip = [join(bin, 'pip'), 'install', '-q', '--disable-pip-version-check'];
  await run(['python3', '-m', 'venv', join(directory, 'venv')]);
  await run([...pip, GENERATOR]);
  const [go, python] = [join(directory, 'go'), join(directory, 'python')];
  const generate = [join(bin, 'openapi-generator-cli'), 'generate', '-i', 'docs/openapi.json'];
  const quietly = { cwd: ownCheckout, stdio: ['ignore', 'ignore', 'inherit'] };
  await run([...generate, '-g', 'go', '-o', go], quietly);
  await run([...generate, '-g', 'python', '-o', python], quietly);

  await copyFile(join(TESTS, 'client_test.go'), join(go, 'client_test.go'));
  await run(['go', 'mod', 'tidy'], { cwd: go });
  await run(['go', 'test', '-count=1', '-v', '.'], { cwd: go, env });
  await run([...pip, python]);
  await run([join(bin, 'python'), '-B', '-m', 'unittest', '-v'], { cwd: TESTS, env });
}

async function main() {
  const directory = await mkdtemp(join(tmpdir(), 'konsul-generated-clients-'));
  const token = randomUUID();
  const tokens = { initial_management: token, agent: token };
  const agent = new AgentProcess({
    ...{ directory, name: 'server', host: '127.0.26.19', token },
    flags: ['-server', '-bootstrap-expect=1'],
    config: { acl: { enabled: true, default_policy: 'deny', tokens } },
  });
  const mock = createServer(answerWithLargeIndex).listen(0, '127.0.0.1');
  try {
    await agent.start();
    await eventually('the server is in the catalogue', async () => {
      assert.equal((await agent.get('/v1/health/service/consul?passing')).length, 1);
    });
    await testClients(directory, {
      ...process.env,
      AGENT: `http://${agent.address}`,
      LARGE_INDEX: `http://127.0.0.1:${mock.address().port}`,
      TOKEN: token,
    });
  } finally {
    mock.close();
    await agent.stop();
    await rm(directory, { recursive: true, force: true });
  }
}

const missing = NEEDED.find(([program, ...words]) => spawnSync(program, words).status !== 0);
if (missing === undefined) await main();
else console.log(`SKIPPED: "${missing.join(' ')}" fails`);
