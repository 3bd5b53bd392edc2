import http, { type Agent, type ClientRequest, type ServerResponse } from 'node:http';
import https from 'node:https';
import { type NodeProcess, outsideNodes, perProcess } from './node-process.js';
import type { Call, Patches } from './patches.js';

let poolCount = 0;
const poolOf = perProcess(() => ++poolCount);

/** The settings of an agent that a program can change after creating it. */
const AGENT_SETTINGS = [
  'keepAlive',
  'keepAliveMsecs',
  'maxFreeSockets',
  'maxSockets',
  'maxTotalSockets',
  'scheduling',
];

/** `node:http` runs on simulated sockets by itself, except for its pools and its `Date` header. */
export function patchHttp(patches: Patches): void {
  const substitutes = new Map<unknown, (node: NodeProcess) => { value: Agent }>();
  for (const module of [http, https]) {
    const globalAgentOf = perProcess(() => ({ value: copyOfGlobalAgent(module) }));
    substitutes.set(module.globalAgent, globalAgentOf);
    patches.perNode(module, 'globalAgent', globalAgentOf);
  }
  const { prototype } = http.Agent;
  const addRequest = Reflect.get(prototype, 'addRequest') as (...values: unknown[]) => void;
  const getName = Reflect.get(prototype, 'getName') as (options: unknown) => string;
  patches.inNodes(
    prototype,
    'addRequest',
    ({ node, self }, request: ClientRequest, options: object) => {
      // Node's requests and named imports still find the global agent of the real process.
      const agent = substitutes.get(self)?.(node).value ?? self;
      const pooled = { simulatedPool: poolOf(node), ...options };
      if (agent === self) return addRequest.call(self, request, pooled);
      return Reflect.get(agent, 'addRequest').call(
        agent,
        Object.assign(request, { agent }),
        pooled,
      );
    },
  );
  // Nodes may share an agent with each other and with the test, but never a connection.
  patches.set(prototype, 'getName', function (this: unknown, options?: { simulatedPool?: number }) {
    const name = getName.call(this, options);
    return options?.simulatedPool === undefined ? name : `${name}:node-${options.simulatedPool}`;
  });
  patches.inNodes(http.ServerResponse.prototype, '_storeHeader', storeHeader);
}

/** The real global agent would keep the sockets of crashed nodes for ever. An agent of another class stays shared. */
function copyOfGlobalAgent(module: typeof http | typeof https): Agent {
  const real = outsideNodes(() => module.globalAgent);
  if (real.constructor !== module.Agent) return real;
  const copy = new module.Agent(Reflect.get(real, 'options'));
  for (const name of AGENT_SETTINGS) Reflect.set(copy, name, Reflect.get(real, name));
  return copy;
}

/** Node takes the date from the machine, and caches it for the whole program. */
function storeHeader({ self, real }: Call<ServerResponse>, ...values: unknown[]): void {
  const { sendDate } = self;
  self.sendDate = false;
  try {
    real(...values);
  } finally {
    self.sendDate = sendDate;
  }
  const header = String(Reflect.get(self, '_header'));
  if (!sendDate || /\r\ndate:/i.test(header)) return;
  // Node puts the date between the program's fields and its own.
  const own = /(\r\n(Connection|Keep-Alive|Content-Length|Transfer-Encoding): [^\r]*)*\r\n\r\n$/;
  const date = `\r\nDate: ${new Date().toUTCString()}`;
  Reflect.set(self, '_header', header.replace(own, `${date}$&`));
}
