import type { ConfigHost } from '../../config/config-host.js';
import { AgentError } from '../../errors.js';

/**
 * The uid and gid of the user `consul` in Consul's image. Using the same ids keeps the volumes that
 * Consul wrote readable.
 */
const DEFAULT_USER: ContainerUser = { uid: 100, gid: 1000 };
const DEFAULT_DATA_DIRECTORY = '/consul/data';
const DEFAULT_CONFIG_DIRECTORY = '/consul/config';
const PROGRAM_NAMES = /^(?:.*\/)?(?:consul|konsul|konsulctl)$/;
const ID_MAX = 2 ** 31 - 1;

/** A user and its group, by number. */
export interface ContainerUser {
  readonly uid: number;
  readonly gid: number;
}

/** The steps that start a command in a container. */
export interface ContainerPlan {
  /** The command line, with the flags that follow from the variables. */
  readonly argv: readonly string[];
  /**
   * Reads configuration files, and presents the variable `CONSUL_LOCAL_CONFIG` as one more file.
   */
  readonly configHost: ConfigHost;
  /**
   * The user to switch to if the container starts as root. Undefined if `CONSUL_DISABLE_PERM_MGMT`
   * is set: the user is then not changed.
   */
  readonly user: ContainerUser | undefined;
  /** The data directory, which `user` must own. Undefined for every command except `agent`. */
  readonly dataDirectory: string | undefined;
  readonly warnings: readonly string[];
}

/** The environment and the files of a container. */
export interface Container {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly configHost: ConfigHost;
}

type Variables = (name: string) => string | undefined;

/**
 * Translates the command and the variables of a container into a command line. Source: the script
 * `docker-entrypoint.sh` of Consul's image. Each variable may begin with `KONSUL_` or `CONSUL_`.
 *
 * @throws AgentError INVALID_USAGE if a user or group is no number.
 */
export function planContainer(words: readonly string[], container: Container): ContainerPlan {
  const { env, configHost } = container;
  const text: Variables = (name) =>
    env[`KONSUL_${name}`]?.trim() || env[`CONSUL_${name}`]?.trim() || undefined;
  // As in Consul's image, a variable that acts as a switch is on whenever it is set, even to an
  // empty text.
  const isSet = (name: string): boolean =>
    (env[`KONSUL_${name}`] ?? env[`CONSUL_${name}`]) !== undefined;
  const user = isSet('DISABLE_PERM_MGMT') ? undefined : userOf(text);
  const hasProgramName = PROGRAM_NAMES.test(words[0] ?? '');
  const argv = hasProgramName ? words.slice(1) : words;
  if (argv[0] !== 'agent') {
    return { argv, configHost, user, dataDirectory: undefined, warnings: [] };
  }
  const dataDirectory = text('DATA_DIR') ?? DEFAULT_DATA_DIRECTORY;
  const configDirectory = (text('CONFIG_DIR') ?? DEFAULT_CONFIG_DIRECTORY).replace(
    /(?<=.)\/+$/,
    '',
  );
  const local = text('LOCAL_CONFIG');
  const files =
    local === undefined ? configHost : withLocalFile(configHost, configDirectory, local);
  // As in Consul's image, a command that includes the program's name (`consul agent`) gets no
  // default directories, because its configuration files may name other ones. Directories that
  // variables ask for are still passed.
  const hasData = text('DATA_DIR') !== undefined || !hasProgramName;
  const hasConfig =
    text('CONFIG_DIR') !== undefined ||
    local !== undefined ||
    (!hasProgramName && files.isDirectory(configDirectory));
  const own = argv.slice(1);
  const flags = [
    // A development agent keeps its data in memory.
    ...(hasData && !own.some(isDevFlag) ? [`-data-dir=${dataDirectory}`] : []),
    ...(hasConfig && !namesPath(own, configDirectory) ? [`-config-dir=${configDirectory}`] : []),
    ...addressFlag('bind', text('BIND_INTERFACE')),
    ...addressFlag('client', text('CLIENT_INTERFACE')),
  ];
  const warnings = isSet('ALLOW_PRIVILEGED_PORTS') ? [PRIVILEGED_PORTS] : [];
  // The command's own flags come last, so that they win.
  return { argv: ['agent', ...flags, ...own], configHost: files, user, dataDirectory, warnings };
}

const PRIVILEGED_PORTS =
  'CONSUL_ALLOW_PRIVILEGED_PORTS has no effect. Ports below 1024 need --sysctl net.ipv4.ip_unprivileged_port_start=0, which Docker sets by default, or CONSUL_DISABLE_PERM_MGMT=1 to stay root';

function isDevFlag(word: string): boolean {
  return /^--?dev(=(1|t|true))?$/i.test(word);
}

/**
 * Whether the flags already name this configuration directory. Reading it twice would duplicate the
 * items of every list in the configuration.
 */
function namesPath(flags: readonly string[], directory: string): boolean {
  const paths = flags.map((word, index) =>
    /^--?config-(dir|file)$/.test(word)
      ? flags[index + 1]
      : /^--?config-(?:dir|file)=(.*)$/.exec(word)?.[1],
  );
  return paths.some((path) => path === directory || path === `${directory}/`);
}

function addressFlag(flag: string, interfaceName: string | undefined): readonly string[] {
  if (interfaceName === undefined) return [];
  return [`-${flag}={{ GetInterfaceIP ${JSON.stringify(interfaceName)} }}`];
}

function userOf(text: Variables): ContainerUser {
  const id = (name: string, otherwise: number): number => {
    const given = text(name);
    if (given === undefined) return otherwise;
    if (/^\d+$/.test(given) && Number(given) <= ID_MAX) return Number(given);
    const problem = `CONSUL_${name} must be a number from 0 to ${ID_MAX}, got "${given}"`;
    throw new AgentError('INVALID_USAGE', problem);
  };
  return { uid: id('UID', DEFAULT_USER.uid), gid: id('GID', DEFAULT_USER.gid) };
}

/**
 * Presents a text as the file `local.json` of a directory. Consul's image really writes that file.
 * Here it exists only in memory, so the directory may be read-only, and secrets in the text are
 * never written to disk.
 */
function withLocalFile(host: ConfigHost, directory: string, text: string): ConfigHost {
  const name = 'local.json';
  const isThere = (path: string): boolean => path === directory || path === `${directory}/`;
  return {
    ...host,
    isDirectory: (path) => isThere(path) || host.isDirectory(path),
    list(path) {
      if (!isThere(path)) return host.list(path);
      return [...new Set([...(host.isDirectory(path) ? host.list(path) : []), name])].sort();
    },
    readText: (path) => (path === `${directory}/${name}` ? text : host.readText(path)),
  };
}
