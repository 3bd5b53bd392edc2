// Builds the image with buildah, on a base that has only the executable's shared libraries.
import assert from 'node:assert/strict';
import { copyFileSync, mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { machine } from 'node:os';
import { basename, dirname } from 'node:path';
import { until } from '../serf-processes.mjs';
import { api, Container, createNetwork, EXECUTABLE, ROOT, run } from './containers.mjs';

const SYSTEM = `${machine()}-linux-gnu`;

export async function buildImage(work) {
  const storage = ['--storage-driver=vfs', `--root=${work}/images`, `--runroot=${work}/run`];
  const buildah = async (...words) => (await run(['buildah', ...storage, ...words])).stdout.trim();
  const base = await buildah('from', 'scratch');
  const libatomic = await buildah('from', 'scratch');
  const [baseRoot, libatomicRoot] = [
    await buildah('mount', base),
    await buildah('mount', libatomic),
  ];
  for (const path of (await run(['ldd', EXECUTABLE])).stdout.match(/\/\S+(?= \()/g)) {
    // Debian's base lacks libatomic. The loader would not search a folder such as /opt/gcc/lib.
    const folder = `${path.includes('/libatomic.') ? libatomicRoot : baseRoot}/usr/lib/${SYSTEM}`;
    const copy = path.includes('/ld-linux') ? baseRoot + path : `${folder}/${basename(path)}`;
    mkdirSync(dirname(copy), { recursive: true });
    copyFileSync(path, copy);
  }
  await buildah('commit', base, 'localhost/base');
  await buildah('commit', libatomic, 'localhost/libatomic');
  await buildah(
    ...['build', '--isolation=chroot', '--pull-never', '--build-arg=BASE=localhost/base'],
    '--build-arg=LIBATOMIC_FROM=localhost/libatomic',
    ...['-f', `${ROOT}deploy/image/Containerfile`, '-t', 'localhost/konsul', dirname(EXECUTABLE)],
  );
  const { config } = JSON.parse(await buildah('inspect', '--type=image', 'localhost/konsul')).OCIv1;
  const root = await buildah('mount', await buildah('from', '--pull-never', 'localhost/konsul'));
  assert.deepEqual(readdirSync(`${root}/usr/bin`), ['konsul'], 'the image has no other program');
  assert.equal(statSync(`${root}/consul/data`).uid, 100);
  return { root, entrypoint: config.Entrypoint, args: config.Cmd };
}

export async function checkEntrypoint(image, work) {
  const network = await createNetwork();
  const development = new Container(image, { network });
  await until('a certificate', () => api(network, '/v1/agent/connect/ca/leaf/web'));
  assert.match(await (await fetch(`http://${network.address}:8500/ui/`)).text(), /<script/);
  assert.equal(await development.stop('SIGINT'), 130);

  // The volume is like a new disk: it belongs to root, and has a lost+found.
  const volume = `${work}/volume`;
  mkdirSync(`${volume}/lost+found`, { recursive: true });
  const options = {
    network,
    args: ['agent', '-server', '-bootstrap'],
    mounts: { '/consul/data': volume },
    env: {
      CONSUL_BIND_INTERFACE: 'eth0',
      CONSUL_CLIENT_INTERFACE: 'eth0',
      CONSUL_LOCAL_CONFIG: '{"datacenter": "west", "leave_on_terminate": true}',
      CONSUL_UID: '4242',
      KONSUL_INSECURE: 'true',
    },
  };
  const first = new Container(image, options);
  await until('a write', () => api(network, '/v1/kv/kept', { method: 'PUT', body: '7' }));
  const { Config, Member } = await api(network, '/v1/agent/self');
  assert.deepEqual([Config.Datacenter, Member.Addr], ['west', network.address]);
  assert.match(readFileSync(`/proc/${first.pid}/status`, 'utf8'), /^Uid:(\s+4242){4}$/m);
  // The killed agent leaves a lock that names PID 1. The next agent is PID 1 too, and must start
  // anyway.
  await first.stop('SIGKILL');
  const second = new Container(image, options);
  await until('the key', async () => (await api(network, '/v1/kv/kept?raw')) === 7);
  assert.equal(await second.stop('SIGTERM'), 0);
}

export async function checkDemo(image, work) {
  mkdirSync(`${work}/tmp`);
  await run(['chmod', '1777', `${work}/tmp`]);
  const network = await createNetwork();
  const mounts = { '/tmp': `${work}/tmp` };
  const demo = new Container(image, { network, mounts, args: ['demo', '--once'] });
  assert.equal(await demo.ended, 0);
  console.log(demo.output.trim().split('\n').at(-1));
}
