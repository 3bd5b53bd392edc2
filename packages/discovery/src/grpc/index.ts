// Calls services by name with grpc-js.
export type { GrpcLibrary } from './grpc-library.js';
export { registerServiceResolver } from './service-resolver.js';
