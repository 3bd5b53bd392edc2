import { once } from 'node:events';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { hasDescriptorFor, silentLogger } from '@konsul/runtime';
import { expect, onTestFinished, test, vi } from 'vitest';
import { PortServer } from './port-server.js';

vi.mock('@konsul/runtime', async (original) => ({
  ...(await original<object>()),
  hasDescriptorFor: vi.fn(() => true),
}));

test('a port refuses connections near the limit of open files, and accepts them again', async () => {
  const server = new PortServer({}, silentLogger, (socket) => socket.end('served'));
  onTestFinished(() => server.stop());
  const port = await server.listen({ host: '127.0.0.1', port: 0 });
  vi.mocked(hasDescriptorFor).mockReturnValueOnce(false);
  const refused = connect(port, '127.0.0.1');
  await once(refused.resume(), 'close');
  expect(refused.bytesRead).toBe(0);
  expect(await text(connect(port, '127.0.0.1'))).toBe('served');
});
