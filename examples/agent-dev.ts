import { createAgentLogger, loadConfig, startAgent } from '@konsul/agent';
import { systemClock } from '@konsul/runtime';

// A single server on the loopback address, with ports of its own. It keeps its data only in memory.
const config = await loadConfig({
  isDev: true,
  flags: new Map([['node', ['example']]]),
  hcl: ['ports { http = 18500, dns = 18600, server = 18300, serf_lan = 18301, serf_wan = -1 }'],
});
const logger = createAgentLogger({
  clock: systemClock,
  level: 'warn',
  isJson: false,
  write: (line) => void process.stderr.write(line),
});
const agent = await startAgent(config, { logger });

// The first write waits for the election, which takes a moment.
const url = 'http://127.0.0.1:18500/v1/kv/greeting';
await fetch(url, { method: 'PUT', body: 'hello' });
const value = await (await fetch(`${url}?raw`)).text();
console.log(`greeting is ${value}`);
if (value !== 'hello') throw new Error('what was written must be read');

await agent.stop();
