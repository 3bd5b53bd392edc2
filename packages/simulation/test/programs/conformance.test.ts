import { inspect } from 'node:util';
import { describe, expect, it } from 'vitest';
import { rootDirectory } from '../../../../test/support/checkout.js';
import { dgramPrograms } from '../node-apis/conformance/dgram.js';
import { fetchPrograms } from '../node-apis/conformance/fetch.js';
import { httpPrograms } from '../node-apis/conformance/http.js';
import { namePrograms, threadPoolPrograms } from '../node-apis/conformance/machine.js';
import { netPrograms } from '../node-apis/conformance/net.js';
import { contextPrograms, timerPrograms } from '../node-apis/conformance/timers.js';
import { tlsPrograms } from '../node-apis/conformance/tls.js';
import { emptyWorld, writeProgram } from './program-files.js';

const folder = `${rootDirectory}packages/simulation/test/node-apis/conformance`;
const FORMAT = { depth: null, sorted: true };
const MAIN = `import { inspect } from 'node:util'; import { pathToFileURL } from 'node:url';
  const [file, name] = process.argv.slice(2);
  const programs = Object.assign({}, ...Object.values(await import(pathToFileURL(file))));
  process.stdout.write(inspect(await programs[name](), ${JSON.stringify(FORMAT)}));`;

// The simulated machine follows Linux.
describe.runIf(process.platform === 'linux').each(
  Object.entries({
    dgram: dgramPrograms,
    fetch: fetchPrograms,
    http: httpPrograms,
    machine: { ...namePrograms, ...threadPoolPrograms },
    net: netPrograms,
    timers: { ...timerPrograms, ...contextPrograms },
    tls: tlsPrograms,
  }),
)('%s gives the result of Node in a program file, which then ends', (file, programs) => {
  it.each(Object.entries(programs))('%s', async (name, real) => {
    const expected = inspect(await real(), FORMAT);
    const world = emptyWorld({ wallStartMs: Date.now() });
    const args = [`${folder}/${file}.ts`, name];
    const program = world.addProgram('a', writeProgram({ 'main.mjs': MAIN }), { args });
    await world.runAsync(600_000);
    expect([program.stdout, program.exitCode]).toEqual([expected, 0]);
  });
});
