import { domainToASCII } from 'node:url';

/**
 * Normalizes a host name of `http_config.allowed_hosts` to the form that browsers send: lower case,
 * non-ASCII letters as punycode, and no scheme or port. A leading `*` matches any subdomain.
 *
 * @returns undefined when the text is not a host name.
 */
export function readHostPattern(text: string): string | undefined {
  const [, stars = '', name = ''] =
    /^(?:https?:\/\/)?(\*?\.)?([^/:\s]+)(?::\d+)?\/?$/i.exec(text.trim()) ?? [];
  if (stars === '' && name === '*') return '*';
  const host = domainToASCII(name).replace(/\.$/, '');
  if (!/^[\w.-]+$/.test(host)) return undefined;
  return (stars === '' ? '' : '.') + host;
}
