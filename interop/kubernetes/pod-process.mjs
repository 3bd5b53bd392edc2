// Runs the container of a pod as a process of this checkout, with its variables and volumes.
import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { ownCheckout, startCommand } from '../releases/agent-process.mjs';

export const PROGRAM = join(ownCheckout, 'packages/agent/bin/konsul.mjs');
/** The folder of the image in which the manifests mount all volumes. */
const MOUNT_ROOT = '/consul/';

/**
 * Starts the only container of a pod. Its volumes are folders that are named after the pod, so a
 * pod of a StatefulSet finds the data of the one it replaces.
 *
 * @param machine - `api`, the `directory` for volumes and logs, and the pods' `hostsPath`.
 * @returns the process.
 */
export async function startPodProcess(pod, network, { api, directory, hostsPath }) {
  const { name, namespace } = pod.metadata;
  const [container] = pod.spec.containers;
  const root = `${join(directory, name)}/`;
  const read = async (kind, object) =>
    (await api.call('GET', `/api/v1/namespaces/${namespace}/${kind}/${object}`)).data;
  for (const mount of container.volumeMounts) {
    const volume = pod.spec.volumes.find((one) => one.name === mount.name);
    const folder = join(root, basename(mount.mountPath));
    mkdirSync(folder, { recursive: true });
    for (const [file, text] of await filesOf(volume, read)) {
      const moved = text.replaceAll(`"${MOUNT_ROOT}`, `"${root}`);
      writeFileSync(join(folder, file), moved, { mode: 0o640 });
    }
  }
  const fields = { 'status.podIP': network.address, 'spec.nodeName': pod.spec.nodeName };
  const env = {};
  for (const { name: variable, valueFrom } of container.env) {
    const { fieldRef, configMapKeyRef: map } = valueFrom;
    env[variable] = map
      ? (await read('configmaps', map.name))[map.key]
      : fields[fieldRef.fieldPath];
  }
  const args = container.args.map((word) => word.replace(/\$\((\w+)\)/g, (_, key) => env[key]));
  const setUp = 'hostname "$0" && mount --bind "$1" /etc/hosts && shift && exec "$@"';
  const isolated = [...network.entry, 'unshare', '--uts', '--mount', 'sh', '-c', setUp];
  const command = [...isolated, name, hostsPath, process.execPath, PROGRAM, 'entrypoint', ...args];
  const ofImage = {
    PATH: process.env.PATH,
    KONSUL_DATA_DIR: `${root}data`,
    KONSUL_CONFIG_DIR: `${root}config`,
    KONSUL_DISABLE_PERM_MGMT: '1',
    // Let a name in the hosts file have several addresses.
    RESOLV_MULTI: 'on',
  };
  return startCommand(command, join(directory, `${name}.log`), { env: { ...ofImage, ...env } });
}

/** The names and texts of the files that Kubernetes puts into a volume. */
async function filesOf(volume, read) {
  const files = [];
  for (const { configMap, secret } of volume.projected?.sources ?? [volume]) {
    for (const { key, path } of configMap?.items ?? []) {
      files.push([path, (await read('configmaps', configMap.name))[key]]);
    }
    const encoded = secret ? await read('secrets', secret.secretName ?? secret.name) : {};
    for (const [path, base64] of Object.entries(encoded)) {
      files.push([path, Buffer.from(base64, 'base64').toString()]);
    }
  }
  return files;
}
