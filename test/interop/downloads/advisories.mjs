// Runs the scheduled report with the real npm, and a mock of the registry and of Node's list of releases.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { PINNED_NODE } from '../../../tools/executable/find-node.mjs';
import { ROOT } from '../deploy/containers.mjs';
import { run } from '../publish/programs.mjs';

const advisoryOf = (name, id) => ({
  id,
  title: `A fault of ${name}`,
  url: `https://advisories.example.org/${id}`,
  severity: 'high',
  vulnerable_versions: '*',
});

export async function checkAdvisories(work) {
  const bulk = '/-/npm/v1/security/advisories/bulk';
  const answers = { '/index.json': [{ version: `v${PINNED_NODE}`, security: true }], [bulk]: {} };
  const server = createServer((request, response) => {
    const body = answers[request.url];
    request
      .resume()
      .on('end', () => response.writeHead(body ? 200 : 404).end(JSON.stringify(body)));
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  const url = `http://127.0.0.1:${server.address().port}`;
  const env = { npm_config_registry: url, npm_config_cache: `${work}/npm-cache` };
  const program = [process.execPath, 'tools/advisories/report.mjs'];
  const report = () => run([...program, `--node-releases=${url}/index.json`], ROOT, env);

  assert.match(await report(), /No advisory/);
  answers['/index.json'].unshift({ version: 'v26.999.0', security: true });
  // The second is a development dependency that the executable contains. No user gets the third.
  const names = ['zod', '@opentelemetry/api', 'publint'];
  answers[bulk] = Object.fromEntries(names.map((name, at) => [name, [advisoryOf(name, at + 1)]]));
  await assert.rejects(report(), ({ message }) => {
    assert.match(message, /26\.999\.0/);
    assert.deepEqual(message.match(/(?<=A fault of )[^\s,]+/g), ['@opentelemetry/api', 'zod']);
    return true;
  });
  delete answers[bulk];
  await assert.rejects(report(), /were not checked/);
  server.close();
}
