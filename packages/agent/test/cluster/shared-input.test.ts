import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants, readFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';

const konsulPath = fileURLToPath(new URL('../../bin/konsul.mjs', import.meta.url));

test.runIf(process.platform === 'linux')(
  'a command that reads no input leaves it blocking, for the programs that share it',
  async () => {
    const agent = createServer();
    await once(agent.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void agent.close());
    const address = `-http-addr=127.0.0.1:${(agent.address() as AddressInfo).port}`;
    const command = spawn(process.execPath, [konsulPath, 'kv', 'export', address, 'app/']);
    const [, response] = (await once(agent, 'request')) as [unknown, ServerResponse];
    const info = readFileSync(`/proc/${command.pid}/fdinfo/0`, 'utf8');
    response.end('[]');
    await once(command, 'exit');
    const flags = Number.parseInt(/^flags:\s*(\d+)/m.exec(info)?.[1] ?? '', 8);
    expect([flags > 0, flags & constants.O_NONBLOCK]).toEqual([true, 0]);
  },
);
