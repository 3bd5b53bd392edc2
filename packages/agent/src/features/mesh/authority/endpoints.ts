import { demandAll } from '../../../kit/access-rules.js';
import { type NoRequest, noRequestCodec, textCodec } from '../../../kit/plain-codecs.js';
import { openRule } from '../../../request/access-rule.js';
import type { ReadEndpoint, ServerEndpoint } from '../../../request/endpoint.js';
import type { Indexed } from '../../../store/indexed.js';
import { readValues } from '../../../store/read-table.js';
import { type State, tablesIndex, treeOf } from '../../../store/state.js';
import type { WatchSet } from '../../../store/watch-set.js';
import { demandGlobally } from '../../global/federation/global-rights.js';
import {
  type AuthorityChange,
  authorityChangeCodec,
  type ClientSigningRequest,
  clientCertificateCodec,
  clientSigningRequestCodec,
  type RootSigningCall,
  type Roots,
  rootSigningCallCodec,
  rootsCodec,
  type SignedCertificate,
  type SignedClientCertificate,
  type SigningRequest,
  signedCertificateCodec,
  signingRequestCodec,
} from './messages.js';
import { authoritySettings } from './settings.js';
import { type AuthoritySettings, rootTable, settingsTable, signerTable } from './table.js';

/**
 * Every trusted root. Any caller may read them: an agent without roots cannot prove its identity
 * yet.
 */
export const caRoots: ReadEndpoint<NoRequest, Roots> = {
  name: 'ConnectCA.Roots',
  kind: 'read',
  rule: openRule,
  request: noRequestCodec,
  response: rootsCodec,
  read(state, _request, watch) {
    return { index: tablesIndex(state, rootTable, signerTable), value: rootsOf(state, watch) };
  },
};

/** The roots of a state. */
export function rootsOf(state: State, watch: WatchSet): Roots {
  const signer = treeOf(state, signerTable).getWatched('', watch);
  const roots = readValues(state, rootTable, watch).value.map((root) => {
    const isOwn = signer?.rootId !== root.id || signer.certificatePem === root.certificatePem;
    if (isOwn) return root;
    return { ...root, intermediatePems: [...root.intermediatePems, signer.certificatePem] };
  });
  return { roots, signingKeyId: signer?.keyId ?? '', signingRootId: signer?.rootId ?? '' };
}

/** The settings for issuing certificates, without any keys. */
export const caConfiguration: ReadEndpoint<NoRequest, AuthoritySettings & Indexed> = {
  name: 'ConnectCA.ConfigurationGet',
  kind: 'read',
  rule: demandAll(() => [{ resource: 'operator', name: '', access: 'read' }]),
  request: noRequestCodec,
  response: settingsTable.record,
  read(state, _request, watch) {
    treeOf(state, settingsTable).getWatched('', watch);
    return { index: tablesIndex(state, settingsTable), value: authoritySettings(state) };
  },
};

/**
 * Changes the settings, and makes a new root if the request demands one or the new settings need
 * one.
 */
export const caConfigure: ServerEndpoint<AuthorityChange, NoRequest> = {
  name: 'ConnectCA.ConfigurationSet',
  kind: 'server',
  rule: demandAll(() => [{ resource: 'operator', name: '', access: 'write' }]),
  request: authorityChangeCodec,
  response: noRequestCodec,
  isLeaderOnly: true,
  isRepeatable: false,
};

/**
 * Creates the certificate authority if there is none. The request has no fields that could do harm,
 * so any caller may send it.
 */
export const caFound: ServerEndpoint<NoRequest, NoRequest> = {
  name: 'ConnectCA.Found',
  kind: 'server',
  rule: openRule,
  request: noRequestCodec,
  response: noRequestCodec,
  isLeaderOnly: true,
  isRepeatable: true,
};

/**
 * Issues a certificate for a service. Any server can do so, so that certificates can be renewed
 * even while there is no leader.
 */
export const caSign: ServerEndpoint<SigningRequest, SignedCertificate> = {
  name: 'ConnectCA.Sign',
  kind: 'server',
  rule: demandAll(({ name }) => [{ resource: 'service', name, access: 'write' }]),
  request: signingRequestCodec,
  response: signedCertificateCodec,
  isLeaderOnly: false,
  isRepeatable: true,
};

/**
 * Signs the intermediate certificate of another datacenter. `name` is the name of that datacenter.
 * A primary without the key of the root forwards the request to the datacenter that has it.
 */
export const caSignIntermediate: ServerEndpoint<SigningRequest, string> = {
  name: 'ConnectCA.SignIntermediate',
  kind: 'server',
  rule: demandGlobally(() => [{ resource: 'operator', name: '', access: 'write' }]),
  request: signingRequestCodec,
  response: textCodec,
  isLeaderOnly: true,
  isRepeatable: true,
};

/** Like {@link caSignIntermediate}, for a member of the federation that asks for its own. */
export const caSignForMember: ServerEndpoint<RootSigningCall, string> = {
  name: 'ConnectCA.SignForMember',
  kind: 'server',
  // The seals prove membership. A token would not do: the replication token may have been deleted.
  rule: openRule,
  request: rootSigningCallCodec,
  response: textCodec,
  isLeaderOnly: true,
  isRepeatable: true,
};

/** Carries a request from the primary to the datacenter that holds the key of the root. */
export const caSignWithRoot: ServerEndpoint<RootSigningCall, string> = {
  name: 'ConnectCA.SignWithRoot',
  kind: 'server',
  // The primary has checked its caller's token, which may be unknown here. The seals prove that the
  // request comes from the federation.
  rule: openRule,
  request: rootSigningCallCodec,
  response: textCodec,
  isLeaderOnly: true,
  isRepeatable: true,
};

const onNode = demandAll<{ readonly name: string }>(({ name }) => [
  { resource: 'node', name, access: 'write' },
]);

/** Refuses the token of a machine, because such a certificate would outlast its revocation. */
const certifying: typeof onNode = {
  ...onNode,
  authorise: (request, state, may) =>
    may.machine === undefined
      ? onNode.authorise(request, state, may)
      : 'Permission denied: a machine gets its certificate only by enrolment',
};

/**
 * Issues a certificate to a client agent of a cluster that is secured by security files. It is
 * signed with the key in the server's `security_file`.
 */
export const agentCertify: ServerEndpoint<SigningRequest, string> = {
  name: 'Agent.Certify',
  kind: 'server',
  rule: certifying,
  request: signingRequestCodec,
  response: textCodec,
  isLeaderOnly: false,
  isRepeatable: true,
};

/**
 * Issues the certificate with which servers accept a client agent's calls (`auto_encrypt`). The
 * agent has no certificate yet when it sends this request.
 */
export const autoEncryptSign: ServerEndpoint<ClientSigningRequest, SignedClientCertificate> = {
  name: 'AutoEncrypt.Sign',
  kind: 'server',
  rule: certifying,
  request: clientSigningRequestCodec,
  response: clientCertificateCodec,
  isLeaderOnly: false,
  isRepeatable: true,
};
