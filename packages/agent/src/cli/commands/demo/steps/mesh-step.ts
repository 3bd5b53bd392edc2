import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import { text } from 'node:stream/consumers';
import type * as api from '@konsul/client/api';
import type { OrUndefined } from '@konsul/client/fetch';
import type { DemoStep } from '../demo-model.js';
import { send } from '../requests.js';
import type { DemoStage } from '../stage.js';
import { clientOf, demoNodes } from '../tour-topology.js';

const CALL_MS_MAX = 5000;
const GREETING = 'hello from db in dc2';
const REGISTER = '/v1/agent/service/register';

/** Shows a call between the datacenters that an intention denies, and one that it allows. */
export const meshStep: DemoStep<DemoStage> = {
  title: 'The service app in dc1 calls db in dc2 through their proxies, with mutual TLS',
  expectation: 'db answers while an intention allows it, and the call ends once one denies it',
  agents: demoNodes,
  async run(stage) {
    const [near, far] = (['dc1', 'dc2'] as const).map(
      (name) => stage.cluster.places(clientOf(name)).address,
    ) as [string, string];
    const database = createServer((socket) => socket.on('error', () => undefined).end(GREETING));
    // The service answers as long as the demo runs. `unref` lets the process exit although the
    // service still listens.
    const Port = await listen(database.unref(), far);
    const [dbProxyPort, appProxyPort, port] = await freePorts([far, near, near]);
    const dbProxy = { Port: dbProxyPort, Proxy: { LocalServiceAddress: far } };
    const db: OrUndefined<api.AgentServiceRegistration> = {
      Name: 'db',
      Address: far,
      Port,
      Connect: { SidecarService: dbProxy },
    };
    const local = { LocalBindAddress: near, LocalBindPort: port };
    const Upstreams = [{ DestinationName: 'db', Datacenter: 'dc2', ...local }];
    const appProxy = { Port: appProxyPort, Proxy: { Upstreams } };
    const app: OrUndefined<api.AgentServiceRegistration> = {
      Name: 'app',
      Address: near,
      Connect: { SidecarService: appProxy },
    };
    await send(stage, 'dc2', { path: REGISTER, body: JSON.stringify(db) });
    await send(stage, 'dc1', { path: REGISTER, body: JSON.stringify(app) });

    const callUnder = async (action: string, wanted: string): Promise<string> => {
      await stage.konsul('dc1', 'intention', 'create', '-replace', action, 'app', 'db');
      let answer = '';
      await stage.until(async () => {
        answer = await call(near, port ?? 0);
        return answer === wanted || undefined;
      });
      stage.show('dc1', `nc ${near} ${port}`, answer || '(the connection ends without an answer)');
      return answer;
    };
    // Test `-allow` first: once a call has succeeded, the failure of the next call can only come
    // from the intention.
    const allowed = await callUnder('-allow', GREETING);
    const denied = await callUnder('-deny', '');
    return {
      holds: allowed === GREETING && denied === '',
      saw: `allowed: "${allowed}"; denied: "${denied}"`,
    };
  },
};

async function listen(server: Server, host: string): Promise<number> {
  await once(server.listen(0, host), 'listening');
  return (server.address() as AddressInfo).port;
}

/**
 * Finds a free port for each host. The default ports would collide if the agents share an address.
 */
async function freePorts(hosts: readonly string[]): Promise<readonly number[]> {
  const holders = hosts.map((host) => ({ host, server: createServer() }));
  const ports = await Promise.all(holders.map(({ host, server }) => listen(server, host)));
  await Promise.all(holders.map(({ server }) => once(server.close(), 'close')));
  return ports;
}

/**
 * Returns all that the other end sends; an empty string if it resets the connection; or the error's
 * message for any other failure.
 */
async function call(host: string, port: number): Promise<string> {
  const socket = connect({ host, port, signal: AbortSignal.timeout(CALL_MS_MAX) });
  try {
    return await text(socket);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    return code === 'ECONNRESET' ? '' : message;
  }
}
