import { test } from 'vitest';
import { inFederation } from '../federation/simulated-calls.js';
import { cure } from './operator.js';

const at = 'dc1-client1';

test('a closed sidecar gets a new token', () =>
  inFederation({ datacenters: ['dc1'], clientCount: 1 }, async (scenario) => {
    const { dc1, federation } = scenario;
    const heartbeat = (token = '') => dc1.as(token).ask('PUT agent/sidecar/web-sidecar-proxy');
    const SidecarService = { Check: { TTL: '1h', Status: 'passing' } };
    await dc1.ok('PUT agent/service/register', {
      Name: 'web',
      Port: 80,
      Connect: { SidecarService },
    });
    const ServiceIdentities = [{ ServiceName: 'web' }];
    const first = await dc1.ok<{ AccessorID: string; SecretID: string }>('PUT acl/token', {
      ServiceIdentities,
    });
    await heartbeat(first.SecretID);
    await dc1.ok(`DELETE acl/token/${first.AccessorID}`);
    await federation.sleep(31_000);
    await heartbeat(first.SecretID);
    const command = 'konsul acl token create -service-identity=SERVICE';
    await cure(scenario, {
      cause: 'sidecar-closed',
      at,
      name: 'web',
      steps: [{ command, at, values: { SERVICE: 'web' } }],
      finish: (printed) => heartbeat(/SecretID:\s+(\S+)/.exec(printed)?.[1]),
    });
  }));
