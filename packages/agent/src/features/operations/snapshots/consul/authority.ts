import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { readCertificate } from '../../../../certificates/read-certificate.js';
import { changeOf, configurationBody } from '../../../mesh/authority/configuration-body.js';
import { settingsProblem } from '../../../mesh/authority/settings.js';
import { rootTable, settingsTable, signerTable } from '../../../mesh/authority/table.js';
import {
  countOf,
  fieldOf,
  picked,
  type RecordsOf,
  textOf,
  textsOf,
  timeMsOf,
  withoutZeros,
} from './consul-records.js';
import { type Conversion, demandValid, indexesOf } from './conversion.js';
import type { Packed } from './msgpack.js';

const SETTINGS = [
  ...['LeafCertTTL', 'IntermediateCertTTL', 'RootCertTTL', 'PrivateKeyType', 'PrivateKeyBits'],
  ...['CSRMaxPerSecond', 'CSRMaxConcurrent'],
];

/** The tables of the authority. In a federation, only the primary gets their rows. */
export const AUTHORITY_TABLES: readonly number[] = [rootTable, signerTable, settingsTable].map(
  ({ number }) => number,
);

/** Converts the roots, the key of the active one, and the settings of the certificate authority. */
export function convertAuthority(into: Conversion, recordsOf: RecordsOf): void {
  const [config = null] = recordsOf('ConnectCAConfig');
  const isActive = (root: Packed): boolean => fieldOf(root, 'Active') === true;
  // The active root comes first: it decides whether the cluster takes the trust domain.
  const roots = [...recordsOf('ConnectCA')].sort((a, b) => +isActive(b) - +isActive(a));
  const keys = [...recordsOf('ConnectCAProviderState'), fieldOf(config, 'Config')].flatMap(keysOf);
  for (const record of roots) {
    const subject = { kind: 'root certificate', name: textOf(record, 'ID'), isCopied: true };
    into.attempt(subject, record, () => {
      const certificatePem = textOf(record, 'RootCert');
      const certificate = certificateOf(certificatePem);
      if (certificate === undefined) return demandValid('its certificate cannot be read');
      const { fingerprint: id, keyId, ...facts } = readCertificate(certificatePem);
      const cluster = textOf(config, 'ClusterID') || textOf(record, 'ExternalTrustDomain');
      const root = {
        ...{ id, ...facts, certificatePem, trustDomain: `${cluster}.consul` },
        intermediatePems: textsOf(record, 'IntermediateCerts'),
        keyType: textOf(record, 'PrivateKeyType') || 'ec',
        keyBits: countOf(record, 'PrivateKeyBits') || 256,
        isActive: isActive(record),
        replacedAtMs: timeMsOf(record, 'RotatedOutAt') ?? 0,
        ...indexesOf(record),
      };
      into.add(subject, [rootTable, root], { counts: { 'root certificates': 1 } });
      if (!root.isActive) return;
      const key = keys.find((one) => certificate.checkPrivateKey(one));
      if (key === undefined) return into.note(subject, noKeyText(textOf(config, 'Provider')));
      const privateKeyPem = String(key.export({ type: 'pkcs8', format: 'pem' }));
      const signer = { rootId: id, certificatePem, privateKeyPem, keyId };
      into.add({ ...subject, kind: 'key of root certificate' }, [signerTable, signer]);
    });
  }
  if (roots.length > 0) convertSettings(into, config);
}

function noKeyText(provider: string): string {
  const holder = provider === 'consul' ? 'the primary datacenter' : `the provider "${provider}"`;
  return `${holder} has its key. Without that, Konsul makes a new root in the same trust domain within a minute, and trusts this one for two more lifetimes of a leaf`;
}

function convertSettings(into: Conversion, config: Packed): void {
  const subject = { kind: 'settings of', name: 'the CA', isCopied: true };
  into.attempt(subject, config, () => {
    const Config = withoutZeros(picked(fieldOf(config, 'Config'), SETTINGS));
    const { settings } = changeOf(configurationBody.read({ Config: Config ?? {} }, 'body'), false);
    demandValid(settingsProblem(settings));
    into.add(subject, [settingsTable, { ...settings, ...indexesOf(config) }]);
  });
}

function certificateOf(pem: string): X509Certificate | undefined {
  try {
    return new X509Certificate(pem);
  } catch {
    return undefined;
  }
}

/** The private key of a record, if it has a readable one. */
function keysOf(record: Packed): readonly KeyObject[] {
  try {
    return [createPrivateKey(textOf(record, 'PrivateKey'))];
  } catch {
    return [];
  }
}
