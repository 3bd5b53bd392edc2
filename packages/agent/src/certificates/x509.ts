// Only this file imports the library for certificates. Loading it takes a moment, so code that may
// not need it should import this file dynamically. @peculiar/x509 needs the reflect-metadata
// polyfill. package.json lists this file in `sideEffects`; otherwise a bundler would skip it.
import 'reflect-metadata';
import * as x509 from '@peculiar/x509';

export { x509 };
