import type * as Grpc from '@grpc/grpc-js';

/** The module `@grpc/grpc-js`, from 1.14 on. */
export type GrpcLibrary = Pick<
  typeof Grpc,
  'experimental' | 'connectivityState' | 'status' | 'Metadata'
>;
