import { type LocalPlace, parsePlace, placeText } from '@konsul/mesh/core/internal';
import { attempt } from '../../../attempt.js';
import type { CommandContext } from '../../../command.js';
import type { AgentConnection } from '../../../http-client.js';
import { authoritiesOf } from '../../../http-transport.js';
import { refuse } from '../proxy-flags.js';

/** The way from Envoy to the agent. */
export interface XdsPort {
  /** The host may be a name. */
  readonly place: LocalPlace;
  readonly tls: XdsTls | undefined;
}

export interface XdsTls {
  /** Empty: every certificate is accepted. */
  readonly authoritiesPem: string;
  /** The agent's certificate must have one of these names or addresses. Empty: any. */
  readonly names: readonly string[];
  readonly serverName: string;
}

interface Address {
  readonly place: LocalPlace;
  readonly isTls: boolean;
}

const PLAIN_PORT = 8502;
const TLS_PORT = 8503;

/** Finds the agent's xDS port. It is never dialled, since Envoy may run in another network. */
export async function findXdsPort(
  context: CommandContext,
  agent: AgentConnection,
  warn: (text: string) => void,
): Promise<XdsPort> {
  const { client } = context;
  const own = {
    caFile: client.setting('grpc-ca-file', 'GRPC_CACERT') || undefined,
    caPath: client.setting('grpc-ca-path', 'GRPC_CAPATH') || undefined,
  };
  const hasOwn = Boolean(own.caFile || own.caPath);
  const trust = hasOwn ? own : agent.tls;
  const given = client.setting('grpc-addr', 'GRPC_ADDR')?.trim();
  const prefersTls = agent.isTls || Boolean(trust.caFile || trust.caPath);
  const { place, isTls } = given
    ? parseAddress(given, hasOwn)
    : await askForAddress(context, { host: agent.host, prefersTls }, warn);
  if (!isTls) {
    const cure = 'path' in place ? '-grpc-ca-file' : 'https:// in -grpc-addr';
    const plain = `Envoy calls ${placeText(place)} without TLS; ${cure} turns it on`;
    if (hasOwn) warn(`the CA certificates for xDS have no effect: ${plain}`);
    else if (agent.isTls) warn(plain);
    return { place, tls: undefined };
  }
  const authoritiesPem = (await authoritiesOf(trust)).join('');
  const { isVerified, serverName: wanted } = agent.tls;
  if (authoritiesPem === '') {
    if (isVerified) refuse("The agent's xDS port has TLS: give -grpc-ca-file or -ca-file");
    warn("Envoy sends its token without checking the agent's certificate");
  }
  // A socket has no name. Its other end is the agent of -http-addr, on this machine.
  const hosts = 'host' in place ? [place.host] : [agent.host, 'localhost'];
  const names = wanted ? [wanted] : [...new Set(hosts)];
  return {
    place,
    tls: { authoritiesPem, names: isVerified ? names : [], serverName: names[0] ?? '' },
  };
}

/** Source: Consul's rules for `-grpc-addr`, on which Nomad relies. */
function parseAddress(text: string, hasOwnAuthorities: boolean): Address {
  const [, scheme = 'http', rest = ''] = /^(?:(\w+):\/\/)?(.*)$/s.exec(text) ?? [];
  const type = scheme.toLowerCase();
  // A relative path stays so: Nomad's path is meant for the task's own folder.
  if (type === 'unix' && rest !== '') return { place: { path: rest }, isTls: hasOwnAuthorities };
  const place = /^https?$/.test(type) && parsePlace(rest.replace(/\/$/, ''), '127.0.0.1');
  if (place && place.port > 0) return { place, isTls: type === 'https' };
  return refuse(
    `-grpc-addr must be like 127.0.0.1:8502, https://127.0.0.1:8503 or unix://PATH, got "${text}"`,
  );
}

async function askForAddress(
  { client }: CommandContext,
  { host, prefersTls }: { readonly host: string; readonly prefersTls: boolean },
  warn: (text: string) => void,
): Promise<Address> {
  const asked = client.request('GET /v1/agent/self', { accepts: [403] });
  const answer = await attempt('Failed asking for the xDS port', asked);
  if (answer.status === 403) {
    const place = { host, port: prefersTls ? TLS_PORT : PLAIN_PORT };
    const guess = `${prefersTls ? 'https://' : ''}${placeText(place)}`;
    warn(`the token may not read the agent's ports, so Envoy calls ${guess}; see -grpc-addr`);
    return { place, isTls: prefersTls };
  }
  const debug = (answer.json().DebugConfig ?? {}) as Readonly<Record<string, unknown>>;
  const [plain, secure] = [Number(debug['GRPCPort']), Number(debug['GRPCTLSPort'])];
  const isTls = secure > 0 && (prefersTls || !(plain > 0));
  const port = isTls ? secure : plain;
  if (port > 0) return { place: { host, port }, isTls };
  return refuse('The agent serves no xDS: start it with xds { enabled = true }');
}
