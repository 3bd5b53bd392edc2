// Checks of the package and its unit on one machine. Each begins where the previous one has ended.
import assert from 'node:assert/strict';
import { until, untilNothing } from '../serf-processes.mjs';

const SERVER = 'server = true\nbootstrap_expect = 1\ninsecure = true\n';
const SECOND_ADDRESS = 'ip address add 192.168.56.2/24 dev host0';
const PLUGINS = '/usr/lib/nagios/plugins';

const show = async (machine, property) =>
  (await machine.type(`systemctl show konsul --value -p ${property}`)).trim();

/** Waits until a command succeeds. */
export const untilWorks = (machine, command) =>
  until(
    command,
    () =>
      machine.type(command).then(
        () => true,
        () => false,
      ),
    90_000,
  );

export async function checkAddress(machine) {
  await machine.type(`konsul validate /etc/konsul.d; ${SECOND_ADDRESS}`);
  await assert.rejects(machine.type('konsul validate /etc/konsul.d'), /several private.*bind_addr/);
  machine.write('/etc/konsul.d/role.hcl', `${SERVER}bind_addr = "${machine.address}"\n`);
  await machine.type('systemctl enable --now konsul');
  await untilWorks(machine, 'konsul kv put kept 7');
}

export async function checkReloads(machine) {
  const pid = 'systemctl show konsul --value -p MainPID';
  for (let round = 0; round < 20; round += 1) {
    const started = await machine.type(`systemctl restart konsul; ${pid}; systemctl reload konsul`);
    await untilWorks(machine, 'konsul info');
    assert.equal(await machine.type(pid), started);
  }
  await machine.type('systemctl stop konsul');
  assert.equal(await show(machine, 'Result'), 'success');
  await machine.type('systemctl start konsul');
  await untilWorks(machine, 'konsul kv get kept');
  // A server that somebody else ends comes back.
  await machine.type(`kill $(${pid})`);
  await until('a restart', async () => (await show(machine, 'NRestarts')) === '1');
}

export async function checkLimits(machine) {
  await machine.type('install -D -m 0755 /bin/true /home/operator/check; touch /tmp/database.sock');
  await machine.type('install -d -m 0777 /srv/open');
  await machine.type('echo 0 65535 >/proc/sys/net/ipv4/ping_group_range');
  const scripts = {
    processes: `${PLUGINS}/check_procs -c 1: -C sshd`,
    disk: `${PLUGINS}/check_disk -c 0% -p /home/operator`,
    home: '/home/operator/check',
    temporary: 'test -e /tmp/database.sock && mktemp',
    ping: 'ping -c 1 127.0.0.1',
    'read-only': 'touch /srv/open/file 2>&1 | grep Read-only',
  };
  const checks = Object.entries(scripts).map(([name, script]) => ({
    name,
    args: ['sh', '-c', script],
    interval: '1s',
  }));
  const backup = { interval: '1m', directory: '/var/backups/konsul' };
  const settings = { enable_local_script_checks: true, checks, backup };
  machine.write('/etc/konsul.d/checks.json', JSON.stringify(settings));
  await machine.type('systemctl restart konsul');
  await untilWorks(machine, 'konsul info');
  const read = `python3 -c "import urllib.request as r; print(r.urlopen('http://localhost:8500/v1/agent/checks').read().decode())"`;
  await untilNothing('passing checks', async () => {
    const states = JSON.parse(await machine.type(read));
    const failing = Object.keys(scripts).filter((name) => states[name].Status !== 'passing');
    return failing.map((name) => `${name}: ${states[name].Output}`).join('\n') || undefined;
  });
  await untilWorks(machine, 'konsul snapshot inspect $(ls /var/backups/konsul/* | head -n 1)');
  await machine.type('rm /etc/konsul.d/checks.json');
}

export async function checkNeedrestart(machine) {
  const pid = await show(machine, 'MainPID');
  await machine.type('dpkg -i /opt/konsul.deb');
  // Ubuntu Server runs it in this mode after each use of apt.
  assert.match(await machine.type('needrestart -r a -l 2>&1'), /deferred:\s+.*konsul\.service/);
  assert.equal(await show(machine, 'MainPID'), pid);
}

export async function checkFailure(machine, hasOwnLimit) {
  const limit = '/etc/systemd/system/konsul.service.d/limit.conf';
  machine.write(limit, hasOwnLimit ? '' : '[Unit]\nStartLimitBurst=2\n');
  const occupy = 'systemd-run --unit=other python3 -m http.server --bind 127.0.0.1 8500';
  await machine.type(`systemctl stop konsul; systemctl daemon-reload; ${occupy}`);
  await untilWorks(machine, 'ss -ltn | grep -q :8500');
  await machine.type('systemctl reset-failed konsul; systemctl start konsul');
  await until(
    'a failure',
    async () => (await show(machine, 'ActiveState')) === 'failed',
    1_200_000,
  );
  assert.deepEqual(
    [await show(machine, 'Result'), await show(machine, 'ExecMainStatus')],
    ['exit-code', '1'],
  );
  await machine.type('systemctl stop other; systemctl reset-failed konsul; systemctl start konsul');
  await untilWorks(machine, 'konsul kv get kept');
  await machine.type('systemctl stop konsul');
}

/** An upgrade keeps the data, and the `konsul.hcl` that the operator has edited. */
export async function checkUpgrade(machine, deb) {
  const first = machine.read('/etc/konsul.d/konsul.hcl') + SERVER;
  machine.write('/etc/konsul.d/konsul.hcl', first);
  await machine.type('systemctl enable --now konsul');
  await untilWorks(machine, 'konsul kv put kept 7');
  machine.copy(deb, '/opt/konsul.deb');
  await machine.type('dpkg -i /opt/konsul.deb; systemctl restart konsul');
  assert.equal(machine.read('/etc/konsul.d/konsul.hcl'), first);
  await untilWorks(machine, 'konsul kv get kept');
  assert.match(await machine.type('konsulctl members'), new RegExp(`${machine.address}:.* dc1`));
}
