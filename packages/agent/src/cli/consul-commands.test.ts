import { expect, test } from 'vitest';
import { consulCommands } from './consul-commands.js';
import { FakeHost } from './testing/fake-host.js';

test.each([
  ['exec uptime', 'exec', 'konsul event'],
  ['troubleshoot upstreams', 'troubleshoot', 'konsul cluster status'],
  ['peering list', 'peering', 'konsul join -wan'],
  ['connect redirect-traffic -proxy-id web', 'connect redirect-traffic', 'port of an upstream'],
  ['connect expose', 'connect expose', 'Publish the port'],
  ['services export -name=web', 'services export', '?dc='],
  ['operator utilization', 'operator utilization', 'konsul operator usage'],
  ['resource list', 'resource', 'konsul config'],
  ['snapshot agent', 'snapshot agent', 'backup.interval'],
  ['snapshot decode a.snap', 'snapshot decode', 'konsul snapshot inspect'],
])(
  '%s is told to be a command of Consul, with what to use instead',
  async (line, name, instead) => {
    const { code, stdout, stderr } = await new FakeHost().run(...line.split(' '));
    expect([code, stdout]).toEqual([1, '']);
    expect(stderr).toContain(`konsul has no command "${name}": `);
    expect(stderr).toContain(instead);
  },
);

test.each(Object.keys(consulCommands))(
  '%s is named as a command that is missing here, with the reason',
  async (name) => {
    const { stderr } = await new FakeHost().run(...name.split(' '));
    expect(stderr).toContain(`konsul has no command "${name}": `);
  },
);
