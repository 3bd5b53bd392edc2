// The kinds of fields that the agent's records and messages use. Do not read records with
// `strictCodec`: logs of earlier releases can hold texts with invalid UTF-8.
import { decimal, type Field, optional, tagOf } from '@konsul/rpc/protobuf/internal';
import { type ByteString, byteStringOf, bytesOf } from './byte-string.js';

export {
  beginPart,
  bytes,
  count,
  decimal,
  decimals,
  demand,
  type Field,
  type Fields,
  fieldCodec,
  fixed,
  flag,
  listCodec,
  many,
  mappedCodec,
  maybe,
  maybeCodec,
  maybeNested,
  messageCodec,
  messageMap,
  type NestableCodec,
  nested,
  partOf,
  passingBytes,
  tagOf,
  text,
  textMap,
  texts,
  textsByName,
  wide,
} from '@konsul/rpc/protobuf/internal';

/** A number that may be missing. Zero does not count as missing. */
export function maybeDecimal(number: number): Field<number | undefined> {
  return optional(decimal(number));
}

/** A byte string. */
export function byteString(number: number): Field<ByteString> {
  return {
    number,
    wireType: 2,
    absent: '',
    write(writer, value) {
      if (value !== '') writer.uint32(tagOf(number, 2)).bytes(bytesOf(value));
    },
    read: (reader) => byteStringOf(reader.bytes()),
  };
}
