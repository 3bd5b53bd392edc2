import { isIP } from 'node:net';
import type * as api from '@konsul/client/api';
import { isUsedAddressTag } from '../../../config/service-fields.js';
import { HttpError } from '../../../kit/http/http-error.js';
import {
  converted,
  type JsonReader,
  mapByName,
  port,
  type ReadersOf,
  record,
  text,
  whole,
} from '../../../kit/http/json-decode.js';
import type { ServiceAddress, TextMap } from './model.js';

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

const nodeAddress = addressBody('node');

/** Reads the tagged addresses of a node. */
export const nodeAddressesBody: JsonReader<TextMap> = mapByName((tag) =>
  isUsedAddressTag(tag) ? nodeAddress : text,
);

/** The log has no form for a negative port. */
const storedPort: JsonReader<number> = converted(whole, (number) => {
  if (number >= 0) return number;
  throw new HttpError(400, `Invalid Port: must not be negative, got ${number}`);
});

function placeBody(
  Address: JsonReader<string>,
  Port: JsonReader<number>,
): JsonReader<ServiceAddress> {
  return converted(record({ Address, Port } satisfies ReadersOf<api.ServiceAddress>), (body) => ({
    address: body.Address,
    port: body.Port,
  }));
}

const usedPlace = placeBody(addressBody('service'), port);
const storedPlace = placeBody(text, storedPort);

/** Reads the tagged addresses of a service. */
export const serviceAddressesBody: JsonReader<Readonly<Record<string, ServiceAddress>>> = {
  ...mapByName((tag) => (isUsedAddressTag(tag) ? usedPlace : storedPlace)),
  fields: usedPlace.fields,
};
