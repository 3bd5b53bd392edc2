import assert from 'node:assert/strict';
import { killAndRestart, nextOutput, poller, runFaults } from './faults.mjs';

/** Otherwise Node-RED starts npm, and a child process fails the run. */
const WITHOUT_NPM = ['palette', 'modules'].flatMap((part) => [
  '-D',
  `externalModules.${part}.allowInstall=false`,
]);

function flowOf(text) {
  const func = `msg.payload = '${text}'; return msg;`;
  return [
    { id: 'tab', type: 'tab' },
    { id: 'in', z: 'tab', type: 'http in', url: '/hello', method: 'get', wires: [['text']] },
    { id: 'text', z: 'tab', type: 'function', func, outputs: 1, wires: [['out']] },
    { id: 'out', z: 'tab', type: 'http response', wires: [] },
  ];
}

async function deploy(world, text) {
  const headers = { 'content-type': 'application/json' };
  const request = { method: 'POST', headers, body: JSON.stringify(flowOf(text)) };
  const answer = world.runIn('client', () => fetch('http://server:1880/flows', request));
  assert.equal((await world.complete(answer)).status, 204);
}

/** Node-RED's own command. A flow is deployed over its API, and must still answer after a restart. */
export const nodeRed = {
  packages: ['node-red@5.0.7'],
  files: { 'client.mjs': poller('http://server:1880/hello') },

  async run(world, { project, modules, data }) {
    const args = ['--userDir', data, '--no-telemetry', ...WITHOUT_NPM];
    const server = world.addProgram('server', `${modules}/node-red/red.js`, { args });
    const client = world.addProgram('client', `${project}/client.mjs`);
    await nextOutput(world, server, /Started flows/);
    await deploy(world, 'first');
    await nextOutput(world, client, /^200 first$/m);
    const faultCount = await runFaults(world);
    // Node-RED does not sync its folder, so a power failure may have lost the first flow.
    killAndRestart(world, 'server');
    await nextOutput(world, server, /Started flows/);
    await deploy(world, 'second');
    killAndRestart(world, 'server');
    await nextOutput(world, server, /Started flows/);
    await nextOutput(world, client, /^200 second$/m);
    return `${faultCount} faults, ${client.stdout.match(/^200 /gm).length} answers`;
  },
};
