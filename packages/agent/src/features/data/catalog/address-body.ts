import { isIP } from 'node:net';
import { HttpError } from '../../../kit/http/http-error.js';
import type { JsonReader } from '../../../kit/http/json-decode.js';
import { text } from '../../../kit/http/json-decode.js';

const HOST_NAME = /^[\w.-]*$/;

/**
 * Reads the address of a node or a service: an IP address or a host name, since DNS can answer with
 * nothing else. An empty text means no address. Brackets and blanks around the address are removed.
 */
export function addressBody(of: 'node' | 'service'): JsonReader<string> {
  return {
    zero: '',
    read(value, field) {
      const given = text.read(value, field);
      const address = given.trim().replace(/^\[(.*)\]$/, '$1');
      if (isIP(address) !== 0 || HOST_NAME.test(address)) return address;
      const reason = `${JSON.stringify(given)} is neither an IP address nor a host name`;
      throw new HttpError(400, `Invalid ${of} address: ${reason}`);
    },
  };
}
