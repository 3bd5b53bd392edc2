export { type Codec, codecOf, isMalformed, type Malformed } from '@konsul/rpc/protobuf/internal';
