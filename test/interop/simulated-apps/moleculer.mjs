import { killAndRestart, nextOutput, runFaults } from './faults.mjs';

/** Two brokers, whose gossip holds the load of their processors. */
export const moleculer = {
  packages: ['moleculer@0.15.2'],
  files: {
    'broker.cjs': `const { ServiceBroker } = require('moleculer');
      const nodeID = require('os').hostname();
      const urls = ['server:6000/server', 'client:6000/client'];
      const transporter = { type: 'TCP', options: { udpDiscovery: false, urls } };
      const broker = new ServiceBroker({ nodeID, transporter, requestTimeout: 2000, metrics: true });
      const add = ({ params }) => params.a + params.b;
      if (nodeID === 'server') broker.createService({ name: 'math', actions: { add } });
      const call = () => broker.call('math.add', { a: 2, b: 3 })
        .then((sum) => console.log('sum', sum), (error) => console.log(error.name));
      broker.start().then(() => nodeID === 'client' && setInterval(call, 500));`,
  },

  async run(world, { project }) {
    world.addProgram('server', `${project}/broker.cjs`);
    const client = world.addProgram('client', `${project}/broker.cjs`);
    await nextOutput(world, client, /^sum 5$/m);
    const faultCount = await runFaults(world);
    killAndRestart(world, 'server');
    await world.runAsync(world.clock.nowMs() + 100);
    await nextOutput(world, client, /^sum 5$/m);
    return `${faultCount} faults, ${client.stdout.match(/^sum 5$/gm).length} answers`;
  },
};
