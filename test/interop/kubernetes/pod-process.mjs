// Runs the containers of a pod as processes of this checkout, with their variables and volumes.
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { eventually, ownCheckout, startCommand } from '../../support/processes/agent-process.mjs';

export const PROGRAM = join(ownCheckout, 'packages/agent/bin/konsul.mjs');
/** The folder of the image in which the manifests mount all volumes. */
const MOUNT_ROOT = /(?<=["=])\/consul\//g;
/** Runs in the container's own mount namespace. */
const SET_UP = [
  'hostname "$0"',
  'mount --bind "$1" /etc/hosts',
  'mount -t tmpfs tmpfs /var/run',
  'mkdir -p /var/run/secrets/kubernetes.io',
  'ln -s "$2serviceaccount" /var/run/secrets/kubernetes.io/',
  'shift 2',
  'exec "$@"',
].join(' && ');

/**
 * Prepares the volumes and variables of a pod. Rejects with the `status` 404 while a Secret is
 * missing. The folder of a claimed volume is named after the claim's uid, so it lasts as long as
 * the claim.
 *
 * @param machine - `api`, the `directory` for volumes and logs, and the pods' `hostsPath`.
 * @returns a function that starts a container, or the given command in it, and returns the process.
 */
export async function preparePod(pod, network, { api, directory, hostsPath }) {
  const { name, namespace, labels } = pod.metadata;
  const { initContainers = [], containers, volumes = [] } = pod.spec;
  const root = `${join(directory, name)}/`;
  const moved = (text) => text.replace(MOUNT_ROOT, root);
  const ofNamespace = `/api/v1/namespaces/${namespace}`;
  const read = async (kind, object) => {
    const { data } = await api.call('GET', `${ofNamespace}/${kind}/${object}`);
    const decoded = (text) => (kind === 'secrets' ? Buffer.from(text, 'base64').toString() : text);
    return Object.entries(data).map(([key, text]) => [key, decoded(text)]);
  };
  const filesOf = async ({ configMap, secret, serviceAccountToken, downwardAPI }) => {
    if (secret) return await read('secrets', secret.secretName ?? secret.name);
    if (downwardAPI) return [['namespace', namespace]];
    if (serviceAccountToken) {
      const path = `${ofNamespace}/serviceaccounts/${pod.spec.serviceAccountName}/token`;
      return [['token', (await api.call('POST', path, { spec: {} })).status.token]];
    }
    const data = new Map(configMap && (await read('configmaps', configMap.name)));
    return configMap?.items.map(({ key, path }) => [path, moved(data.get(key))]) ?? [];
  };
  const variableOf = async ({ fieldRef, configMapKeyRef: map, secretKeyRef: secret }) => {
    if (fieldRef === undefined) {
      const { name: object, key } = map ?? secret;
      return new Map(await read(map ? 'configmaps' : 'secrets', object)).get(key);
    }
    const fields = { 'status.podIP': network.address, 'spec.nodeName': pod.spec.nodeName };
    return fields[fieldRef.fieldPath] ?? labels[fieldRef.fieldPath.split("'")[1]] ?? '';
  };

  rmSync(root, { recursive: true, force: true });
  mkdirSync(root);
  const variables = new Map();
  for (const container of [...initContainers, ...containers]) {
    for (const mount of container.volumeMounts ?? []) {
      const volume = volumes.find((one) => one.name === mount.name);
      const folder = join(root, basename(mount.mountPath));
      const { claimName } = volume.persistentVolumeClaim ?? {};
      if (claimName !== undefined) {
        const claim = await api.call('GET', `${ofNamespace}/persistentvolumeclaims/${claimName}`);
        mkdirSync(join(directory, claim.metadata.uid), { recursive: true });
        symlinkSync(join(directory, claim.metadata.uid), folder);
      }
      mkdirSync(folder, { recursive: true });
      for (const source of volume.projected?.sources ?? [volume]) {
        const write = async () => {
          for (const [file, text] of await filesOf(source)) {
            writeFileSync(join(folder, file), text, { mode: 0o640 });
          }
        };
        // The files of an optional Secret appear once it exists, while the pod runs.
        if (source.secret?.optional) void eventually(`${name} gets ${source.secret.name}`, write);
        else await write();
      }
    }
    const env = {};
    for (const one of container.env) env[one.name] = await variableOf(one.valueFrom);
    variables.set(container, env);
  }

  const ofImage = {
    PATH: process.env.PATH,
    KONSUL_DATA_DIR: `${root}data`,
    KONSUL_CONFIG_DIR: `${root}config`,
    KONSUL_DISABLE_PERM_MGMT: '1',
    KUBERNETES_SERVICE_HOST: api.address,
    // Let a name in the hosts file have several addresses.
    RESOLV_MULTI: 'on',
  };
  const isolated = [...network.entry, 'unshare', '--uts', '--mount', 'sh', '-c', SET_UP];
  return (container, given = ['entrypoint', ...container.args]) => {
    const env = variables.get(container);
    const words = given.map((word) => moved(word).replace(/\$\((\w+)\)/g, (_, key) => env[key]));
    const command = [...isolated, name, hostsPath, root, process.execPath, PROGRAM, ...words];
    return startCommand(command, join(directory, `${name}.log`), { env: { ...ofImage, ...env } });
  };
}
