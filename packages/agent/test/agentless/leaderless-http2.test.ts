import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { connect } from 'node:http2';
import { join } from 'node:path';
import { systemClock } from '@konsul/runtime';
import { expect, test } from 'vitest';
import { selfSigned } from '../../../../test/support/certificate-authority.js';
import { agentPorts, freePort, portsBlock } from '../../../../test/support/free-port.js';
import { loadAgentConfig } from '../../src/agent/load-agent-config.js';
import { startAgent } from '../../src/agent/start-agent.js';
import { createAgentLogger } from '../../src/telemetry/agent-logger.js';
import { stopAgentsAfterEach, temporaryDirectory } from '../federation/agents.js';

stopAgentsAfterEach();

test.each([
  ['127.0.0.1/32', true],
  ['10.0.0.0/24', false],
])('with the callers %s, a server without a leader ends HTTP/2: %s', async (callers, isEnded) => {
  const [directory, port] = [await temporaryDirectory(), await freePort()];
  const { certificatePem, privateKeyPem } = await selfSigned({ dnsName: 'localhost' });
  const pemFile = join(directory, 'tls.pem');
  await writeFile(pemFile, `${certificatePem}\n${privateKeyPem}`, { mode: 0o600 });
  const hcl = `server = true
    bootstrap_expect = 3
    bind_addr = "127.0.0.1"
    data_dir = ${JSON.stringify(directory)}
    performance { rpc_hold_timeout = "10ms" }
    agentless { callers = ["${callers}"] }
    tls { https { cert_file = ${JSON.stringify(pemFile)} key_file = ${JSON.stringify(pemFile)} } }
    ${portsBlock({ ...(await agentPorts()), https: port })}`;
  const quiet = { clock: systemClock, level: 'error', isJson: false, write() {} } as const;
  const agent = await startAgent(await loadAgentConfig({ hcl: [hcl] }), {
    logger: createAgentLogger(quiet),
  });
  const tls = { ca: certificatePem, servername: 'localhost' };
  const session = connect(`https://127.0.0.1:${port}`, tls);
  try {
    const stream = session.request({ ':path': '/v1/kv/a' }).resume();
    const [headers] = await once(stream, 'response');
    expect(headers).toMatchObject({ ':status': 500, 'x-konsul-error': 'NO_LEADER' });
    expect(headers.connection).toBeUndefined();
    if (isEnded) await expect.poll(() => session.closed).toBe(true);
    else {
      const [next] = await once(session.request({ ':path': '/v1/kv/a' }).resume(), 'response');
      expect([next[':status'], session.closed]).toEqual([500, false]);
    }
  } finally {
    session.destroy();
    await agent.stop();
  }
});
