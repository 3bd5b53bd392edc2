import { isIP } from 'node:net';
import {
  checkOptions,
  isLoopbackHost,
  normalizeOptions,
  type OptionRule,
  type OptionRules,
  option,
  unknownOption,
  warnOnce,
} from '@konsul/runtime/internal';
import { DATACENTER_NAME } from '../../core/advert.js';
import { refuseOption } from '../../errors.js';
import type { FederatedServerOptions } from '../../federated-server.js';

const GOSSIP_KEYS = ['tags', 'profile', 'tuning', 'swim', 'keyring', 'onKeyringChange', 'lookup'];
const WILDCARDS = ['0.0.0.0', '::'];
const TLS_MISSING =
  'tls is missing, and other machines can reach this server. ' +
  'Add tls: createTlsCredentials({ certificatePem, privateKeyPem, authorityPem }), with a CA that no other federation uses. ' +
  'Or add tls: false, so that everybody who reaches the port can call and join';

/** A member's datacenter is the part of its name after the last dot. */
const datacenterRule: OptionRule = option.rule(
  'a name without a dot',
  (value) => typeof value === 'string' && /^[^.]+$/.test(value),
);

const peersRule: OptionRule = (value, key) =>
  option.dictionary(value, key) ??
  Object.entries(value as object)
    .map(
      ([name, list]) =>
        datacenterRule(name, `a datacenter of ${key}`) ?? option.texts(list, `${key}.${name}`),
    )
    .find((problem) => problem !== undefined);

const RULES: OptionRules<FederatedServerOptions> = {
  required: {
    datacenter: datacenterRule,
    name: option.text,
    bind: option.endpoint,
    peers: peersRule,
    methods: option.rule('a Map of handlers by method name, or a list of such pairs', (value) =>
      Array.isArray(value)
        ? value.every((pair) => typeof pair?.[0] === 'string' && typeof pair[1] === 'function')
        : typeof Object(value).get === 'function',
    ),
  },
  optional: {
    advertise: option.endpoint,
    mayRelay: option.callback,
    hubs: option.texts,
    refusesUnlinked: option.flag,
    serving: option.callback,
    exempt: option.rule(
      'a list of method names',
      (value) => Array.isArray(value) && value.every((name) => typeof name === 'string'),
    ),
    tls: option.anything,
    gossip: option.groupOf(GOSSIP_KEYS),
    network: option.network,
    clock: option.clock,
    rng: option.rng,
    logger: option.logger,
    metrics: option.metrics,
  },
};

export function readOptions(given: FederatedServerOptions): FederatedServerOptions {
  const report = { fail: refuseOption, warn: warnOnce };
  const options = normalizeOptions(
    given,
    {
      call: 'startFederatedServer',
      known: Object.keys({ ...RULES.required, ...RULES.optional }),
      aliases: { dc: 'datacenter', localDatacenter: 'datacenter', nodeName: 'name' },
      unknown: 'keep',
    },
    report,
  );
  checkOptions(options, RULES, refuseOption);
  const { datacenter, bind, advertise, peers, gossip = {} } = options;
  if (advertise === undefined && WILDCARDS.includes(bind.host)) {
    refuseOption(`advertise must be given, since nobody can reach a server at ${bind.host}`);
  }
  if (advertise === undefined && isIP(bind.host) === 0) {
    refuseOption(`bind.host must be an IP address unless advertise is given; it is "${bind.host}"`);
  }
  const isLocal = [bind, advertise ?? bind].every(({ host }) => isLoopbackHost(host));
  if (!isLocal && options.network === undefined && options.tls !== false && !options.tls)
    refuseOption(TLS_MISSING);
  for (const [key, value] of Object.entries(gossip)) {
    if (value !== undefined && !GOSSIP_KEYS.includes(key)) {
      refuseOption(unknownOption(`gossip.${key}`, GOSSIP_KEYS));
    }
  }
  const names = Object.keys(peers);
  if (usesRelays(options))
    [datacenter, ...names, ...(options.hubs ?? [])].forEach(checkRelayedName);
  // With addresses, the entry serves the links that are added later.
  else if (names.length === 1 && names[0] === datacenter && peers[datacenter]?.length === 0) {
    refuseOption(`peers must name a datacenter other than "${datacenter}"`);
  }
  return options;
}

export function usesRelays({ mayRelay, hubs = [] }: FederatedServerOptions): boolean {
  return mayRelay !== undefined || hubs.length > 0;
}

/** Checks the arguments of `link` and `unlink`. */
export function checkLink(
  options: FederatedServerOptions,
  datacenter: string,
  addresses: readonly string[],
): void {
  const problem =
    datacenterRule(datacenter, 'the datacenter') ?? option.texts(addresses, 'addresses');
  if (problem !== undefined) refuseOption(problem);
  if (datacenter === options.datacenter && addresses.length === 0)
    refuseOption(`"${datacenter}" is our own datacenter`);
  if (usesRelays(options)) checkRelayedName(datacenter);
}

function checkRelayedName(datacenter: string): void {
  if (DATACENTER_NAME.test(datacenter)) return;
  const bound = '1 to 63 of the characters A-Z a-z 0-9 _ and -';
  refuseOption(
    `with mayRelay or hubs, a datacenter's name must be ${bound}; it is "${datacenter}"`,
  );
}
