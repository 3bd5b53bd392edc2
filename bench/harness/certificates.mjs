import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { withDirectory } from '../../test/support/load/paths.mjs';

const NEW_KEY = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-days', '2'];

/**
 * Uses the `openssl` command to create an authority and a server certificate for each datacenter.
 *
 * @returns the options of `createTlsCredentials` by datacenter; undefined if `openssl` is missing.
 */
export function createCertificates(datacenters) {
  return issueCertificates(
    Object.fromEntries(datacenters.map((name) => [name, `server.${name}.consul`])),
  );
}

/** Like `createCertificates`, for any host names. The result has the keys of `hostNames`. */
export function issueCertificates(hostNames) {
  return withDirectory((directory) => {
    const path = (name) => join(directory, name);
    const request = (...options) =>
      execFileSync('openssl', ['req', '-x509', ...NEW_KEY, ...options], { stdio: 'ignore' });
    const authority = ['-keyout', path('ca.key'), '-out', path('ca.pem'), '-subj', '/CN=bench'];
    try {
      request(...authority);
    } catch {
      return undefined;
    }
    const issued = Object.entries(hostNames).map(([key, name]) => {
      const files = ['-keyout', path(`${name}.key`), '-out', path(`${name}.pem`)];
      const issuer = ['-CA', path('ca.pem'), '-CAkey', path('ca.key')];
      const usage = ['-addext', 'extendedKeyUsage=serverAuth,clientAuth'];
      const names = ['-addext', `subjectAltName=DNS:${name},IP:127.0.0.1`, '-subj', `/CN=${name}`];
      request(...files, ...issuer, ...usage, ...names);
      const material = {
        certificatePem: readFileSync(path(`${name}.pem`), 'utf8'),
        privateKeyPem: readFileSync(path(`${name}.key`), 'utf8'),
        authorityPem: readFileSync(path('ca.pem'), 'utf8'),
      };
      return [key, material];
    });
    return Object.fromEntries(issued);
  });
}
