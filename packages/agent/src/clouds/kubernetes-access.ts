import { Buffer } from 'node:buffer';
import { delimiter, dirname, join, resolve } from 'node:path';
import type { ConnectionOptions } from 'node:tls';
import { formatEndpoint, trustAnchors } from '@konsul/runtime/internal';
import { serverNameOptions } from '../outgoing/server-name.js';
import { baseUrl, type CloudClient } from './cloud-client.js';

/** The API server of a Kubernetes cluster, and the credentials for calling it. */
export interface KubernetesAccess {
  readonly server: string;
  /** The namespace for queries that name none. */
  readonly namespace: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly tls: ConnectionOptions;
}

type Section = Readonly<Record<string, string | undefined>>;
type Kubeconfig = { readonly 'current-context'?: string } & Readonly<
  Record<`${Kind}s`, readonly ({ readonly name?: string } & Record<Kind, Section>)[] | undefined>
>;
type Kind = 'cluster' | 'context' | 'user';

interface KubeconfigFile {
  readonly path: string;
  readonly config: Kubeconfig;
}

/** A cluster, context or user, and its file, to which the paths in it are relative. */
interface Entry {
  readonly path: string;
  readonly section: Section;
}

const ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';

/**
 * Finds the API server and the credentials. Tries, in order: the given kubeconfig, those in
 * `KUBECONFIG`, the user's kubeconfig, and the service account of the pod that this process runs
 * in.
 */
export async function kubernetesAccess(
  given: string | undefined,
  client: CloudClient,
): Promise<KubernetesAccess> {
  const {
    KUBECONFIG = '',
    HOME,
    KUBERNETES_SERVICE_HOST: host,
    KUBERNETES_SERVICE_PORT: port,
  } = client.env;
  if (given !== undefined) {
    return await ofKubeconfigs([await parseKubeconfig(given, await client.file(given))], client);
  }
  // In a pod, skip the kubeconfig in the home directory, which is often unreadable there.
  const ofUser = HOME && !host ? [join(HOME, '.kube/config')] : [];
  for (const paths of [KUBECONFIG.split(delimiter).filter(Boolean), ofUser]) {
    const files: KubeconfigFile[] = [];
    for (const path of paths) {
      const text = await client.fileIfAny(path);
      if (text !== undefined) files.push(await parseKubeconfig(path, text));
    }
    if (files.length > 0) return await ofKubeconfigs(files, client);
  }
  if (!host) throw new Error('this is not a pod, and there is no kubeconfig');
  return {
    server: `https://${formatEndpoint({ host, port: Number(port || 443) })}`,
    namespace: (await client.fileIfAny(`${ACCOUNT}/namespace`))?.trim() || 'default',
    headers: client.bearer(await client.file(`${ACCOUNT}/token`)),
    tls: { ca: trustAnchors(await client.file(`${ACCOUNT}/ca.crt`)) },
  };
}

/** Merges files as `kubectl` does: the first file that defines a name or the current context wins. */
async function ofKubeconfigs(
  files: readonly KubeconfigFile[],
  client: CloudClient,
): Promise<KubernetesAccess> {
  const named = (kind: Kind, name: string | undefined): Entry => {
    for (const { path, config } of files) {
      const section = config[`${kind}s`]?.find((one) => one.name === name)?.[kind];
      if (section) return { path, section };
    }
    return { path: '', section: {} };
  };
  const current = files.map(({ config }) => config['current-context']).find(Boolean);
  const context = named('context', current).section;
  const [cluster, user] = [named('cluster', context['cluster']), named('user', context['user'])];
  const { server, 'tls-server-name': servername } = cluster.section;
  if (!server) {
    const paths = files.map(({ path }) => path).join(delimiter);
    throw new Error(`${paths} has no current context with a server`);
  }
  if (user.section['exec'] || user.section['auth-provider']) {
    const advice = 'give its user a token or a client certificate';
    throw new Error(`${user.path} logs in by a program; ${advice}`);
  }
  /** Reads a value that the kubeconfig holds inline as Base64, or in another file that it names. */
  const read = async ({ path, section }: Entry, key: string): Promise<string | undefined> => {
    const { [`${key}-data`]: data, [key]: file } = section;
    if (data) return Buffer.from(data, 'base64').toString();
    return file ? await client.file(resolve(dirname(path), file)) : undefined;
  };
  const ca = await read(cluster, 'certificate-authority');
  const [cert, key] = [await read(user, 'client-certificate'), await read(user, 'client-key')];
  const token = user.section['token'] || (await read(user, 'tokenFile'));
  return {
    server: baseUrl(server),
    namespace: context['namespace'] || 'default',
    headers: token ? client.bearer(token) : {},
    tls: {
      ...(ca && { ca: trustAnchors(ca) }),
      ...(cert && key && { cert, key }),
      ...(servername && serverNameOptions(servername)),
      rejectUnauthorized: cluster.section['insecure-skip-tls-verify'] !== 'true',
    },
  };
}

async function parseKubeconfig(path: string, text: string): Promise<KubeconfigFile> {
  const { parse } = await import('yaml');
  try {
    // Read every YAML value as a string, so that a token or a name that consists of digits stays
    // unchanged.
    const config =
      parse(text, (_, value) => (value === 'null' ? undefined : value), {
        schema: 'failsafe',
        logLevel: 'error',
      }) ?? {};
    return { path, config };
  } catch {
    // Do not pass on the parser's message: it quotes lines of the file, which may contain a key.
    throw new Error(`${path} is not YAML`);
  }
}
