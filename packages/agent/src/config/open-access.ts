import ipaddr from 'ipaddr.js';
import type { AgentConfig } from './agent-config.js';
import type { Findings } from './findings.js';
import type { ConfigInputs } from './load-config.js';
import { serverNameOf } from './server-certificate.js';

/** Acts like `insecure = true`. Consul refuses that key, but ignores the variable. */
const INSECURE_VARIABLE = 'KONSUL_INSECURE';

/** The steps that secure a running cluster, and the reason to take them in order. */
const LATER_STEPS = {
  acl: '"Turn access control on or off" in docs/guides/access.md, since "deny" refuses every agent and program that has no token yet',
  isServer:
    '"Secure a running datacenter" in docs/guides/security.md, since a server that is secured alone loses its peers',
} as const;

/** A configuration that lets strangers in, although nobody has chosen that. */
export interface OpenAccess {
  readonly blamed: keyof typeof LATER_STEPS;
  /** The setting, as files spell it. */
  readonly key: string;
  readonly cause: string;
  /** The lines that secure a cluster which has not started yet. */
  readonly whenNew: readonly string[];
  /** The change with which an agent of a running cluster behaves as before. */
  readonly whenRunning: string;
}

/** Refuses what {@link findOpenAccess} finds, with the way out for a new and for a running cluster. */
export function checkOpenAccess(
  config: AgentConfig,
  findings: Findings,
  inputs: ConfigInputs,
): void {
  for (const { blamed, key, cause, whenNew, whenRunning } of findOpenAccess(config, inputs)) {
    const lines = [
      `${cause}.`,
      `  For a new cluster, ${whenNew.join('\n  ')}`,
      `  For a running cluster, ${blamed === 'isServer' ? 'or a disposable one, ' : ''}${whenRunning}.`,
      `  Then follow ${LATER_STEPS[blamed]}.`,
    ];
    findings.problem(blamed, key, lines.join('\n'));
  }
}

/** Judges only the configuration, never the data directory, so that `validate` and each start agree. */
export function findOpenAccess(config: AgentConfig, inputs: ConfigInputs): readonly OpenAccess[] {
  return [openPolicy(config, inputs), openServerPort(config, inputs)].filter(
    (found) => found !== undefined,
  );
}

function openPolicy(config: AgentConfig, { fragments }: ConfigInputs): OpenAccess | undefined {
  const { isEnabled, defaultPolicy } = config.acl;
  const subject = { blamed: 'acl', key: 'acl.default_policy' } as const;
  const whenNew = (setting: string): readonly string[] =>
    config.isDev
      ? [`write ${setting} in the block acl.`]
      : [`write ${setting} in the block acl, or ${INIT_INTRODUCTION}`, ...initSteps(config)];
  if (isEnabled === undefined && defaultPolicy === 'deny') {
    return {
      ...subject,
      cause: '"deny" has no effect without acl.enabled, so every request would be allowed',
      whenNew: whenNew('enabled = true'),
      whenRunning: 'write enabled = false in the block acl, which keeps it working as it does',
    };
  }
  if (!isEnabled || fragments.some(({ acl }) => acl?.defaultPolicy !== undefined)) return undefined;
  return {
    ...subject,
    cause:
      'must be given when access control is enabled. Only "deny" keeps out requests without a token',
    whenNew: whenNew('default_policy = "deny"'),
    whenRunning:
      'write default_policy = "allow" in the block acl, which keeps it working as it does',
  };
}

function openServerPort(config: AgentConfig, { host }: ConfigInputs): OpenAccess | undefined {
  const { isServer, isDev, isInsecure, bindAddress, ports, securityFile } = config;
  if (!isServer || isDev || isInsecure) return undefined;
  if (/^(1|true)$/i.test(host.variable?.(INSECURE_VARIABLE) ?? '')) return undefined;
  // An invalid address has an error of its own.
  if (!ipaddr.isValid(bindAddress)) return undefined;
  if (ipaddr.process(bindAddress).range() === 'loopback') return undefined;
  const gap = missingCheck(config);
  if (gap === undefined) return undefined;
  const usual = [INIT_INTRODUCTION, ...initSteps(config)];
  const own = config.tls.internalRpc.certFile
    ? [
        ...usual,
        `Remove your ca_file, cert_file and key_file, which would override that file.\n  To keep your own certificates instead, ${gap.fix}. The certificate of each server needs the name ${serverNameOf(config)}.`,
      ]
    : usual;
  return {
    blamed: 'isServer',
    key: 'server',
    cause: `port ${ports.server} at ${bindAddress} is not secured: ${gap.risk}`,
    whenNew: securityFile === undefined ? own : [`${gap.fix}: a setting overrides security_file.`],
    whenRunning: `set the environment variable ${INSECURE_VARIABLE}=true, which lets the server start as it is (under systemd, in /etc/konsul.d/konsul.env)`,
  };
}

/** The check without which the server port accepts strangers. */
function missingCheck({
  tls,
  autoEncrypt,
  acl,
}: AgentConfig): { readonly risk: string; readonly fix: string } | undefined {
  const { verifyIncoming, verifyServerHostname } = tls.internalRpc;
  const fix = 'set verify_incoming and verify_server_hostname in tls.internal_rpc to true';
  if (!verifyIncoming) {
    return { risk: 'anybody who reaches it can join as a server and copy all data', fix };
  }
  if (!verifyServerHostname) {
    const risk =
      "without verify_server_hostname, a client's certificate suffices to join as a server and copy all data";
    return { risk, fix };
  }
  if (!autoEncrypt.isIssuing || (acl.isEnabled && acl.defaultPolicy === 'deny')) return undefined;
  return {
    risk: 'auto_encrypt.allow_tls gives a certificate to anybody who asks, since access control does not deny by default',
    fix: 'set enabled = true and default_policy = "deny" in the block acl',
  };
}

const INIT_INTRODUCTION = 'create its keys, certificates and tokens once, on one machine:';

function initSteps({ datacenter, domain, isServer }: AgentConfig): readonly string[] {
  const flags = [
    ...(datacenter === 'dc1' ? [] : [`-datacenter=${datacenter}`]),
    ...(domain === 'consul.' ? [] : [`-domain=${domain.slice(0, -1)}`]),
  ];
  const role = isServer ? 'server' : 'client';
  const file = `konsul-${datacenter}-${role}.json`;
  return [
    `    ${['konsul secure init', ...flags].join(' ')}`,
    `Copy ${file} to every ${role}, and name it in the setting security_file, or add this flag to "konsul agent":`,
    `    -security-file=${file}`,
  ];
}
